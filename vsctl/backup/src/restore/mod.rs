//! Brings a backup into a library.

pub mod details;
pub mod present;
pub mod reset;
pub mod restorer;
pub mod run;
pub mod sidecars;
pub mod upload;
