//! Converts text subtitles to WebVTT. `vsctl` uses it for files beside a video, and `vsd` for
//! SubStation Alpha inside one, so both give the same cues.

mod cue;
mod direction;
pub mod file_name;
mod roll_up;
mod rolling;
mod subrip;
mod substation;
pub mod webvtt;

pub use cue::{EMPTY_WEBVTT, escape};
pub use direction::with_line_directions;

/// Converts SubRip, SubStation Alpha or WebVTT. `None` if the text has no cue.
#[must_use]
pub fn to_webvtt(text: &str) -> Option<String> {
    convert(text).map(with_line_directions)
}

fn convert(text: &str) -> Option<String> {
    let text = text.replace(['\0', '\u{1a}', '\u{feff}'], "");
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    if text.trim_start().starts_with("WEBVTT") {
        return Some(
            rolling::merged_cues(&text).map_or_else(|| text.trim_start().to_owned(), cue::write),
        );
    }

    let mut cues = subrip::cues(&text);
    if cues.is_empty() {
        cues = substation::cues(&text);
    }
    (!cues.is_empty()).then(|| cue::write(cues))
}

/// Converts SubStation Alpha that ffmpeg has taken out of a video. A container stores the usual
/// fields of each dialogue, whichever its header names.
#[must_use]
pub fn extracted_to_webvtt(text: &str) -> Option<String> {
    let names_dialogue_fields =
        |line: &str| line.starts_with("Format:") && line.trim_end().ends_with("Text");
    let lines: Vec<_> = text.lines().filter(|line| !names_dialogue_fields(line)).collect();
    to_webvtt(&lines.join("\n"))
}

/// Converts the SubStation Alpha that ffmpeg has decoded from closed captions. `None` if it has no cue.
/// `rolls_up_at` tells whether the captions roll up at a time in milliseconds.
#[must_use]
pub fn captions_to_webvtt(text: &str, rolls_up_at: impl Fn(u64) -> bool) -> Option<String> {
    let (rolling, mut cues): (Vec<_>, Vec<_>) =
        substation::cues(text).into_iter().partition(|cue| rolls_up_at(cue.start_ms));
    cues.extend(roll_up::without_repeated_rows(rolling));
    (!cues.is_empty()).then(|| cue::write(cues))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dialogues_from_a_container_have_the_usual_fields() {
        let text = "[Events]\r\nFormat: Layer, Start, End, Style, Name, Text\r\n\
                    Dialogue: 0,0:00:00.00,0:00:00.50,Default,,,,,,Yes, here\r\n";
        let webvtt = "WEBVTT\n\n00:00:00.000 --> 00:00:00.500\nYes, here\n";
        assert_eq!(extracted_to_webvtt(text).as_deref(), Some(webvtt));
    }

    #[test]
    fn only_captions_that_roll_up_lose_their_repeated_rows() {
        let text = "[Events]\nDialogue: 0,0:00:01.00,0:00:02.00,A,,0,0,0,,GO!\n\
                    Dialogue: 0,0:00:02.00,0:00:03.00,A,,0,0,0,,GO!\\NNOW\n";
        let repeats =
            |rolls_up| captions_to_webvtt(text, |_| rolls_up).map(|it| it.matches("GO!").count());
        assert_eq!([repeats(true), repeats(false)], [Some(1), Some(2)]);
    }

    #[test]
    fn every_format_gives_the_same_cues() {
        let subrip = "\u{feff}1\r\n00:00:01,500 --> 00:00:02,000 X1:4\r\n<font color=red>“Café”, 5 \
                      €</font>\r\n1984\r\n\r\n2\r\n01:00:00,000 --> \
                      01:00:01,000\r\n{\\an8}<I>a</I> --> <b & c";
        let substation = "[Events]\nDialogue: 0,1:00:00.00,1:00:01.00,A,,0,0,0,,<i>a</i> --> <b & \
                          c\nDialogue: 0,0:00:01.50,0:00:02.00,A,,0,0,0,,{\\fs9}“Café”, 5 \
                          €\\N\\N1984\n";
        let webvtt = "WEBVTT\n\n00:00:01.500 --> 00:00:02.000\n“Café”, 5 €\n1984\n\n01:00:00.000 \
                      --> 01:00:01.000\n<i>a</i> --&gt; &lt;b &amp; c\n";
        for text in [subrip, substation, webvtt] {
            assert_eq!(to_webvtt(text).as_deref(), Some(webvtt), "{text}");
        }
        assert_eq!(to_webvtt("1 --> 2\nDialogue: none"), None);
    }
}
