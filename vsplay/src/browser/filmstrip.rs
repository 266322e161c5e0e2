//! Frames from all over a clip, each with its time, in place of the clip's one picture.

use ratatui::{buffer::Buffer, layout::Rect, text::Line, widgets::Widget};
use vs_core::unit::format_length;
use vs_screen::theme::Theme;
use vs_wire::v1;

use super::posters::{Fit, Motif, ScreenPictures};

const FRAMES_ACROSS: u16 = 2;
const BANDS_MAX: u16 = 3;

/// Draws as many bands of frames as fit into `room`, and returns how many rows they take.
///
/// `None` if none fit, or if the gateway has no frames of this video.
pub(super) fn draw(
    cells: &mut Buffer,
    room: Rect,
    video: &v1::Video,
    pictures: &mut ScreenPictures<'_>,
    theme: Theme,
) -> Option<u16> {
    // A cell is twice as high as it is wide. Each frame has a gap to its right, and its time below.
    let pitch = (room.width + 1) / FRAMES_ACROSS;
    let columns = pitch.checked_sub(1)?;
    let rows = (columns * 9).div_ceil(32);
    let bands = (room.height / (rows + 1)).min(BANDS_MAX);

    // Each frame is from the middle of its share of the clip.
    let count = bands * FRAMES_ACROSS;
    let time_of = |nth: u16| video.duration_ms * u64::from(2 * nth + 1) / u64::from(2 * count);
    if count == 0 || pictures.has_failed(&video.id, Motif::Frame { at_ms: time_of(0) }) {
        return None;
    }

    for nth in 0..count {
        let left = room.x + nth % FRAMES_ACROSS * pitch;
        let top = room.y + nth / FRAMES_ACROSS * (rows + 1);
        let at_ms = time_of(nth);

        let frame = Rect::new(left, top, columns, rows);
        pictures.place(&video.id, Motif::Frame { at_ms }, frame, Fit::Whole);
        let label = Line::styled(format_length(at_ms), theme.dim()).centered();
        label.render(Rect::new(left, top + rows, columns, 1), cells);
    }
    Some(bands * (rows + 1))
}
