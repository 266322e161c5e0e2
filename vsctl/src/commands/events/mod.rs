//! `vsctl events`, `vsctl notify …` and `vsctl sink …`.

pub(crate) mod notify;
pub(crate) mod sink;
pub(crate) mod stream;
