//! A decoded picture, and what its encoders share.

/// The colours that a terminal supports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Palette {
    True,
    Indexed,
    None,
}

/// Red, green and blue.
pub type Rgb = [u8; 3];

/// A decoded picture. Neither side is 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Frame {
    pub width: usize,
    /// Row after row.
    pub pixels: Vec<Rgb>,
}

impl Frame {
    #[must_use]
    pub fn height(&self) -> usize {
        self.pixels.len() / self.width
    }
}

/// Appends a prefix and a number. `write!` would take most of the time of a frame.
pub(super) fn push_number(out: &mut Vec<u8>, prefix: &[u8], number: usize) {
    if number >= 10 {
        push_number(out, prefix, number / 10);
    } else {
        out.extend_from_slice(prefix);
    }
    out.push(b"0123456789"[number % 10]);
}

/// Moves the cursor to a cell, counted from 0.
pub fn move_to(out: &mut Vec<u8>, (column, row): (usize, usize)) {
    push_number(out, b"\x1b[", row + 1);
    push_number(out, b";", column + 1);
    out.push(b'H');
}
