//! The dashboard. `dashboard` runs it and fills a `scene`; `painter` draws the scene on a thread of
//! its own; the other files are pure, so every screen is tested without a terminal.

pub(crate) mod arrange;
mod chapters;
mod chat;
mod chunk_map;
mod consensus;
pub(crate) mod dashboard;
pub(crate) mod draw;
pub(crate) mod gallery;
pub(crate) mod keys;
mod nodes;
pub(crate) mod painter;
pub(crate) mod panes;
pub(crate) mod picture;
pub(crate) mod scene;
mod skipping;
mod stepping;
#[cfg(test)]
mod tests;
