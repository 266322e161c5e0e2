//! What is written to a terminal is read back as a terminal would.

use std::collections::BTreeMap;

use base64::{Engine, engine::general_purpose::STANDARD};
use vsplay_core::picture::{
    Frame, Palette, Rgb,
    cells::{Canvas, Glyphs},
    images::{kitty, sixel},
};

const ORIGIN: (usize, usize) = (3, 2);
const COLUMNS: usize = 12;
const ROWS: usize = 5;
/// The glyph of a pattern is this character plus the pattern. It takes four bytes, as octants do.
const FIRST_GLYPH: char = '\u{1cd00}';

fn frame(width: usize, height: usize, pixel: impl Fn(usize, usize) -> Rgb) -> Frame {
    Frame { width, pixels: (0..width * height).map(|at| pixel(at % width, at / width)).collect() }
}

fn noise(x: usize, y: usize) -> Rgb {
    let [red, green, blue, ..] =
        ((x * 1_009 + y + 1) as u64).pow(2).wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes();
    [red, green, blue]
}

fn byte(value: usize) -> u8 {
    value.try_into().expect("a byte")
}

fn take_char(text: &mut &str) -> Option<char> {
    text.chars().next().inspect(|first| *text = &text[first.len_utf8()..])
}

fn take_numbers(text: &mut &str) -> Vec<usize> {
    let numbers;
    (numbers, *text) =
        text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != ';').unwrap_or(text.len()));
    numbers.split_terminator(';').map(|number| number.parse().expect("a number")).collect()
}

/// A colour of xterm's 6×6×6 cube.
fn cube(index: usize) -> Rgb {
    [index / 36, index / 6 % 6, index % 6].map(|level| [0, 95, 135, 175, 215, 255][level])
}

/// Glyph, background and foreground.
type Cell = (char, [Option<Rgb>; 2]);

struct Screen {
    canvas: Canvas,
    /// Pixels in a cell.
    size: (usize, usize),
    /// By column and row.
    cells: BTreeMap<(usize, usize), Cell>,
}

impl Screen {
    fn new(size: (usize, usize), palette: Palette) -> Self {
        let blocks =
            Glyphs::Blocks((FIRST_GLYPH..).take(1 << (size.0 * size.1)).collect::<Vec<_>>().leak());
        let glyphs = if size == (1, 1) { Glyphs::Ascii } else { blocks };
        Self { canvas: Canvas::new(glyphs, palette, ORIGIN), size, cells: BTreeMap::new() }
    }

    /// Two colours in each cell, so that it can be shown exactly.
    fn scene(&self, seed: usize) -> Frame {
        let (across, down) = self.size;
        frame(COLUMNS * across, ROWS * down, |x, y| {
            cube(
                usize::from(
                    noise(x / across / 2 + seed, y / down)[usize::from(noise(x, y)[0] % 2)],
                ) % 216,
            )
        })
    }

    /// Whether the frame is whole, and the bytes written.
    fn draw(&mut self, frame: &Frame, bytes_max: usize) -> (bool, usize) {
        let mut out = Vec::new();
        let is_whole = self.canvas.draw(frame, bytes_max, &mut out);
        assert!(out.len() <= bytes_max);

        let mut text = str::from_utf8(&out).expect("text");
        let mut cursor = (0, 0);
        let mut pen = [None; 2];
        while let Some(glyph) = take_char(&mut text) {
            if glyph != '\x1b' {
                assert!(cursor.0 < COLUMNS && cursor.1 < ROWS, "outside the area");
                self.cells.insert(cursor, (glyph, pen));
                cursor.0 += 1;
                continue;
            }

            assert_eq!(take_char(&mut text), Some('['));
            match (&take_numbers(&mut text)[..], take_char(&mut text)) {
                (&[row, column], Some('H')) => cursor = (column - 1 - ORIGIN.0, row - 1 - ORIGIN.1),
                (&[side @ (38 | 48), 2, r, g, b], Some('m')) => {
                    pen[usize::from(side == 38)] = Some([r, g, b].map(byte))
                }
                (&[side @ (38 | 48), 5, index], Some('m')) => {
                    pen[usize::from(side == 38)] = Some(cube(index - 16))
                }
                ([], Some('m')) => pen = [None; 2],
                other => panic!("unknown: {other:?}"),
            }
        }

        assert_eq!(pen, [None; 2], "colours are reset");
        (is_whole, out.len())
    }

    fn shown(&self) -> Frame {
        let (across, down) = self.size;
        frame(COLUMNS * across, ROWS * down, |x, y| {
            let (glyph, pen) = self.cells[&(x / across, y / down)];
            pen[(glyph as usize - FIRST_GLYPH as usize) >> (y % down * across + x % across) & 1]
                .expect("a colour")
        })
    }
}

