//! Every route of the gateway, with what its caller needs and how the OpenAPI file describes it.
//!
//! Below `/videos` and `/watch`, `{id}` is the id of a video, a unique prefix of it, or its title.
//!
//! Links have no routes of their own. The gate turns `/s/SECRET` into `/watch/{id}`, and
//! `/s/SECRET/FILE` into `/videos/{id}/FILE`, with the video of the link.
//! The link to a folder leads to `/shared`, and has `/watch/{id}` and `/videos/{id}` below it.
//! The link to a channel leads to `/channel/{id}`, and also has `/channels/{id}` below it.
//! Every link has `/oembed` below it, so that a proxy which logs no links does not log that either.

use std::sync::{Arc, LazyLock};

use axum::{
    Extension, Router,
    handler::Handler,
    http::{Method, StatusCode, Uri},
    middleware::{from_fn, from_fn_with_state, map_request},
    routing::any,
};
use vs_json::{
    access::{AudienceRow, ExposureRow},
    clips::{ClipRow, ReplacementRow},
    cluster::{ClusterRow, JobRow, NodeRow},
    dates::ChangedDateRow,
    efficiency::EfficiencyRow,
    library::{FolderRow, FolderViewersRow, PlaylistRow, PositionRow, RenamedFolderRow, SeriesRow},
    video::{MarkRow, RedundancyRow, RelatedRow, SessionRow},
};
use vsd_admin::doctor::probes;
use vsd_base::http::{
    openapi,
    problem::{Problem, no_such_method, not_found},
    request::limit_idle_time,
    response::{HLS, JSON, typed},
    route::{Header, Route, RouteSpec, router_of},
};
use vsd_core_state::{access::routes::Need, meta::table::Scope};

use crate::{
    admin, albums, aliases, auth, clips, cluster, dates, dav, event_stream, events, folders, form,
    guard::{API_VERSION, AllowedNames, guard},
    json::{Health, Manifest, Page, Stats, Video, VideoDetail, Views},
    kept_files, lists, live, marks, nearest_route, oembed,
    original::{self, UNKNOWN_TYPE},
    pieces, playlists, search, sharing, sidecars,
    state::Gateway,
    streams::{self, DASH},
    thumbnails, tus, upload_plan, uploads, videos, watching,
    web::{self, banner::add_banner, parts::errors::problems_as_pages},
};

// Besides these there are `Need::Play`, which is the scope `read` or a link to the video,
// `Need::Download`, which is that scope or a link that allows downloads, and `Need::Account`, which
// is any token of an account.
const READ: Need = Need::Scope(Scope::Read);
const UPLOAD: Need = Need::Scope(Scope::Upload);
const OPERATE: Need = Need::Scope(Scope::Operate);

const ANY_TYPE: &str = "*/*";
const ORIGINAL_TYPES: [&str; 3] = ["video/*", "audio/*", UNKNOWN_TYPE];

/// All routes, followed by their aliases.
static DESCRIBED: LazyLock<Vec<RouteSpec>> = LazyLock::new(|| {
    let mut specs = all_specs();
    specs.extend(aliases::specs(&specs));
    specs
});
static OPENAPI: LazyLock<String> =
    LazyLock::new(|| format!("{:#}\n", openapi::describe(&DESCRIBED, API_VERSION)));

type Routes = Vec<Route<Arc<Gateway>>>;

