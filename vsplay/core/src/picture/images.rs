//! A frame as an image at the cursor: kitty's graphics protocol, and DEC's sixels.

use base64::{Engine, engine::general_purpose::STANDARD};

use super::frame::{Frame, push_number};

/// kitty's protocol takes at most this much base64 in one escape sequence.
const KITTY_PAYLOAD_BYTES: usize = 4096;
const END: &[u8] = b"\x1b\\";
/// Levels of red, green and blue. With a fixed palette and ordered dithering, what stands still
/// does not flicker.
const LEVELS: [usize; 3] = [6, 7, 6];
const COLORS: usize = LEVELS[0] * LEVELS[1] * LEVELS[2];
const BAYER: [[usize; 4]; 4] = [[0, 8, 2, 10], [12, 4, 14, 6], [3, 11, 1, 9], [15, 7, 13, 5]];

/// Appends the command that removes a kitty image and frees its memory.
pub fn delete_kitty(id: u32, out: &mut Vec<u8>) {
    out.extend(format!("\x1b_Ga=d,d=I,i={id},q=2\x1b\\").bytes());
}

/// Appends the frame as a kitty image that replaces the last one with this id. The terminal scales it
/// to these cells.
pub fn kitty(id: u32, frame: &Frame, columns: u16, rows: u16, out: &mut Vec<u8>) {
    let text = STANDARD.encode(frame.pixels.as_flattened());
    let mut keys = format!(
        "a=T,f=24,i={id},p=1,C=1,s={},v={},c={columns},r={rows},",
        frame.width,
        frame.height()
    );

    // Only the first sequence carries the keys. `m=1` says that more follow.
    let mut payloads = text.as_bytes().chunks(KITTY_PAYLOAD_BYTES).peekable();
    while let Some(payload) = payloads.next() {
        let more = u8::from(payloads.peek().is_some());
        out.extend(format!("\x1b_G{}q=2,m={more};", std::mem::take(&mut keys)).bytes());
        out.extend_from_slice(payload);
        out.extend_from_slice(END);
    }
}

/// Appends the frame as a sixel image, dithered to a fixed palette.
pub fn sixel(frame: &Frame, out: &mut Vec<u8>) {
    let width = frame.width;
    push_number(out, b"\x1bP0;1q\"1;1;", width);
    push_number(out, b";", frame.height());

    // Define the palette, with each channel in percent.
    for color in 0..COLORS {
        push_number(out, b"#", color);
        out.extend_from_slice(b";2");
        for (level, levels) in
            [color / LEVELS[2] / LEVELS[1], color / LEVELS[2], color].into_iter().zip(LEVELS)
        {
            push_number(out, b";", level % levels * 100 / (levels - 1));
        }
    }

    // The image is written in bands of six rows. For each colour, this holds the columns of the
    // band that have it, with one bit for each row.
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

        // Each colour is one pass over the band; `$` returns to its start.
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

/// Appends `length` equal sixels, with a repeat count where that is shorter.
fn push_run(out: &mut Vec<u8>, bits: u8, length: usize) {
    if length > 3 {
        push_number(out, b"!", length);
        out.push(b'?' + bits);
    } else {
        out.extend(std::iter::repeat_n(b'?' + bits, length));
    }
}
