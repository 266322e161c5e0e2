//! The cluster's certificate authority. Every node has its key, and issues its own certificate with
//! it.

use std::{fmt, sync::Arc, time::Duration};

use rcgen::{
    BasicConstraints, Certificate, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, date_time_ymd,
};
use ring::hmac;
use rustls::{
    pki_types::{CertificateDer, PrivatePkcs8KeyDer, pem::PemObject},
    sign::CertifiedKey,
};
use serde::{Deserialize, Serialize};
use vs_client::connect::tls::{CLUSTER_NAME, PROVIDER};
use vs_core::id::NodeId;
use x509_cert::der::Decode;

/// A certificate is valid for so long before and after it was issued, so that clocks may differ.
const VALID_FOR: Duration = Duration::from_secs(30 * 86_400);

/// The certificate and the private key of the cluster's authority.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Authority {
    name: String,
    /// The certificate and the key are in PEM.
    pub(super) certificate: String,
    key: String,
}

impl fmt::Debug for Authority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl Authority {
    pub(super) fn generate() -> anyhow::Result<Self> {
        let name = format!("V-Stack authority {:08x}", rand::random::<u32>());
        let key = KeyPair::generate()?;
        Ok(Self {
            certificate: authority_params(&name).self_signed(&key)?.pem(),
            key: key.serialize_pem(),
            name,
        })
    }

    pub(super) fn der(&self) -> anyhow::Result<CertificateDer<'static>> {
        Ok(CertificateDer::from_pem_slice(self.certificate.as_bytes())?)
    }

    /// A secret that all nodes can compute. It reveals neither the key nor the secrets of other purposes.
    pub(super) fn derive(&self, purpose: &str) -> hmac::Tag {
        hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, self.key.as_bytes()), purpose.as_bytes())
    }

    /// The certificate with which a node proves its id to other nodes and to our clients.
    pub(super) fn issue(&self, node: NodeId, now_ms: u64) -> anyhow::Result<Arc<CertifiedKey>> {
        let mut params = CertificateParams::new([CLUSTER_NAME.to_owned()])?;
        params.distinguished_name.push(DnType::CommonName, node.to_string());
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];

        let key = KeyPair::generate()?;
        let chain = vec![self.sign(params, &key, now_ms, VALID_FOR)?.into(), self.der()?];
        Ok(Arc::new(CertifiedKey::from_der(
            chain,
            PrivatePkcs8KeyDer::from(key.serialize_der()).into(),
            &PROVIDER,
        )?))
    }

    /// Signs a certificate that is valid from [`VALID_FOR`] before now until `lifetime` after now.
    pub(super) fn sign(
        &self,
        mut params: CertificateParams,
        key: &KeyPair,
        now_ms: u64,
        lifetime: Duration,
    ) -> anyhow::Result<Certificate> {
        let epoch = date_time_ymd(1970, 1, 1);
        let now = Duration::from_millis(now_ms);
        params.not_before = epoch + now.saturating_sub(VALID_FOR);
        params.not_after = epoch + now + lifetime;
        params.use_authority_key_identifier_extension = true;

        let issuer = Issuer::new(authority_params(&self.name), KeyPair::from_pem(&self.key)?);
        Ok(params.signed_by(key, &issuer)?)
    }
}

/// The authority's own certificate. It does not expire: clients know it by its hash.
fn authority_params(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    params
}

/// The node that a verified certificate names.
pub(super) fn node_of(certificate: &[u8]) -> Option<NodeId> {
    let certificate = x509_cert::Certificate::from_der(certificate).ok()?;
    let name = certificate.tbs_certificate().subject().common_name().ok()??;
    name.value().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_certificate_of_a_node_names_one() {
        let authority = Authority::generate().expect("a key is made");
        let issued = authority.issue(NodeId(7), 1_700_000_000_000).expect("it is signed");

        assert_eq!(node_of(&issued.cert[0]), Some(NodeId(7)));
        assert_eq!(node_of(&issued.cert[1]), None, "that of the authority");
        assert_eq!(node_of(b"no certificate"), None);
    }
}
