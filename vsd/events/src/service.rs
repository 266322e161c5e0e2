//! [`EventService`], which the other files of this crate give its operations.

use vsd_meta::Meta;

/// The event stream and its sinks, as callers see them. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct EventService {
    pub meta: Meta,
}
