//! Translates the parameters of Jellyfin's lists into a [`Selection`] of the catalog.

use std::{collections::HashSet, ops::Range};

use vs_core::{error::Failure, id::VideoId, limit::TITLE_CHARS_MAX, natural::NaturalKey};
use vs_library::{folder::FolderPath, naming::VideoKind};
use vs_wire::v1;
use vsd_base::{boxed, http::problem::invalid, system::wall_ms};
use vsd_core_catalog::videos::{
    Direction, Order,
    selection::{Conditions, Kinds, Place, Selection, Sorting},
};

use super::target::{ALL_KINDS, Target, View};
use crate::{
    protocol::{ids::ItemId, params::Params},
    request::AppRequest,
};

/// The most items of one answer. Its total tells an app that there are more.
pub(crate) const PAGE_ITEMS_MAX: usize = 1_000;

/// Programs that match a library with that of another server ask for all of it at once, and never for a second page.
const MATCHED_ITEMS_MAX: usize = 10_000;
/// Findroid searches with each letter that is typed, and names no limit.
const MATCHES_DEFAULT: usize = 100;
/// The most genres of one filter, each of which is compared with those of all films.
const GENRES_MAX: usize = 20;
/// The most videos that are listed for a person.
const PERSON_VIDEOS_MAX: u32 = 200;
/// A random order stays the same for this long, so that an app can fetch it page by page.
const SHUFFLE_PERIOD_MS: u64 = 10 * 60_000;
/// Filters by what no item here has.
const UNMET_FILTERS: [&str; 5] = ["studioIds", "studios", "tags", "artistIds", "albumArtistIds"];

/// The positions that `startIndex` and `limit` ask for.
pub(crate) fn wanted_range(params: &Params) -> Result<Range<usize>, Failure> {
    let start: usize = params.parsed("startIndex")?.unwrap_or(0);
    let usual = if params.text("searchTerm").is_some() { MATCHES_DEFAULT } else { PAGE_ITEMS_MAX };
    let limit = match params.parsed::<usize>("limit")? {
        Some(limit) => limit.min(PAGE_ITEMS_MAX),
        None if params.lists("fields", "ProviderIds")
            && !params.lists("fields", "MediaSources")
            && usual == PAGE_ITEMS_MAX =>
        {
            MATCHED_ITEMS_MAX
        }
        None => usual,
    };
    Ok(start..start.saturating_add(limit))
}

/// Whether a list may have items of a type. Only those that can be played have a media type.
pub(crate) fn wants_type(params: &Params, name: &str) -> bool {
    let is_video = ["Movie", "Episode", "Video"].contains(&name);

    params.admits("includeItemTypes", name)
        && params
            .admits("mediaTypes", if is_video || name == "Playlist" { "Video" } else { "Unknown" })
        && !params.lists("excludeItemTypes", name)
        && !params.lists("filters", if is_video { "IsFolder" } else { "IsNotFolder" })
}

pub(crate) fn wants_favourites(params: &Params) -> bool {
    params.flag("isFavorite") == Some(true)
        || params.lists("filters", "IsFavorite")
        || params.lists("filters", "IsFavoriteOrLikes")
}

/// Where the videos in an item are. Those of a folder include those below it.
pub(crate) fn place_of(target: &Target) -> Place {
    match target {
        Target::View(View::Playlists) | Target::Genre(_) | Target::Person(_) => {
            Place::Videos(Vec::new())
        }
        Target::View(_) => Place::Library,
        Target::Folder(path) => Place::BelowFolder(path.clone()),
        Target::Series(name) => Place::Series { name: name.clone(), season: None, from: None },
        Target::Season { series, number } => {
            Place::Series { name: series.clone(), season: Some(*number), from: None }
        }
        Target::Playlist(playlist) => Place::Videos(playlist.videos.clone()),
        Target::Video(id) => Place::Videos(vec![*id]),
    }
}

/// All videos in an item, in their order.
pub(crate) fn all_videos_in(target: &Target) -> Selection {
    let videos = match target {
        Target::View(view @ (View::Films | View::Series)) => view.new_kinds().to_vec(),
        _ => ALL_KINDS.to_vec(),
    };
    Selection {
        place: place_of(target),
        kinds: Kinds { videos, ..Kinds::default() },
        ..Selection::default()
    }
}

impl AppRequest {
    /// The list that the parameters describe, within `parent` or the whole library.
    #[boxed]
    pub(crate) async fn selection_in(&self, parent: Option<&Target>) -> Result<Selection, Failure> {
        let is_recursive = self.params.flag("recursive") == Some(true);
        let place = match parent {
            Some(Target::View(View::Folders)) if !is_recursive => {
                Place::Folder(FolderPath::default())
            }
            Some(Target::Folder(path)) if !is_recursive => Place::Folder(path.clone()),
            Some(target) => place_of(target),
            None => Place::Library,
        };

        let mut kinds = self.wanted_kinds();
        match parent {
            Some(Target::View(View::Films)) => {
                kinds.videos.retain(|kind| *kind == VideoKind::Film);
                kinds.series = false;
            }
            Some(Target::View(View::Series)) => {
                kinds
                    .videos
                    .retain(|kind| *kind == VideoKind::Episode && (is_recursive || !kinds.series));
            }
            // Apps expect no episodes in a folder and do not ask for them, so it would look empty.
            _ if matches!(place, Place::Folder(_)) && !kinds.videos.is_empty() => {
                kinds.videos = ALL_KINDS.to_vec()
            }
            _ => {}
        }

        // Only videos can be favourites.
        if wants_favourites(&self.params) {
            kinds = Kinds { videos: kinds.videos, ..Kinds::default() };
        }
        let (sorting, direction) = sorting_of(&self.params);
        Ok(Selection { place, kinds, conditions: self.conditions().await?, sorting, direction })
    }

