//! Test support: `vsd dev`, network, disk and memory faults, short waits, and benchmark hooks.

pub(crate) mod bench;
pub(crate) mod dev;
pub(crate) mod faults;
pub(crate) mod faulty_disk;
pub(crate) mod timing;
