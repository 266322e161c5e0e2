//! Describes videos, series, folders and playlists as items, with keys for one log-in.

use std::collections::BTreeMap;

use vs_core::{error::Failure, manifest::TrackKind, natural::without_case_and_accents};
use vs_library::{
    about::About,
    folder::FolderPath,
    naming::{Naming, SERIES_TAG_PREFIX, VideoKind},
    watching::{Languages, is_begun},
};
use vs_wire::v1;
use vsd_access::item_keys::{ItemKeys, Purpose};
use vsd_core_catalog::videos::{FolderSummary, SeasonSummary, SeriesSummary};
use vsd_core_state::{access::caller::TokenHolder, meta::table::VideoRecord};
use vsd_library::videos::selection::{VisibleEntry, VisibleVideo};

use super::{
    item::{
        Chapter, Details, ImageTags, InSeries, Item, ItemType, NameAndId, Person, Pictures,
        Playable, UserData,
    },
    target::View,
};
use crate::{
    media::{
        choice::{HlsTracks, PlaybackOptions},
        file::{File, StreamKind},
        source::{MediaSource, Offer},
    },
    protocol::{
        ids::{ItemId, Named},
        item_paths::{other_path, series_path, video_path},
        values::{Date, Ticks},
    },
    request::AppRequest,
    server::server_id,
};

/// The shapes of the tiles in which apps show an item's main picture.
const UPRIGHT: f64 = 2.0 / 3.0;
const WIDE: f64 = 16.0 / 9.0;

const HD_LINES: u32 = 720;

/// Describes the items of one answer.
pub(crate) struct Describer<'a> {
    request: &'a AppRequest,
    login: &'a TokenHolder,
    keys: ItemKeys,
    pub(crate) languages: Languages,
    /// The long parts of an item, which a list has only if `fields` names them.
    with_source: bool,
    with_chapters: bool,
    with_people: bool,
}

impl<'a> Describer<'a> {
    pub(crate) fn for_list(request: &'a AppRequest) -> Result<Self, Failure> {
        let is_named = |field| request.params.lists("fields", field);
        Ok(Self {
            request,
            login: request.login()?,
            keys: ItemKeys::of(request.meta())?,
            languages: request.library().languages(request.caller())?.unwrap_or_default(),
            with_source: is_named("MediaSources") || is_named("MediaStreams"),
            with_chapters: is_named("Chapters"),
            with_people: is_named("People"),
        })
    }

    pub(crate) fn with_all_fields(request: &'a AppRequest) -> Result<Self, Failure> {
        Ok(Self {
            with_source: true,
            with_chapters: true,
            with_people: true,
            ..Self::for_list(request)?
        })
    }

    pub(crate) fn entry(&self, entry: &VisibleEntry) -> Item {
        match entry {
            VisibleEntry::Video(video) => self.video(video),
            VisibleEntry::Series { series, cover } => self.series(series, cover.as_ref()),
            VisibleEntry::Folder { folder, cover } => self.folder(folder, cover.as_ref()),
        }
    }

