//! [`AccessService`], which the other files of this crate give its operations.

use std::sync::Arc;

use vsd_base::web_address::WebAddress;
use vsd_library::{Library, videos::reader::NodeReader};
use vsd_meta::Meta;

use crate::logins::Logins;

/// The operations of `access` that need more than the metadata.
#[derive(Clone, Debug)]
pub struct AccessService {
    pub meta: Meta,
    pub library: Library,
    pub reader: Arc<NodeReader>,
    pub logins: Arc<Logins>,
    pub web_address: WebAddress,
}
