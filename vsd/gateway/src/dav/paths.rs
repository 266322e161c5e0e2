//! Converts between the URLs below `/dav/` and paths in the library.

use axum::http::{HeaderMap, Uri};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use vs_core::error::Failure;
use vs_library::folder::FolderPath;
use vsd_base::http::{
    problem::{invalid, not_found},
    request::header_text,
};

pub(super) const ROOT: &str = "/dav";
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

pub(super) fn missing() -> Failure {
    not_found("such file or folder")
}

pub(super) fn path_of(uri: &Uri) -> Result<FolderPath, Failure> {
    let encoded = uri
        .path()
        .strip_prefix(ROOT)
        .filter(|rest| rest.is_empty() || rest.starts_with('/'))
        .ok_or_else(missing)?;
    let decoded = percent_decode_str(encoded).decode_utf8().map_err(|_| missing())?;
    if decoded.split('/').any(|name| name == "..") {
        Err(missing())
    } else {
        Ok(FolderPath::of_tag(&decoded))
    }
}

/// Where a `MOVE` goes.
pub(super) fn destination_of(headers: &HeaderMap) -> Result<FolderPath, Failure> {
    let destination = header_text(headers, "destination").and_then(|text| text.parse::<Uri>().ok());
    destination
        .and_then(|uri| path_of(&uri).ok())
        .ok_or_else(|| invalid("the Destination header must be a path under /dav/"))
}

pub(super) fn folder_url(path: &FolderPath) -> String {
    let names = path.names().map(|name| format!("{}/", utf8_percent_encode(name, ENCODED)));
    format!("{ROOT}/{}", names.collect::<String>())
}

pub(super) fn file_url(path: &FolderPath) -> String {
    url_in(&path.parent(), path.name())
}

pub(super) fn url_in(folder: &FolderPath, name: &str) -> String {
    format!("{}{}", folder_url(folder), utf8_percent_encode(name, ENCODED))
}
