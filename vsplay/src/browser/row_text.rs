//! What the screen says of a row, in a list and below a tile.

use vs_core::{
    text::{counted, sanitize},
    unit::format_length,
};
use vs_library::{
    folder::FolderPath,
    naming::{VideoKind, episode_label},
    watching::is_begun,
};
use vs_wire::v1::{self, Shelf, VideoStatus};

use super::row::{Place, Row, shelf_title};

/// The texts of a row, without control characters.
#[derive(Debug)]
pub(super) struct RowText {
    /// Whether it is begun or watched.
    pub(super) mark: char,
    pub(super) name: String,
    pub(super) note: String,
}

impl RowText {
    pub(super) fn of_line(row: &Row, place: &Place) -> Self {
        let (name, note) = match row {
            Row::Heading(shelf, total) => (
                shelf_title(*shelf).to_owned(),
                total.map_or("›".to_owned(), |total| format!("{total} ›")),
            ),
            Row::Folder(folder) => {
                (format!("{}/", FolderPath::of_tag(&folder.path).name()), folder.counts())
            }
            Row::Series(series) => (series.name.clone(), counted(series.episodes, "episode")),
            Row::Playlist(playlist) => (playlist.name.clone(), counted(playlist.videos, "video")),
            Row::Group(group) => (group.title.clone(), counted(group.videos, "clip")),
            Row::Video(video) => (title_in(video, place), note_in(video, place)),
        };
        Self { mark: mark_of(row), name: sanitize(&name), note }
    }

    /// A tile is narrow, so a year or the number of an episode goes into the note.
    pub(super) fn of_tile(row: &Row, place: &Place) -> Self {
        let line = Self::of_line(row, place);
        let Some(video) = row.video() else { return line };

        let (name, note) = match (video.video_kind(), video.year) {
            (VideoKind::Film, Some(year)) if line.mark != BEGUN => {
                (video.parts().name, format!("{year} · {}", line.note))
            }
            (VideoKind::Film, _) => (video.parts().name, line.note),
            _ if video.series.is_empty() => return line,
            _ => (video.series.as_str(), video.parts().in_series()),
        };
        Self { mark: line.mark, name: sanitize(name), note: sanitize(&note) }
    }
}

const BEGUN: char = '◐';

fn mark_of(row: &Row) -> char {
    match row {
        Row::Video(video) if is_begun(video.position_ms, video.duration_ms) => BEGUN,
        Row::Video(video) if video.watched => '✓',
        Row::Series(series) if series.watched == series.episodes => '✓',
        _ => ' ',
    }
}

fn title_in(video: &v1::Video, place: &Place) -> String {
    match (place, video.season.zip(video.episode)) {
        // A title that somebody has set may not say which episode it is.
        (Place::Shelf(Shelf::Series, _), Some((season, episode)))
            if video.parts().in_series() == video.title =>
        {
            format!("{} {}", episode_label(season, episode), video.title)
        }
        (Place::Shelf(Shelf::Series, _), _) => video.parts().in_series(),
        _ => video.title.clone(),
    }
}

fn note_in(video: &v1::Video, place: &Place) -> String {
    let note = match place {
        _ if video.status() != VideoStatus::Ready || video.damaged => {
            video.status_name().to_owned()
        }
        Place::Shelf(Shelf::Clips | Shelf::Period | Shelf::Batch, _) => {
            with_day(video, format_length(video.duration_ms))
        }
        _ if let Some(moment) = &video.best_moment => {
            format!("at {}", format_length(moment.start_ms))
        }
        _ if is_begun(video.position_ms, video.duration_ms) => {
            format!("{} left", format_length(video.duration_ms.saturating_sub(video.position_ms)))
        }
        Place::Shelf(Shelf::Search | Shelf::Folder, _) if video.video_kind() == VideoKind::Clip => {
            with_day(video, format_length(video.duration_ms))
        }
        _ => format_length(video.duration_ms),
    };
    let note = if video.is_favourite { format!("♥ {note}") } else { note };
    if video.private { format!("private {note}") } else { note }
}

fn with_day(video: &v1::Video, length: String) -> String {
    recorded_day(video).map(|day| format!("{day} {length:>5}")).unwrap_or(length)
}

/// Formats the day of a recording as far as it is known. A guess has a question mark.
pub(super) fn recorded_day(video: &v1::Video) -> Option<String> {
    let date = video.local_date()?;
    Some(format!("{}{}", date.without_time(), if date.is_guess() { "?" } else { "" }))
}

/// What a message calls these videos.
pub(super) fn name_of(videos: &[v1::Video]) -> String {
    match videos {
        [only] => only.title.clone(),
        _ => counted(videos.len(), "video"),
    }
}
