//! The addresses that `vsd start` was given. They are kept in the data directory, because a node that
//! came back on other addresses would be lost to its cluster and its clients.

use std::{
    collections::BTreeMap,
    fs,
    io::ErrorKind,
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};

use crate::files::{data_dir_error, write_atomically};

const FILE: &str = "addresses.toml";
const HEADER: &str = "# Addresses saved by `vsd start`. Delete this file to reset them.\n";

const LISTEN_KEY: &str = "node.listen";
/// The keys that are remembered.
pub const ADDRESS_KEYS: [&str; 5] = [
    LISTEN_KEY,
    "node.advertise",
    "node.insecure",
    "gateway.http_listen",
    "gateway.jellyfin_listen",
];
/// The keys that hold only for the listen address with which they were given.
const TIED_KEYS: [&str; 2] = ["node.advertise", "node.insecure"];

/// Values of [`ADDRESS_KEYS`], written as for `--set`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RememberedAddresses(BTreeMap<String, String>);

impl RememberedAddresses {
    /// Returns the file that holds the addresses of a data directory.
    #[must_use]
    pub fn path(data_dir: &Path) -> PathBuf {
        data_dir.join(FILE)
    }

    /// Reads the addresses of a data directory. One that is missing or belongs to another user has none.
    ///
    /// # Errors
    /// When the file is damaged.
    pub fn read(data_dir: &Path) -> Result<Self, Failure> {
        let path = Self::path(data_dir);
        let damaged = |why: String| {
            Failure::new(ErrorCode::Config, format!("cannot read {}", path.display()))
                .because(why)
                .hint(format!(
                    "run `rm {}`, and pass the addresses to `vsd start` again",
                    shell_quote_path(&path)
                ))
        };

        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) => match error.kind() {
                ErrorKind::NotFound | ErrorKind::NotADirectory | ErrorKind::PermissionDenied => {
                    return Ok(Self::default());
                }
                _ => return Err(damaged(error.to_string())),
            },
        };

        let values: BTreeMap<String, String> =
            toml::from_str(&text).map_err(|error| damaged(error.message().to_owned()))?;
        match values.keys().find(|key| !ADDRESS_KEYS.contains(&key.as_str())) {
            Some(key) => Err(damaged(format!("unknown key `{key}`"))),
            None => Ok(Self(values)),
        }
    }

    /// Replaces the addresses of a data directory.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write(&self, data_dir: &Path) -> Result<(), Failure> {
        let values = toml::to_string(&self.0).map_err(std::io::Error::other);
        values
            .and_then(|values| write_atomically(data_dir, FILE, &format!("{HEADER}{values}")))
            .map_err(|error| data_dir_error(data_dir, &error))
    }

    /// Returns these addresses with those among `given` in their place. Other keys are ignored.
    #[must_use]
    pub fn with(mut self, given: &[(String, String)]) -> Self {
        let new_listen = given.iter().rfind(|(key, _)| key == LISTEN_KEY).map(|(_, value)| value);
        if let (Some(old), Some(new)) = (self.0.get(LISTEN_KEY), new_listen)
            && old != new
        {
            self.0.retain(|key, _| !TIED_KEYS.contains(&key.as_str()));
        }

        self.0
            .extend(given.iter().filter(|(key, _)| ADDRESS_KEYS.contains(&key.as_str())).cloned());
        self
    }

    /// Lists the keys and their values.
    pub fn iter(&self) -> impl Iterator<Item = (&String, &String)> {
        self.0.iter()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Config, ConfigSources};

    const OPEN: [(&str, &str); 3] = [
        (LISTEN_KEY, "0.0.0.0:7500"),
        ("node.insecure", "true"),
        ("gateway.http_listen", "0.0.0.0:7480"),
    ];

    fn pairs(values: &[(&str, &str)]) -> Vec<(String, String)> {
        values.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
    }

    /// Loads the configuration of a node that remembers [`OPEN`].
    fn load(file_text: &str, flags: &[(&str, &str)]) -> Config {
        let dir = tempfile::tempdir().expect("a directory");
        RememberedAddresses::default().with(&pairs(&OPEN)).write(dir.path()).expect("written");
        let file = dir.path().join("vsd.toml");
        fs::write(&file, file_text).expect("written");

        let mut overrides = pairs(flags);
        overrides.push(("node.data_dir".to_owned(), dir.path().display().to_string()));
        Config::load(&ConfigSources { file: Some(file), environment: Vec::new(), overrides })
            .expect("valid")
    }

    #[test]
    fn remembered_addresses_replace_the_defaults_of_a_sample_file() {
        let config = load("[node]\nlisten = \"127.0.0.1:7400\"\n", &[]);

        assert_eq!(config.node.listen.to_string(), "0.0.0.0:7500");
        assert_eq!(config.gateway.http_listen, "0.0.0.0:7480");
        assert!(config.node.insecure);
    }

    #[test]
    fn a_file_can_turn_insecure_off() {
        assert!(!load("[node]\ninsecure = false\n", &[]).node.insecure);
    }

    #[test]
    fn a_flag_can_bring_the_default_back() {
        assert_eq!(load("", &[("gateway.http_listen", "")]).gateway.http_listen, "");
    }

    #[test]
    fn insecure_does_not_carry_over_to_another_listen_address() {
        for config in [
            load("[node]\nlisten = \"0.0.0.0:7600\"\n", &[]),
            load("", &[(LISTEN_KEY, "0.0.0.0:7600")]),
        ] {
            assert_eq!(config.node.listen.port(), 7600);
            assert!(!config.node.insecure);
        }
    }

    #[test]
    fn the_file_cannot_set_other_keys() {
        let dir = tempfile::tempdir().expect("a directory");
        fs::write(dir.path().join(FILE), "\"storage.dirs\" = \"/tmp\"\n").expect("written");

        assert!(RememberedAddresses::read(dir.path()).is_err());
    }
}
