//! The fingerprint of a video, and whether two show the same recording.
//!
//! What tells recordings apart is how their pictures change. A hash of single frames was rejected, because it is the same for
//! black openings, for slides of one template and for all takes from one tripod.
//!
//! Invariant: two videos agree only if one lies within the other, they agree all the way, and something moves in them.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::{
    dct_hash::DctHasher,
    sampling::{GRID, Sampling},
};

const CELLS: usize = (GRID * GRID) as usize;
pub const FRAME_MS: u64 = Sampling::FINGERPRINT.interval_ms();
/// A day. The fingerprint of a longer video is not made.
pub const FRAMES_MAX: usize = 24 * 3_600 * 8;
/// A sample is the mean of so many frames, so that it hardly depends on the frame rate.
const SAMPLE_FRAMES: usize = 4;
/// Each stretch of so many samples gets at most one key.
const SAMPLES_PER_KEY: usize = 4;
/// Videos are compared in stretches of at least so many samples.
const WINDOW_SAMPLES: usize = 8;
/// A video lies within another although it sticks out by so many frames, because encoders round the ends.
const OVERHANG_FRAMES_MAX: i64 = 3;

// These are in levels of brightness. In `tests/outside/make-copies.sh`, copies differ by up to 0.4 times their motion, and
// takes from one tripod by at least 1.2 times.
/// A change of the picture that is smaller may be an encoder's noise.
const MOTION_MIN: f32 = 2.0;
const MOTION_NOISE: f32 = 0.7;
const MOTION_TOLERANCE: f32 = 0.42;
const CELL_NOISE: f32 = 5.0;
const CELL_TOLERANCE: f32 = 0.5;
/// A copy may have this much more or less contrast.
const CONTRAST_RATIO_MAX: f32 = 1.4;

type Cells = [u8; CELLS];

/// The perceptual hash of how a picture changes from one sample to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Key {
    pub hash: u64,
    /// The frame at which the first of the two samples begins.
    pub frame: u32,
}

/// The samples of a video that is stored. They do not overlap.
#[derive(Clone, Copy, Debug)]
pub struct Stored<'a> {
    pub samples: &'a [u8],
    pub frames: usize,
}

/// A video that is being added. It has a sample for each frame, and so can be aligned with any stored one.
#[derive(Debug)]
pub struct Fingerprint {
    /// Sample `n` begins with frame `n`.
    samples: Vec<Cells>,
    pub frames: usize,
}

impl Fingerprint {
    /// Takes the frames of [`Sampling::FINGERPRINT`].
    #[must_use]
    pub fn new(frames: &[u8]) -> Self {
        let (frames, _) = frames.as_chunks::<CELLS>();
        let mean = |frames: &[Cells]| {
            std::array::from_fn(|cell| {
                let sum: usize = frames.iter().map(|frame| usize::from(frame[cell])).sum();
                u8::try_from((sum + SAMPLE_FRAMES / 2) / SAMPLE_FRAMES).unwrap_or(u8::MAX)
            })
        };
        Self { samples: frames.windows(SAMPLE_FRAMES).map(mean).collect(), frames: frames.len() }
    }

    /// The bytes of [`Stored::samples`].
    #[must_use]
    pub fn samples_to_store(&self) -> Vec<u8> {
        self.samples.iter().step_by(SAMPLE_FRAMES).flatten().copied().collect()
    }

    /// The keys by which later videos find this one: that of the strongest change in each stretch.
    #[must_use]
    pub fn keys_to_store(&self) -> Vec<Key> {
        let hasher = DctHasher::new();
        let starts = Vec::from_iter(self.change_starts().step_by(SAMPLE_FRAMES));
        let strongest = starts.chunks(SAMPLES_PER_KEY).filter_map(|stretch| {
            stretch.iter().max_by(|a, b| rms(self.change(**a)).total_cmp(&rms(self.change(**b))))
        });
        strongest.filter_map(|frame| self.key(*frame, &hasher)).collect()
    }

