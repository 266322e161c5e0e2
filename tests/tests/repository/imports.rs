//! Imports run one way: down the list of a crate's folders, never in a circle, and never from the
//! file above.
//!
//! A reader of `use` lines and of paths that begin with `crate`, `self` or `super` is enough for
//! that.

use std::collections::{BTreeMap, BTreeSet};

use vs_tests::repo;

/// Each crate's top-level modules, the highest first: a module uses those below it.
/// The crate's README says what each is for.
const LAYERS: &[(&str, &[&str])] = &[
    ("vsd/core/engine/src", &["testing", "copies", "maintenance", "storage", "rate"]),
    (
        "vsd/core/state/src",
        &["testing", "access", "recorded", "raft", "meta", "stream_format", "timing"],
    ),
    ("vsd/core/cluster/src", &["repair", "tier", "derive", "gc", "journal", "layout", "cluster"]),
    (
        "vsd/core/media/src",
        &["redact", "clip", "encode", "live", "rtmp", "packaging", "upload", "frames", "codec"],
    ),
    ("vsd/core/catalog/src", &["videos", "search"]),
    (
        "vsd/base/src",
        &[
            "web_address",
            "http",
            "rpc",
            "call",
            "logging",
            "log_filter",
            "metrics",
            "config",
            "checked_toml",
            "files",
            "system",
            "poll",
            "supervisor",
            "steps",
            "writer_stall",
            "socket_owner",
            "concurrency_limit",
            "opaque_debug",
        ],
    ),
    ("vsd/store/src", &["bench", "faults", "maintenance", "storage"]),
    ("vsd/meta/src", &["bench", "testing", "service", "raft", "sealing", "tls"]),
    (
        "vsd/cluster/src",
        &["testing", "tier", "disk_changes", "join", "disks", "repair", "gc", "journal", "host"],
    ),
    (
        "vsd/library/src",
        &[
            "testing",
            "grpc",
            "inbox",
            "kept",
            "clip",
            "thumbnails",
            "encode",
            "frames",
            "videos",
            "upload",
            "saved_facts",
            "open_copies",
            "seen_by",
            "ages",
            "copies",
            "asset_files",
            "ffmpeg",
        ],
    ),
    (
        "vsd/admin/src",
        &[
            "assembly",
            "grpc",
            "operations",
            "erasure",
            "disks",
            "doctor",
            "node",
            "backup",
            "status",
            "jobs",
            "settings",
            "orders",
            "nodes",
            "upgrade",
            "service",
        ],
    ),
    ("vsd/src", &["cli", "commands", "port", "grpc", "dev", "readiness"]),
    ("vsctl/src", &["names", "cli", "commands", "guess", "help", "completion", "tables"]),
    (
        "vsctl/console/src",
        &[
            "draw", "input", "console", "layout", "details", "tables", "view", "actions",
            "cluster", "pane", "map",
        ],
    ),
    ("vsctl/transfer/src", &["download", "upload", "verify", "scan"]),
    (
        "vsplay/src",
        &[
            "session",
            "browser",
            "ui",
            "web",
            "external",
            "playback",
            "terminal",
            "audio",
            "decode",
            "ffplay",
            "chunk_store",
            "tracks",
            "args",
            "options",
        ],
    ),
    (
        "proto/client/src",
        &["s3", "trace", "outbound", "cli", "read", "sidecar", "faulty_link", "connect", "span"],
    ),
];
/// Crates of one subject: only circles are looked for.
const FLAT: &[&str] = &[
    "vsd/access/src",
    "vsd/events/src",
    "vsd/gateway/src",
    "vsd/jellyfin/src",
    "vsd/live/src",
    "vsd/search/src",
    "vsctl/backup/src",
    "vsctl/base/src",
    "vsctl/lab/src",
    "vsctl/terminal/src",
    "vsplay/core/src",
    "proto/core/src",
    "proto/export/src",
    "proto/json/src",
    "proto/library/src",
    "proto/screen/src",
];

type Module = Vec<String>;

/// The modules of a crate that are shipped, each with the modules that it uses.
struct Imports {
    uses: BTreeMap<Module, BTreeSet<Module>>,
}

