//! Finds the route of a request, and what its caller needs. Also lists the routes that the gate
//! treats specially.

use std::{collections::BTreeMap, sync::LazyLock};

use vsd_core_state::access::routes::{Need, find_route, matches_route};
use vsd_gateway::{dav::is_dav_path, routes::all_specs};

/// The routes of probes, which answer plain connections too.
pub(super) const PROBES: [&str; 4] =
    ["GET /ping", "GET /livez", "GET /readyz", "/grpc.health.v1.Health/Check"];
/// The routes beside the probes that a library without accounts serves to every user of its machine: those for monitoring, and
/// the styles of the page that refuses them.
pub(super) const ROUTES_OF_STRANGERS: [&str; 4] =
    ["GET /metrics", "GET /healthz", "GET /assets/*/*", "GET /assets/*/*/*"];
/// The routes that a removed node still answers. The process lives and can be watched, and a lab
/// may still end its faults.
pub(super) const ROUTES_OF_REMOVED_NODES: [&str; 4] =
    ["GET /livez", "GET /metrics", "/vs.v1.Fault/DescribeFaults", "/vs.v1.Fault/SetFaults"];
/// The routes that count against the limits of uploads at a time.
pub(super) const UPLOADS: [&str; 7] = [
    DAV_PUT,
    "/vs.v1.Upload/Append",
    "PATCH /uploads/*",
    "POST /upload",
    "POST /uploads/*/finish",
    "POST /uploads/*/tail",
    "POST /videos/*/tracks",
];
/// The routes that wait by their nature, as uploads do, so that their durations say nothing about
/// the node.
pub(super) const LONG: [&str; 13] = [
    "GET /uploads/*",
    "/vs.v1.Backup/ReadBackup",
    "/vs.v1.Files/CheckFiles",
    "/vs.v1.Clips/MakeClip",
    "POST /videos/*/clips",
    "POST /trim/*",
    "GET /videos/*/live/*/*",
    "/vs.v1.Upload/Finish",
    "/vs.v1.Admin/VerifyChunks",
    "/vs.v1.Admin/VerifyReplicas",
    "/vs.v1.Operations/CheckNode",
    "/vs.v1.Operations/CheckCluster",
    "/vs.v1.Tiers/CheckTier",
];
/// The routes that monitoring and other nodes ask for. They count for no service level.
pub(super) const INTERNAL: [&str; 4] =
    ["GET /metrics", "GET /healthz", "PUT /chunk/*/*", "/vs.v1.Admin/CheckChunks"];
/// All methods and paths of WebDAV. Only here is a password taken with each request.
pub(super) const DAV: [&str; 2] = [DAV_PUT, DAV_OTHER];
const DAV_PUT: &str = "PUT /dav/*";
const DAV_OTHER: &str = "WebDAV";
/// The routes of WebRTC that need no token. Their secret is a stream key or the id of a connection.
/// OBS sends the key as a bearer token.
pub(super) const WEBRTC: [&str; 3] = ["POST /whip", "POST /whip/*", "DELETE /webrtc/*"];

/// The routes that log in. The audit log names the account that they try to log in to.
pub(super) const LOGIN_ROUTES: [&str; 5] = [
    "/vs.v1.Access/Login",
    "POST /login",
    "POST /auth/login",
    "POST /auth/refresh",
    "GET /auth/oidc/callback",
];

/// The name of each HTTP route, such as `GET /videos/*`, with its need. A node without the role
/// `gateway` has the same table, and so refuses the same callers.
///
/// The key is the depth of the path, so that a request is compared with few routes.
static HTTP_ROUTES: LazyLock<BTreeMap<usize, Vec<(String, Need)>>> = LazyLock::new(|| {
    let mut routes = BTreeMap::<_, Vec<_>>::new();
    for spec in all_specs() {
        routes.entry(depth_of(&spec.name())).or_default().push((spec.name(), spec.need));
    }
    routes
});

fn depth_of(path: &str) -> usize {
    path.bytes().filter(|byte| *byte == b'/').count()
}

/// The name of the route, and its need. An RPC has no method.
pub(super) fn permission_for(method: Option<&str>, path: &str) -> Option<(&'static str, Need)> {
    let method = match method {
        Some(method) if !path.starts_with("/chunk/") => method,
        _ => return find_route(method, path),
    };

    if is_dav_path(path) {
        return Some((if method == "PUT" { DAV_PUT } else { DAV_OTHER }, Need::WebDav));
    }
    let (name, need) = HTTP_ROUTES
        .get(&depth_of(path))?
        .iter()
        .find(|(name, _)| matches_route(name, method, path))?;
    Some((name, *need))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A route that is renamed must not lose its limit or its exception in silence.
    #[test]
    fn the_lists_name_routes_that_exist() {
        for name in [
            &PROBES[..],
            &ROUTES_OF_REMOVED_NODES,
            &ROUTES_OF_STRANGERS,
            &UPLOADS,
            &LONG,
            &INTERNAL,
            &LOGIN_ROUTES,
            &WEBRTC,
        ]
        .concat()
        {
            let found = match name.split_once(' ') {
                Some((method, path)) => permission_for(Some(method), path),
                None => permission_for(None, name),
            };
            assert_eq!(found.map(|(route, _)| route), Some(name));
        }
    }
}
