//! Man pages and completion scripts are what the code says, and help is readable. `VS_FIX=1` writes
//! the files instead of comparing.

use std::{fs, path::PathBuf};

use clap::Command;
use vs_client::cli::{
    docs,
    error_codes::{meaning, remedy},
    man::{Manual, escape},
};
use vs_core::error::ErrorCode;
use vs_tests::{program, repo, skip};

/// Widest line of any help text, in characters.
const HELP_COLUMNS: usize = 80;
const EXAMPLES_MIN: usize = 2;
const CONFIG_PAGE: &str = "man/man5/vsd.toml.5";

fn manuals() -> [Manual; 3] {
    [vsd::cli::manual(), vsctl::cli::manual(), vsplay::manual()]
}

fn is_fixing() -> bool {
    std::env::var_os("VS_FIX").is_some_and(|value| !value.is_empty() && value != "0")
}

fn folders() -> (PathBuf, PathBuf) {
    (repo::root().join("man/man1"), repo::root().join("completions"))
}

#[test]
fn man_pages_and_completions_are_what_the_code_says() {
    let (man, completions) = folders();
    if is_fixing() {
        fs::remove_dir_all(&man).expect("the old pages are removed");
        for manual in manuals() {
            docs::generate(&manual, &man, &completions).expect("written");
        }
        fs::write(repo::root().join(CONFIG_PAGE), config_page()).expect("written");
    }
    let mut drift: Vec<String> = Vec::new();
    for manual in manuals() {
        drift.extend(docs::drift(&manual, &man, &completions).expect("readable folders"));
    }
    if repo::text(CONFIG_PAGE) != Some(config_page()) {
        drift.push(format!("{CONFIG_PAGE} is not what config/vsd.toml says"));
    }
    assert!(drift.is_empty(), "run `make fix`: {drift:#?}");
}

/// `vsd.toml(5)` out of the annotated sample: a heading a section, a paragraph a key.
fn config_page() -> String {
    let sample = repo::text("config/vsd.toml").expect("the sample is there");
    let mut page = format!(
        ".\\\" Generated from config/vsd.toml; do not edit.\n.TH vsd.toml 5 \"\" \"V-Stack \
         {release}\" \"V-Stack\"\n.SH NAME\nvsd.toml \\- configuration of the V\\-Stack \
         daemon\n.SH DESCRIPTION\n",
        release = docs_release()
    );

    let mut remarks = Vec::new();
    let mut section = String::new();
    for line in sample.lines() {
        if let Some(remark) = line.strip_prefix('#') {
            remarks.push(remark.trim());
        } else if let Some(name) = line.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
            name.clone_into(&mut section);
            page.push_str(&format!(".SH \"[{name}]\"\n"));
        } else if let Some((key, default)) = line.split_once('=') {
            let key = key.trim();
            let default = default.trim();
            let variable = format!("VSD_{section}_{key}").to_uppercase();
            page.push_str(&format!(".TP\n.B {}\n", escape(key)));
            page.push_str(&remarks.iter().map(|remark| escape(remark) + "\n").collect::<String>());
            page.push_str(&format!(
                "Default: {}. Environment: {}.\n",
                escape(default),
                escape(&variable)
            ));
            remarks.clear();
        } else {
            // Remarks that no key follows are about the whole.
            page.push_str(&remarks.iter().map(|remark| escape(remark) + "\n").collect::<String>());
            remarks.clear();
        }
    }

    page + ".SH SEE ALSO\n.BR vsd (1)\n"
}

fn docs_release() -> &'static str {
    vs_client::cli::flags::RELEASE
}

#[test]
fn the_pages_have_the_usual_sections() {
    for manual in manuals() {
        for (number, (path, page)) in manual.pages().expect("they are in memory").iter().enumerate()
        {
            let page = String::from_utf8_lossy(page);
            let sections = ["DESCRIPTION", "EXAMPLES", "FILES", "ENVIRONMENT", "\"EXIT STATUS\""];
            for section in if number == 0 { &sections[..] } else { &sections[..2] } {
                assert!(
                    page.contains(&format!("\n.SH {section}\n")),
                    "{} has no {section}",
                    path.display()
                );
            }
            assert!(!page.contains("@\n"), "{} has a placeholder", path.display());
        }
    }
}

