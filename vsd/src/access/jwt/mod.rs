//! JSON Web Tokens: the checks that all of them get, and the cluster's own key.

pub(super) mod check;
pub(crate) mod cluster_key;
mod crypto;
