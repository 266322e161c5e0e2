//! Writes the man pages and completion scripts of a program, and compares them with committed files.

use std::{fs, io, path::Path};

use clap::ValueEnum;

use super::{
    completion::Shell,
    man::{GeneratedFile, Manual},
};

/// Returns the scripts of all shells: `bash/vsctl`, `zsh/_vsctl` and `fish/vsctl.fish`.
fn completions(program: &str) -> Vec<GeneratedFile> {
    let shells = Shell::value_variants().iter();
    shells.map(|shell| (shell.script_path(program), shell.script(program).into_bytes())).collect()
}

/// Writes every page and script of a command. It leaves files of former commands.
///
/// # Errors
/// When a folder or file cannot be written.
pub fn generate(manual: &Manual, man_dir: &Path, completions_dir: &Path) -> io::Result<()> {
    write_all(man_dir, &manual.pages()?)?;
    write_all(completions_dir, &completions(manual.command.get_name()))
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
pub fn drift(manual: &Manual, man_dir: &Path, completions_dir: &Path) -> io::Result<Vec<String>> {
    let pages = manual.pages()?;
    let mut found = Vec::new();
    for (dir, pages) in
        [(man_dir, &pages), (completions_dir, &completions(manual.command.get_name()))]
    {
        for (path, content) in pages {
            let path = dir.join(path);
            match fs::read(&path) {
                Ok(kept) if kept == *content => {}
                Ok(_) => found.push(format!("{} is out of date", path.display())),
                Err(error) => found.push(format!("{}: {error}", path.display())),
            }
        }
    }

    let program_page = format!("{}.1", manual.command.get_name());
    let subcommand_prefix = format!("{}-", manual.command.get_name());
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
    use clap::Command;

    use super::*;

    fn manual() -> Manual {
        Manual { command: command(), prose: String::new() }
    }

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
        let pages = manual().pages().expect("in memory");
        let names: Vec<_> = pages.iter().map(|(path, _)| path.display().to_string()).collect();
        assert_eq!(names, ["tool.1", "tool-do.1", "tool-do-it.1"]);
        for (path, page) in &pages {
            assert!(!String::from_utf8_lossy(page).contains("abc"), "{}", path.display());
        }
    }

    #[test]
    fn drift_is_found() {
        let dir = std::env::temp_dir().join(format!("vs-docs-{}", std::process::id()));
        let (man, scripts) = (dir.join("man"), dir.join("completions"));
        generate(&manual(), &man, &scripts).expect("written");
        assert_eq!(drift(&manual(), &man, &scripts).expect("read"), Vec::<String>::new());
        fs::write(man.join("tool-gone.1"), "").expect("written");
        fs::write(man.join("tool.1"), "").expect("written");
        assert_eq!(drift(&manual(), &man, &scripts).expect("read").len(), 2);
        fs::remove_dir_all(dir).expect("removed");
    }
}
