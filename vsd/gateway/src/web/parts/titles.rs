//! What pages call episodes, seasons and films.

use vs_library::dates::date::Precision;
use vs_wire::v1;

use super::words::{DAY, date};

/// A season from this number on is the year of dated episodes.
const FIRST_YEAR: u32 = 1_900;

/// An episode as `Episode 10 · Ebb`, since its series and season stand beside it.
pub(crate) fn short_title(video: &v1::Video) -> String {
    if video.series.is_empty() {
        return video.title.clone();
    }

    let parts = video.parts();
    let is_dated = video.season >= Some(FIRST_YEAR);
    let episode = match video.episode {
        Some(episode) if !is_dated => episode,
        _ => return parts.in_series(),
    };

    let numbers = match parts.label.split_once("-E") {
        Some((_, last)) => format!("Episodes {episode}–{}", last.trim_start_matches('0')),
        None => format!("Episode {episode}"),
    };
    dotted([numbers.as_str(), parts.name])
}

pub(crate) fn season_name(season: Option<u32>) -> String {
    match season {
        None => "Episodes".to_owned(),
        Some(0) => "Specials".to_owned(),
        Some(year @ FIRST_YEAR..) => year.to_string(),
        Some(season) => format!("Season {season}"),
    }
}

/// The year of a film, or else the day of the recording or of the upload. A guess says so.
pub(crate) fn when_made(video: &v1::Video) -> String {
    let recorded = video.local_date().map(|date| {
        if date.is_guess() { format!("Around {}", date.in_words()) } else { date.in_words() }
    });
    let day = recorded.or_else(|| date(video.created_at_ms, DAY));
    video.year.map(|year| year.to_string()).or(day).unwrap_or_default()
}

/// Names a clip that has no title for a screen reader: by its date, and by its time if that is known.
pub(crate) fn spoken_date(clip: &v1::Video) -> String {
    const MINUTE_MS: i64 = 60_000;

    let day = when_made(clip);
    match clip.local_date() {
        Some(date) if date.precision == Precision::Time && !date.is_guess() => {
            let minutes = date.local_ms.div_euclid(MINUTE_MS).rem_euclid(24 * 60);
            format!("{day}, {:02}:{:02}", minutes / 60, minutes % 60)
        }
        _ => day,
    }
}

/// Joins the non-empty texts with middle dots.
pub(crate) fn dotted<T: AsRef<str>>(texts: impl IntoIterator<Item = T>) -> String {
    let texts: Vec<_> = texts.into_iter().filter(|text| !text.as_ref().is_empty()).collect();
    Vec::from_iter(texts.iter().map(AsRef::as_ref)).join(" · ")
}
