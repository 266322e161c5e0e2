//! Accounts and permissions, TLS, and encryption at rest.

mod access;
mod applications;
mod browsers;
mod devices;
mod encryption;
mod links;
mod tls;
