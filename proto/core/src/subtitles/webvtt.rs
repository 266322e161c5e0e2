//! Subtitles in the pieces that HLS wants, for a clip and as plain text, and chapters.

use std::ops::Range;

use super::cue::{EMPTY_WEBVTT, escape};
use crate::media::{details::Chapter, kept_range::KeptRange};

/// The length of a piece of subtitles.
pub const PIECE_US: u64 = 6_000_000;
/// Cues are on the clock of the other tracks.
const HEAD: &str = "WEBVTT\nX-TIMESTAMP-MAP=MPEGTS:0,LOCAL:00:00:00.000\n\n";
/// `&amp;` is last, so that what it gives is not replaced again.
const ENTITIES: [(&str, &str); 8] = [
    ("&lt;", "<"),
    ("&gt;", ">"),
    ("&quot;", "\""),
    ("&#39;", "'"),
    ("&nbsp;", " "),
    ("&lrm;", ""),
    ("&rlm;", ""),
    ("&amp;", "&"),
];

/// The cues that are shown during a piece, with their whole times.
#[must_use]
pub fn piece(subtitles: &str, no: u32) -> String {
    let start_us = u64::from(no) * PIECE_US;
    let is_shown = |line: &str| {
        let (from, rest) = line.split_once("-->")?;
        Some(
            parse_us(from.trim())? < start_us + PIECE_US
                && parse_us(rest.split_whitespace().next()?)? > start_us,
        )
    };

    // Empty lines separate cues. The times are in a cue's first line, or in the second after its
    // id.
    let lines: Vec<_> = subtitles.lines().collect();
    let mut text = HEAD.to_owned();
    for cue in lines.split(|line| line.is_empty()) {
        if cue.iter().copied().take(2).find_map(is_shown) == Some(true) {
            text += &cue.join("\n");
            text += "\n\n";
        }
    }
    text
}

/// The subtitles of a clip. Of all else they keep only styles and regions, since a comment may tell
/// what was cut away.
#[must_use]
pub fn cut(subtitles: &str, kept: KeptRange) -> String {
    let lines: Vec<_> = subtitles.lines().collect();
    let mut text = EMPTY_WEBVTT.to_owned();
    for block in lines.split(|line| line.is_empty()) {
        if block.first().is_some_and(|line| matches!(line.trim(), "STYLE" | "REGION")) {
            text += &format!("\n{}\n", block.join("\n"));
        } else if let Some(cue) = moved_cue(block, kept) {
            text += &format!("\n{cue}\n");
        }
    }
    text
}

/// `None` if these lines are no cue, or it is not shown during the clip.
fn moved_cue(lines: &[&str], kept: KeptRange) -> Option<String> {
    let times_at = lines.iter().take(2).position(|line| line.contains("-->"))?;
    let (from, rest) = lines[times_at].split_once("-->")?;
    let (to, settings) = rest.trim().split_once([' ', '\t']).unwrap_or((rest.trim(), ""));

    let in_clip = |us: u64| us.min(kept.end_us).saturating_sub(kept.start_us);
    let start_us = in_clip(parse_us(from.trim())?);
    let end_us = in_clip(parse_us(to)?);
    let times = format!("{} --> {} {settings}", timestamp(start_us), timestamp(end_us));

    // The times of single words, as in `<00:01.500>`, are those of the uncut video.
    let payload = lines[times_at + 1..].join("\n");
    let mut pieces = payload.split('<');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        match piece.split_once('>').filter(|(tag, _)| parse_us(tag).is_some()) {
            Some((_, after)) => text += after,
            None => text.extend(["<", piece]),
        }
    }
    (start_us / 1_000 < end_us / 1_000).then(|| format!("{}\n{text}", times.trim_end()))
}

/// A cue as a file has it.
#[derive(Debug)]
pub struct WrittenCue<'a> {
    pub times_us: Range<u64>,
    /// The lines of its text, with their markup.
    pub lines: Vec<&'a str>,
}

/// Reads the cues of a file. Whatever is not a cue is skipped.
#[must_use]
pub fn cues(subtitles: &str) -> Vec<WrittenCue<'_>> {
    let times_of = |line: &str| {
        let (from, rest) = line.split_once("-->")?;
        Some(parse_us(from.trim())?..parse_us(rest.split_whitespace().next()?)?)
    };

    // As in browsers, a line with times begins a cue even without an empty line before it.
    let mut cues = Vec::new();
    let mut open: Option<WrittenCue<'_>> = None;
    for line in subtitles.lines() {
        if let Some(times_us) = times_of(line) {
            cues.extend(open.replace(WrittenCue { times_us, lines: Vec::new() }));
        } else if line.is_empty() {
            cues.extend(open.take());
        } else if let Some(cue) = &mut open {
            cue.lines.push(line);
        }
    }
    cues.extend(open);
    cues
}

/// The start of each cue, and its text as one line without markup.
#[must_use]
pub fn plain_cues(subtitles: &str) -> Vec<(u64, String)> {
    let plain = |cue: WrittenCue<'_>| (cue.times_us.start, without_markup(&cue.lines.join(" ")));
    cues(subtitles).into_iter().map(plain).collect()
}

