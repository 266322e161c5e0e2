//! The configuration file of `vsctl` and `vsplay`: named clusters and defaults, shared by both.
//!
//! ```toml
//! current = "home"            # the context used when none is named
//!
//! [defaults]                  # for every context
//! timeout = "30s"
//! color = "auto"
//!
//! [contexts.home]             # any key of [defaults] may stand here too, and wins
//! endpoints = ["127.0.0.1:7400"]
//! ```
//!
//! Invariants:
//! - An unknown key is an error that names its line, so that a misspelt setting is not ignored.
//! - Reading never writes. A missing file counts as an empty one.

use std::{
    collections::BTreeMap,
    env,
    fmt::Display,
    fs, io,
    path::{Path, PathBuf},
    str::FromStr,
    time::Duration,
};

use serde::{Deserialize, Deserializer, de::Error as _};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::ClusterId,
    token::Token,
};

use super::{
    choice::{ColorWhen, Origin, OutputFormat, ProgressWhen, Setting},
    flags::{self, Program},
};

/// Folder in the XDG config and state directories.
const FOLDER: &str = "v-stack";
const FILE: &str = "config.toml";
/// Longest name of a context, in characters.
pub const CONTEXT_CHARS_MAX: usize = 64;

/// Keys of `[defaults]` and of a context.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ContextSettings {
    #[serde(deserialize_with = "endpoints")]
    pub endpoints: Option<Vec<String>>,
    #[serde(deserialize_with = "duration")]
    pub timeout: Option<Duration>,
    /// The cluster that the endpoints of a context have to belong to.
    pub cluster: Option<ClusterId>,
    /// SHA-256 of the certificate of that cluster's authority. With it connections use TLS.
    #[serde(deserialize_with = "parsed")]
    pub authority: Option<Hash>,
    #[serde(deserialize_with = "parsed")]
    pub token: Option<Token>,
    pub stale: Option<bool>,
    pub color: Option<ColorWhen>,
    pub output: Option<OutputFormat>,
    pub progress: Option<ProgressWhen>,
    /// Exact sizes in tables.
    pub bytes: Option<bool>,
    /// Exact times in tables.
    pub utc: Option<bool>,
}

impl ContextSettings {
    /// Every key and its meaning.
    pub const KEYS: &[(&str, &str)] = &[
        ("endpoints", "nodes to connect to, a list of HOST:PORT"),
        ("cluster", "id of the cluster at these endpoints; saved on first use of the context"),
        ("authority", "fingerprint of its certificate authority; saved by `vsctl login`"),
        ("token", "written by `vsctl login`"),
        ("timeout", "timeout for a whole command, such as 30s"),
        ("stale", "allow stale reads from the answering node"),
        ("color", "auto, always or never"),
        ("output", "table, wide, json, jsonl, yaml, csv or name"),
        ("progress", "auto, bar, plain, json or none"),
        ("bytes", "exact sizes in tables"),
        ("utc", "exact times in tables"),
    ];
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct File {
    current: Option<String>,
    defaults: ContextSettings,
    contexts: BTreeMap<String, ContextSettings>,
}

/// The contents of the configuration file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Config {
    path: PathBuf,
    file: File,
}

