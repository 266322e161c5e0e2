//! The engine for OpenSearch and Elasticsearch, over their HTTP API.

mod bodies;
mod client;
pub(crate) mod index;
