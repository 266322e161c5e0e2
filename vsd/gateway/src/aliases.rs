//! Other names for some routes, as scripts for small video platforms expect them.
//!
//! The gate rewrites an alias before any check. Permissions, limits, the audit log and the guard
//! therefore see only our own routes, and cannot disagree about an alias.

use axum::{
    extract::Request,
    http::{HeaderValue, Method, StatusCode, header},
    response::{IntoResponse, Response},
};
use vsd_base::http::{
    problem::{Problem, invalid},
    request::{header_text, wants_page},
    route::RouteSpec,
};

use crate::pieces::ID_SEPARATOR;

/// A path that leads to one of our routes with the same method.
struct Alias {
    method: &'static str,
    path: &'static str,
    /// The variables of `path` fill those of this path, in order.
    target: &'static str,
}

const fn alias(method: &'static str, path: &'static str, target: &'static str) -> Alias {
    Alias { method, path, target }
}

const TRACK_FILE: &str = "/videos/{id}/tracks/{track}/{version}/{file}";
/// A variable that has all variables of [`TRACK_FILE`], joined by [`ID_SEPARATOR`].
const SEGMENT: &str = "{segment}";

const ALIASES: [Alias; 13] = [
    alias("GET", "/stats", "/cluster/stats"),
    alias("GET", "/content/{id}/manifest.mpd", "/videos/{id}/manifest.mpd"),
    alias("GET", "/content/{id}/tracks/{track}/{version}/{file}", TRACK_FILE),
    alias("POST", "/api/auth/register", "/auth/register"),
    alias("POST", "/api/auth/login", "/auth/login"),
    alias("POST", "/api/videos/upload", "/upload"),
    alias("GET", "/api/videos/{id}/status", "/uploads/{id}"),
    alias("GET", "/api/videos/{id}/segments", "/videos/{id}/pieces"),
    alias("GET", "/api/segments/{segment}", TRACK_FILE),
    alias("POST", "/api/nodes", "/nodes"),
    alias("DELETE", "/api/nodes/{id}", "/nodes/{id}"),
    alias("GET", "/actuator/health", "/healthz"),
    alias("GET", "/actuator/prometheus", "/metrics"),
];

/// Applies only if a browser asks for a page. Other clients get the video as JSON.
const WATCH_PAGE: Alias = alias("GET", "/videos/{id}", "/watch/{id}");

fn is_variable(part: &str) -> bool {
    part.starts_with('{')
}

impl Alias {
    /// The path of our own route, if a request with this method and path is for this alias.
    fn resolve(&self, method: &str, path: &str) -> Option<String> {
        if method != self.method || path.split('/').count() != self.path.split('/').count() {
            return None;
        }

        let mut values = Vec::new();
        for (expected, part) in self.path.split('/').zip(path.split('/')) {
            match expected {
                SEGMENT => values.extend(part.split(ID_SEPARATOR)),
                _ if is_variable(expected) => values.push(part),
                _ if expected == part => {}
                _ => return None,
            }
        }

        // Each variable gets one value, so that no value can lead to another route.
        if values.len() != self.target.split('/').filter(|part| is_variable(part)).count() {
            return None;
        }
        let mut values = values.into_iter();
        let parts = self
            .target
            .split('/')
            .map(|part| if is_variable(part) { values.next() } else { Some(part) });
        Some(parts.collect::<Option<Vec<_>>>()?.join("/"))
    }
}

/// The method of the route that a request is for. A CORS preflight is for the one that it names.
fn method_of(request: &Request) -> &str {
    match *request.method() {
        Method::HEAD => "GET",
        Method::OPTIONS => header_text(request.headers(), header::ACCESS_CONTROL_REQUEST_METHOD)
            .unwrap_or("OPTIONS"),
        _ => request.method().as_str(),
    }
}

/// The path of our own route, if the request is for an alias.
#[must_use]
pub fn resolve(request: &Request) -> Option<String> {
    let method = method_of(request);
    let path = request.uri().path();
    if wants_page(request.headers())
        && let Some(page) = WATCH_PAGE.resolve(method, path)
    {
        return Some(page);
    }
    ALIASES.iter().find_map(|alias| alias.resolve(method, path))
}

/// Whether the response to a request depends on its `Accept` header.
#[must_use]
pub fn varies_by_accept(request: &Request) -> bool {
    WATCH_PAGE.resolve(method_of(request), request.uri().path()).is_some()
}

/// Describes each alias as its target among `routes` is described.
pub(crate) fn specs(routes: &[RouteSpec]) -> Vec<RouteSpec> {
    let describe = |alias: &Alias| {
        let target =
            routes.iter().find(|route| route.method == alias.method && route.path == alias.target);
        target.expect("every alias leads to a route").aliased_as(alias.path)
    };
    ALIASES.iter().map(describe).collect()
}

/// Answers `POST /api/segments`.
pub(crate) async fn refuse_lone_segment() -> Response {
    let failure =
        invalid("a segment cannot be stored on its own, since every chunk belongs to a video")
            .hint("upload the whole file: POST /api/videos/upload");
    let allowed = [(header::ALLOW, HeaderValue::from_static(""))];
    (allowed, Problem(StatusCode::METHOD_NOT_ALLOWED, failure)).into_response()
}

#[cfg(test)]
mod tests {
    use axum::body::Body;

    use super::*;

    fn resolved(method: &str, path: &str, accept: &str) -> Option<String> {
        let request = Request::builder().method(method).uri(path).header(header::ACCEPT, accept);
        resolve(&request.body(Body::empty()).expect("a valid request"))
    }

    #[test]
    fn variables_are_passed_on_in_order() {
        let file = Some("/videos/8f/tracks/v0/12/3.m4s");
        assert_eq!(resolved("GET", "/content/8f/tracks/v0/12/3.m4s", "*/*").as_deref(), file);
        assert_eq!(resolved("HEAD", "/api/segments/8f~v0~12~3.m4s", "*/*").as_deref(), file);
    }

    #[test]
    fn an_alias_leads_to_no_route_with_another_method() {
        assert_eq!(resolved("DELETE", "/api/videos/8f/status", "*/*"), None);
        assert_eq!(resolved("DELETE", "/videos/8f", "text/html"), None);
    }

    #[test]
    fn a_malformed_segment_id_leads_nowhere() {
        for id in ["8f", "8f~v0~12", "8f~v0~12~3.m4s~x"] {
            assert_eq!(resolved("GET", &format!("/api/segments/{id}"), "*/*"), None);
        }
    }

    #[test]
    fn only_browsers_get_the_page_of_a_video() {
        assert_eq!(resolved("GET", "/videos/8f", "text/html,*/*").as_deref(), Some("/watch/8f"));
        assert_eq!(resolved("GET", "/videos/8f", "*/*"), None);
    }
}