impl Config {
    /// Reads the file that the environment or the XDG base directories name.
    ///
    /// # Errors
    /// `Config`, with the line, when it is invalid.
    pub fn load(program: Program) -> Result<Self, Failure> {
        let path = config_path(program)?;
        match fs::read_to_string(&path) {
            Ok(text) => Self::parse(&path, &text),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                Ok(Self { path, file: File::default() })
            }
            Err(error) => {
                Err(Failure::new(ErrorCode::Config, format!("cannot read {}", path.display()))
                    .because(error))
            }
        }
    }

    /// Parses the text of a file.
    ///
    /// # Errors
    /// `Config`, with the line, when it is invalid.
    pub fn parse(path: &Path, text: &str) -> Result<Self, Failure> {
        let file: File = toml::from_str(text).map_err(|error| parse_failure(path, text, &error))?;
        for name in file.contexts.keys() {
            check_context_name(name)
                .map_err(|why| invalid(format!("{}: {why}", path.display())))?;
        }
        Ok(Self { path: path.to_owned(), file })
    }

    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// The settings of all contexts, by name.
    #[must_use]
    pub fn contexts(&self) -> &BTreeMap<String, ContextSettings> {
        &self.file.contexts
    }

    /// Settings for all contexts.
    #[must_use]
    pub fn defaults(&self) -> &ContextSettings {
        &self.file.defaults
    }

    /// The context used when none is named.
    ///
    /// # Errors
    /// `Config` when the file has no such context.
    pub fn current(&self) -> Result<Option<&str>, Failure> {
        match self.file.current.as_deref() {
            Some(name) if !self.file.contexts.contains_key(name) => Err(invalid(format!(
                "{}: the current context `{name}` is not in the file",
                self.path.display()
            ))
            .hint("choose one with `vsctl context use NAME`")),
            current => Ok(current),
        }
    }

    /// The name of the current context in the file, which may have no such context.
    #[must_use]
    pub fn current_name(&self) -> Option<&str> {
        self.file.current.as_deref()
    }

    /// A context by its name.
    ///
    /// # Errors
    /// `NotFound`, with a list of all contexts.
    pub fn context(&self, name: &str) -> Result<&ContextSettings, Failure> {
        self.file.contexts.get(name).ok_or_else(|| {
            let mut failure = Failure::new(
                ErrorCode::NotFound,
                format!("context `{name}` not found in {}", self.path.display()),
            );
            failure.why.extend(self.file.contexts.keys().cloned());
            failure.hint(format!("add it with `vsctl context add {name} HOST:PORT`"))
        })
    }

    /// The first value of: what was given, the context, the defaults of the file, the built-in
    /// default.
    pub fn resolve<T>(
        &self,
        given: Option<(T, Origin)>,
        context: Option<&str>,
        get: impl Fn(&ContextSettings) -> Option<T>,
        default: T,
    ) -> Setting<T> {
        if let Some((value, origin)) = given {
            return Setting { value, origin };
        }

        let from_context =
            context.and_then(|name| Some((get(self.file.contexts.get(name)?)?, name)));
        if let Some((value, name)) = from_context {
            return Setting { value, origin: Origin::Context(name.to_owned()) };
        }

        match get(&self.file.defaults) {
            Some(value) => Setting { value, origin: Origin::File },
            None => Setting { value: default, origin: Origin::Default },
        }
    }
}

/// Describes an error in the file by its line. The line is quoted unless it may hold a token.
fn parse_failure(path: &Path, text: &str, error: &toml::de::Error) -> Failure {
    let index = error.span().map(|span| text[..span.start.min(text.len())].matches('\n').count());
    let place = index.map_or_else(String::new, |index| format!(" line {}", index + 1));
    let message = error.message().replace('\n', " ");
    let failure = invalid(format!("{}{place}: {message}", path.display()));

    match index.and_then(|index| text.lines().nth(index)).map(str::trim) {
        Some(line) if !line.is_empty() && !line.contains("token") => failure.because(line),
        _ => failure,
    }
}

/// The path of the configuration file, which may not exist.
///
/// # Errors
/// `Config` when there is no home directory.
pub fn config_path(program: Program) -> Result<PathBuf, Failure> {
    if let Some(path) = env::var_os(program.config_env_var()).filter(|path| !path.is_empty()) {
        return Ok(path.into());
    }
    Ok(dirs()?.config_dir().join(FILE))
}

/// The folder for state that a program keeps between runs.
///
/// # Errors
/// `Config` when there is no home directory.
pub fn state_dir() -> Result<PathBuf, Failure> {
    let dirs = dirs()?;
    Ok(dirs.state_dir().unwrap_or_else(|| dirs.data_local_dir()).to_owned())
}

