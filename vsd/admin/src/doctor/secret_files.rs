//! The check that other users of the machine can read no secret, no title and no video.
//!
//! All of the data directory is private unless it is listed here, so that a new kind of file is
//! covered without anybody thinking of it.

use std::{
    fs::{self, Permissions},
    io,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use vs_core::text::shell_quote_path;
use vsd_base::{call::Call, config::Config};
use vsd_meta::tls::node::AUTHORITY_FILE;

use super::check::Check;

const OTHERS: u32 = 0o007;
const OTHERS_MAY_ENTER: u32 = 0o001;
/// The files of the data directory that clients and scripts may read.
const PUBLIC_FILES: [&str; 5] =
    ["node.toml", "upgrade.ms", "addresses.toml", "LOCK", AUTHORITY_FILE];

/// With `fix`, it takes the access away from other users.
pub(super) async fn run(config: &Config, call: &Call, fix: bool) -> Check {
    let (mut exposed, is_listed) = match exposed_in_data_dir(config) {
        Ok(exposed) => (exposed, true),
        Err(_) => (Vec::new(), false),
    };
    let elsewhere = [
        &config.node.token_file,
        &config.storage.key_file,
        &config.gateway.key,
        &config.search.password_file,
        &config.oidc.client_secret_file,
    ];
    exposed.extend(elsewhere.into_iter().filter(|file| is_open_to_others(file)).cloned());
    exposed.sort();
    exposed.dedup();

    let names: Vec<_> = exposed.iter().map(|path| shell_quote_path(path)).collect();
    let detail = if exposed.is_empty() {
        "other users cannot read the data directory or the key files".to_owned()
    } else {
        format!("every user can read {}", names.join(", "))
    };
    let close = async {
        call.audit("close secret files");
        exposed.iter().try_for_each(|path| close_to_others(path))
    };

    Check::new("secret-files", detail)
        .fail_if(!exposed.is_empty(), format!("chmod o= {}", names.join(" ")))
        .unknown_if(!is_listed, "cannot list the data directory")
        .fix(fix, close)
        .await
}

/// Lists the entries that other users can reach. Chunk directories have a check of their own.
fn exposed_in_data_dir(config: &Config) -> io::Result<Vec<PathBuf>> {
    let root = &config.node.data_dir;
    if root.metadata()?.permissions().mode() & OTHERS_MAY_ENTER == 0 {
        return Ok(Vec::new());
    }

    let chunk_dirs: Vec<_> = config.chunk_dirs().iter().flat_map(fs::canonicalize).collect();
    let mut exposed = Vec::new();
    for entry in fs::read_dir(root)? {
        let path = entry?.path();
        let is_public = PUBLIC_FILES.iter().any(|name| path.ends_with(name));
        let has_chunks = path.ends_with("chunks")
            || path
                .canonicalize()
                .is_ok_and(|it| chunk_dirs.iter().any(|dir| dir.starts_with(&it)));
        if !is_public && !has_chunks && is_open_to_others(&path) {
            exposed.push(path);
        }
    }
    Ok(exposed)
}

fn is_open_to_others(path: &Path) -> bool {
    path.metadata().is_ok_and(|metadata| metadata.permissions().mode() & OTHERS != 0)
}

fn close_to_others(path: &Path) -> io::Result<()> {
    let mode = path.metadata()?.permissions().mode();
    fs::set_permissions(path, Permissions::from_mode(mode & !OTHERS))
}
