//! The `PATH` of the tests, in which ffmpeg starts more quickly: see `.dev/quick-ffmpeg.sh`.

use std::{env, ffi::OsString, path::Path, process::Command};

use anyhow::{Context, Result, ensure};

/// Writes the scripts into `folder`, and returns this process's `PATH` with that in front.
pub(crate) fn with_quick_ffmpeg(root: &Path, folder: &Path) -> Result<OsString> {
    let status = Command::new(root.join(".dev/quick-ffmpeg.sh")).arg(folder).status();
    let status = status.context("cannot start .dev/quick-ffmpeg.sh")?;
    ensure!(status.success(), "ffmpeg or ffprobe does not run; `make need` installs them");

    let own_path = env::var_os("PATH").unwrap_or_default();
    Ok(env::join_paths([folder.to_owned()].into_iter().chain(env::split_paths(&own_path)))?)
}
