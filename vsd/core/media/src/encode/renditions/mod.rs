//! Makes renditions piece by piece, on all workers, and first where somebody is waiting.
//!
//! A [`plan`] cuts a rendition into pieces before any is made, so playlists can [`offer`] it. Each
//! worker's [`scheduler`] takes consecutive pieces from the `queue` under a lease. One `run` of ffmpeg
//! makes them, and each joins the [`draft`] as soon as it is there. A complete draft becomes a track
//! (`finish`).

mod audio;
pub mod draft;
pub mod encoder_host;
mod filters;
pub(super) mod finish;
pub mod h264;
mod lead_in;
mod leased_run;
pub mod offer;
mod output;
pub mod plan;
mod queue;
mod run;
pub mod scheduler;
mod source;
pub mod survey;
#[cfg(test)]
mod tests;
mod video;
