//! Every key of the configuration, with its default.

use std::{
    collections::BTreeMap,
    fmt,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    path::PathBuf,
    time::Duration,
};

use axum::http::Uri;
use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vsd_core_engine::{copies::dirs::Copies, maintenance::ScrubHours};
use vsd_core_state::meta::table::{NodeSpec, Role};

use super::disks::{DiskRecord, DiskSources};
use super::units::{ByteRate, ByteSize, HumanDuration, RateOrAuto};
use crate::system::{REACHABLE_HOST, host_name};

/// Everything that can be configured.
#[derive(Clone, Debug, PartialEq, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    pub node: NodeConfig,
    pub log: LogConfig,
    pub metadata: MetadataConfig,
    pub storage: StorageConfig,
    pub upload: UploadConfig,
    pub media: MediaConfig,
    pub gateway: GatewayConfig,
    pub limits: LimitsConfig,
    pub search: SearchConfig,
    pub worker: WorkerConfig,
    pub speech: SpeechConfig,
    pub live: LiveConfig,
    pub oidc: OidcConfig,
    pub traces: TracesConfig,
    /// The file that it was read from.
    #[serde(skip)]
    pub file: Option<PathBuf>,
    #[serde(skip)]
    pub disks: DiskSources,
}

/// The section `[node]`: the node's data directory, roles and addresses.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct NodeConfig {
    pub data_dir: PathBuf,
    /// Empty means a folder in the state directory of the user.
    pub marker_dir: PathBuf,
    pub roles: Vec<Role>,
    pub listen: SocketAddr,
    /// Empty means the same as `listen`.
    pub advertise: String,
    pub zone: String,
    pub insecure: bool,
    /// The file with a join token. Empty means none.
    pub token_file: PathBuf,
    pub ephemeral: bool,
    /// A name such as `Europe/Berlin`. Empty means that of the machine.
    pub time_zone: String,
}

impl NodeConfig {
    /// The zone that `time_zone` names. `None` if this machine does not know it.
    #[must_use]
    pub fn time_zone(&self) -> Option<jiff::tz::TimeZone> {
        match self.time_zone.as_str() {
            "" => Some(jiff::tz::TimeZone::system()),
            name => jiff::tz::TimeZone::get(name).ok(),
        }
    }
}

/// The section `[log]`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LogConfig {
    pub level: String,
    pub format: LogFormat,
}

/// How log lines are written to standard error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LogFormat {
    Text,
    Json,
}

/// When a node keeps a journal of the metadata in its chunk directories.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum JournalMode {
    /// While it is a voter. Uploads wait for it only while it is the only one.
    Auto,
    On,
    Off,
}

/// The section `[metadata]`: Raft's snapshots and elections, the journal, and upgrades.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MetadataConfig {
    pub snapshot_entries: u64,
    pub upgrade_delay: HumanDuration,
    pub election_timeout: HumanDuration,
    pub journal: JournalMode,
}

/// The section `[storage]`: the chunk directories, their maintenance, and encryption at rest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct StorageConfig {
    /// Empty means `chunks` in `node.data_dir`.
    pub dirs: Vec<PathBuf>,
    /// 0 means that it is not set.
    pub copies: u8,
    pub drain_dirs: Vec<PathBuf>,
    pub gather: bool,
    pub warn_percent: u8,
    pub full_percent: u8,
    pub scrub_rate: RateOrAuto,
    pub scrub_interval: HumanDuration,
    pub scrub_hours: ScrubHours,
    pub compact_rate: ByteRate,
    pub compact_garbage_percent: u8,
    /// Empty means the systemd credential `storage-key`, or else no encryption at rest.
    pub key_file: PathBuf,
    pub plain_dirs: Vec<PathBuf>,
    pub ssd_dirs: Vec<PathBuf>,
    pub hdd_dirs: Vec<PathBuf>,
    pub tier_cache: ByteSize,
    pub disk_names: BTreeMap<PathBuf, String>,
}

impl StorageConfig {
    /// The rate of a scrub that may not use the whole disk.
    #[must_use]
    pub fn paced_scrub_rate(&self) -> ByteRate {
        match self.scrub_rate {
            RateOrAuto::Auto => ByteRate(10 << 20),
            RateOrAuto::Fixed(rate) => rate,
        }
    }

    pub fn copies(&self) -> Copies {
        match self.copies {
            0 => Copies::Unset,
            1 => Copies::One,
            _ => Copies::Two,
        }
    }
}

/// The section `[upload]`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct UploadConfig {
    pub concurrency: usize,
    pub spool_full_percent: u8,
}

/// The section `[media]`: where ffmpeg and ffprobe are, and their limits.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MediaConfig {
    pub ffmpeg: PathBuf,
    pub ffprobe: PathBuf,
    pub memory_max: ByteSize,
    pub stall_timeout: HumanDuration,
    pub timeout: HumanDuration,
}

