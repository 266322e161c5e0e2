//! `vsd` processes: one node, a cluster of them, and `vsd dev`.

mod cluster;
mod dev;
mod mount;
mod node;
mod observe;
mod timing;

pub use self::cluster::Cluster;
pub use self::dev::Dev;
pub use self::mount::Mount;
pub use self::node::{FirstStart, Node};
pub use self::timing::Timing;