fn video_routes() -> Routes {
    vec![
        Route::new("GET /videos", READ, videos::list)
            .summary("List videos")
            .query::<videos::ListParams>()
            .may_be_stale()
            .gives_json::<Page<Video>>(),
        Route::new("GET /search", READ, search::find)
            .summary("Search names, descriptions, chapters and subtitles, best match first")
            .query::<videos::ListParams>()
            .may_be_stale()
            .gives_json::<search::Matches>(),
        Route::new("GET /duplicates", READ, search::duplicates)
            .summary("List the groups of videos that show the same recording")
            .query::<search::DuplicatesParams>()
            .gives_json::<search::Duplicates>(),
        Route::new("GET /videos/{id}", READ, videos::get)
            .summary("Get a video; a browser that asks for HTML gets its watch page")
            .may_be_stale()
            .gives_json::<VideoDetail>(),
        Route::new("PATCH /videos/{id}", UPLOAD, videos::edit)
            .summary("Edit a video")
            .takes::<videos::EditBody>(JSON)
            .gives_json::<Video>(),
        Route::new("DELETE /videos/{id}", UPLOAD, videos::trash)
            .summary("Move a video to the trash")
            .query::<videos::RelatedParams>()
            .gives_json::<Video>(),
        Route::new("POST /videos/{id}/restore", UPLOAD, videos::restore)
            .summary("Restore a video from the trash")
            .query::<videos::RelatedParams>()
            .gives_json::<Video>(),
        Route::new("GET /videos/{id}/relatives", UPLOAD, videos::related)
            .summary("List the copies, parts and extras that `with_related` includes")
            .gives_json::<Page<RelatedRow>>(),
        Route::new("POST /videos/{id}/tracks", UPLOAD, sidecars::add)
            .summary("Add subtitles or a poster")
            .takes::<sidecars::SidecarForm>("multipart/form-data")
            .gives_json::<VideoDetail>(),
        Route::new("PUT /videos/{id}/poster", UPLOAD, sidecars::set_poster)
            .summary("Replace a video's poster")
            .takes::<form::FileBytes>("image/*")
            .gives_json::<VideoDetail>(),
        Route::new("POST /videos/{id}/clips", UPLOAD, clips::make)
            .summary(
                "Cut a clip as a new video, or trim the video in place; returns when it is ready",
            )
            .takes::<clips::NewClip>(JSON)
            .gives_json::<ClipRow>(),
        Route::new("POST /videos/{id}/replace", UPLOAD, clips::replace)
            .summary("Replace a video's content with a newly uploaded video")
            .takes::<clips::NewContent>(JSON)
            .gives_json::<ReplacementRow>(),
        Route::new("GET /videos/{id}/views", READ, videos::views)
            .summary("Get a video's views and the bytes this node has served since startup")
            .may_be_stale()
            .gives_json::<Views>(),
        Route::new("POST /videos/{id}/views", Need::Play, videos::count_view)
            .summary("Count a view")
            .gives_json::<Views>(),
        Route::new("POST /videos/{id}/played", Need::Play, watching::count_played)
            .summary("Add watch time, for players that do not report positions")
            .takes::<watching::Played>(JSON)
            .answers(StatusCode::NO_CONTENT, "Counted"),
        Route::new("GET /videos/{id}/manifest", READ, videos::manifest)
            .summary("List a video's tracks and their playlists")
            .gives_json::<Manifest>(),
    ]
}