    /// The keys to look up: one for each frame at which something moves.
    #[must_use]
    pub fn all_keys(&self) -> Vec<Key> {
        let hasher = DctHasher::new();
        self.change_starts().filter_map(|frame| self.key(frame, &hasher)).collect()
    }

    fn change_starts(&self) -> Range<usize> {
        0..self.samples.len().saturating_sub(SAMPLE_FRAMES)
    }

    fn change(&self, frame: usize) -> [f32; CELLS] {
        let [before, after] = [&self.samples[frame], &self.samples[frame + SAMPLE_FRAMES]];
        std::array::from_fn(|cell| f32::from(after[cell]) - f32::from(before[cell]))
    }

    fn key(&self, frame: usize, hasher: &DctHasher) -> Option<Key> {
        let change = self.change(frame);
        if rms(change) < MOTION_MIN {
            return None;
        }

        let peak = change.iter().fold(0.0, |peak, value| value.abs().max(peak));
        let pixels = change.map(|value| 128.0 + 127.0 * value / peak);
        Some(Key { hash: hasher.hash(pixels), frame: frame.try_into().ok()? })
    }

    /// Whether one of two videos lies within the other, if the stored one begins at frame `offset` of this one.
    #[must_use]
    pub fn nests_with(&self, stored_frames: usize, offset: i64) -> bool {
        let [own, stored] = [self.frames, stored_frames].map(|frames| frames as i64);
        let end_offset = offset + stored - own;

        let contains = offset >= -OVERHANG_FRAMES_MAX && end_offset <= OVERHANG_FRAMES_MAX;
        let is_contained = offset <= OVERHANG_FRAMES_MAX && end_offset >= -OVERHANG_FRAMES_MAX;
        contains || is_contained
    }

    /// Returns the frame of this video at which a stored one begins, if they agree there. It is near one of `guesses`.
    #[must_use]
    pub fn align(&self, stored: Stored<'_>, guesses: &[i64]) -> Option<i64> {
        let offsets = guesses.iter().flat_map(|guess| guess - 2..=guess + 2);
        let fitting = offsets.filter(|offset| self.nests_with(stored.frames, *offset));
        let agreeing = fitting.filter_map(|offset| Some((self.error(stored, offset)?, offset)));
        agreeing.min_by(|(a, _), (b, _)| a.total_cmp(b)).map(|(_, offset)| offset)
    }

    /// How much two videos differ where they overlap, or `None` if they do not agree.
    fn error(&self, stored: Stored<'_>, offset: i64) -> Option<f32> {
        let own_at = |frame: i64| self.samples.get(usize::try_from(frame).ok()?);
        let frames = (offset..).step_by(SAMPLE_FRAMES);
        let pairs = frames.zip(stored.samples.as_chunks().0);
        let pairs = Vec::from_iter(pairs.filter_map(|(frame, it)| Some([own_at(frame)?, it])));

        let count = (pairs.len() / WINDOW_SAMPLES).max(1);
        let mut has_motion = false;
        let mut error = 0.0;
        for nth in 0..count {
            let window =
                Window::of(&pairs[nth * pairs.len() / count..(nth + 1) * pairs.len() / count]);
            if !window.agrees() {
                return None;
            }
            has_motion |= window.motion >= MOTION_MIN;
            error += window.motion_error;
        }
        has_motion.then_some(error / count as f32)
    }
}

/// What a few seconds of two videos have in common. A window without samples has only NaN, and does not agree.
struct Window {
    /// How much the samples differ from the mean picture of their video.
    motion: f32,
    /// How much that differs between the videos.
    motion_error: f32,
    /// The largest difference between the cells of the two mean pictures.
    cell_error: f32,
}

