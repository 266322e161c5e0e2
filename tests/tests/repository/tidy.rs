//! What keeps the project in shape (`man/guide/internals/code-map.md#imports`): which crate may use
//! which, what cores may not do, and what no file may hold.

use std::collections::{BTreeMap, BTreeSet};

use vs_tests::repo;

/// The crates of the workspace. Each may use those beside it, and all that these may use.
const MAY_USE: &[(&str, &[&str])] = &[
    ("vs-core", &[]),
    ("vs-library", &["vs-core"]),
    ("vs-wire", &["vs-library"]),
    ("vs-json", &["vs-wire"]),
    ("vs-client", &["vs-wire"]),
    ("vs-export", &["vs-client"]),
    ("vsd-core-engine", &["vs-core"]),
    ("vsd-core-state", &["vs-library"]),
    ("vsd-core-cluster", &["vsd-core-engine", "vsd-core-state"]),
    ("vsd-core-catalog", &["vsd-core-cluster"]),
    ("vsd-core-media", &["vsd-core-cluster"]),
    ("vsd-core-frames", &["vs-core"]),
    ("vsd-base", &["vs-client", "vsd-core-engine", "vsd-core-state"]),
    ("vsd-store", &["vsd-base", "vsd-core-cluster"]),
    ("vsd-meta", &["vsd-base", "vsd-core-catalog"]),
    ("vsd-cluster", &["vsd-meta", "vsd-store"]),
    ("vsd-events", &["vs-json", "vsd-cluster"]),
    ("vsd-library", &["vs-json", "vsd-cluster", "vsd-core-frames", "vsd-core-media"]),
    ("vsd-access", &["vsd-library"]),
    ("vsd-search", &["vsd-library"]),
    ("vsd-live", &["vsd-library"]),
    ("vsd-admin", &["vs-export", "vsd-access", "vsd-events", "vsd-live", "vsd-search"]),
    ("vsd-gateway", &["vsd-admin"]),
    ("vsd-jellyfin", &["vsd-gateway"]),
    ("vsd", &["vsd-jellyfin"]),
    ("vsplay-core", &["vs-library"]),
    ("vsctl-base", &["vs-json", "vs-export"]),
    ("vsctl-terminal", &["vsctl-base", "vsctl-console"]),
    ("vsctl-transfer", &["vsctl-base"]),
    ("vsctl-backup", &["vsctl-transfer"]),
    ("vsctl-lab", &["vsctl-terminal", "vsctl-transfer", "vsplay-core"]),
    ("vs-screen", &["vs-core"]),
    ("vsctl-console", &["vs-wire", "vs-screen"]),
    ("vsctl", &["vsctl-backup", "vsctl-lab"]),
    ("vsplay", &["vs-json", "vs-client", "vs-screen", "vsplay-core"]),
    ("vs-fuzz", &["vsctl-transfer", "vsd-core-media"]),
    ("vs-tests", &["vs-fuzz"]),
    ("vs-drift", &["vs-tests", "vsd", "vsctl", "vsplay"]),
    ("vs-bench", &["vsd-cluster", "vsd-core-media"]),
    ("vs-sim", &["vsd-core-media", "vsplay-core"]),
];
/// The one dependency that points up. The random tests of the state machine also check the catalog, and cargo allows
/// such a cycle only for tests.
const ONLY_IN_TESTS: (&str, &str) = ("vsd-core-cluster", "vsd-core-catalog");
/// Planted mistakes: nobody enables them but the simulator.
const MUTANTS: &str = "mutants";
/// Libraries that are slow to build, and the one crate that uses each.
const OWNERS: &[(&str, &str)] = &[
    ("openraft", "vsd-meta"),
    ("rocksdb", "vsd-meta"),
    ("rusqlite", "vsd-search"),
    ("amqprs", "vsd-events"),
    ("rskafka", "vsd-events"),
];
/// Crates that decide and never act, and their folders.
const CORES: &[(&str, &str)] = &[
    ("vs-core", "proto/core"),
    ("vs-library", "proto/library"),
    ("vsd-core-catalog", "vsd/core/catalog"),
    ("vsd-core-engine", "vsd/core/engine"),
    ("vsd-core-state", "vsd/core/state"),
    ("vsd-core-cluster", "vsd/core/cluster"),
    ("vsd-core-media", "vsd/core/media"),
    ("vsd-core-frames", "vsd/core/frames"),
    ("vsplay-core", "vsplay/core"),
    ("vs-screen", "proto/screen"),
    ("vsctl-console", "vsctl/console"),
];
/// Dependencies that core crates must not have, because they would bring in clocks, sockets and files.
const NOT_IN_CORES: &[&str] = &["tokio", "nix", "hyper", "tonic", "axum", "rand", "tempfile"];
/// Parts of `std` that touch the world, and clocks. `jiff` also reads the files of time zones.
const WORLDLY: &[&str] = &["fs", "net", "thread", "env", "process"];
const CLOCKS: &[&str] = &[
    "Instant::now",
    "SystemTime::now",
    "UNIX_EPOCH.elapsed",
    "Timestamp::now",
    "Zoned",
    "TimeZone",
    "in_tz",
    "tz::db",
];
/// Everything visible at the top.
const TOP: &[&str] = &[
    "proto",
    "vsd",
    "vsctl",
    "vsplay",
    "config",
    "man",
    "completions",
    "tests",
    "Cargo.toml",
    "Cargo.lock",
    "LICENSE",
    "CHANGELOG.md",
    "README.md",
    "Makefile",
    "rust-toolchain.toml",
];
/// rustfmt wraps at 100 columns, but leaves macros and some strings alone.
const COLUMNS_MAX: usize = 132;
/// Files that a program wrote.
const GENERATED: &[&str] = &[
    "proto/wire/src/generated/",
    "man/",
    "completions/",
    "Cargo.lock",
    "vsd/gateway/src/assets/vendor/",
];