fn library_routes() -> Routes {
    vec![
        Route::new("GET /folders", READ, lists::folders)
            .summary("List subfolders, with counts and covers")
            .query::<lists::FolderParams>()
            .may_be_stale()
            .gives_json::<Page<FolderRow>>(),
        Route::new("POST /folders/move", UPLOAD, folders::move_videos)
            .summary("Move videos into a folder")
            .takes::<folders::Move>(JSON)
            .gives_json::<Page<Video>>(),
        Route::new("POST /folders/rename", UPLOAD, folders::rename)
            .summary("Rename a folder, with its viewers and links")
            .takes::<folders::Rename>(JSON)
            .gives_json::<RenamedFolderRow>(),
        Route::new("PUT /folders/viewers", UPLOAD, folders::set_viewers)
            .summary("Limit who sees the videos in a folder")
            .takes::<folders::FolderViewers>(JSON)
            .gives_json::<FolderViewersRow>(),
        Route::new("PUT /videos/{id}/viewers", UPLOAD, sharing::set_viewers)
            .summary("Set who can see a video; returns the resulting viewers")
            .takes::<sharing::VideoViewers>(JSON)
            .gives_json::<Option<AudienceRow>>(),
        Route::new("GET /videos/{id}/exposures", UPLOAD, sharing::list_exposures)
            .summary("List the links and copies that let others watch a video")
            .gives_json::<Page<ExposureRow>>(),
        Route::new("POST /videos/{id}/exposures", UPLOAD, sharing::close_exposures)
            .summary("Revoke access through the selected links and copies; returns the rest")
            .takes::<sharing::ClosedExposures>(JSON)
            .gives_json::<Page<ExposureRow>>(),
        Route::new("GET /shares", UPLOAD, sharing::list_links)
            .summary("List the caller's links, or all links for an admin")
            .gives_json::<Page<sharing::Link>>(),
        Route::new("POST /shares", UPLOAD, sharing::add_link)
            .summary("Create a link to a video, a stream, a folder or a channel")
            .takes::<sharing::NewLink>(JSON)
            .answers_json::<sharing::Link>(StatusCode::CREATED),
        Route::new("DELETE /shares/{id}", UPLOAD, sharing::end_link)
            .summary("Revoke a link")
            .answers(StatusCode::NO_CONTENT, "Revoked"),
        Route::new("GET /oembed", Need::Nothing, oembed::describe)
            .summary("oEmbed: get the player HTML for a link")
            .query::<oembed::OembedParams>()
            .gives_json::<oembed::Embedding>()
            .answers(StatusCode::NOT_IMPLEMENTED, "A format other than JSON was requested"),
        Route::new("GET /series", READ, lists::series)
            .summary("List series")
            .query::<lists::Paging>()
            .may_be_stale()
            .gives_json::<Page<SeriesRow>>(),
        Route::new("GET /series/{name}", READ, lists::episodes)
            .summary("List the episodes of a series, in order")
            .query::<lists::Paging>()
            .may_be_stale()
            .gives_json::<Page<Video>>(),
        Route::new("GET /lists/{name}", READ, lists::videos)
            .summary(
                "Get one of the caller's lists: continue, next, recent, recorded, films or clips",
            )
            .variable_among("name", &["continue", "next", "recent", "recorded", "films", "clips"])
            .query::<lists::Paging>()
            .may_be_stale()
            .gives_json::<Page<Video>>(),
        Route::new("PUT /videos/{id}/position", READ, watching::set_position)
            .summary("Save the caller's playback position")
            .takes::<watching::NewPosition>(JSON)
            .gives_json::<PositionRow>(),
        Route::new("GET /languages", READ, watching::languages)
            .summary("Get the caller's preferred languages")
            .gives_json::<watching::PreferredLanguages>(),
        Route::new("PATCH /languages", READ, watching::set_languages)
            .summary("Change the caller's preferred languages")
            .takes::<watching::PreferredLanguages>(JSON)
            .gives_json::<watching::PreferredLanguages>(),
        Route::new("PUT /videos/{id}/marks", UPLOAD, marks::set)
            .summary("Replace a video's skip marks")
            .takes::<marks::NewMarks>(JSON)
            .gives_json::<Page<MarkRow>>(),
        Route::new("GET /skips", READ, marks::skips)
            .summary("Get the kinds of marks that the caller skips automatically")
            .gives_json::<marks::ChosenSkips>(),
        Route::new("PUT /skips", READ, marks::choose_skips)
            .summary("Set the kinds of marks to skip automatically")
            .takes::<marks::ChosenSkips>(JSON)
            .gives_json::<marks::ChosenSkips>(),
    ]
}

