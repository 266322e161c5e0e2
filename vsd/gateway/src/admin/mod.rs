//! Administration as JSON. Each handler calls the service that `vsctl` reaches over gRPC.
//!
//! Invariant: `guard` refuses all of these routes to other web sites, and at `gateway.http_listen`.

mod accounts;
mod groups;
mod jobs;
mod nodes;
pub(crate) mod routes;
mod storage;
