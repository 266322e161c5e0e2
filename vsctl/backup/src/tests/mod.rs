//! The rules of backups, without a library or a process.

mod guards;
mod history;
mod plans;
mod support;
mod tables;
