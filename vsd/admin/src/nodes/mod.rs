//! The nodes of the cluster: which are members, which chunks they hold and should hold, and which
//! release they run.

pub(crate) mod chunks;
mod forecast;
pub(crate) mod layout;
pub(crate) mod loss;
pub(crate) mod membership;
mod replicas;
pub(crate) mod single_copy;
mod size;
