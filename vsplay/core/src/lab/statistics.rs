//! Compares paired runs.

use crate::random::Random;

const RESAMPLES: usize = 1000;

/// A figure with its 95 % confidence interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    pub value: f64,
    pub interval: [f64; 2],
}

/// The sum of the first numbers over that of the second, with a bootstrap over the pairs. None if
/// the second are all 0.
#[must_use]
pub fn ratio(pairs: &[(f64, f64)]) -> Option<Estimate> {
    let mut random = Random::new(0);
    let mut resampled: Vec<f64> = (0..RESAMPLES)
        .filter_map(|_| ratio_of_sums((0..pairs.len()).map(|_| pairs[random.below(pairs.len())])))
        .collect();
    resampled.sort_by(f64::total_cmp);

    // The interval leaves out 2.5 % at either end.
    let tail = resampled.len() / 40;
    Some(Estimate {
        value: ratio_of_sums(pairs.iter().copied())?,
        interval: [*resampled.get(tail)?, *resampled.iter().nth_back(tail)?],
    })
}

fn ratio_of_sums(pairs: impl Iterator<Item = (f64, f64)>) -> Option<f64> {
    let mut above = 0.0;
    let mut below = 0.0;
    for (first, second) in pairs {
        above += first;
        below += second;
    }
    (below > 0.0).then(|| above / below)
}
