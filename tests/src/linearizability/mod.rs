//! Whether a history could have happened one operation after another, each at a moment between its
//! call and its return.
//!
//! The search is Wing and Gong's with Lowe's improvements ("Testing for linearizability", 2017): an
//! operation takes effect as late as possible, directly before the first return that needs it, and
//! no configuration is visited twice. Keys are checked one by one: a history is linearizable when
//! each of its keys is.
//!
//! An operation of unknown outcome may take effect at any moment after its call, or never. Such
//! operations stay open, which makes these searches explode. Three things keep it cheap without
//! changing the result:
//! - open operations with the same input are counted, not distinguished;
//! - of two configurations that differ only in how many of these they used, the one that used fewer
//!   is kept;
//! - a model may rank its states ([`Model::rank`]), so that later answers bound what may have
//!   happened before.

mod model;
mod search;
#[cfg(test)]
mod tests;
pub mod videos;
mod violation;

pub use self::{
    model::{Model, Operation, OperationOf},
    violation::{Violation, check},
};
