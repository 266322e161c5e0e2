//! The parts of the People page about age limits: the fields that set one, and the note on a limit
//! that still shows all unrated clips.

use std::collections::BTreeSet;

use maud::{Html, html};
use vs_core::error::Failure;
use vs_library::age::AGE_MAX;
use vs_wire::v1;
use vsd_base::call::Call;

use super::{person_form::PersonForm, preview};
use crate::{state::Gateway, web::parts::seen_by};

/// A note names at most so many clips, and links to the rest.
const CLIPS_NAMED_MAX: usize = 10;

/// What the fields of an age limit show.
#[derive(Debug)]
pub(super) struct AgeFields<'a> {
    pub(super) age: Option<String>,
    /// The folders for unrated videos that are ticked.
    pub(super) ticked: &'a [String],
    /// Further ones, one on each line.
    pub(super) typed: &'a str,
}

impl<'a> AgeFields<'a> {
    pub(super) fn of(form: &'a PersonForm) -> Self {
        Self { age: form.age.clone(), ticked: &form.unrated_folder, typed: &form.unrated_in }
    }

    pub(super) fn markup(&self, tickable: &[String]) -> Html {
        html! {
            .age-limit.fields {
                label {
                    "Maximum age rating"
                    input type="number" name="age" min="0" max=(AGE_MAX) value=[&self.age] placeholder="Any";
                }
                fieldset.audience {
                    legend { "Allow videos without an age rating in" }
                    p.muted { "Most home videos have no rating. Outside these folders, such videos are hidden." }
                    @for path in BTreeSet::from_iter(tickable.iter().chain(self.ticked)) {
                        label.row {
                            input type="checkbox" name="unrated_folder" value=(path) checked[self.ticked.contains(path)]
                                aria-label={ "Unrated videos in " (path) };
                            @if path == "/" { "All folders" } @else { bdi { (path) } }
                        }
                    }
                    label { "More folders, one per line" textarea name="unrated_in" rows="1" { (self.typed) } }
                }
            }
        }
    }
}

/// Returns a note for each person whose age limit is from an earlier release, with the clips that they see.
pub(super) async fn notes_on_old_limits(
    gateway: &Gateway,
    call: &Call,
    people: &[v1::Account],
) -> Result<Html, Failure> {
    let mut notes = Vec::new();
    for person in people {
        if person.age_limit.is_some() && person.unrated_in.is_none() {
            let wanted = 0..CLIPS_NAMED_MAX + 1;
            let clips =
                gateway.library().unrated_seen_by(&call.caller, &person.name, wanted).await?;
            notes.push(note_on_old_limit(person, &clips));
        }
    }
    Ok(html! { @for note in notes { (note) } })
}

fn note_on_old_limit(person: &v1::Account, clips: &[v1::Video]) -> Html {
    html! {
        .note role="status" {
            p {
                strong { (seen_by::person(&person.name, &person.display_name)) }
                " still sees all clips that have no age rating. "
                "To hide them, choose below which folders allow unrated videos, then save."
            }
            ul {
                @for clip in clips.iter().take(CLIPS_NAMED_MAX) {
                    li { a href={ "/watch/" (clip.id) } dir="auto" { (clip.title) } }
                }
                @if clips.len() > CLIPS_NAMED_MAX {
                    li { a href=(preview::unrated_url(&person.name, 0)) { "See all" } }
                }
            }
        }
    }
}
