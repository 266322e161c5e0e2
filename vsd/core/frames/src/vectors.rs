//! The vectors of a video's frames, and the moments that fit a query.
//!
//! A query is compared with every vector. An approximate index was rejected: the scan takes a fraction of a second for
//! 1,000 hours, misses nothing, and leaves nothing of a purged video behind.

use serde::{Deserialize, Serialize};

/// The most moments that are listed of one video.
const MOMENTS_MAX: usize = 12;
/// A frame that follows a fitting one is of the same moment, unless it fits better.
const SAME_MOMENT_MS: u64 = 10_000;

/// A direction, with one byte for each dimension.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Vector {
    /// Signed.
    #[serde(with = "serde_bytes")]
    values: Box<[u8]>,
    length: f32,
}

impl Vector {
    /// Reads little-endian `f32`. Returns `None` if they have no direction.
    #[must_use]
    #[expect(clippy::cast_possible_truncation, reason = "it is scaled to the range of a byte")]
    pub fn quantize(floats: &[u8]) -> Option<Self> {
        let floats = Vec::from_iter(floats.as_chunks().0.iter().map(|it| f32::from_le_bytes(*it)));
        let peak = floats.iter().fold(0.0, |peak, value| value.abs().max(peak));
        if !peak.is_normal() || floats.iter().any(|value| value.is_nan()) {
            return None;
        }

        let to_byte = |value: &f32| ((value / peak * 127.0).round() as i8).cast_unsigned();
        let values = Box::from_iter(floats.iter().map(to_byte));
        Some(Self { length: (dot(&values, &values) as f32).sqrt(), values })
    }

    #[must_use]
    pub fn cosine(&self, other: &Self) -> f32 {
        dot(&self.values, &other.values) as f32 / (self.length * other.length)
    }
}

/// The sum wraps, because a check for overflow would keep the compiler from using vector instructions.
fn dot(a: &[u8], b: &[u8]) -> i32 {
    let signed = |byte: &u8| i32::from(byte.cast_signed());
    a.iter().zip(b).fold(0, |sum, (a, b)| sum.wrapping_add(signed(a).wrapping_mul(signed(b))))
}

/// The vectors of one video with their times in milliseconds, in the order of those.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct FrameVectors(pub Vec<(u64, Vector)>);

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SeenMoment {
    pub start_ms: u64,
    pub similarity: f32,
}

impl FrameVectors {
    /// Lists the moments that are at least so similar to a query, the best first.
    #[must_use]
    pub fn moments(&self, query: &Vector, similarity_min: f32) -> Vec<SeenMoment> {
        let mut moments = Vec::<SeenMoment>::new();
        let mut last_fitting_ms = None;
        for (start_ms, vector) in &self.0 {
            let moment = SeenMoment { start_ms: *start_ms, similarity: vector.cosine(query) };
            if moment.similarity < similarity_min {
                last_fitting_ms = None;
                continue;
            }

            let goes_on = last_fitting_ms.is_some_and(|ms| start_ms.abs_diff(ms) <= SAME_MOMENT_MS);
            last_fitting_ms = Some(*start_ms);
            match moments.last_mut() {
                Some(last) if goes_on && moment.similarity > last.similarity => *last = moment,
                Some(_) if goes_on => {}
                _ => moments.push(moment),
            }
        }

        moments.sort_by(|a, b| b.similarity.total_cmp(&a.similarity));
        moments.truncate(MOMENTS_MAX);
        moments
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    fn vector(values: &[f32]) -> Option<Vector> {
        Vector::quantize(&Vec::from_iter(values.iter().flat_map(|value| value.to_le_bytes())))
    }

    /// The starts that are found among frames which lie five seconds apart, and have so much of the query.
    fn starts(shares: &[f32]) -> Vec<u64> {
        let frame = |share: &f32| vector(&[*share, 1.0]).expect("it has a direction");
        let frames = FrameVectors((0..).step_by(5_000).zip(shares.iter().map(frame)).collect());
        let query = vector(&[1.0, 0.0]).expect("it has a direction");
        frames.moments(&query, 0.5).iter().map(|moment| moment.start_ms).collect()
    }

    #[test]
    fn a_run_of_fitting_frames_is_one_moment_at_the_best_of_them() {
        assert_eq!(starts(&[1.0, 2.0, 1.0, 0.0, 3.0]), [20_000, 5_000]);
    }

    #[test]
    fn the_least_bad_frame_is_no_moment() {
        assert_eq!(starts(&[0.1, 0.4, 0.2]), [0; 0]);
    }

    #[test]
    fn a_broken_answer_of_the_model_is_no_vector() {
        for values in [[0.0, 0.0], [1.0, f32::NAN], [1.0, f32::INFINITY]] {
            assert_eq!(vector(&values), None);
        }
    }

    proptest! {
        #[test]
        fn bytes_keep_the_cosine(pairs in vec((-9.0..9.0_f32, -9.0..9.0_f32), 768)) {
            let (a, b): (Vec<_>, Vec<_>) = pairs.into_iter().unzip();
            let dot = |a: &[f32], b: &[f32]| a.iter().zip(b).map(|(a, b)| a * b).sum::<f32>();
            let exact = dot(&a, &b) / (dot(&a, &a) * dot(&b, &b)).sqrt();

            let [a, b] = [a, b].map(|values| vector(&values).expect("it has a direction"));
            prop_assert!((a.cosine(&b) - exact).abs() < 0.002);
        }
    }
}
