//! The rules of search, on one node with the embedded engine and without a daemon.

mod corpus;
mod index;
mod matches;
mod support;
mod visibility;
