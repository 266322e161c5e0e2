//! A cue, its times, and how WebVTT writes it.

/// A WebVTT file without cues.
pub const EMPTY_WEBVTT: &str = "WEBVTT\n";

/// A text and when it is shown.
#[derive(Debug)]
pub(super) struct Cue {
    pub(super) start_ms: u64,
    pub(super) end_ms: u64,
    /// The cue's text, unescaped. It may have the tags `<i>`, `<b>` and `<u>`.
    pub(super) text: String,
    pub(super) is_at_top: bool,
}

/// The WebVTT file of these cues.
pub(super) fn write(mut cues: Vec<Cue>) -> String {
    cues.sort_by_key(|cue| cue.start_ms);

    let mut webvtt = EMPTY_WEBVTT.to_owned();
    for cue in &cues {
        let start = timestamp(cue.start_ms);
        let end = timestamp(cue.end_ms);
        let place = if cue.is_at_top { " line:0" } else { "" };
        webvtt += &format!("\n{start} --> {end}{place}\n{}", payload(&cue.text));
    }
    webvtt
}

/// Escapes the characters that have a meaning in WebVTT and in the text of XML.
#[must_use]
pub fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// The lines of a cue. Italics, bold and underlining stay, and everything else is escaped.
fn payload(text: &str) -> String {
    let mut text = escape(&text.replace("&amp;", "&"));
    for tag in "i b u /i /b /u I B U /I /B /U".split(' ') {
        text = text.replace(&format!("&lt;{tag}&gt;"), &format!("<{}>", tag.to_lowercase()));
    }

    // An empty line would end the cue.
    let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    lines.flat_map(|line| [line, "\n"]).collect()
}

/// A time as WebVTT writes it: `01:02:03.400`.
fn timestamp(ms: u64) -> String {
    format!(
        "{:02}:{:02}:{:02}.{:03}",
        ms / 3_600_000,
        ms / 60_000 % 60,
        ms / 1_000 % 60,
        ms % 1_000
    )
}

/// Reads `01:02:03,400` or `1:02:03.40`.
pub(super) fn time_ms(text: &str) -> Option<u64> {
    let (clock, fraction) = text.trim().split_once([',', '.']).unwrap_or((text.trim(), ""));
    let number = |digits: &str| digits.parse::<u16>().ok().map(u64::from);
    let seconds =
        clock.splitn(3, ':').try_fold(0, |sum, digits| Some(sum * 60 + number(digits)?))?;
    let millis = number(&format!("{fraction:0<3.3}"))?;
    clock.contains(':').then_some(seconds * 1_000 + millis)
}
