//! What makes fragmented MP4 a file that players can seek in.
//!
//! Without an index, players read a whole file before they start. With one, ffmpeg, and so Chromium,
//! skips every `moof` that it does not list. So each track has an index, and the many fragments of an
//! entry become a single one.

use std::collections::BTreeMap;

use vs_core::media::boxes::{boxes, find, u32_at};

use super::mp4::{BOX_HEADER_BYTES, RUN_FORMAT, VIDEO_TRACK, boxed, table, to_ticks, word, words};

/// An index counts its entries in 16 bits.
pub(crate) const INDEX_ENTRIES_MAX: usize = u16::MAX as usize;

/// When each fragment of the file ends in one track.
#[derive(Debug)]
pub(crate) struct Timeline {
    pub(crate) timescale: u32,
    pub(crate) ends_us: Vec<u64>,
}

/// A `sidx` for each track, with the video first. Each fragment begins with a keyframe.
pub(crate) fn seek_index(tracks: &[Timeline], fragment_bytes: &[u64]) -> Vec<u8> {
    const STARTS_WITH_KEY: u32 = 0x9000_0000;

    let mut index = Vec::new();
    for (at, Timeline { timescale, ends_us }) in tracks.iter().enumerate().rev() {
        // The first fragment comes after the indexes of the later tracks.
        let first_offset = word(index.len());
        let id = VIDEO_TRACK + word(at);
        let mut fields = vec![0, id, *timescale, 0, first_offset, word(fragment_bytes.len())];

        let mut start = 0;
        for (&bytes, &end_us) in fragment_bytes.iter().zip(ends_us) {
            let end = to_ticks(end_us, *timescale);
            fields.extend([word(bytes), word(end.saturating_sub(start)), STARTS_WITH_KEY]);
            start = end;
        }
        index = [table(b"sidx", &fields), index].concat();
    }
    index
}

/// The length of the index of one track.
pub(crate) fn index_bytes(fragments: usize) -> usize {
    const HEAD_BYTES: usize = 24;
    const ENTRY_BYTES: usize = 12;

    BOX_HEADER_BYTES + HEAD_BYTES + fragments * ENTRY_BYTES
}

/// The samples of one track, from fragments that follow each other without a gap.
struct Run<'a> {
    /// The contents of `tfhd` and `tfdt` in the first fragment.
    header: &'a [u8],
    start: &'a [u8],
    samples: u32,
    rows: Vec<&'a [u8]>,
    data: Vec<&'a [u8]>,
}

/// One fragment with all samples of these. It is padded to their length, so that the size of a file and
/// the places in it are known without reading it. `None` unless [`super::mp4`] has written them.
pub(crate) fn merge_fragments(fragments: &[u8]) -> Option<Vec<u8>> {
    let sequence_number = boxed(b"mfhd", &[find(find(fragments, b"moof")?, b"mfhd")?]);
    let runs = runs_by_track(fragments)?;

    let moof = |mut data_at: usize| {
        let mut contents = sequence_number.clone();
        for run in runs.values() {
            let head = words(&[RUN_FORMAT, run.samples, word(data_at)]);
            let trun = boxed(b"trun", &[&head, &run.rows.concat()]);
            let header = boxed(b"tfhd", &[run.header]);
            contents.extend(boxed(b"traf", &[&header, &boxed(b"tfdt", &[run.start]), &trun]));
            data_at += run.data.iter().map(|data| data.len()).sum::<usize>();
        }
        boxed(b"moof", &[&contents])
    };

    // The box of the data reaches to the end, and so has the padding too.
    let mut merged = moof(moof(0).len() + BOX_HEADER_BYTES);
    let mdat_bytes = fragments.len().checked_sub(merged.len())?;
    merged.reserve_exact(mdat_bytes);
    merged.extend(word(mdat_bytes).to_be_bytes());
    merged.extend(b"mdat");
    runs.values().flat_map(|run| &run.data).for_each(|data| merged.extend_from_slice(data));

    let padding = fragments.len().checked_sub(merged.len())?;
    merged.resize(merged.len() + padding, 0);
    Some(merged)
}

fn runs_by_track(fragments: &[u8]) -> Option<BTreeMap<u32, Run<'_>>> {
    /// A `trun` begins with its format, the number of its samples, and the offset of their data.
    const ROWS_AT: usize = 12;

    let mut runs = BTreeMap::new();
    let mut all = boxes(fragments);
    while let Some((_, moof)) = all.next() {
        let (_, data) = all.next().filter(|(kind, _)| kind == b"mdat")?;
        let traf = find(moof, b"traf")?;
        let header = find(traf, b"tfhd")?;
        let start = find(traf, b"tfdt")?;
        let trun = find(traf, b"trun").filter(|trun| u32_at(trun, 0) == Some(RUN_FORMAT))?;

        let empty = Run { header, start, samples: 0, rows: Vec::new(), data: Vec::new() };
        let run = runs.entry(u32_at(header, 4)?).or_insert(empty);
        run.samples = run.samples.checked_add(u32_at(trun, 4)?)?;
        run.rows.push(trun.get(ROWS_AT..)?);
        run.data.push(data);
    }
    Some(runs)
}

#[cfg(test)]
mod tests {
    use vsd_core_state::stream_format::AudioFormat;

    use super::*;
    use crate::frames::{Frame, FrameKind, mp4};

    fn pictures(time_us: u64, data: &'static str) -> Vec<u8> {
        let frame = Frame { kind: FrameKind::Key, time_us, delay_us: 0, data: data.into() };
        mp4::video_fragment(&[frame], time_us + 40_000)
    }

    #[test]
    fn merged_fragments_keep_their_length_and_each_track_finds_its_samples() {
        let audio = mp4::audio_fragment(&[Frame::audio(0, "tone".into())], &AudioFormat::Opus);
        let fragments = [pictures(0, "one"), pictures(40_000, "two"), audio].concat();
        let merged = merge_fragments(&fragments).expect("they are ours");

        assert_eq!(merged.len(), fragments.len());
        assert_eq!(Vec::from_iter(boxes(&merged).map(|(kind, _)| kind)), [*b"moof", *b"mdat"]);

        let trafs = boxes(find(&merged, b"moof").expect("it is there")).skip(1);
        let runs = trafs.zip([(2, "onetwo"), (1, "tone")]).map(|((_, traf), (samples, data))| {
            let trun = find(traf, b"trun").expect("it is there");
            let data_at = u32_at(trun, 8).expect("it has an offset") as usize;
            u32_at(trun, 4) == Some(samples) && merged[data_at..].starts_with(data.as_bytes())
        });
        assert_eq!(Vec::from_iter(runs), [true, true]);
    }

    #[test]
    fn a_single_fragment_stays_as_it_is() {
        let fragment = pictures(40_000, "one");
        assert_eq!(merge_fragments(&fragment), Some(fragment));
    }

    #[test]
    fn the_index_is_as_long_as_it_is_announced() {
        let timeline = || Timeline { timescale: 1_000, ends_us: vec![1_000, 2_000, 3_000] };
        assert_eq!(seek_index(&[timeline(), timeline()], &[9, 9, 9]).len(), 2 * index_bytes(3));
    }
}