fn playlist_routes() -> Routes {
    vec![
        Route::new("GET /playlists", READ, playlists::list)
            .summary("List playlists, with the caller's Favourites and Watch later first")
            .query::<playlists::ListParams>()
            .may_be_stale()
            .gives_json::<Page<PlaylistRow>>(),
        Route::new("POST /playlists", READ, playlists::create)
            .summary("Create a playlist")
            .takes::<playlists::NewPlaylist>(JSON)
            .answers_json::<PlaylistRow>(StatusCode::CREATED),
        Route::new("GET /playlists/{id}", READ, playlists::get)
            .summary("Get a playlist by id or name, such as `favourites` or `watch-later`")
            .may_be_stale()
            .gives_json::<PlaylistRow>(),
        Route::new("PATCH /playlists/{id}", READ, playlists::edit)
            .summary("Change a playlist's name or viewers")
            .takes::<playlists::PlaylistEdit>(JSON)
            .gives_json::<PlaylistRow>(),
        Route::new("DELETE /playlists/{id}", READ, playlists::delete)
            .summary("Delete a playlist and revoke its links; videos are kept")
            .gives_json::<PlaylistRow>(),
        Route::new("GET /playlists/{id}/videos", READ, playlists::videos)
            .summary("List a playlist's videos in order")
            .query::<lists::Paging>()
            .may_be_stale()
            .gives_json::<Page<Video>>(),
        Route::new("POST /playlists/{id}/videos", READ, playlists::add)
            .summary("Add videos to a playlist; existing entries keep their position")
            .takes::<playlists::PlacedVideos>(JSON)
            .gives_json::<PlaylistRow>(),
        Route::new("PATCH /playlists/{id}/videos", READ, playlists::reorder)
            .summary("Reorder videos in a playlist")
            .takes::<playlists::PlacedVideos>(JSON)
            .gives_json::<PlaylistRow>(),
        Route::new("DELETE /playlists/{id}/videos/{name}", READ, playlists::remove)
            .summary("Remove a video from a playlist")
            .gives_json::<PlaylistRow>(),
        Route::new("GET /playlists/{id}/playlist.m3u", Need::Play, playlists::m3u)
            .summary("Get a playlist as M3U, for mpv, VLC or a TV")
            .gives(playlists::M3U),
    ]
}

fn playback_routes() -> Routes {
    vec![
        Route::new("GET /videos/{id}/stream", Need::Download, original::stream)
            .summary("Download the original file as an attachment")
            .headers(&[Header::optional("Range", "A single byte range.")])
            .answers_with(StatusCode::OK, &ORIGINAL_TYPES)
            .answers_with(StatusCode::PARTIAL_CONTENT, &ORIGINAL_TYPES)
            .answers(StatusCode::NOT_MODIFIED, "If-None-Match matches this file")
            .answers(StatusCode::PRECONDITION_FAILED, "If-Match does not match this file"),
        Route::new("GET /videos/{id}/files/{sha256}", READ, kept_files::download)
            .summary("Download a kept file as an attachment, if you may edit its video")
            .headers(&[Header::optional("Range", "A single byte range.")])
            .answers_with(StatusCode::OK, &[UNKNOWN_TYPE])
            .answers_with(StatusCode::PARTIAL_CONTENT, &[UNKNOWN_TYPE])
            .answers(StatusCode::NOT_MODIFIED, "If-None-Match matches this file")
            .answers(StatusCode::PRECONDITION_FAILED, "If-Match does not match this file"),
        Route::new("GET /videos/{id}/thumbnail", Need::Play, thumbnails::poster)
            .summary("Get a video's poster")
            .gives("image/*"),
        Route::new("GET /videos/{id}/thumbnail.jpg", Need::Play, thumbnails::thumbnail)
            .summary("Get the poster as a JPEG of at most 640 pixels, for lists")
            .query::<thumbnails::ThumbnailParams>()
            .gives("image/jpeg"),
        Route::new("GET /videos/{id}/thumbnail.ppm", READ, thumbnails::terminal_poster)
            .summary("Get a low-resolution poster for terminals")
            .query::<thumbnails::TerminalSize>()
            .gives(thumbnails::PPM),
        Route::new("GET /videos/{id}/frame.png", READ, thumbnails::still)
            .summary("Get the frame that is shown at a time, in its full size")
            .query::<thumbnails::FrameTime>()
            .gives(thumbnails::PNG),
        Route::new("GET /videos/{id}/frame.jpg", READ, thumbnails::listed_frame)
            .summary("Get the frame that is shown at a time, for lists")
            .query::<thumbnails::FrameTime>()
            .gives("image/jpeg"),
        Route::new("GET /videos/{id}/frame.ppm", READ, thumbnails::terminal_frame)
            .summary("Get the frame that is shown at a time, for terminals")
            .query::<thumbnails::FrameTime>()
            .gives(thumbnails::PPM),
        Route::new("GET /videos/{id}/chapters.vtt", Need::Play, streams::chapters)
            .summary("Get a video's chapters as WebVTT; no cues if it has none")
            .gives("text/vtt"),
        Route::new("GET /videos/{id}/master.m3u8", Need::Play, streams::hls_for_browsers)
            .summary("HLS playlist for browsers, with all renditions")
            .query::<live::media::LiveParams>()
            .gives(HLS),
        Route::new("GET /videos/{id}/source.m3u8", Need::Play, streams::hls_of_source)
            .summary("HLS playlist of the source tracks")
            .gives(HLS),
        Route::new("GET /videos/{id}/all.m3u8", Need::Play, streams::hls_of_all)
            .summary(
                "HLS playlist of renditions plus HEVC and AC-3, for players that choose by codec",
            )
            .gives(HLS),
        Route::new("GET /videos/{id}/small.m3u8", Need::Play, streams::hls_for_slow_networks)
            .summary("HLS playlist of sizes below every other track, which are encoded on request")
            .gives(HLS),
        Route::new("GET /videos/{id}/pieces", Need::Play, pieces::list)
            .summary("List the init segments and pieces of the stored audio and video tracks")
            .gives_json::<Page<pieces::Piece>>(),
        Route::new("GET /videos/{id}/manifest.mpd", Need::Play, streams::dash_for_browsers)
            .summary("DASH manifest for browsers, with all renditions")
            .gives(DASH),
        Route::new("GET /videos/{id}/source.mpd", Need::Play, streams::dash_of_source)
            .summary("DASH manifest of the source tracks")
            .gives(DASH),
        Route::new(
            "GET /videos/{id}/tracks/{track}/{version}/{file}",
            Need::Play,
            streams::track_file,
        )
        .summary("index.m3u8, init.mp4, N.m4s, N.vtt, all.vtt, storyboard.vtt or N.jpg")
        .gives(ANY_TYPE),
    ]
}

