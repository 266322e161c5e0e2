//! Whom this node trusts when it connects to a server outside the cluster.

use std::{io, sync::Arc};

use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme,
    client::{
        WebPkiServerVerifier,
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
        verify_server_name,
    },
    pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject},
    server::ParsedCertificate,
};
use vs_core::error::{ErrorCode, Failure};

use crate::connect::tls::PROVIDER;

/// How webpki names its refusal of a server whose certificate may also sign others.
const AUTHORITY_AS_SERVER: &str = "CaUsedAsEndEntity";

/// Trusts the authorities in this PEM text, or those of the machine if it is empty. This blocks.
///
/// # Errors
/// When the text has no certificate.
pub fn client_config(authorities_pem: &str) -> Result<Arc<ClientConfig>, Failure> {
    let builder = ClientConfig::builder_with_provider(PROVIDER.clone())
        .with_safe_default_protocol_versions()
        .expect("ring supports the default versions");

    let builder = if authorities_pem.is_empty() {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        builder.with_root_certificates(roots)
    } else {
        let verifier = Arc::new(NamedAuthorities::new(authorities_pem)?);
        builder.dangerous().with_custom_certificate_verifier(verifier)
    };
    Ok(Arc::new(builder.with_no_client_auth()))
}

/// What to do if a handshake has failed because nobody vouches for the server.
pub(super) fn hint_for(error: &io::Error) -> Option<&'static str> {
    let error: &rustls::Error = error.get_ref()?.downcast_ref()?;
    let is_unknown = *error == CertificateError::UnknownIssuer.into();
    (is_unknown || is_authority_as_server(error)).then_some(
        "specify the server's certificate or its CA certificate with `--ca-file` or `ca_file`",
    )
}

fn is_authority_as_server(error: &rustls::Error) -> bool {
    // The type of the inner error belongs to a crate that rustls does not export.
    matches!(
        error,
        rustls::Error::InvalidCertificate(CertificateError::Other(other))
            if format!("{other:?}").contains(AUTHORITY_AS_SERVER)
    )
}

/// Trusts what the certificates of a file have signed, and those certificates themselves.
///
/// `openssl req -x509` marks a self-signed certificate as an authority, which webpki refuses in a
/// server. Other clients take it if it is exactly the one that the user has named.
#[derive(Debug)]
struct NamedAuthorities {
    certificates: Vec<CertificateDer<'static>>,
    webpki: Arc<WebPkiServerVerifier>,
}

impl NamedAuthorities {
    fn new(pem: &str) -> Result<Self, Failure> {
        let pem = pem.trim_start_matches('\u{feff}').as_bytes();
        let certificates: Vec<_> = CertificateDer::pem_slice_iter(pem).flatten().collect();
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(certificates.clone());

        let webpki = WebPkiServerVerifier::builder_with_provider(roots.into(), PROVIDER.clone());
        let webpki = webpki.build().map_err(|_| {
            Failure::new(ErrorCode::Invalid, "the CA file contains no certificates")
                .hint("use a PEM file that contains the line -----BEGIN CERTIFICATE-----")
        })?;
        Ok(Self { certificates, webpki })
    }
}

