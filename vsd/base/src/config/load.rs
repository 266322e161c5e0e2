//! Reads the configuration from its sources, key by key, so that all mistakes are named at once.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use toml::{Table, Value};
use vs_core::error::{ErrorCode, Failure};
use vsd_core_state::meta::table::SettingName;

use super::{
    addresses::{ADDRESS_KEYS, RememberedAddresses},
    check::wrong_values,
    disks::DiskRecord,
    keys::{Config, StorageConfig},
    setup::RememberedSetup,
};

/// Where values come from, lowest precedence first.
#[derive(Clone, Debug, Default)]
pub struct ConfigSources {
    /// Named on the command line; must exist.
    pub file: Option<PathBuf>,
    /// `VSD_…` variables.
    pub environment: Vec<(String, String)>,
    /// `section.key=value`, from `--set` and flags.
    pub overrides: Vec<(String, String)>,
}

impl Config {
    /// The effective configuration.
    ///
    /// # Errors
    /// `Config` with every mistake, each with its file and line, variable or flag.
    pub fn load(sources: &ConfigSources) -> Result<Self, Failure> {
        let file = match &sources.file {
            Some(file) => Some(file.clone()),
            None => remembered_file(sources)?,
        };

        let mut values = Values::default();
        if let Some(path) = &file {
            values.add_file(path)?;
        }

        let mut given = values.changed_addresses();
        given.extend(values.add_variables_and_flags(sources));
        values.add_remembered(&given)?;

        let config = Self { file, ..values.to_config()? };
        let config = values.add_disks(config)?;
        config.check_with(&values.places, values.mistakes)?;
        Ok(config)
    }

    /// Checks a configuration that was changed after it was loaded.
    ///
    /// # Errors
    /// `Config` with every mistake.
    pub fn check(&self) -> Result<(), Failure> {
        self.check_with(&BTreeMap::new(), Vec::new())
    }

    fn check_with(
        &self,
        places: &BTreeMap<String, String>,
        mut mistakes: Vec<String>,
    ) -> Result<(), Failure> {
        for (key, why) in wrong_values(self) {
            mistakes.push(format!("{}{key}: {why}", places.get(key).map_or("", String::as_str)));
        }

        match &mistakes[..] {
            [] => Ok(()),
            [only] => Err(config_error(only)),
            all => Err(all
                .iter()
                .fold(config_error(&format!("{} errors", all.len())), Failure::because)),
        }
    }

    /// Replaces a leading `~` in paths, as a shell does.
    fn expand_home(&mut self) {
        let Some(home) = std::env::home_dir() else { return };
        let mut named = Vec::from_iter(std::mem::take(&mut self.storage.disk_names));
        let paths = [
            &mut self.node.data_dir,
            &mut self.node.marker_dir,
            &mut self.media.ffmpeg,
            &mut self.media.ffprobe,
        ];
        let StorageConfig { dirs, plain_dirs, ssd_dirs, hdd_dirs, drain_dirs, key_file, .. } =
            &mut self.storage;
        let chunk_dirs = [dirs, plain_dirs, ssd_dirs, hdd_dirs, drain_dirs].into_iter().flatten();

        for path in paths
            .into_iter()
            .chain([key_file])
            .chain(chunk_dirs)
            .chain(named.iter_mut().map(|(dir, _)| dir))
        {
            // earlier builds made a folder named `~`, and a library in it stays in use
            if let Ok(below) = path.strip_prefix("~")
                && !path.join("node.toml").exists()
            {
                *path = home.join(below);
            }
        }
        self.storage.disk_names.extend(named);
    }
}

/// Returns the file with which the node of the data directory in `sources` was last started.
fn remembered_file(sources: &ConfigSources) -> Result<Option<PathBuf>, Failure> {
    let mut values = Values::default();
    values.add_variables_and_flags(sources);
    let data_dir = values.to_config()?.node.data_dir;

    let Some(file) = RememberedSetup::config_of(&data_dir)? else { return Ok(None) };
    match std::fs::File::open(&file) {
        Ok(_) => Ok(Some(file)),
        Err(error) => Err(Failure::new(
            ErrorCode::Config,
            format!("cannot read {}", file.display()),
        )
        .because(error)
        .because(format!("the node in {} was last started with it", data_dir.display()))
        .hint("restore it, or name another with `--config FILE`; `--config /dev/null` means none")),
    }
}

