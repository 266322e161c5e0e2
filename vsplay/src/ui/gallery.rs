//! The still pictures of a screen of the library, of which only those that have changed are drawn.

use std::{collections::VecDeque, sync::Arc};

use ratatui::buffer::Buffer;
use vsplay_core::picture::{Frame, Palette, cells::Canvas, images, move_to};

use super::picture::{PictureArea, VIDEO_IMAGE_ID, glyphs};
use crate::options::VideoMode;

/// No page has this in a blank cell, so a cell that is said to have it is written again.
const OUTDATED_CELL: char = '?';

/// A picture and its place. The cells there are blank in the text of the screen.
#[derive(Clone, Debug)]
pub(crate) struct Still {
    pub(crate) area: PictureArea,
    /// The image, scaled to the pixel size of `area`.
    pub(crate) frame: Arc<Frame>,
    pub(crate) palette: Palette,
}

impl Still {
    fn is_same(&self, other: &Self) -> bool {
        self.area == other.area && Arc::ptr_eq(&self.frame, &other.frame)
    }

    /// No two pictures of a screen begin in one cell.
    fn image_id(&self) -> u32 {
        VIDEO_IMAGE_ID + 1 + (u32::from(self.area.cells.y) << 16 | u32::from(self.area.cells.x))
    }
}

/// The pictures that the terminal shows, and those that it is yet to be sent.
#[derive(Debug, Default)]
pub(super) struct Gallery {
    shown: Vec<Still>,
    waiting: VecDeque<Still>,
}

impl Gallery {
    /// Removes the pictures that are not wanted any more, and queues the new ones. `text` is what the
    /// terminal is known to show.
    pub(super) fn replace(&mut self, wanted: Vec<Still>, text: &mut Buffer, out: &mut Vec<u8>) {
        let is_unwanted = |shown: &mut Still| !wanted.iter().any(|still| still.is_same(shown));
        for old in self.shown.extract_if(.., is_unwanted) {
            if old.area.mode == VideoMode::Kitty {
                images::delete_kitty(old.image_id(), out);
            }
            for position in old.area.cells.intersection(text.area).positions() {
                text[position].set_char(OUTDATED_CELL);
            }
        }

        let is_new = |still: &Still| !self.shown.iter().any(|shown| shown.is_same(still));
        self.waiting = wanted.into_iter().filter(is_new).collect();
    }

    pub(super) fn has_waiting(&self) -> bool {
        !self.waiting.is_empty()
    }

    /// Draws one picture, so that the response to a key never waits for a whole wall of them.
    pub(super) fn draw_next(&mut self, out: &mut Vec<u8>) {
        let Some(still) = self.waiting.pop_front() else { return };
        let PictureArea { mode, cells, .. } = still.area;
        let origin = (cells.x.into(), cells.y.into());

        if let Some(glyphs) = glyphs(mode) {
            Canvas::new(glyphs, still.palette, origin).draw(&still.frame, usize::MAX, out);
        } else {
            move_to(out, origin);
            match mode {
                VideoMode::Kitty => {
                    images::kitty(still.image_id(), &still.frame, cells.width, cells.height, out)
                }
                _ => images::sixel(&still.frame, out),
            }
        }
        self.shown.push(still);
    }
}

#[cfg(test)]
mod tests {
    use ratatui::layout::Rect;

    use super::*;

    fn still(column: u16) -> Still {
        Still {
            area: PictureArea {
                mode: VideoMode::Kitty,
                cells: Rect::new(column, 0, 1, 1),
                pixels: (1, 1),
            },
            frame: Arc::new(Frame { width: 1, pixels: vec![[0; 3]] }),
            palette: Palette::True,
        }
    }

    #[test]
    fn only_a_picture_that_has_changed_is_erased_and_drawn() {
        let blank = Buffer::empty(Rect::new(0, 0, 3, 1));
        let mut text = blank.clone();
        let mut gallery = Gallery::default();
        let mut show = |wanted: Vec<Still>| {
            let mut out = Vec::new();
            gallery.replace(wanted, &mut text, &mut out);
            while gallery.has_waiting() {
                gallery.draw_next(&mut out);
            }
            String::from_utf8(out).unwrap()
        };

        let kept = still(0);
        assert_eq!(show(vec![kept.clone(), still(1)]).matches("a=T").count(), 2);
        let second = show(vec![kept, still(2)]);
        assert!(
            second.starts_with("\x1b_Ga=d,d=I,i=3,") && second.matches("a=T").count() == 1,
            "{second}"
        );
        assert_eq!(Vec::from_iter(text.diff(&blank).iter().map(|(column, ..)| *column)), [1]);
    }
}
