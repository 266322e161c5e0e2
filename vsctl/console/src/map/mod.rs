//! The chunk map of one video. [`chunks`] says where its chunks should be, and [`census`] compares that with what the nodes
//! have answered.

pub mod census;
pub mod chunks;
mod draw;
pub mod survival;
#[cfg(test)]
pub(crate) mod tests;
