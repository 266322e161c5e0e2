//! Edits the configuration file. Comments and order are kept, and an invalid file is never written.

use std::{
    fs,
    path::{Path, PathBuf},
};

use toml_edit::{DocumentMut, Item, Table, TableLike, value};
use vs_client::cli::{
    config_file::{self, Config, ContextSettings},
    flags::{Program, endpoints},
    local_files::{create_folders, folder_of, inherit_owner, replace_file},
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::Hash,
    text::sanitize,
    token::{Token, redact},
};
use vsctl_terminal::app::App;

const LOGIN_KEYS: [&str; 3] = ["cluster", "authority", "token"];

/// The configuration file while it is edited. Nothing is written before [`Self::save`].
#[derive(Debug)]
pub(crate) struct ConfigFile {
    path: PathBuf,
    document: DocumentMut,
}

impl ConfigFile {
    /// Reads the file; a missing one is empty.
    pub(crate) fn open() -> Result<Self, Failure> {
        Self::open_at(config_file::config_path(Program::Vsctl)?)
    }

    fn open_at(path: PathBuf) -> Result<Self, Failure> {
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => String::new(),
            Err(error) => return Err(file_error(&path, "read", &error)),
        };
        Config::parse(&path, &text)?;
        let document = text.parse().map_err(|error: toml_edit::TomlError| {
            Failure::new(ErrorCode::Config, format!("{}: {error}", path.display()))
        })?;

        // The path is resolved so that a link, such as into a repository of dotfiles, stays a link.
        Ok(Self { path: path.canonicalize().unwrap_or(path), document })
    }

    pub(crate) fn text(&self) -> String {
        self.document.to_string()
    }

    /// Sets a key of the defaults, or of a context.
    pub(crate) fn set(
        &mut self,
        context: Option<&str>,
        key: &str,
        text: &str,
    ) -> Result<(), Failure> {
        check_key(key)?;
        let item = match key {
            "endpoints" => {
                let list = endpoints(text).map_err(|why| Failure::new(ErrorCode::Invalid, why))?;
                value(list.0.into_iter().collect::<toml_edit::Array>())
            }
            "stale" | "bytes" | "utc" => {
                let parsed = text.parse::<bool>();
                value(parsed.map_err(|_| {
                    Failure::new(ErrorCode::Invalid, format!("`{key}` must be true or false"))
                })?)
            }
            _ => value(text),
        };

        let whole = self.document.as_table_mut();
        let table = match context {
            Some(name) => subtable(subtable(whole, "contexts", true)?, name, false)?,
            None => subtable(whole, "defaults", false)?,
        };
        replace(table, key, item);
        self.check()
    }

    /// Removes a key of the defaults, or of a context. A missing key is no error.
    pub(crate) fn unset(&mut self, context: Option<&str>, key: &str) -> Result<(), Failure> {
        check_key(key)?;
        let table = match context {
            Some(name) => {
                self.document.get_mut("contexts").and_then(|contexts| contexts.get_mut(name))
            }
            None => self.document.get_mut("defaults"),
        };
        if let Some(table) = table.and_then(Item::as_table_like_mut) {
            table.remove(key);
        }
        self.check()
    }

    /// Stores a token in a context, with the cluster and the certificate authority that it is for.
    pub(super) fn set_login(
        &mut self,
        context: &str,
        token: &Token,
        authority: Hash,
    ) -> Result<(), Failure> {
        let values = [token.cluster.to_string(), authority.to_string(), token.reveal()];
        for (key, value) in LOGIN_KEYS.iter().zip(values) {
            self.set(Some(context), key, &value)?;
        }
        Ok(())
    }

    /// Removes what [`Self::set_login`] stores.
    pub(super) fn unset_login(&mut self, context: &str) -> Result<(), Failure> {
        LOGIN_KEYS.iter().try_for_each(|key| self.unset(Some(context), key))
    }

    /// Sets or removes the current context.
    pub(crate) fn use_context(&mut self, name: Option<&str>) {
        match name {
            Some(name) => replace(self.document.as_table_mut(), "current", value(name)),
            None => {
                self.document.remove("current");
            }
        }
    }

    /// Removes a context. A missing one is no error.
    pub(crate) fn remove_context(&mut self, name: &str) {
        if let Some(contexts) = self.document.get_mut("contexts").and_then(Item::as_table_like_mut)
        {
            contexts.remove(name);
        }
    }

    /// The configuration that the file would give.
    pub(crate) fn config(&self) -> Result<Config, Failure> {
        Config::parse(&self.path, &self.text())
    }

    fn check(&self) -> Result<(), Failure> {
        let invalid = |failure: Failure| {
            Failure::new(ErrorCode::Invalid, failure.what.rsplit(": ").next().unwrap_or_default())
        };
        self.config().map(|_| ()).map_err(invalid)
    }

    /// Replaces the file atomically.
    pub(crate) fn save(&self) -> Result<(), Failure> {
        let fail = |error: std::io::Error| file_error(&self.path, "write", &error);
        create_folders(folder_of(&self.path), 0o777, inherit_owner).map_err(fail)?;
        replace_file(&self.path, self.text().as_bytes(), 0o600).map_err(fail)
    }
}

