//! [`EventService`], which the other files of this folder give its operations.

use crate::meta::handle::Meta;

/// The event stream and its sinks, as callers see them. It is cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct EventService {
    pub(crate) meta: Meta,
}