#[test]
fn cells_reach_the_frame_within_any_budget_and_then_rest() {
    for size in [(1, 2), (2, 2), (2, 4)] {
        for palette in [Palette::True, Palette::Indexed] {
            let mut screen = Screen::new(size, palette);
            for (bytes_max, updates) in [(300, 12), (9_999, 1), (60, 60)] {
                let scene = screen.scene(bytes_max);
                assert!(
                    (0..updates).any(|_| screen.draw(&scene, bytes_max).0),
                    "{size:?} {palette:?} {bytes_max}"
                );
                assert_eq!(screen.shown(), scene, "{size:?} {palette:?}");
                assert_eq!(screen.draw(&scene, bytes_max), (true, 0));
            }
        }
    }
}

#[test]
fn a_slow_fade_is_followed_and_the_most_wrong_cell_goes_first() {
    let mut screen = Screen::new((1, 2), Palette::True);
    let grey = |level| frame(COLUMNS, ROWS * 2, |_, _| [level; 3]);
    let updates = (0..=40).filter(|level| screen.draw(&grey(*level), 9_999).1 > 0).count();
    assert_eq!((updates, screen.shown()), (11, grey(40)));
    let mut flash = grey(60);
    flash.pixels[77] = [255; 3];
    assert!(!screen.draw(&flash, 60).0);
    assert_eq!(screen.shown().pixels[77], [255; 3]);
}

#[test]
fn ascii_shows_brightness_without_colours() {
    let mut screen = Screen::new((1, 1), Palette::None);
    screen.draw(&frame(3, 1, |x, _| [[0, 128, 255][x]; 3]), 99);
    assert_eq!(
        screen.cells.into_values().collect::<Vec<_>>(),
        [' ', '=', '@'].map(|glyph| (glyph, [None; 2]))
    );
}

#[test]
fn kitty_pieces_decode_to_the_frame() {
    // the second fills its last piece exactly
    for (width, height) in [(1, 1), (64, 32), (71, 43)] {
        let image = frame(width, height, noise);
        let mut out = Vec::new();
        let mut bytes = Vec::new();
        kitty(1, &image, 20, 7, &mut out);

        for piece in str::from_utf8(&out).expect("text").split_terminator("\x1b\\") {
            let (keys, data) = piece
                .strip_prefix("\x1b_G")
                .and_then(|piece| piece.split_once(';'))
                .expect("a command");
            let has = |wanted: &str| keys.split(',').any(|key| key == wanted);
            assert_eq!(
                format!("a=T f=24 s={width} v={height} c=20 r=7").split(' ').all(has),
                bytes.is_empty()
            );

            bytes.extend(STANDARD.decode(data).expect("base64"));
            assert!(
                data.len() <= 4096
                    && has(if bytes.len() < width * height * 3 { "m=1" } else { "m=0" })
            );
        }
        assert_eq!(bytes, image.pixels.as_flattened());
    }
}

fn decode_sixel(text: &str) -> Frame {
    let mut text = text
        .strip_prefix("\x1bP0;1q\"")
        .and_then(|text| text.strip_suffix("\x1b\\"))
        .expect("an image");
    let [1, 1, width, height] = take_numbers(&mut text)[..] else { panic!("no size") };

    let mut palette = BTreeMap::new();
    let mut pixels = BTreeMap::new();
    let mut x = 0;
    let mut y = 0;
    let mut color = [0; 3];
    let mut repeat = 1;

    while let Some(command) = take_char(&mut text) {
        match (command, &take_numbers(&mut text)[..]) {
            ('#', &[no @ 0..256, 2, r, g, b]) => {
                palette.insert(no, [r, g, b].map(|part| byte(part * 255 / 100)));
            }
            ('#', [no]) => color = palette[no],
            ('!', &[count]) => repeat = count,
            ('$', []) => x = 0,
            ('-', []) => (x, y) = (0, y + 6),
            ('?'..='~', []) => {
                for row in (0..6).filter(|row| (command as usize - 63) >> row & 1 == 1) {
                    pixels.extend((x..x + repeat).map(|x| ((x, y + row), color)));
                }
                (x, repeat) = (x + repeat, 1);
            }
            other => panic!("unknown: {other:?}"),
        }
    }

    assert_eq!(pixels.len(), width * height);
    frame(width, height, |x, y| pixels[&(x, y)])
}

#[test]
fn sixels_decode_to_the_frame_within_a_step_of_the_palette() {
    let image =
        frame(53, 20, |x, y| if (10..20).contains(&x) { [255, 0, 255] } else { noise(x, y) });
    let mut out = Vec::new();
    sixel(&image, &mut out);
    let shown = decode_sixel(str::from_utf8(&out).expect("text"));
    assert_eq!((shown.width, shown.height(), shown.pixels[15]), (53, 20, [255, 0, 255]));
    let pairs = shown.pixels.as_flattened().iter().zip(image.pixels.as_flattened());
    let errors = pairs.map(|(shown, wanted)| i32::from(*shown) - i32::from(*wanted));
    assert!(errors.clone().all(|error| error.abs() <= 51));
    assert!(errors.sum::<i32>().abs() < 2 * 53 * 20 * 3, "dithering keeps the brightness");
}
