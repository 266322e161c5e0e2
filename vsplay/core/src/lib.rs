//! The player as a pure state machine: [`Player::step`](player::Player::step) takes the time and
//! one event, and returns the effects that the caller carries out.
//!
//! There is no clock, network or thread here, and the caller keeps the bytes of each chunk. So
//! every rule is tested in simulated time.
//!
//! Invariants:
//! - Fetches in flight never exceed `concurrency`; bytes buffered and requested never exceed the
//!   memory limit.
//! - Each track is fed in play order, every chunk once per restart of the outputs, and only after
//!   verification (INT-1).
//! - After a seek nothing from the old position is fed.
//! - A failing node delays a chunk, but does not end the playback (AVL-2).

pub mod buffer;
pub mod clock;
mod estimate;
pub mod event;
mod fetch;
mod hedge;
pub mod lab;
pub mod live;
pub mod map;
pub mod node;
mod parts;
pub mod picker;
pub mod picture;
pub mod placement;
pub mod player;
mod quality;
mod random;
pub mod report;
mod scheduler;
pub mod settings;
pub mod snapshot;
mod state;
mod stripe;
pub mod subtitles;
pub mod throughput;
pub mod timeline;
mod verdict;
