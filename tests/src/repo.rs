//! The repository itself, for tests that look at its files.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

/// The folder that the workspace's `Cargo.toml` is in.
#[must_use]
pub fn root() -> PathBuf {
    // Checkouts may share a target folder, so the one that this was compiled in is only the second
    // choice.
    let own_folder =
        std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_else(|| env!("CARGO_MANIFEST_DIR").into());
    let root = Path::new(&own_folder).ancestors().find(|folder| folder.join("Cargo.lock").exists());
    root.expect("the crate is in the workspace").to_owned()
}

/// Every file that is committed or would be, from the root; in the order of their names.
#[must_use]
pub fn files() -> Vec<String> {
    let listed = Command::new("git")
        .args([
            "-c",
            "safe.directory=*",
            "ls-files",
            "-z",
            "--cached",
            "--others",
            "--exclude-standard",
        ])
        .current_dir(root())
        .output();
    let listed = listed.expect("git is installed");
    assert!(listed.status.success(), "git: {}", String::from_utf8_lossy(&listed.stderr));
    let names = listed.stdout.split(|byte| *byte == 0).filter(|name| !name.is_empty());
    let mut names: Vec<_> = names.map(|name| String::from_utf8_lossy(name).into_owned()).collect();
    // What was deleted but not yet committed is still listed.
    names.retain(|name| root().join(name).exists());
    names.sort();
    names.dedup();
    names
}

/// The text of a file; none when it is not text.
#[must_use]
pub fn text(name: &str) -> Option<String> {
    String::from_utf8(std::fs::read(root().join(name)).ok()?).ok()
}

/// Paths, and beginnings of paths, of modules that only tests have: declared by `#[cfg(test)] mod
/// name;`.
#[must_use]
pub fn test_modules(sources: &[String]) -> Vec<String> {
    let mut found = Vec::new();
    for name in sources.iter().filter(|name| name.ends_with(".rs")) {
        let text = text(name).expect("sources are text");
        let lines: Vec<_> = text.lines().map(str::trim).collect();
        for pair in lines.windows(2).filter(|pair| pair[0].starts_with("#[cfg(test)]")) {
            let words: Vec<_> = pair[1].split_whitespace().collect();
            let Some(at) = words.iter().position(|word| *word == "mod") else { continue };
            let Some(module) = words.get(at + 1).and_then(|word| word.strip_suffix(';')) else {
                continue;
            };

            let path = Path::new(name);
            let is_root = matches!(
                path.file_name().and_then(|name| name.to_str()),
                Some("lib.rs" | "mod.rs" | "main.rs")
            );
            let folder = if is_root {
                path.parent().expect("a folder").to_owned()
            } else {
                path.with_extension("")
            };
            found.push(format!("{}.rs", folder.join(module).display()));
            found.push(format!("{}/", folder.join(module).display()));
        }
    }

    found
}

/// A source without its items under `#[cfg(test)]`; rustfmt puts an item's end at its beginning's
/// indentation.
#[must_use]
pub fn without_tests(text: &str) -> String {
    let mut kept: Vec<&str> = Vec::new();
    let mut closing: Option<String> = None;
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        if let Some(end) = &closing {
            if line == end {
                closing = None;
            }
            continue;
        }
        if line.trim_start().starts_with("#[cfg(test)]") {
            let indent: String = line.chars().take_while(|c| *c == ' ').collect();
            while lines.peek().is_some_and(|line| line.trim_start().starts_with("#[")) {
                lines.next();
            }
            let item = lines.next().unwrap_or_default();
            closing = (!item.ends_with(';') && !item.ends_with('}')).then(|| format!("{indent}}}"));
            continue;
        }
        kept.push(line);
    }
    kept.join("\n")
}