    /// The kinds that the lists of types leave.
    pub(crate) fn wanted_kinds(&self) -> Kinds {
        let params = &self.params;
        let is_unmet = params.flag("isMissing") == Some(true)
            || UNMET_FILTERS.iter().any(|it| params.text(it).is_some());
        if is_unmet {
            return Kinds::default();
        }

        let type_of = |kind| match kind {
            VideoKind::Episode => "Episode",
            VideoKind::Clip | VideoKind::Extra if !self.client.is_findroid() => "Video",
            _ => "Movie",
        };
        Kinds {
            videos: ALL_KINDS
                .into_iter()
                .filter(|kind| wants_type(params, type_of(*kind)))
                .collect(),
            series: wants_type(params, "Series"),
            folders: wants_type(params, "Folder"),
        }
    }

    /// The filters among the parameters.
    #[boxed]
    pub(crate) async fn conditions(&self) -> Result<Conditions, Failure> {
        let params = &self.params;
        let words = params.text("searchTerm").unwrap_or_default().to_owned();
        let mut genres: Vec<_> = params.split("genres", '|').map(str::to_owned).collect();
        let genre_ids: Vec<ItemId> = params.parsed_list("genreIds")?;
        if genres.len() + genre_ids.len() > GENRES_MAX {
            return Err(invalid(format!("a filter is limited to {GENRES_MAX} genres")));
        }
        if genres.iter().chain([&words]).any(|text| text.chars().nth(TITLE_CHARS_MAX).is_some()) {
            return Err(invalid(format!(
                "a genre or search term is limited to {TITLE_CHARS_MAX} characters"
            )));
        }
        for id in genre_ids {
            genres.push(self.name_of(id).await?);
        }

        // All names with a prefix sort between it and the same with the last character behind it.
        let prefix = params.text("nameStartsWith");
        let after_prefix = prefix.map(|prefix| format!("{prefix}{}", char::MAX));
        let filtered = |word, is_watched| params.lists("filters", word).then_some(is_watched);
        Ok(Conditions {
            words,
            name_from: prefix.or(params.text("nameStartsWithOrGreater")).map(NaturalKey::of),
            name_before: after_prefix
                .as_deref()
                .or(params.text("nameLessThan"))
                .map(NaturalKey::of),
            genres,
            years: params.parsed_list("years")?,
            is_watched: params
                .flag("isPlayed")
                .or(filtered("IsPlayed", true))
                .or(filtered("IsUnplayed", false)),
            is_begun: params.lists("filters", "IsResumable"),
            among: self.only_videos().await?,
        })
    }

    /// The videos that a list is narrowed to: the favourites, and those of a person.
    async fn only_videos(&self) -> Result<Option<HashSet<VideoId>>, Failure> {
        let favourites =
            wants_favourites(&self.params).then(|| self.library().favourites(self.caller()));
        let favourites = favourites.transpose()?;
        let Some(&person) = self.params.parsed_list("personIds")?.first() else {
            return Ok(favourites);
        };

        // Only the search index knows the cast. It also finds a name in a plot or in subtitles.
        let name = self.name_of(person).await?;
        let request = v1::FindRequest {
            text: format!("\"{}\"", name.replace('"', " ")),
            limit: PERSON_VIDEOS_MAX,
            consistency: v1::Consistency::Stale.into(),
            ..Default::default()
        };
        let found = self.gateway().search().find(self.caller(), request).await?;
        let ids = found.videos().filter_map(|video| video.id.parse().ok());
        Ok(Some(ids.filter(|id| favourites.as_ref().is_none_or(|all| all.contains(id))).collect()))
    }
}

/// The first key of `sortBy` that the catalog has. Ties are always broken by name.
fn sorting_of(params: &Params) -> (Sorting, Direction) {
    let is_descending =
        params.list("sortOrder").next().is_some_and(|it| it.eq_ignore_ascii_case("Descending"));
    let (if_least_first, if_greatest_first) = if is_descending {
        (Direction::Reversed, Direction::Usual)
    } else {
        (Direction::Usual, Direction::Reversed)
    };

    let is_paged = params.text("startIndex").is_some();
    let seed = if is_paged { wall_ms() / SHUFFLE_PERIOD_MS } else { rand::random() };

    let known = |key: &str| {
        Some(match key.to_ascii_lowercase().as_str() {
            "sortname" | "name" | "seriessortname" | "indexnumber" => {
                (Sorting::By(Order::Name), if_least_first)
            }
            "datecreated" | "datelastcontentadded" => {
                (Sorting::By(Order::Added), if_greatest_first)
            }
            "premieredate" | "productionyear" => (
                Sorting::By(if is_descending { Order::Newest } else { Order::Oldest }),
                Direction::Usual,
            ),
            "runtime" => (Sorting::By(Order::Longest), if_greatest_first),
            "communityrating" | "criticrating" => (Sorting::By(Order::Rating), if_greatest_first),
            "dateplayed" | "seriesdateplayed" => (Sorting::Played, if_greatest_first),
            "random" => (Sorting::Shuffled { seed }, Direction::Usual),
            _ => return None,
        })
    };
    params.list("sortBy").find_map(known).unwrap_or_default()
}
