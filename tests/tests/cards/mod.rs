//! A folder goes in whole, comes back as it was, and is proved to be safe.

mod backups;
mod keeping;
mod last_copy;
mod layouts;
mod media;
mod permissions;
mod trees;
mod verifying;
