//! Videos survive lost nodes and damaged replicas, and get their redundancy back.

mod handoff;
mod losses;
mod narrow_stripes;
mod repair;
mod schemes;
mod storms;
mod survival;
mod unstored;
