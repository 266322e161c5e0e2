//! Picks the frames that get a vector: one of each shot, and at least one in ten seconds.

use crate::sampling::Sampling;

/// Frames are compared as this many cells in each direction.
const GRID: usize = 8;
const CHANNELS: usize = 3;
const INTERVAL_MS_MAX: u64 = 10_000;
/// A picture that keeps changing, as in a pan, gets a frame no more often than this.
const MOVING_INTERVAL_MS: u64 = 3_000;
/// By how many levels the cells of two pictures differ on average if they are of different shots.
const SHOT_CHANGE: u32 = 24;
/// A picture whose pixels all lie within so many levels shows nothing.
const BLANK_RANGE: u8 = 16;

type Colours = [u8; GRID * GRID * CHANNELS];

/// Follows the frames of [`Sampling::for_model`].
#[derive(Debug)]
pub struct ShotPicker {
    sampling: Sampling,
    time_ms: u64,
    previous: Option<Colours>,
    /// The last frame that was picked, and its time.
    picked: Option<(Colours, u64)>,
    /// When the picture began to differ from that frame.
    changed_ms: Option<u64>,
}

impl ShotPicker {
    #[must_use]
    pub fn new(sampling: Sampling) -> Self {
        Self { sampling, time_ms: 0, previous: None, picked: None, changed_ms: None }
    }

    /// Takes the next frame. If that is picked, returns the time of the moment that it stands for.
    pub fn push(&mut self, frame: &[u8]) -> Option<u64> {
        let now_ms = self.time_ms;
        self.time_ms += self.sampling.interval_ms();

        let colours = colours_of(frame, self.sampling.width as usize);
        let previous = self.previous.replace(colours);
        if is_blank(frame) {
            self.changed_ms = None;
            return None;
        }

        if let Some((picked, picked_ms)) = &self.picked {
            let has_changed = difference(picked, &colours) >= SHOT_CHANGE;
            self.changed_ms = if has_changed { self.changed_ms.or(Some(now_ms)) } else { None };

            // The frames of a fade or a quick pan show little, so a new shot has to hold for two frames.
            let is_steady = previous.is_some_and(|it| difference(&it, &colours) < SHOT_CHANGE);
            let age_ms = now_ms - picked_ms;
            let is_new_shot = has_changed && (is_steady || age_ms >= MOVING_INTERVAL_MS);
            if !is_new_shot && age_ms < INTERVAL_MS_MAX {
                return None;
            }
        }

        self.picked = Some((colours, now_ms));
        Some(self.changed_ms.take().unwrap_or(now_ms))
    }
}

/// The mean colour of each cell of a square frame.
fn colours_of(frame: &[u8], side: usize) -> Colours {
    let mut sums = [(0, 0); GRID * GRID * CHANNELS];
    for (y, row) in frame.chunks_exact(side * CHANNELS).enumerate() {
        for (x, pixel) in row.as_chunks::<CHANNELS>().0.iter().enumerate() {
            let cell = (y * GRID / side * GRID + x * GRID / side) * CHANNELS;
            for ((sum, count), level) in sums[cell..].iter_mut().zip(pixel) {
                *sum += u32::from(*level);
                *count += 1;
            }
        }
    }
    sums.map(|(sum, count)| u8::try_from(sum / u32::max(count, 1)).unwrap_or(u8::MAX))
}

fn difference(a: &Colours, b: &Colours) -> u32 {
    let sum: u32 = a.iter().zip(b).map(|(a, b)| u32::from(a.abs_diff(*b))).sum();
    sum / u32::try_from(a.len()).unwrap_or(u32::MAX)
}

fn is_blank(frame: &[u8]) -> bool {
    frame.iter().all(|level| level.abs_diff(frame[0]) <= BLANK_RANGE)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The times that are picked of frames with so much red.
    fn picked(reds: impl IntoIterator<Item = u8>) -> Vec<u64> {
        let mut picker = ShotPicker::new(Sampling::for_model(16));
        reds.into_iter().filter_map(|red| picker.push(&[red, 0, 0].repeat(16 * 16))).collect()
    }

    #[test]
    fn each_shot_is_picked_with_the_time_at_which_it_begins() {
        assert_eq!(picked([50, 50, 55, 250, 250, 250, 50, 50]), [0, 1_500, 3_000]);
    }

    #[test]
    fn a_long_shot_is_picked_every_ten_seconds() {
        assert_eq!(picked([90; 45]), [0, 10_000, 20_000]);
    }

    #[test]
    fn black_frames_and_flashes_are_not_picked() {
        assert_eq!(picked([0, 0, 50, 50, 250, 50, 50]), [1_000]);
    }

    #[test]
    fn one_star_in_the_night_is_picked() {
        let mut frame = vec![0; 224 * 224 * CHANNELS];
        frame[9_000..9_003].fill(200);
        assert_eq!(ShotPicker::new(Sampling::for_model(224)).push(&frame), Some(0));
    }

    #[test]
    fn a_picture_that_never_holds_is_picked_every_three_seconds() {
        assert_eq!(picked([20, 130, 240, 130].repeat(4)).len(), 3);
    }
}
