//! Connections to servers outside the cluster, which an admin has named.

pub(crate) mod http;
pub(crate) mod tls;
