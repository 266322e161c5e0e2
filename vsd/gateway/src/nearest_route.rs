//! Finds the route that a request for an unknown path most likely meant.

use vsd_base::http::route::RouteSpec;

/// Only so much of a path is compared.
const PATH_CHARS_MAX: usize = 200;
/// Prefixes that other APIs have, and ours does not.
const FOREIGN_PREFIXES: [&str; 3] = ["", "/api", "/api/v1"];
/// Another method counts like so many wrong characters.
const METHOD_DISTANCE: usize = 3;
/// A variable matches anything, so it counts like so many wrong characters.
const VARIABLE_DISTANCE: usize = 2;

/// Returns the route that differs least from the request.
pub(crate) fn among<'a>(
    routes: &'a [RouteSpec],
    method: &str,
    path: &str,
) -> Option<&'a RouteSpec> {
    let path: String = path.chars().take(PATH_CHARS_MAX).collect();
    let spellings: Vec<_> =
        FOREIGN_PREFIXES.iter().filter_map(|prefix| path.strip_prefix(prefix)).collect();

    routes.iter().min_by_key(|route| {
        let of_path = spellings.iter().map(|path| distance(route.path, path)).min().unwrap_or(0);
        let of_variables = VARIABLE_DISTANCE * route.path.matches('{').count();
        of_path + of_variables + if route.method == method { 0 } else { METHOD_DISTANCE }
    })
}

/// The edit distance of a path from a route's, whose variables match the parts at their positions.
fn distance(route: &str, path: &str) -> usize {
    let mut parts = path.split('/');
    let filled = route.split('/').map(|expected| match parts.next() {
        Some(part) if expected.starts_with('{') => part,
        _ => expected,
    });
    strsim::levenshtein(&filled.collect::<Vec<_>>().join("/"), path)
}