fn upload_routes() -> Routes {
    let check_tus = || from_fn(tus::check_version);
    vec![
        Route::new("POST /upload", UPLOAD, form::upload)
            .summary("Upload one file (fields in any order); returns the upload URL in Location")
            .takes::<form::UploadForm>("multipart/form-data")
            .answers_json::<SessionRow>(StatusCode::ACCEPTED),
        Route::new("POST /upload/plan", UPLOAD, upload_plan::plan)
            .summary("Identify the videos in a file list, with the files that belong to them")
            .takes::<upload_plan::ChosenFiles>(JSON)
            .gives_json::<upload_plan::FilePlan>(),
        Route::new("POST /upload/cards", UPLOAD, kept_files::place_cards)
            .summary("Find a subfolder for each camera card whose folder has another card")
            .takes::<kept_files::FilesToPlace>(JSON)
            .gives_json::<kept_files::PlacedCards>(),
        Route::new("POST /upload/names", UPLOAD, kept_files::name_videos)
            .summary("Note the paths under which videos were uploaded")
            .takes::<kept_files::VideoNames>(JSON)
            .answers(StatusCode::NO_CONTENT, "The videos have these paths"),
        Route::new("POST /upload/packs", UPLOAD, kept_files::begin_pack)
            .summary("Begin the upload of files to keep beside videos")
            .takes::<kept_files::FilesToKeep>(JSON)
            .gives_json::<kept_files::PackUpload>(),
        Route::new("POST /upload/albums", UPLOAD, albums::keep)
            .summary("Create playlists for folders whose clips are stored in other folders")
            .takes::<albums::UploadedFolders>(JSON)
            .gives_json::<Page<PlaylistRow>>(),
        Route::new("POST /dates", UPLOAD, dates::change)
            .summary("Change the recording dates of several videos")
            .takes::<dates::DateChange>(JSON)
            .gives_json::<Page<ChangedDateRow>>(),
        Route::new("GET /uploads/{id}", UPLOAD, uploads::get)
            .summary("Get the status of an upload, by its id or that of its video")
            .query::<uploads::StatusParams>()
            .gives_json::<SessionRow>(),
        Route::new("POST /api/segments", Need::Nothing, aliases::refuse_lone_segment)
            .summary("Always refused: upload a whole video instead")
            .answers(StatusCode::METHOD_NOT_ALLOWED, "A chunk belongs to a video"),
        Route::new("OPTIONS /uploads", UPLOAD, tus::describe.layer(check_tus()))
            .summary("tus: version and extensions")
            .answers(StatusCode::NO_CONTENT, "Returned in the headers"),
        Route::new("POST /uploads", UPLOAD, tus::create.layer(check_tus()))
            .summary("tus: create an upload")
            .headers(&[tus::RESUMABLE, tus::LENGTH, tus::METADATA])
            .answers(StatusCode::CREATED, "Location contains the upload URL"),
        Route::new("HEAD /uploads/{id}", UPLOAD, tus::offset.layer(check_tus()))
            .summary("tus: get the upload offset")
            .headers(&[tus::RESUMABLE])
            .answers(StatusCode::OK, "Upload-Offset is the number of bytes stored"),
        Route::new("PATCH /uploads/{id}", UPLOAD, tus::append.layer(check_tus()))
            .summary("tus: append bytes; the last byte completes the upload")
            .headers(&[tus::RESUMABLE, tus::OFFSET, tus::CHECKSUM])
            .takes::<form::FileBytes>(tus::BYTES_TYPE)
            .answers(StatusCode::NO_CONTENT, "Upload-Offset is the number of bytes stored"),
        Route::new("POST /uploads/{id}/tail", UPLOAD, uploads::send_tail)
            .summary("Send the end of the file first, so that processing starts while it arrives")
            .takes::<form::FileBytes>("application/octet-stream")
            .answers(StatusCode::NO_CONTENT, "The bytes still have to be sent in their place"),
        Route::new("POST /uploads/{id}/finish", UPLOAD, sidecars::finish_upload)
            .summary("Send the final bytes with subtitles and a poster, instead of the last PATCH")
            .takes::<sidecars::SidecarForm>("multipart/form-data")
            .gives_json::<sidecars::FinishedUpload>(),
        Route::new("DELETE /uploads/{id}", UPLOAD, tus::terminate.layer(check_tus()))
            .summary("tus: cancel an upload")
            .headers(&[tus::RESUMABLE])
            .answers(StatusCode::NO_CONTENT, "Cancelled"),
    ]
}

