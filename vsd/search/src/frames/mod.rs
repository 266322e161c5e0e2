//! The fingerprints and the vectors of the library (`man/guide/internals/frames.md`).
//!
//! One worker keeps them on its own disk, and the other nodes ask it. Storing them as tracks was rejected: they can be made
//! again, and every backup, tier and repair would have had to know that.
//!
//! Invariant: they are kept for assets, and know nothing of permissions. Callers see only what their videos have.

mod fingerprints;
pub(crate) mod index;
mod job;
#[cfg(test)]
mod large;
mod pictures;
mod tidying;
mod vectors;
