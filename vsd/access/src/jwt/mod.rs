//! JSON Web Tokens: the checks that all of them get, and the cluster's own key.

pub(crate) mod check;
pub mod cluster_key;
