//! The result of one check of `vsctl doctor`.

use vs_wire::v1;

use crate::status::problems::{Problem, Severity, Subject};

/// One check, and what it has found.
#[derive(Debug)]
pub struct Check {
    pub(super) name: &'static str,
    /// None if all is well.
    severity: Option<Severity>,
    /// Whether something could not be checked.
    is_unknown: bool,
    detail: String,
    remedy: String,
}

impl Check {
    /// A check that has found nothing wrong so far. `detail` says what was found, good or bad.
    pub fn new(name: &'static str, detail: impl Into<String>) -> Self {
        Self {
            name,
            severity: None,
            is_unknown: false,
            detail: detail.into(),
            remedy: String::new(),
        }
    }

    /// The problems of one subject, of which the worst comes first. `detail` is for when there are
    /// none.
    pub fn of(subject: Subject, problems: &[Problem], detail: impl Into<String>) -> Self {
        let found: Vec<_> = problems.iter().filter(|problem| problem.subject == subject).collect();
        let Some(worst) = found.first() else { return Self::new(subject.check_name(), detail) };
        let details: Vec<_> = found.iter().map(|problem| problem.what.as_str()).collect();

        // Here a remedy that is only a command stands without quotes.
        let command = worst.remedy.strip_prefix('`').and_then(|rest| rest.strip_suffix('`'));
        let remedy = command.filter(|command| !command.contains('`')).unwrap_or(&worst.remedy);
        Self::new(subject.check_name(), details.join("; ")).with(worst.severity, remedy)
    }

    /// Makes the check a warning, for what should be looked at. A failure before it stays.
    pub(crate) fn warn_if(self, is_wrong: bool, remedy: impl Into<String>) -> Self {
        if is_wrong && !self.has_failed() { self.with(Severity::Warning, remedy) } else { self }
    }

    /// Makes the check fail, for what endangers videos or keeps the library from working.
    pub(crate) fn fail_if(self, is_wrong: bool, remedy: impl Into<String>) -> Self {
        if is_wrong { self.with(Severity::Failure, remedy) } else { self }
    }

    /// Says that the check could not be made. Whatever it has found wrong stays.
    pub(crate) fn unknown_if(self, is_unknown: bool, why: impl Into<String>) -> Self {
        if is_unknown && self.severity.is_none() {
            Self { is_unknown, detail: why.into(), ..self }
        } else {
            self
        }
    }

    /// Runs `correction` if something is wrong and that is wanted.
    pub async fn fix<E: ToString>(
        self,
        is_wanted: bool,
        correction: impl Future<Output = Result<(), E>>,
    ) -> Self {
        if !is_wanted || self.severity.is_none() {
            return self;
        }

        match correction.await {
            Ok(()) => Self::new(self.name, format!("fixed: {}", self.detail)),
            Err(error) => {
                let detail = format!("{}; not fixed: {}", self.detail, error.to_string());
                Self { detail, ..self }
            }
        }
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.severity == Some(Severity::Failure)
    }

    pub(crate) fn into_wire(self) -> v1::Check {
        let status = match self.severity {
            None => "ok",
            Some(Severity::Warning) => "warning",
            Some(Severity::Failure) => "failed",
        };
        v1::Check {
            name: self.name.to_owned(),
            status: status.to_owned(),
            is_unknown: self.is_unknown && self.severity.is_none(),
            detail: self.detail,
            remedy: self.remedy,
        }
    }

    fn with(self, severity: Severity, remedy: impl Into<String>) -> Self {
        Self { severity: Some(severity), remedy: remedy.into(), ..self }
    }
}

/// The items, or `none` if there are none.
pub(crate) fn list_or(items: &[String], none: &str) -> String {
    if items.is_empty() { none.to_owned() } else { items.join("; ") }
}
