//! The player on modelled networks in simulated time, for `vsctl lab smart-vs-naive`.

pub mod network;
pub mod predictors;
pub mod run;
pub mod statistics;
pub mod trace;
