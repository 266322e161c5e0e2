//! The file of `storage.key_file`: a key on each line, as 64 hexadecimal digits. The last one
//! encrypts. `#` begins a comment.

use std::{
    fs,
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    text::shell_quote_path,
};
use vsd_base::config::StorageConfig;
use vsd_core_engine::storage::cipher::{KeyRing, StorageKey};

/// The name of the key's systemd credential, as in `LoadCredential=storage-key:/etc/vsd.key`.
const CREDENTIAL: &str = "storage-key";

pub const LOST_KEY_HINT: &str =
    "if the key is permanently lost, run `vsd lost-key` to continue without the data it encrypts";

/// The key file that the configuration names, or else systemd's credential if there is one.
pub fn key_file(storage: &StorageConfig) -> Option<PathBuf> {
    if !storage.key_file.as_os_str().is_empty() {
        return Some(storage.key_file.clone());
    }

    let credentials = std::env::var_os("CREDENTIALS_DIRECTORY")?;
    let file = Path::new(&credentials).join(CREDENTIAL);
    file.exists().then_some(file)
}

/// The node's keys. There are none if it does not use encryption at rest.
pub fn load_keys(storage: &StorageConfig) -> Result<KeyRing, Failure> {
    let Some(file) = key_file(storage) else { return Ok(KeyRing::default()) };
    let (_, keys) = read_keys(&file)?;
    Ok(keys)
}

/// The keys for one chunk directory. A directory in `storage.plain_dirs` uses them only to read.
pub fn keys_of_dir(storage: &StorageConfig, keys: &KeyRing, dir: &Path) -> KeyRing {
    let is_plain = storage
        .plain_dirs
        .iter()
        .any(|plain| plain == dir || std::path::absolute(plain).is_ok_and(|plain| plain == dir));
    if is_plain { keys.for_reading_only() } else { keys.clone() }
}

/// The text of the file, and its keys. No error quotes it.
pub fn read_keys(file: &Path) -> Result<(String, KeyRing), Failure> {
    let refused = |why: String| {
        Failure::new(ErrorCode::Config, format!("cannot use the key file {}", file.display()))
            .because(why)
            .hint(format!(
                "restore it from your copy; if nothing is encrypted yet: `vsd new-key {}`; \
                 {LOST_KEY_HINT}",
                shell_quote_path(file)
            ))
    };
    let text = fs::read_to_string(file).map_err(|error| refused(error.to_string()))?;

    let mut keys = Vec::new();
    for (line, nth) in text.trim_start_matches('\u{feff}').lines().zip(1_usize..) {
        let line = line.split('#').next().unwrap_or_default().trim();
        if line.is_empty() {
            continue;
        }
        match line.to_ascii_lowercase().parse() {
            Ok(Hash(secret)) => keys.push(StorageKey::new(&secret)),
            Err(_) => return Err(refused(format!("line {nth} is not 64 hexadecimal digits"))),
        }
    }

    if keys.is_empty() {
        Err(refused("it contains no key".to_owned()))
    } else {
        Ok((text, KeyRing::new(keys)))
    }
}
