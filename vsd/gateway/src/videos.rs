//! `/videos` as JSON, with the keys of `vsctl -o json`.

use std::collections::{BTreeMap, BTreeSet};

use axum::extract::State;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::Failure,
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    manifest::{Track, TrackKind},
};
use vs_json::{
    dates::parse_date,
    filter::{Filter, Sort},
    query::{PageToken, Query},
    values::{scheme_name, timestamp},
    video::{RelatedRow, TrackRow},
    views::DayRow,
};
use vs_library::{
    about::{Actor, parse_rating},
    field::Field,
    folder::{FOLDER_TAG, FolderPath},
    naming::VideoKind,
    patch::VideoPatch,
};
use vs_wire::track_info;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, JsonBody, Params},
        response::json,
    },
    rpc::check_limit,
};
use vsd_library::videos::change::{Change, Edit};

use crate::{
    json::{Manifest, ManifestTrack, Page, Video, VideoDetail, Views},
    state::{Gateway, Shared},
};

/// The query string of a list.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ListParams {
    /// Words in title, description, tags or file name. A search also looks into chapters and
    /// subtitles.
    pub(crate) q: String,
    /// As `vsctl ls --filter`: `status=ready,views>1000`.
    pub(crate) filter: String,
    /// Only videos in this folder or below it.
    pub(crate) folder: String,
    /// `recent`, `popular`, `trending`, a key, or `-key` for the greatest first. By default a list has
    /// the newest first, and a search the best.
    pub(crate) sort: String,
    /// 1 to 1,000; 100 by default.
    #[schemars(range(max = PAGE_ITEMS_MAX))]
    pub(crate) limit: u32,
    /// `next` of the page before.
    pub(crate) page_token: Option<String>,
    /// Only for a search: finds the moments whose picture fits `q`, instead of its words.
    pub(crate) seen: bool,
}

impl ListParams {
    pub(crate) fn to_query(&self) -> Result<Query, Failure> {
        let filter = Filter::parse(&self.filter)?
            .with_words(std::slice::from_ref(&self.q))
            .in_folder(&self.folder);
        let sort = match self.sort.as_str() {
            "" | "recent" => None,
            "popular" => Some(Sort::parse("-views")?),
            key => Some(Sort::parse(key)?),
        };
        let limit = check_limit(self.limit)?;
        let from = match &self.page_token {
            Some(token) => PageToken::parse(token)?,
            None => PageToken::default(),
        };
        Ok(Query { filter, sort, limit, from })
    }
}

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct RelatedParams {
    /// Also for its copies, parts and extras.
    with_related: bool,
}

/// New details of a video. What is left out stays as it is.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Edit")]
pub(crate) struct EditBody {
    title: Option<String>,
    description: Option<String>,
    /// A tag that is null is removed.
    tags: BTreeMap<String, Option<String>>,
    /// The edit is refused if the video has another revision.
    if_revision: u64,
    /// Empty for the top of the library.
    folder: Option<String>,
    /// Confirms a move to a folder where more people see it.
    may_widen: bool,
    /// Empty for a video that only looks like an episode.
    series: Option<String>,
    season: Option<u32>,
    episode: Option<u32>,
    year: Option<u32>,
    /// A year, a month, a day or a time, such as `1987-06`.
    recorded_at: Option<String>,
    /// `film`, `episode`, `clip` or `extra`.
    kind: Option<String>,
    /// The film's edition, such as `Extended`. Empty for none.
    edition: Option<String>,
    /// Makes it an extra of the film or the series with this name.
    extra_of: Option<String>,
    /// A list replaces the stored one, and an empty list removes it.
    genres: Option<Vec<String>>,
    directors: Option<Vec<String>>,
    cast: Option<Vec<ActorBody>>,
    /// From 0 to 10, with at most one decimal.
    rating: Option<f64>,
    age_rating: Option<String>,
    /// The films that it belongs with, such as a trilogy.
    set: Option<String>,
    /// The fields from `series` on whose stored values are removed.
    clear: Option<Vec<String>>,
    /// Which of `season`, `episode`, `year` and `recorded_at` the video does not have, whatever its file suggests.
    absent: Option<Vec<String>>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "EditedActor")]
struct ActorBody {
    name: String,
    role: Option<String>,
}

fn parse_fields(names: Option<Vec<String>>) -> Result<BTreeSet<Field>, Failure> {
    names.iter().flatten().map(|name| Field::parse(name)).collect()
}

impl TryFrom<EditBody> for Edit {
    type Error = Failure;