fn dirs() -> Result<directories::ProjectDirs, Failure> {
    directories::ProjectDirs::from("", "", FOLDER).ok_or_else(|| {
        invalid("cannot find a home directory for the configuration").hint("set HOME")
    })
}

/// Checks the name of a context, which is used in TOML keys, flags and tables.
///
/// # Errors
/// Why the name is invalid.
pub fn check_context_name(name: &str) -> Result<(), String> {
    let allowed = |c: char| c.is_ascii_alphanumeric() || "._-".contains(c);
    let is_valid =
        name.len() <= CONTEXT_CHARS_MAX && name.chars().all(allowed) && !name.starts_with('-');
    if name.is_empty() || !is_valid {
        return Err(format!(
            "invalid context name `{name}`: use up to {CONTEXT_CHARS_MAX} letters, digits, `.`, \
             `_`, `-`"
        ));
    }
    Ok(())
}

fn invalid(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Config, what).hint("run `vsctl config path` to see which file is used")
}

fn endpoints<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Vec<String>>, D::Error> {
    let list = Vec::<String>::deserialize(deserializer)?;
    flags::endpoints(&list.join(",")).map(|list| Some(list.0)).map_err(D::Error::custom)
}

fn parsed<'de, D: Deserializer<'de>, T: FromStr<Err: Display>>(
    deserializer: D,
) -> Result<Option<T>, D::Error> {
    String::deserialize(deserializer)?.parse().map(Some).map_err(D::Error::custom)
}

fn duration<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Duration>, D::Error> {
    flags::positive_duration(&String::deserialize(deserializer)?)
        .map(Some)
        .map_err(D::Error::custom)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Config, Failure> {
        Config::parse(Path::new("/c/config.toml"), text)
    }

    #[test]
    fn errors_name_the_line() {
        for (text, line, word) in [
            ("current = 'a'\n\n[defaults]\ntimeuot = '1s'\n", 4, "timeuot"),
            ("[contexts.a]\nendpoints = ['a']\n", 2, "HOST:PORT"),
            ("[defaults]\ncolor = 'pink'\n", 2, "pink"),
            ("[defaults]\noutput = 3\n", 2, "wanted string"),
            ("[defaults]\n\ntimeout = '30'\n", 3, "30s"),
            ("[contexts.a]\nstale = 'yes'\n", 2, "boolean"),
            ("current = \n", 1, ""),
        ] {
            let failure = parse(text).expect_err(text);
            assert_eq!(failure.code, ErrorCode::Config);
            assert!(
                failure.what.starts_with(&format!("/c/config.toml line {line}: ")),
                "{}",
                failure.what
            );
            assert!(failure.what.contains(word), "{}", failure.what);
        }
    }

    #[test]
    fn unknown_contexts_list_the_others() {
        let config = parse("current = 'b'\n[contexts.a]\nendpoints = ['h:1']\n").expect("valid");
        assert_eq!(config.current().expect_err("not there").code, ErrorCode::Config);
        assert_eq!(config.context("a").expect("there").endpoints, Some(vec!["h:1".to_owned()]));
        assert_eq!(config.context("x").expect_err("not there").why, ["a"]);
        assert!(parse("[contexts.'a b']\n").is_err());
    }

    #[test]
    fn every_key_is_documented() {
        for (key, _) in ContextSettings::KEYS {
            let failure =
                parse(&format!("[defaults]\n{key} = {{}}\n")).expect_err("of no sensible type");
            assert!(!failure.what.contains("unknown"), "{key}: {}", failure.what);
        }
        let failure = parse("[defaults]\nx = 1\n").expect_err("unknown");
        let listed = failure.what.matches('`').count() / 2 - 1;
        assert_eq!(listed, ContextSettings::KEYS.len(), "{}", failure.what);
    }
}
