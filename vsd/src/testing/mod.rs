//! What only tests and benchmarks use: short waits, and access to the parts that are measured.

pub(crate) mod bench;
pub(crate) mod timing;
