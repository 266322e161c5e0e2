//! The result of one check of `vsctl doctor`.

use vs_wire::v1;

const OK: &str = "ok";
const FAILED: &str = "failed";

#[derive(Debug)]
pub(super) struct Check(pub(super) v1::Check);

impl Check {
    /// `detail` says what was found, good or bad.
    pub(super) fn new(name: &str, detail: impl Into<String>) -> Self {
        Self(v1::Check {
            name: name.to_owned(),
            status: OK.to_owned(),
            detail: detail.into(),
            remedy: String::new(),
        })
    }

    /// For what should be looked at. A failure before it stays.
    pub(super) fn warn_if(self, is_wrong: bool, remedy: impl Into<String>) -> Self {
        let applies = is_wrong && !self.has_failed();
        self.set(applies, "warning", remedy)
    }

    /// For what endangers videos, or keeps the library from working.
    pub(super) fn fail_if(self, is_wrong: bool, remedy: impl Into<String>) -> Self {
        self.set(is_wrong, FAILED, remedy)
    }

    /// Runs `mend` if something is wrong and it is wanted.
    pub(super) async fn fix<E: ToString>(
        self,
        is_wanted: bool,
        mend: impl Future<Output = Result<(), E>>,
    ) -> Self {
        if !is_wanted || self.0.status == OK {
            return self;
        }
        match mend.await {
            Ok(()) => Self::new(&self.0.name, format!("fixed: {}", self.0.detail)),
            Err(error) => Self(v1::Check {
                detail: format!("{}; not fixed: {}", self.0.detail, error.to_string()),
                ..self.0
            }),
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        self.0.status == FAILED
    }

    fn set(self, applies: bool, status: &str, remedy: impl Into<String>) -> Self {
        if applies {
            Self(v1::Check { status: status.to_owned(), remedy: remedy.into(), ..self.0 })
        } else {
            self
        }
    }
}

/// The items, or `none` if there are none.
pub(super) fn list_or(items: &[String], none: &str) -> String {
    if items.is_empty() { none.to_owned() } else { items.join("; ") }
}
