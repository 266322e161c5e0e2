//! The files that tell mpv of all tracks and chapters. DASH has no titles that mpv reads, so each track
//! is a stream of its own, and an edit list (EDL) joins and names them.

use vs_core::{
    manifest::{Track, TrackKind},
    media::menu::labels,
    natural::NaturalKey,
    text::sanitize,
};
use vs_wire::v1;

/// The positions of the tracks of a kind, in the order in which mpv numbers them from 1.
pub(super) fn numbered(tracks: &[Track], kind: TrackKind) -> Vec<usize> {
    let mut positions: Vec<_> = (0..tracks.len()).filter(|at| tracks[*at].kind == kind).collect();
    // The selected tracks come first in `tracks`, but the menu is to have the order of the file.
    positions.sort_by_cached_key(|at| NaturalKey::of(&tracks[*at].name));
    positions
}

/// `url_of` gives the address of the track at a position.
pub(super) fn edit_list(tracks: &[Track], url_of: impl Fn(usize) -> String) -> String {
    let mut streams = Vec::new();
    for kind in [TrackKind::Video, TrackKind::Audio, TrackKind::Subtitle] {
        let positions = numbered(tracks, kind);
        for (at, label) in positions.iter().zip(labels(positions.iter().map(|at| &tracks[*at]))) {
            let mut lines = vec!["!no_clip".to_owned(), "!no_chapters".to_owned()];
            if kind == TrackKind::Subtitle {
                lines.push("!delay_open,media_type=sub,codec=webvtt".to_owned());
            }
            if kind != TrackKind::Video {
                let language = tracks[*at]
                    .language_tag()
                    .map(|tag| format!(",lang={}", quoted(&tag.to_string())));
                lines.push(format!(
                    "!track_meta,title={}{}",
                    quoted(&label),
                    language.unwrap_or_default()
                ));
            }
            lines.push(quoted(&url_of(*at)));
            streams.push(lines.join("\n"));
        }
    }
    format!("# mpv EDL v0\n{}\n", streams.join("\n!new_stream\n"))
}

/// A value that begins with its length may have any characters.
fn quoted(text: &str) -> String {
    format!("%{}%{text}", text.len())
}

/// The chapters, in ffmpeg's format for metadata.
pub(super) fn chapter_list(chapters: &[v1::Chapter]) -> String {
    let mut text = ";FFMETADATA1\n".to_owned();
    for v1::Chapter { start_ms, title, .. } in chapters {
        // ffmpeg continues a line that ends with a backslash, even if that is escaped.
        let escape = |letter| {
            ['=', ';', '#', '\\'].contains(&letter).then_some('\\').into_iter().chain([letter])
        };
        let title: String =
            sanitize(title).trim_end_matches('\\').chars().flat_map(escape).collect();
        // mpv reads only the starts.
        text += &format!(
            "[CHAPTER]\nTIMEBASE=1/1000\nSTART={start_ms}\nEND={start_ms}\ntitle={title}\n"
        );
    }
    text
}
