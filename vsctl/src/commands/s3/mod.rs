//! Tiers, and the options that they share with backups in a bucket.

pub(super) mod key_file;
pub(super) mod options;
pub(super) mod policy;
pub(super) mod scrub;
mod snapshot;
pub(crate) mod tier;
