//! Man pages and completion scripts of a [`clap::Command`].
//!
//! Invariants:
//! - The same command gives the same bytes, without a date, commit or terminal width, so that a
//!   test can compare them with the committed files.
//! - Hidden commands have no page. Global options are on the page of the program only.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use clap::{Arg, Command};
use clap_complete::Shell;

use super::flags::RELEASE;

/// Supported shells and their folders.
const SHELLS: [(Shell, &str); 3] =
    [(Shell::Bash, "bash"), (Shell::Zsh, "zsh"), (Shell::Fish, "fish")];

/// The path of a generated file within its folder, and its content.
pub type GeneratedFile = (PathBuf, Vec<u8>);

/// A page for the program and one for each subcommand, such as `vsctl-video-ls.1`.
///
/// # Errors
/// Never in practice, because the pages are written to memory.
pub fn man_pages(command: &Command) -> io::Result<Vec<GeneratedFile>> {
    let mut command = command.clone().version(RELEASE).disable_help_subcommand(true);
    command.build();
    let mut pages = Vec::new();
    add_pages(&command, command.get_name(), &mut pages)?;
    Ok(pages)
}

/// Adds the page of `command`, and those of its visible subcommands at any depth.
fn add_pages(command: &Command, name: &str, pages: &mut Vec<GeneratedFile>) -> io::Result<()> {
    let program = name.split('-').next().unwrap_or(name);
    let has_global_options = command.get_arguments().any(Arg::is_global_set);
    let mut named = command.clone().display_name(name).version(RELEASE);
    if name != program {
        named = named.mut_args(|arg| if arg.is_global_set() { arg.hide(true) } else { arg });
    }

    let man = clap_mangen::Man::new(named)
        .title(name.to_uppercase())
        .source(format!("V-Stack {RELEASE}"));
    let mut page = Vec::new();
    man.manual("V-Stack").render(&mut page)?;
    if name != program && has_global_options {
        page.extend(
            format!(".SH \"SEE ALSO\"\n\\fB{program}\\fR(1) lists the options of all commands.\n")
                .bytes(),
        );
    }
    pages.push((PathBuf::from(format!("{name}.1")), page));

    for sub in command.get_subcommands().filter(|sub| !sub.is_hide_set()) {
        add_pages(sub, &format!("{name}-{}", sub.get_name()), pages)?;
    }
    Ok(())
}

/// The completion script of one shell.
#[must_use]
pub fn completion(command: &Command, shell: Shell) -> Vec<u8> {
    let mut script = Vec::new();
    let mut command = command.clone().version(RELEASE);
    let name = command.get_name().to_owned();
    clap_complete::generate(shell, &mut command, name, &mut script);
    script
}

/// The scripts of all shells: `bash/vsctl`, `zsh/_vsctl`, `fish/vsctl.fish`.
#[must_use]
pub fn completions(command: &Command) -> Vec<GeneratedFile> {
    let name = command.get_name();
    let mut scripts = Vec::new();
    for (shell, folder) in SHELLS {
        let file = match shell {
            Shell::Zsh => format!("_{name}"),
            Shell::Fish => format!("{name}.fish"),
            _ => name.to_owned(),
        };
        scripts.push((Path::new(folder).join(file), completion(command, shell)));
    }
    scripts
}

/// Writes every page and script of a command. It leaves files of former commands.
///
/// # Errors
/// When a folder or file cannot be written.
pub fn generate(command: &Command, man_dir: &Path, completions_dir: &Path) -> io::Result<()> {
    write_all(man_dir, &man_pages(command)?)?;
    write_all(completions_dir, &completions(command))
}

/// Writes files into a folder, and creates it if it is missing.
///
/// # Errors
/// When a folder or file cannot be written.
pub fn write_all(dir: &Path, pages: &[GeneratedFile]) -> io::Result<()> {
    for (path, content) in pages {
        let path = dir.join(path);
        fs::create_dir_all(path.parent().unwrap_or(dir))?;
        fs::write(path, content)?;
    }
    Ok(())
}

/// Lists files that are missing, differ from what the command gives, or belong to a command that no
/// longer exists.
///
/// # Errors
/// When a folder cannot be read.
pub fn drift(command: &Command, man_dir: &Path, completions_dir: &Path) -> io::Result<Vec<String>> {
    let pages = man_pages(command)?;
    let mut found = Vec::new();
    for (dir, pages) in [(man_dir, &pages), (completions_dir, &completions(command))] {
        for (path, content) in pages {
            let path = dir.join(path);
            match fs::read(&path) {
                Ok(kept) if kept == *content => {}
                Ok(_) => found.push(format!("{} is out of date", path.display())),
                Err(error) => found.push(format!("{}: {error}", path.display())),
            }
        }
    }

    let program_page = format!("{}.1", command.get_name());
    let subcommand_prefix = format!("{}-", command.get_name());
    for entry in fs::read_dir(man_dir)? {
        let file = entry?.file_name().to_string_lossy().into_owned();
        let is_ours =
            file == program_page || (file.starts_with(&subcommand_prefix) && file.ends_with(".1"));
        if is_ours && !pages.iter().any(|(path, _)| path.as_os_str() == file.as_str()) {
            found.push(format!("{file} is the page of a command that no longer exists"));
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command() -> Command {
        let secret = Command::new("secret").hide(true);
        Command::new("tool").version("9 (abc 2020-01-01)").about("A tool").subcommand(
            Command::new("do")
                .about("Does")
                .subcommand(Command::new("it").about("It"))
                .subcommand(secret),
        )
    }

    #[test]
    fn pages_name_no_commit_and_no_hidden_command() {
        let pages = man_pages(&command()).expect("in memory");
        let names: Vec<_> = pages.iter().map(|(path, _)| path.display().to_string()).collect();
        assert_eq!(names, ["tool.1", "tool-do.1", "tool-do-it.1"]);
        for (path, page) in pages.iter().chain(&completions(&command())) {
            assert!(!String::from_utf8_lossy(page).contains("abc"), "{}", path.display());
        }
    }

    #[test]
    fn drift_is_found() {
        let dir = std::env::temp_dir().join(format!("vs-docs-{}", std::process::id()));
        let (man, scripts) = (dir.join("man"), dir.join("completions"));
        generate(&command(), &man, &scripts).expect("written");
        assert_eq!(drift(&command(), &man, &scripts).expect("read"), Vec::<String>::new());
        fs::write(man.join("tool-gone.1"), "").expect("written");
        fs::write(man.join("tool.1"), "").expect("written");
        assert_eq!(drift(&command(), &man, &scripts).expect("read").len(), 2);
        fs::remove_dir_all(dir).expect("removed");
    }
}