/// Sets a key, and keeps the comments of its old value.
fn replace(table: &mut dyn TableLike, key: &str, mut item: Item) {
    let Some(old) = table.get_mut(key) else {
        table.insert(key, item);
        return;
    };
    if let (Some(old), Some(new)) = (old.as_value(), item.as_value_mut()) {
        *new.decor_mut() = old.decor().clone();
    }
    *old = item;
}

/// The table with this key, created if it is missing. An `implicit` one has no header of its own.
fn subtable<'a>(
    table: &'a mut dyn TableLike,
    key: &str,
    implicit: bool,
) -> Result<&'a mut dyn TableLike, Failure> {
    if !table.contains_key(key) {
        let mut fresh = Table::new();
        fresh.set_implicit(implicit);
        table.insert(key, Item::Table(fresh));
    }
    let made = table.get_mut(key).and_then(Item::as_table_like_mut);
    made.ok_or_else(|| {
        Failure::new(ErrorCode::Config, format!("`{key}` is not a table in the configuration file"))
    })
}

fn check_key(key: &str) -> Result<(), Failure> {
    if ContextSettings::KEYS.iter().any(|(known, _)| *known == key) {
        return Ok(());
    }
    let mut failure = Failure::new(ErrorCode::Invalid, format!("setting `{key}` not found"));
    failure
        .why
        .extend(ContextSettings::KEYS.iter().map(|(key, meaning)| format!("{key:<10} {meaning}")));
    Err(failure.hint("see what is set: `vsctl config view`"))
}

fn file_error(path: &Path, action: &str, error: &std::io::Error) -> Failure {
    Failure::new(ErrorCode::LocalFile, format!("cannot {action} {}", path.display())).because(error)
}

/// Saves a changed file, or shows it if this is a dry run.
pub(crate) fn save_or_preview(file: &ConfigFile, app: &App) -> anyhow::Result<Exit> {
    if app.dry_run {
        let lines: Vec<_> = redact(&file.text()).lines().map(sanitize).collect();
        let path = sanitize(&config_file::config_path(Program::Vsctl)?.display().to_string());
        app.ui.plan(&format!("plan: {path} would contain\n  {}", lines.join("\n  ")));
    } else {
        file.save()?;
    }
    Ok(Exit::Ok)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(text: &str) -> (tempfile::TempDir, ConfigFile) {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("config.toml");
        fs::write(&path, text).unwrap();
        (dir, ConfigFile::open_at(path).unwrap())
    }

    #[test]
    fn comments_and_order_survive() {
        let (_dir, mut file) =
            file("# mine\ncurrent = \"a\" # this one\n\n[contexts.a]\nendpoints = [\"h:1\"]\n");
        file.set(Some("b"), "endpoints", "h:2,h:3").unwrap();
        file.set(None, "timeout", "5s").unwrap();
        file.use_context(Some("b"));
        let expected = "# mine\ncurrent = \"b\" # this one\n\n[contexts.a]\nendpoints = \
                        [\"h:1\"]\n\n[contexts.b]\nendpoints = [\"h:2\", \
                        \"h:3\"]\n\n[defaults]\ntimeout = \"5s\"\n";
        assert_eq!(file.text(), expected);
        file.unset(None, "timeout").unwrap();
        file.save().unwrap();
        assert_eq!(
            fs::read_to_string(&file.path).unwrap(),
            expected.replace("timeout = \"5s\"\n", "")
        );
    }

    #[test]
    fn rejects_invalid_settings() {
        let (_dir, mut file) = file("");
        for (key, text) in [
            ("timeout", "soon"),
            ("color", "pink"),
            ("stale", "maybe"),
            ("endpoints", "x"),
            ("x", "1"),
        ] {
            assert_eq!(file.set(None, key, text).unwrap_err().code, ErrorCode::Invalid, "{key}");
        }
    }
}
