//! Where the files of a backup are: in a folder, or in a bucket under the same names.

mod bucket;
mod bucket_lock;
mod bucket_tracks;
pub mod files;
pub mod folder;
pub mod place;
pub(crate) mod scratch;
mod sealed;
mod sealed_folder;
pub(crate) mod source;
