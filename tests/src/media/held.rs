//! An ffmpeg that waits until the test lets it go on, so that an upload stays at the making of its
//! tracks.

use std::{fs, os::unix::fs::PermissionsExt, path::PathBuf};

use tempfile::TempDir;

use crate::wait::wait_for;

/// Only runs that have an input wait. They also go on once the folder is gone, so none outlives its
/// test.
const SCRIPT: &str = r#"#!/bin/sh
case "$*" in *' -i '*)
  while [ -e "$0.hold" ]; do : >"$0.waits"; sleep 0.1; done
  [ -e "$0.dies" ] && kill -KILL $$
  [ -e "$0.dies-once" ] && rm "$0.dies-once" && kill -KILL $$
esac
if [ -e "$0.other" ]; then
  for argument; do
    shift
    [ "$previous" = -frag_duration ] && argument=300000
    set -- "$@" "$argument"
    previous=$argument
  done
fi
[ -e "$0.ends" ] && set -- -t 1 "$@"
exec ffmpeg "$@"
"#;

#[derive(Debug)]
pub struct HeldFfmpeg(TempDir);

impl HeldFfmpeg {
    /// Creates the ffmpeg wrapper, which does not block any run yet.
    #[must_use]
    pub fn new() -> Self {
        let ffmpeg = Self(TempDir::with_prefix("vs-test-").expect("a temporary folder is created"));
        fs::write(ffmpeg.file("ffmpeg"), SCRIPT).expect("the script is written");
        fs::set_permissions(ffmpeg.file("ffmpeg"), fs::Permissions::from_mode(0o755))
            .expect("the mode is set");
        ffmpeg
    }

    /// Makes a node use it.
    #[must_use]
    pub fn setting(&self) -> String {
        format!("media.ffmpeg={}", self.file("ffmpeg").display())
    }

    pub fn hold(&self) {
        fs::write(self.file("ffmpeg.hold"), "").expect("the file is written");
    }

    pub fn await_held(&self) {
        wait_for("ffmpeg to be held", || self.file("ffmpeg.waits").exists().then_some(()));
    }

    pub fn release(&self) {
        fs::remove_file(self.file("ffmpeg.hold")).expect("it was held");
    }

    /// From now on it cuts shorter fragments, so that its tracks have other bytes, as those of
    /// another release might.
    pub fn become_other_release(&self) {
        fs::write(self.file("ffmpeg.other"), "").expect("the file is written");
    }

    /// From now on it reads one second of its input, and reports success.
    pub fn end_early(&self) {
        fs::write(self.file("ffmpeg.ends"), "").expect("the file is written");
    }

    /// Whether it is killed from now on, as by a kernel that is out of memory.
    pub fn set_dying(&self, is_dying: bool) {
        let marker = self.file("ffmpeg.dies");
        let changed = if is_dying { fs::write(marker, "") } else { fs::remove_file(marker) };
        changed.expect("the file is written or removed");
    }

    /// Its next run is killed.
    pub fn die_once(&self) {
        fs::write(self.file("ffmpeg.dies-once"), "").expect("the file is written");
    }

    fn file(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }
}

impl Default for HeldFfmpeg {
    fn default() -> Self {
        Self::new()
    }
}
