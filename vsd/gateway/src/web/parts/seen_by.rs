//! Shows who sees a video, or the videos of a folder.

use maud::{Html, html};
use vs_core::text::counted;
use vs_library::folder::FolderPath;
use vs_wire::v1;

/// The most lines about the videos of one folder.
const PLACEMENTS_MAX: usize = 5;

/// One line, which opens to the reason for each account.
pub(crate) fn audience(audience: Option<&v1::Audience>) -> Html {
    let Some(audience) = audience else { return Html::default() };
    html! {
        details #seen-by {
            summary { "Visible to " (audience.summary) }
            .scroll tabindex="0" { table {
                tr { th { "Person" } th { "Access" } th { "Why" } }
                @for account in &audience.accounts {
                    tr {
                        td { (person(&account.name, &account.display_name)) }
                        td { @if account.sees { "Yes" } @else { "No" } }
                        td { (account.reason) }
                    }
                }
            } }
        }
    }
}

/// Where videos are and who sees them, after a change.
pub(crate) fn placements(audiences: &v1::GetAudiencesResponse) -> Html {
    let (shown, others) =
        audiences.placements.split_at(audiences.placements.len().min(PLACEMENTS_MAX));
    let further = audiences.further_videos + others.iter().map(|it| it.videos).sum::<u64>();
    html! {
        @if !shown.is_empty() {
            .note role="status" {
                @for placement in shown {
                    p {
                        (counted(placement.videos, "video")) " in "
                        bdi { (FolderPath::of_tag(&placement.folder)) } ": visible to " (placement.seen_by) "."
                    }
                }
                @if further > 0 { p { "For the other videos, see each video's page." } }
            }
        }
    }
}

/// An account with both its names, since anybody may have any display name.
pub(crate) fn person(name: &str, display_name: &str) -> Html {
    html! {
        @if display_name.is_empty() { (name) } @else { bdi { (display_name) } " (" (name) ")" }
    }
}
