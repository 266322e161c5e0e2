//! Connections to servers outside the cluster, which an admin has named.

pub mod addresses;
pub mod http;
mod proxy;
mod server;
pub mod tls;