#[test]
fn the_guide_explains_every_error_code() {
    const PAGE: &str = "man/guide/reference/error-codes.md";
    const TABLE_HEAD: &str = "| code | exit code | meaning | what to do |\n|---|---|---|---|\n";
    let page = repo::text(PAGE).expect("the page is there");
    let (introduction, _) = page.split_once(TABLE_HEAD).expect("it has the table");

    let mut expected = format!("{introduction}{TABLE_HEAD}");
    for &code in ErrorCode::ALL {
        expected += &format!(
            "| {code} | {} | {} | {} |\n",
            code.exit_status() as u8,
            meaning(code),
            remedy(code)
        );
    }
    if is_fixing() {
        return fs::write(repo::root().join(PAGE), expected).expect("written");
    }
    assert_eq!(page, expected, "run `make fix`");
}

#[test]
fn every_key_of_the_configuration_has_a_paragraph_in_the_manual() {
    let sample = repo::text("config/vsd.toml").expect("the sample is there");
    let document: toml_edit::DocumentMut = sample.parse().expect("the sample is TOML");
    let page = config_page();
    for (section, keys) in document.iter() {
        for (key, _) in keys.as_table_like().expect("sections").iter() {
            assert!(page.contains(&format!(".B {key}\n")), "{section}.{key}");
        }
    }
    assert!(
        page.lines().all(|line| !line.starts_with('\'')),
        "a line that roff would obey: {page}"
    );
}

#[test]
fn help_fits_the_screen_and_shows_examples() {
    let mut found = Vec::new();
    for Manual { mut command, .. } in manuals() {
        command.build();
        check_help(&command, "", &mut found);
    }
    assert!(found.is_empty(), "{found:#?}");
}

fn check_help(command: &Command, above: &str, found: &mut Vec<String>) {
    let path = format!("{above} {}", command.get_name()).trim().to_owned();
    let after = [command.get_after_help(), command.get_after_long_help()];
    let after: Vec<_> = after.into_iter().flatten().map(ToString::to_string).collect();
    let examples = after.iter().map(|text| examples(text, &path)).max().unwrap_or(0);
    if examples < EXAMPLES_MIN {
        found.push(format!("`{path}` has {examples} examples"));
    }
    for help in [command.clone().render_help(), command.clone().render_long_help()] {
        let wide =
            help.to_string().lines().filter(|line| line.chars().count() > HELP_COLUMNS).count();
        if wide > 0 {
            found.push(format!("`{path} --help` has {wide} lines wider than {HELP_COLUMNS}"));
        }
    }
    let subcommands =
        command.get_subcommands().filter(|sub| !sub.is_hide_set() && sub.get_name() != "help");
    for sub in subcommands {
        check_help(sub, &path, found);
    }
}

/// Lines that show this command, at the beginning or behind a pipe.
fn examples(text: &str, path: &str) -> usize {
    let shows = |line: &&str| {
        let line = line.trim_start();
        line.starts_with(path)
            || line.contains(&format!("| {path}"))
            || line.contains(&format!("xargs {path}"))
    };
    text.lines().filter(shows).count()
}

#[test]
fn bash_can_read_its_completion_scripts() {
    assert_shell_reads_its_scripts("bash");
}

#[test]
fn zsh_can_read_its_completion_scripts() {
    assert_shell_reads_its_scripts("zsh");
}

#[test]
fn fish_can_read_its_completion_scripts() {
    assert_shell_reads_its_scripts("fish");
}

fn assert_shell_reads_its_scripts(shell: &str) {
    if program::run(program::bare("which").arg(shell)).code != 0 {
        return skip(&format!("{shell} is not installed"));
    }

    let (_, completions) = folders();
    let home = tempfile::tempdir().expect("a temporary folder is created");
    for script in fs::read_dir(completions.join(shell)).expect("`make fix` writes it").flatten() {
        let said = program::run(
            program::bare(shell).env("HOME", home.path()).arg("-n").arg(script.path()),
        )
        .ok();
        assert!(said.err.is_empty(), "{said}");
    }
}
