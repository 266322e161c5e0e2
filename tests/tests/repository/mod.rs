//! Rules for the files of the repository. These tests start no node.

mod backed_up;
mod citations;
mod conditions;
mod deployment_files;
mod fresh_builds;
mod imports;
mod lints;
mod mutants;
mod packages;
mod rocksdb_build;
mod scratch;
mod test_lists;
mod tidy;
mod touched_subjects;