fn cluster_routes() -> Routes {
    vec![
        Route::new("GET /nodes", READ, cluster::nodes)
            .summary("List nodes")
            .gives_json::<Page<NodeRow>>(),
        Route::new("GET /cluster/status", READ, cluster::consensus)
            .summary("Get the Raft leader and members")
            .gives_json::<ClusterRow>(),
        Route::new("GET /cluster/stats", Need::Scope(Scope::Metrics), cluster::stats)
            .summary("Count the videos, chunks, nodes and bytes of the whole library")
            .gives_json::<Stats>(),
        Route::new("GET /redundancy", READ, cluster::redundancy)
            .summary("List each video's redundancy scheme")
            .query::<cluster::Paging>()
            .may_be_stale()
            .gives_json::<Page<RedundancyRow>>(),
        Route::new("GET /redundancy/efficiency", READ, cluster::efficiency)
            .summary("Get the cost of each scheme, in theory and for the videos the caller can see")
            .may_be_stale()
            .gives_json::<Page<EfficiencyRow>>(),
        Route::new("GET /jobs", OPERATE, cluster::jobs)
            .summary("List active and recent jobs")
            .query::<cluster::Paging>()
            .may_be_stale()
            .gives_json::<Page<JobRow>>(),
        Route::new("GET /health", READ, cluster::health)
            .summary("Get cluster health (ok, degraded or no_quorum) with totals")
            .gives_json::<Health>()
            .answers_json::<Health>(StatusCode::SERVICE_UNAVAILABLE),
        Route::new("GET /events", OPERATE, events::follow)
            .summary("Stream changes to cluster, nodes, jobs, repair and videos")
            .gives("text/event-stream"),
        Route::new("GET /events/stream", READ, event_stream::follow)
            .summary("Stream the events visible to the caller as CloudEvents")
            .query::<event_stream::StreamParams>()
            .headers(&[event_stream::LAST_EVENT_ID])
            .gives("text/event-stream"),
        Route::new("GET /openapi.json", Need::Account, async || typed(JSON, OPENAPI.as_str()))
            .summary("Get this OpenAPI document")
            .gives(JSON),
    ]
}

