//! Every route of the gateway.

use std::sync::Arc;

use axum::{
    Extension, Router,
    handler::Handler,
    http::StatusCode,
    middleware::{from_fn, from_fn_with_state, map_request},
    routing::{self, MethodRouter},
};

use super::{
    cluster,
    guard::guard,
    http::{Problem, invalid, limit_idle_time, not_found, typed},
    state::Gateway,
    streams, thumbnails, tus, uploads, videos,
    web::{frame, library, login, status, upload, watch},
};

const OPENAPI: &str = include_str!("../../../proto/openapi.json");

macro_rules! routes {
    ($($method:ident $path:literal => $handler:expr,)*) => {
        vec![$((stringify!($method), $path, routing::$method($handler)),)*]
    };
}

fn routes() -> Vec<(&'static str, &'static str, MethodRouter<Arc<Gateway>>)> {
    let tus = || from_fn(tus::check_version);
    routes! {
        get "/" => library::page,
        get "/watch/{id}" => watch::page,
        post "/watch/{id}" => watch::change,
        get "/login" => login::page,
        post "/login" => login::login,
        post "/logout" => login::logout,
        get "/status" => status::page,
        get "/upload" => upload::page,
        get "/assets/{version}/{file}" => frame::asset,
        get "/openapi.json" => async || typed("application/json", OPENAPI),
        get "/videos" => videos::list,
        get "/search" => videos::list,
        get "/videos/{id}" => videos::get,
        patch "/videos/{id}" => videos::edit,
        delete "/videos/{id}" => videos::trash,
        post "/videos/{id}/restore" => videos::restore,
        get "/videos/{id}/views" => videos::views,
        post "/videos/{id}/views" => videos::count_view,
        get "/videos/{id}/manifest" => videos::manifest,
        get "/videos/{id}/stream" => streams::original,
        get "/videos/{id}/thumbnail" => thumbnails::poster,
        get "/videos/{id}/thumbnail.ppm" => thumbnails::terminal_poster,
        get "/videos/{id}/master.m3u8" => streams::playlist,
        get "/videos/{id}/source.m3u8" => streams::playlist,
        get "/videos/{id}/manifest.mpd" => streams::playlist,
        get "/videos/{id}/source.mpd" => streams::playlist,
        get "/videos/{id}/tracks/{track}/{version}/{file}" => streams::track_file,
        post "/upload" => uploads::form,
        get "/uploads/{id}" => uploads::get,
        options "/uploads" => tus::describe.layer(tus()),
        post "/uploads" => tus::create.layer(tus()),
        head "/uploads/{id}" => tus::offset.layer(tus()),
        patch "/uploads/{id}" => tus::append.layer(tus()),
        delete "/uploads/{id}" => tus::terminate.layer(tus()),
        get "/nodes" => cluster::nodes,
        get "/cluster/status" => cluster::consensus,
        get "/redundancy" => cluster::redundancy,
        get "/jobs" => cluster::jobs,
        get "/health" => cluster::health,
        get "/events" => cluster::events,
    }
}

pub(crate) fn router(gateway: Arc<Gateway>) -> Router {
    let router = routes()
        .into_iter()
        .fold(Router::new(), |router, (_, path, handler)| router.route(path, handler));
    let router = router
        .fallback(async || {
            Problem::from(not_found("such page").hint("/openapi.json lists the routes"))
        })
        .method_not_allowed_fallback(async || {
            Problem(StatusCode::METHOD_NOT_ALLOWED, invalid("the route has no such method"))
        })
        .layer(map_request(limit_idle_time));
    with_guard(router, gateway)
}

/// Answers with the [`Problem`] among the extensions of a request, as a route would.
pub(crate) fn refusals(gateway: Arc<Gateway>) -> Router {
    with_guard(
        Router::new().fallback(async |Extension(problem): Extension<Problem>| problem),
        gateway,
    )
}

fn with_guard(router: Router<Arc<Gateway>>, gateway: Arc<Gateway>) -> Router {
    router
        .layer(from_fn(frame::problems_as_pages))
        .layer(from_fn_with_state(gateway.names.clone(), guard))
        .with_state(gateway)
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use serde_json::Value;

    use super::*;

    #[test]
    fn the_openapi_file_has_exactly_these_routes() {
        let mut file: Value = serde_json::from_str(OPENAPI).expect("it is JSON");
        let paths: BTreeMap<String, BTreeMap<String, Value>> =
            serde_json::from_value(file["paths"].take()).expect("paths");
        let described: BTreeSet<_> = paths
            .iter()
            .flat_map(|(path, methods)| {
                methods.keys().map(|method| (method.as_str(), path.as_str()))
            })
            .collect();
        let of_every_node = [("get", "/metrics"), ("get", "/healthz")];
        assert_eq!(
            described,
            routes()
                .into_iter()
                .map(|(method, path, _)| (method, path))
                .chain(of_every_node)
                .collect()
        );
    }
}
