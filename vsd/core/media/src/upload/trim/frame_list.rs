//! Finds the cut in ffmpeg's list of the frames of a stream (its format `framecrc`).
//!
//! Frames are counted in the order of decoding, from 0.

use std::ops::Range;

use vs_core::text::counted;

use crate::upload::lines::Lines;

/// The flags of a packet in ffmpeg. A line without any is a keyframe.
const KEY_FLAG: u32 = 1;
const DISCARD_FLAG: u32 = 4;

/// Which frames of a stream are played.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cut {
    /// From the first visible keyframe to the first hidden frame after it.
    pub(super) copied: Range<usize>,
    /// How many frames follow that keyframe, but are shown before it. They are not copied.
    pub(super) leading: usize,
    /// How many visible frames are shown before that keyframe.
    pub(crate) opening: usize,
    /// How many of the last visible frames are decoded after a hidden one, and left out with it.
    lost: usize,
    frames: usize,
}

impl Cut {
    /// Whether a plain copy has the same frames.
    pub(crate) fn keeps_all(&self) -> bool {
        self.copied == (0..self.frames) && self.leading == 0
    }

    /// What is said of its stream, unless all its visible frames are copied.
    pub(crate) fn note(&self) -> Option<String> {
        let opening = format!("the first {} after the cut", counted(self.opening, "frame"));
        let lost =
            format!("the last {}, dropped with the trimmed part", counted(self.lost, "frame"));
        match (self.opening, self.lost) {
            (0, 0) => None,
            (_, 0) => Some(format!("copied, except for {opening}")),
            (0, _) => Some(format!("copied, except for {lost}")),
            _ => Some(format!("copied, except for {opening} and {lost}")),
        }
    }
}

/// Why the stream has to be transcoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CutError {
    #[error("cannot parse the frame list from ffmpeg")]
    Unreadable,
    #[error("no keyframe after the cut")]
    NoKeyframe,
    #[error("an edit list hides frames in the middle")]
    HiddenInside,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct ListedFrame {
    time: i64,
    is_key: bool,
    pub(crate) is_hidden: bool,
}

impl ListedFrame {
    /// Reads `stream, dts, pts, duration, size, checksum[, F=0xFLAGS]…`.
    pub(crate) fn parse(line: &str) -> Option<Self> {
        let mut fields = line.split(',').map(str::trim);
        let time = fields.nth(2)?.parse().ok()?;
        let flags = match fields.find_map(|field| field.strip_prefix("F=0x")) {
            Some(digits) => u32::from_str_radix(digits, 16).ok()?,
            None => KEY_FLAG,
        };
        Some(Self { time, is_key: flags & KEY_FLAG != 0, is_hidden: flags & DISCARD_FLAG != 0 })
    }
}

/// Goes through the list once, in any slices, and keeps none of it.
#[derive(Debug, Default)]
pub struct CutFinder {
    lines: Lines,
    frames: usize,
    /// The number and the time of the first visible keyframe.
    join: Option<(usize, i64)>,
    /// The times of the frames that are shown before it.
    last_hidden_time: Option<i64>,
    first_visible_time: Option<i64>,
    opening: usize,
    leading: usize,
    /// The number of the first hidden frame after it, and the earliest time of such a frame.
    end: Option<usize>,
    end_time: Option<i64>,
    /// The visible frames that follow that one, and their latest time.
    lost: usize,
    last_lost_time: Option<i64>,
}

impl CutFinder {
    /// # Errors
    /// When a line describes no frame.
    pub fn push(&mut self, bytes: &[u8]) -> Result<(), CutError> {
        for line in self.lines.push(bytes).ok_or(CutError::Unreadable)? {
            if !line.starts_with('#') {
                self.add(ListedFrame::parse(&line).ok_or(CutError::Unreadable)?);
            }
        }
        Ok(())
    }

    /// # Errors
    /// Unless the visible frames are one run, with a keyframe in it.
    pub fn finish(self) -> Result<Cut, CutError> {
        let (join, _) = self.join.ok_or(CutError::NoKeyframe)?;
        let overlap = |earlier: Option<i64>, later: Option<i64>| {
            earlier.zip(later).is_some_and(|(earlier, later)| earlier >= later)
        };
        if overlap(self.last_hidden_time, self.first_visible_time)
            || overlap(self.last_lost_time, self.end_time)
        {
            return Err(CutError::HiddenInside);
        }

        Ok(Cut {
            copied: join..self.end.unwrap_or(self.frames),
            leading: self.leading,
            // Nothing can decode frames that lead the very first keyframe.
            opening: if join == 0 { 0 } else { self.opening },
            lost: self.lost,
            frames: self.frames,
        })
    }

