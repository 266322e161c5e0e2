//! Turns frames into what is written to a terminal.

pub mod cells;
mod frame;
pub mod images;
mod poster;

pub use frame::{Frame, Palette, Rgb, move_to};
