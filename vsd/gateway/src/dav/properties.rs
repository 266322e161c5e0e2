//! `PROPPATCH`. Explorer sets four properties of each file that it copies, and gives up if it cannot.
//!
//! The modification time is kept. The three others say nothing about a video, and are accepted without being
//! kept. All further properties are refused.

use axum::{body::Body, http::StatusCode, response::IntoResponse};
use jiff::fmt::rfc2822::DateTimeParser;
use maud::{Html, html};
use roxmltree::Node;
use vs_library::folder::FolderPath;
use vsd_base::http::problem::Reply;
use vsd_library::inbox::names::Inbox;

use super::{
    multistatus::MultiStatus,
    paths::file_url,
    xml::{self, dav_child, is_dav},
};

const WINDOWS: &str = "urn:schemas-microsoft-com:";
const MODIFIED: &str = "Win32LastModifiedTime";
const IGNORED: [&str; 3] = ["Win32CreationTime", "Win32LastAccessTime", "Win32FileAttributes"];

/// What a request asks for one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    ModifiedMs(u64),
    Ignored,
    Refused,
}

impl Change {
    fn of(property: Node<'_, '_>) -> Self {
        let name = property.tag_name();
        match name.name() {
            _ if name.namespace() != Some(WINDOWS) => Self::Refused,
            MODIFIED => {
                let time =
                    DateTimeParser::new().parse_timestamp(property.text().unwrap_or_default());
                let ms = time.ok().and_then(|time| time.as_millisecond().try_into().ok());
                ms.map_or(Self::Refused, Self::ModifiedMs)
            }
            other if IGNORED.contains(&other) => Self::Ignored,
            _ => Self::Refused,
        }
    }
}

/// Makes all changes, or none if one is refused. Folders have no time of their own, so theirs is ignored too.
pub(super) async fn patch(inbox: &Inbox, path: &FolderPath, is_file: bool, body: Body) -> Reply {
    let changes = read_changes(&xml::read_body(body).await?)?;
    let is_refused = changes.iter().any(|(_, change)| *change == Change::Refused);

    let mut statuses = Vec::new();
    for (element, change) in changes {
        let status = match change {
            Change::Refused => StatusCode::FORBIDDEN,
            _ if is_refused => StatusCode::FAILED_DEPENDENCY,
            Change::ModifiedMs(ms) if is_file => {
                inbox.set_modified(path, ms).await?;
                StatusCode::OK
            }
            Change::ModifiedMs(_) | Change::Ignored => StatusCode::OK,
        };
        statuses.push((element, status));
    }

    let mut answer = MultiStatus::new(0, true);
    answer.add_statuses(&file_url(path), &statuses);
    Ok(answer.into_response())
}

/// Each property as an empty element, and what is asked for it.
fn read_changes(text: &str) -> Result<Vec<(Html, Change)>, vs_core::error::Failure> {
    let document = xml::parse(text, "propertyupdate")?;

    let mut changes = Vec::new();
    for action in document.root_element().children() {
        let properties = dav_child(action, "prop").into_iter().flat_map(|list| list.children());
        for property in properties.filter(Node::is_element) {
            let change = if is_dav(action, "set") { Change::of(property) } else { Change::Refused };
            changes.push((empty_element(property), change));
        }
    }
    Ok(changes)
}

fn empty_element(property: Node<'_, '_>) -> Html {
    // The parser has checked that the name is one of XML.
    let name = property.tag_name();
    let namespace = html! { (name.namespace().unwrap_or_default()) };
    Html::from_already_escaped(format!("<{} xmlns=\"{}\"/>", name.name(), namespace.into_string()))
}
