//! Connections to servers outside the cluster, which an admin has named.

pub mod http;
pub mod tls;
