//! Every key of the configuration, with its default.

use std::{fmt, net::SocketAddr, path::PathBuf, time::Duration};

use serde::{Deserialize, Serialize};
use vsd_core::meta::table::{NodeSpec, Role};

use super::units::{ByteRate, ByteSize, HumanDuration};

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
}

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
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct LogConfig {
    pub level: String,
    pub format: LogFormat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LogFormat {
    Text,
    Json,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MetadataConfig {
    pub snapshot_entries: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct StorageConfig {
    /// Empty means `chunks` in `node.data_dir`.
    pub dirs: Vec<PathBuf>,
    pub warn_percent: u8,
    pub full_percent: u8,
    pub scrub_rate: ByteRate,
    pub scrub_interval: HumanDuration,
    pub compact_rate: ByteRate,
    pub compact_garbage_percent: u8,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct UploadConfig {
    pub concurrency: usize,
    pub spool_full_percent: u8,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MediaConfig {
    pub ffmpeg: PathBuf,
    pub ffprobe: PathBuf,
    pub memory_max: ByteSize,
    pub stall_timeout: HumanDuration,
    pub timeout: HumanDuration,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GatewayConfig {
    pub hosts: Vec<String>,
    pub cors_origins: Vec<String>,
    pub cache: ByteSize,
}

impl Default for GatewayConfig {
    fn default() -> Self {
        Self { hosts: Vec::new(), cors_origins: Vec::new(), cache: ByteSize(256 << 20) }
    }
}

impl Default for NodeConfig {
    fn default() -> Self {
        let dirs = directories::ProjectDirs::from("", "", "v-stack");
        Self {
            data_dir: dirs.map_or_else(|| PathBuf::from("/var/lib/vsd"), |dirs| dirs.data_dir().join("vsd")),
            marker_dir: PathBuf::new(),
            roles: Role::ALL.to_vec(),
            listen: SocketAddr::from(([127, 0, 0, 1], vs_core::limit::DEFAULT_PORT)),
            advertise: String::new(),
            zone: "default".to_owned(),
            insecure: false,
        }
    }
}

impl NodeConfig {
    /// Where others reach this node.
    #[must_use]
    pub fn advertised_addr(&self) -> String {
        if self.advertise.is_empty() { self.listen.to_string() } else { self.advertise.clone() }
    }
}

impl Default for LogConfig {
    fn default() -> Self {
        Self { level: "info".to_owned(), format: LogFormat::Text }
    }
}

impl Default for MetadataConfig {
    fn default() -> Self {
        Self { snapshot_entries: 20_000 }
    }
}

impl Default for StorageConfig {
    fn default() -> Self {
        Self {
            dirs: Vec::new(),
            warn_percent: 85,
            full_percent: 95,
            scrub_rate: ByteRate(10 << 20),
            scrub_interval: HumanDuration(Duration::from_secs(14 * 86_400)),
            compact_rate: ByteRate(20 << 20),
            compact_garbage_percent: 25,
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
pub(crate) fn node_spec(config: &Config) -> NodeSpec {
    NodeSpec {
        addr: config.node.advertised_addr(),
        zone: config.node.zone.clone(),
        roles: config.node.roles.iter().copied().filter(|role| Role::REGISTERED.contains(role)).collect(),
        version: NodeSpec::own_version(),
    }
}

impl Config {
    /// Every key, as `section.key`.
    #[must_use]
    pub fn keys() -> Vec<String> {
        let table = toml::Table::try_from(Self::default()).expect("the defaults are TOML");
        let section = |(section, keys): (String, toml::Value)| match keys {
            toml::Value::Table(keys) => keys.into_iter().map(|(key, _)| format!("{section}.{key}")).collect(),
            _ => Vec::new(),
        };
        table.into_iter().flat_map(section).collect()
    }

    /// The directories of chunks.
    pub(crate) fn chunk_dirs(&self) -> Vec<PathBuf> {
        if self.storage.dirs.is_empty() { vec![self.node.data_dir.join("chunks")] } else { self.storage.dirs.clone() }
    }
}
