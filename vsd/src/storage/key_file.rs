//! The file of `storage.key_file`: a key on each line, as 64 hexadecimal digits. The last one encrypts. `#` begins a comment.

use std::{
    fs,
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    text::shell_quote_path,
};
use vsd_core::storage::cipher::{KeyRing, StorageKey};

use crate::config::StorageConfig;

/// As in `LoadCredential=storage-key:/etc/vsd.key`.
const CREDENTIAL: &str = "storage-key";

pub(crate) fn key_file(storage: &StorageConfig) -> Option<PathBuf> {
    let credential = || {
        Some(Path::new(&std::env::var_os("CREDENTIALS_DIRECTORY")?).join(CREDENTIAL))
            .filter(|file| file.exists())
    };
    Some(storage.key_file.clone()).filter(|file| !file.as_os_str().is_empty()).or_else(credential)
}

/// Empty if the node does not encrypt.
pub(crate) fn load_keys(storage: &StorageConfig) -> Result<KeyRing, Failure> {
    key_file(storage).map_or(Ok(KeyRing::default()), |file| read_keys(&file).map(|(_, keys)| keys))
}

pub(crate) fn keys_of_dir(storage: &StorageConfig, keys: &KeyRing, dir: &Path) -> KeyRing {
    let is_plain = storage
        .plain_dirs
        .iter()
        .any(|plain| plain == dir || std::path::absolute(plain).is_ok_and(|plain| plain == dir));
    if is_plain { keys.for_reading_only() } else { keys.clone() }
}

/// The text of the file, and its keys. No error quotes it.
pub(crate) fn read_keys(file: &Path) -> Result<(String, KeyRing), Failure> {
    let refused = |why: String| {
        Failure::new(ErrorCode::Config, format!("cannot use the key file {}", file.display()))
            .because(why)
            .hint(format!(
                "restore it from your copy; if nothing is encrypted yet: `vsd new-key {}`",
                shell_quote_path(file)
            ))
    };
    let text = fs::read_to_string(file).map_err(|error| refused(error.to_string()))?;
    let lines = text
        .trim_start_matches('\u{feff}')
        .lines()
        .map(|line| line.split('#').next().unwrap_or_default().trim());
    let key = |(line, nth): (&str, usize)| match line.to_ascii_lowercase().parse() {
        Ok(Hash(secret)) => Ok(StorageKey::new(&secret)),
        Err(_) => Err(refused(format!("line {nth} is not 64 hexadecimal digits"))),
    };
    let keys: Vec<_> =
        lines.zip(1..).filter(|(line, _)| !line.is_empty()).map(key).collect::<Result<_, _>>()?;
    if keys.is_empty() {
        Err(refused("it has no key".to_owned()))
    } else {
        Ok((text, KeyRing::new(keys)))
    }
}
