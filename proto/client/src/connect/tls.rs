//! The TLS credentials of a client or a node: the authority that it trusts, and its token or
//! certificate.
//!
//! A node sends its certificate and that of the cluster's authority, which clients know by its
//! SHA-256. Names and addresses of machines play no part, so they can change.

use std::{
    io,
    sync::{Arc, LazyLock, OnceLock},
    time::Duration,
};

use hyper::header::HeaderValue;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme,
    client::{
        Resumption,
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
        verify_server_cert_signed_by_trust_anchor,
    },
    crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature},
    pki_types::{CertificateDer, ServerName, UnixTime},
    server::ParsedCertificate,
    sign::{CertifiedKey, SingleCertAndKey},
};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::TcpStream,
};
use tokio_rustls::{TlsConnector, client::TlsStream};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    token::Token,
    unit::duration_in_words,
};

/// The server name that clients of V-Stack ask for, so that a node shows them the cluster's
/// certificate and not a public one.
pub const CLUSTER_NAME: &str = "cluster.v-stack.invalid";

/// The one cryptography provider. It is always passed explicitly.
#[allow(
    deprecated,
    reason = "ring has no post-quantum key exchange; `operate/security.md` says so"
)]
pub static PROVIDER: LazyLock<Arc<CryptoProvider>> =
    LazyLock::new(|| Arc::new(rustls::crypto::ring::default_provider()));

/// What is needed to open a TLS connection to a node and to authenticate there.
#[derive(Debug)]
pub struct Credentials {
    config: Arc<ClientConfig>,
    pub(super) authorization: Option<HeaderValue>,
}

impl Credentials {
    /// For a client that trusts the authority with this hash, and sends the token if it has one.
    #[must_use]
    pub fn of_client(authority: Hash, token: Option<&Token>) -> Self {
        let mut authorization = token
            .and_then(|token| HeaderValue::try_from(format!("Bearer {}", token.reveal())).ok());
        if let Some(value) = &mut authorization {
            value.set_sensitive(true);
        }

        let verifier = Arc::new(PinnedAuthority { hash: authority.into(), checks_dates: true });
        Self { authorization, ..Self::new(verifier, None) }
    }

    /// Nodes ignore the dates of certificates: a wrong clock must not split a cluster (TIME-1).
    #[must_use]
    pub fn of_node(authority: Hash, certificate: Option<Arc<CertifiedKey>>) -> Self {
        let verifier = Arc::new(PinnedAuthority { hash: authority.into(), checks_dates: false });
        Self::new(verifier, certificate)
    }

    fn new(verifier: Arc<PinnedAuthority>, certificate: Option<Arc<CertifiedKey>>) -> Self {
        let builder = ClientConfig::builder_with_provider(PROVIDER.clone())
            .with_protocol_versions(&[&rustls::version::TLS13]);
        let builder = builder
            .expect("ring has TLS 1.3")
            .dangerous()
            .with_custom_certificate_verifier(verifier);
        let mut config = match certificate {
            Some(certificate) => {
                builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(certificate)))
            }
            None => builder.with_no_client_auth(),
        };

        // All nodes have the same name, and none can resume the sessions of another.
        config.resumption = Resumption::disabled();
        Self { config: Arc::new(config), authorization: None }
    }

    /// Makes the TLS handshake over `stream`.
    ///
    /// # Errors
    /// When the handshake fails. [`distrust_in`] tells whether that is for the server's
    /// certificate.
    pub async fn connect<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        stream: S,
    ) -> io::Result<TlsStream<S>> {
        let name = ServerName::try_from(CLUSTER_NAME).expect("it is a DNS name");
        let handshake = Box::pin(TlsConnector::from(self.config.clone()).connect(name, stream));
        handshake.await.map_err(|error| {
            let distrust = error.get_ref().and_then(|cause| explain(cause.downcast_ref()?));
            distrust.map_or(error, io::Error::other)
        })
    }
}

