//! The whole life of a library, drawn from a seed: ordinary acts, disasters, and an owner who does
//! what the product tells them to.
//!
//! A [model](model) says what the owner should still have. After each step, nothing of that may be
//! missing unless the product has said so.

mod acts;
mod check;
mod disasters;
mod disk_changes;
mod files;
mod hints;
mod histories;
mod machines;
mod model;
mod owner;
mod seeds;
mod system_disk;
