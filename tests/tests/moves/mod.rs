//! Data moves when a cluster grows, shrinks or fills up.

mod full_disks;
mod holdups;
mod interrupted;
mod rebalance;
mod scaling;
