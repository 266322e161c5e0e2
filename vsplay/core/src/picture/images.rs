//! A frame as an image at the cursor: kitty's graphics protocol, and DEC's sixels.

use base64::{Engine, engine::general_purpose::STANDARD};

use super::frame::{Frame, push_number};

/// Removes the image and frees its memory.
pub const KITTY_DELETE: &[u8] = b"\x1b_Ga=d,d=I,i=1,q=2\x1b\\";
const KITTY_PIECE_BYTES: usize = 4096;
const END: &[u8] = b"\x1b\\";
/// Levels of red, green and blue. With a fixed palette and ordered dithering, what stands still does not flicker.
const LEVELS: [usize; 3] = [6, 7, 6];
const COLORS: usize = LEVELS[0] * LEVELS[1] * LEVELS[2];
const BAYER: [[usize; 4]; 4] = [[0, 8, 2, 10], [12, 4, 14, 6], [3, 11, 1, 9], [15, 7, 13, 5]];

/// Replaces the last image. The terminal scales it to these cells.
pub fn kitty(frame: &Frame, columns: u16, rows: u16, out: &mut Vec<u8>) {
    let text = STANDARD.encode(frame.pixels.as_flattened());
    let mut keys = format!(
        "a=T,f=24,i=1,p=1,C=1,s={},v={},c={columns},r={rows},",
        frame.width,
        frame.height()
    );
    let mut pieces = text.as_bytes().chunks(KITTY_PIECE_BYTES).peekable();
    while let Some(piece) = pieces.next() {
        out.extend(
            format!(
                "\x1b_G{}q=2,m={};",
                std::mem::take(&mut keys),
                u8::from(pieces.peek().is_some())
            )
            .bytes(),
        );
        out.extend_from_slice(piece);
        out.extend_from_slice(END);
    }
}

pub fn sixel(frame: &Frame, out: &mut Vec<u8>) {
    let width = frame.width;
    push_number(out, b"\x1bP0;1q\"1;1;", width);
    push_number(out, b";", frame.height());
    for color in 0..COLORS {
        push_number(out, b"#", color);
        out.extend_from_slice(b";2");
        for (level, levels) in
            [color / LEVELS[2] / LEVELS[1], color / LEVELS[2], color].into_iter().zip(LEVELS)
        {
            push_number(out, b";", level % levels * 100 / (levels - 1));
        }
    }
    // for each colour, the columns of a band that have it, and in which of the six rows
    let mut columns: Vec<Vec<(usize, u8)>> = vec![Vec::new(); COLORS];
    for (no, band) in frame.pixels.chunks(6 * width).enumerate() {
        if no > 0 {
            out.push(b'-');
        }
        let rows = band.len() / width;
        for x in 0..width {
            for y in 0..rows {
                let threshold = BAYER[(no * 6 + y) % 4][x % 4] * 16 + 8;
                let level = |channel: usize| {
                    (usize::from(band[y * width + x][channel]) * (LEVELS[channel] - 1) + threshold)
                        / 255
                };
                let columns =
                    &mut columns[(level(0) * LEVELS[1] + level(1)) * LEVELS[2] + level(2)];
                match columns.last_mut() {
                    Some((last, bits)) if *last == x => *bits |= 1 << y,
                    _ => columns.push((x, 1 << y)),
                }
            }
        }
        for (color, columns) in
            columns.iter_mut().enumerate().filter(|(_, columns)| !columns.is_empty())
        {
            push_number(out, b"#", color);
            let mut next = 0;
            for run in columns.chunk_by(|a, b| (a.0 + 1, a.1) == *b) {
                let (x, bits) = run[0];
                push_run(out, 0, x - next);
                push_run(out, bits, run.len());
                next = x + run.len();
            }
            out.push(b'$');
            columns.clear();
        }
    }
    out.extend_from_slice(END);
}

fn push_run(out: &mut Vec<u8>, bits: u8, length: usize) {
    if length > 3 {
        push_number(out, b"!", length);
    }
    out.extend(std::iter::repeat_n(b'?' + bits, if length > 3 { 1 } else { length }));
}
