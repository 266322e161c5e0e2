//! How a library is organised: its folders, what the names of files say, and what counts as
//! watched.

pub mod file_names;
pub mod folder;
pub mod naming;
pub mod watching;
