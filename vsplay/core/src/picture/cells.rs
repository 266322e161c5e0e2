//! A frame as characters with two colours each. Only cells that visibly differ from the screen are
//! written.

use std::cmp::Reverse;

use super::frame::{Frame, Palette, Rgb, move_to, push_number};

/// From dark to bright.
const ASCII_RAMP: &[u8; 16] = b"  ..,:;-=+*xo#%@";
/// A difference of colours that nobody sees, summed over the channels.
const INVISIBLE: u32 = 9;
/// The most bytes that one cell takes, with a move of the cursor and both colours.
const CELL_BYTES_MAX: usize = 54;
const ASCII_CELL_BYTES_MAX: usize = 12;
const RESET: &[u8] = b"\x1b[m";

/// The characters that a picture is drawn with.
#[derive(Clone, Copy, Debug)]
pub enum Glyphs {
    /// A character for each pattern of 1x2, 2x2 or 2x4 pixels. The first pixel is the lowest bit.
    Blocks(&'static [char]),
    /// One pixel, without colours.
    Ascii,
}

impl Glyphs {
    /// Pixels in a cell: across and down.
    #[must_use]
    pub fn pixels(self) -> (usize, usize) {
        match self {
            Self::Ascii => (1, 1),
            Self::Blocks([_, _, _, _]) => (1, 2),
            Self::Blocks(patterns) => (2, patterns.len().ilog2() as usize / 2),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Cell {
    /// The pixels that have the second colour.
    pattern: u8,
    /// Background and foreground.
    colors: [Rgb; 2],
}

impl Cell {
    /// Splits the pixels in the middle of the channel in which they differ most. The first pixel is
    /// foreground.
    fn fit(pixels: &[Rgb]) -> Self {
        let mut low = [u8::MAX; 3];
        let mut high = [u8::MIN; 3];
        for pixel in pixels {
            for channel in 0..3 {
                low[channel] = low[channel].min(pixel[channel]);
                high[channel] = high[channel].max(pixel[channel]);
            }
        }
        let channel = (0..3).max_by_key(|channel| high[*channel] - low[*channel]).unwrap_or(0);
        let is_high = |pixel: &Rgb| pixel[channel] > low[channel].midpoint(high[channel]);
        let is_flat = distance(low, high) <= INVISIBLE;

        // Each of the two colours is the mean of its pixels.
        let mut pattern = 0;
        let mut sums = [[0u16; 3]; 2];
        let mut counts = [0; 2];
        for (bit, pixel) in pixels.iter().enumerate() {
            let is_set = !is_flat && is_high(pixel) == is_high(&pixels[0]);
            pattern |= u8::from(is_set) << bit;
            counts[usize::from(is_set)] += 1;
            sums[usize::from(is_set)]
                .iter_mut()
                .zip(pixel)
                .for_each(|(sum, value)| *sum += u16::from(*value));
        }

        Self {
            pattern,
            colors: [0, 1].map(|side| {
                sums[side].map(|sum| u8::try_from(sum / counts[side].max(1)).unwrap_or(u8::MAX))
            }),
        }
    }

    /// The greatest difference of any pixel.
    fn difference(self, other: Self, pixels: usize) -> u32 {
        let color = |cell: Self, bit: usize| cell.colors[usize::from(cell.pattern >> bit & 1)];
        (0..pixels).map(|bit| distance(color(self, bit), color(other, bit))).max().unwrap_or(0)
    }
}

fn distance(a: Rgb, b: Rgb) -> u32 {
    u32::from(a[0].abs_diff(b[0])) + u32::from(a[1].abs_diff(b[1])) + u32::from(a[2].abs_diff(b[2]))
}

/// An area of the screen, and what it shows. All its frames have one size, in whole cells.
#[derive(Debug)]
pub struct Canvas {
    glyphs: Glyphs,
    palette: Palette,
    /// Column and row of its first cell.
    origin: (usize, usize),
    shown: Vec<Option<Cell>>,
}

impl Canvas {
    /// A canvas on which nothing is drawn yet. `origin` is the column and row of its first cell.
    #[must_use]
    pub fn new(glyphs: Glyphs, palette: Palette, origin: (usize, usize)) -> Self {
        Self { glyphs, palette, origin, shown: Vec::new() }
    }

    /// Writes at most `bytes_max`: the cells that are most wrong, if not all fit. True if the frame
    /// is shown whole.
    pub fn draw(&mut self, frame: &Frame, bytes_max: usize, out: &mut Vec<u8>) -> bool {
        let (across, down) = self.glyphs.pixels();
        let columns = frame.width / across;
        self.shown.resize(columns * (frame.height() / down), None);

        let mut changes = Vec::new();
        for (at, shown) in self.shown.iter().enumerate() {
            let first = at / columns * down * frame.width + at % columns * across;
            let mut pixels = [Rgb::default(); 8];
            for (y, row) in pixels.chunks_mut(across).take(down).enumerate() {
                row.copy_from_slice(&frame.pixels[first + y * frame.width..][..across]);
            }
            let cell = self.cell(&pixels[..across * down]);
            let difference = shown.map_or(u32::MAX, |shown| shown.difference(cell, across * down));
            if difference > INVISIBLE {
                changes.push((at, cell, difference));
            }
        }

        // Try all changes first. If they take too many bytes, write only the largest ones.
        let start = out.len();
        self.write(&changes, columns, out);
        let is_whole = out.len() - start <= bytes_max;
        if !is_whole {
            out.truncate(start);
            let cell_bytes = if matches!(self.glyphs, Glyphs::Ascii) {
                ASCII_CELL_BYTES_MAX
            } else {
                CELL_BYTES_MAX
            };
            changes.sort_by_key(|(_, _, difference)| Reverse(*difference));
            changes.truncate(bytes_max.saturating_sub(RESET.len()) / cell_bytes);
            changes.sort_by_key(|(at, _, _)| *at);
            self.write(&changes, columns, out);
        }

        changes.into_iter().for_each(|(at, cell, _)| self.shown[at] = Some(cell));
        is_whole
    }

    /// The cell for these pixels, with its colours reduced to what the terminal will show.
    fn cell(&self, pixels: &[Rgb]) -> Cell {
        let mut cell = Cell::fit(pixels);
        if let (Glyphs::Ascii, [red, green, blue]) = (self.glyphs, pixels[0]) {
            cell.colors[0] = [(red / 4 + green / 2 + green / 8 + blue / 8) & 0xf0; 3];
        } else if self.palette == Palette::Indexed {
            cell.colors = cell.colors.map(|color| nearest(color).1);
        }
        cell
    }

    /// Writes the cells, and leaves out cursor moves and colours that are already in effect.
    fn write(&self, changes: &[(usize, Cell, u32)], columns: usize, out: &mut Vec<u8>) {
        let mut cursor = None;
        let mut pen = [None; 2];

        for &(at, cell, _) in changes {
            if cursor.replace(at + 1) != Some(at) || at % columns == 0 {
                move_to(out, (self.origin.0 + at % columns, self.origin.1 + at / columns));
            }
            let Glyphs::Blocks(patterns) = self.glyphs else {
                out.push(ASCII_RAMP[usize::from(cell.colors[0][0] >> 4)]);
                continue;
            };

            // A blank cell needs only its background colour.
            let sides = if cell.pattern > 0 { 2 } else { 1 };
            for (side, code) in [b"\x1b[48", b"\x1b[38"].into_iter().enumerate().take(sides) {
                let color = cell.colors[side];
                if pen[side].replace(color) == Some(color) {
                    continue;
                }
                out.extend_from_slice(code);
                if self.palette == Palette::Indexed {
                    push_number(out, b";5;", nearest(color).0.into());
                } else {
                    out.extend_from_slice(b";2");
                    color.into_iter().for_each(|value| push_number(out, b";", value.into()));
                }
                out.push(b'm');
            }
            out.extend_from_slice(
                patterns[usize::from(cell.pattern)].encode_utf8(&mut [0; 4]).as_bytes(),
            );
        }

        if pen[0].is_some() {
            out.extend_from_slice(RESET);
        }
    }
}

/// The nearest of xterm's 256 colours: of the 6×6×6 cube or of the 24 greys.
fn nearest(rgb: [u8; 3]) -> (u8, Rgb) {
    const LEVELS: [u8; 6] = [0, 95, 135, 175, 215, 255];
    let level = |value: u8| if value < 48 { 0 } else { ((value - 35) / 40).max(1) };
    let [r, g, b] = rgb.map(level);
    let cube = [r, g, b].map(|at| LEVELS[usize::from(at)]);

    let mean =
        u8::try_from(rgb.iter().map(|value| u32::from(*value)).sum::<u32>() / 3).unwrap_or(u8::MAX);
    let step = mean.saturating_sub(3) / 10;
    let step = step.min(23);
    let grey = [8 + 10 * step; 3];

    let distance = |color: [u8; 3]| -> u32 {
        color.iter().zip(rgb).map(|(a, b)| u32::from(a.abs_diff(b)).pow(2)).sum()
    };
    if distance(grey) < distance(cube) {
        (232 + step, grey)
    } else {
        (16 + 36 * r + 6 * g + b, cube)
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn nearest_indexed_colour_is_used() {
        for (rgb, index) in
            [([0, 0, 0], 16), ([255, 255, 255], 231), ([255, 0, 0], 196), ([128, 128, 128], 244)]
        {
            assert_eq!(super::nearest(rgb).0, index, "{rgb:?}");
        }
    }
}
