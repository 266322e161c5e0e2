//! The commands of the README and the guide work as they are printed.

mod commands;
