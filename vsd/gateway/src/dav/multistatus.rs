//! The XML that answers `PROPFIND` and `PROPPATCH`, and the dates in it.

use axum::{
    http::StatusCode,
    response::{IntoResponse, Response},
};
use jiff::{Timestamp, fmt::rfc2822::DateTimePrinter};
use maud::{Html, html};
use vs_core::{hash::Hash, text::sanitize};
use vs_library::folder::FolderPath;
use vsd_library::videos::files::LibraryFile;

use super::{
    paths::{folder_url, url_in},
    xml,
};

/// The properties of some files and folders. `maud` escapes text as XML needs it.
#[derive(Debug)]
pub(super) struct MultiStatus {
    responses: String,
    /// The date that is given for folders. They have none, but some clients leave out what has
    /// none.
    folder_date: String,
    offers_locks: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct FileProperties {
    pub(super) bytes: u64,
    pub(super) sha256: Hash,
    pub(super) modified_ms: u64,
}

impl From<&LibraryFile> for FileProperties {
    fn from(file: &LibraryFile) -> Self {
        Self { bytes: file.bytes, sha256: file.sha256, modified_ms: file.modified_ms }
    }
}

impl MultiStatus {
    pub(super) fn new(folder_date_ms: u64, offers_locks: bool) -> Self {
        Self { responses: String::new(), folder_date: http_date(folder_date_ms), offers_locks }
    }

    pub(super) fn add_folder(&mut self, path: &FolderPath) {
        let properties = html! {
            D:resourcetype { D:collection {} }
            D:getlastmodified { (self.folder_date) }
        };
        self.add(&folder_url(path), path.name(), &properties);
    }

    pub(super) fn add_file(&mut self, folder: &FolderPath, name: &str, file: FileProperties) {
        let properties = html! {
            D:resourcetype {}
            D:getlastmodified { (http_date(file.modified_ms)) }
            D:getcontentlength { (file.bytes) }
            D:getetag { "\"" (file.sha256) "\"" }
        };
        self.add(&url_in(folder, name), name, &properties);
    }

    fn add(&mut self, url: &str, name: &str, properties: &Html) {
        // XML has no way to write control characters, nor these two.
        let name = sanitize(name).replace(['\u{fffe}', '\u{ffff}'], "_");
        let all = html! {
            D:displayname { (name) }
            (properties)
            @if self.offers_locks {
                D:supportedlock { D:lockentry { D:lockscope { D:exclusive {} } D:locktype { D:write {} } } }
            }
        };
        self.add_statuses(url, &[(all, StatusCode::OK)]);
    }

    /// Adds a resource, with a status for each group of its properties.
    pub(super) fn add_statuses(&mut self, url: &str, groups: &[(Html, StatusCode)]) {
        let response = html! {
            D:response {
                D:href { (url) }
                @for (properties, status) in groups {
                    D:propstat {
                        D:prop { (properties) }
                        D:status { "HTTP/1.1 " (status) }
                    }
                }
            }
        };
        self.responses += &response.into_string();
    }
}

impl IntoResponse for MultiStatus {
    fn into_response(self) -> Response {
        let root = format!(r#"<D:multistatus xmlns:D="DAV:">{}</D:multistatus>"#, self.responses);
        xml::response(StatusCode::MULTI_STATUS, &root)
    }
}

/// Formats a wall time as a date of HTTP. A time that no calendar has is given as 1970.
pub(super) fn http_date(wall_ms: u64) -> String {
    let time = i64::try_from(wall_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    DateTimePrinter::new()
        .timestamp_to_rfc9110_string(&time.unwrap_or_default())
        .unwrap_or_default()
}
