//! Rules for the files of the repository. These tests start no node.

mod citations;
mod drift;
mod imports;
mod rocksdb_build;
mod tidy;
