//! What every part of the daemon needs: the configuration, the log, metrics, the `Call` of a request,
//! and what all gRPC services and HTTP routes share.

pub mod call;
pub mod checked_toml;
pub mod concurrency_limit;
pub mod config;
pub mod files;
pub mod http;
mod log_filter;
pub mod logging;
pub mod metrics;
mod opaque_debug;
pub mod poll;
pub mod rpc;
pub mod socket_owner;
pub mod steps;
pub mod supervisor;
pub mod system;
pub mod web_address;
pub mod writer_stall;

/// `#[boxed]` is for an `async fn` that other crates await.
///
/// The body of an ordinary `async fn` is compiled again in every crate and every codegen unit that
/// awaits it, together with all that it awaits itself. With this attribute it is a plain function
/// that returns a boxed future, so it is compiled once, and a call costs one allocation. A
/// `Box::pin` at the caller does not have that effect.
///
/// The attribute cannot name the lifetimes of `impl Trait`, `View<'_>` or `self: &Arc<Self>`. Such a
/// function stays short and passes its work on to a boxed one.
pub use async_recursion::async_recursion as boxed;
