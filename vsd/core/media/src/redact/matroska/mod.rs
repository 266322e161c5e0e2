//! Redacts a Matroska or WebM file (RFC 9559). An unrecognised element becomes a `Void` element of zeros, which players skip.
//!
//! The walk is flat: it steps into an element that groups others, and over any other. So it also handles the segments and
//! clusters without a length that browsers record.

mod elements;
mod roles;
mod tracks;

use std::{collections::BTreeMap, ops::Range};

use self::{
    elements::{Element, find, id},
    roles::Role,
    tracks::{Content, Track},
};
use super::{
    blanks::{BlanksBuilder, contains},
    error::{DAMAGED, RedactError, TOO_MANY_PARTS, UNKNOWN_CODEC},
    subtitles::Cue,
    tags::{is_harmless_value, is_harmless_xmp, is_known_name},
    window::Window,
};

/// The most cues and checksums that are remembered for one file.
const REMEMBERED_MAX: usize = 2_000_000;
/// The longest content of an element that holds a number, a date, a language or an id.
const SCALAR_BYTES_MAX: u64 = 36;
/// How the files of TrueType and OpenType begin. Styled subtitles need their fonts.
const FONT_SIGNATURES: [&[u8]; 4] = [b"\0\x01\0\0", b"OTTO", b"true", b"ttcf"];
/// How the metadata of HDR10+ begins (ITU-T T.35).
const HDR10_PLUS: &[u8] = b"\xb5\0\x3c\0\x01\x04";

#[derive(Debug, Default)]
struct Walk {
    /// The recognised tracks, by their numbers.
    tracks: BTreeMap<u64, Track>,
    /// The element of each cue, with the number of its track.
    cues: Vec<(Range<u64>, u64)>,
    /// Each checksum element, with the content that it covers.
    checksums: Vec<(Range<u64>, Range<u64>)>,
    /// The content of the group that was entered last. A checksum is the first element of its group.
    group: Range<u64>,
    /// Whether the track of the latest block has an alpha channel, which follows the block as an addition.
    block_has_alpha: bool,
}

/// What the walk does with an element.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Enter,
    Keep,
    Void,
}

impl Step {
    fn keep_if(is_recognised: bool) -> Self {
        if is_recognised { Self::Keep } else { Self::Void }
    }

    fn enter_if(is_recognised: bool) -> Self {
        if is_recognised { Self::Enter } else { Self::Void }
    }
}

pub(super) async fn redact(
    file: &mut Window<'_>,
    blanks: &mut BlanksBuilder,
) -> Result<(), RedactError> {
    let mut walk = Walk::default();
    let mut at = 0;
    let mut segment_end = file.file_bytes;

    while at < segment_end {
        let head = file.get(at..at + Element::HEADER_BYTES_MAX).await?;
        let element = Element::parse(at, &head, segment_end).ok_or(DAMAGED)?;
        if element.id == id::SEGMENT {
            segment_end = element.content.end;
        }

        at = match walk.visit(&element, file, blanks).await? {
            Step::Enter => {
                walk.group = element.content.clone();
                element.content.start
            }
            Step::Keep => element.content.end,
            Step::Void => {
                void(element.range(), blanks);
                element.content.end
            }
        };

        if walk.cues.len() + walk.checksums.len() > REMEMBERED_MAX {
            return Err(TOO_MANY_PARTS);
        }
    }

    // Players go on with a second file that was appended to the first.
    let trailer = file.get(segment_end..segment_end + Element::HEADER_BYTES_MAX).await?;
    if Element::parse(0, &trailer, u64::MAX)
        .is_some_and(|next| matches!(next.id, id::HEADER | id::SEGMENT | id::CLUSTER))
    {
        return Err(DAMAGED);
    }
    file.zero(segment_end..file.file_bytes, blanks).await?;

    walk.finish(blanks)
}

impl Walk {
    async fn visit(
        &mut self,
        element: &Element,
        file: &mut Window<'_>,
        blanks: &mut BlanksBuilder,
    ) -> Result<Step, RedactError> {
        let range = element.content.clone();
        Ok(match roles::role_of(element.id) {
            Role::Group => Step::Enter,
            Role::Scalar => Step::keep_if(range.end - range.start <= SCALAR_BYTES_MAX),
            Role::Binary => Step::Keep,
            Role::Text => {
                let text = file.get(range).await?;
                Step::keep_if(is_harmless_value(&text) || is_harmless_xmp(&text))
            }
            Role::Void => {
                file.zero(range, blanks).await?;
                Step::Keep
            }
            Role::Checksum => {
                self.checksums.push((element.range(), self.group.clone()));
                Step::keep_if(range.end - range.start == 4)
            }
            Role::Conditional => {
                self.visit_conditional(element, &file.get(range).await?, blanks)?
            }
            Role::Unknown => Step::Void,
        })
    }

