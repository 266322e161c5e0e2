//! The console under made-up clusters, without a terminal.

mod keys;
mod scenes;
mod screens;
