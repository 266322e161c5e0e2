//! [`AccessService`], which the other files of this crate give its operations.

use std::sync::Arc;

use vsd_base::{config::Config, web_address::WebAddress};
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

impl AccessService {
    pub fn new(
        config: &Config,
        meta: Meta,
        library: Library,
        reader: Arc<NodeReader>,
        logins: Arc<Logins>,
    ) -> Self {
        Self { meta, library, reader, logins, web_address: WebAddress::new(config) }
    }
}
