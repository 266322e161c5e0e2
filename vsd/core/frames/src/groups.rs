//! Groups the videos that show one recording, and finds the best of each group.
//!
//! Invariants:
//! - Each copy was compared with the best of its group. Groups are not chained, so a part that two videos share does not
//!   make them copies of each other.
//! - A part is never the best of a group that has its whole.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use vs_core::id::AssetId;

/// Videos whose lengths differ by no more than this are equally long. Another frame rate moves the end.
const LENGTH_TOLERANCE_MS: u64 = 250;

/// Two videos of which one lies within the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pair {
    pub assets: [AssetId; 2],
    pub lengths_ms: [u64; 2],
    /// How much later the shorter one begins.
    pub start_ms: u64,
    /// Whether they decode to the same frames.
    pub has_same_frames: bool,
}

/// What makes one of two equally long videos better. The first field that differs decides.
///
/// The size of the file is no criterion, because a conversion is often larger than its source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Quality {
    pub is_intact: bool,
    pub has_audio: bool,
    pub pixels: u32,
    /// Programs that encode a video again drop the name of its camera.
    pub names_camera: bool,
    /// Most of them also drop the date in its tags.
    pub has_date: bool,
    pub has_original: bool,
    /// When the file was last modified. A copy is made after its source, so the older file wins.
    pub modified_ms: Reverse<u64>,
}

/// How a copy relates to the best video of its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Remuxed,
    Encoded,
    Scaled,
    Cut { start_ms: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    pub best: AssetId,
    /// The best first.
    pub copies: Vec<(AssetId, Relation)>,
}

impl Pair {
    /// The one that is a part of the other, unless they are equally long.
    fn part(&self) -> Option<AssetId> {
        let [first_ms, second_ms] = self.lengths_ms;
        let shorter = self.assets[usize::from(second_ms < first_ms)];
        (first_ms.abs_diff(second_ms) > LENGTH_TOLERANCE_MS).then_some(shorter)
    }
}

/// Groups the videos for which `quality_of` gives a quality. The others count as missing.
pub fn group(pairs: &[Pair], quality_of: impl Fn(AssetId) -> Option<Quality>) -> Vec<Group> {
    let mut qualities = BTreeMap::new();
    let mut pairs_of = BTreeMap::<AssetId, Vec<(AssetId, &Pair)>>::new();
    for pair in pairs {
        let [a, b] = pair.assets;
        let Some((of_a, of_b)) = quality_of(a).zip(quality_of(b)) else { continue };
        qualities.extend([(a, of_a), (b, of_b)]);
        pairs_of.entry(a).or_default().push((b, pair));
        pairs_of.entry(b).or_default().push((a, pair));
    }

    // Wholes take their copies first, and of equal videos the one that was uploaded first.
    let is_part = |asset: AssetId| pairs_of[&asset].iter().any(|(_, it)| it.part() == Some(asset));
    let rank = |asset: AssetId| (is_part(asset), Reverse(qualities[&asset]), asset);
    let mut ranked = Vec::from_iter(qualities.keys().copied());
    ranked.sort_by_cached_key(|asset| rank(*asset));

    let mut grouped = BTreeSet::new();
    let mut groups = Vec::new();
    for best in ranked {
        if grouped.contains(&best) {
            continue;
        }

        let mut copies = Vec::new();
        for &(other, pair) in &pairs_of[&best] {
            if pair.part() != Some(best) && grouped.insert(other) {
                copies.push((other, relation(pair, qualities[&best], qualities[&other])));
            }
        }
        if !copies.is_empty() {
            copies.sort_by_cached_key(|(asset, _)| rank(*asset));
            grouped.insert(best);
            groups.push(Group { best, copies });
        }
    }
    groups
}

fn relation(pair: &Pair, best: Quality, copy: Quality) -> Relation {
    if pair.part().is_some() {
        Relation::Cut { start_ms: pair.start_ms }
    } else if copy.pixels != best.pixels {
        Relation::Scaled
    } else if pair.has_same_frames {
        Relation::Remuxed
    } else {
        Relation::Encoded
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    /// Video `n` is `seconds[n]` long, and has `n` pixels.
    fn groups_of(seconds: &[u64], matches: &[[usize; 2]]) -> Vec<Group> {
        let pair = |videos: &[usize; 2]| Pair {
            assets: videos.map(|number| AssetId(number as u64)),
            lengths_ms: videos.map(|number| 1_000 * seconds[number]),
            start_ms: 7,
            has_same_frames: false,
        };
        let quality_of = |asset: AssetId| {
            Some(Quality { pixels: asset.0.try_into().ok()?, ..Quality::default() })
        };
        group(&Vec::from_iter(matches.iter().map(pair)), quality_of)
    }

    #[test]
    fn the_largest_whole_is_the_best_although_a_part_is_larger() {
        let copies =
            vec![(AssetId(0), Relation::Scaled), (AssetId(2), Relation::Cut { start_ms: 7 })];

        let groups = groups_of(&[60, 60, 10], &[[0, 1], [0, 2], [1, 2]]);
        assert_eq!(groups, [Group { best: AssetId(1), copies }]);
    }

    #[test]
    fn an_intro_does_not_join_the_episodes_that_have_it() {
        let groups = groups_of(&[5, 60, 60], &[[0, 1], [0, 2]]);

        let copies = vec![(AssetId(0), Relation::Cut { start_ms: 7 })];
        assert_eq!(groups, [Group { best: AssetId(2), copies }]);
    }

    #[test]
    fn a_file_with_a_date_is_better_and_then_the_older_file() {
        let file = |has_date, modified_ms| Quality {
            has_date,
            modified_ms: Reverse(modified_ms),
            ..Quality::default()
        };

        assert!(file(true, 9) > file(false, 1));
        assert!(file(false, 1) > file(false, 9));
    }

    #[test]
    fn a_hidden_video_is_in_no_group() {
        let assets = [AssetId(1), AssetId(2)];
        let pair = Pair { assets, lengths_ms: [9, 9], start_ms: 0, has_same_frames: true };

        assert_eq!(group(&[pair], |_| Some(Quality::default())).len(), 1);
        assert_eq!(group(&[pair], |asset| (asset.0 == 1).then(Quality::default)), []);
    }

    proptest! {
        #[test]
        fn each_video_is_in_one_group_whose_best_has_all_of_it(
            seconds in vec(1..4_u64, 8),
            mut matches in vec([0..8_usize, 0..8_usize], 0..20),
        ) {
            matches.retain(|[a, b]| a != b);
            let number = |asset: AssetId| usize::try_from(asset.0).expect("it is small");

            let mut seen = BTreeSet::new();
            for Group { best, copies } in groups_of(&seconds, &matches) {
                prop_assert!(seen.insert(best));
                for (copy, _) in copies {
                    let [best, copy_number] = [best, copy].map(number);
                    prop_assert!(seen.insert(copy));
                    prop_assert!(seconds[copy_number] <= seconds[best]);
                    prop_assert!(matches.contains(&[best, copy_number]) || matches.contains(&[copy_number, best]));
                }
            }
        }
    }
}
