//! Uploads and downloads of videos, and the check that local files are in the library.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod download;
pub mod scan;
pub mod upload;
pub mod verify;
