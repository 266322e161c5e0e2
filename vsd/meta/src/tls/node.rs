//! How this node accepts and makes connections. That is kept in `tls.toml`, because it is needed
//! before the metadata.

use std::{
    fs, io,
    path::PathBuf,
    sync::{Arc, Mutex, RwLock},
};

use ring::hmac;
use rustls::{
    DigitallySignedStruct, DistinguishedName, RootCertStore, ServerConfig, SignatureScheme,
    client::danger::HandshakeSignatureValid,
    pki_types::{CertificateDer, UnixTime},
    server::{
        Acceptor, ResolvesServerCert, WebPkiClientVerifier,
        danger::{ClientCertVerified, ClientCertVerifier},
    },
    sign::{CertifiedKey, SingleCertAndKey},
};
use serde::{Deserialize, Serialize};
use tokio::net::TcpStream;
use tokio_rustls::LazyConfigAcceptor;
use tokio_util::sync::CancellationToken;
use vs_client::connect::{
    Connector,
    connection::NodeStream,
    tls::{CLUSTER_NAME, Credentials, PROVIDER, ignoring_dates},
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::NodeId,
    sync::{lock, read_lock, write_lock},
};
use vsd_base::{
    boxed,
    checked_toml::with_checksum,
    config::Config,
    files::{write_atomically, write_secret},
    system::wall_ms,
};
use vsd_core_state::meta::table::{Reason, Rejection, TlsStage};

use super::{
    authority::{Authority, node_of},
    browser,
    public::PublicCertificate,
};

/// The first byte of a TLS handshake.
pub const TLS_HANDSHAKE: u8 = 0x16;
pub const TLS_FILE: &str = "tls.toml";
/// For `curl --cacert` and Prometheus.
pub const AUTHORITY_FILE: &str = "authority.pem";
const RENEW_MS: u64 = 86_400_000;

#[derive(Clone, Debug, Serialize, Deserialize)]
struct TlsFile {
    stage: TlsStage,
    authority: Authority,
}

/// Whether a connection uses TLS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    Plain,
    /// With the node that its certificate names, if it has one.
    Tls(Option<NodeId>),
}

/// The certificates of this node, and the server configurations that use them.
#[derive(Debug)]
struct Issued {
    file: TlsFile,
    authority: Hash,
    node: NodeId,
    at_ms: u64,
    certificate: Arc<CertifiedKey>,
    for_browsers: Arc<CertifiedKey>,
    for_cluster: Arc<ServerConfig>,
    /// The configuration that requests no client certificate, because browsers would prompt their user for one.
    for_others: Arc<ServerConfig>,
}

/// The TLS state of this node: the cluster's authority, how far the switch to TLS has come, and the
/// node's certificates.
#[derive(Debug, Default)]
pub struct NodeTls {
    data_dir: PathBuf,
    hosts: Vec<String>,
    pub public: Option<Arc<PublicCertificate>>,
    issued: RwLock<Option<Arc<Issued>>>,
    /// Held while the file is changed.
    writing: Mutex<()>,
    /// Cancelled once callers have to authenticate.
    pub open: CancellationToken,
    /// For this node's calls to others. It gets each new certificate once the nodes dial with TLS.
    pub connector: Connector,
}