impl ServerCertVerifier for NamedAuthorities {
    fn verify_server_cert(
        &self,
        own: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        match self.webpki.verify_server_cert(own, chain, name, ocsp, now) {
            // webpki has checked the dates before it comes to this.
            Err(error) if is_authority_as_server(&error) && self.certificates.contains(own) => {
                verify_server_name(&ParsedCertificate::try_from(own)?, name)?;
                Ok(ServerCertVerified::assertion())
            }
            verdict => verdict,
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.webpki.verify_tls12_signature(message, own, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.webpki.verify_tls13_signature(message, own, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.webpki.supported_verify_schemes()
    }
}

/// Checks authorities that are about to be stored.
///
/// # Errors
/// When the text has a private key, or no certificate.
pub fn check_authorities(pem: &str) -> Result<(), Failure> {
    if pem.contains("PRIVATE KEY") {
        let what = "the CA file contains a private key, which would end up in backups";
        return Err(Failure::new(ErrorCode::Invalid, what)
            .hint("use a file that contains only certificates"));
    }
    if pem.is_empty() { Ok(()) } else { client_config(pem).map(drop) }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// Both were made by `openssl req -x509` for `nas.test`, and are valid from 2027 to 2036.
    const OWN: &str = "\
-----BEGIN CERTIFICATE-----
MIIBkDCCATagAwIBAgIUOjrlRQBdjysnLd1neag1h3KNZpowCgYIKoZIzj0EAwIw
EzERMA8GA1UEAwwIbmFzLnRlc3QwHhcNMjYxMjMwMTAyODQ2WhcNMzYxMjI3MTAy
ODQ2WjATMREwDwYDVQQDDAhuYXMudGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABMUDLKnKbEIOOPrwZF8snQEmDl+KoMQUkywH5uCk/BgVowvIskh2waJ6N8Zu
pSVRyPAg7HlsPAMGOuVMZ0kAOaCjaDBmMB0GA1UdDgQWBBQENMg4iP9lpDHNIzlZ
ibVclUF/mzAfBgNVHSMEGDAWgBQENMg4iP9lpDHNIzlZibVclUF/mzAPBgNVHRMB
Af8EBTADAQH/MBMGA1UdEQQMMAqCCG5hcy50ZXN0MAoGCCqGSM49BAMCA0gAMEUC
IQCY6zCIZiA7x1/ksgdxiaQ1S3A+VKUIn2N9DhT+Pid+OQIgC1lBeuF4Mi00ILbY
n+rVtxgN1xSA+uAsjsrB2daSj7A=
-----END CERTIFICATE-----
";
    const OTHER: &str = "\
-----BEGIN CERTIFICATE-----
MIIBjzCCATagAwIBAgIUAgY98fjnrWpMsinaU6mTNWIRO8YwCgYIKoZIzj0EAwIw
EzERMA8GA1UEAwwIbmFzLnRlc3QwHhcNMjYxMjMwMTAyODQ2WhcNMzYxMjI3MTAy
ODQ2WjATMREwDwYDVQQDDAhuYXMudGVzdDBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABAgfGKrTxhEoqGqP1NC+rCSeHKQPb5Eq/zxwqnFafLr0zj+1vJ/vPJxc+e4A
EvREEAx3D6YGZOK6tVJyCKoz9ZijaDBmMB0GA1UdDgQWBBQ4cetq0kyEFclhDZrZ
CTpubKNhhDAfBgNVHSMEGDAWgBQ4cetq0kyEFclhDZrZCTpubKNhhDAPBgNVHRMB
Af8EBTADAQH/MBMGA1UdEQQMMAqCCG5hcy50ZXN0MAoGCCqGSM49BAMCA0cAMEQC
IDNbBDCUJ4I17X+dDQ3vVef9God0GW2pxhBstwZFs6XzAiAdg5RWTvc9iM9lsFSw
+YI5yAiKwchPj88MdZLhWPAwnA==
-----END CERTIFICATE-----
";

    #[test]
    fn a_self_signed_certificate_is_trusted_if_it_is_the_named_one_and_valid_for_the_server() {
        let is_trusted = |named: &str, server: &'static str, year: u64| {
            let own = CertificateDer::from_pem_slice(OWN.as_bytes()).expect("a certificate");
            let now = UnixTime::since_unix_epoch(Duration::from_secs((year - 1970) * 31_556_952));
            let verifier = NamedAuthorities::new(named).expect("a certificate");
            let server = server.try_into().expect("a name");
            verifier.verify_server_cert(&own, &[], &server, &[], now).is_ok()
        };

        assert!(is_trusted(OWN, "nas.test", 2030));
        assert!(!is_trusted(OTHER, "nas.test", 2030));
        assert!(!is_trusted(OWN, "bank.test", 2030));
        assert!(!is_trusted(OWN, "nas.test", 2040));
    }
}
