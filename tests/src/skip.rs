//! Tests that cannot run on this machine. Neither cargo nor nextest can skip a test that has begun,
//! so such a test passes, and `.dev/test.sh` counts it from a log.

use std::{env, fs::OpenOptions, io::Write, thread};

/// The beginnings of the reasons that CI accepts, since no installed package would help.
const ALLOWED: [&str; 7] = [
    "there is no media collection",
    "not run as root",
    "mounting is not allowed",
    "btrfs cannot be mounted",
    "ext4 cannot be mounted",
    "network namespaces are not allowed",
    "the disk is too empty",
];

/// Reports the calling test as skipped. The test then has to return.
///
/// # Panics
/// If `VS_FORBID_SKIPS` is set, as it is in CI, and the reason is not an allowed one.
#[track_caller]
pub fn skip(reason: &str) {
    let is_allowed = ALLOWED.iter().any(|allowed| reason.starts_with(allowed));
    let is_strict = env::var_os("VS_FORBID_SKIPS").is_some();
    assert!(is_allowed || !is_strict, "CI may not skip this test: {reason}");

    eprintln!("skipped: {reason}");
    if let Some(path) = env::var_os("VS_SKIP_LOG") {
        // One write keeps the lines of parallel tests apart.
        let test = thread::current().name().unwrap_or("a test").to_owned();
        let line = format!("{test}\t{}\n", reason.replace('\n', " "));
        let log = OpenOptions::new().create(true).append(true).open(path);
        log.and_then(|mut log| log.write_all(line.as_bytes())).expect("the log is writable");
    }
}
