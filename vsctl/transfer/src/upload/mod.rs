//! Sends one file to the cluster, and resumes an interrupted upload.
//!
//! Invariants:
//! - The server's offset counts: after an interruption, sending continues from there.
//! - An upload is not finished if its file has changed meanwhile.
//! - The server always gets the length of a file to compare, and the SHA-256 whenever it is known.

pub mod albums;
pub mod append;
pub mod beside;
pub mod details;
pub mod duplicate;
mod exported;
pub mod fill_in;
pub mod healable;
pub mod limits;
pub mod one_file;
pub mod options;
pub mod resume;
pub mod send;
pub mod source;
pub mod spelling;
pub mod transfer;
pub mod turn;