/// The values so far that have the right type.
#[derive(Default)]
struct Values {
    table: Table,
    /// Where each key was set last, as the beginning of a message.
    places: BTreeMap<String, String>,
    mistakes: Vec<String>,
}

impl Values {
    fn to_config(&self) -> Result<Config, Failure> {
        let mut config: Config = self
            .table
            .clone()
            .try_into()
            .map_err(|error: toml::de::Error| config_error(error.message()))?;
        config.expand_home();
        Ok(config)
    }

    /// Adds the environment and then the flags. Returns their keys and values.
    fn add_variables_and_flags(&mut self, sources: &ConfigSources) -> Vec<(String, String)> {
        let mut given = Vec::new();
        for (name, text) in &sources.environment {
            let Some(key) = Config::keys().into_iter().find(|key| env_var_name(key) == *name)
            else {
                continue;
            };
            self.add(&key, parse_value(&key, text), format!("{name}: "));
            given.push((key, text.clone()));
        }
        for (key, text) in &sources.overrides {
            self.add(key, parse_value(key, text), String::new());
            given.push((key.clone(), text.clone()));
        }
        given
    }

    /// The addresses that differ from their defaults. A file that was made from the sample sets all keys.
    /// `node.insecure` counts with any value, so that a file can always turn it off.
    fn changed_addresses(&self) -> Vec<(String, String)> {
        let defaults = Table::try_from(Config::default()).unwrap_or_default();
        let text_in = |table: &Table, key: &str| {
            let (section, name) = key.split_once('.')?;
            let value = table.get(section)?.get(name)?;
            Some(value.as_str().map_or_else(|| value.to_string(), str::to_owned))
        };

        let mut changed = Vec::new();
        for key in ADDRESS_KEYS {
            if let Some(text) = text_in(&self.table, key)
                && (key == "node.insecure" || Some(&text) != text_in(&defaults, key).as_ref())
            {
                changed.push((key.to_owned(), text));
            }
        }
        changed
    }

    /// Adds the addresses that the data directory remembers, except for the keys in `given`.
    fn add_remembered(&mut self, given: &[(String, String)]) -> Result<(), Failure> {
        let data_dir = self.to_config()?.node.data_dir;
        let place = format!("{}: ", RememberedAddresses::path(&data_dir).display());

        for (key, text) in RememberedAddresses::read(&data_dir)?.with(given).iter() {
            if given.iter().all(|(other, _)| other != key) {
                self.add(key, parse_value(key, text), place.clone());
            }
        }
        Ok(())
    }

    /// Gives `config` the recorded disks, as far as no source has set others.
    fn add_disks(&mut self, mut config: Config) -> Result<Config, Failure> {
        let place_of = |key: &str| match self.places.get(key)?.trim_end_matches(": ") {
            "" => Some(format!("--set {key}")),
            place => Some(place.to_owned()),
        };
        if !config.storage.dirs.is_empty() {
            config.disks.dirs_place = place_of("storage.dirs");
        } else if !config.storage.drain_dirs.is_empty() {
            config.disks.dirs_place = place_of("storage.drain_dirs");
        }
        if config.storage.copies != 0 {
            config.disks.copies_place = place_of("storage.copies");
        }

        let record = DiskRecord::read(&config.node.data_dir)?;
        let config = config.with_disks(record);
        if config.has_recorded_dirs() {
            let place = format!("{}: ", DiskRecord::path(&config.node.data_dir).display());
            for key in ["storage.dirs", "storage.drain_dirs"] {
                self.places.insert(key.to_owned(), place.clone());
            }
        }
        Ok(config)
    }

