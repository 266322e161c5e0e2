//! The theme and the widgets that the console and the player share.

pub mod ascii;
pub mod chunk_map;
pub mod graph;
pub mod text;
pub mod theme;
