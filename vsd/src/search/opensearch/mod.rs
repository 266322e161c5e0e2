//! The engine for OpenSearch and Elasticsearch, over their HTTP API.

mod bodies;
mod client;
pub(super) mod index;