impl NodeTls {
    /// Reads `tls.toml`, if there is one, and issues a certificate for `node`.
    pub fn load(config: &Config, node: NodeId) -> Result<Arc<Self>, Failure> {
        let public = PublicCertificate::open(config)?.map(Arc::new);
        let hosts = config.certified_hosts();
        let connector = Connector::of_node(config.node.advertised_addr(), config.node.local_addr());
        let data_dir = config.node.data_dir.clone();
        let tls = Self { data_dir, hosts, public, connector, ..Self::default() };
        if config.node.needs_tls() {
            tls.open.cancel();
        }

        match fs::read_to_string(tls.data_dir.join(TLS_FILE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            text => tls.change(|| tls.issue(parse(&text?)?, node))?,
        }
        Ok(Arc::new(tls))
    }

    /// Whether callers are still accepted without authentication.
    pub fn is_open(&self) -> bool {
        !self.open.is_cancelled()
    }

    /// The hash of the authority's certificate, if the cluster has one.
    pub fn authority(&self) -> Option<Hash> {
        Some(self.issued()?.authority)
    }

    /// See [`Authority::derive`].
    pub fn cluster_secret(&self, purpose: &str) -> Result<hmac::Tag, Failure> {
        let own = self.issued().ok_or(Rejection::from(Reason::NotSecured))?;
        Ok(own.file.authority.derive(purpose))
    }

    /// The fingerprint of the certificate that is issued for browsers, as a browser shows it beside
    /// its warning.
    pub fn browser_fingerprint(&self) -> Option<Hash> {
        Some(Hash::of(self.issued()?.for_browsers.cert.first()?))
    }

    /// How far the switch to TLS has come; `None` without an authority.
    pub fn stage(&self) -> Option<TlsStage> {
        Some(self.issued()?.file.stage)
    }

    /// A connector for a few calls to a cluster with this authority, which need not be this node's
    /// yet. The node's own connector stays as it is.
    pub fn connector_trusting(&self, authority: Hash) -> Connector {
        let connector = Connector::default();
        connector.set_credentials(self.credentials(authority));
        connector
    }

    /// The credentials for calling a cluster with this authority. They include this node's
    /// certificate if that authority issued it.
    fn credentials(&self, authority: Hash) -> Credentials {
        Credentials::of_node(
            authority,
            self.issued()
                .filter(|own| own.authority == authority)
                .map(|own| own.certificate.clone()),
        )
    }

    /// Makes an authority, unless this node has one.
    pub fn ensure_authority(&self, node: NodeId) -> Result<Hash, Failure> {
        self.change(|| match self.authority() {
            Some(known) => Ok(known),
            None => self.store(
                TlsFile { stage: TlsStage::Accepting, authority: Authority::generate()? },
                node,
            ),
        })
    }

    /// The content of `tls.toml` for a new node, which includes the authority's key. Empty without
    /// an authority.
    pub(crate) fn export(&self) -> String {
        let Some(own) = self.issued() else { return String::new() };
        toml::to_string(&own.file).unwrap_or_else(|error| {
            tracing::error!(%error, "cannot serialize the TLS authority for a new node");
            String::new()
        })
    }

    /// Stores what [`Self::export`] returned on another node. The stage never goes back.
    pub fn import(&self, text: &str, node: NodeId) -> Result<(), Failure> {
        self.change(|| {
            let file = parse(text)?;
            let stage = file.stage.max(self.stage().unwrap_or(file.stage));
            self.store(TlsFile { stage, ..file }, node).map(drop)
        })
    }

    /// Stores a later stage. Does nothing without an authority, or if the node has reached the
    /// stage.
    pub fn raise_stage(&self, stage: TlsStage) -> Result<(), Failure> {
        self.change(|| match self.issued().filter(|own| own.file.stage < stage) {
            Some(own) => self.store(TlsFile { stage, ..own.file.clone() }, own.node).map(drop),
            None => Ok(()),
        })
    }

    /// Issues a new certificate after a day, after the clock was set, and for a new id.
    pub fn renew(&self, node: NodeId) -> Result<(), Failure> {
        self.change(|| {
            match self
                .issued()
                .filter(|own| own.node != node || own.at_ms.abs_diff(wall_ms()) > RENEW_MS)
            {
                Some(own) => self.issue(own.file.clone(), node),
                None => Ok(()),
            }
        })
    }

    /// Does the server's half of the TLS handshake. The requested server name decides whether the
    /// caller gets the node's certificate or the one for browsers.
    #[boxed]
    pub async fn accept(&self, stream: TcpStream) -> io::Result<(NodeStream, Transport)> {
        let own = self.issued().ok_or(io::ErrorKind::Unsupported)?;
        let hello = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
        let config = if hello.client_hello().server_name() == Some(CLUSTER_NAME) {
            &own.for_cluster
        } else {
            &own.for_others
        };

        let stream = hello.into_stream(config.clone()).await?;
        let node = stream.get_ref().1.peer_certificates().and_then(|chain| node_of(chain.first()?));
        let stream: NodeStream = Box::new(stream);
        Ok((stream, Transport::Tls(node)))
    }

    fn issued(&self) -> Option<Arc<Issued>> {
        read_lock(&self.issued).clone()
    }

    fn change<T>(&self, change: impl FnOnce() -> anyhow::Result<T>) -> Result<T, Failure> {
        let _writing = lock(&self.writing);
        change().map_err(|error| {
            Failure::new(
                ErrorCode::DataDir,
                format!("cannot use {}", self.data_dir.join(TLS_FILE).display()),
            )
            .because(error)
            .hint("it must be owned by the vsd user; if it is damaged, copy it from another node")
        })
    }

    fn store(&self, file: TlsFile, node: NodeId) -> anyhow::Result<Hash> {
        let authority = Hash::of(&file.authority.der()?);
        write_atomically(&self.data_dir, AUTHORITY_FILE, &file.authority.certificate)?;
        write_secret(&self.data_dir, TLS_FILE, &with_checksum(&toml::to_string(&file)?))?;
        self.issue(file, node).map(|()| authority)
    }

    fn issue(&self, file: TlsFile, node: NodeId) -> anyhow::Result<()> {
        let root = file.authority.der()?;
        let stage = file.stage;
        let at_ms = wall_ms();
        let authority = Hash::of(&root);
        let certificate = file.authority.issue(node, at_ms)?;
        let for_browsers =
            browser::load_or_issue(&self.data_dir, &file.authority, &self.hosts, at_ms)?;

        let mut roots = RootCertStore::empty();
        roots.add(root)?;
        let members = Arc::new(Members(
            WebPkiClientVerifier::builder_with_provider(roots.into(), PROVIDER.clone()).build()?,
        ));

        let builder = ServerConfig::builder_with_provider(PROVIDER.clone())
            .with_safe_default_protocol_versions()?;
        let own = Arc::new(SingleCertAndKey::from(certificate.clone()));
        let public: Arc<dyn ResolvesServerCert> = match &self.public {
            Some(of_operator) => of_operator.clone(),
            None => Arc::new(SingleCertAndKey::from(for_browsers.clone())),
        };
        let [for_cluster, for_others] = [
            builder.clone().with_client_cert_verifier(members).with_cert_resolver(own),
            builder.with_no_client_auth().with_cert_resolver(public),
        ]
        .map(|mut config| {
            config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
            Arc::new(config)
        });

        let issued = Issued {
            file,
            authority,
            node,
            at_ms,
            certificate,
            for_browsers,
            for_cluster,
            for_others,
        };
        *write_lock(&self.issued) = Some(Arc::new(issued));

        if stage >= TlsStage::Dialing {
            self.connector.set_credentials(self.credentials(authority));
        }
        if stage == TlsStage::Required {
            self.open.cancel();
        }
        Ok(())
    }
}

/// The parser's own error would quote the key.
fn parse(text: &str) -> anyhow::Result<TlsFile> {
    toml::from_str(text).map_err(|_| anyhow::anyhow!("it is damaged"))
}

/// Accepts a client without a certificate, or with one that the authority issued, whatever its
/// dates are.
#[derive(Debug)]
struct Members(Arc<dyn ClientCertVerifier>);

impl ClientCertVerifier for Members {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        node: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        ignoring_dates(now, |at| self.0.verify_client_cert(node, &[], at))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        node: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.0.verify_tls12_signature(message, node, signed)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        node: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.0.verify_tls13_signature(message, node, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.supported_verify_schemes()
    }
}
