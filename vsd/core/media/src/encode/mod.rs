//! Adds tracks to a video that is playable already: renditions by workers, and subtitles or a
//! poster by any node. Workers also check the tracks of a stored video, and make them anew.
//!
//! Each added track is written as a pending version under a lease, and committed alone
//! (`meta/apply/tracks.rs` has the rules).

pub mod blockers;
mod captions;
pub mod encoder;
pub mod ladder;
pub mod new_track;
pub mod planner;
pub mod renditions;
pub mod reprocess;
mod revision;
pub mod screen_text;
pub mod stored_check;
pub mod transcript;
pub mod worker;
