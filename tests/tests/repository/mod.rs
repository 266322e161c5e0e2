//! Rules for the files of the repository. These tests start no node.

mod backed_up;
mod citations;
mod deployment_files;
mod imports;
mod mutants;
mod rocksdb_build;
mod tidy;
