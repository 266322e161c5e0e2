//! Reads a poster as a gateway sends it, and brings it to the size in which it is drawn.

use std::ops::Range;

use super::frame::{Frame, Rgb};

impl Frame {
    /// Reads a binary PPM of 8 bits, with the header that ffmpeg writes.
    #[must_use]
    pub fn of_ppm(file: &[u8]) -> Option<Self> {
        let mut lines = file.splitn(4, |byte| *byte == b'\n');
        let [magic, size, depth, bytes] = std::array::from_fn(|_| lines.next().unwrap_or_default());
        let (width, height) = str::from_utf8(size).ok()?.split_once(' ')?;
        let width: usize = width.parse().ok()?;
        let count = width.checked_mul(height.parse().ok()?)?;

        let (pixels, rest) = bytes.as_chunks();
        let is_whole = count > 0 && pixels.len() == count && rest.is_empty();
        (magic == b"P6" && depth == b"255" && is_whole)
            .then(|| Self { width, pixels: pixels.to_vec() })
    }

    /// The largest part in its middle that has this shape, with this many pixels. The two differ where
    /// the pixels of a terminal are not square. Neither has a side of 0.
    #[must_use]
    pub fn filling(&self, shape: (usize, usize), (width, height): (usize, usize)) -> Self {
        let kept_width = (self.height() * shape.0 / shape.1).clamp(1, self.width);
        let kept_height = (self.width * shape.1 / shape.0).clamp(1, self.height());
        let left = (self.width - kept_width) / 2;
        let top = (self.height() - kept_height) / 2;

        // The pixels of the source that lie under one of the result.
        let under = |at: usize, count: usize, start: usize, length: usize| {
            let first = at * length / count;
            start + first..start + ((at + 1) * length / count).max(first + 1)
        };
        let pixel = |at: usize| {
            let columns = under(at % width, width, left, kept_width);
            self.mean(&columns, under(at / width, height, top, kept_height))
        };
        Self { width, pixels: (0..width * height).map(pixel).collect() }
    }

    fn mean(&self, columns: &Range<usize>, rows: Range<usize>) -> Rgb {
        let count = columns.len() * rows.len();
        let mut sums = [0_usize; 3];
        for pixel in rows.flat_map(|row| &self.pixels[row * self.width..][columns.clone()]) {
            sums.iter_mut().zip(pixel).for_each(|(sum, value)| *sum += usize::from(*value));
        }
        sums.map(|sum| u8::try_from(sum / count).unwrap_or(u8::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_poster_is_cut_to_its_middle_and_averaged() {
        let pixels = [9, 10, 20, 9, 9, 30, 40, 9].map(|grey| [grey; 3]).to_vec();
        let wide = Frame { width: 4, pixels };

        assert_eq!(wide.filling((1, 1), (1, 1)).pixels, [[25; 3]]);
        assert_eq!(wide.filling((1, 1), (4, 1)).pixels, [20, 20, 30, 30].map(|grey| [grey; 3]));
    }

    #[test]
    fn only_a_whole_picture_is_read() {
        let file = b"P6\n2 1\n255\n\n\n\nabc";
        assert_eq!(Frame::of_ppm(file).map(|frame| frame.pixels), Some(vec![[10; 3], *b"abc"]));

        for length in 0..file.len() {
            assert_eq!(Frame::of_ppm(&file[..length]), None);
        }
        for header in ["0 0", "0 5", "99999999999999 99999999999999"] {
            assert_eq!(Frame::of_ppm(format!("P6\n{header}\n255\n").as_bytes()), None);
        }
    }
}
