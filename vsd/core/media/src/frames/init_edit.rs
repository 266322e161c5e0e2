//! Replaces boxes in an init segment that ffmpeg has written, and keeps all else.

use vs_core::media::boxes::{VISUAL_ENTRY_BYTES, boxes};

use super::mp4::{boxed, delay_edit};

/// The version, the flags and the number of entries with which an `stsd` begins.
const STSD_FIELD_BYTES: usize = 8;

/// The init segment with an edit list that only takes this many ticks from all times.
pub(crate) fn with_delay(init: &[u8], delay: u32) -> Option<Vec<u8>> {
    replace(init, &[b"moov", b"trak", b"edts"], &|_| Some(delay_edit(delay)))
}

/// The init segment of a video with this content in the box of its codec, such as `avcC`.
pub(crate) fn with_codec_config(init: &[u8], kind: &[u8; 4], config: &[u8]) -> Option<Vec<u8>> {
    let in_stsd = |stsd: &[u8]| {
        let (stsd_fields, entries) = stsd.split_at_checked(STSD_FIELD_BYTES)?;
        let [(entry_kind, entry)] = Vec::from_iter(boxes(entries).take(2))[..] else { return None };

        let (entry_fields, children) = entry.split_at_checked(VISUAL_ENTRY_BYTES)?;
        let children = replace(children, &[kind], &|_| Some(config.to_vec()))?;
        Some([stsd_fields, &boxed(&entry_kind, &[entry_fields, &children])].concat())
    };
    replace(init, &[b"moov", b"trak", b"mdia", b"minf", b"stbl", b"stsd"], &in_stsd)
}

/// Gives the new content of a box for its old one.
type Change<'a> = &'a dyn Fn(&[u8]) -> Option<Vec<u8>>;

/// Returns the boxes in `content` with `change` applied to the one at `path`, or `None` if there is no such box.
fn replace(content: &[u8], path: &[&[u8; 4]], change: Change<'_>) -> Option<Vec<u8>> {
    let Some((wanted, below)) = path.split_first() else { return change(content) };
    let at = boxes(content).position(|(kind, _)| kind == **wanted)?;

    let mut changed = Vec::new();
    for (nth, (kind, body)) in boxes(content).enumerate() {
        let body = if nth == at { &replace(body, below, change)? } else { body };
        changed.extend(boxed(&kind, &[body]));
    }
    Some(changed)
}
