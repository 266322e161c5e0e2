//! The certificates of a node (`security.md#certificates`).

pub(crate) mod authority;
pub(crate) mod browser;
pub(crate) mod node;
pub(crate) mod public;
