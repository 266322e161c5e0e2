//! Whom this node trusts when it connects to a server outside the cluster.

use std::sync::Arc;

use rustls::{
    ClientConfig, RootCertStore,
    pki_types::{CertificateDer, pem::PemObject},
};
use vs_core::error::{ErrorCode, Failure};

use crate::connect::tls::PROVIDER;

/// Trusts the authorities in this PEM text, or those of the machine if it is empty. This blocks.
///
/// # Errors
/// When the text has no certificate.
pub fn client_config(authorities_pem: &str) -> Result<Arc<ClientConfig>, Failure> {
    let mut roots = RootCertStore::empty();
    if authorities_pem.is_empty() {
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    } else {
        let pem = authorities_pem.trim_start_matches('\u{feff}').as_bytes();
        roots.add_parsable_certificates(CertificateDer::pem_slice_iter(pem).flatten());
        if roots.is_empty() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "the file of authorities has no certificate",
            )
            .hint("give a PEM file, which has the line -----BEGIN CERTIFICATE-----"));
        }
    }

    let builder = ClientConfig::builder_with_provider(PROVIDER.clone())
        .with_safe_default_protocol_versions()
        .expect("ring supports the default versions");
    Ok(Arc::new(builder.with_root_certificates(roots).with_no_client_auth()))
}

/// Checks authorities that are about to be stored.
///
/// # Errors
/// When the text has a private key, or no certificate.
pub fn check_authorities(pem: &str) -> Result<(), Failure> {
    if pem.contains("PRIVATE KEY") {
        let what = "the file of authorities has a private key, which backups would copy";
        return Err(
            Failure::new(ErrorCode::Invalid, what).hint("give a file that has only certificates")
        );
    }
    if pem.is_empty() { Ok(()) } else { client_config(pem).map(drop) }
}
