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
    let is_shown = |cue: &WrittenCue<'_>| {
        cue.times_us.start < start_us + PIECE_US && cue.times_us.end > start_us
    };

    let mut text = HEAD.to_owned();
    for cue in cues(subtitles).into_iter().filter(is_shown) {
        for line in cue.id.into_iter().chain([cue.timing]).chain(cue.lines) {
            text.extend([line, "\n"]);
        }
        text += "\n";
    }
    text
}

/// The subtitles of a clip. Of all else they keep only styles and regions, since a comment may tell
/// what was cut away.
#[must_use]
pub fn cut(subtitles: &str, kept: KeptRange) -> String {
    cut_cues(subtitles, kept, |_| true)
}

/// Like [`cut`], without the cues that cross an end of the clip. Those may say what was cut away.
#[must_use]
pub fn cut_strictly(subtitles: &str, kept: KeptRange) -> String {
    cut_cues(subtitles, kept, |cue| {
        kept.start_us <= cue.times_us.start && cue.times_us.end <= kept.end_us
    })
}

fn cut_cues(
    subtitles: &str,
    kept: KeptRange,
    is_wanted: impl Fn(&WrittenCue<'_>) -> bool,
) -> String {
    let lines: Vec<_> = subtitles.lines().collect();
    let mut text = EMPTY_WEBVTT.to_owned();
    let before_cues = lines.split(|line| times_of(line).is_some()).next().unwrap_or_default();
    for block in before_cues.split(|line| line.trim().is_empty()) {
        if block.first().is_some_and(|line| matches!(line.trim(), "STYLE" | "REGION")) {
            text += &format!("\n{}\n", block.join("\n"));
        }
    }
    for cue in
        cues(subtitles).iter().filter(|cue| is_wanted(cue)).filter_map(|cue| moved_cue(cue, kept))
    {
        text += &format!("\n{cue}\n");
    }
    text
}

/// `None` if the cue is not shown during the clip.
fn moved_cue(cue: &WrittenCue<'_>, kept: KeptRange) -> Option<String> {
    let (_, end_and_settings) = cue.timing.split_once("-->")?;
    let (_, settings) = end_and_settings.trim().split_once([' ', '\t']).unwrap_or_default();

    let in_clip = |us: u64| us.min(kept.end_us).saturating_sub(kept.start_us);
    let start_us = in_clip(cue.times_us.start);
    let end_us = in_clip(cue.times_us.end);
    let times = format!("{} --> {} {settings}", timestamp(start_us), timestamp(end_us));

    // The times of single words, as in `<00:01.500>`, are those of the uncut video.
    let payload = cue.lines.join("\n");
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
    id: Option<&'a str>,
    /// The line with its times and its settings.
    timing: &'a str,
    pub times_us: Range<u64>,
    /// The lines of its text, with their markup.
    pub lines: Vec<&'a str>,
}

/// Reads the cues of a file. Whatever is not a cue is skipped.
#[must_use]
pub fn cues(subtitles: &str) -> Vec<WrittenCue<'_>> {
    // As in browsers, a line with times begins a cue even without an empty line before it.
    let mut cues = Vec::new();
    let mut open: Option<WrittenCue<'_>> = None;
    let mut id = None;
    for line in subtitles.lines() {
        if let Some(times_us) = times_of(line) {
            let cue = WrittenCue { id: id.take(), timing: line, times_us, lines: Vec::new() };
            cues.extend(open.replace(cue));
        } else if line.is_empty() {
            cues.extend(open.take());
            id = None;
        } else if let Some(cue) = &mut open {
            cue.lines.push(line);
        } else {
            id = Some(line).filter(|line| !line.starts_with("WEBVTT") && !line.contains("-->"));
        }
    }
    cues.extend(open);
    cues
}

fn times_of(line: &str) -> Option<Range<u64>> {
    let (from, rest) = line.split_once("-->")?;
    Some(parse_us(from.trim())?..parse_us(rest.split_whitespace().next()?)?)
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

    #[test]
    fn a_cue_without_an_empty_line_before_it_keeps_to_its_own_time() {
        let crowded = "WEBVTT\n\n00:01.000 --> 00:02.000\na\n \n00:07.000 --> 00:08.000\nsecret\n";
        assert!(!cut(crowded, KeptRange { start_us: 0, end_us: 5_000_000 }).contains("secret"));
        assert!(!piece(crowded, 0).contains("secret"));
        assert!(piece(crowded, 1).ends_with("\n\n00:07.000 --> 00:08.000\nsecret\n\n"));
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
