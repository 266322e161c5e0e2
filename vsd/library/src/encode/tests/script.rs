//! A shell script in the place of a program.

use std::{fs, path::PathBuf, process::Command};

use tempfile::TempDir;

pub(super) struct Script(TempDir);

impl Script {
    pub(super) fn new(body: &str) -> Self {
        let script = Self(tempfile::tempdir().expect("a folder is created"));
        script.replace(body);
        script
    }

    pub(super) fn replace(&self, body: &str) {
        let text = self.0.path().join("text");
        fs::write(&text, format!("#!/bin/sh\n{body}\n")).expect("it is written");

        // A file that is open for writing cannot be run, and the child of another test could
        // inherit it. So this process never opens the program itself.
        let installed = Command::new("install").arg(text).arg(self.path()).status();
        assert!(installed.expect("install runs").success());
    }

    pub(super) fn path(&self) -> PathBuf {
        self.0.path().join("program")
    }
}
