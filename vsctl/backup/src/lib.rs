//! A library in a folder or a bucket (`man/guide/operate/backup.md`).
//!
//! Invariants:
//! - A video's record is written once its files are verified and durable, so an interrupted backup
//!   is smaller, but intact.
//! - A run notes what it has to copy before it copies anything, so a smaller backup never passes
//!   for a whole one.
//! - Only `--prune` deletes a video from a backup.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod claim;
pub mod copies;
pub mod create;
pub mod export;
pub mod extract;
pub mod format;
pub mod group;
mod joined;
pub mod known;
pub mod medium;
pub mod placement;
pub mod read;
pub mod report;
pub mod restore;
pub mod selection;
pub mod tables;
#[cfg(test)]
mod tests;
pub mod verify;
