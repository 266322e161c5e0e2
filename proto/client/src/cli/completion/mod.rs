//! What the shell offers after a tab.
//!
//! A small script runs `VS_COMPLETE=SHELL PROGRAM --complete LINE`, with the line as it is typed. The first line of the
//! response is `files` if the shell should complete a path, or else `values`, and each further line is a candidate.
//! clap's engine finds the candidates. Its own scripts are not used, because that for bash neither unquotes what is typed
//! nor quotes what it inserts. A build that does not know the variable refuses the flag, and so runs nothing.

pub mod library;
mod line;
pub mod query;
mod respond;
mod shell;

pub use respond::{any_path, respond_if_asked};
pub use shell::Shell;