    fn add_file(&mut self, path: &Path) -> Result<(), Failure> {
        let text = read(path)?;
        let file: Table = toml::from_str(&text).map_err(|error| {
            let mut failure = config_error(&format!("{}: {}", path.display(), error.message()));
            if let Some(line) = error.span().and_then(|span| line_with_odd_space(&text, span.start))
            {
                failure = failure.hint(format!(
                    "line {line} contains a non-breaking or other non-ASCII space; use a plain space"
                ));
            }

            error
                .to_string()
                .lines()
                .filter(|line| !line.trim().is_empty())
                .fold(failure, Failure::because)
        })?;

        let mut entries = Vec::new();
        for (section, value) in file {
            match value {
                Value::Table(keys) => entries.extend(
                    keys.into_iter().map(|(name, value)| (format!("{section}.{name}"), value)),
                ),
                value => entries.push((section, value)),
            }
        }

        for (key, value) in entries {
            let line = line_of(&text, &key).map(|line| format!(":{line}")).unwrap_or_default();
            self.add(&key, Ok(value), format!("{}{line}: ", path.display()));
        }
        Ok(())
    }

    fn add(&mut self, key: &str, value: Result<Value, String>, place: String) {
        match value.and_then(|value| self.table_with(key, value)) {
            Ok(table) => {
                self.table = table;
                self.places.insert(key.to_owned(), place);
            }
            Err(why) => self.mistakes.push(format!("{place}{key}: {why}")),
        }
    }

    fn table_with(&self, key: &str, value: Value) -> Result<Table, String> {
        let (section, name) = split_known(key)?;
        let mut table = self.table.clone();
        let keys = table.entry(section).or_insert_with(|| Table::new().into());
        keys.as_table_mut().ok_or("not a section")?.insert(name.to_owned(), value);
        table
            .clone()
            .try_into::<Config>()
            .map(|_| table)
            .map_err(|error| without_type_names(error.message()))
    }
}

/// serde names the Rust type of a number, which says nothing to a user.
fn without_type_names(message: &str) -> String {
    match message.rsplit_once(", expected ") {
        Some((found, "u8" | "u16" | "u32" | "u64" | "usize")) => {
            format!("{found}, expected a non-negative integer within range")
        }
        _ => message.to_owned(),
    }
}

/// Returns the number of the line with this byte, if that has a space that is none to TOML, as text from a web page may.
fn line_with_odd_space(text: &str, at: usize) -> Option<usize> {
    let index = text.get(..at)?.matches('\n').count();
    text.lines()
        .nth(index)?
        .contains(|c: char| c.is_whitespace() && !c.is_ascii())
        .then_some(index + 1)
}

/// Section and name of a key that exists.
fn split_known(key: &str) -> Result<(&str, &str), String> {
    let keys = Config::keys();
    let section_and_name =
        if keys.iter().any(|known| known == key) { key.split_once('.') } else { None };
    section_and_name.ok_or_else(|| {
        if key.parse::<SettingName>().is_ok() {
            return format!("this is a cluster-wide setting; use `vsctl settings set {key} VALUE`");
        }

        // a right name in the wrong section is as common as a typo
        let name = |key: &str| key.rsplit('.').next().unwrap_or_default().to_owned();
        let similar = keys.iter().min_by_key(|known| strsim::levenshtein(&name(known), &name(key)));
        format!("unknown key; did you mean {}?", similar.map_or("", String::as_str))
    })
}

/// A value from text, in the type of the key's default.
fn parse_value(key: &str, text: &str) -> Result<Value, String> {
    let (section, name) = split_known(key)?;
    let defaults = Table::try_from(Config::default()).map_err(|error| error.to_string())?;
    Ok(match &defaults[section][name] {
        Value::Integer(_) => {
            Value::Integer(text.parse().map_err(|_| format!("`{text}` is not a number"))?)
        }
        Value::Boolean(_) => {
            Value::Boolean(text.parse().map_err(|_| format!("`{text}` is not true or false"))?)
        }
        // An IPv6 address begins with a bracket too, but is no TOML.
        Value::Array(_) if let Ok(list @ Value::Array(_)) = text.trim().parse() => list,
        Value::Array(_) => text
            .split(',')
            .map(str::trim)
            .filter(|item| !item.is_empty())
            .collect::<Vec<_>>()
            .into(),
        Value::Table(_) => parse_table(text)?.into(),
        _ => text.into(),
    })
}

