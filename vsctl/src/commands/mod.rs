//! One file or folder for each command.

pub(crate) mod about;
pub(crate) mod chunk;
pub(crate) mod cluster;
pub(crate) mod config;
pub(crate) mod config_file;
pub(crate) mod context;
pub(crate) mod download;
mod explain;
mod fragments;
pub(crate) mod job;
pub(crate) mod layout;
pub(crate) mod ls;
pub(crate) mod maintenance;
pub(crate) mod move_plan;
pub(crate) mod node;
mod posters;
pub(crate) mod rebalance;
pub(crate) mod redundancy;
pub(crate) mod repair;
pub(crate) mod settings;
pub(crate) mod shortcuts;
pub(crate) mod show;
pub(crate) mod space;
pub(crate) mod status;
pub(crate) mod track;
pub(crate) mod upload;
pub(crate) mod video;
