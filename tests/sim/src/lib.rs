//! Deterministic simulation of V-Stack: one thread, no Raft, no async runtime, and the same run for
//! the same seed.
//!
//! It runs the real storage engine, metadata, planners, repair, uploads, read plans and player.
//! Network, disks, clocks, processes and clients are simulated, with faults. It records what
//! clients were promised, and checks the [`invariant`]s during the run.
//!
//! Modules in reading order: `random`, `case`, `draw` and `crowded` (what a seed decides), `kernel` (time and
//! tasks), `net`, `machine` and `log`, `node` (the simulated daemon), `client`, `operator`,
//! `session`, `reader` and `play` (users), `oracle`, `promise` and `invariant` (checks), `faults`
//! and `fault_limits` (faults), `run` (one case), `shrink` (smaller cases).

pub mod args;
mod bucket;
pub mod case;
pub mod client;
mod crowded;
mod draw;
mod fault_limits;
mod faults;
pub mod invariant;
mod journal;
pub mod kernel;
pub mod log;
pub mod machine;
pub mod media_file;
pub mod message;
pub mod net;
pub mod node;
mod operator;
pub mod oracle;
mod play;
pub mod promise;
pub mod random;
pub mod reader;
pub mod replica;
pub mod run;
mod session;
pub mod shrink;
mod stream;
#[cfg(test)]
mod tests;
pub mod trace;
mod watch;
pub mod world;