/// Reads `KEY=VALUE,KEY=VALUE`.
fn parse_table(text: &str) -> Result<Table, String> {
    let mut table = Table::new();
    for item in text.split(',').map(str::trim).filter(|item| !item.is_empty()) {
        let (key, value) =
            item.rsplit_once('=').ok_or_else(|| format!("`{item}` is not KEY=VALUE"))?;
        table.insert(key.to_owned(), value.into());
    }
    Ok(table)
}

/// `VSD_NODE_DATA_DIR` for `node.data_dir`.
#[must_use]
pub fn env_var_name(key: &str) -> String {
    format!("VSD_{}", key.replace('.', "_").to_ascii_uppercase())
}

fn read(path: &Path) -> Result<String, Failure> {
    std::fs::read_to_string(path).map_err(|error| {
        Failure::new(ErrorCode::Config, format!("cannot read {}", path.display()))
            .because(error)
            .hint("create one from the sample `config/vsd.toml`")
    })
}

fn config_error(what: &str) -> Failure {
    Failure::new(ErrorCode::Config, format!("invalid configuration: {what}"))
        .hint("list all keys with `vsd check-config --print-effective`")
}

/// The line on which `section.key` stands.
fn line_of(text: &str, key: &str) -> Option<usize> {
    let document = toml_edit::Document::parse(text).ok()?;
    let (key, _) = match key.split_once('.') {
        Some((section, name)) => document.get(section)?.as_table_like()?.get_key_value(name)?,
        None => document.get_key_value(key)?,
    };
    Some(text[..key.span()?.start].matches('\n').count() + 1)
}

