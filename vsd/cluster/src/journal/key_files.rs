//! The key files of the data directory, as the journal saves and restores them.

use std::{collections::BTreeMap, fs, path::Path};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vsd_base::{
    checked_toml::{Integrity, with_checksum},
    files::{data_dir_error, write_atomically, write_secret},
};
use vsd_meta::{
    sealing::{SEALING_FILE, SealingKeys},
    tls::{
        browser::BROWSER_FILE,
        node::{AUTHORITY_FILE, TLS_FILE},
    },
};

/// The texts of key files, by name.
pub type KeyFiles = BTreeMap<String, String>;

/// Updates `saved` from the data directory. A file that is missing or damaged there keeps its saved
/// text, and no sealing key is ever dropped.
pub(super) fn refresh(saved: &mut KeyFiles, data_dir: &Path) {
    for name in [TLS_FILE, AUTHORITY_FILE, BROWSER_FILE] {
        let Ok(text) = fs::read_to_string(data_dir.join(name)) else { continue };
        if name != TLS_FILE || Integrity::of(text.as_bytes()) != Integrity::Damaged {
            saved.insert(name.to_owned(), text);
        }
    }

    for key in SealingKeys::new(data_dir).all().unwrap_or_default() {
        let line = format!("{}\n", Hash(key));
        let lines = saved.entry(SEALING_FILE.to_owned()).or_default();
        if !lines.contains(&line) {
            lines.push_str(&line);
        }
    }
}

/// Replaces damaged key files by their saved texts. A file that is missing was removed on purpose,
/// and stays so.
///
/// # Errors
/// When `tls.toml` is damaged and was not saved, or a file cannot be written.
pub fn repair(saved: &KeyFiles, data_dir: &Path) -> Result<(), Failure> {
    if data_dir.join(SEALING_FILE).exists() {
        add_sealing_keys(saved, data_dir)?;
    }

    let path = data_dir.join(TLS_FILE);
    // Loading the file reports why it cannot be read.
    let Ok(bytes) = fs::read(&path) else { return Ok(()) };
    match (Integrity::of(&bytes), saved.get(TLS_FILE)) {
        (Integrity::Intact, _) => Ok(()),
        (Integrity::Unchecked, _) => {
            // On a full disk the checksum is added at a later start.
            let text = with_checksum(&String::from_utf8_lossy(&bytes));
            let _ = write_secret(data_dir, TLS_FILE, &text);
            Ok(())
        }
        (Integrity::Damaged, Some(text)) => {
            tracing::warn!(
                "{TLS_FILE} was damaged and is being restored from the metadata journal"
            );
            write_secret(data_dir, TLS_FILE, text).map_err(|error| data_dir_error(&path, &error))
        }
        (Integrity::Damaged, None) => {
            let what = format!("cannot use {}", path.display());
            Err(Failure::new(ErrorCode::DataDir, what).because("it is damaged").hint(
                "copy it from another node. A single node creates a new certificate authority once the file is \
                 removed, and its clients then need `vsctl context accept`",
            ))
        }
    }
}

/// Writes the saved key files into the data directory of a recovered node. A `tls.toml` that differs
/// is kept under another name.
pub fn restore(saved: &KeyFiles, data_dir: &Path) -> Result<(), Failure> {
    add_sealing_keys(saved, data_dir)?;

    let write = |name: &str, text: &str| match fs::read(data_dir.join(name)) {
        Ok(present) if present == text.as_bytes() => Ok(()),
        _ if name == AUTHORITY_FILE => write_atomically(data_dir, name, text),
        Ok(_) if name == TLS_FILE => {
            fs::copy(data_dir.join(name), data_dir.join(format!("{name}.before-recovery")))?;
            write_secret(data_dir, name, text)
        }
        _ => write_secret(data_dir, name, text),
    };
    for name in [TLS_FILE, AUTHORITY_FILE, BROWSER_FILE] {
        if let Some(text) = saved.get(name) {
            write(name, text).map_err(|error| data_dir_error(&data_dir.join(name), &error))?;
        }
    }
    Ok(())
}

fn add_sealing_keys(saved: &KeyFiles, data_dir: &Path) -> Result<(), Failure> {
    let lines = saved.get(SEALING_FILE).into_iter().flat_map(|text| text.lines());
    let keys: Vec<_> = lines.filter_map(|line| line.parse().ok()).map(|Hash(key)| key).collect();
    SealingKeys::new(data_dir).add(&keys).map(drop)
}