impl Window {
    fn of(pairs: &[[&Cells; 2]]) -> Self {
        let values = |video: usize| pairs.iter().flat_map(move |it| it[video].map(f32::from));
        let brightness = [0, 1].map(|video| mean(values(video)));
        let contrast = [0, 1].map(|video| rms(values(video).map(|it| it - brightness[video])));

        // The second video gets the brightness and the contrast of the first.
        let ratio = (contrast[0] + 1.0) / (contrast[1] + 1.0);
        let gain = [1.0, ratio.clamp(1.0 / CONTRAST_RATIO_MAX, CONTRAST_RATIO_MAX)];
        let level = |pair: &[&Cells; 2], video: usize, cell: usize| {
            (f32::from(pair[video][cell]) - brightness[video]) * gain[video]
        };

        let mut motions = Vec::with_capacity(pairs.len() * CELLS);
        let mut cell_error = 0.0_f32;
        for cell in 0..CELLS {
            let still = [0, 1].map(|video| mean(pairs.iter().map(|it| level(it, video, cell))));
            cell_error = cell_error.max((still[0] - still[1]).abs());
            motions.extend(
                pairs.iter().map(|it| [0, 1].map(|video| level(it, video, cell) - still[video])),
            );
        }

        Self {
            motion: rms(motions.iter().flatten().copied()),
            motion_error: rms(motions.iter().map(|[a, b]| a - b)),
            cell_error,
        }
    }

    fn agrees(&self) -> bool {
        self.motion_error <= MOTION_NOISE + MOTION_TOLERANCE * self.motion
            && self.cell_error <= CELL_NOISE + CELL_TOLERANCE * self.motion
    }
}

fn mean(values: impl IntoIterator<Item = f32>) -> f32 {
    let (sum, count) =
        values.into_iter().fold((0.0, 0.0), |(sum, count), it| (sum + it, count + 1.0));
    sum / count
}

fn rms(values: impl IntoIterator<Item = f32>) -> f32 {
    mean(values.into_iter().map(|value| value * value)).sqrt()
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;
    use crate::testing::{noisy, still, take};

    fn align(new: &[u8], old: &[u8], guess: i64) -> Option<i64> {
        let old = Fingerprint::new(old);
        let stored = Stored { samples: &old.samples_to_store(), frames: old.frames };
        Fingerprint::new(new).align(stored, &[guess])
    }

    #[test]
    fn a_noisy_part_agrees_with_its_whole_in_both_directions() {
        let part = noisy(&take(1, 21..70));

        assert_eq!(align(&take(1, 0..100), &part, 20), Some(21));
        assert_eq!(align(&part, &take(1, 0..100), -22), Some(-21));
    }

    #[test]
    fn two_takes_from_one_tripod_do_not_agree() {
        assert_eq!(align(&take(1, 0..100), &take(2, 0..100), 0), None);
    }

    #[test]
    fn a_shared_opening_is_not_enough() {
        for opening in [take(1, 0..200), still(0, 200)] {
            let [a, b] = [2, 3].map(|seed| [opening.clone(), take(seed, 0..16)].concat());
            assert_eq!(align(&a, &b, 0), None);
        }
    }

    #[test]
    fn videos_that_only_overlap_do_not_agree() {
        assert_eq!(align(&take(1, 0..100), &take(1, 10..110), 10), None);
    }

    #[test]
    fn a_picture_that_stands_still_has_no_keys_and_agrees_with_nothing() {
        assert_eq!(Fingerprint::new(&still(200, 100)).all_keys(), []);
        assert_eq!(align(&still(200, 100), &still(200, 100), 0), None);
    }

    proptest! {
        #[test]
        fn any_stored_bytes_give_an_offset_near_the_guess_or_none(
            samples in vec(any::<u8>(), 0..600),
            frames in 0..40_usize,
            guess in -50..50_i64,
        ) {
            let offset = Fingerprint::new(&take(1, 0..12)).align(Stored { samples: &samples, frames }, &[guess]);
            prop_assert!(offset.is_none_or(|offset| offset.abs_diff(guess) <= 2));
        }
    }
}
