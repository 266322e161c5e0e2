//! Converts subtitle files to WebVTT: SubRip, SubStation Alpha and WebVTT itself, in UTF-8, UTF-16 or Windows-1252.

use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

struct Cue {
    start_ms: u64,
    end_ms: u64,
    text: String,
}

/// `None` if the file has no cue.
pub(super) fn to_webvtt(bytes: &[u8]) -> Option<String> {
    let text = decode(bytes).replace("\r\n", "\n").replace('\r', "\n");
    if text.trim_start().starts_with("WEBVTT") {
        return Some(text.trim_start().to_owned());
    }
    let mut cues = subrip_cues(&text);
    if cues.is_empty() {
        cues = text.lines().filter_map(substation_cue).collect();
    }
    cues.sort_by_key(|cue| cue.start_ms);
    let time = |ms: u64| {
        format!(
            "{:02}:{:02}:{:02}.{:03}",
            ms / 3_600_000,
            ms / 60_000 % 60,
            ms / 1_000 % 60,
            ms % 1_000
        )
    };
    let block = |cue: &Cue| {
        format!("\n{} --> {}\n{}", time(cue.start_ms), time(cue.end_ms), cue_text(&cue.text))
    };
    (!cues.is_empty()).then(|| format!("WEBVTT\n{}", cues.iter().map(block).collect::<String>()))
}

fn decode(bytes: &[u8]) -> String {
    let guess = match bytes {
        [_, 0, ..] => UTF_16LE,
        [0, ..] => UTF_16BE,
        _ if str::from_utf8(bytes).is_ok() => UTF_8,
        _ => WINDOWS_1252,
    };
    // a byte order mark overrules the guess
    guess.decode(bytes).0.replace(['\0', '\u{1a}', '\u{feff}'], "")
}

fn subrip_cues(text: &str) -> Vec<Cue> {
    let times = |line: &str| {
        let (start, end) = line.split_once("-->")?;
        Some((time_ms(start)?, time_ms(end.split_whitespace().next()?)?))
    };
    let mut cues: Vec<Cue> = Vec::new();
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty()).peekable();
    while let Some(line) = lines.next() {
        let is_counter =
            line.parse::<u32>().is_ok() && lines.peek().is_some_and(|next| times(next).is_some());
        match (times(line), cues.last_mut()) {
            (Some((start_ms, end_ms)), _) => {
                cues.push(Cue { start_ms, end_ms, text: String::new() })
            }
            (None, Some(cue)) if !is_counter => cue.text.extend([line, "\n"]),
            _ => {}
        }
    }
    cues
}

fn substation_cue(line: &str) -> Option<Cue> {
    let fields: Vec<_> = line.strip_prefix("Dialogue:")?.splitn(10, ',').collect();
    // `\p1` begins a drawing
    let text = fields
        .get(9)
        .filter(|text| !text.contains("\\p1"))?
        .replace("\\N", "\n")
        .replace("\\n", " ")
        .replace("\\h", "\u{a0}");
    Some(Cue { start_ms: time_ms(fields[1])?, end_ms: time_ms(fields[2])?, text })
}

/// `01:02:03,400` or `1:02:03.40`.
fn time_ms(text: &str) -> Option<u64> {
    let (clock, fraction) = text.trim().split_once([',', '.']).unwrap_or((text.trim(), ""));
    let number = |digits: &str| digits.parse::<u16>().ok().map(u64::from);
    let seconds =
        clock.splitn(3, ':').try_fold(0, |sum, digits| Some(sum * 60 + number(digits)?))?;
    Some(seconds * 1_000 + number(&format!("{fraction:0<3.3}"))?).filter(|_| clock.contains(':'))
}

/// Keeps italics, bold and underlining, drops fonts and positions, and escapes the rest.
fn cue_text(text: &str) -> String {
    let mut text = text.to_owned();
    for (open, close) in
        [("{\\", '}'), ("<font", '>'), ("</font", '>'), ("<FONT", '>'), ("</FONT", '>')]
    {
        let mut pieces = text.split(open);
        text = pieces
            .next()
            .into_iter()
            .chain(pieces.map(|piece| piece.split_once(close).map_or(piece, |(_, rest)| rest)))
            .collect();
    }
    text =
        text.replace("&amp;", "&").replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    for tag in "i b u /i /b /u I B U /I /B /U".split(' ') {
        text = text.replace(&format!("&lt;{tag}&gt;"), &format!("<{}>", tag.to_lowercase()));
    }
    text.lines()
        .map(str::trim)
        .filter(|line| !line.is_empty())
        .flat_map(|line| [line, "\n"])
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_format_and_encoding_gives_the_same_cues() {
        let subrip = "1\r\n00:00:01,500 --> 00:00:02,000 X1:4\r\n<font color=red>“Café”, 5 €</font>\r\n1984\r\n\r\n\
    2\r\n01:00:00,000 --> 01:00:01,000\r\n{\\an8}<I>a</I> --> <b & c";
        let substation = "[Events]\nDialogue: 0,1:00:00.00,1:00:01.00,A,,0,0,0,,<i>a</i> --> <b & c\n\
    Dialogue: 0,0:00:01.50,0:00:02.00,A,,0,0,0,,{\\fs9}“Café”, 5 €\\N\\N1984\n";
        let webvtt = "WEBVTT\n\n00:00:01.500 --> 00:00:02.000\n“Café”, 5 €\n1984\n\n\
    01:00:00.000 --> 01:00:01.000\n<i>a</i> --&gt; &lt;b &amp; c\n";
        for text in [subrip, substation, webvtt] {
            let mut saved = vec![WINDOWS_1252.encode(text).0.into_owned()];
            for text in [text.to_owned(), format!("\u{feff}{text}")] {
                saved.extend(
                    [u16::to_le_bytes, u16::to_be_bytes]
                        .map(|bytes| text.encode_utf16().flat_map(bytes).collect()),
                );
                saved.push(text.into());
            }
            saved.iter().for_each(|bytes| {
                assert_eq!(to_webvtt(bytes).as_deref(), Some(webvtt), "{bytes:?}")
            });
        }
        assert_eq!(to_webvtt(b"1 --> 2\nDialogue: none"), None);
    }
}