/// The section `[gateway]`: how browsers and players reach the node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GatewayConfig {
    pub hosts: Vec<String>,
    pub cors_origins: Vec<String>,
    pub cache: ByteSize,
    /// Empty means none.
    pub http_listen: String,
    pub url: String,
    pub certificate: PathBuf,
    pub key: PathBuf,
    /// Addresses and networks.
    pub proxies: Vec<String>,
    /// Addresses and networks.
    pub vpn_networks: Vec<String>,
    /// Empty means none.
    pub jellyfin_listen: String,
    pub jellyfin_url: String,
    pub jellyfin_version: String,
}

/// The section `[limits]`. Each limit applies to each node separately, and 0 means no limit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LimitsConfig {
    pub token_requests_per_s: u64,
    pub token_bandwidth: ByteRate,
    pub token_uploads: usize,
    pub address_requests_per_s: u64,
    pub address_bandwidth: ByteRate,
    pub address_uploads: usize,
    pub address_connections: usize,
    pub failed_logins_per_min: u64,
}

/// The section `[search]`. All keys but `subtitles` are for OpenSearch or Elasticsearch.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SearchConfig {
    pub subtitles: bool,
    /// Empty means the embedded engine.
    pub url: String,
    pub user: String,
    pub password_file: PathBuf,
    pub ca_file: PathBuf,
    pub shards: u32,
    pub replicas: u32,
    pub refresh_interval: HumanDuration,
}

impl Default for SearchConfig {
    fn default() -> Self {
        Self {
            subtitles: true,
            url: String::new(),
            user: String::new(),
            password_file: PathBuf::new(),
            ca_file: PathBuf::new(),
            shards: 1,
            replicas: 1,
            refresh_interval: HumanDuration(Duration::from_secs(1)),
        }
    }
}

/// The section `[live]`: the ports of live streams, which are on the address of `node.listen`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LiveConfig {
    /// 0 means 1935, or another if that is taken.
    pub rtmp_port: u16,
    pub plain_rtmp: bool,
    /// 0 means the number of the main port, or another if that is taken.
    pub webrtc_port: u16,
    /// Empty means none.
    pub public_address: String,
}

/// The section `[oidc]`: single sign-on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct OidcConfig {
    /// Empty means no single sign-on.
    pub issuer: String,
    pub name: String,
    pub client_id: String,
    pub client_secret_file: PathBuf,
    pub ca_file: PathBuf,
    pub scopes: Vec<String>,
    pub audience: String,
    pub role_claim: String,
    pub group_claim: String,
    pub viewers: Vec<String>,
    pub uploaders: Vec<String>,
    pub editors: Vec<String>,
    pub operators: Vec<String>,
    pub admins: Vec<String>,
}

impl Default for OidcConfig {
    fn default() -> Self {
        Self {
            issuer: String::new(),
            name: "single sign-on".to_owned(),
            client_id: "v-stack".to_owned(),
            client_secret_file: PathBuf::new(),
            ca_file: PathBuf::new(),
            scopes: ["openid", "profile", "groups"].map(str::to_owned).into(),
            audience: String::new(),
            role_claim: "groups".to_owned(),
            group_claim: "groups".to_owned(),
            viewers: vec!["vs-viewers".to_owned()],
            uploaders: vec!["vs-uploaders".to_owned()],
            editors: vec!["vs-editors".to_owned()],
            operators: vec!["vs-operators".to_owned()],
            admins: vec!["vs-admins".to_owned()],
        }
    }
}

impl OidcConfig {
    pub fn bearer_audience(&self) -> &str {
        if self.audience.is_empty() { &self.client_id } else { &self.audience }
    }
}

/// Whether secrets may be sent there: it has TLS, or is on this machine.
pub fn is_safe_url(url: &Uri) -> bool {
    let host = url.host().unwrap_or_default().trim_matches(['[', ']']);
    let is_local = host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
    url.scheme_str() == Some("https") || (url.scheme_str() == Some("http") && is_local)
}

/// The section `[traces]`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TracesConfig {
    /// Empty means no traces.
    pub url: String,
    pub sample_percent: u8,
}

impl Default for TracesConfig {
    fn default() -> Self {
        Self { url: String::new(), sample_percent: 100 }
    }
}

/// The section `[worker]`: how a worker makes renditions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct WorkerConfig {
    /// 0 means that the number of cores decides.
    pub jobs: usize,
    pub encoder: EncoderChoice,
    pub device: String,
}

impl Default for WorkerConfig {
    fn default() -> Self {
        Self { jobs: 0, encoder: EncoderChoice::Auto, device: "/dev/dri/renderD128".to_owned() }
    }
}

