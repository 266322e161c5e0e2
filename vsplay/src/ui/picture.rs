//! Where the picture is on the screen, and with how many pixels.

use ratatui::{
    layout::{Constraint, Rect},
    symbols::pixel::{OCTANTS, QUADRANTS},
};
use vs_core::media::picture::Picture;
use vsplay_core::picture::cells::Glyphs;

use crate::options::VideoMode;

/// The assumed size of a cell, for terminals that do not report it.
pub(super) const CELL_PIXELS: (u16, u16) = (8, 16);
/// What kitty knows the frames of a video by.
pub(super) const VIDEO_IMAGE_ID: u32 = 1;
/// A terminal could not take larger images 24 times a second. kitty scales the image up; sixels
/// stay this small.
const IMAGE_PIXELS_MAX: f64 = 854.0 * 480.0;

/// The cells that the picture covers, and the width and height that frames are decoded to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PictureArea {
    pub(crate) mode: VideoMode,
    pub(crate) cells: Rect,
    pub(crate) pixels: (usize, usize),
}

/// How a terminal draws still pictures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StillMode {
    pub(super) mode: VideoMode,
    /// The width and the height of a cell.
    pub(crate) cell_pixels: (u16, u16),
}

impl StillMode {
    /// The largest area with this shape in the middle of `room`, which must not be empty.
    pub(crate) fn fit(self, (width, height): (usize, usize), room: Rect) -> PictureArea {
        let side = |pixels: usize| u32::try_from(pixels).unwrap_or(u32::MAX);
        let shape = Picture { width: side(width), height: side(height), hdr: None };
        PictureArea::fit(self.mode, shape, room, self.cell_pixels)
    }
}

/// The characters that a mode draws with. None for modes that use images.
pub(super) fn glyphs(mode: VideoMode) -> Option<Glyphs> {
    match mode {
        VideoMode::Octant => Some(Glyphs::Blocks(&OCTANTS)),
        VideoMode::Quadrant => Some(Glyphs::Blocks(&QUADRANTS)),
        VideoMode::Half => Some(Glyphs::Blocks(&[' ', '▀', '▄', '█'])),
        VideoMode::Ascii => Some(Glyphs::Ascii),
        _ => None,
    }
}

/// The name of a mode as the dashboard shows it.
pub(super) fn mode_name(mode: VideoMode) -> String {
    if mode == VideoMode::Half {
        "half-block".to_owned()
    } else {
        format!("{mode:?}").to_lowercase()
    }
}

impl PictureArea {
    /// The largest area with the picture's shape in the middle of `room`, which must not be empty.
    #[allow(clippy::cast_possible_truncation, reason = "within the screen")]
    pub(super) fn fit(
        mode: VideoMode,
        picture: Picture,
        room: Rect,
        cell_pixels: (u16, u16),
    ) -> Self {
        let width = f64::from(picture.width.max(1));
        let height = f64::from(picture.height.max(1));
        let columns = width / f64::from(cell_pixels.0);
        let rows = height / f64::from(cell_pixels.1);

        // The scale at which the picture fills the room, and the same within the limit for images.
        let fitting = (f64::from(room.width) / columns).min(f64::from(room.height) / rows);
        let image = fitting.min((IMAGE_PIXELS_MAX / (width * height)).sqrt());

        let to_cells = |length: f64| {
            let count = if mode == VideoMode::Sixel {
                (length * image).ceil()
            } else {
                (length * fitting).round()
            };
            Constraint::Length(count.max(1.0) as u16)
        };
        let cells = room.centered(to_cells(columns), to_cells(rows));

        // The height is rounded down to a multiple of `step`. Sixels come in bands of six rows.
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
