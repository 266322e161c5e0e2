//! `--player mpv|ffplay`: another program plays what this one fetches, and its position is the
//! clock.

mod dash;
mod mpv;
pub(crate) mod player;
