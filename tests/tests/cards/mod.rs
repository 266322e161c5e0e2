//! A folder goes in whole, comes back as it was, and is proved to be safe.

mod backups;
mod failing;
mod files;
mod histories;
mod keeping;
mod last_copy;
mod layouts;
mod litter;
mod media;
mod own_videos;
mod permissions;
mod trees;
mod verifying;
