//! The supported shells and their scripts.

use std::path::PathBuf;

use clap::ValueEnum;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Shell {
    Bash,
    Zsh,
    Fish,
}

impl Shell {
    /// Returns the script that completes a program.
    #[must_use]
    pub fn script(self, program: &str) -> String {
        let template = match self {
            Self::Bash => include_str!("script.bash"),
            Self::Zsh => include_str!("script.zsh"),
            Self::Fish => include_str!("script.fish"),
        };
        template.replace("PROGRAM", program)
    }

    /// Returns the path of a program's script within `completions/`.
    pub(crate) fn script_path(self, program: &str) -> PathBuf {
        PathBuf::from(match self {
            Self::Bash => format!("bash/{program}"),
            Self::Zsh => format!("zsh/_{program}"),
            Self::Fish => format!("fish/{program}.fish"),
        })
    }
}
