//! Redacts the content of the `mdat` boxes: the samples of recognised tracks, and everything between them.

use std::ops::Range;

use vs_core::media::boxes::{BoxHeader, boxes};

use super::{
    index::{DATA_IN_FRAGMENTS, Index, Sample, Track},
    sample_entry::Content,
};
use crate::redact::{
    blanks::{BlanksBuilder, big_endian, index_of},
    error::{DAMAGED, RedactError, UNKNOWN_CODEC},
    subtitles::Cue,
    tags::is_harmless_value,
    window::Window,
};

/// The boxes that may follow the text of a cue, to style it.
const STYLE_BOXES: [&[u8; 4]; 9] =
    [b"styl", b"encd", b"hlit", b"hclr", b"krok", b"dlay", b"tbox", b"blnk", b"twrp"];

/// `data` are the contents of the `mdat` boxes, in the order of the file.
pub(super) async fn redact(
    file: &mut Window<'_>,
    mut index: Index,
    data: &[Range<u64>],
    blanks: &mut BlanksBuilder,
) -> Result<(), RedactError> {
    let is_media = |sample: &Sample| {
        matches!(
            index.tracks[sample.track].content,
            Content::Units(_) | Content::Mpeg4 | Content::Frames
        )
    };
    if !index.samples.iter().any(is_media) {
        return Err(UNKNOWN_CODEC);
    }
    index.samples.sort_by_key(|sample| sample.range.start);
    index.samples.dedup();

    let mut samples = index.samples.iter().peekable();
    for mdat in data {
        let mut at = mdat.start;
        while let Some(Sample { range, track }) = samples.next_if(|it| it.range.start < mdat.end) {
            if range.start < at || range.end > mdat.end {
                return Err(DAMAGED);
            }
            redact_gap(file, at..range.start, blanks).await?;
            at = range.end;

            redact_sample(file, range, &mut index.tracks[*track], blanks).await?;
        }
        redact_gap(file, at..mdat.end, blanks).await?;
    }
    if samples.next().is_some() {
        return Err(DAMAGED);
    }

    remove_telemetry(&index, blanks)
}

async fn redact_sample(
    file: &mut Window<'_>,
    range: &Range<u64>,
    track: &mut Track,
    blanks: &mut BlanksBuilder,
) -> Result<(), RedactError> {
    match track.content {
        Content::Units(format) => {
            if !format.redact(range.start, &file.get(range.clone()).await?, blanks) {
                return Err(DAMAGED);
            }
        }
        Content::Mpeg4 => {
            // Each frame of MPEG-1, MPEG-2 and MPEG-4 begins with a start code.
            if file.get(range.start..range.start + 2).await? != [0, 0][..] {
                return Err(UNKNOWN_CODEC);
            }
        }
        Content::Text => {
            let sample = file.get(range.clone()).await?;
            let cue = match cue_of(&sample) {
                // The title of a chapter is often a time or a date.
                Cue::Data if track.has_chapters && is_harmless_value(&sample) => Cue::Words,
                cue => cue,
            };
            track.cues.add(cue);
            if cue == Cue::Withheld {
                blank_cue(range, blanks);
            }
        }
        Content::Frames | Content::Auxiliary => {}
    }
    Ok(())
}

/// Replaces a cue by spaces. Decoders would take zeros behind an empty text for a damaged style.
fn blank_cue(sample: &Range<u64>, blanks: &mut BlanksBuilder) {
    match (sample.end - sample.start).checked_sub(2).and_then(|bytes| u16::try_from(bytes).ok()) {
        Some(length) => {
            blanks.write(sample.start, &length.to_be_bytes());
            blanks.fill(sample.start + 2..sample.end, b" ");
        }
        None => blanks.fill(sample.clone(), b"\0"),
    }
}

/// Removes the text tracks whose cues have turned out to be telemetry.
fn remove_telemetry(index: &Index, blanks: &mut BlanksBuilder) -> Result<(), RedactError> {
    for track in index.tracks.iter().filter(|track| track.cues.is_telemetry()) {
        if index.has_fragments {
            return Err(DATA_IN_FRAGMENTS);
        }
        track.free(blanks);
    }
    for sample in &index.samples {
        if index.tracks[sample.track].cues.is_telemetry() {
            blanks.fill(sample.range.clone(), b"\0");
        }
    }
    Ok(())
}

/// Blanks the bytes between two samples. QuickTime pads with the headers of empty boxes, which stay.
async fn redact_gap(
    file: &mut Window<'_>,
    mut gap: Range<u64>,
    blanks: &mut BlanksBuilder,
) -> Result<(), RedactError> {
    while gap.end - gap.start >= 8
        && let Some(header) = BoxHeader::parse(&file.get(gap.start..gap.start + 8).await?)
        && matches!(&header.kind, b"wide" | b"mdat" | b"free")
    {
        gap.start += 8;
    }
    file.zero(gap, blanks).await
}

/// Judges a sample of a text track, which consists of a length, the text, and boxes with styles.
fn cue_of(sample: &[u8]) -> Cue {
    let parts = sample
        .split_at_checked(2)
        .and_then(|(length, rest)| rest.split_at_checked(index_of(big_endian(length))));
    let Some((text, styles)) = parts else { return Cue::Withheld };

    let known = boxes(styles).take_while(|(kind, _)| STYLE_BOXES.contains(&kind));
    let known_bytes: usize = known.map(|(_, content)| 8 + content.len()).sum();
    if styles[known_bytes..].iter().any(|byte| *byte != 0) {
        return Cue::Withheld;
    }

    match text.strip_prefix(b"\xfe\xff") {
        Some(utf16) => Cue::of(String::from_utf16be_lossy(utf16).as_bytes()),
        None => Cue::of(text),
    }
}
