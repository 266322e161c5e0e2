//! Data moves when a cluster grows, shrinks or fills up.

mod blockers;
mod full_disks;
mod interrupted;
mod rebalance;
mod scaling;
mod shrinking;
