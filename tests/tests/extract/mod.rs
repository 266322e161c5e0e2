//! `vsd extract` turns chunk directories into files, without a node.

mod damage;
mod libraries;
pub(crate) mod support;
