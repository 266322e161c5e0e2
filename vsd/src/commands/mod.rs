//! The commands of `vsd`, one file or folder each.

mod absent_dirs;
pub(crate) mod admin_token;
pub(crate) mod background;
pub(crate) mod config_flags;
pub(crate) mod extract;
mod file_owner;
mod first_disks;
pub(crate) mod fsck;
pub(crate) mod healthcheck;
pub(crate) mod init;
pub(crate) mod inspect;
mod journal_access;
pub(crate) mod lost_key;
mod migration;
mod new_chunk_dirs;
pub(crate) mod new_key;
mod node_info;
pub(crate) mod recover;
pub(crate) mod routers;
pub(crate) mod serve;
pub(crate) mod snapshot;
pub(crate) mod stopped_node;
mod tasks;
mod tier_snapshot;
mod timing;