    fn try_from(body: EditBody) -> Result<Self, Failure> {
        let EditBody { title, description, mut tags, if_revision, may_widen, .. } = body;

        let mut clear = parse_fields(body.clear)?;
        clear.extend(body.genres.as_ref().is_some_and(Vec::is_empty).then_some(Field::Genres));
        clear
            .extend(body.directors.as_ref().is_some_and(Vec::is_empty).then_some(Field::Directors));
        clear.extend(body.cast.as_ref().is_some_and(Vec::is_empty).then_some(Field::Cast));

        let cast = body.cast.into_iter().flatten();
        let patch = VideoPatch {
            series: body.series,
            season: body.season,
            episode: body.episode,
            year: body.year,
            recorded: body.recorded_at.as_deref().map(parse_date).transpose()?,
            kind: body.kind.as_deref().map(VideoKind::parse).transpose()?,
            edition: body.edition,
            extra_of: body.extra_of,
            genres: body.genres.unwrap_or_default(),
            directors: body.directors.unwrap_or_default(),
            cast: cast
                .map(|ActorBody { name, role }| Actor { name, role: role.unwrap_or_default() })
                .collect(),
            rating_tenths: body
                .rating
                .map(|rating| parse_rating(&rating.to_string()))
                .transpose()?,
            age_rating: body.age_rating,
            set: body.set,
            clear,
            absent: parse_fields(body.absent)?,
        };
        if let Some(folder) = body.folder.as_deref().map(FolderPath::parse).transpose()? {
            tags.insert(FOLDER_TAG.to_owned(), (!folder.is_top()).then(|| folder.to_string()));
        }

        let mut edit =
            Self { title, description, if_revision, patch, may_widen, ..Self::default() };
        for (key, value) in tags {
            if let Some(value) = value {
                edit.set_tags.insert(key, value);
            } else {
                edit.unset_tags.insert(key);
            }
        }
        Ok(edit)
    }
}

pub(crate) async fn list(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<ListParams>,
) -> Reply {
    if params.seen {
        return Err(invalid("`seen` is only for /search").into());
    }

    let query = params.to_query()?;
    let page = gateway.library().list(&call.caller, &query, call.consistency).await?;
    Ok(json(&Page::of_videos(&page)))
}

pub(crate) async fn get(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let library = gateway.library();
    let mut detail = library.detail(&call.caller, &name, call.consistency).await?;
    library.add_audience(&call.caller, &mut detail)?;
    Ok(json(&VideoDetail::new(detail)))
}

pub(crate) async fn edit(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    JsonBody(edit): JsonBody<EditBody>,
) -> Reply {
    change(&gateway, &call, &name, Change::Edit(Box::new(edit.try_into()?))).await
}

pub(crate) async fn trash(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(params): Params<RelatedParams>,
) -> Reply {
    change(&gateway, &call, &name, Change::trash(params.with_related)).await
}

pub(crate) async fn restore(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(params): Params<RelatedParams>,
) -> Reply {
    change(&gateway, &call, &name, Change::restore(params.with_related)).await
}

pub(crate) async fn related(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let related = gateway.library().list_related(&call.caller, &[name]).await?;
    Ok(json(&Page::new(related.iter().map(RelatedRow::new), "")))
}

async fn change(gateway: &Gateway, call: &Call, name: &str, change: Change) -> Reply {
    let video = gateway.library().change(call, name, change, false).await?;
    Ok(json(&Video::new(&video)))
}

pub(crate) async fn views(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (_, views) = read_views(&gateway, &call, &name).await?;
    Ok(json(&views))
}

pub(crate) async fn count_view(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let (id, _) = read_views(&gateway, &call, &name).await?;
    gateway.library().count_view(id).await?;

    let (_, views) = read_views(&gateway, &call, &id.to_string()).await?;
    Ok(json(&views))
}

async fn read_views(
    gateway: &Gateway,
    call: &Call,
    name: &str,
) -> Result<(VideoId, Views), Failure> {
    let video = gateway.library().find_with(&call.caller, name, call.consistency).await?;
    let history = gateway.library().view_history(&call.caller, video.id)?;

    let views = Views {
        id: video.id.to_string(),
        views: video.views,
        last_viewed_at: timestamp(video.viewed_ms),
        served_bytes: if call.caller.may_change(&video.access) {
            gateway.served_bytes.of(video.id)
        } else {
            0
        },
        days: history.map(|history| history.days.iter().map(DayRow::new).collect()),
    };
    Ok((video.id, views))
}

pub(crate) async fn manifest(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    let presentation = media.playable()?;
    let manifest = media.manifest();

    let url = |track: &Track, file| {
        format!("/videos/{}/{}/{file}", manifest.id, presentation.path_of(track))
    };
    let describe = |track: &Track| {
        let has_playlist = !matches!(track.kind, TrackKind::Original | TrackKind::Poster);
        ManifestTrack {
            row: TrackRow::new(&track_info(track)),
            playlist_url: has_playlist.then(|| url(track, "index.m3u8")),
        }
    };

    Ok(json(&Manifest {
        id: manifest.id.to_string(),
        asset: manifest.asset.0,
        version: manifest.version.0,
        scheme: scheme_name(manifest.video.scheme.as_ref())
            .unwrap_or_else(|| manifest.scheme.to_string()),
        plays_in_browsers: gateway.library().offered(&media)?.plays_in_browsers(),
        storyboard_url: presentation.picture().map(|stream| url(&stream.track, "storyboard.vtt")),
        tracks: media.tracks.iter().map(describe).collect(),
    }))
}
