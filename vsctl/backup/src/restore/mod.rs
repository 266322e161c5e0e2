//! Brings a backup into a library.

pub mod action;
pub mod details;
mod judge;
pub mod named;
pub mod present;
pub mod reset;
pub mod reset_plan;
pub mod restorer;
pub mod run;
pub mod sidecars;
pub mod upload;
