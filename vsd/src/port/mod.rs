//! The node's ports, and the gate that every request passes before it is routed.

pub(crate) mod gate;
mod identify;
mod limits;
pub(crate) mod listen;
mod metered;
pub(crate) mod probes;
