//! The rules of search and of duplicates, on one node with the embedded engine and without a daemon.

mod corpus;
mod duplicates;
mod index;
mod matches;
mod support;
mod visibility;
