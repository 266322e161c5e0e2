//! Tells which value a detail has after an edit, and where that comes from.
//!
//! Clearing a detail that the library can guess brings the guess back, which may be the very value
//! that the user wanted to be rid of.

use vs_library::{field::Field, naming::VideoFacts};
use vs_wire::v1;
use vsctl_base::text::short_id;

/// Returns a line on the value of a field, or `None` for a field that is never guessed.
pub(super) fn describe(field: Field, video: &v1::Video) -> Option<String> {
    let Detail { flag, value, for_none } = Detail::of(field, video)?;
    let Some(value) = value else { return Some(format!("{flag}: none")) };

    let stored = video.settings.as_ref().map(v1::VideoSettings::video_facts).unwrap_or_default();
    let line = format!("{flag}: {value}, {}", origin(field, video, &stored));
    Some(match for_none {
        Some(none) if !field.has_value_in(&stored) => {
            format!(
                "{line}; to remove it: `vsctl video edit {} --{flag} {none}`",
                short_id(&video.id)
            )
        }
        _ => line,
    })
}

/// A detail that the library guesses.
struct Detail {
    flag: &'static str,
    value: Option<String>,
    /// The argument of the flag that says that the video has no such detail.
    for_none: Option<&'static str>,
}

impl Detail {
    fn of(field: Field, video: &v1::Video) -> Option<Self> {
        Some(match field {
            Field::Kind => {
                let kind = video.video_kind().as_str().to_owned();
                Self { flag: "kind", value: Some(kind), for_none: None }
            }
            Field::Edition => Self::name("edition", &video.edition),
            Field::ExtraOf => Self::name("extra-of", &video.extra_of),
            Field::Series => Self::name("series", &video.series),
            Field::Season => Self::optional("season", video.season),
            Field::Episode => Self::optional("episode", video.episode),
            Field::Year => Self::optional("year", video.year),
            Field::RecordedAt => {
                Self::optional("recorded", video.local_date().map(|date| date.without_time()))
            }
            Field::Genres
            | Field::Directors
            | Field::Cast
            | Field::Rating
            | Field::AgeRating
            | Field::Set => return None,
        })
    }

    fn name(flag: &'static str, name: &str) -> Self {
        Self { flag, value: (!name.is_empty()).then(|| name.to_owned()), for_none: Some("''") }
    }

    fn optional(flag: &'static str, value: Option<impl ToString>) -> Self {
        Self { flag, value: value.map(|value| value.to_string()), for_none: Some("none") }
    }
}

fn origin(field: Field, video: &v1::Video, stored: &VideoFacts) -> &'static str {
    match (field, video.local_date()) {
        (Field::RecordedAt, Some(date)) => date.source.origin(),
        _ if field.has_value_in(stored) => "set manually",
        (Field::Year, _) => "guessed from the title",
        _ => "guessed from the file path",
    }
}
