//! `/playlists`: what `vsctl playlist` does, as JSON, and a playlist as M3U for other players.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer};
use vs_core::limit::PAGE_ITEMS_MAX;
use vs_json::library::PlaylistRow;
use vs_wire::v1::{self, Shelf, change_playlist_request::Change, edit_playlist::Audience};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, JsonBody, NoParams, Params},
        response::{json, typed},
    },
};

use crate::{
    json::{Page, Video},
    lists::{Paging, browse},
    state::{Gateway, Shared},
    web::parts::urls,
};

pub(crate) const M3U: &str = "audio/x-mpegurl";

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ListParams {
    /// Only the playlists of this account.
    owner: String,
    /// 1 to 1,000; 100 by default.
    #[schemars(range(max = PAGE_ITEMS_MAX))]
    limit: u32,
    /// `next` of the page before.
    page_token: String,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewPlaylist {
    name: String,
    /// Names of accounts and `group:NAME`, or null for every account. Without this, the playlist is private.
    #[serde(default, deserialize_with = "audience")]
    #[schemars(with = "Option<Vec<String>>")]
    viewers: Option<Audience>,
}

/// What is left out stays as it is.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PlaylistEdit {
    name: Option<String>,
    /// Names of accounts and `group:NAME`, or null for every account.
    #[serde(default, deserialize_with = "audience")]
    #[schemars(with = "Option<Vec<String>>")]
    viewers: Option<Audience>,
    /// The accounts and groups that may add to it besides its owner.
    contributors: Option<Vec<String>>,
}

fn audience<'de, D: Deserializer<'de>>(json: D) -> Result<Option<Audience>, D::Error> {
    let names = Option::deserialize(json)?;
    Ok(Some(
        names.map_or(Audience::Everyone(true), |names| Audience::Viewers(v1::Viewers { names })),
    ))
}

/// Videos and their place in a playlist. Without `before` and `position`, they come last.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PlacedVideos {
    /// At most 1,000 ids.
    videos: Vec<String>,
    /// The id of the video that is to follow them.
    #[serde(default)]
    before: String,
    /// The number that the first of them gets, from 1.
    #[serde(default)]
    position: u64,
    /// Adds a private video although the playlist has a link.
    #[serde(default)]
    anyway: bool,
}

impl From<PlacedVideos> for v1::PlaceVideos {
    fn from(PlacedVideos { videos, before, position, anyway }: PlacedVideos) -> Self {
        Self { videos, before, position, may_widen: anyway }
    }
}

pub(crate) async fn list(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<ListParams>,
) -> Reply {
    let ListParams { owner, limit, page_token } = params;
    let (listed, next) =
        browse(&gateway, &call, Shelf::Playlists, &owner, &Paging { limit, page_token }).await?;
    Ok(json(&Page::new(listed.playlists().map(PlaylistRow::new), &next)))
}

pub(crate) async fn get(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let paging = Paging { limit: 1, ..Paging::default() };
    let (listed, _) = browse(&gateway, &call, Shelf::Playlist, &name, &paging).await?;
    Ok(json(&listed.playlist.as_ref().map(PlaylistRow::new)))
}

pub(crate) async fn videos(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(paging): Params<Paging>,
) -> Reply {
    let (listed, next) = browse(&gateway, &call, Shelf::Playlist, &name, &paging).await?;
    Ok(json(&Page::new(listed.videos().map(Video::new), &next)))
}

pub(crate) async fn create(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(new): JsonBody<NewPlaylist>,
) -> Reply {
    let mut request = v1::CreatePlaylistRequest { name: new.name, ..Default::default() };
    match new.viewers {
        Some(Audience::Viewers(viewers)) => request.viewers = Some(viewers),
        Some(Audience::Everyone(everyone)) => request.everyone = everyone,
        None => {}
    }
    let playlist = gateway.library().create_playlist(&call, request).await?;
    Ok((StatusCode::CREATED, json(&PlaylistRow::new(&playlist))).into_response())
}

pub(crate) async fn edit(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(playlist): InPath,
    JsonBody(PlaylistEdit { name, viewers, contributors }): JsonBody<PlaylistEdit>,
) -> Reply {
    change(
        &gateway,
        &call,
        &playlist,
        Change::Edit(v1::EditPlaylist {
            name,
            audience: viewers,
            contributors: contributors.map(|names| v1::Viewers { names }),
        }),
    )
    .await
}

pub(crate) async fn delete(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(playlist): InPath,
) -> Reply {
    change(&gateway, &call, &playlist, Change::Delete(v1::DeletePlaylist {})).await
}

pub(crate) async fn add(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(playlist): InPath,
    JsonBody(placed): JsonBody<PlacedVideos>,
) -> Reply {
    change(&gateway, &call, &playlist, Change::Add(placed.into())).await
}

pub(crate) async fn reorder(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(playlist): InPath,
    JsonBody(placed): JsonBody<PlacedVideos>,
) -> Reply {
    change(&gateway, &call, &playlist, Change::Move(placed.into())).await
}

pub(crate) async fn remove(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath((playlist, video)): InPath<(String, String)>,
) -> Reply {
    change(&gateway, &call, &playlist, Change::Remove(v1::RemoveVideos { videos: vec![video] }))
        .await
}

async fn change(gateway: &Gateway, call: &Call, playlist: &str, change: Change) -> Reply {
    let changed = gateway
        .library()
        .change_playlist(call, v1::ChangePlaylistRequest::of(playlist, change))
        .await?;
    Ok(json(&changed.playlist.as_ref().map(PlaylistRow::new)))
}

/// The addresses are whole, since the file may be saved and opened elsewhere.
pub(crate) async fn m3u(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let library = gateway.library();
    library.freshest().await;
    let playlist = library.playlist(&call.caller, &name).await?;
    let base = gateway.access.link_base(&call).url;

    let mut text = format!("#EXTM3U\n#PLAYLIST:{}\n", one_line(&playlist.record.name));
    for (id, title, length) in library.playlist_titles(&playlist).await? {
        let files = urls::video_files(&call, &id.to_string());
        text += &format!(
            "#EXTINF:{},{}\n{base}{files}/source.m3u8\n",
            length.as_secs(),
            one_line(&title)
        );
    }
    Ok(typed(M3U, text))
}

/// A second line of a title would be an address for the player to open.
fn one_line(text: &str) -> String {
    text.replace(|c: char| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}'), " ")
}
