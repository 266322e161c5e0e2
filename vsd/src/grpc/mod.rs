//! The gRPC services. Each method only unpacks its request, calls an operation of a service, and
//! packs the answer.
//!
//! The gate has checked the caller's role before, by `vsd_core::access::routes`.

mod access;
mod admin;
mod backup;
mod events;
mod library;
mod live;
mod meta;
mod operations;
pub(crate) mod router;
mod search;
mod tiers;
mod upload;