/// Which encoders are tried before x264.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EncoderChoice {
    Auto,
    Nvenc,
    Qsv,
    Vaapi,
    X264,
}

/// The section `[speech]`: whisper.cpp, with which a worker makes transcripts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SpeechConfig {
    pub program: PathBuf,
    /// Empty means that this node makes no transcripts.
    pub model: PathBuf,
    pub memory_max: ByteSize,
}

impl Default for SpeechConfig {
    fn default() -> Self {
        Self { program: "whisper-cli".into(), model: PathBuf::new(), memory_max: ByteSize(8 << 30) }
    }
}

impl Default for LimitsConfig {
    fn default() -> Self {
        Self {
            token_requests_per_s: 2_000,
            token_bandwidth: ByteRate(0),
            token_uploads: 16,
            address_requests_per_s: 5_000,
            address_bandwidth: ByteRate(0),
            address_uploads: 32,
            address_connections: 512,
            failed_logins_per_min: 5,
        }
    }
}

/// Parses an entry of `gateway.proxies` or `gateway.vpn_networks`: a network or a single address.
pub fn parse_network(text: &str) -> Option<IpNet> {
    text.parse().or_else(|_| text.parse::<IpAddr>().map(IpNet::from)).ok()
}

impl GatewayConfig {
    /// The part of `cache` that holds indexes. Thumbnails get as much.
    pub fn small_cache_bytes(&self) -> u64 {
        self.cache.0 / 8
    }

    /// The rest of `cache`, which holds chunks.
    pub fn chunk_cache_bytes(&self) -> u64 {
        self.cache.0 - 2 * self.small_cache_bytes()
    }
}

impl Default for GatewayConfig {
    fn default() -> Self {
        Self {
            hosts: Vec::new(),
            cors_origins: Vec::new(),
            cache: ByteSize(256 << 20),
            http_listen: String::new(),
            jellyfin_listen: String::new(),
            jellyfin_url: String::new(),
            jellyfin_version: "12.1.0".to_owned(),
            url: String::new(),
            certificate: PathBuf::new(),
            key: PathBuf::new(),
            proxies: Vec::new(),
            vpn_networks: Vec::new(),
        }
    }
}

impl Default for NodeConfig {
    fn default() -> Self {
        let dirs = directories::ProjectDirs::from("", "", "v-stack");
        Self {
            data_dir: dirs
                .map_or_else(|| PathBuf::from("/var/lib/vsd"), |dirs| dirs.data_dir().join("vsd")),
            marker_dir: PathBuf::new(),
            roles: Role::ALL.to_vec(),
            listen: SocketAddr::from(([127, 0, 0, 1], vs_core::limit::DEFAULT_PORT)),
            advertise: String::new(),
            zone: "default".to_owned(),
            insecure: false,
            token_file: PathBuf::new(),
            ephemeral: false,
            time_zone: String::new(),
        }
    }
}

impl NodeConfig {
    /// Where others reach this node.
    #[must_use]
    pub fn advertised_addr(&self) -> String {
        match self.advertise.as_str() {
            "" if self.listen.ip().is_unspecified() => {
                format!("{}:{}", *REACHABLE_HOST, self.listen.port())
            }
            "" => self.listen.to_string(),
            named => named.to_owned(),
        }
    }

    /// Where a process on this machine reaches it.
    pub fn local_addr(&self) -> SocketAddr {
        let ip = match self.listen.ip() {
            IpAddr::V4(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
            ip if ip.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
            ip => ip,
        };
        SocketAddr::new(ip, self.listen.port())
    }

    /// Whether the node requires TLS and accounts: it listens beyond loopback, and `insecure` is off.
    pub fn needs_tls(&self) -> bool {
        !self.listen.ip().is_loopback() && !self.insecure
    }

    /// The advertised address without its port.
    pub fn advertised_host(&self) -> String {
        self.advertised_addr().rsplit_once(':').unwrap_or_default().0.to_owned()
    }
}

impl Default for LogConfig {
    fn default() -> Self {
        Self { level: "info".to_owned(), format: LogFormat::Text }
    }
}

impl Default for MetadataConfig {
    fn default() -> Self {
        Self {
            snapshot_entries: 20_000,
            upgrade_delay: HumanDuration(Duration::ZERO),
            // some heartbeats and a slow sync
            election_timeout: HumanDuration(Duration::from_millis(400)),
            journal: JournalMode::Auto,
        }
    }
}

impl Default for StorageConfig {
    fn default() -> Self {
        Self {
            dirs: Vec::new(),
            copies: 0,
            drain_dirs: Vec::new(),
            gather: false,
            warn_percent: 85,
            full_percent: 95,
            scrub_rate: RateOrAuto::Auto,
            scrub_interval: HumanDuration(Duration::from_secs(14 * 86_400)),
            scrub_hours: ScrubHours::NIGHT,
            compact_rate: ByteRate(20 << 20),
            compact_garbage_percent: 25,
            key_file: PathBuf::new(),
            plain_dirs: Vec::new(),
            ssd_dirs: Vec::new(),
            hdd_dirs: Vec::new(),
            tier_cache: ByteSize(2 << 30),
            disk_names: BTreeMap::new(),
        }
    }
}

impl Default for UploadConfig {
    fn default() -> Self {
        Self { concurrency: 4, spool_full_percent: 85 }
    }
}

impl Default for MediaConfig {
    fn default() -> Self {
        Self {
            ffmpeg: "ffmpeg".into(),
            ffprobe: "ffprobe".into(),
            memory_max: ByteSize(4 << 30),
            stall_timeout: HumanDuration(Duration::from_secs(60)),
            timeout: HumanDuration(Duration::from_secs(12 * 3600)),
        }
    }
}

impl fmt::Display for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&toml::to_string(self).map_err(|_| fmt::Error)?)
    }
}

