//! Joins the payloads of a stream of H.264 or HEVC, so that a unit can be redacted although it spans packets.

use memchr::memmem;

use super::packet::Packet;
use crate::{
    codec::nal::START_CODE,
    redact::{
        blanks::{BlanksBuilder, index_of},
        error::{DAMAGED, RedactError},
        units::NalCodec,
        window::{PART_BYTES_MAX, TOO_LARGE},
    },
};

#[derive(Debug)]
pub(super) struct PictureStream {
    codec: NalCodec,
    /// The bytes of the stream that are not redacted yet.
    pending: Vec<u8>,
    /// For each payload, where it begins in `pending` and in the file.
    payloads: Vec<(usize, u64)>,
    /// How many bytes of `pending` were searched for the start of the last unit.
    searched: usize,
}

impl PictureStream {
    pub(super) fn new(codec: NalCodec) -> Self {
        Self { codec, pending: Vec::new(), payloads: Vec::new(), searched: 0 }
    }

    pub(super) fn push(
        &mut self,
        packet: &Packet<'_>,
        blanks: &mut BlanksBuilder,
    ) -> Result<(), RedactError> {
        let mut data = packet.payload;
        if packet.starts_unit {
            data = packet.behind_pes_header().ok_or(DAMAGED)?;

            // The last unit may continue in this PES packet, so it waits.
            if let Some(last_unit) = memmem::rfind(&self.pending[self.searched..], &START_CODE) {
                self.redact_up_to(self.searched + last_unit, blanks);
            }
            self.searched = self.pending.len();
        }

        self.payloads.push((self.pending.len(), packet.offset_of(data)));
        self.pending.extend_from_slice(data);
        if self.pending.len().max(self.payloads.len() * size_of::<(usize, u64)>()) as u64
            > PART_BYTES_MAX
        {
            return Err(TOO_LARGE);
        }
        Ok(())
    }

    pub(super) fn finish(mut self, blanks: &mut BlanksBuilder) {
        self.redact_up_to(self.pending.len(), blanks);
    }

    fn redact_up_to(&mut self, end: usize, blanks: &mut BlanksBuilder) {
        let stream = &self.pending[..end];

        // A recording may begin within a unit, whose type is then unknown.
        let first_unit = memmem::find(stream, &START_CODE).unwrap_or(end);
        self.overwrite(0, &vec![0; first_unit], blanks);
        for (at, unit) in self.codec.redacted_in_stream(stream) {
            self.overwrite(index_of(at), &unit, blanks);
        }

        self.pending.drain(..end);
        self.payloads.drain(..self.payload_at(end));
        for (start, offset) in &mut self.payloads {
            *offset += end.saturating_sub(*start) as u64;
            *start = start.saturating_sub(end);
        }
    }

    /// Returns the index of the payload that holds this byte of `pending`.
    fn payload_at(&self, at: usize) -> usize {
        self.payloads.partition_point(|(start, _)| *start <= at).saturating_sub(1)
    }

    /// Overwrites the bytes of the file that `pending` has from `at` on.
    fn overwrite(&self, mut at: usize, mut new: &[u8], blanks: &mut BlanksBuilder) {
        while !new.is_empty() {
            let payload = self.payload_at(at);
            let (start, offset) = self.payloads[payload];
            let end = self.payloads.get(payload + 1).map_or(self.pending.len(), |(next, _)| *next);

            let (part, rest) = new.split_at(new.len().min(end - at));
            blanks.replace(offset + (at - start) as u64, &self.pending[at..at + part.len()], part);
            at += part.len();
            new = rest;
        }
    }
}
