//! Decoders of stored and uploaded bytes. These tests start no node.

mod fuzz;
mod index_probe;
mod remux;
