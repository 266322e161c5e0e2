//! The certificate that browsers get unless the operator has one of its own.
//!
//! A browser remembers an accepted warning for one certificate, so this one lasts for two years and
//! over restarts. Nobody has to trust the cluster's authority for that, which could vouch for any
//! web site. The authority signs it all the same, for `curl --cacert` and Prometheus.
//!
//! Invariant: it names neither a node nor the cluster, and is not valid for a client, so its key
//! grants no access.

use std::{fs, path::Path, sync::Arc, time::Duration};

use rcgen::{CertificateParams, DnType, ExtendedKeyUsagePurpose, KeyPair};
use rustls::{
    RootCertStore,
    client::{verify_server_cert_signed_by_trust_anchor, verify_server_name},
    pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime, pem::PemObject},
    server::ParsedCertificate,
    sign::CertifiedKey,
};
use vs_client::connect::tls::PROVIDER;
use vsd_base::files::write_secret;

use super::authority::Authority;

/// The certificate and its key, in the data directory.
pub const BROWSER_FILE: &str = "browser.pem";

const DAY: Duration = Duration::from_secs(86_400);
/// Apple's systems refuse certificates that are valid for more than 825 days.
const LIFETIME: Duration = DAY.saturating_mul(730);
const RENEW_BEFORE: Duration = DAY.saturating_mul(30);

/// The stored certificate if it is still usable, or else a new one.
pub(super) fn load_or_issue(
    data_dir: &Path,
    authority: &Authority,
    hosts: &[String],
    now_ms: u64,
) -> anyhow::Result<Arc<CertifiedKey>> {
    let hosts: Vec<_> =
        hosts.iter().filter(|host| ServerName::try_from(host.as_str()).is_ok()).cloned().collect();

    let kept = fs::read_to_string(data_dir.join(BROWSER_FILE))
        .ok()
        .and_then(|pem| parse(&pem, authority).ok());
    if let Some(kept) = kept.filter(|kept| check(kept, authority, &hosts, now_ms).is_ok()) {
        return Ok(kept);
    }

    let pem = issue(authority, hosts, now_ms)?;
    if let Err(error) = write_secret(data_dir, BROWSER_FILE, &pem) {
        tracing::warn!(%error, "cannot write {BROWSER_FILE}; browsers will warn again tomorrow");
    }
    parse(&pem, authority)
}

fn issue(authority: &Authority, hosts: Vec<String>, now_ms: u64) -> anyhow::Result<String> {
    let mut params = CertificateParams::new(hosts)?;
    params.distinguished_name.push(DnType::CommonName, "V-Stack library");
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];

    let key = KeyPair::generate()?;
    Ok(authority.sign(params, &key, now_ms, LIFETIME)?.pem() + &key.serialize_pem())
}

fn parse(pem: &str, authority: &Authority) -> anyhow::Result<Arc<CertifiedKey>> {
    let chain = vec![CertificateDer::from_pem_slice(pem.as_bytes())?, authority.der()?];
    let key = PrivateKeyDer::from_pem_slice(pem.as_bytes())?;
    Ok(Arc::new(CertifiedKey::from_der(chain, key, &PROVIDER)?))
}

/// Whether this authority has signed it, for all of these hosts, and it is valid for a while yet.
fn check(
    kept: &CertifiedKey,
    authority: &Authority,
    hosts: &[String],
    now_ms: u64,
) -> anyhow::Result<()> {
    let certificate = ParsedCertificate::try_from(kept.end_entity_cert()?)?;
    for host in hosts {
        verify_server_name(&certificate, &ServerName::try_from(host.as_str())?)?;
    }

    let mut roots = RootCertStore::empty();
    roots.add(authority.der()?)?;
    let algorithms = PROVIDER.signature_verification_algorithms.all;
    let now = Duration::from_millis(now_ms);
    for at in [now, now + RENEW_BEFORE] {
        verify_server_cert_signed_by_trust_anchor(
            &certificate,
            &roots,
            &[],
            UnixTime::since_unix_epoch(at),
            algorithms,
        )?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {

    use vs_core::unit::millis;

    use super::*;

    #[test]
    fn it_is_kept_until_it_nearly_expires_or_lacks_a_name_or_the_authority_changes() {
        let dir = tempfile::tempdir().expect("a scratch folder");
        let authority = Authority::generate().expect("an authority");
        let certificate = |authority: &Authority, hosts: &[&str], day: u32| {
            let hosts: Vec<_> = hosts.iter().map(|host| (*host).to_owned()).collect();
            let now_ms = millis(DAY * (20_000 + day));
            load_or_issue(dir.path(), authority, &hosts, now_ms).expect("issued").cert[0].clone()
        };

        let first = certificate(&authority, &["nas", "10.0.0.2", "not a name"], 0);
        assert_eq!(certificate(&authority, &["nas", "10.0.0.2"], 690), first);
        assert_eq!(
            certificate(&authority, &["nas"], 690),
            first,
            "a name that is gone does no harm"
        );

        let renewed = certificate(&authority, &["nas"], 710);
        assert_ne!(renewed, first);
        let renamed = certificate(&authority, &["nas", "videos.example.org"], 710);
        assert_ne!(renamed, renewed);
        let other = Authority::generate().expect("an authority");
        assert_ne!(certificate(&other, &["nas"], 710), renamed);
    }
}
