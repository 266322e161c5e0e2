//! Where the files of a backup are: in a folder, or in a bucket under the same names.

mod bucket;
mod bucket_lock;
mod bucket_tracks;
pub(super) mod files;
pub(super) mod folder;
pub(super) mod place;
pub(super) mod scratch;
pub(super) mod source;
