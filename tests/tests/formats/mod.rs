//! Decoders of stored bytes. These tests start no node.

mod fuzz;
