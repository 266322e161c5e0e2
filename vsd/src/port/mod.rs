//! The node's port: its listeners, and the gate that every request passes.
//!
//! `listen` accepts a connection, and gives each request to `gate`. That has `pass` admit it, sends
//! it to the router of gRPC or of HTTP, and has `audit_entry` record it.

mod audit_entry;
pub(crate) mod gate;
pub(crate) mod identify;
mod limits;
mod linger;
pub(crate) mod listen;
mod metered;
mod pass;
mod permissions;
mod service_levels;
mod traced;
