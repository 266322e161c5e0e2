//! Why an attempt to deliver has failed, and when the next may come.

use std::time::Duration;

use vs_core::error::Failure;

#[derive(Debug)]
pub(super) struct Refusal {
    pub(super) failure: Failure,
    /// How long the receiver wants to be left alone, if it has said so.
    pub(super) pause: Option<Duration>,
}

impl From<Failure> for Refusal {
    fn from(failure: Failure) -> Self {
        Self { failure, pause: None }
    }
}
