//! Tiers: buckets that hold the chunks of videos in place of the nodes. Moves to and from them are
//! [migrations](crate::repair).
//!
//! Invariants:
//! - Objects are written and deleted only under a claim, and the marker in the bucket is read before
//!   a move is committed and before each batch of deletes.
//! - Only an object with one of our names is deleted, and only if no version has it or can get it.
//! - A store that does not answer damages nothing. Only its own word that an object is missing, or
//!   wrong bytes time after time, mark a video as damaged.

pub mod client;
pub mod inventory;
pub mod marker;
pub mod policy;
mod scrub;
pub(crate) mod upkeep;
