//! The metadata of a cluster while its nodes fail, are cut off, come back or are lost for good.

mod cluster;
mod copies;
mod disaster_recovery;
mod histories;
mod power_cut;
mod rejoin;
mod restored;
mod stalls;
