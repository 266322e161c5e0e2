//! A folder goes in whole, comes back as it was, and is proved to be safe.

mod keeping;
mod layouts;
mod permissions;
mod trees;
mod verifying;
