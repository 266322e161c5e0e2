//! Connections to nodes: channels, failover, retries, client sessions, chunk PUT and GET.

pub mod chain;
pub mod channel;
pub mod chunk;
pub mod connection;
pub mod connector;
pub mod failover;
pub mod follow;
pub mod members;
pub mod retry;
pub mod rpc;
pub mod session;
pub mod tls;
pub mod traffic;

pub use channel::Client;
pub use connector::Connector;
pub use failover::FailoverClient;
pub use session::ClientSession;
