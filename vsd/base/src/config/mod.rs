//! The daemon's configuration: a TOML file, overridden by the environment, then by `--set` and
//! flags. Addresses that `vsd start` was given replace the defaults. Without `--config`, the file is
//! the one that the data directory remembers. Disks that no source lists come from its [`DiskRecord`].
//!
//! Invariants:
//! - Every key has a default, an environment variable `VSD_SECTION_KEY`, and a line in
//!   `config/vsd.toml` (a test holds them equal).
//! - Unknown keys, wrong units and impossible values are errors that name where they stand.

mod addresses;
mod check;
mod disks;
mod keys;
mod load;
mod setup;
mod units;

pub use addresses::{ADDRESS_KEYS, RememberedAddresses};
pub use disks::{DiskRecord, DiskSources};
pub use keys::{
    Config, EncoderChoice, JournalMode, LimitsConfig, LogConfig, LogFormat, MediaConfig,
    MetadataConfig, NodeConfig, OidcConfig, SearchConfig, SpeechConfig, StorageConfig,
    TracesConfig, UploadConfig, WorkerConfig,
};
pub use keys::{is_safe_url, node_spec, parse_network};
pub use load::environment;
pub use load::{ConfigSources, env_var_name};
pub use setup::RememberedSetup;
pub use units::{ByteRate, ByteSize, HumanDuration, RateOrAuto};
