//! No script can make apt remove a package of the user.

use vs_tests::repo;

/// Whether this line installs packages in a way that lets apt remove those that conflict.
fn may_remove_packages(line: &str) -> bool {
    let words: Vec<_> = line.split([' ', '\t', '"', '\'', '(']).collect();
    let has_any = |wanted: &[&str]| words.iter().any(|word| wanted.contains(word));

    has_any(&["apt", "apt-get"])
        && has_any(&["install", "remove", "purge", "autoremove", "dist-upgrade"])
        && !has_any(&["--no-remove", "--simulate"])
}

#[test]
fn no_script_lets_apt_remove_a_package() {
    assert!(may_remove_packages("sudo apt-get install -y pulseaudio"));

    let mut scripts = repo::files();
    scripts.retain(|name| {
        [".sh", ".yml", "Makefile", "Containerfile", ".ci/run"].iter().any(|it| name.ends_with(it))
    });

    for name in scripts {
        let text = repo::text(&name).expect("a script is text");
        for line in text.lines().filter(|line| !line.trim_start().starts_with('#')) {
            assert!(!may_remove_packages(line), "{name} needs --no-remove: {line}");
        }
    }
}
