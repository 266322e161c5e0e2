//! What the libraries of `vsctl` are given in place of a terminal.

pub mod audit;
pub mod calls;
pub mod clock;
pub mod context;
pub mod key_file;
pub mod text;
pub mod ui;
