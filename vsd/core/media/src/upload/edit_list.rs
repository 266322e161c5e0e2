//! Applies the edit list of an MP4 or MOV with filters, for a stream that has several configurations.
//!
//! ffmpeg finds the configuration of a packet by counting the packets that it has read. Once an edit list skips or repeats
//! any, it decodes with the wrong one. So it is told to ignore the list of such a stream.

use std::ops::Range;

use vs_core::media::boxes::{boxes, find, u32_at};

use super::time_filters::escaped;
use crate::frames::mp4::ONE;

/// A filter is one argument of ffmpeg, and Linux limits those to 128 KiB.
const EDITS_MAX: usize = 500;
/// Rounding to the timescale of the movie can make an edit reach this far into the next.
const OVERLAP_US_MAX: i64 = 10_000;
/// Keeps a frame that lies exactly on the border of an edit from being rounded across it.
const BORDER_US: i64 = 2;

/// One entry of an `elst` box.
#[derive(Clone, Copy, Debug)]
pub(super) struct ListedEdit {
    /// In ticks of the movie.
    duration: u64,
    /// In ticks of the track. An empty edit has none, and only delays the later ones.
    pub(super) start: Option<u64>,
    is_at_normal_speed: bool,
}

/// Returns the edits of a track, or `None` if its `elst` is damaged.
pub(super) fn listed_edits(trak: &[u8]) -> Option<Vec<ListedEdit>> {
    let Some(elst) = find(trak, b"edts").and_then(|edts| find(edts, b"elst")) else {
        return Some(Vec::new());
    };

    let time_bytes = if elst.first()? == &1 { 8 } else { 4 };
    let number = |bytes: &[u8]| bytes.iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte));
    let read = |entry: &[u8]| {
        let (duration, rest) = entry.split_at(time_bytes);
        let (start, rate) = rest.split_at(time_bytes);
        let is_empty = start.iter().all(|byte| *byte == 0xff);
        ListedEdit {
            duration: number(duration),
            start: (!is_empty).then(|| number(start)),
            is_at_normal_speed: number(rate) == u64::from(ONE),
        }
    };
    Some(elst.get(8..)?.chunks_exact(2 * time_bytes + 4).map(read).collect())
}

/// Counts the configurations of a track.
pub(super) fn count_sample_entries(trak: &[u8]) -> Option<usize> {
    let path = [b"mdia", b"minf", b"stbl", b"stsd"];
    let stsd = path.into_iter().try_fold(trak, |parent, kind| find(parent, kind))?;
    Some(u32_at(stsd, 4)? as usize)
}

/// A stretch of a track that is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Edit {
    track_us: Range<i64>,
    shown_at_us: i64,
}

/// The stretches of a track that are shown. There is at least one, and they are in the order of the track.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EditList(Vec<Edit>);

impl EditList {
    /// Returns the edits of a stream that has several configurations. Filters cannot repeat or reorder frames, so such
    /// edits give `None`, and are left to ffmpeg.
    pub(crate) fn of_joined(moov: &[u8], stream: usize) -> Option<Self> {
        let traks = boxes(moov).filter(|(kind, _)| kind == b"trak").map(|(_, trak)| trak);
        let traks = Vec::from_iter(traks);
        let trak = traks.get(stream).filter(|trak| count_sample_entries(trak) > Some(1))?;

        // ffmpeg lets the other tracks begin where the first of them does.
        let movie_timescale = timescale(find(moov, b"mvhd")?)?;
        let origin_us = traks.iter().map(|trak| delay_us(trak, movie_timescale)).min()?;
        let track_timescale = timescale(find(find(trak, b"mdia")?, b"mdhd")?)?;

        let mut edits = Vec::new();
        let mut shown_at_us = -origin_us;
        for listed in listed_edits(trak)? {
            let duration_us = to_us(listed.duration, movie_timescale)?;
            if let Some(start) = listed.start {
                if duration_us == 0 || !listed.is_at_normal_speed {
                    return None;
                }
                let start_us = to_us(start, track_timescale)?;
                let track_us = start_us..start_us.checked_add(duration_us)?;
                edits.push(Edit { track_us, shown_at_us });
            }
            shown_at_us = shown_at_us.checked_add(duration_us)?;
        }

        let is_in_order = edits.is_sorted_by(|a, b| {
            a.track_us.start < b.track_us.start
                && a.track_us.end - OVERLAP_US_MAX <= b.track_us.start
        });
        (is_in_order && (1..=EDITS_MAX).contains(&edits.len())).then_some(Self(edits))
    }

