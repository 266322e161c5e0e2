//! A run asks only for what has changed, and still notices what has happened to its files.

use std::fs;

use serde_json::Value;
use vs_tests::{Node, Tools, line::must, secured::Library, sha256};

use super::support::{add_subtitles, store};

/// Returns the records of a backup, without the time of their first run.
fn records(tools: &Tools, backup: &str) -> Vec<Value> {
    let files = tools.shell(&format!("ls {backup}/v-stack/videos/*.json")).ok().out();
    let read = |path| {
        let file = fs::read(tools.home().join(path)).expect("the record is readable");
        let mut record =
            serde_json::from_slice::<Value>(&file).expect("it is JSON")["video"].take();
        record["first_run_ms"].take();
        record
    };
    files.lines().map(read).collect()
}

/// Returns the hash and path of each file of an export, apart from its notes on the last run.
fn files(tools: &Tools, export: &str) -> String {
    let find = "find . -type f ! -name '.v-stack-export*' -exec sha256sum {} +";
    tools.shell(&format!("cd {export} && {find} | sort")).ok().out()
}

#[test]
fn an_incremental_backup_or_export_equals_a_full_one() {
    let library = Library::start(&[]);
    let admin = library.admin();
    must(admin, "user add ben");
    let [first, second, third] = [1, 2, 3].map(|number| store(admin, number).id);
    must(admin, &format!("mv {first} Home"));

    let changes: [&dyn Fn(); 6] = [
        &|| {},
        &|| must(admin, &format!("video edit {second} --description Rain")),
        &|| add_subtitles(admin, &third, "Hello"),
        &|| must(admin, "folder viewers Home ben --yes"),
        &|| must(admin, &format!("video watched {second}")),
        &|| must(admin, "user set ben --only Kids --yes"),
    ];
    for (step, change) in changes.iter().enumerate() {
        change();
        for folder in ["again".to_owned(), format!("full{step}")] {
            must(admin, &format!("backup create backup-{folder}"));
            must(admin, &format!("export export-{folder}"));
        }

        assert_eq!(records(admin, "backup-again"), records(admin, &format!("backup-full{step}")));
        assert_eq!(files(admin, "export-again"), files(admin, &format!("export-full{step}")));
    }
}

#[test]
fn a_run_with_nothing_new_replaces_a_deleted_or_damaged_file() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let videos = [1, 2].map(|number| store(tools, number));
    let runs = || ["backup create b", "export e"].map(|line| must(tools, line));
    runs();
    runs();

    let in_backup =
        |hash: String| tools.home().join("b/v-stack/files").join(&hash[..2]).join(&hash);
    let in_export = |number: usize| tools.home().join(format!("e/tiny-{}.mp4", number + 1));
    let copies = [0, 1].map(|at| [in_backup(sha256(&videos[at].path)), in_export(at)]);
    for (deleted, cut) in copies[0].iter().zip(&copies[1]) {
        fs::remove_file(deleted).expect("the file is removed");
        fs::write(cut, b"cut short").expect("the file is written");
    }

    runs();
    must(tools, "backup verify b");
    for video in &videos {
        assert!(files(tools, "e").contains(&sha256(&video.path)));
    }
}
