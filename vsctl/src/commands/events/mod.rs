//! `vsctl events` and `vsctl sink …`.

pub(crate) mod sink;
pub(crate) mod stream;
