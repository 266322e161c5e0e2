//! Deletes this node's replicas that the cluster does not need.

pub mod collector;
