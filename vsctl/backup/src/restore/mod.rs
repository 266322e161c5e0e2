//! Brings a backup into a library.

pub mod action;
mod catch_up;
pub mod details;
pub mod named;
pub mod present;
pub mod reset;
pub mod reset_plan;
pub mod restorer;
pub mod run;
pub mod sidecars;
pub mod upload;
