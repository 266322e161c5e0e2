//! Frames of [`Sampling::FINGERPRINT`](crate::sampling::Sampling::FINGERPRINT) for tests.

use std::ops::Range;

use crate::sampling::GRID;

/// These frames of a take from a tripod. All takes have one background, and the seed says where a figure walks.
pub(crate) fn take(seed: u32, frames: Range<u32>) -> Vec<u8> {
    let frame = |number: u32| {
        let time = f64::from(number) / 8.0;
        let wander = |speed: f64| {
            let phase = f64::from(seed) * speed * 7.0;
            5.5 + 3.0 * (time * speed + phase).sin()
                + 2.0 * (time * speed * 0.37 + 2.3 * phase).cos()
        };
        let [x, y] = [wander(1.3), wander(0.9)];

        (0..GRID * GRID).map(move |cell| {
            let distance = (f64::from(cell % GRID) - x).hypot(f64::from(cell / GRID) - y);
            let background = f64::from(cell * 37 % 90);
            #[expect(clippy::cast_possible_truncation, reason = "it is below 256")]
            let level = (background + 120.0 * (-distance * distance / 4.0).exp()) as u8;
            level
        })
    };
    frames.flat_map(frame).collect()
}

pub(crate) fn still(level: u8, frames: u32) -> Vec<u8> {
    vec![level; (GRID * GRID * frames) as usize]
}

/// The frames as another encoder might deliver them.
pub(crate) fn noisy(frames: &[u8]) -> Vec<u8> {
    frames
        .iter()
        .zip([3, 4, 4, 3, 5, 4, 3].iter().cycle())
        .map(|(level, noise)| level + noise)
        .collect()
}
