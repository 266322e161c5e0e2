//! Garage, or the server that `VS_S3_SERVER` names, with the bucket `films`. Tests look into it with
//! rclone.

use std::{fs, path::PathBuf};

use crate::{
    line::must,
    program::{self, Output},
    servers::{OutsideServer, script},
    skip,
    storage::Video,
    tools::Tools,
    wait::poll_slowly,
};

#[derive(Debug)]
pub struct S3 {
    pub name: &'static str,
    server: OutsideServer,
}

impl S3 {
    /// `None` if it cannot be installed. The test then counts as skipped.
    #[must_use]
    pub fn start() -> Option<Self> {
        let name = std::env::var("VS_S3_SERVER").map_or("garage", |name| name.leak());
        if name == "garage" && program::run(&mut script(&["install", name])).code != 0 {
            skip("Garage cannot be installed");
            return None;
        }

        let mut s3 = Self { name, server: OutsideServer::new(name) };
        s3.server.start();
        poll_slowly("the bucket", || {
            (s3.rclone("mkdir s3:films --retries 1").code == 0).then_some(())
        });
        Some(s3)
    }

    #[must_use]
    pub fn port(&self) -> u16 {
        self.server.port
    }

    #[must_use]
    pub fn credentials_file(&self) -> PathBuf {
        self.server.data_dir().join("credentials")
    }

    /// The options of `vsctl` that reach it.
    #[must_use]
    pub fn flags(&self) -> String {
        self.flags_through(self.port())
    }

    #[must_use]
    pub fn flags_through(&self, port: u16) -> String {
        format!(
            "--url http://127.0.0.1:{port} --credentials-file {}",
            self.credentials_file().display()
        )
    }

    /// Returns the credentials as `NAME=VALUE` environment variables, the secret key last.
    #[must_use]
    pub fn variables(&self) -> Vec<String> {
        let text = fs::read_to_string(self.credentials_file()).expect("the script has written it");
        text.lines()
            .filter_map(|line| line.split_once(" = "))
            .map(|(name, value)| format!("{}={value}", name.to_uppercase()))
            .collect()
    }

    /// Adds the tier `cold` under the prefix `tier`, and has garbage collected soon.
    pub fn add_tier(&self, tools: &Tools) {
        must(tools, &format!("tier add cold s3://films/tier {}", self.flags()));
        tools.configure(&[("drop.delay", "1s")]);
    }

    pub fn rclone(&self, line: &str) -> Output {
        program::run(script(&["rclone", &self.port().to_string()]).args(line.split(' ')))
    }

    /// The whole keys that begin like this, sorted.
    #[must_use]
    pub fn keys(&self, start: &str) -> Vec<String> {
        let listed = self.rclone("lsf --recursive --fast-list --files-only s3:films").ok().out();
        let mut keys: Vec<_> =
            listed.lines().filter(|key| key.starts_with(start)).map(str::to_owned).collect();
        keys.sort();
        keys
    }

    #[must_use]
    pub fn get(&self, key: &str) -> Vec<u8> {
        let file = self.server.data_dir().join("got");
        self.rclone(&format!("copyto --ignore-times s3:films/{key} {}", file.display())).ok();
        fs::read(file).expect("rclone has written it")
    }

    pub fn put(&self, key: &str, bytes: &[u8]) {
        let file = self.server.data_dir().join("put");
        fs::write(&file, bytes).expect("the file is written");
        self.rclone(&format!("copyto --ignore-times {} s3:films/{key}", file.display())).ok();
    }

    /// Changes one bit of an object, or changes it back.
    pub fn flip_bit(&self, key: &str) {
        let mut bytes = self.get(key);
        *bytes.last_mut().expect("it is not empty") ^= 1;
        self.put(key, &bytes);
    }

    /// Whether some object under this prefix has 32 bytes from the middle of this file.
    #[must_use]
    pub fn reveals(&self, start: &str, file: &std::path::Path) -> bool {
        let plain = fs::read(file).expect("the file is readable");
        let samples = [3, 4, 5].map(|eighths| &plain[plain.len() * eighths / 8..][..32]);
        self.keys(start)
            .iter()
            .any(|key| self.get(key).windows(32).any(|bytes| samples.contains(&bytes)))
    }
}

/// Chooses a tier for a video, and waits until it is there.
pub fn move_to(tools: &Tools, video: &Video, tier: &str) {
    must(tools, &format!("redundancy set {} tier:{tier}", video.id));
    await_scheme(tools, video, &format!("tier:{tier}"));
}

pub fn await_scheme(tools: &Tools, video: &Video, scheme: &str) {
    poll_slowly(scheme, || (video.scheme(tools) == scheme).then_some(()));
}