/// The workspace's packages with the names of all that they depend on, for whatever purpose.
fn packages() -> BTreeMap<String, (BTreeSet<String>, BTreeSet<String>)> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let mut command = std::process::Command::new(cargo);
    command
        .args(["metadata", "--no-deps", "--offline", "--format-version", "1"])
        .current_dir(repo::root());
    let said = vs_tests::program::run(&mut command).ok().json();
    let names = |package: &serde_json::Value, normal_only: bool| {
        let dependencies = package["dependencies"].as_array().into_iter().flatten();
        let wanted = dependencies.filter(|dependency| !normal_only || dependency["kind"].is_null());
        wanted
            .filter_map(|dependency| Some(dependency["name"].as_str()?.to_owned()))
            .collect::<BTreeSet<_>>()
    };
    let packages = said["packages"].as_array().expect("packages").iter();
    let named = |package: &serde_json::Value| {
        (
            package["name"].as_str().expect("a name").to_owned(),
            (names(package, false), names(package, true)),
        )
    };
    packages.map(named).collect()
}

fn may_use(user: &str, used: &str) -> bool {
    let beside = MAY_USE.iter().filter(|(name, _)| *name == user).flat_map(|(_, below)| *below);
    beside.copied().any(|below| below == used || may_use(below, used))
}

#[test]
fn dependencies_point_one_way() {
    let packages = packages();
    let known: BTreeSet<_> = MAY_USE.iter().map(|(name, _)| (*name).to_owned()).collect();
    assert_eq!(packages.keys().cloned().collect::<BTreeSet<_>>(), known, "the crates of the guide");
    for (name, _) in MAY_USE {
        let (all, _) = &packages[*name];
        let own: Vec<_> = all
            .iter()
            .filter(|used| known.contains(*used) && !may_use(name, used))
            .filter(|used| (*name, used.as_str()) != ONLY_IN_TESTS)
            .collect();
        assert!(own.is_empty(), "{name} must not use {own:?}");
        for (library, owner) in OWNERS {
            assert!(
                name == owner || !all.contains(*library),
                "{name} uses {library}: that is {owner}'s alone"
            );
        }
    }
}

