//! Histories: what several clients asked of a cluster and were answered, checked for
//! linearizability (CON-1, CON-3).
//!
//! Clients share a few videos. They create, rename, compare and set, delete, read and list. A call
//! that changes something belongs to a client session and is repeated with its number, at any node,
//! until its outcome is known or a time is over.
//!
//! The response to a change has its revision; the rest is the video as read afterwards. That read is
//! an operation of its own between call and answer, and so is each item of a list.

mod client;
mod record;
mod recording;

pub use self::{
    record::{History, Kind, Record, SharedVideo},
    recording::Recording,
};
