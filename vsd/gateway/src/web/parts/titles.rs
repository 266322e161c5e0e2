//! What pages call episodes, seasons and films.

use vs_wire::v1;

use super::words::{DAY, date};

/// A season from this number on is the year of dated episodes.
const FIRST_YEAR: u32 = 1_900;

/// An episode as `Episode 10 · Ebb`, since its series and season stand beside it.
pub(crate) fn short_title(video: &v1::Video) -> String {
    let parts = video.parts();
    let is_dated = video.season >= Some(FIRST_YEAR);
    let Some(episode) = video.episode.filter(|_| !is_dated && !video.series.is_empty()) else {
        return if video.series.is_empty() { video.title.clone() } else { parts.in_series() };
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

/// The year of a film, or else the day of the recording or of the upload. A guess has a question mark.
pub(crate) fn when_made(video: &v1::Video) -> String {
    let recorded = video
        .local_date()
        .map(|date| if date.is_guess() { date.in_words() + "?" } else { date.in_words() });
    let day = recorded.or_else(|| date(video.created_at_ms, DAY));
    video.year.map(|year| year.to_string()).or(day).unwrap_or_default()
}

/// Joins the non-empty texts with middle dots.
pub(crate) fn dotted<T: AsRef<str>>(texts: impl IntoIterator<Item = T>) -> String {
    let texts: Vec<_> = texts.into_iter().filter(|text| !text.as_ref().is_empty()).collect();
    Vec::from_iter(texts.iter().map(AsRef::as_ref)).join(" · ")
}
