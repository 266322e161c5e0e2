//! The file with the key of a tier or a backup, which is written if it is missing.

use std::{
    fs::File,
    io::{self, Write},
    path::{Path, PathBuf},
};

use vs_client::s3::key_file::read_key;
use vs_core::{
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    hash::Hash,
    text::shell_quote_path,
};

use crate::app::App;

pub(crate) struct KeyFile {
    path: PathBuf,
    pub(crate) secret: [u8; 32],
    is_saved: bool,
}

impl KeyFile {
    pub(crate) fn read(path: &Path) -> Result<Self, Failure> {
        Ok(Self { path: path.to_owned(), secret: read_key(path)?, is_saved: true })
    }

    /// A new key has to be [saved](Self::save) before it is used.
    pub(crate) fn read_or_draw(path: &Path) -> Result<Self, Failure> {
        if path.symlink_metadata().is_ok() {
            return Self::read(path);
        }
        Ok(Self { path: path.to_owned(), secret: rand::random(), is_saved: false })
    }

    pub(crate) fn key(&self) -> StorageKey {
        StorageKey::new(&self.secret)
    }

    /// Makes a new key durable, in a file that only its owner can read.
    pub(crate) fn save(&self, place: &str, app: &App) -> Result<(), Failure> {
        if self.is_saved {
            return Ok(());
        }

        let text = format!("# V-Stack key {} of {place}\n{}\n", self.key().id(), Hash(self.secret));
        if !app.dry_run {
            write_new(&self.path, &text).map_err(|error| {
                Failure::new(
                    ErrorCode::LocalFile,
                    format!("cannot write the key to {}", self.path.display()),
                )
                .because(error)
                .hint("name another file with `--key-file`")
            })?;
        }

        let path = shell_quote_path(&self.path);
        app.print_change(
            &format!("write a new key to {path}"),
            &format!("wrote a new key to {path}\n  keep a copy outside the house: nothing in {place} can be read without it"),
        );
        Ok(())
    }
}

fn write_new(path: &Path, text: &str) -> io::Result<()> {
    let path = std::path::absolute(path)?;
    let folder = path.parent().unwrap_or(&path);
    let mut file = tempfile::NamedTempFile::new_in(folder)?;
    file.write_all(text.as_bytes())?;
    file.as_file().sync_all()?;

    file.persist_noclobber(&path)?;
    File::open(folder)?.sync_all()
}
