//! Tiers: buckets that hold the chunks of videos in place of the nodes. Moves to and from them are
//! [migrations](crate::repair).
//!
//! Invariants:
//! - Objects are written and deleted only under a claim, and the marker in the bucket is read before
//!   a move is committed and before each batch of deletes.
//! - Only an object with one of our names is deleted, and only if no version has it or can get it.
//! - A store that does not answer damages nothing. A video is marked as damaged only by the store's
//!   own word about an object, by wrong bytes time after time, or by an object that keeps failing
//!   while others are read.

pub mod check;
pub mod client;
pub mod inventory;
pub mod marker;
pub mod objects;
pub mod policy;
mod scrub;
pub(crate) mod upkeep;
