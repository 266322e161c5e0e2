//! `vsctl search` and `vsctl search-index …`.

pub(crate) mod index;
pub(crate) mod ranked;
