//! The rules of the library, on one node in a temporary folder.

mod changes;
mod folder_access;
mod folders;
mod lists;
mod names;
mod support;
mod tracks;
mod watching;
