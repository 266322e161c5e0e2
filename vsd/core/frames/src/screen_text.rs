//! Picks the frames whose words are read, and makes cues of what Tesseract finds in them.

use std::collections::BTreeMap;

use vs_core::subtitles::{EMPTY_WEBVTT, escape, webvtt::timestamp};

use crate::sampling::Sampling;

/// Frames are compared in blocks with a side of so many pixels, which is about the height of small text.
const BLOCK_SIDE: usize = 16;
/// A block has changed if its pixels differ by so many levels on average.
const BLOCK_CHANGE: usize = 12;
/// A new word changes at least so many blocks, and a mouse pointer fewer.
const CHANGED_BLOCKS_MIN: usize = 4;
/// A picture that never stands still is read no more often than this.
const MOVING_INTERVAL_MS: u64 = 5_000;
/// Tesseract finds words in any texture, but is less sure of them. Its confidence goes up to 100.
const CONFIDENCE_MIN: f32 = 80.0;
/// A line is kept only if one of its words has so many letters or digits.
const WORD_CHARS_MIN: usize = 3;
const LINES_MAX: usize = 100;
/// Later words are left out. Search reads no more of a video either.
const WEBVTT_BYTES_MAX: usize = 4 << 20;

/// Follows the frames of [`Sampling::for_text`].
#[derive(Debug)]
pub struct TextPicker {
    sampling: Sampling,
    time_ms: u64,
    previous: Vec<u8>,
    /// The last frame that was picked, and its time.
    picked: Option<(Vec<u8>, u64)>,
}

impl TextPicker {
    #[must_use]
    pub fn new(sampling: Sampling) -> Self {
        Self { sampling, time_ms: 0, previous: Vec::new(), picked: None }
    }

    /// Takes the next frame. If that is to be read, returns the time from which it was shown.
    pub fn push(&mut self, frame: &[u8]) -> Option<u64> {
        let now_ms = self.time_ms;
        self.time_ms += self.sampling.interval_ms();
        let previous = std::mem::replace(&mut self.previous, frame.to_vec());

        let mut start_ms = now_ms;
        if let Some((picked, picked_ms)) = &self.picked {
            if !self.differ(picked, frame) {
                return None;
            }
            if !self.differ(&previous, frame) {
                start_ms -= self.sampling.interval_ms();
            } else if now_ms - picked_ms < MOVING_INTERVAL_MS {
                return None;
            }
        }

        self.picked = Some((frame.to_vec(), now_ms));
        Some(start_ms)
    }

    fn differ(&self, a: &[u8], b: &[u8]) -> bool {
        let width = self.sampling.width as usize;
        let band_bytes = width * BLOCK_SIDE;

        let bands = a.chunks(band_bytes).zip(b.chunks(band_bytes));
        let changed_blocks: usize = bands.map(|(a, b)| changed_blocks_in_band(a, b, width)).sum();
        changed_blocks >= CHANGED_BLOCKS_MIN
    }

    /// The frame as a file that Tesseract reads.
    #[must_use]
    pub fn to_pgm(&self, frame: &[u8]) -> Vec<u8> {
        let Sampling { width, height, .. } = self.sampling;
        [format!("P5 {width} {height} 255\n").as_bytes(), frame].concat()
    }
}

/// Compares the same band of two frames. A band is as wide as the frame and one block high.
fn changed_blocks_in_band(a: &[u8], b: &[u8], width: usize) -> usize {
    let mut changes = vec![0; width.div_ceil(BLOCK_SIDE)];
    for (row_a, row_b) in a.chunks(width).zip(b.chunks(width)) {
        let blocks = row_a.chunks(BLOCK_SIDE).zip(row_b.chunks(BLOCK_SIDE));
        for (change, (pixels_a, pixels_b)) in changes.iter_mut().zip(blocks) {
            let pixels = pixels_a.iter().zip(pixels_b);
            *change += pixels.map(|(a, b)| usize::from(a.abs_diff(*b))).sum::<usize>();
        }
    }

    changes.iter().filter(|change| **change >= BLOCK_CHANGE * BLOCK_SIDE.pow(2)).count()
}

/// The lines of text in Tesseract's output `tsv`, without the words that it is not sure of.
#[must_use]
pub fn lines_in(tsv: &str) -> Vec<String> {
    let mut lines = Vec::<([&str; 3], Vec<&str>)>::new();
    for row in tsv.lines() {
        let fields = Vec::from_iter(row.split('\t'));
        let [_, _, block, paragraph, line, _, _, _, _, _, confidence, word] = fields[..] else {
            continue;
        };
        if word.trim().is_empty() || !confidence.parse().is_ok_and(|it: f32| it >= CONFIDENCE_MIN) {
            continue;
        }

        match lines.last_mut() {
            Some((place, words)) if *place == [block, paragraph, line] => words.push(word.trim()),
            _ => lines.push(([block, paragraph, line], vec![word.trim()])),
        }
    }

    let is_word =
        |word: &&str| word.chars().filter(|it| it.is_alphanumeric()).count() >= WORD_CHARS_MIN;
    lines.retain(|(_, words)| words.iter().any(is_word));
    lines.iter().take(LINES_MAX).map(|(_, words)| words.join(" ")).collect()
}

