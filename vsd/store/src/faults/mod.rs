//! Network, disk and memory faults that `vsctl lab` injects into the nodes of `vsd dev`.

pub mod faulty_disk;
pub mod injector;
