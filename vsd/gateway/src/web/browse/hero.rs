//! What the pages of a film and of a series share: backdrop, poster, plot, buttons and cast.

use maud::{Html, html};
use vs_library::artwork::PictureRole;
use vs_wire::v1;
use vsd_base::call::Call;

use super::wall::{Wall, WallView};
use crate::web::parts::{
    cards::{Cards, Purpose},
    titles::dotted,
    urls::{self, with_query},
};

/// Most editions, parts and extras on one page.
pub(super) const RELATED_MAX: u32 = 100;
/// The leading roles come first, and few want to read the rest.
const CAST_MAX: usize = 18;

/// The top of the page.
pub(super) struct Hero<'a> {
    pub(super) name: &'a str,
    /// The id of the video that has the pictures. It may be empty.
    pub(super) cover: &'a str,
    /// Short facts about the title, such as its year and duration.
    pub(super) facts: Vec<String>,
    pub(super) plot: &'a str,
    pub(super) about: &'a v1::About,
    /// The wall that the genre links lead to.
    pub(super) wall: Wall,
    pub(super) buttons: Html,
}

impl Hero<'_> {
    pub(super) fn markup(&self, call: &Call) -> Html {
        let about = self.about;
        let facts =
            self.facts.iter().cloned().chain(about.age_rating.clone()).chain(about.rating());

        html! {
            .hero {
                @if !self.cover.is_empty() {
                    img.backdrop src=(urls::picture(call, self.cover, PictureRole::Backdrop)) alt="";
                    img.cover src=(urls::picture(call, self.cover, PictureRole::Poster)) alt="";
                }
                .story {
                    h1 dir="auto" { (self.name) }
                    p.facts { (dotted(facts)) }
                    .row.actions { (self.buttons) }
                    @if !self.plot.is_empty() { p.plot dir="auto" { (self.plot) } }
                    @if !about.genres.is_empty() {
                        p.row {
                            @for genre in &about.genres {
                                a.badge href=(self.wall.url(&WallView::of_genre(genre), 0)) { (genre) }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// The one main button. It has the focus, so that OK on a remote plays.
pub(super) fn play_button(url: &str, label: &str) -> Html {
    html! { a.button.primary.play href=(url) autofocus { (label) } }
}

pub(super) fn start_over_button(call: &Call, video: &str) -> Html {
    html! { a.button href=(urls::watch_page_at(call, video, 0)) { "Start over" } }
}

/// The button that sets or removes the mark. `fields` say of what, and `back` is this page.
pub(super) fn mark_button(is_watched: bool, fields: &[(&str, &str)], back: &str) -> Html {
    let (action, label) = if is_watched {
        ("unwatched", "Mark as not watched")
    } else {
        ("watched", "Mark as watched")
    };
    html! {
        form method="post" action="/selection" {
            input type="hidden" name="back" value=(back);
            @for (name, value) in fields { input type="hidden" name=(name) value=(value); }
            button name="action" value=(action) { (label) }
        }
    }
}

/// Editions or extras, if there are any.
pub(super) fn related(call: &Call, heading: &str, videos: &[&v1::Video]) -> Html {
    html! {
        @if !videos.is_empty() {
            h2 { (heading) }
            (Cards::new(call, Purpose::PartOfTitle).of_videos(videos.iter().copied()))
        }
    }
}

/// The directors and the actors, each as a link to what else they are in.
pub(super) fn people(about: &v1::About) -> Html {
    let directors = about.directors.iter().map(|name| (name, "Director"));
    let actors = about.cast.iter().map(|actor| (&actor.name, actor.role.as_str()));
    let people: Vec<_> = directors.chain(actors).take(CAST_MAX).collect();

    html! {
        @if !people.is_empty() {
            h2 { "Cast and crew" }
            ul.people {
                @for (name, role) in people {
                    li { a href=(with_query("/", &[("q", &format!("\"{name}\""))])) {
                        span.initials aria-hidden="true" { (initials(name)) }
                        strong dir="auto" { (name) }
                        span.muted dir="auto" { (role) }
                    } }
                }
            }
        }
    }
}

fn initials(name: &str) -> String {
    name.split_whitespace().filter_map(|word| word.chars().next()).take(2).collect()
}