/// The lines of a video so far. Each is one cue for as long as it stays on the screen.
#[derive(Debug, Default)]
pub struct ScreenText {
    /// The start, the end and the text of each cue.
    cues: Vec<(u64, u64, String)>,
    /// The positions in `cues` of the lines that are still shown.
    shown: BTreeMap<String, usize>,
    bytes: usize,
}

impl ScreenText {
    /// Takes the lines that are shown from this time on.
    pub fn push(&mut self, start_ms: u64, lines: Vec<String>) {
        self.extend_shown_to(start_ms);
        self.shown.retain(|line, _| lines.contains(line));

        for line in lines {
            if !self.shown.contains_key(&line) && self.bytes < WEBVTT_BYTES_MAX {
                self.bytes += cue(0, 0, &line).len();
                self.shown.insert(line.clone(), self.cues.len());
                self.cues.push((start_ms, start_ms, line));
            }
        }
    }

    #[must_use]
    pub fn into_webvtt(mut self, end_ms: u64) -> String {
        self.extend_shown_to(end_ms);
        let cues = self.cues.iter().map(|(start_ms, end_ms, line)| cue(*start_ms, *end_ms, line));
        EMPTY_WEBVTT.to_owned() + &String::from_iter(cues)
    }

    fn extend_shown_to(&mut self, time_ms: u64) {
        for at in self.shown.values() {
            let (start_ms, end_ms, _) = &mut self.cues[*at];
            *end_ms = time_ms.max(*start_ms + 1);
        }
    }
}

fn cue(start_ms: u64, end_ms: u64, line: &str) -> String {
    let [from, to] = [start_ms, end_ms].map(|ms| timestamp(ms * 1_000));
    format!("\n{from} --> {to}\n{}\n", escape(line))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use vs_core::subtitles::webvtt::plain_cues;

    use super::*;

    /// The times that are picked of frames with these shades.
    fn picked(shades: &[u8]) -> Vec<u64> {
        let mut picker = TextPicker::new(Sampling::for_text(64, 64));
        shades.iter().filter_map(|shade| picker.push(&[*shade; 64 * 64])).collect()
    }

    #[test]
    fn a_slide_is_read_once_when_it_stands_still() {
        assert_eq!(picked(&[0, 2, 0, 100, 200, 200, 200, 202]), [0, 4_000]);
    }

    #[test]
    fn a_moving_picture_is_read_every_five_seconds() {
        assert_eq!(picked(&[0, 50, 100, 150, 200, 250, 0, 50, 100, 150, 200]), [0, 5_000, 10_000]);
    }

    #[test]
    fn unsure_words_and_stray_letters_are_left_out() {
        let words =
            [(1, 96, "Fourier"), (1, 31, "~~q"), (1, 90, "2"), (2, 95, "a"), (3, 91, "Sums")];
        let row = |(line, confidence, word)| {
            format!("5\t1\t1\t1\t{line}\t1\t0\t0\t9\t9\t{confidence}.5\t{word}\n")
        };

        assert_eq!(lines_in(&String::from_iter(words.map(row))), ["Fourier 2", "Sums"]);
    }

    #[test]
    fn a_line_that_stays_is_one_cue() {
        let mut text = ScreenText::default();
        text.push(0, vec!["Signals".to_owned()]);
        text.push(4_000, vec!["Signals".to_owned(), "a --> b".to_owned()]);
        text.push(9_000, Vec::new());

        let webvtt = text.into_webvtt(20_000);
        assert!(webvtt.contains("00:00.000 --> 00:00:09.000\nSignals"), "{webvtt}");
        let cues = Vec::from_iter(plain_cues(&webvtt));
        assert_eq!(cues, [(0, "Signals".to_owned()), (4_000_000, "a --> b".to_owned())]);
    }

    proptest! {
        #[test]
        fn any_output_gives_one_cue_for_each_line(words in "(5\t1\t1\t1\t[12]\t1\t0\t0\t9\t9\t99\t[a-c<>&\t\r -]{0,9}\n){0,6}") {
            let lines = lines_in(&words);
            let distinct = std::collections::BTreeSet::from_iter(&lines).len();

            let mut text = ScreenText::default();
            text.push(0, lines.clone());
            prop_assert_eq!(text.into_webvtt(9).matches(" --> ").count(), distinct);
        }
    }
}
