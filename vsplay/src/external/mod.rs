//! `--player mpv|ffplay`: another program plays what this one fetches, and its position is the clock.

mod hls;
mod mpv;
pub(crate) mod player;
