//! The scripts that provide RocksDB, on sources so small that they compile in a moment.

use std::{fs, path::Path};

use tempfile::TempDir;
use vs_tests::{Checked, program, repo};

use super::scratch::write_script;

const UNITS: usize = 16;
/// Two files for each unit.
const FILES: usize = 2 * UNITS;

/// Notes each unit that it compiles, and dies at unit 9 for as long as a file says so.
const COMPILER: &str = r#"#!/bin/sh
case "$*" in *unit09.cc*) [ ! -e "$0.dies" ] || kill -9 $$ ;; esac
g++ "$@" && echo "$*" | grep -o 'unit[0-9a-z-]*\.cc' >> "$0.log"
"#;

/// Sources as librocksdb-sys lays them out. The two files of the first unit define the same private
/// name.
fn write_sources(sources: &Path) {
    fs::create_dir_all(sources.join("rocksdb")).expect("the folder is created");
    fs::write(sources.join("build_version.cc"), "int build_version() { return 1; }\n")
        .expect("it is written");

    let mut list = String::new();
    for number in 0..FILES {
        let private =
            if number % UNITS == 0 { "clash".to_owned() } else { format!("private{number}") };
        let code = format!(
            "static int {private} = {number};\nint function{number}() {{ return {private}; }}\n"
        );
        fs::write(sources.join(format!("rocksdb/file{number}.cc")), code).expect("it is written");
        list += &format!("file{number}.cc\n");
    }
    fs::write(sources.join("rocksdb_lib_sources.txt"), list).expect("it is written");
}

#[test]
fn a_build_that_was_interrupted_goes_on_with_the_missing_units() {
    let folder = TempDir::with_prefix("vs test ").expect("a temporary folder is created");
    let path = |name: &str| folder.path().join(name);
    write_sources(&path("sources"));

    // CXX may hold flags, so its path cannot have a space.
    let tools = tempfile::tempdir().expect("a temporary folder is created");
    let compiler = tools.path().join("compiler");
    write_script(&compiler, COMPILER);
    let build = || {
        let mut command = program::bare(repo::root().join(".dev/rocksdb-compile.sh"));
        program::run(command.arg(path("sources")).arg(path("out")).env("CXX", &compiler))
    };

    fs::write(compiler.with_extension("dies"), "").expect("it is written");
    build().exits(1).says(&["Finished units are kept"]);
    assert!(!path("out/librocksdb.a").exists());

    fs::remove_file(compiler.with_extension("dies")).expect("it is removed");
    build().ok().says(&["16 of 16 units"]);

    let log = fs::read_to_string(compiler.with_extension("log")).expect("units were compiled");
    let mut compiled: Vec<_> = log.lines().collect();
    compiled.sort_unstable();
    assert!(
        compiled.is_sorted_by(|one, next| one != next),
        "a unit was compiled twice: {compiled:?}"
    );
    assert!(compiled.contains(&"unit00-aa.cc"), "the clash was not split: {compiled:?}");

    let symbols = program::run(program::bare("nm").arg("--demangle").arg(path("out/librocksdb.a")))
        .ok()
        .out();
    for number in 0..FILES {
        assert_eq!(symbols.matches(&format!(" T function{number}()")).count(), 1, "{symbols}");
    }
}

#[test]
fn the_library_needs_no_extension_of_x86_64() {
    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let sources = folder.path().join("sources");
    write_sources(&sources);
    let guard =
        "#if __SSE3__ || __PCLMUL__ || __POPCNT__ || __BMI__\n#error not portable\n#endif\n";
    fs::write(sources.join("build_version.cc"), guard).expect("it is written");

    let mut command = program::bare(repo::root().join(".dev/rocksdb-compile.sh"));
    program::run(command.arg(sources).arg(folder.path().join("out"))).ok();
}

/// The folder that `.dev/env.sh` chooses and whether it is linked statically, as a line of output.
fn choice(cache: &Path, variables: &[(&str, &str)]) -> Checked {
    let mut command = program::bare("sh");
    command
        .args(["-c", r#". .dev/env.sh && echo "$ROCKSDB_LIB_DIR static=${ROCKSDB_STATIC:-no}""#]);
    command.current_dir(repo::root()).env("XDG_CACHE_HOME", cache).envs(variables.iter().copied());
    program::run(&mut command).ok()
}

#[test]
fn programs_that_are_installed_never_get_the_shared_library() {
    let cache = tempfile::tempdir().expect("a temporary folder is created");
    let fill_cache = r#"
        crate=$(grep -A 1 '^name = "librocksdb-sys"' Cargo.lock | cut -s -d '"' -f 2 | tail -n 1)
        fetched="$0/v-stack/rocksdb-${crate#*+}-$(uname -m)-conda"
        compiled="$0/v-stack/rocksdb-$crate-$(uname -m)-gcc$(g++ -dumpfullversion)"
        compiled="$compiled-$(.dev/rocksdb-compile.sh --flags-id)"
        mkdir -p "$fetched/lib" "$compiled"
        touch "$fetched/complete" "$fetched/lib/librocksdb.so" "$compiled/librocksdb.a""#;
    program::run(
        program::bare("sh").args(["-ec", fill_cache]).arg(cache.path()).current_dir(repo::root()),
    )
    .ok();

    let for_tests = choice(cache.path(), &[]).out();
    let shared = for_tests.strip_suffix(" static=no\n").expect("tests take the shared library");
    assert!(shared.ends_with("-conda/lib"), "{shared}");

    // The second is a shell in which the file was sourced before.
    for variables in
        [&[("VS_ROCKSDB", "source")][..], &[("VS_ROCKSDB", "source"), ("ROCKSDB_LIB_DIR", shared)]]
    {
        choice(cache.path(), variables).says(&["-gcc", " static=1"]);
    }
}
