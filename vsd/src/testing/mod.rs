//! Test support: `vsd dev`, network, disk and memory faults, and benchmark hooks.

pub(crate) mod bench;
pub(crate) mod dev;
pub(crate) mod faults;
pub(crate) mod faulty_disk;