impl Imports {
    fn of(folder: &str) -> Self {
        let below = format!("{folder}/");
        let files: Vec<_> =
            repo::files().into_iter().filter(|name| name.starts_with(&below)).collect();
        let tests = repo::test_modules(&files);
        let shipped = files.iter().filter(|name| {
            name.ends_with(".rs") && !tests.iter().any(|test| name.starts_with(test))
        });
        let sources: BTreeMap<Module, String> = shipped
            .map(|name| {
                (
                    module_of(&name[below.len()..]),
                    repo::without_tests(&repo::text(name).expect("sources are text")),
                )
            })
            .collect();
        assert!(!sources.is_empty(), "{folder} has sources");
        let modules: BTreeSet<_> = sources.keys().cloned().collect();
        let uses = sources
            .iter()
            .map(|(module, text)| (module.clone(), used(module, text, &modules)))
            .collect();
        Self { uses }
    }

    /// Files that use what the file above them defines or hands on.
    fn upward_imports(&self) -> Vec<String> {
        let pairs = self
            .uses
            .iter()
            .flat_map(|(module, used)| used.iter().map(move |other| (module, other)));
        let above =
            pairs.filter(|(module, other)| module.len() > other.len() && module.starts_with(other));
        above.map(|(module, other)| format!("{} uses {}", shown(module), shown(other))).collect()
    }

    /// Modules that use, over others, themselves.
    fn circles(&self) -> Vec<String> {
        let mut seen = BTreeSet::new();
        let mut found = Vec::new();
        for start in self.uses.keys() {
            self.follow(start, &mut Vec::new(), &mut seen, &mut found);
        }
        found
    }

    fn follow<'a>(
        &'a self,
        at: &'a Module,
        way: &mut Vec<&'a Module>,
        seen: &mut BTreeSet<&'a Module>,
        found: &mut Vec<String>,
    ) {
        if let Some(from) = way.iter().position(|module| *module == at) {
            let circle: Vec<_> = way[from..].iter().map(|module| shown(module)).collect();
            found.push(circle.join(" > "));
            return;
        }
        if seen.insert(at) {
            way.push(at);
            for next in &self.uses[at] {
                self.follow(next, way, seen, found);
            }
            way.pop();
        }
    }

    /// Uses that run against the order of the folders.
    fn upwards(&self, layers: &[&str]) -> Vec<String> {
        let layer = |module: &Module| {
            layers.iter().position(|name| module.first().is_some_and(|first| first == name))
        };
        let mut found = Vec::new();
        for (module, used) in self.uses.iter().filter(|(module, _)| !module.is_empty()) {
            let own = layer(module);
            if own.is_none() {
                found.push(format!("{} has no place in the order", shown(module)));
            }
            let up = used.iter().filter(|other| !other.is_empty() && layer(other) < own);
            found.extend(up.map(|other| format!("{} uses {}", shown(module), shown(other))));
        }
        found
    }
}

fn shown(module: &Module) -> String {
    if module.is_empty() { "lib".to_owned() } else { module.join("::") }
}

/// `a/b.rs` and `a/b/mod.rs` are `a::b`.
fn module_of(file: &str) -> Module {
    let path = file.trim_end_matches(".rs");
    let path = path.strip_suffix("/mod").unwrap_or(path);
    if matches!(path, "lib" | "main" | "mod") {
        Vec::new()
    } else {
        path.split('/').map(str::to_owned).collect()
    }
}

/// The modules that a source names.
fn used(own: &Module, text: &str, modules: &BTreeSet<Module>) -> BTreeSet<Module> {
    let code: Vec<_> =
        text.lines().map(|line| line.split("//").next().unwrap_or_default()).collect();
    let code = code.join("\n");
    let words = words(&code);

    let mut paths = Vec::new();
    let mut at = 0;
    while at < words.len() {
        let starts = at == 0 || words[at - 1] != "::";
        if words[at] == "use" && starts {
            at = tree(&words, at + 1, &[], &mut paths);
        } else if matches!(words[at], "crate" | "super" | "self")
            && words.get(at + 1) == Some(&"::")
            && starts
        {
            let mut path = vec![words[at]];
            while words.get(at + 1) == Some(&"::")
                && words.get(at + 2).is_some_and(|word| is_name(word))
            {
                path.push(words[at + 2]);
                at += 2;
            }
            paths.push(path);
        }
        at += 1;
    }

    // Rust puts an exported macro at the root of its crate, whichever file defines it
    paths
        .retain(|path| !matches!(path[..], ["crate", name] if code.contains(&format!("{name}!("))));
    paths
        .iter()
        .filter_map(|path| resolve(own, path, modules))
        .filter(|module| module != own)
        .collect()
}