    /// The filters that drop the hidden frames, and move the others to their times. `prefix` is `a` for audio.
    pub(super) fn filters(&self, prefix: &str) -> String {
        let is_shown = by_edit(&self.0, "t", &|edit| {
            format!("between(t,{},{})", border(edit.track_us.start), border(edit.track_us.end))
        });
        let shift = by_edit(&self.0, "T", &|edit| {
            seconds(edit.shown_at_us.saturating_sub(edit.track_us.start)).to_string()
        });

        let time = format!("round(PTS+({shift})/TB)");
        format!("{prefix}select={},{prefix}setpts={}", escaped(&is_shown), escaped(&time))
    }
}

/// An expression of ffmpeg that is `value` of the last edit which starts before `time`. It is a binary search, because
/// ffmpeg limits the depth of expressions.
fn by_edit(edits: &[Edit], time: &str, value: &impl Fn(&Edit) -> String) -> String {
    if let [edit] = edits {
        return value(edit);
    }

    let (earlier, later) = edits.split_at(edits.len() / 2);
    let border = border(later[0].track_us.start);
    let [earlier, later] = [earlier, later].map(|half| by_edit(half, time, value));
    format!("if(lt({time},{border}),{earlier},{later})")
}

fn border(time_us: i64) -> f64 {
    seconds(time_us - BORDER_US)
}

fn seconds(us: i64) -> f64 {
    us as f64 / 1e6
}

/// How long after the start of the movie a track begins.
fn delay_us(trak: &[u8], movie_timescale: u32) -> i64 {
    let first = listed_edits(trak).and_then(|edits| edits.first().copied());
    let empty = first.filter(|edit| edit.start.is_none());
    empty.and_then(|edit| to_us(edit.duration, movie_timescale)).unwrap_or(0)
}

/// The ticks per second in an `mvhd` or `mdhd`.
fn timescale(header: &[u8]) -> Option<u32> {
    u32_at(header, if header.first()? == &1 { 20 } else { 12 })
}

fn to_us(ticks: u64, timescale: u32) -> Option<i64> {
    i64::try_from(ticks).ok()?.checked_mul(1_000_000)?.checked_div(timescale.into())
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};
    use vs_core::media::sample_mp4::boxed;

    use super::*;

    /// The content of a `moov` whose one track has two configurations, and edits with these starts and lengths in ms.
    fn moov(edits: &[(i32, i32)]) -> Vec<u8> {
        let words = |words: &[i32]| Vec::from_iter(words.iter().flat_map(|it| it.to_be_bytes()));
        let header = words(&[0, 0, 0, 1_000]);
        let entries = edits.iter().flat_map(|(start, length)| [*length, *start, 0x1_0000]);
        let elst = boxed(b"elst", &words(&Vec::from_iter([0, 0].into_iter().chain(entries))));

        let path = [b"stsd", b"stbl", b"minf"];
        let minf = path.into_iter().fold(words(&[0, 2]), |content, kind| boxed(kind, &content));
        let mdia = boxed(b"mdia", &[boxed(b"mdhd", &header), minf].concat());
        [boxed(b"mvhd", &header), boxed(b"trak", &[boxed(b"edts", &elst), mdia].concat())].concat()
    }

    #[test]
    fn each_edit_is_shown_behind_the_one_before() {
        let list =
            EditList::of_joined(&moov(&[(-1, 40), (100, 900), (-1, 500), (3_000, 1_000)]), 0);

        let expected = [
            Edit { track_us: 100_000..1_000_000, shown_at_us: 0 },
            Edit { track_us: 3_000_000..4_000_000, shown_at_us: 1_400_000 },
        ];
        assert_eq!(list, Some(EditList(expected.into())));
    }

    #[test]
    fn edits_that_repeat_or_reorder_are_left_to_ffmpeg() {
        assert_eq!(EditList::of_joined(&moov(&[(0, 2_000), (1_000, 2_000)]), 0), None);
        assert_eq!(EditList::of_joined(&moov(&[(3_000, 1_000), (0, 1_000)]), 0), None);
        assert_eq!(EditList::of_joined(&moov(&[]), 0), None);
    }

    proptest! {
        #[test]
        fn any_index_gives_filters_that_are_one_argument(at in 0..130_usize, noise in vec(any::<u8>(), 1..16)) {
            let mut moov = moov(&[(0, 900), (2_000, 900), (4_000, 900)]);
            moov.iter_mut().skip(at).zip(noise).for_each(|(byte, noise)| *byte = noise);

            let filters = EditList::of_joined(&moov, 0).map(|list| list.filters(""));
            prop_assert!(filters.is_none_or(|filters| !filters.contains(char::is_whitespace)));
        }
    }
}
