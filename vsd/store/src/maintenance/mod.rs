//! A thread for each chunk directory that scrubs and compacts it, and the responses to `vsctl scrub`
//! and `vsctl compact`.

pub mod service;
mod uptime;
pub mod worker;
