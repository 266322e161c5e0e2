//! The server's side of RTMP, for publishers only.
//!
//! It reads what strangers send before any key is checked (SEC-1). Memory grows only with bytes
//! that have arrived, and until a key is accepted there may be only a few of those.

mod amf;
mod chunks;
mod session;
#[cfg(test)]
mod tests;

pub use session::{Event, Session};
