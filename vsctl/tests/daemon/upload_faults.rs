//! Fails each RPC of an upload once, and pins the requests, resume records and messages that follow.

use std::{fs, path::Path, time::SystemTime};

use futures::future::join_all;
use vs_core::error::ErrorCode;

use crate::fake::{FakeDaemon, UploadCall, run_command};

const RPCS: [&str; 4] = ["Begin", "Append", "Finish", "Watch"];
const CODES: [ErrorCode; 4] =
    [ErrorCode::Unreachable, ErrorCode::NoSpace, ErrorCode::Denied, ErrorCode::Conflict];

/// Uploads the files while one call fails, and describes what has happened.
async fn upload_with_fault(files: &[&str], call: UploadCall, code: ErrorCode) -> String {
    let fake = FakeDaemon::start().await;
    let mut text = format!("{} of {} fails with {code:?}\n", call.rpc, call.file_name);
    fake.state().fault = Some((call, code));
    fake.state().overlapping_uploads = files.len();

    for name in files {
        let path = fake.home.path().join(name);
        fs::write(&path, name).unwrap();
        // A file that was written just now would be watched for growth first.
        fs::File::open(path).unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
    }
    let mut command = fake.vsctl(&["upload"]);
    command.args(files).current_dir(fake.home.path());
    let output = run_command(command).await;

    for name in files {
        let state = fake.state();
        let calls = state.upload_calls.iter().filter(|call| call.file_name == *name);
        text +=
            &format!("  {name}:{}\n", String::from_iter(calls.flat_map(|call| [" ", call.rpc])));
    }

    let records = fake.home.path().join("state/v-stack/uploads");
    let open = count_files(&records);
    let finished = count_files(&records.join("finished"));
    text +=
        &format!("  exit {}; records: {open} open, {finished} finished\n", output.exit.unwrap());

    for line in output.stderr.lines().filter(|line| !line.contains("play: ")) {
        text += &format!("  | {}\n", Vec::from_iter(line.split_whitespace()).join(" "));
    }
    text
}

fn count_files(folder: &Path) -> usize {
    let entries = folder.read_dir().into_iter().flatten().flatten();
    entries.filter(|entry| entry.path().is_file()).count()
}

/// Describes an upload of `files` for each RPC and each code that can fail for the file `failing`.
async fn table(files: &[&str], failing: &str) -> String {
    let mut rows = Vec::new();
    for rpc in RPCS {
        let call = UploadCall { rpc, file_name: failing.to_owned() };
        rows.extend(join_all(CODES.map(|code| upload_with_fault(files, call.clone(), code))).await);
    }
    rows.join("\n")
}

#[tokio::test]
async fn a_single_file() {
    insta::assert_snapshot!(table(&["a.mp4"], "a.mp4").await);
}

#[tokio::test]
async fn the_first_file_of_a_batch() {
    insta::assert_snapshot!(table(&["a.mp4", "b.mp4"], "a.mp4").await);
}

#[tokio::test]
async fn the_second_file_of_a_batch() {
    insta::assert_snapshot!(table(&["a.mp4", "b.mp4"], "b.mp4").await);
}
