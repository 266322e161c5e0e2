//! The XML that answers `PROPFIND`, and the URLs and dates in it.

use jiff::{Timestamp, fmt::rfc2822::DateTimePrinter};
use maud::{Markup, html};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use vs_core::text::sanitize;
use vs_library::folder::FolderPath;
use vsd_library::videos::files::LibraryFile;

const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// The properties of some files and folders. `maud` escapes text as XML needs it.
#[derive(Debug)]
pub(super) struct MultiStatus {
    xml: String,
    /// The date that is given for folders. They have none, but some clients leave out what has
    /// none.
    folder_date: String,
}

impl MultiStatus {
    pub(super) fn new(folder_date_ms: u64) -> Self {
        let xml = r#"<?xml version="1.0" encoding="utf-8"?><D:multistatus xmlns:D="DAV:">"#;
        Self { xml: xml.to_owned(), folder_date: http_date(folder_date_ms) }
    }

    pub(super) fn add_folder(&mut self, path: &FolderPath) {
        let properties = html! {
            D:resourcetype { D:collection {} }
            D:getlastmodified { (self.folder_date) }
        };
        self.add(&folder_url(path), path.name(), &properties);
    }

    pub(super) fn add_file(&mut self, folder: &FolderPath, file: &LibraryFile) {
        let properties = html! {
            D:resourcetype {}
            D:getlastmodified { (http_date(file.modified_ms)) }
            D:getcontentlength { (file.bytes) }
            D:getetag { "\"" (file.sha256) "\"" }
        };
        self.add(&file_url(folder, file), &file.name, &properties);
    }

    fn add(&mut self, url: &str, name: &str, properties: &Markup) {
        // XML has no way to write control characters, nor these two.
        let name = sanitize(name).replace(['\u{fffe}', '\u{ffff}'], "_");
        let response = html! {
            D:response {
                D:href { (url) }
                D:propstat {
                    D:prop { D:displayname { (name) } (properties) }
                    D:status { "HTTP/1.1 200 OK" }
                }
            }
        };
        self.xml += &response.0;
    }

    pub(super) fn into_xml(self) -> String {
        self.xml + "</D:multistatus>\n"
    }
}

pub(super) fn folder_url(path: &FolderPath) -> String {
    let names = path.names().map(|name| format!("{}/", utf8_percent_encode(name, ENCODED)));
    format!("/dav/{}", names.collect::<String>())
}

pub(super) fn file_url(folder: &FolderPath, file: &LibraryFile) -> String {
    format!("{}{}", folder_url(folder), utf8_percent_encode(&file.name, ENCODED))
}

/// Formats a wall time as a date of HTTP. A time that no calendar has is given as 1970.
pub(super) fn http_date(wall_ms: u64) -> String {
    let time = i64::try_from(wall_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    DateTimePrinter::new()
        .timestamp_to_rfc9110_string(&time.unwrap_or_default())
        .unwrap_or_default()
}