    /// Visits an element whose content decides whether it stays.
    fn visit_conditional(
        &mut self,
        element: &Element,
        content: &[u8],
        blanks: &mut BlanksBuilder,
    ) -> Result<Step, RedactError> {
        Ok(match element.id {
            id::TRACK_ENTRY => {
                let track = Track::redact(element, content, blanks)?;
                let step = Step::enter_if(track.is_some());
                self.tracks.extend(track.map(|track| (track.number, track)));
                step
            }
            id::SIMPLE_BLOCK => {
                Step::keep_if(self.redact_block(element, content, content, blanks)?)
            }
            id::BLOCK_GROUP => {
                let block = find(content, id::BLOCK).ok_or(DAMAGED)?;
                Step::enter_if(self.redact_block(element, content, block, blanks)?)
            }
            id::BLOCK_ADDITIONS => {
                Step::keep_if(self.block_has_alpha || contains(content, HDR10_PLUS))
            }
            id::SIMPLE_TAG => Step::enter_if(find(content, id::TAG_NAME).is_some_and(is_known_tag)),
            id::ATTACHED_FILE => Step::enter_if(find(content, id::FILE_DATA).is_some_and(is_font)),
            _ => Step::Void,
        })
    }

    /// Redacts a block within the `content` of an element, and returns whether the element stays.
    fn redact_block(
        &mut self,
        element: &Element,
        content: &[u8],
        block: &[u8],
        blanks: &mut BlanksBuilder,
    ) -> Result<bool, RedactError> {
        const LACING: u8 = 0x06;

        // A block has the number of its track, two bytes of time, and flags.
        let (number, rest) = elements::split_number(block).ok_or(DAMAGED)?;
        let ([_, _, flags], frame) = rest.split_first_chunk().ok_or(DAMAGED)?;
        if self.tracks.is_empty() {
            return Err(UNKNOWN_CODEC);
        }
        let Some(track) = self.tracks.get_mut(&number) else { return Ok(false) };
        self.block_has_alpha = track.has_alpha;

        match track.content {
            Content::Units(format) => {
                if flags & LACING != 0
                    || !format.redact(element.offset_of(content, frame), frame, blanks)
                {
                    return Err(DAMAGED);
                }
                Ok(true)
            }
            Content::Text { fields, separator } => {
                let cue = Cue::of(
                    frame.splitn(fields + 1, |byte| *byte == separator).last().unwrap_or(frame),
                );
                track.cues.add(cue);
                self.cues.push((element.range(), number));
                Ok(cue != Cue::Withheld)
            }
            Content::Frames | Content::SubtitlePictures => Ok(true),
        }
    }

    /// Removes the tracks of telemetry, and then the checksums of everything that has changed.
    fn finish(self, blanks: &mut BlanksBuilder) -> Result<(), RedactError> {
        let is_media = |track: &Track| matches!(track.content, Content::Units(_) | Content::Frames);
        if !self.tracks.values().any(is_media) {
            return Err(UNKNOWN_CODEC);
        }

        for track in self.tracks.values().filter(|track| track.cues.is_telemetry()) {
            void(track.entry.clone(), blanks);
        }
        for (cue, number) in self.cues {
            if self.tracks.get(&number).is_some_and(|track| track.cues.is_telemetry()) {
                void(cue, blanks);
            }
        }

        let changes = blanks.sorted_starts();
        for (checksum, covered) in self.checksums {
            let next_change = changes.get(changes.partition_point(|at| *at < covered.start));
            if next_change.is_some_and(|at| covered.contains(at)) {
                void(checksum, blanks);
            }
        }
        Ok(())
    }
}

/// Whether a tag's name is known. It may end in a language, as in `DURATION-eng`.
fn is_known_tag(name: &[u8]) -> bool {
    is_known_name(name) || matches!(name, [name @ .., b'-', _, _, _] if is_known_name(name))
}

fn is_font(data: &[u8]) -> bool {
    FONT_SIGNATURES.iter().any(|signature| data.starts_with(signature))
}

/// Turns the element in this range into a `Void` element.
fn void(range: Range<u64>, blanks: &mut BlanksBuilder) {
    const VOID: u8 = 0xec;

    // A length takes one byte or eight, of which the first has a marker bit.
    let bytes = range.end - range.start;
    let header = match u8::try_from(bytes - 2) {
        Ok(length @ ..0x7f) => vec![VOID, 0x80 | length],
        _ => [&[VOID][..], &((bytes - 9) | 1 << 56).to_be_bytes()].concat(),
    };
    blanks.write(range.start, &header);
    blanks.fill(range.start + header.len() as u64..range.end, b"\0");
}
