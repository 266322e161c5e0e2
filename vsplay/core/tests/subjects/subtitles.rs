//! WebVTT as lines of plain text.

use std::time::Duration;

use vsplay_core::subtitles::Subtitles;

const WEBVTT: &str = "\u{feff}WEBVTT

NOTE no cue

first
00:01.000 --> 00:03.500 align:start
<v Ann><i>Tom</i> &amp; Jerry
&lt;b&gt; &amp;lt; 1 < 2
 
00:03.000 --> 00:04.000
\x1b[2J

-1 --> inf
broken

10:00:00.100 --> 10:00:01.000
\u{200f}שלום\tlast";

#[test]
fn cues_are_plain_text_from_their_start_until_before_their_end() {
    for ending in ["\n", "\r\n"] {
        let subtitles = Subtitles::parse(&WEBVTT.replace('\n', ending));
        for (ms, text) in [
            (999, ""),
            (1_000, "Tom & Jerry|<b> &lt; 1 < 2"),
            (3_499, "Tom & Jerry|<b> &lt; 1 < 2|\\u{1b}[2J"),
            (3_500, "\\u{1b}[2J"),
            (4_000, ""),
            (36_000_100, "שלום last"),
        ] {
            assert_eq!(subtitles.at(Duration::from_millis(ms)).join("|"), text, "at {ms} ms");
        }
    }
}
