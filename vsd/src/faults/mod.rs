//! Network, disk and memory faults that `vsctl lab` injects into the nodes of `vsd dev`.

pub(crate) mod faulty_disk;
pub(crate) mod injector;
