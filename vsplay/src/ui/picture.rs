//! Where the picture is on the screen, and with how many pixels.

use ratatui::{
    layout::{Constraint, Rect},
    symbols::pixel::{OCTANTS, QUADRANTS},
};
use vs_core::media::picture::Picture;
use vsplay_core::picture::cells::Glyphs;

use crate::options::VideoMode;

/// For terminals that do not tell.
pub(super) const CELL_PIXELS: (u16, u16) = (8, 16);
/// More would be too much for a terminal 24 times a second. kitty scales the image up; sixels stay this small.
const IMAGE_PIXELS_MAX: f64 = 854.0 * 480.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PictureArea {
    pub(crate) mode: VideoMode,
    pub(crate) cells: Rect,
    pub(crate) pixels: (usize, usize),
}

/// None for images.
pub(super) fn glyphs(mode: VideoMode) -> Option<Glyphs> {
    match mode {
        VideoMode::Octant => Some(Glyphs::Blocks(&OCTANTS)),
        VideoMode::Quadrant => Some(Glyphs::Blocks(&QUADRANTS)),
        VideoMode::Half => Some(Glyphs::Blocks(&[' ', '▀', '▄', '█'])),
        VideoMode::Ascii => Some(Glyphs::Ascii),
        _ => None,
    }
}

pub(super) fn mode_name(mode: VideoMode) -> String {
    if mode == VideoMode::Half {
        "half-block".to_owned()
    } else {
        format!("{mode:?}").to_lowercase()
    }
}

impl PictureArea {
    /// As large as fits, in the middle of `room`, which is not empty.
    #[allow(clippy::cast_possible_truncation, reason = "within the screen")]
    pub(super) fn fit(
        mode: VideoMode,
        picture: Picture,
        room: Rect,
        cell_pixels: (u16, u16),
    ) -> Self {
        let (width, height) = (f64::from(picture.width.max(1)), f64::from(picture.height.max(1)));
        let (columns, rows) = (width / f64::from(cell_pixels.0), height / f64::from(cell_pixels.1));
        let fitting = (f64::from(room.width) / columns).min(f64::from(room.height) / rows);
        let image = fitting.min((IMAGE_PIXELS_MAX / (width * height)).sqrt());
        let cells = |length: f64| {
            Constraint::Length(
                if mode == VideoMode::Sixel {
                    (length * image).ceil()
                } else {
                    (length * fitting).round()
                }
                .max(1.0) as u16,
            )
        };
        let cells = room.centered(cells(columns), cells(rows));
        let scaled = |scale: f64, step: usize| {
            (((width * scale) as usize).max(1), ((height * scale) as usize / step).max(1) * step)
        };
        let pixels = match glyphs(mode).map(Glyphs::pixels) {
            Some((across, down)) => {
                (across * usize::from(cells.width), down * usize::from(cells.height))
            }
            None if mode == VideoMode::Sixel => scaled(image, 6),
            None => scaled(image.min(1.0), 1),
        };
        Self { mode, cells, pixels }
    }
}
