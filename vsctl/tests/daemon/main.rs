//! Runs the vsctl binary against a fake daemon, and checks requests, output and exit codes.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should say where")]

mod cluster;
mod fake;
mod library;
mod maintenance;
mod moves;
mod upload_faults;
mod uploads;
