//! Lists films, series, folders, playlists and what the caller is watching.

use std::ops::Range;

use prost::Message;
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::TITLE_CHARS_MAX,
};
use vs_library::{dates::period::Period, folder::FolderPath};
use vs_wire::v1::{self, entry::Item};
use vsd_base::{boxed, rpc::check_limit};
use vsd_core_catalog::videos::{
    ClipGroup, Entry, FolderSummary, GroupKind, Neighbours, Order, SeriesSummary, Shelf,
    TitleChoices, TitleFilter,
    listings::{History, Listings},
};
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        View,
        table::{Grant, VideoAccess, streams::StreamState},
    },
};
use vsd_meta::service::StateRead;

use super::{
    describe::{DescribeContext, viewer_names},
    list::PAGE_BYTES_MAX,
    lookup::PlayableVideo,
    playlists::OpenedPlaylist,
    service::Library,
};

impl Library {
    /// A part of one list.
    #[boxed]
    pub async fn browse(
        &self,
        caller: &Caller,
        request: v1::BrowseRequest,
    ) -> Result<v1::BrowseResponse, Failure> {
        self.browse_for(caller, request, None).await
    }

    /// A part of one list, as [a page](Listings::page_viewer) shows it.
    #[boxed]
    pub async fn browse_for_page(
        &self,
        caller: &Caller,
        request: v1::BrowseRequest,
    ) -> Result<v1::BrowseResponse, Failure> {
        self.browse_for(caller, request, Some(caller)).await
    }

    async fn browse_for(
        &self,
        caller: &Caller,
        request: v1::BrowseRequest,
        page_viewer: Option<&Caller>,
    ) -> Result<v1::BrowseResponse, Failure> {
        let start = usize::try_from(request.offset).unwrap_or(usize::MAX);
        let wanted = start..start.saturating_add(check_limit(request.limit)?);

        let (state, age_ms) = self.meta.read_with(request.consistency()).await?;
        let Some(mut shelf) = shelf_of(&state.view(), &request)? else {
            return Ok(v1::BrowseResponse {
                age_ms,
                ..self.browse_playlists(caller, &request, wanted).await?
            });
        };
        let history = match caller.viewer() {
            Some(viewer) if shelf.needs_history() => {
                block_in_place(|| self.positions.history(viewer))?
            }
            _ => History::new(),
        };

        let mut answer = v1::BrowseResponse { age_ms, ..Default::default() };
        let read_page = |listings: Listings<'_>| {
            let listings = Listings { page_viewer, file_reader: Some(caller), ..listings };
            match &mut shelf {
                Shelf::Folder(path) | Shelf::Subfolders(path) => {
                    *path = listings.find_folder(path).ok_or_else(|| no_folder(path))?;
                    answer.folder = path.as_str().to_owned();
                }
                Shelf::Series(name) => {
                    let series = listings.series(name).ok_or_else(|| no_series(name))?;
                    answer.series = Some(series_to_wire(series));
                }
                _ => {}
            }
            let choices = if request.filter.is_some() { listings.choices(&shelf) } else { None };
            answer.choices =
                choices.map(|TitleChoices { genres, years }| v1::TitleChoices { genres, years });
            Ok(listings.page(&shelf, order_of(request.order()), wanted))
        };
        let (state, page) = self.with_listings(caller, &history, read_page).await?;

