//! `make demo` without a terminal.

use std::fs;

use vs_tests::{
    Output,
    media::Clip,
    program::{bare, build_dir, run},
    repo,
};

fn demo(file: &str) -> Output {
    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let mut command = bare("make");
    // The programs are built already, so `true` takes the place of the make that would build them.
    command.current_dir(repo::root()).args(["demo", "MAKE=true", &format!("FILE={file}")]);
    let target = build_dir().parent().expect("the build folder has a parent").to_owned();
    command.env("CARGO_TARGET_DIR", target).env("TMPDIR", folder.path()).env("HOME", folder.path());
    // The demo would fail if it used this setting of the user, since there is no such context.
    command.env("VSCTL_CONTEXT", "own-library");
    let output = run(&mut command).ok();

    let remaining: Vec<_> = fs::read_dir(folder.path())
        .expect("the folder is readable")
        .flatten()
        .map(|entry| entry.path())
        .collect();
    assert!(remaining.is_empty(), "it leaves files: {remaining:?}");
    output
}

#[test]
fn the_demo_shows_each_command_and_its_result() {
    let output = demo("");
    let commands: Vec<_> = output
        .out()
        .lines()
        .filter_map(|line| line.strip_prefix("$ ").map(str::to_owned))
        .collect();
    for start in ["vsd dev", "vsctl upload", "vsctl ls", "vsplay @last"] {
        assert!(commands.iter().any(|line| line.starts_with(start)), "{start}: {output}");
    }
    for result in ["ready", "\"chunks_verified\"", "✓"] {
        assert!(output.out().contains(result), "{result}: {output}");
    }

    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let name = "12\" of `pwd` for $5 $(error it's expanded).mkv";
    let file = folder.path().join(name);
    fs::copy(Clip::Bilingual.path(), &file).expect("the clip is copied");
    let with_file = demo(file.to_str().expect("the path is UTF-8"));
    assert!(with_file.out().contains(&format!("file        {name}")), "{with_file}");
}
