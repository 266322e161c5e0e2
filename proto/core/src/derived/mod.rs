//! Derived originals. The tracks of a video hold nearly all bytes of the uploaded file, so the file
//! is not stored a second time. Each of its chunks has a [recipe] instead, from which it is
//! [rebuilt](rebuild).
//!
//! Invariants:
//! - A derived chunk keeps its SHA-256 and its place in the manifest.
//! - A recipe needs no other recipe, and its sources are stored tracks.
//! - Rebuilding only copies bytes. It knows no container and no codec.

pub mod rebuild;
pub mod recipe;