    fn add(&mut self, frame: ListedFrame) {
        match self.join {
            None if frame.is_key && !frame.is_hidden => self.join = Some((self.frames, frame.time)),
            None => self.add_earlier(frame),
            Some((join, time)) if frame.time < time && self.frames == join + 1 + self.leading => {
                self.leading += 1;
                self.add_earlier(frame);
            }
            Some(_) if frame.is_hidden => {
                self.end = self.end.or(Some(self.frames));
                self.end_time = Some(self.end_time.map_or(frame.time, |it| it.min(frame.time)));
            }
            Some(_) if self.end.is_some() => {
                self.lost += 1;
                self.last_lost_time = self.last_lost_time.max(Some(frame.time));
            }
            Some(_) => {}
        }
        self.frames += 1;
    }

    /// Counts a frame that is shown before the first visible keyframe.
    fn add_earlier(&mut self, ListedFrame { time, is_hidden, .. }: ListedFrame) {
        if is_hidden {
            self.last_hidden_time = self.last_hidden_time.max(Some(time));
        } else {
            self.first_visible_time = Some(self.first_visible_time.map_or(time, |it| it.min(time)));
            self.opening += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    /// Each word is a frame: its time, with `K` if it is a keyframe and `-` if it is hidden.
    fn cut_of(frames: &str) -> Result<(Range<usize>, usize, usize), CutError> {
        let line = |word: &str| {
            let flags =
                u32::from(word.contains('K')) + DISCARD_FLAG * u32::from(word.contains('-'));
            let flags = if flags == KEY_FLAG { String::new() } else { format!(", F={flags:#x}") };
            format!("0,  0,  {},  1,  9, 0x0{flags}\n", word.trim_matches(['K', '-']))
        };
        let list = "#tb 0: 1/25\n".to_owned() + &String::from_iter(frames.split(' ').map(line));

        let mut finder = CutFinder::default();
        list.as_bytes().chunks(7).try_for_each(|slice| finder.push(slice))?;
        finder.finish().map(|cut| (cut.copied, cut.leading, cut.opening))
    }

    #[test]
    fn the_copy_goes_from_the_first_visible_keyframe_to_the_first_hidden_frame() {
        assert_eq!(cut_of("0K 2 1 3K 4"), Ok((0..5, 0, 0)));
        assert_eq!(cut_of("0K- 3 1- 2 4K 5"), Ok((4..6, 0, 2)));
        assert_eq!(cut_of("0K- 1- 2K 3"), Ok((2..4, 0, 0)));
        assert_eq!(cut_of("0K 1 4- 2 3- 5K-"), Ok((0..2, 0, 0)));
        assert_eq!(cut_of("0K 12- 1 2 3 4 5 6 7 8 9 10 11-"), Ok((0..1, 0, 0)));
    }

    #[test]
    fn frames_that_lead_the_keyframe_belong_to_the_opening() {
        assert_eq!(cut_of("0K- 1 4K 2 3 6 5"), Ok((2..7, 2, 3)));
        assert_eq!(cut_of("0K- 3K 1- 2 4"), Ok((1..5, 2, 1)));
        assert_eq!(cut_of("2K 0 1 3"), Ok((0..4, 2, 0)));
    }

    #[test]
    fn a_stream_that_is_not_one_visible_run_with_a_keyframe_has_no_cut() {
        assert_eq!(cut_of("0K- 1 2"), Err(CutError::NoKeyframe));
        assert_eq!(cut_of("0K- 1 2- 3 4K"), Err(CutError::HiddenInside));
        assert_eq!(cut_of("0K 1K- 1 2"), Err(CutError::HiddenInside));
        assert_eq!(cut_of("0K x"), Err(CutError::Unreadable));
    }

    proptest! {
        #[test]
        fn any_list_gives_an_error_or_a_cut_within_its_frames(
            lines in vec("[0-9,#]{0,3},0,-?[0-9]{0,20}(, F=0x[0145x])?\n?", 0..20),
        ) {
            let mut finder = CutFinder::default();
            if finder.push(lines.concat().as_bytes()).is_ok() && let Ok(cut) = finder.finish() {
                prop_assert!(cut.copied.start + cut.leading < cut.copied.end);
                prop_assert!(cut.copied.end <= cut.frames);
            }
        }
    }
}
