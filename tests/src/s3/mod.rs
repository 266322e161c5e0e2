//! A real server of S3, and a proxy that spoils what goes through it.

mod proxy;
mod store;

pub use proxy::{Mode, S3Proxy};
pub use store::{S3, await_scheme, move_to};
