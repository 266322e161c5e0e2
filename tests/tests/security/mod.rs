//! Accounts and permissions, TLS, and encryption at rest.

mod access;
mod aliases;
mod applications;
mod browsers;
mod devices;
pub(crate) mod encryption;
mod erasure;
mod guest_copies;
mod hiding;
mod links;
mod local_users;
mod location;
mod members;
mod plain_port;
mod tls;
