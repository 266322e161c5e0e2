//! The list of a folder's photos and documents, on its page.

use maud::{Html, html};
use vs_core::{text::counted, unit::human_bytes};
use vs_library::kept::{path::KeptPath, tree::TreeFile};

use crate::dav::uploaded_file_url;

/// The page names at most so many, since a folder may have a hundred thousand.
const LISTED_MAX: usize = 1_000;

pub(super) fn list(mut files: Vec<TreeFile>) -> Html {
    files.sort_by(|a, b| a.path.cmp(&b.path));
    let unlisted = files.len().saturating_sub(LISTED_MAX);

    html! {
        @if !files.is_empty() {
            h2 #files { "Files" }
            ul.lines {
                @for file in files.iter().take(LISTED_MAX) {
                    li {
                        a href=(uploaded_file_url(&file.path)) { bdi { (KeptPath::new(file.path.name())) } }
                        span.muted { (human_bytes(file.extent.map_or(0, |extent| extent.bytes))) }
                    }
                }
            }
            @if unlisted > 0 {
                p.muted { (counted(unlisted, "more file")) ". " code { "vsctl ls --files" } " lists them all." }
            }
        }
    }
}