    pub(crate) fn video(&self, shown: &VisibleVideo) -> Item {
        let VisibleVideo { video, asset, .. } = shown;
        let id = ItemId(video.id.0);
        let naming = video.naming();
        let in_series = self.place_of_episode(&naming, shown);

        let (r#type, name) = match naming.kind {
            _ if in_series.is_some() => (ItemType::Episode, item_name(&naming)),
            VideoKind::Film => (ItemType::Movie, item_name(&naming)),
            _ if self.request.client.is_findroid() => (ItemType::Movie, naming.title.as_str()),
            _ => (ItemType::Video, naming.title.as_str()),
        };

        // The date in the file of a film or an episode is only that of its encoding.
        let recording = self.request.library().date_of(video, asset);
        let details = Details {
            overview: Some(video.description.clone()).filter(|text| !text.is_empty()),
            production_year: naming.year,
            premiere_date: match recording {
                Some(date) if naming.kind == VideoKind::Clip => Some(Date(date.utc_ms())),
                _ => None,
            },
            ..self.details(video.facts.about.as_deref())
        };

        let season = in_series.as_ref().and_then(|place| place.season_id);
        let playable = self.playable(shown);
        let etag = playable.media_sources.as_ref().map(|[source]| source.e_tag.clone());
        Item {
            etag: etag.unwrap_or_else(|| format!("{id}{:x}", video.revision)),
            path: video_path(video, &naming),
            provider_ids: provider_ids(video, ""),
            parent_id: Some(season.unwrap_or_else(|| self.folder_id(&video.folder()))),
            media_type: "Video",
            user_data: user_data_of(shown),
            date_created: Some(Date(video.created_ms.cast_signed())),
            run_time_ticks: Some(Ticks::of_ms(asset.duration_ms())),
            pictures: self.pictures(
                id,
                Some(shown),
                if naming.kind == VideoKind::Film { UPRIGHT } else { WIDE },
            ),
            playable: Some(playable),
            details,
            in_series,
            ..self.plain(id, r#type, name)
        }
    }

    fn series(&self, series: &SeriesSummary, cover: Option<&VisibleVideo>) -> Item {
        let id = self.id_of(Named::Series, &series.name);
        Item {
            parent_id: Some(View::Series.id()),
            path: series_path(&series.name, cover.map(|cover| &cover.video)),
            provider_ids: cover
                .map(|cover| provider_ids(&cover.video, SERIES_TAG_PREFIX))
                .unwrap_or_default(),
            user_data: user_data_of_episodes(id, series.episodes, series.watched),
            date_created: Some(created(cover)),
            recursive_item_count: Some(series.episodes),
            details: self
                .details(cover.and_then(|cover| cover.video.facts.about_series.as_deref())),
            pictures: self.pictures(id, cover, UPRIGHT),
            ..self.container(id, ItemType::Series, &series.name, series.seasons.max(1))
        }
    }

    pub(crate) fn season(
        &self,
        series: &str,
        season: SeasonSummary,
        cover: Option<&VisibleVideo>,
    ) -> Item {
        let place = InSeries { index_number: Some(season.number), ..self.place_in(series, cover) };
        let id = place.series_id.season(season.number);
        Item {
            parent_id: Some(place.series_id),
            path: format!(
                "{}/Season {}",
                series_path(series, cover.map(|cover| &cover.video)),
                season.number
            ),
            date_created: Some(created(cover)),
            user_data: user_data_of_episodes(id, season.episodes, season.watched),
            pictures: self.pictures(id, cover, UPRIGHT),
            in_series: Some(place),
            ..self.container(id, ItemType::Season, &season_name(season.number), season.episodes)
        }
    }

    fn folder(&self, folder: &FolderSummary, cover: Option<&VisibleVideo>) -> Item {
        let id = self.folder_id(&folder.path);
        Item {
            parent_id: Some(self.folder_id(&folder.path.parent())),
            date_created: Some(created(cover)),
            pictures: self.pictures(id, cover, WIDE),
            ..self.container(id, ItemType::Folder, folder.path.name(), folder.videos)
        }
    }

    pub(crate) fn playlist(&self, playlist: &v1::Playlist, cover: Option<&VisibleVideo>) -> Item {
        let id = playlist.id.parse().unwrap_or_default();
        let videos = usize::try_from(playlist.videos).unwrap_or(usize::MAX);
        Item {
            parent_id: Some(View::Playlists.id()),
            date_created: Some(created(cover)),
            media_type: "Video",
            run_time_ticks: Some(Ticks::of_ms(playlist.duration_ms)),
            pictures: self.pictures(id, cover, WIDE),
            ..self.container(id, ItemType::Playlist, &playlist.name, videos)
        }
    }

    pub(crate) fn view(&self, view: View, cover: Option<&VisibleVideo>) -> Item {
        let (r#type, collection_type) = match view {
            View::Films => (ItemType::CollectionFolder, Some("movies")),
            View::Series => (ItemType::CollectionFolder, Some("tvshows")),
            View::Playlists => (ItemType::CollectionFolder, Some("playlists")),
            // Roku flattens a `UserView`, and JellyCon takes a view without a type for films and series.
            View::Folders if self.request.client.is_roku() => (ItemType::CollectionFolder, None),
            View::Folders if self.request.client.is_jellycon() => {
                (ItemType::CollectionFolder, Some("homevideos"))
            }
            // Android TV hides the type `folders`, and Swiftfin flattens a `CollectionFolder`.
            View::Folders => (ItemType::UserView, None),
        };
        Item {
            collection_type,
            is_folder: true,
            date_created: Some(created(cover)),
            pictures: self.pictures(view.id(), cover, WIDE),
            ..self.plain(view.id(), r#type, view.name())
        }
    }

    pub(crate) fn genre(&self, name: &str) -> Item {
        self.plain(self.id_of(Named::Genre, name), ItemType::Genre, name)
    }

    pub(crate) fn person(&self, name: &str) -> Item {
        self.plain(self.id_of(Named::Person, name), ItemType::Person, name)
    }

    /// The source of a video: as its file, or with `hls` as a playlist of those tracks.
    pub(crate) fn source(
        &self,
        shown: &VisibleVideo,
        file: &File<'_>,
        options: &PlaybackOptions,
        hls: Option<HlsTracks>,
    ) -> MediaSource {
        let key = self.media_key(shown);

        // Findroid plays a whole URL as it is given, while Android TV would drop such a source.
        let base_url = self.request.client.is_findroid().then(|| self.request.base_url());
        // Beside HLS, JellyCon would fetch external subtitles without a key.
        let hides_external = hls.is_some() && self.request.client.is_jellycon();
        Offer { shown, file, options, hls, key, base_url, hides_external }.to_source()
    }

    pub(crate) fn media_key(&self, shown: &VisibleVideo) -> String {
        self.keys.make(self.login.token.hash, shown.video.id.0, Purpose::Media)
    }

    /// What every item has.
    fn plain(&self, id: ItemId, r#type: ItemType, name: &str) -> Item {
        Item {
            id,
            server_id: server_id(self.request.meta()),
            r#type,
            name: name.to_owned(),
            sort_name: without_case_and_accents(name),
            path: other_path(id, name),
            etag: id.to_string(),
            display_preferences_id: Some(id),
            media_type: "Unknown",
            location_type: "FileSystem",
            play_access: "Full",
            user_data: unplayed(id),
            ..Item::default()
        }
    }

    fn container(&self, id: ItemId, r#type: ItemType, name: &str, children: usize) -> Item {
        Item {
            is_folder: true,
            etag: format!("{id}{children:x}"),
            child_count: Some(children),
            recursive_item_count: Some(children),
            ..self.plain(id, r#type, name)
        }
    }

    fn playable(&self, shown: &VisibleVideo) -> Playable {
        let file = File::of(&shown.asset, &shown.video.file_name);
        let options = self.with_source.then(|| PlaybackOptions::usual(&file, &self.languages));
        let source = options.map(|options| self.source(shown, &file, &options, None));

        let chapters =
            if self.with_chapters { shown.video.chapters(shown.asset.chapters()) } else { &[] };
        let chapters = chapters.iter().map(|chapter| Chapter {
            name: chapter.title.clone(),
            start_position_ticks: Ticks::of_ms(chapter.start_us / 1_000),
            image_date_modified: Date(0),
        });
        let (width, height) =
            file.video().map_or((0, 0), |video| (video.format.width, video.format.height));
        Playable {
            video_type: "VideoFile",
            width,
            height,
            is_hd: width.min(height) >= HD_LINES,
            can_download: file.bytes.is_some(),
            container: file.container[0].to_owned(),
            has_subtitles: file.streams.iter().any(|stream| stream.kind == StreamKind::Subtitle),
            chapters: chapters.collect(),
            media_streams: source.as_ref().map(|source| source.media_streams.clone()),
            media_sources: source.map(|source| [source]),
        }
    }

    fn details(&self, about: Option<&About>) -> Details {
        let Some(about) = about else { return Details::default() };
        let genre =
            |name: &String| NameAndId { name: name.clone(), id: self.id_of(Named::Genre, name) };
        let person = |name: &str, role: &str, r#type| Person {
            name: name.to_owned(),
            id: self.id_of(Named::Person, name),
            role: role.to_owned(),
            r#type,
        };

        let cast = about.cast.iter().map(|actor| person(&actor.name, &actor.role, "Actor"));
        let directors = about.directors.iter().map(|name| person(name, "", "Director"));
        Details {
            overview: about.plot.clone(),
            production_year: about.year,
            premiere_date: None,
            community_rating: about.rating_tenths.map(|tenths| f64::from(tenths) / 10.0),
            official_rating: about.age_rating.clone(),
            genres: about.genres.clone(),
            genre_items: about.genres.iter().map(genre).collect(),
            people: if self.with_people { cast.chain(directors).collect() } else { Vec::new() },
        }
    }

    fn place_of_episode(&self, naming: &Naming, episode: &VisibleVideo) -> Option<InSeries> {
        let place = self.place_in(naming.series.as_ref()?, Some(episode));
        let season = naming.season.unwrap_or(1);
        Some(InSeries {
            index_number: naming.episode,
            parent_index_number: Some(season),
            season_id: Some(place.series_id.season(season)),
            season_name: Some(season_name(season)),
            ..place
        })
    }

    fn place_in(&self, series: &str, episode: Option<&VisibleVideo>) -> InSeries {
        let series_id = self.id_of(Named::Series, series);
        let tag = self.picture_tag(series_id, episode);
        InSeries {
            series_id,
            series_name: series.to_owned(),
            series_primary_image_tag: tag.clone(),
            series_thumb_image_tag: tag.clone(),
            parent_thumb_item_id: series_id,
            parent_thumb_image_tag: tag.clone(),
            parent_primary_image_item_id: series_id,
            parent_primary_image_tag: tag.clone(),
            parent_backdrop_item_id: series_id,
            parent_backdrop_image_tags: Vec::from_iter(tag),
            ..InSeries::default()
        }
    }

    /// An item has all kinds of pictures or none, since a frame stands in for one that is missing.
    fn pictures(&self, id: ItemId, cover: Option<&VisibleVideo>, shape: f64) -> Pictures {
        let tag = self.picture_tag(id, cover);
        Pictures {
            image_tags: ImageTags { primary: tag.clone(), thumb: tag.clone() },
            backdrop_image_tags: Vec::from_iter(tag),
            primary_image_aspect_ratio: Some(shape),
        }
    }

    /// Apps keep a picture for as long as its tag stays the same, so the tag ends with a version.
    fn picture_tag(&self, id: ItemId, cover: Option<&VisibleVideo>) -> Option<String> {
        let tracks = &cover?.asset.tracks;
        let uploaded = tracks.iter().filter(|track| track.kind == TrackKind::Poster);
        let frames = tracks.iter().find(|track| track.kind == TrackKind::Video);
        let hashes = uploaded.chain(frames).map(|track| track.sha256.leading_u64());

        let version = hashes.reduce(u64::wrapping_add)?;
        Some(format!(
            "{}{version:016x}",
            self.keys.make(self.login.token.hash, id.0, Purpose::Pictures)
        ))
    }

    fn folder_id(&self, path: &FolderPath) -> ItemId {
        if path.is_top() { View::Folders.id() } else { self.id_of(Named::Folder, path.as_str()) }
    }

    /// The id of a name, which the app is likely to come back with.
    fn id_of(&self, kind: Named, name: &str) -> ItemId {
        let id = ItemId::named(kind, name);
        self.request.server.names.remember(self.login.account.id, id, name);
        id
    }
}

fn unplayed(id: ItemId) -> UserData {
    UserData { key: id, item_id: id, ..UserData::default() }
}

fn user_data_of(VisibleVideo { video, asset, progress, is_favourite }: &VisibleVideo) -> UserData {
    let duration_ms = asset.duration_ms();
    let position_ms = Some(progress.position_ms).filter(|ms| is_begun(*ms, duration_ms));
    UserData {
        playback_position_ticks: Ticks::of_ms(position_ms.unwrap_or(0)),
        played_percentage: position_ms
            .and_then(|ms| ms.saturating_mul(100).checked_div(duration_ms)),
        played: progress.is_watched,
        play_count: progress.is_watched.into(),
        last_played_date: (progress.is_watched || position_ms.is_some())
            .then_some(Date(progress.at_ms.cast_signed())),
        is_favorite: *is_favourite,
        ..unplayed(ItemId(video.id.0))
    }
}

fn user_data_of_episodes(id: ItemId, episodes: usize, watched: usize) -> UserData {
    UserData {
        played: watched == episodes,
        played_percentage: (episodes > 0).then(|| (watched * 100).div_ceil(episodes) as u64),
        unplayed_item_count: Some(episodes - watched),
        ..unplayed(id)
    }
}

/// Apps show the series, the numbers and the year themselves, but not the edition.
fn item_name(naming: &Naming) -> &str {
    let parts = naming.title_parts();
    if parts.name.is_empty() || !parts.cut.is_empty() { &naming.title } else { parts.name }
}

fn season_name(number: u32) -> String {
    if number == 0 { "Specials".to_owned() } else { format!("Season {number}") }
}

fn created(cover: Option<&VisibleVideo>) -> Date {
    Date(cover.map_or(0, |cover| cover.video.created_ms.cast_signed()))
}

fn provider_ids(video: &VideoRecord, tag_prefix: &str) -> BTreeMap<&'static str, String> {
    let ids = ["Imdb", "Tmdb", "Tvdb"].into_iter().filter_map(|provider| {
        Some((
            provider,
            video.tags.get(&format!("{tag_prefix}{}", provider.to_lowercase()))?.clone(),
        ))
    });
    ids.collect()
}
