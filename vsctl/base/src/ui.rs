//! How a library reaches the user, without knowing a terminal.

use std::fmt::Debug;

use futures::future::BoxFuture;
use vs_core::error::Failure;

/// Messages, questions and progress. Results are returned as values instead.
pub trait Ui: Debug + Send + Sync {
    /// Shows a notice or a warning.
    fn message(&self, text: &str);

    /// Shows a step that a dry run would take.
    fn plan(&self, text: &str);

    /// Whether a person could answer a question.
    fn can_prompt(&self) -> bool;

    /// Whether [`Self::confirm`] would ask a person, rather than know the answer.
    fn asks(&self) -> bool;

    /// Fails with `NotConfirmed` unless the user agrees, or has agreed in advance.
    fn confirm<'a>(&'a self, question: &'a str) -> BoxFuture<'a, Result<(), Failure>>;

    /// Sets the message to show if the command is interrupted from now on, and returns the one before.
    fn set_interrupt_message(&self, text: Option<String>) -> Option<String>;

    /// Formats a time as the user prefers, such as `3m ago`.
    fn format_time(&self, at_ms: u64) -> String;

    /// Returns the command that resumes this one.
    fn resume_command(&self) -> String;

    fn progress_reporter(&self) -> ProgressReporter;
}

/// Shows the progress of several tasks.
#[derive(Debug)]
pub struct ProgressReporter(pub Box<dyn ProgressDisplay>);

impl ProgressReporter {
    /// A reporter that shows nothing.
    pub fn hidden() -> Self {
        Self(Box::new(Hidden))
    }

    /// Adds a task, such as one file.
    pub fn task(&self, name: &str) -> ProgressTask {
        self.0.task(name)
    }

    /// Hides the progress while something else is written.
    pub fn suspend<T>(&self, write: impl FnOnce() -> T) -> T {
        let mut result = None;
        self.0.suspend(Box::new(|| result = Some(write())));
        result.expect("a display calls the function that it is given")
    }
}

/// What a user interface implements for a [`ProgressReporter`].
pub trait ProgressDisplay: Debug + Send + Sync {
    fn task(&self, name: &str) -> ProgressTask;

    fn suspend(&self, write: Box<dyn FnOnce() + '_>);
}

/// A task whose progress is shown until it is dropped.
pub type ProgressTask = Box<dyn TaskDisplay>;

pub trait TaskDisplay: Debug + Send + Sync {
    /// Starts a stage, which replaces the last one.
    fn start_stage(
        &self,
        stage: &'static str,
        label: &str,
        done: u64,
        total: u64,
        unit: &'static str,
    );

    /// Sets how much of the stage is done.
    fn set(&self, done: u64, total: u64);

    /// Sets what the numbers count, such as `bytes`, `chunks` or `ms`.
    fn unit(&self, unit: &'static str);

    /// Sets the text before the bar.
    fn label(&self, label: &str);

    /// Sets the text after the numbers.
    fn note(&self, note: &str);

    /// Hides the progress while something is printed.
    fn suspend(&self, print: &dyn Fn());
}

#[derive(Debug)]
struct Hidden;

impl ProgressDisplay for Hidden {
    fn task(&self, _: &str) -> ProgressTask {
        Box::new(Self)
    }

    fn suspend(&self, write: Box<dyn FnOnce() + '_>) {
        write();
    }
}

impl TaskDisplay for Hidden {
    fn start_stage(&self, _: &'static str, _: &str, _: u64, _: u64, _: &'static str) {}

    fn set(&self, _: u64, _: u64) {}

    fn unit(&self, _: &'static str) {}

    fn label(&self, _: &str) {}

    fn note(&self, _: &str) {}

    fn suspend(&self, print: &dyn Fn()) {
        print();
    }
}
