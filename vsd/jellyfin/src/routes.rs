//! The routes of this port, each with what it needs, and the way from a request to its handler.

use std::sync::{Arc, LazyLock};

use axum::{
    body::{Body, to_bytes},
    extract::Request,
    http::{HeaderValue, Method},
    response::{IntoResponse, Response},
};
use futures::{FutureExt, future::BoxFuture};
use vs_core::error::{ErrorCode, Failure};
use vsd_access::item_keys::Purpose;
use vsd_base::{
    boxed,
    call::Call,
    http::{
        problem::{Problem, Reply, invalid, not_found},
        request::{FIELDS_BYTES_MAX, limit_idle_time},
    },
};

use self::Access::{Public, Token};
use crate::{
    failure_log::Sender,
    handlers::{
        browse, files, genres, login, pictures, playback, sessions, shows, system, unsupported,
        users, watching,
    },
    protocol::{
        client::Client,
        params::Params,
        path::{Path, Variables},
    },
    request::AppRequest,
    server::JellyfinServer,
};

/// The route whose entries in the audit log name the account that it tries to log in to.
pub const PASSWORD_LOGIN: &str = "POST /Users/AuthenticateByName";

const PICTURES: Access = Access::TokenOrKey(Purpose::Pictures);
const MEDIA: Access = Access::TokenOrKey(Purpose::Media);

/// This port has no pages and takes no cookies, and no page of another site may read its responses.
const DEFAULT_HEADERS: [(&str, &str); 3] = [
    ("cache-control", "no-store"),
    ("content-security-policy", "default-src 'none'; frame-ancestors 'none'"),
    ("x-content-type-options", "nosniff"),
];

static ROUTES: LazyLock<Vec<Route>> = LazyLock::new(|| {
    let groups = [logging_in(), browsing(), playing(), remembering(), without_content()];
    groups.into_iter().flatten().collect()
});

/// What a route asks of its caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    Public,
    Token,
    /// The key has to be for the `{item}` of the path.
    TokenOrKey(Purpose),
}

type Handler = Box<dyn Fn(AppRequest) -> BoxFuture<'static, Reply> + Send + Sync>;

pub(crate) struct Route {
    /// The route's method and path pattern.
    pub(crate) name: &'static str,
    pub(crate) access: Access,
    handler: Handler,
}

