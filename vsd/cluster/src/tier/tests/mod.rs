//! The rules of tiers, on one node in a temporary folder and a bucket in memory.

mod cache;
mod manage;
mod memory_bucket;
mod ownership;
mod policy;
mod support;
