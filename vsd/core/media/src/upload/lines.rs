//! Splits a list that ffmpeg writes into its lines.

const LINE_BYTES_MAX: usize = 4_096;

/// Takes a text in any slices, and keeps at most one line of it.
#[derive(Debug, Default)]
pub(super) struct Lines {
    incomplete: Vec<u8>,
}

impl Lines {
    /// Returns the lines that these bytes complete, or `None` if one is too long or no text.
    pub(super) fn push(&mut self, bytes: &[u8]) -> Option<Vec<String>> {
        let mut lines = Vec::new();
        for slice in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.incomplete.extend_from_slice(slice);
            if self.incomplete.len() > LINE_BYTES_MAX {
                return None;
            }
            if slice.ends_with(b"\n") {
                lines.push(String::from_utf8(std::mem::take(&mut self.incomplete)).ok()?);
            }
        }
        Some(lines)
    }
}
