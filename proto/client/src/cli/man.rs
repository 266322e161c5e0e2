//! Man pages: clap describes the options, and each program brings the prose of its main page.
//!
//! Invariants:
//! - The same command gives the same bytes, without a date, commit or terminal width, so that a
//!   test can compare them with the committed files.
//! - Hidden commands have no page. Global options are on the page of the program only.

use std::{io, path::PathBuf};

use clap::{Command, builder::Resettable};

use super::flags::RELEASE;

/// The path of a generated file within its folder, and its content.
pub type GeneratedFile = (PathBuf, Vec<u8>);

/// What the man pages of one program are made from.
#[derive(Debug)]
pub struct Manual {
    pub command: Command,
    /// Roff for the main page: the paragraphs of DESCRIPTION, and then the sections that follow the options.
    pub prose: String,
}

impl Manual {
    /// Returns a page for the program and one for each subcommand, such as `vsctl-video-ls.1`.
    ///
    /// # Errors
    /// Never in practice, because the pages are written to memory.
    pub fn pages(&self) -> io::Result<Vec<GeneratedFile>> {
        let mut command = self.command.clone().version(RELEASE).disable_help_subcommand(true);
        command.build();

        let program = command.get_name();
        let (description, sections) =
            self.prose.split_at(self.prose.find(".SH ").unwrap_or(self.prose.len()));
        let mut pages = vec![page(command.clone(), program, description, sections)?];
        add_subcommands(&command, program, &mut pages)?;
        Ok(pages)
    }
}

/// Adds the pages of the visible subcommands at any depth. `name` is that of the parent's page.
fn add_subcommands(parent: &Command, name: &str, pages: &mut Vec<GeneratedFile>) -> io::Result<()> {
    let program = name.split('-').next().unwrap_or(name);
    for command in parent.get_subcommands().filter(|command| !command.is_hide_set()) {
        let about =
            command.get_long_about().or(command.get_about()).unwrap_or_default().to_string();
        let mut description = escape(about.trim_end_matches('.')) + ".\n";

        let mut sections = String::new();
        let after_help = command.get_after_long_help().or(command.get_after_help());
        for paragraph in after_help.unwrap_or_default().to_string().split_terminator("\n\n") {
            match paragraph.strip_prefix("Examples:\n") {
                Some(examples) => {
                    sections += &format!(
                        ".SH EXAMPLES\n.nf\n{}\n.fi\n",
                        escape(examples.trim_start()).replace("\n  ", "\n")
                    )
                }
                None => description += &format!(".PP\n{}\n", escape(paragraph)),
            }
        }
        sections += &format!(".SH \"SEE ALSO\"\nSee \\fB{program}\\fR(1) for global options.\n");

        let name = format!("{name}-{}", command.get_name());
        let own_options =
            command.clone().mut_args(|arg| if arg.is_global_set() { arg.hide(true) } else { arg });
        pages.push(page(own_options, &name, &description, &sections)?);
        add_subcommands(command, &name, pages)?;
    }
    Ok(())
}

fn page(
    command: Command,
    name: &str,
    description: &str,
    sections: &str,
) -> io::Result<GeneratedFile> {
    // clap would escape roff, so the description replaces a placeholder afterwards.
    const PLACEHOLDER: &str = "@DESCRIPTION@\n";
    let command = command
        .mut_args(|arg| arg.hide_short_help(false))
        .display_name(name)
        .version(Resettable::Reset)
        .long_about(PLACEHOLDER)
        .after_help(Resettable::Reset)
        .after_long_help(Resettable::Reset);

    let mut rendered = Vec::new();
    let man = clap_mangen::Man::new(command).title(name.to_uppercase());
    man.source(format!("V-Stack {RELEASE}")).manual("V-Stack").render(&mut rendered)?;

    let text = String::from_utf8_lossy(&rendered).replace(PLACEHOLDER, description) + sections;

    // A hyphenated option could not be copied.
    let text = text.replacen(".SH NAME", ".nh\n.SH NAME", 1);
    Ok((PathBuf::from(format!("{name}.1")), text.into_bytes()))
}

/// Escapes a text, so that roff shows it unchanged.
#[must_use]
pub fn escape(text: &str) -> String {
    let escaped = text
        .replace('\\', "\\e")
        .replace('-', "\\-")
        .replace('\'', "\\(aq")
        .replace("\n.", "\n\\&.");
    if escaped.starts_with('.') { format!("\\&{escaped}") } else { escaped }
}