        answer.total = page.total as u64;
        answer.entries = self.describe_entries(&state.view(), caller, page.entries)?;
        let videos = answer.entries.iter_mut().filter_map(|entry| match &mut entry.item {
            Some(Item::Video(video)) => Some(video),
            Some(Item::Folder(folder)) => folder.film.as_deref_mut(),
            _ => None,
        });
        let videos = videos.collect();
        self.take_progress_of_copies(caller, videos).await?;
        Ok(answer)
    }

    /// A part of the list of playlists, or of the videos of one.
    async fn browse_playlists(
        &self,
        caller: &Caller,
        request: &v1::BrowseRequest,
        wanted: Range<usize>,
    ) -> Result<v1::BrowseResponse, Failure> {
        if request.shelf() != v1::Shelf::Playlist {
            let only_filled = request.shelf() == v1::Shelf::FilledPlaylists;
            let (_, (page, total)) = self
                .with_playlists(caller, |shown| shown.list(&request.name, only_filled, wanted))
                .await?;
            let entries =
                page.into_iter().map(|playlist| v1::Entry { item: Some(Item::Playlist(playlist)) });
            return Ok(v1::BrowseResponse {
                entries: entries.collect(),
                total: total as u64,
                ..Default::default()
            });
        }

        let (state, playlist) =
            self.with_playlists(caller, |shown| shown.open(shown.find(&request.name)?)).await?;
        let page =
            playlist.videos.into_iter().take(wanted.end).skip(wanted.start).map(Entry::Video);
        Ok(v1::BrowseResponse {
            entries: self.describe_entries(&state.view(), caller, page.collect())?,
            total: playlist.described.videos,
            playlist: Some(playlist.described),
            ..Default::default()
        })
    }

    /// The videos around one of a playlist. There are none if it does not have that video.
    pub fn neighbours_in(
        &self,
        caller: &Caller,
        playlist: &OpenedPlaylist,
        video: VideoId,
    ) -> Result<v1::Neighbours, Failure> {
        let videos = &playlist.videos;
        let Some(at) = videos.iter().position(|other| *other == video) else {
            return Ok(v1::Neighbours::default());
        };

        Ok(v1::Neighbours {
            number: at as u64 + 1,
            count: videos.len() as u64,
            previous: self.first_playable(caller, videos[..at].iter().rev())?,
            next: self.first_playable(caller, videos[at + 1..].iter())?,
        })
    }

    /// A playlist goes on past a video that is still being processed, or that has no tracks.
    fn first_playable<'a>(
        &self,
        caller: &Caller,
        ids: impl Iterator<Item = &'a VideoId>,
    ) -> Result<Option<v1::Video>, Failure> {
        let plays = |video: &v1::Video| {
            video.status() == v1::VideoStatus::Ready || video.stream().is_open()
        };
        for id in ids {
            if let Some(video) = self.describe_shown(caller, &[*id])?.pop().filter(plays) {
                return Ok(Some(video));
            }
        }
        Ok(None)
    }

    /// The episodes around a video, by this node's state.
    #[boxed]
    pub async fn neighbours(
        &self,
        caller: &Caller,
        found: &PlayableVideo,
    ) -> Result<v1::Neighbours, Failure> {
        let video = &found.video;
        let is_special = video.naming().season == Some(0);
        let history = match caller.viewer() {
            Some(viewer) if is_special => block_in_place(|| self.positions.history(viewer))?,
            _ => History::new(),
        };
        let (state, found) = self
            .with_listings(caller, &history, |listings| Ok(listings.neighbours(video.id)))
            .await?;
        self.describe_neighbours(&state.view(), caller, found)
    }

    /// The clips around a clip on a page, by this node's state: those of its folder in this order, or
    /// without one those of the timeline.
    #[boxed]
    pub async fn neighbours_of_clip(
        &self,
        caller: &Caller,
        found: &PlayableVideo,
        in_folder: Option<v1::Order>,
    ) -> Result<v1::Neighbours, Failure> {
        let video = &found.video;
        let order = in_folder.map(|order| order_of(order).unwrap_or(Order::Name));
        let find = |listings: Listings<'_>| {
            Ok(Listings { page_viewer: Some(caller), ..listings }
                .neighbours_of_clip(video.id, order))
        };
        let (state, found) = self.with_listings(caller, &History::new(), find).await?;
        self.describe_neighbours(&state.view(), caller, found)
    }

    fn describe_neighbours(
        &self,
        view: &View<'_>,
        caller: &Caller,
        found: Option<Neighbours>,
    ) -> Result<v1::Neighbours, Failure> {
        let Some(found) = found else { return Ok(v1::Neighbours::default()) };

        let context = self.describe_context(view, caller)?;
        let describe = |id| self.describe_listed(view, id, &context);
        Ok(v1::Neighbours {
            number: found.number as u64,
            count: found.count as u64,
            previous: found.previous.map(describe).transpose()?,
            next: found.next.map(describe).transpose()?,
        })
    }

    /// The folder that a typed path means, by this node's state.
    #[boxed]
    pub async fn find_folder(
        &self,
        caller: &Caller,
        typed: &FolderPath,
    ) -> Result<Option<FolderPath>, Failure> {
        let find = |listings: Listings<'_>| {
            Ok(Listings { file_reader: Some(caller), ..listings }.find_folder(typed))
        };
        Ok(self.with_listings(caller, &History::new(), find).await?.1)
    }

    /// How many videos a link of the caller's to this folder would show now, and how many the
    /// caller sees there.
    #[boxed]
    pub async fn reach_of_link(
        &self,
        caller: &Caller,
        folder: &FolderPath,
    ) -> Result<(usize, usize), Failure> {
        let Some(mut link) = caller.holder().cloned() else { return Ok((0, 0)) };
        link.token.grant = Grant::FolderLink { folder: folder.clone(), may_download: false };

        let (state, catalog) = self.meta.catalog().await?;
        let count = |visibility: Visibility| {
            let listed = catalog.videos().map(|video| video.placed()).filter(|it| !it.is_trashed);
            listed.filter(|it| folder.contains(it.folder) && visibility.sees_placed(*it)).count()
        };
        let view = state.view();
        Ok((
            count(Visibility::of_link(&view, &link, &view.folder_rules()?)?),
            count(Visibility::new(&view, caller)?),
        ))
    }

    /// The folders to suggest to the caller.
    #[boxed]
    pub async fn suggested_folders(
        &self,
        caller: &Caller,
        limit: usize,
    ) -> Result<Vec<FolderPath>, Failure> {
        let list = |listings: Listings<'_>| Ok(listings.suggested_folders(limit));
        Ok(self.with_listings(caller, &History::new(), list).await?.1)
    }

    /// Reads the catalog as the caller sees it. Also returns the state that it is of.
    pub async fn with_listings<T>(
        &self,
        caller: &Caller,
        history: &History,
        read: impl FnOnce(Listings<'_>) -> Result<T, Failure>,
    ) -> Result<(StateRead, T), Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        let visibility = Visibility::new(&state.view(), caller)?;
        let found = block_in_place(|| {
            read(Listings {
                catalog: &catalog,
                visibility: &visibility,
                history,
                zone: &self.zone,
                page_viewer: None,
                file_reader: None,
            })
        })?;
        Ok((state, found))
    }

    /// Describes the videos in `ids` that the caller sees now and that are not in the trash. Blocks the thread.
    pub fn describe_shown(
        &self,
        caller: &Caller,
        ids: &[VideoId],
    ) -> Result<Vec<v1::Video>, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let visibility = Visibility::new(&view, caller)?;
        let context = self.describe_context(&view, caller)?;

        let mut videos = Vec::new();
        for id in ids {
            if let Some(record) =
                view.video(*id)?.filter(|it| it.trashed.is_none() && visibility.sees(it))
            {
                videos.push(self.describe(&view, &record, &context)?.0);
            }
        }
        Ok(videos)
    }

    fn describe_entries(
        &self,
        view: &View<'_>,
        caller: &Caller,
        entries: Vec<Entry>,
    ) -> Result<Vec<v1::Entry>, Failure> {
        let context = self.describe_context(view, caller)?;
        let mut described = Vec::new();
        let mut bytes = 0;

        for entry in entries {
            let item = match entry {
                Entry::Folder(folder) => {
                    Item::Folder(self.describe_folder(view, folder, &context)?)
                }
                Entry::Series(series) => Item::Series(series_to_wire(series)),
                Entry::Group(group) => Item::Group(group_to_wire(view, group)?),
                Entry::Video(id) => Item::Video(self.describe_listed(view, id, &context)?),
            };
            let entry = v1::Entry { item: Some(item) };
            bytes += entry.encoded_len();
            described.push(entry);
            if bytes > PAGE_BYTES_MAX {
                break;
            }
        }
        Ok(described)
    }

    fn describe_folder(
        &self,
        view: &View<'_>,
        folder: FolderSummary,
        context: &DescribeContext<'_>,
    ) -> Result<v1::Folder, Failure> {
        // The rules of other uploaders are about videos that the caller may not know of.
        let own = VideoAccess { owner: context.caller.account(), ..VideoAccess::default() };
        let viewers = context.rules.viewers(view, &context.directory, &folder.path, &own)?;
        let film = folder.film.map(|id| self.describe_listed(view, id, context)).transpose()?;

        Ok(v1::Folder {
            path: folder.path.as_str().to_owned(),
            videos: folder.videos as u64,
            files: folder.files as u64,
            cover: id_text(folder.cover),
            viewers: viewers.map(|ids| viewer_names(view, &ids)).transpose()?,
            film: film.map(Box::new),
            series: folder.series.map(series_to_wire),
        })
    }

    /// `id` is from the catalog of this state.
    fn describe_listed(
        &self,
        view: &View<'_>,
        id: VideoId,
        context: &DescribeContext<'_>,
    ) -> Result<v1::Video, Failure> {
        let record = view.video(id)?.ok_or_else(|| {
            Failure::new(ErrorCode::Internal, format!("video {id} exists only in the catalog"))
        })?;
        Ok(self.describe(view, &record, context)?.0)
    }
}

