//! [`TierService`], which the other files of this folder give its operations.

use std::sync::Arc;

use vsd_meta::Meta;

use crate::host::io::DaemonHost;

/// Manages the tiers of the cluster. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct TierService {
    pub meta: Meta,
    pub host: Arc<DaemonHost>,
}
