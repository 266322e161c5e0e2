//! What all programs of V-Stack share, as pure code: ids, limits, units, errors, layouts,
//! manifests, stripes and reads.
//!
//! Invariants:
//! - No I/O, clock, randomness or threads: everything that varies is an argument.
//! - Every later release reads what is encoded here. New fields have a default, and no field
//!   changes its meaning.

pub mod backoff;
pub mod bucket;
pub mod cipher;
pub mod codec;
pub mod crc;
pub mod derived;
pub mod embed;
pub mod erased;
pub mod error;
pub mod event_type;
pub mod group;
pub mod hash;
pub mod id;
pub mod layout;
pub mod limit;
pub mod manifest;
pub mod media;
pub mod mutant;
pub mod natural;
pub mod placement;
pub mod pool;
pub mod random;
pub mod read;
pub mod running_hash;
pub mod score;
pub mod site;
pub mod state;
pub mod stripe;
pub mod subtitles;
pub mod survival;
pub mod sync;
pub mod text;
pub mod tier;
pub mod token;
pub mod token_bucket;
pub mod unit;
pub mod version;
pub mod words;
