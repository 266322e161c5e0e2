//! The certificates of a node (`operate/security.md#certificates`).

pub(crate) mod authority;
pub mod browser;
pub mod node;
pub(crate) mod public;
