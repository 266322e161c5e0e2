//! A box together with its place in the file.

use std::ops::Range;

use vs_core::media::boxes::BoxHeader;

use crate::redact::{blanks::BlanksBuilder, tags::is_harmless_value};

#[derive(Clone, Copy, Debug)]
pub(super) struct Placed<'a> {
    pub(super) kind: [u8; 4],
    pub(super) start: u64,
    pub(super) content_start: u64,
    pub(super) content: &'a [u8],
}

impl<'a> Placed<'a> {
    pub(super) fn content_range(self) -> Range<u64> {
        self.content_start..self.content_start + self.content.len() as u64
    }

    /// Whether the kind is in a list of kinds. Each has four characters, and a space follows it. `@` stands for `©`.
    pub(super) fn is_one_of(self, kinds: &str) -> bool {
        let kind = self.kind.map(|byte| match byte {
            0xa9 => b'@',
            b'@' => 0,
            _ => byte,
        });
        kinds.as_bytes().chunks(5).any(|listed| listed.starts_with(&kind))
    }

    /// Returns the boxes within this one, behind `skipped` bytes of its own fields. Bytes behind the last box are blanked, and so
    /// is the content of free space, which is not returned.
    pub(super) fn children(self, skipped: usize, blanks: &mut BlanksBuilder) -> Vec<Placed<'a>> {
        let mut children = Vec::new();
        let mut at = skipped.min(self.content.len());
        while let Some(header) = BoxHeader::parse(&self.content[at..])
            && let Ok(length) = usize::try_from(header.length)
            && let Some(content) = self.content[at..].get(header.header_bytes..length)
        {
            let start = self.content_start + at as u64;
            let content_start = start + header.header_bytes as u64;
            let child = Placed { kind: header.kind, start, content_start, content };

            // QuickTime ends some lists with a box whose kind is zero.
            if child.is_one_of("free skip wide \0\0\0\0") {
                blanks.zero(content_start, content);
            } else {
                children.push(child);
            }
            at += length;
        }

        blanks.zero(self.content_start + at as u64, &self.content[at..]);
        children
    }

    /// Blanks the name that this box has among its fields, if it tells a position.
    pub(super) fn redact_name(self, field: Range<usize>, blanks: &mut BlanksBuilder) {
        let name =
            self.content.get(field.start..field.end.min(self.content.len())).unwrap_or_default();
        if !is_harmless_value(name) {
            blanks.zero(self.content_start + field.start as u64, name);
        }
    }

    pub(super) fn free(self, blanks: &mut BlanksBuilder) {
        free(self.start, self.content_range(), blanks);
    }
}

/// Turns the box that begins at `start` into free space.
pub(super) fn free(start: u64, content: Range<u64>, blanks: &mut BlanksBuilder) {
    blanks.fill(start + 4..start + 8, b"free");
    blanks.fill(content, b"\0");
}
