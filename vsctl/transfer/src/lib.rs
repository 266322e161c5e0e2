//! Uploads and downloads of videos.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod download;
pub mod scan;
pub mod upload;
