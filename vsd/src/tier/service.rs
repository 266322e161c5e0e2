//! What the operations on tiers and on the nightly backup share.

use std::sync::Arc;

use crate::{cluster::io::DaemonHost, meta::handle::Meta};

/// Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct TierService {
    pub(crate) meta: Meta,
    pub(crate) host: Arc<DaemonHost>,
}
