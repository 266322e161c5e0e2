//! `vsd` processes: one node, a cluster of them, and `vsd dev`.

mod cluster;
pub mod data_disks;
mod dev;
mod mount;
mod node;
mod observe;
pub mod system_disk;
mod timing;

pub use self::{
    cluster::Cluster,
    dev::Dev,
    mount::Mount,
    node::{FirstStart, Node, files_below},
    observe::ask,
    timing::Timing,
};
