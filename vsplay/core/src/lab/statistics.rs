//! Compares paired runs.

use crate::random::Random;

const RESAMPLES: usize = 1000;

/// A figure with its 95 % confidence interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    pub value: f64,
    pub interval: [f64; 2],
}

/// The sum of the first numbers over that of the second, with a bootstrap over the pairs. None if the second are all 0.
#[must_use]
pub fn ratio(pairs: &[(f64, f64)]) -> Option<Estimate> {
    let of = |pick: &mut dyn FnMut(usize) -> usize| {
        let (above, below) = (0..pairs.len())
            .map(|at| pairs[pick(at)])
            .fold((0.0, 0.0), |sum, pair| (sum.0 + pair.0, sum.1 + pair.1));
        (below > 0.0).then(|| above / below)
    };
    let mut random = Random(0);
    let mut resampled: Vec<f64> =
        (0..RESAMPLES).filter_map(|_| of(&mut |_| random.below(pairs.len()))).collect();
    resampled.sort_by(f64::total_cmp);
    let tail = resampled.len() / 40;
    Some(Estimate {
        value: of(&mut |at| at)?,
        interval: [*resampled.get(tail)?, *resampled.iter().nth_back(tail)?],
    })
}