/// `None` for the lists of playlists, which the catalog does not have.
fn shelf_of(view: &View<'_>, request: &v1::BrowseRequest) -> Result<Option<Shelf>, Failure> {
    let name = request.name.clone();
    let v1::TitleFilter { genre, year_min, year_max, unwatched } =
        request.filter.clone().unwrap_or_default();
    if [&name, &genre].iter().any(|text| text.chars().nth(TITLE_CHARS_MAX).is_some()) {
        let what = format!("the name or query exceeds the maximum of {TITLE_CHARS_MAX} characters");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    let genre = Some(genre).filter(|genre| !genre.is_empty());
    let filter = TitleFilter { genre, year_min, year_max, is_unwatched: unwatched };

    Ok(Some(match request.shelf() {
        v1::Shelf::RecentlyAdded => Shelf::RecentlyAdded,
        v1::Shelf::Continue => Shelf::Continue,
        v1::Shelf::Live => {
            let live = view
                .open_streams()?
                .into_iter()
                .filter(|stream| stream.state() == StreamState::Live);
            Shelf::Live(live.map(|stream| stream.video).collect())
        }
        v1::Shelf::NextEpisodes => Shelf::NextEpisodes,
        v1::Shelf::Recorded => Shelf::Recorded,
        v1::Shelf::Folder => Shelf::Folder(FolderPath::of_tag(&name)),
        v1::Shelf::Subfolders => Shelf::Subfolders(FolderPath::of_tag(&name)),
        v1::Shelf::Years => Shelf::Years,
        v1::Shelf::Months => {
            Shelf::Months((!name.is_empty()).then(|| period_named(&name)).transpose()?)
        }
        v1::Shelf::Period => Shelf::Period(period_named(&name)?),
        v1::Shelf::Batch => Shelf::Batch(whole_id(&name)?),
        v1::Shelf::NewTitles if request.group_batches && request.order() == v1::Order::Usual => {
            Shelf::NewBatches
        }
        v1::Shelf::NewTitles => Shelf::NewTitles,
        v1::Shelf::Clips => Shelf::Clips,
        v1::Shelf::Films => Shelf::Films(filter),
        v1::Shelf::Related => Shelf::Related(whole_id(&name)?),
        v1::Shelf::AllSeries => Shelf::AllSeries(filter),
        v1::Shelf::Series => Shelf::Series(name),
        v1::Shelf::Search => Shelf::Search(name),
        v1::Shelf::Playlists | v1::Shelf::FilledPlaylists | v1::Shelf::Playlist => return Ok(None),
    }))
}

fn whole_id(name: &str) -> Result<VideoId, Failure> {
    name.parse().map_err(|_| Failure::new(ErrorCode::Invalid, "this list requires a full video id"))
}

pub fn period_named(name: &str) -> Result<Period, Failure> {
    Period::parse(name).ok_or_else(|| {
        Failure::new(ErrorCode::Invalid, format!("`{name:.40}` is not a valid year, month or day"))
            .hint("use a date like 2019, 2019-07 or 2019-07-14")
    })
}

fn group_to_wire(
    view: &View<'_>,
    ClipGroup { kind, videos, latest }: ClipGroup,
) -> Result<v1::ClipGroup, Failure> {
    let (shelf, name, title) = match kind {
        GroupKind::Year(year) => (v1::Shelf::Months, year.to_string(), year.title()),
        GroupKind::Section(period) => (v1::Shelf::Period, period.to_string(), period.title()),
        GroupKind::Batch => {
            let owner =
                view.video(latest)?.map(|video| view.owner(&video.access)).transpose()?.flatten();
            let title = owner.map_or_else(
                || "New clips".to_owned(),
                |owner| format!("Added by {}", owner.shown_name()),
            );
            (v1::Shelf::Batch, latest.to_string(), title)
        }
    };
    Ok(v1::ClipGroup {
        shelf: shelf.into(),
        name,
        title,
        videos: videos as u64,
        cover: latest.to_string(),
    })
}

fn order_of(order: v1::Order) -> Option<Order> {
    match order {
        v1::Order::Usual => None,
        v1::Order::Name => Some(Order::Name),
        v1::Order::Added => Some(Order::Added),
        v1::Order::Newest => Some(Order::Newest),
        v1::Order::Oldest => Some(Order::Oldest),
        v1::Order::Longest => Some(Order::Longest),
        v1::Order::Rating => Some(Order::Rating),
    }
}

pub fn series_to_wire(series: SeriesSummary) -> v1::Series {
    v1::Series {
        name: series.name,
        seasons: series.seasons as u64,
        episodes: series.episodes as u64,
        watched: series.watched as u64,
        cover: id_text(series.cover),
        next: id_text(series.next),
    }
}

fn id_text(id: Option<VideoId>) -> String {
    id.map(|id| id.to_string()).unwrap_or_default()
}

pub fn no_folder(path: &FolderPath) -> Failure {
    Failure::new(ErrorCode::NotFound, format!("folder `{path}` not found")).hint("vsctl folder ls")
}

fn no_series(name: &str) -> Failure {
    Failure::new(ErrorCode::NotFound, format!("series `{name}` not found")).hint("vsctl series ls")
}