/// What a node registers of itself.
pub fn node_spec(config: &Config) -> NodeSpec {
    NodeSpec {
        addr: config.node.advertised_addr(),
        zone: config.node.zone.clone(),
        roles: config
            .node
            .roles
            .iter()
            .copied()
            .filter(|role| Role::REGISTERED.contains(role))
            .collect(),
        version: NodeSpec::own_version(),
    }
}

impl Config {
    /// The port for Jellyfin's apps, if this node serves one.
    pub fn jellyfin_port(&self) -> Option<SocketAddr> {
        let is_gateway = self.node.roles.contains(&Role::Gateway);
        if is_gateway { self.gateway.jellyfin_listen.parse().ok() } else { None }
    }

    /// Every key, as `section.key`.
    #[must_use]
    pub fn keys() -> Vec<String> {
        let table = toml::Table::try_from(Self::default()).expect("the defaults are TOML");
        let section = |(section, keys): (String, toml::Value)| match keys {
            toml::Value::Table(keys) => {
                keys.into_iter().map(|(key, _)| format!("{section}.{key}")).collect()
            }
            _ => Vec::new(),
        };
        table.into_iter().flat_map(section).collect()
    }

    /// Names and addresses of this machine that no stranger controls.
    pub fn own_hosts(&self) -> Vec<String> {
        let advertised = self.node.advertised_host().trim_matches(['[', ']']).to_owned();
        [
            advertised,
            format!("{}.local", host_name()),
            host_name(),
            "localhost".into(),
            "127.0.0.1".into(),
            "::1".into(),
        ]
        .into()
    }

    /// The names and addresses by which browsers may reach this node, for its certificate.
    pub fn certified_hosts(&self) -> Vec<String> {
        let url = self.gateway.url.parse::<Uri>().ok();
        let of_url =
            url.as_ref().and_then(Uri::host).map(|host| host.trim_matches(['[', ']']).to_owned());
        self.own_hosts().into_iter().chain(self.gateway.hosts.clone()).chain(of_url).collect()
    }

    /// Where browsers reach a library with accounts.
    pub fn web_url(&self) -> String {
        if !self.gateway.url.is_empty() {
            return self.gateway.url.trim_end_matches('/').to_owned();
        }

        match self.gateway.http_listen.parse::<SocketAddr>() {
            Ok(plain) if plain.ip().is_unspecified() => {
                format!("http://{}:{}", *REACHABLE_HOST, plain.port())
            }
            Ok(plain) => format!("http://{plain}"),
            Err(_) => format!("https://{}", self.node.advertised_addr()),
        }
    }

    /// The chunk directories: `storage.dirs`, or else `chunks` in the data directory.
    pub fn chunk_dirs(&self) -> Vec<PathBuf> {
        if self.storage.dirs.is_empty() {
            vec![self.node.data_dir.join("chunks")]
        } else {
            self.storage.dirs.clone()
        }
    }

    /// Returns this configuration with another record of disks.
    #[must_use]
    pub fn with_disks(mut self, record: DiskRecord) -> Self {
        if self.disks.dirs_place.is_none() {
            self.storage.dirs.clone_from(&record.dirs);
            self.storage.drain_dirs.clone_from(&record.drain_dirs);
        }
        if self.disks.copies_place.is_none() {
            self.storage.copies = record.copies;
        }
        self.disks.record = record;
        self
    }

    /// Whether the chunk directories are those of the record.
    pub fn has_recorded_dirs(&self) -> bool {
        self.disks.dirs_place.is_none() && !self.disks.record.dirs.is_empty()
    }

    /// Whether the directory with this key was removed, and the record still decides about the directories.
    pub fn keeps_out(&self, key: Uuid) -> bool {
        self.has_recorded_dirs() && self.disks.record.removed_keys.contains(&key)
    }
}
