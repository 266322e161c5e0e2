//! The file with the key of a tier or a backup, which is written if it is missing.

use std::{
    fmt,
    fs::File,
    io::{self, Write},
    path::{Path, PathBuf},
};

use vs_client::{cli::rename::rename_no_replace, s3::key_file::read_key};
use vs_core::{
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    hash::Hash,
    text::shell_quote_path,
};

use crate::context::Context;

pub struct KeyFile {
    path: PathBuf,
    pub secret: [u8; 32],
    is_saved: bool,
}

impl fmt::Debug for KeyFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("KeyFile").field("path", &self.path).finish_non_exhaustive()
    }
}

impl KeyFile {
    pub fn read(path: &Path) -> Result<Self, Failure> {
        Ok(Self { path: path.to_owned(), secret: read_key(path)?, is_saved: true })
    }

    /// A new key has to be [saved](Self::save) before it is used.
    pub fn read_or_draw(path: &Path) -> Result<Self, Failure> {
        if path.symlink_metadata().is_ok() {
            return Self::read(path);
        }
        Ok(Self { path: path.to_owned(), secret: rand::random(), is_saved: false })
    }

    pub fn key(&self) -> StorageKey {
        StorageKey::new(&self.secret)
    }

    /// Saves a new key, and says in any case that the place cannot be read without it.
    pub fn save_for_new_place(&self, place: &str, context: &Context) -> Result<(), Failure> {
        if self.is_saved {
            let path = shell_quote_path(&self.path);
            context.ui.message(&format!(
                "keep a copy of {path} off-site: nothing in {place} can be read without it"
            ));
        }
        self.save(place, context)
    }

    /// Makes a new key durable, in a file that only its owner can read.
    pub fn save(&self, place: &str, context: &Context) -> Result<(), Failure> {
        if self.is_saved {
            return Ok(());
        }

        let text = format!("# V-Stack key {} of {place}\n{}\n", self.key().id(), Hash(self.secret));
        if !context.dry_run {
            write_new(&self.path, &text).map_err(|error| {
                Failure::new(
                    ErrorCode::LocalFile,
                    format!("cannot write the key to {}", self.path.display()),
                )
                .because(error)
                .hint("choose another file with `--key-file`")
            })?;
        }

        let path = shell_quote_path(&self.path);
        context.report_change(
            &format!("write a new key to {path}"),
            &format!("wrote a new key to {path}\n  keep a copy off-site: nothing in {place} can be read without it"),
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

    rename_no_replace(file.path(), &path)?;
    File::open(folder)?.sync_all()
}
