//! The keys that seal secrets in the metadata. They are in a file of the data directory, so no log
//! and no snapshot gives a secret away.
//!
//! Invariant: a key is durable here before it is used or confirmed to another node.

use std::{
    fmt, fs, io,
    path::{Path, PathBuf},
    sync::Mutex,
};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    sync::lock,
};
use vsd_base::files::write_secret;
use vsd_core_engine::storage::cipher::StorageKey;
use vsd_core_state::meta::table::sealed::Sealed;

/// One key on each line, as 64 hexadecimal digits.
pub const SEALING_FILE: &str = "sealing.keys";
/// A cluster has one key, unless several nodes made their first at the same time.
const KEYS_MAX: usize = 64;

/// The bytes of one key.
pub type KeyBytes = [u8; 32];

/// This node's keys. The file is read for each use, which is rare, so that it can be put back while
/// the node runs.
#[derive(Default)]
pub struct SealingKeys {
    data_dir: PathBuf,
    writing: Mutex<()>,
}

impl fmt::Debug for SealingKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SealingKeys").finish_non_exhaustive()
    }
}

impl SealingKeys {
    pub fn new(data_dir: &Path) -> Self {
        Self { data_dir: data_dir.to_owned(), writing: Mutex::default() }
    }

    /// A damaged line is left out. Its key is then missing, and is fetched from another node.
    pub fn all(&self) -> Result<Vec<KeyBytes>, Failure> {
        let bytes = match fs::read(self.data_dir.join(SEALING_FILE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            read => read.map_err(|error| self.file_error(&error))?,
        };
        let text = String::from_utf8_lossy(&bytes);
        Ok(text.lines().filter_map(|line| line.trim().parse().ok()).map(|Hash(key)| key).collect())
    }

    /// Adds keys, and returns all that this node has. This blocks.
    pub fn add(&self, offered: &[KeyBytes]) -> Result<Vec<KeyBytes>, Failure> {
        let _writing = lock(&self.writing);
        let mut keys = self.all()?;
        let new: Vec<_> = offered.iter().filter(|key| !keys.contains(key)).collect();
        if new.is_empty() {
            return Ok(keys);
        }

        keys.extend(new);
        if keys.len() > KEYS_MAX {
            let what = format!("{SEALING_FILE} cannot hold more than {KEYS_MAX} keys");
            return Err(Failure::new(ErrorCode::Invalid, what));
        }
        let text: String = keys.iter().map(|key| format!("{}\n", Hash(*key))).collect();
        write_secret(&self.data_dir, SEALING_FILE, &text)
            .map_err(|error| self.file_error(&error))?;
        Ok(keys)
    }

    /// `None` if this node has no key that opens it.
    pub fn open(&self, sealed: &Sealed) -> Result<Option<String>, Failure> {
        let key = self.all()?.iter().map(StorageKey::new).find(|key| key.id().0 == sealed.key_id);
        let mut bytes = sealed.ciphertext.clone();
        let is_opened = key.is_some_and(|key| key.decrypt(&sealed.salt, sealed.tag, &mut bytes));
        Ok(if is_opened { String::from_utf8(bytes).ok() } else { None })
    }

    fn file_error(&self, error: &io::Error) -> Failure {
        let what = format!("cannot use {}", self.data_dir.join(SEALING_FILE).display());
        Failure::new(ErrorCode::DataDir, what).because(error)
    }
}

pub(crate) fn seal(key: &KeyBytes, secret: &str) -> Sealed {
    let key = StorageKey::new(key);
    let salt: [u8; 16] = rand::random();
    let mut ciphertext = secret.as_bytes().to_vec();
    let tag = key.encrypt(&salt, &mut ciphertext);
    Sealed { key_id: key.id().0, salt, ciphertext, tag }
}
