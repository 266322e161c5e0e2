//! Messages and questions on the standard streams.

use std::{
    io::{self, BufRead, Write},
    sync::{Arc, Mutex},
};

use futures::future::BoxFuture;
use vs_client::cli::{
    self, ProgressWhen,
    wrap::{terminal_columns, wrap},
};
use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote,
};
use vsctl_base::ui::{ProgressReporter, Ui};

use crate::output::{human, progress::TerminalProgress, style::Style};

#[derive(Clone, Debug)]
pub(crate) struct TerminalUi {
    pub style: Style,
    pub progress: ProgressWhen,
    pub(crate) colors_stderr: bool,
    pub dry_run: bool,
    pub yes: bool,
    pub can_prompt: bool,
    pub(crate) interrupt_message: Arc<Mutex<Option<String>>>,
}

impl TerminalUi {
    async fn ask(&self, question: &str) -> Result<(), Failure> {
        if self.yes {
            return Ok(());
        }

        let refused =
            |what: &str| Failure::new(ErrorCode::NotConfirmed, what).because("nothing was changed");
        if !self.can_prompt {
            let failure =
                refused("confirmation required, but there is no terminal").because(question);
            return Err(failure.hint("add `--yes` to skip the confirmation"));
        }

        let answer = read_answer(&format!("{question} [y/N]")).await;
        if matches!(answer.trim().to_ascii_lowercase().as_str(), "y" | "yes") {
            Ok(())
        } else {
            Err(refused("not confirmed"))
        }
    }
}

/// Shows a prompt, and returns the line that the user types. A failed read gives an empty one.
pub(crate) async fn read_answer(prompt: &str) -> String {
    let _ = write!(io::stderr(), "{} ", wrap(prompt, terminal_columns(io::stderr())));
    let _ = io::stderr().flush();

    // The response is read on its own thread, so that Ctrl-C still works.
    let read = tokio::task::spawn_blocking(|| {
        let mut answer = String::new();
        let _ = io::stdin().lock().read_line(&mut answer);
        answer
    });
    read.await.unwrap_or_default()
}

impl Ui for TerminalUi {
    fn message(&self, text: &str) {
        if !self.style.quiet {
            let text = wrap(&cli::complete_hint(text), terminal_columns(io::stderr()));
            let _ = writeln!(io::stderr().lock(), "{text}");
        }
    }

    fn plan(&self, text: &str) {
        if self.style.is_for_people() {
            let _ = writeln!(io::stdout().lock(), "{}", wrap(text, self.style.width));
        }
    }

    fn can_prompt(&self) -> bool {
        self.can_prompt
    }

    fn asks(&self) -> bool {
        self.can_prompt && !self.yes && !self.dry_run
    }

    fn confirm<'a>(&'a self, question: &'a str) -> BoxFuture<'a, Result<(), Failure>> {
        Box::pin(self.ask(question))
    }

    fn set_interrupt_message(&self, text: Option<String>) -> Option<String> {
        std::mem::replace(&mut *self.interrupt_message.lock().ok()?, text)
    }

    fn format_time(&self, at_ms: u64) -> String {
        human::when(&self.style, at_ms)
    }

    fn resume_command(&self) -> String {
        command_line_without("--no-resume")
    }

    fn progress_reporter(&self) -> ProgressReporter {
        let when = if self.style.quiet { ProgressWhen::None } else { self.progress };
        ProgressReporter(Box::new(TerminalProgress::new(when, self.colors_stderr)))
    }
}

/// The command line of this process without one flag, to be typed again.
pub fn command_line_without(flag: &str) -> String {
    let arguments = std::env::args_os().skip(1).filter(|argument| argument != flag);
    let quoted: Vec<_> =
        arguments.map(|argument| shell_quote(&argument.to_string_lossy())).collect();
    format!("vsctl {}", quoted.join(" "))
}
