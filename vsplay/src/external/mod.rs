//! `--player mpv|ffplay`: another program plays what this one fetches, and its position is the
//! clock.

mod dash;
mod edit_list;
mod mpv;
pub(crate) mod player;
