//! The man pages, the completions and the guide agree with the programs.

mod generated;
mod guide;