/// The authority that the node at an address shows, for its first use.
///
/// # Errors
/// When there is no node that speaks TLS.
pub async fn offered_authority(addr: &str) -> Result<Hash, Failure> {
    let verifier = Arc::new(PinnedAuthority { hash: OnceLock::new(), checks_dates: true });
    let connected = async {
        Credentials::new(verifier.clone(), None).connect(TcpStream::connect(addr).await?).await
    };
    let unreachable = Failure::new(ErrorCode::Unreachable, format!("cannot reach vsd at {addr}"));
    match connected.await {
        Ok(_) => verifier.hash.get().copied().ok_or(unreachable),
        Err(error) => Err(distrust_in(&error).unwrap_or_else(|| unreachable.because(error))),
    }
}

/// Why the server is not trusted, if that is among the causes of an error.
#[must_use]
pub fn distrust_in(error: &(dyn std::error::Error + 'static)) -> Option<Failure> {
    let mut causes = std::iter::successors(Some(error), |error| error.source());
    causes.find_map(|cause| cause.downcast_ref::<io::Error>()?.get_ref()?.downcast_ref().cloned())
}

/// The failure to report if a handshake error means that the server cannot be trusted.
fn explain(error: &rustls::Error) -> Option<Failure> {
    let untrusted = |what: &str| Failure::new(ErrorCode::Untrusted, what);
    let dated = |what, a: &UnixTime, b: &UnixTime| {
        let off = duration_in_words(Duration::from_secs(a.as_secs().abs_diff(b.as_secs())));
        untrusted(what)
            .because(format!(
                "off by {off}; certificates are renewed daily, so this machine's clock or the server's is wrong"
            ))
            .hint("compare `date -u` on both machines; `timedatectl set-ntp true` syncs the clock")
    };

    Some(match error {
        rustls::Error::InvalidCertificate(CertificateError::ExpiredContext { time, not_after }) => {
            dated("the server's certificate has expired", time, not_after)
        }
        rustls::Error::InvalidCertificate(CertificateError::NotValidYetContext {
            time,
            not_before,
        }) => dated("the server's certificate is not valid yet", time, not_before),
        rustls::Error::InvalidCertificate(_) => {
            untrusted("the server does not belong to the expected cluster")
                .because(
                    "its certificate authority does not match the token or context; no secret was \
                     sent",
                )
                .hint(
                    "use a token for this cluster; if its CA was replaced on purpose, run \
                     `vsctl context accept`",
                )
        }
        rustls::Error::InvalidMessage(_) => untrusted("the server does not use TLS")
            .because("a library without accounts needs no token; no secret was sent")
            .hint("check the address; `vsctl cluster secure` enables accounts"),
        _ => return None,
    })
}

/// Verifies a certificate now, or else at a time at which it is valid.
///
/// # Errors
/// Those of `verify` that are not about dates.
pub fn ignoring_dates<T>(
    now: UnixTime,
    verify: impl Fn(UnixTime) -> Result<T, rustls::Error>,
) -> Result<T, rustls::Error> {
    use CertificateError::{ExpiredContext, NotValidYetContext};
    match verify(now) {
        Err(rustls::Error::InvalidCertificate(
            ExpiredContext { not_after: at, .. } | NotValidYetContext { not_before: at, .. },
        )) => verify(at),
        verified => verified,
    }
}

/// Accepts a server whose certificate is signed by the one authority with this hash.
#[derive(Debug)]
struct PinnedAuthority {
    /// If it is empty, the first authority that is shown.
    hash: OnceLock<Hash>,
    checks_dates: bool,
}

impl ServerCertVerifier for PinnedAuthority {
    fn verify_server_cert(
        &self,
        node: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let authority =
            chain.last().filter(|last| *self.hash.get_or_init(|| Hash::of(last)) == Hash::of(last));
        let mut roots = RootCertStore::empty();
        roots.add(authority.ok_or(CertificateError::UnknownIssuer)?.clone())?;

        let node = ParsedCertificate::try_from(node)?;
        let algorithms = PROVIDER.signature_verification_algorithms.all;
        let verify =
            |at| verify_server_cert_signed_by_trust_anchor(&node, &roots, &[], at, algorithms);
        if self.checks_dates {
            verify(now)?;
        } else {
            ignoring_dates(now, verify)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        node: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, node, signed, &PROVIDER.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        node: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, node, signed, &PROVIDER.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        PROVIDER.signature_verification_algorithms.supported_schemes()
    }
}