/// The `VSD_…` variables of this process, without those that are not valid Unicode.
pub fn environment() -> Vec<(String, String)> {
    std::env::vars_os()
        .filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)))
        .filter(|(name, _)| name.starts_with("VSD_"))
        .collect()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::config::{HumanDuration, NodeConfig};

    const SAMPLE: &str = include_str!("../../../../config/vsd.toml");

    fn from(
        text: &str,
        environment: &[(&str, &str)],
        overrides: &[(&str, &str)],
    ) -> Result<Config, Failure> {
        let file = tempfile::NamedTempFile::new().expect("a scratch file");
        std::fs::write(file.path(), text).expect("written");
        let owned = |pairs: &[(&str, &str)]| {
            pairs.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect()
        };
        Config::load(&ConfigSources {
            file: Some(file.path().to_owned()),
            environment: owned(environment),
            overrides: owned(overrides),
        })
    }

    #[test]
    fn a_wrong_number_is_explained_without_its_type() {
        for value in ["-1", "300", "\"half\""] {
            let refused = from(&format!("[traces]\nsample_percent = {value}"), &[], &[]);
            let said = format!("{:?}", refused.expect_err("refused"));
            assert!(said.contains("expected a non-negative integer"), "{said}");
        }
    }

    #[test]
    fn the_sample_shows_every_key_with_its_default() {
        let sample: Config = toml::from_str(SAMPLE).expect("the sample is valid");
        let expected = NodeConfig {
            data_dir: sample.node.data_dir.clone(),
            marker_dir: sample.node.marker_dir.clone(),
            ..NodeConfig::default()
        };
        assert_eq!(sample, Config { node: expected, ..Config::default() });
        for key in Config::keys() {
            assert!(line_of(SAMPLE, &key).is_some(), "config/vsd.toml does not show {key}");
        }
        assert_eq!(toml::from_str::<Config>(&Config::default().to_string()), Ok(Config::default()));
    }

    #[test]
    fn recorded_disks_yield_to_those_that_are_set() {
        let folder = tempfile::tempdir().expect("a folder");
        let record =
            DiskRecord { dirs: vec!["/a".into(), "/b".into()], copies: 2, ..Default::default() };
        record.write(folder.path()).expect("written");
        let data_dir = [("node.data_dir", folder.path().to_str().expect("it is text"))];

        let recorded = from(SAMPLE, &[], &data_dir).expect("valid");
        assert_eq!((recorded.storage.dirs, recorded.storage.copies), (record.dirs, 2));
        assert_eq!(recorded.disks.dirs_place, None);

        let listed = from("[storage]\ndirs = [\"/c\"]\n", &[], &data_dir).expect("valid");
        assert_eq!((listed.storage.dirs, listed.storage.copies), (vec!["/c".into()], 2));
        assert!(listed.disks.dirs_place.is_some_and(|place| place.ends_with(":2")));
    }

    #[test]
    fn later_sources_win() {
        let text = "[upload]\nconcurrency = 2\n[media]\nstall_timeout = \"5s\"\n";
        let config =
            from(text, &[("VSD_UPLOAD_CONCURRENCY", "3"), ("VSD_OTHER", "x")], &[]).expect("valid");
        assert_eq!(
            (config.upload.concurrency, config.media.stall_timeout),
            (3, HumanDuration(Duration::from_secs(5)))
        );
        let config = from(text, &[("VSD_UPLOAD_CONCURRENCY", "3")], &[("upload.concurrency", "4")])
            .expect("valid");
        assert_eq!(config.upload.concurrency, 4);
    }

    #[test]
    fn errors_name_file_line_and_key() {
        let shown = |result: Result<Config, Failure>| {
            let failure = result.expect_err("refused");
            assert_eq!(failure.code, ErrorCode::Config);
            format!("{failure}")
        };
        assert!(
            shown(from("[upload]\n\nconcurency = 2\n", &[], &[]))
                .contains(":3: upload.concurency: unknown key")
        );
        assert!(
            shown(from("[upload]\nconcurrency = 0\n", &[], &[])).contains(":2: upload.concurrency")
        );
        assert!(
            shown(from("[media]\nmemory_max = \"much\"\n", &[], &[]))
                .contains(":2: media.memory_max")
        );
        assert!(
            shown(from("", &[("VSD_UPLOAD_CONCURRENCY", "many")], &[]))
                .contains("VSD_UPLOAD_CONCURRENCY")
        );
        assert!(shown(from("", &[], &[("upload.nonsense", "1")])).contains("unknown key"));
        assert!(
            shown(from("", &[], &[("media.stall_timeout", "5")])).contains("media.stall_timeout")
        );
        assert!(
            shown(from("[upload]\nspool_full_percent = 97\n", &[], &[]))
                .contains("exceed storage.full_percent")
        );
        assert!(
            shown(from("[storage]\nwarn_percent = 100\n", &[], &[]))
                .contains(":2: storage.warn_percent")
        );
        assert!(
            shown(from("[storage]\ndirs = [\"/a\", \"b\"]\n", &[], &[]))
                .contains("b is not an absolute path")
        );
        assert!(shown(from("", &[], &[("storage.dirs", "/a,/a")])).contains("listed twice"));
        assert!(
            shown(from("", &[], &[("storage.scrub_rate", "10MiB")])).contains("storage.scrub_rate")
        );
        assert!(
            shown(from("", &[], &[("storage.compact_rate", "1B/s")])).contains("at least 64KiB/s")
        );
        assert!(shown(from("", &[], &[("storage.scrub_interval", "31d")])).contains("at most 30d"));
    }

    #[test]
    fn a_list_may_be_spelled_as_in_the_file() {
        assert_eq!(
            parse_value("gateway.proxies", r#"["127.0.0.1"]"#),
            parse_value("gateway.proxies", "127.0.0.1")
        );
    }

    #[test]
    fn a_no_break_space_is_found_in_the_line_of_the_error() {
        let text = "[node]\nname =\u{a0}\"a\"\n";
        let at = toml::from_str::<Table>(text)
            .expect_err("it is invalid")
            .span()
            .expect("it has a place")
            .start;
        assert_eq!([at, 0].map(|at| line_with_odd_space(text, at)), [Some(2), None]);
    }
}
