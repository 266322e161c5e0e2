//! The port for Jellyfin's apps (`use/apps.md`): the part of Jellyfin's API that they use, as an adapter
//! over the services of a node.
//!
//! The gate (`vsd/src/port/gate.rs`) asks [`admission`] what a request needs and what it shows, and
//! applies the same checks and limits as on the other ports. [`routes::answer`] then calls a handler.
//!
//! Invariants:
//! - Nothing of the library is served without the token of an app, or an item key that names one.
//! - No path and no query is logged as it came, since either may hold a token or a key.
//! - It stores nothing of its own. Browsing and playing need no quorum.

pub mod admission;
pub mod discovery;
mod failure_log;
mod handlers;
mod items;
mod media;
mod protocol;
mod request;
pub mod routes;
pub mod server;
mod sockets;
