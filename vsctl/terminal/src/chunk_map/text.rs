//! Draws a chunk map for standard output.

use vs_core::{text::sanitize, unit::human_bytes};
use vs_screen::{
    ascii,
    text::{with_escapes, wrap},
    theme::Theme,
};
use vs_wire::v1;
use vsctl_console::{
    map::{census::ChunkMap, survival::FailureUnit},
    redundancy_of,
};

use crate::output::style::Style;

/// The width of the map in a pipe.
const DEFAULT_COLUMNS: usize = 100;

/// Returns the map of a video under a heading, as whole lines.
#[must_use]
pub fn draw(video: &v1::Video, map: &ChunkMap, style: &Style) -> String {
    let columns = style.width.unwrap_or(DEFAULT_COLUMNS);
    let mut heading = format!("{}: {}", video.title, human_bytes(video.logical_bytes));
    // A scheme counts nodes, so it would call the two copies of a mirror one replica.
    if map.survival.unit == FailureUnit::Node {
        heading += &format!(", {}", redundancy_of(video));
    }
    if !video.note.is_empty() {
        heading += &format!("; {}", video.note);
    }

    let mut drawing = String::new();
    for line in map.lines(columns, Theme::new(style.color)) {
        let text = if style.color { with_escapes(&line) } else { line.to_string() };
        drawing += text.trim_end();
        drawing.push('\n');
    }
    if !ascii::has_unicode(|name| std::env::var(name).ok()) {
        drawing = drawing.chars().map(ascii::closest).collect();
    }
    wrap(&sanitize(&heading), columns).join("\n") + "\n" + &drawing
}