fn routes() -> Routes {
    let groups = [
        web::routes::all(),
        video_routes(),
        library_routes(),
        playlist_routes(),
        playback_routes(),
        live::routes::all(),
        upload_routes(),
        cluster_routes(),
        admin::routes::all(),
        auth::routes(),
    ];
    groups.into_iter().flatten().collect()
}

/// The routes of the gateway and the probes, for the gate and the OpenAPI file.
pub fn all_specs() -> Vec<RouteSpec> {
    let of_gateway = routes().into_iter().map(|route| route.spec);
    of_gateway.chain(probes::routes().into_iter().map(|route| route.spec)).collect()
}

/// The hint for a request that has no route, which names the nearest one.
pub fn hint_for_unknown_route(method: &str, path: &str) -> String {
    let listing = "/openapi.json lists the routes";
    match nearest_route::among(&DESCRIBED, method, path) {
        Some(route) => format!("the nearest route is {} {}; {listing}", route.method, route.path),
        None => listing.to_owned(),
    }
}

/// The router for requests that the gate has admitted.
pub fn router(gateway: Arc<Gateway>) -> Router {
    let no_page = async |method: Method, uri: Uri| {
        Problem::from(
            not_found("such page").hint(hint_for_unknown_route(method.as_str(), uri.path())),
        )
    };

    let router = dav::PATHS
        .into_iter()
        .fold(router_of(routes()), |router, path| router.route(path, any(dav::answer)))
        .fallback(no_page)
        .method_not_allowed_fallback(no_such_method)
        .layer(map_request(limit_idle_time));
    with_guard(router, gateway)
}

/// Answers with the [`Problem`] among the extensions of a request, as a route would.
pub fn refusals(gateway: Arc<Gateway>) -> Router {
    let refuse = async |Extension(problem): Extension<Problem>| problem;
    with_guard(Router::new().fallback(refuse), gateway)
}

fn with_guard(router: Router<Arc<Gateway>>, gateway: Arc<Gateway>) -> Router {
    let cluster = gateway.meta().watch_cluster_state();
    let names = AllowedNames::new(&gateway.operations.config, cluster);
    router
        .layer(from_fn(problems_as_pages))
        .layer(from_fn_with_state(gateway.clone(), add_banner))
        .layer(from_fn_with_state(Arc::new(names), guard))
        .with_state(gateway)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn the_openapi_file_is_what_the_routes_say() {
        // Tests run in the folder of their crate.
        let path = "../../proto/openapi.json";
        if std::env::var_os("VS_FIX").is_some() {
            fs::write(path, &*OPENAPI).expect("the file can be written");
        }

        let kept = fs::read_to_string(path).expect("the file can be read");
        assert!(kept == *OPENAPI, "proto/openapi.json is stale: run `make fix`");
    }

    #[test]
    fn an_unknown_route_gets_the_nearest_as_its_hint() {
        for (method, path, nearest) in [
            ("GET", "/api/videos", "GET /videos;"),
            ("GET", "/api/v1/videos/8f3c2a1e", "GET /videos/{id};"),
            ("GET", "/videos/8f3c2a1e/master.m3u", "GET /videos/{id}/master.m3u8;"),
            ("POST", "/api/auth/signin", "POST /auth/login;"),
            ("GET", "/actuator/helth", "GET /actuator/health;"),
        ] {
            let hint = hint_for_unknown_route(method, path);
            assert!(hint.contains(nearest), "{path}: {hint}");
        }
    }

    /// The gate takes `HEAD` for `GET`, so another need would not be checked.
    #[test]
    fn a_route_for_head_needs_what_its_get_needs() {
        let specs = all_specs();
        for spec in &specs {
            if let Some(path) = spec.name().strip_prefix("HEAD ") {
                let get = specs.iter().find(|other| other.name() == format!("GET {path}"));
                assert_eq!(get.map(|get| get.need), Some(spec.need), "{path}");
            }
        }
    }
}
