//! A list in sections, such as months or seasons.

use maud::{Html, html};
use vs_wire::v1;

use crate::web::parts::cards::Cards;

/// The videos under their headings, after a row of links to those.
pub(super) fn sections<'a>(
    cards: Cards<'a>,
    listed: &'a v1::BrowseResponse,
    label: &str,
    heading: fn(&v1::Video) -> String,
) -> Html {
    let videos: Vec<_> = listed.videos().collect();
    let sections: Vec<_> = videos.chunk_by(|a, b| heading(a) == heading(b)).enumerate().collect();

    html! {
        @if sections.len() > 1 {
            nav.tabs.jumps aria-label=(label) {
                @for (nth, videos) in &sections {
                    a href={ "#part-" (nth) } { (heading(videos[0])) }
                }
            }
        }
        @for (nth, videos) in sections {
            h2 id={ "part-" (nth) } { (heading(videos[0])) }
            (cards.of_videos(videos.iter().copied()))
        }
    }
}
