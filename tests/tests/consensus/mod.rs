//! The metadata of a cluster while its nodes fail, are cut off, come back or are lost for good.

mod cluster;
mod disaster_recovery;
mod histories;
mod rejoin;
mod stalls;
