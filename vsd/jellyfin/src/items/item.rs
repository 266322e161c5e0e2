//! An item as apps read it. Jellyfin has one shape for all kinds, with the fields of other kinds left out.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::{
    media::source::{MediaSource, MediaStream},
    protocol::{
        ids::ItemId,
        values::{Date, EmptyList, EmptyMap, Ticks},
    },
};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) enum ItemType {
    Movie,
    Episode,
    /// Any other video.
    #[default]
    Video,
    Series,
    Season,
    Folder,
    Playlist,
    /// A library of one kind.
    CollectionFolder,
    /// A library that is browsed by its folders.
    UserView,
    Genre,
    Person,
}

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Item {
    pub(crate) id: ItemId,
    pub(crate) server_id: ItemId,
    pub(crate) r#type: ItemType,
    pub(crate) name: String,
    pub(crate) sort_name: String,
    pub(crate) path: String,
    /// Such as `Imdb`, with the id of the item there.
    pub(crate) provider_ids: BTreeMap<&'static str, String>,
    pub(crate) parent_id: Option<ItemId>,
    pub(crate) is_folder: bool,
    pub(crate) media_type: &'static str,
    pub(crate) location_type: &'static str,
    pub(crate) play_access: &'static str,
    pub(crate) user_data: UserData,
    pub(crate) date_created: Option<Date>,
    pub(crate) run_time_ticks: Option<Ticks>,
    /// The entity tag of the item's media source, since older releases of Swiftfin send this as the
    /// `tag` of the stream. Without a source, it only changes when the item does.
    pub(crate) etag: String,

    pub(crate) collection_type: Option<&'static str>,
    pub(crate) display_preferences_id: Option<ItemId>,
    pub(crate) child_count: Option<usize>,
    pub(crate) recursive_item_count: Option<usize>,
    pub(crate) special_feature_count: Option<usize>,
    pub(crate) part_count: Option<usize>,
    pub(crate) playlist_item_id: Option<ItemId>,

    #[serde(flatten)]
    pub(crate) details: Details,
    #[serde(flatten)]
    pub(crate) pictures: Pictures,
    #[serde(flatten)]
    pub(crate) in_series: Option<InSeries>,
    #[serde(flatten)]
    pub(crate) playable: Option<Playable>,
    #[serde(flatten)]
    pub(crate) unused: Unused,
}

/// What Jellyfin always sends and V-Stack does not have. Some apps fail if a field is missing.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Unused {
    image_blur_hashes: EmptyMap,
    trickplay: EmptyMap,
    tags: EmptyList,
    taglines: EmptyList,
    studios: EmptyList,
    external_urls: EmptyList,
    remote_trailers: EmptyList,
    production_locations: EmptyList,
    air_days: EmptyList,
    locked_fields: EmptyList,
    lock_data: bool,
    can_delete: bool,
    local_trailer_count: usize,
}

/// What the caller has done with an item.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct UserData {
    pub(crate) key: ItemId,
    pub(crate) item_id: ItemId,
    pub(crate) playback_position_ticks: Ticks,
    pub(crate) played_percentage: Option<u64>,
    pub(crate) played: bool,
    pub(crate) play_count: u32,
    pub(crate) last_played_date: Option<Date>,
    pub(crate) unplayed_item_count: Option<usize>,
    pub(crate) is_favorite: bool,
}

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Details {
    pub(crate) overview: Option<String>,
    pub(crate) production_year: Option<u32>,
    pub(crate) premiere_date: Option<Date>,
    pub(crate) community_rating: Option<f64>,
    pub(crate) official_rating: Option<String>,
    pub(crate) genres: Vec<String>,
    pub(crate) genre_items: Vec<NameAndId>,
    pub(crate) people: Vec<Person>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct NameAndId {
    pub(crate) name: String,
    pub(crate) id: ItemId,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Person {
    pub(crate) name: String,
    pub(crate) id: ItemId,
    pub(crate) role: String,
    /// `Actor` or `Director`.
    pub(crate) r#type: &'static str,
}

/// The tags of an item's pictures. Each is an item key, and then the version of the pictures.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Pictures {
    pub(crate) image_tags: ImageTags,
    pub(crate) backdrop_image_tags: Vec<String>,
    pub(crate) primary_image_aspect_ratio: Option<f64>,
}

#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ImageTags {
    pub(crate) primary: Option<String>,
    pub(crate) thumb: Option<String>,
}

/// The place of a season or an episode.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct InSeries {
    pub(crate) index_number: Option<u32>,
    pub(crate) parent_index_number: Option<u32>,
    pub(crate) season_id: Option<ItemId>,
    pub(crate) season_name: Option<String>,
    pub(crate) series_id: ItemId,
    pub(crate) series_name: String,
    pub(crate) series_primary_image_tag: Option<String>,
    pub(crate) series_thumb_image_tag: Option<String>,
    pub(crate) parent_backdrop_item_id: ItemId,
    pub(crate) parent_backdrop_image_tags: Vec<String>,
    pub(crate) parent_thumb_item_id: ItemId,
    pub(crate) parent_thumb_image_tag: Option<String>,
    pub(crate) parent_primary_image_item_id: ItemId,
    pub(crate) parent_primary_image_tag: Option<String>,
}

/// What only a video has. Lists have its source only if the app asks for that.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Playable {
    pub(crate) can_download: bool,
    pub(crate) container: String,
    pub(crate) video_type: &'static str,
    pub(crate) width: u32,
    pub(crate) height: u32,
    #[serde(rename = "IsHD")]
    pub(crate) is_hd: bool,
    pub(crate) has_subtitles: bool,
    pub(crate) chapters: Vec<Chapter>,
    pub(crate) media_sources: Option<[MediaSource; 1]>,
    pub(crate) media_streams: Option<Vec<MediaStream>>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct Chapter {
    pub(crate) name: String,
    pub(crate) start_position_ticks: Ticks,
    /// Chapters have no pictures, but the Kotlin SDK demands this.
    pub(crate) image_date_modified: Date,
}