#[test]
fn ring_is_the_one_provider_of_tls() {
    let lock = repo::text("Cargo.lock").expect("it is text");
    let has = |name: &str| lock.contains(&format!("\nname = \"{name}\"\n"));
    assert_eq!(["ring", "openssl-sys"].map(has), [true, false]);

    // The exceptions are JWTs and WebRTC, whose provider turns aws-lc on in rcgen and its parser, but not in rustls.
    let users = lock.split("[[package]]").filter(|package| package.contains("\n \"aws-lc-rs\","));
    let names: Vec<_> = users.filter_map(|package| package.split('"').nth(1)).collect();
    assert_eq!(names, ["dimpl", "jsonwebtoken", "rcgen", "str0m-aws-lc-rs", "x509-parser"]);
}

#[test]
fn nobody_plants_mistakes_but_the_simulator() {
    let defining = ["proto/core/Cargo.toml", "tests/sim/Cargo.toml"];
    let names = repo::files().into_iter().filter(|name| name.ends_with("Cargo.toml"));
    let enabling = names.filter(|name| repo::text(name).is_some_and(|text| text.contains(MUTANTS)));
    assert_eq!(enabling.collect::<BTreeSet<_>>(), defining.map(str::to_owned).into());
}

#[test]
fn cores_decide_and_never_act() {
    let packages = packages();
    for (name, _) in CORES {
        let (_, normal) = &packages[*name];
        let worldly: Vec<_> = NOT_IN_CORES.iter().filter(|name| normal.contains(**name)).collect();
        assert!(worldly.is_empty(), "{name} uses {worldly:?}");
    }
    let mut found = Vec::new();
    for (_, core) in CORES {
        let below = format!("{core}/src/");
        let sources: Vec<_> =
            repo::files().into_iter().filter(|name| name.starts_with(&below)).collect();
        let tests = repo::test_modules(&sources);
        assert!(!sources.is_empty(), "{core} has sources");
        for name in sources.iter().filter(|name| {
            name.ends_with(".rs") && !tests.iter().any(|test| name.starts_with(test))
        }) {
            let code = repo::without_tests(&repo::text(name).expect("sources are text"));
            found.extend(worldly_uses(&code).into_iter().map(|what| format!("{name}: {what}")));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

/// What a piece of code uses of the world.
fn worldly_uses(code: &str) -> Vec<String> {
    let code: String = code
        .lines()
        .map(|line| line.split("//").next().unwrap_or_default())
        .collect::<Vec<_>>()
        .join("\n");

    let mut found: Vec<_> = CLOCKS
        .iter()
        .filter(|clock| code.contains(**clock))
        .map(|clock| (*clock).to_owned())
        .collect();

    for (at, _) in code.match_indices("std::") {
        let rest = &code[at + "std::".len()..];
        let word = |text: &str| {
            text.chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect::<String>()
        };
        // `use std::{a, b::{c, d}}` names its parts at the first level of the braces.
        let names = if let Some(group) = rest.strip_prefix('{') {
            first_level(group)
        } else {
            vec![word(rest)]
        };
        found.extend(
            names
                .into_iter()
                .filter(|name| WORLDLY.contains(&name.as_str()))
                .map(|name| format!("std::{name}")),
        );
    }
    found
}

/// The first words of the items of a brace group, up to its closing brace.
fn first_level(group: &str) -> Vec<String> {
    let mut depth = 0;
    let mut item = String::new();
    let mut items = Vec::new();
    for c in group.chars() {
        match c {
            '{' => depth += 1,
            '}' if depth == 0 => break,
            '}' => depth -= 1,
            ',' if depth == 0 => items.push(std::mem::take(&mut item)),
            c if depth == 0 => item.push(c),
            _ => {}
        }
    }
    items.push(item);
    items.iter().map(|item| item.trim().split("::").next().unwrap_or_default().to_owned()).collect()
}

#[test]
fn the_top_level_is_the_one_of_the_design() {
    let visible: BTreeSet<_> = repo::files()
        .iter()
        .filter_map(|name| name.split('/').next().map(str::to_owned))
        .filter(|name| !name.starts_with('.'))
        .collect();
    let designed: BTreeSet<_> = TOP.iter().map(|name| (*name).to_owned()).collect();
    let extra: Vec<_> = visible.difference(&designed).collect();
    let missing: Vec<_> = designed.difference(&visible).collect();
    assert!(
        extra.is_empty() && missing.is_empty(),
        "not of the design: {extra:?}; not there: {missing:?}"
    );
}

#[test]
fn every_crate_says_what_it_is_for() {
    for file in repo::files().iter().filter(|name| name.ends_with("/Cargo.toml")) {
        let readme = file.replace("Cargo.toml", "README.md");
        assert!(
            repo::text(&readme).is_some_and(|text| text.starts_with("# ")),
            "{readme} is missing, or has no heading"
        );
    }
}

#[test]
fn no_file_has_machine_paths_or_unfinished_marks() {
    // Taken apart, so that this file is not found by itself.
    let places = [concat!("/wo", "rk/"), concat!("/ro", "ot/"), concat!("/ho", "me/")];
    let unfinished = [
        concat!("TO", "DO"),
        concat!("FIX", "ME"),
        concat!("XX", "X "),
        concat!("to", "do!("),
        concat!("unimpl", "emented!("),
    ];
    let mut found = Vec::new();
    for name in repo::files().iter().filter(|name| !is_generated(name)) {
        let Some(text) = repo::text(name) else { continue };
        let is_code = name.ends_with(".rs") || name.ends_with(".sh") || name.ends_with(".proto");
        for (at, line) in text.lines().enumerate() {
            let has = |words: &[&str]| words.iter().any(|word| line.contains(word));
            if has(&places) || (is_code && has(&unfinished)) {
                found.push(format!("{name}:{}: {}", at + 1, line.trim()));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

/// `make test` runs no examples in doc comments, so one that cargo would run would go unchecked.
#[test]
fn doc_comments_have_no_examples_to_run() {
    let mut found = Vec::new();
    for name in repo::files().iter().filter(|name| name.ends_with(".rs") && !is_generated(name)) {
        let text = repo::text(name).expect("sources are text");
        let comments = text
            .lines()
            .filter_map(|line| line.trim().strip_prefix("///").or(line.strip_prefix("//!")));
        let fences = comments.filter_map(|comment| comment.trim().strip_prefix("```"));

        let mut languages = fences.step_by(2);
        if languages.any(|language| language.is_empty() || language.starts_with("rust")) {
            found.push(name.clone());
        }
    }
    assert!(found.is_empty(), "make these examples tests, or mark them as `text`: {found:#?}");
}

fn is_generated(name: &str) -> bool {
    !name.starts_with("man/guide/") && GENERATED.iter().any(|generated| name.starts_with(generated))
}

#[test]
fn sources_fit_a_screen() {
    let mut found = Vec::new();
    for name in repo::files().iter().filter(|name| name.ends_with(".rs") && !is_generated(name)) {
        let text = repo::text(name).expect("sources are text");
        for (at, line) in
            text.lines().enumerate().filter(|(_, line)| line.chars().count() > COLUMNS_MAX)
        {
            found.push(format!("{name}:{}: {} columns", at + 1, line.chars().count()));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

/// The checks above find what they are there to find.
#[test]
fn checks_detect_violations() {
    assert!(may_use("vsd-search", "vsd-base"));
    assert!(!may_use("vsd-search", "vsd-access") && !may_use("vsd-meta", "vsd-core-media"));

    assert_eq!(
        worldly_uses("use std::{\n    fmt,\n    net::IpAddr,\n};\nlet x = std::fs::read();"),
        ["std::net", "std::fs"]
    );
    assert_eq!(
        worldly_uses("use std::{fmt::{self, net}, sync::Arc}; // std::fs"),
        Vec::<String>::new()
    );
    assert_eq!(worldly_uses("let now = Instant::now();"), ["Instant::now"]);
    let code = "fn a() {}\n#[cfg(test)]\nmod tests {\n    use std::fs;\n}\nfn b() \
                {}\n#[cfg(test)]\nmod test;\nfn c() {}";
    assert_eq!(repo::without_tests(code), "fn a() {}\nfn b() {}\nfn c() {}");
}
