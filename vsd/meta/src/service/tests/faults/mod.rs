//! The real metadata service under seeded faults: openraft with our log, state, elections and snapshot transfer.
//!
//! A seed chooses three or five nodes and three rounds of two overlapping faults, while clients write and read. It fixes
//! the faults but not the threads' timing, so a failing seed may need several runs to fail again.

mod cluster;
mod fault;
mod history;
mod network;
mod node;
mod scenarios;
mod seeds;
