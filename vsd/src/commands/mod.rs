//! The commands of `vsd`, one file or folder each.

pub(crate) mod config_flags;
mod file_owner;
pub(crate) mod fsck;
pub(crate) mod init;
pub(crate) mod inspect;
pub(crate) mod recover;
pub(crate) mod serve;
pub(crate) mod snapshot;
pub(crate) mod stopped_node;
