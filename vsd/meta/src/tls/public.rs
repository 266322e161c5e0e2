//! The operator's own certificate, for browsers. Its files are read again when they change.

use std::{
    fs,
    path::PathBuf,
    sync::{Arc, Mutex},
};

use rustls::{
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
    server::{ClientHello, ResolvesServerCert},
    sign::CertifiedKey,
};
use vs_client::connect::tls::PROVIDER;
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vsd_base::config::Config;
use x509_cert::{Certificate, der::Decode};

/// The certificate and key of `gateway.certificate` and `gateway.key`.
#[derive(Debug)]
pub struct PublicCertificate {
    files: [PathBuf; 2],
    /// The certificate's file as it was read.
    loaded: Mutex<(Vec<u8>, Arc<CertifiedKey>)>,
}

impl PublicCertificate {
    /// Loads the operator's certificate. Returns `None` if none is configured.
    pub fn open(config: &Config) -> Result<Option<Self>, Failure> {
        let files = [config.gateway.certificate.clone(), config.gateway.key.clone()];
        if files[0].as_os_str().is_empty() {
            return Ok(None);
        }
        Ok(Some(Self { loaded: Mutex::new(load(&files)?), files }))
    }

    /// When the certificate expires, in seconds since 1970.
    pub fn expires_at_s(&self) -> Option<u64> {
        let current = self.current();
        let certificate = Certificate::from_der(current.cert.first()?).ok()?;
        Some(certificate.tbs_certificate().validity().not_after.to_unix_duration().as_secs())
    }

    fn current(&self) -> Arc<CertifiedKey> {
        let mut loaded = lock(&self.loaded);
        if fs::read(&self.files[0]).is_ok_and(|text| text != loaded.0) {
            // The two files are not replaced at the same moment, so they may not match yet.
            match load(&self.files) {
                Ok(new) => *loaded = new,
                Err(failure) => tracing::warn!(%failure, "keeping the previous certificate"),
            }
        }
        loaded.1.clone()
    }
}

impl ResolvesServerCert for PublicCertificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.current())
    }
}

fn load([certificate, key]: &[PathBuf; 2]) -> Result<(Vec<u8>, Arc<CertifiedKey>), Failure> {
    let read = || {
        let text = fs::read(certificate)?;
        let chain = CertificateDer::pem_slice_iter(&text).collect::<Result<_, _>>()?;
        anyhow::Ok((
            text,
            Arc::new(CertifiedKey::from_der(chain, PrivateKeyDer::from_pem_file(key)?, &PROVIDER)?),
        ))
    };
    read().map_err(|error| {
        Failure::new(
            ErrorCode::Config,
            format!("cannot use {} with {}", certificate.display(), key.display()),
        )
        .because(error)
        .hint(
            "gateway.certificate must be the full chain and gateway.key its key, both in PEM and \
             readable by vsd",
        )
    })
}