/// Converts subtitles from WebVTT to SubRip. Of the markup only italics, bold and underlining stay.
#[must_use]
pub fn to_subrip(subtitles: &str) -> String {
    let subrip_cue = |cue: WrittenCue<'_>| {
        let [from, to] =
            [cue.times_us.start, cue.times_us.end].map(|us| timestamp(us).replace('.', ","));

        // An empty line would end the cue.
        let mut lines: Vec<_> = cue.lines.into_iter().map(subrip_line).collect();
        lines.retain(|line| !line.trim().is_empty());
        (!lines.is_empty()).then(|| format!("{from} --> {to}\n{}", lines.join("\n")))
    };

    let cues = cues(subtitles).into_iter().filter_map(subrip_cue);
    cues.zip(1..).map(|(cue, number)| format!("{number}\n{cue}\n\n")).collect()
}

fn subrip_line(line: &str) -> String {
    let mut pieces = line.split('<');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        match piece.split_once('>') {
            Some(("i" | "b" | "u" | "/i" | "/b" | "/u", _)) | None => text.extend(["<", piece]),
            Some((_, after)) => text += after,
        }
    }
    ENTITIES.iter().fold(text, |text, (entity, plain)| text.replace(entity, plain))
}

/// Returns the text of a cue without its tags, and with its entities decoded.
#[must_use]
pub fn without_markup(payload: &str) -> String {
    let mut pieces = payload.split('<');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        match piece.split_once('>') {
            Some((_tag, after)) => text += after,
            None => text.extend(["<", piece]),
        }
    }

    text.retain(|character| !matches!(character, '\u{200e}' | '\u{200f}'));
    if text.contains('&') {
        text = ENTITIES.iter().fold(text, |text, (entity, plain)| text.replace(entity, plain));
    }
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// A cue for each chapter of a video of this length.
#[must_use]
pub fn chapters(chapters: &[Chapter], duration_us: u64) -> String {
    let ends = chapters.iter().skip(1).map(|next| next.start_us).chain([duration_us]);

    let mut text = EMPTY_WEBVTT.to_owned();
    for (chapter, end_us) in
        chapters.iter().zip(ends).filter(|(chapter, end)| chapter.start_us < *end)
    {
        let from = timestamp(chapter.start_us);
        let to = timestamp(end_us);
        text += &format!("\n{from} --> {to}\n{}\n", escape(&chapter.title));
    }
    text
}

/// Parses `HH:MM:SS.mmm` or `MM:SS.mmm`.
fn parse_us(time: &str) -> Option<u64> {
    let (whole, ms) = time.split_once('.')?;
    let seconds = whole
        .split(':')
        .try_fold(0u32, |sum, part| sum.checked_mul(60)?.checked_add(part.parse().ok()?))?;
    Some(u64::from(seconds) * 1_000_000 + u64::from(ms.parse::<u16>().ok()?) * 1_000)
}

/// Formats a time as `HH:MM:SS.mmm`.
pub fn timestamp(us: u64) -> String {
    let seconds = us / 1_000_000;
    format!(
        "{:02}:{:02}:{:02}.{:03}",
        seconds / 3_600,
        seconds / 60 % 60,
        seconds % 60,
        us / 1_000 % 1_000
    )
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn subrip_has_numbered_cues_with_simple_markup() {
        let webvtt = "WEBVTT\n\nNOTE unseen\n\nfirst\n00:01.000 --> 00:02.500 line:0\n\
                      <v Ann><i>Fish</i> &amp; chips\n<c.red></c>\nfor two\n\n\
                      00:03.000 --> 00:04.000\n\n01:00:00.000 --> 01:00:01.000\nEnd\n";
        let subrip = "1\n00:00:01,000 --> 00:00:02,500\n<i>Fish</i> & chips\nfor two\n\n\
                      2\n01:00:00,000 --> 01:00:01,000\nEnd\n\n";
        assert_eq!(to_subrip(webvtt), subrip);
    }

    #[test]
    fn a_clip_has_only_the_cues_that_are_shown_in_it() {
        let uncut = "WEBVTT secret\n\nSTYLE\n::cue {}\n\nNOTE secret\n\n\
                     00:01.000 --> 00:04.000\nsecret\n\n\
                     id\n00:03.000 --> 00:05.000 line:0\n<i>a</i><00:04.500> b\nc\n\n\
                     00:08.000 --> 00:10.000\nd\n\n00:09.000 --> 00:10.000\nsecret\n";
        let clip = "WEBVTT\n\nSTYLE\n::cue {}\n\n\
                    00:00:00.000 --> 00:00:01.000 line:0\n<i>a</i> b\nc\n\n\
                    00:00:04.000 --> 00:00:05.000\nd\n";
        assert_eq!(cut(uncut, KeptRange { start_us: 4_000_000, end_us: 9_000_000 }), clip);
    }

    proptest! {
        #[test]
        fn no_cue_keeps_the_next_from_being_read(noise in r"(\PC|[<>&:.0-9\n\t]|-->|00:01.000){0,40}") {
            let text = format!("{noise}\n\nid\n01:02.500 --> 01:03.000 line:0\n<v Ana><i>a</i> &amp;lt;\n&lt;b");
            let cues = plain_cues(&text);
            prop_assert_eq!(cues.last(), Some(&(62_500_000, "a &lt; <b".to_owned())));
            let clip = cut(&text, KeptRange { start_us: 60_000_000, end_us: 70_000_000 });
            prop_assert_eq!(plain_cues(&clip).pop(), Some((2_500_000, "a &lt; <b".to_owned())));
            prop_assert!(cues.iter().all(|(_, text)| !text.contains(['\n', '\t'])));
        }
    }
}