/// The deepest module that a path leads to, if it stays in the crate.
fn resolve(own: &Module, path: &[&str], modules: &BTreeSet<Module>) -> Option<Module> {
    let ups = path.iter().take_while(|part| **part == "super").count();
    let (mut module, rest) = match path.first()? {
        &"crate" => (Module::new(), &path[1..]),
        &"self" => (own.clone(), &path[1..]),
        &"super" => (own[..own.len().checked_sub(ups)?].to_vec(), &path[ups..]),
        child => {
            let below: Module = own.iter().cloned().chain([(*child).to_owned()]).collect();
            (modules.contains(&below).then_some(below)?, &path[1..])
        }
    };
    for part in rest {
        module.push((*part).to_owned());
        if !modules.contains(&module) {
            module.pop();
            break;
        }
    }
    Some(module)
}

/// Reads the tree of a `use` from `at`, and gives the place behind it.
fn tree<'a>(
    words: &[&'a str],
    mut at: usize,
    above: &[&'a str],
    paths: &mut Vec<Vec<&'a str>>,
) -> usize {
    let mut path = above.to_vec();
    while let Some(word) = words.get(at) {
        match *word {
            "{" => {
                at += 1;
                while words.get(at).is_some_and(|word| !matches!(*word, "}" | ";")) {
                    at = tree(words, at, &path, paths);
                    at += usize::from(words.get(at) == Some(&","));
                }
                return at + 1;
            }
            "," | "}" | ";" => break,
            "::" | "*" => {}
            "as" => at += 1,
            name => path.push(name),
        }
        at += 1;
    }

    paths.push(path);
    at
}

fn is_name(word: &str) -> bool {
    word.starts_with(|c: char| c.is_alphabetic() || c == '_')
}

/// Names, `::` and single signs.
fn words(code: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = code.trim_start();
    while let Some(first) = rest.chars().next() {
        let name = rest.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(rest.len());
        let length = if name > 0 {
            name
        } else if rest.starts_with("::") {
            2
        } else {
            first.len_utf8()
        };
        words.push(&rest[..length]);
        rest = rest[length..].trim_start();
    }
    words
}

#[test]
fn imports_run_one_way() {
    let mut found = Vec::new();
    let folders = LAYERS.iter().copied().chain(FLAT.iter().map(|folder| (*folder, &[][..])));

    for (folder, layers) in folders {
        let imports = Imports::of(folder);
        found.extend(
            imports.circles().into_iter().map(|what| format!("{folder}: a circle: {what}")),
        );
        found.extend(
            imports
                .upward_imports()
                .into_iter()
                .map(|what| format!("{folder}: from the file above: {what}")),
        );
        if !layers.is_empty() {
            found.extend(
                imports
                    .upwards(layers)
                    .into_iter()
                    .map(|what| format!("{folder}: upwards: {what}")),
            );
        }
    }

    assert!(
        found.is_empty(),
        "{} imports, see man/guide/internals/code-map.md#imports: {found:#?}",
        found.len()
    );
}

/// The reader finds what it is there to find.
#[test]
fn the_reader_sees() {
    let names = ["", "a", "a::b", "a::c", "d"];
    let module = |name: &&str| {
        name.split("::").filter(|part| !part.is_empty()).map(str::to_owned).collect::<Module>()
    };
    let modules: BTreeSet<_> = names.iter().map(module).collect();
    let used = |own: &str, text: &str| {
        used(&module(&own), text, &modules).iter().map(shown).collect::<Vec<_>>()
    };
    assert_eq!(used("a::b", "use super::{c::X, Y};\nuse std::fmt;"), ["a", "a::c"]);
    assert_eq!(
        used("a", "pub use b::{self, Z as W};\nfn f() { crate::d::g(); } // crate::a::c"),
        ["a::b", "d"]
    );
    assert_eq!(used("d", "use crate::{a::{b::*, c}, X};"), ["lib", "a::b", "a::c"]);
    let uses = BTreeMap::from([
        (module(&"a"), BTreeSet::from([module(&"d")])),
        (module(&"d"), BTreeSet::from([module(&"a")])),
    ]);
    let imports = Imports { uses };
    assert_eq!(imports.circles(), ["a > d"]);
    assert_eq!(imports.upwards(&["a", "d"]), ["d uses a"]);
}