impl Route {
    fn new<F>(name: &'static str, access: Access, handler: fn(AppRequest) -> F) -> Self
    where
        F: Future<Output = Reply> + Send + 'static,
    {
        Self { name, access, handler: Box::new(move |request| handler(request).boxed()) }
    }
}

fn logging_in() -> Vec<Route> {
    vec![
        Route::new("GET /", Public, system::signpost),
        Route::new("GET /System/Info/Public", Public, system::info),
        Route::new("GET /System/Ping", Public, system::ping),
        Route::new("POST /System/Ping", Public, system::ping),
        Route::new("GET /Branding/Configuration", Public, system::branding),
        Route::new("GET /Users/Public", Public, unsupported::empty_array),
        Route::new("GET /QuickConnect/Enabled", Public, login::has_quick_connect),
        Route::new("GET /QuickConnect/Initiate", Public, login::begin_quick_connect),
        Route::new("POST /QuickConnect/Initiate", Public, login::begin_quick_connect),
        Route::new("GET /QuickConnect/Connect", Public, login::poll_quick_connect),
        Route::new("POST /Users/AuthenticateWithQuickConnect", Public, login::by_quick_connect),
        Route::new(PASSWORD_LOGIN, Public, login::by_password),
        Route::new("POST /Sessions/Logout", Token, login::log_out),
        Route::new("GET /System/Info", Token, system::info),
        Route::new("GET /System/Configuration/encoding", Token, system::encoding_options),
        Route::new("GET /Localization/Cultures", Token, system::cultures),
        Route::new("GET /Users", Token, users::list),
        Route::new("GET /Users/Me", Token, users::own),
        Route::new("GET /Users/{user}", Token, users::own),
    ]
}

fn browsing() -> Vec<Route> {
    vec![
        Route::new("GET /UserViews", Token, browse::views),
        Route::new("GET /Library/MediaFolders", Token, browse::views),
        Route::new("GET /Items", Token, browse::items),
        Route::new("GET /Items/{item}", Token, browse::item),
        Route::new("GET /Items/Latest", Token, browse::latest),
        Route::new("GET /UserItems/Resume", Token, browse::begun),
        Route::new("GET /Playlists/{item}/Items", Token, browse::playlist),
        Route::new("GET /Items/{item}/SpecialFeatures", Token, browse::extras),
        Route::new("GET /Videos/{item}/AdditionalParts", Token, browse::later_parts),
        Route::new("GET /Search/Hints", Token, browse::search_hints),
        Route::new("GET /Shows/NextUp", Token, shows::next_up),
        Route::new("GET /Shows/{item}/Seasons", Token, shows::seasons),
        Route::new("GET /Shows/{item}/Episodes", Token, shows::episodes),
        Route::new("GET /Genres", Token, genres::list),
        Route::new("GET /Items/Filters", Token, genres::filters),
        Route::new("GET /Items/Filters2", Token, genres::filters_with_ids),
        Route::new("GET /Items/{item}/Images", Token, pictures::list),
        Route::new("GET /Items/{item}/Images/{type}", PICTURES, pictures::get),
        Route::new("GET /Items/{item}/Images/{type}/{index}", PICTURES, pictures::get),
    ]
}

fn playing() -> Vec<Route> {
    vec![
        Route::new("GET /Items/{item}/PlaybackInfo", Token, playback::info),
        Route::new("POST /Items/{item}/PlaybackInfo", Token, playback::info),
        Route::new("GET /MediaSegments/{item}", Token, playback::marks),
        Route::new("GET /Playback/BitrateTest", Token, playback::bitrate_test),
        Route::new("GET /Videos/{item}/stream", MEDIA, files::original),
        Route::new("GET /Videos/{item}/stream.{format}", MEDIA, files::original),
        Route::new("GET /Items/{item}/Download", MEDIA, files::original),
        Route::new("GET /Items/{item}/File", MEDIA, files::original),
        Route::new("GET /Videos/{item}/master.m3u8", MEDIA, playback::own_playlist),
        Route::new("GET /Videos/{item}/hls/{key}/stream", MEDIA, files::original),
        Route::new("GET /Videos/{item}/hls/{key}/master.m3u8", MEDIA, files::master_playlist),
        Route::new(
            "GET /Videos/{item}/hls/{key}/tracks/{track}/{version}/{file}",
            MEDIA,
            files::of_track,
        ),
        Route::new(
            "GET /Videos/{item}/{source}/Subtitles/{index}/Stream.{format}",
            MEDIA,
            files::subtitles,
        ),
        Route::new(
            "GET /Videos/{item}/{source}/Subtitles/{index}/{start}/Stream.{format}",
            MEDIA,
            files::subtitles,
        ),
        Route::new("GET /socket", Token, sessions::socket),
        Route::new("GET /Sessions", Token, sessions::list),
        Route::new("POST /Sessions/{session}/Playing", Token, sessions::play),
        Route::new("POST /Sessions/{session}/Playing/{command}", Token, sessions::control),
    ]
}

fn remembering() -> Vec<Route> {
    vec![
        Route::new("POST /Sessions/Playing", Token, watching::started),
        Route::new("POST /Sessions/Playing/Progress", Token, watching::position),
        Route::new("POST /Sessions/Playing/Stopped", Token, watching::position),
        Route::new("POST /PlayingItems/{item}", Token, watching::started),
        Route::new("POST /PlayingItems/{item}/Progress", Token, watching::position),
        Route::new("DELETE /PlayingItems/{item}", Token, watching::position),
        Route::new("POST /UserPlayedItems/{item}", Token, watching::mark_watched),
        Route::new("DELETE /UserPlayedItems/{item}", Token, watching::mark_watched),
        Route::new("POST /UserFavoriteItems/{item}", Token, watching::mark_favourite),
        Route::new("DELETE /UserFavoriteItems/{item}", Token, watching::mark_favourite),
        Route::new("GET /UserItems/{item}/UserData", Token, watching::user_data),
        Route::new("POST /UserItems/{item}/UserData", Token, watching::set_user_data),
    ]
}

/// What V-Stack does not have, but apps ask for in any case.
fn without_content() -> Vec<Route> {
    vec![
        Route::new("GET /DisplayPreferences/{name}", Token, unsupported::display_preferences),
        Route::new("POST /DisplayPreferences/{name}", Token, unsupported::ignore),
        Route::new("POST /Sessions/Capabilities", Token, unsupported::ignore),
        Route::new("POST /Sessions/Capabilities/Full", Token, unsupported::ignore),
        Route::new("POST /Sessions/Playing/Ping", Token, unsupported::ignore),
        Route::new("POST /Devices/Options", Token, unsupported::ignore),
        Route::new("DELETE /Videos/ActiveEncodings", Token, unsupported::ignore),
        Route::new("GET /Items/{item}/LocalTrailers", Token, unsupported::empty_array),
        Route::new("GET /Items/{item}/Similar", Token, unsupported::empty_list),
        Route::new("GET /Items/{item}/Intros", Token, unsupported::empty_list),
        Route::new("GET /Items/Suggestions", Token, unsupported::empty_list),
        Route::new("GET /Shows/Upcoming", Token, unsupported::empty_list),
        Route::new("GET /LiveTv/Programs/Recommended", Token, unsupported::empty_list),
        Route::new("GET /Persons", Token, unsupported::empty_list),
        Route::new("GET /Studios", Token, unsupported::empty_list),
        Route::new("GET /Artists", Token, unsupported::empty_list),
        Route::new("POST /ClientLog/Document", Token, unsupported::missing),
        Route::new("GET /Branding/Splashscreen", Public, unsupported::missing),
        Route::new("GET /UserImage", Public, unsupported::missing),
        Route::new(
            "GET /Jellyfin.Plugin.KodiSyncQueue/GetPluginSettings",
            Token,
            unsupported::missing,
        ),
        Route::new("GET /Plugins", Token, unsupported::empty_array),
    ]
}

/// The route of a request. `GET` covers `HEAD`.
pub(crate) fn find_route(method: &Method, path: &Path<'_>) -> Option<(&'static Route, Variables)> {
    let method = if method == Method::HEAD { "GET" } else { method.as_str() };
    ROUTES.iter().find_map(|route| {
        let pattern = route.name.strip_prefix(method)?.strip_prefix(' ')?;
        Some((route, path.matches(pattern)?))
    })
}

/// Answers a request that the gate has admitted, or tells why it has not.
#[boxed]
pub async fn answer(
    server: Arc<JellyfinServer>,
    request: Request,
    admitted: Result<(), Failure>,
) -> Response {
    let mut response = handle(server, request, admitted).await.into_response();
    for (name, value) in DEFAULT_HEADERS {
        response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }
    response
}

async fn handle(
    server: Arc<JellyfinServer>,
    request: Request,
    admitted: Result<(), Failure>,
) -> Reply {
    let (mut head, body) = limit_idle_time(request).await.into_parts();
    let call = head.extensions.remove::<Call>().unwrap_or_default();
    let params = Params::of_query(head.uri.query());
    let client = Client::of(&head.headers, &params);
    let sender = Sender::of(&call.caller, &client);

    let path = Path::parse(head.uri.path());
    let Some((route, variables)) = find_route(&head.method, &path) else {
        admitted?;
        server
            .failures
            .note_unknown(&format!("{:.10} {}", head.method.as_str(), path.redacted()), &sender);
        return Err(not_found("such route")
            .because("V-Stack implements only part of the Jellyfin API")
            .into());
    };

    let request = AppRequest { server: server.clone(), call, client, variables, params, head };
    let reply = match admitted {
        Ok(()) => run(route, request, body).await,
        Err(refusal) => Err(refusal.into()),
    };

    // Apps look for pictures that may not exist.
    if let Err(Problem(status, failure)) = &reply
        && (route.access != PICTURES || failure.code != ErrorCode::NotFound)
    {
        server.failures.note_refused(route.name, *status, failure, &sender);
    }
    reply
}

async fn run(route: &Route, mut request: AppRequest, body: Body) -> Reply {
    request.params.add_body(&to_bytes(body, FIELDS_BYTES_MAX).await.map_err(invalid)?)?;
    (route.handler)(request).await
}
