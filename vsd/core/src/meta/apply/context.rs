//! What all commands share: the context in which one is applied, and checks of its parameters.

use vs_core::injected;

use crate::meta::{
    kv::{TableError, Txn},
    table::{
        clock::{ClusterTime, LeaderTerm},
        events::{self, EventKind},
        rejection::{Reason, Rejection, Subject},
        response::Response,
    },
    view::View,
};

/// Why a command ends early.
pub(crate) enum ApplyError {
    Rejected(Rejection),
    Storage(TableError),
}

impl From<TableError> for ApplyError {
    fn from(error: TableError) -> Self {
        Self::Storage(error)
    }
}

pub(crate) fn reject<T>(reason: Reason) -> Result<T, ApplyError> {
    Err(ApplyError::Rejected(reason.into()))
}

/// One command being applied.
pub(crate) struct ApplyContext<'t, 'a> {
    pub(crate) txn: &'t mut Txn<'a>,
    pub(crate) index: u64,
    pub(crate) wall_ms: u64,
    pub(crate) now: ClusterTime,
}

pub(crate) type ApplyResult = Result<Response, ApplyError>;

impl ApplyContext<'_, '_> {
    pub(crate) fn view(&self) -> View<'_> {
        View::new(self.txn)
    }

    pub(crate) fn event(&mut self, kind: EventKind) -> Result<(), TableError> {
        events::push(self.txn, self.index, self.now, self.wall_ms, kind)
    }

    /// Rejects a command that was proposed by an earlier leader.
    pub(crate) fn check_term(&self, term: LeaderTerm) -> Result<(), ApplyError> {
        let current = self.view().clock()?.term;
        if term != current && !injected!(OldExecutorResumed) {
            return reject(Reason::OldTerm { term, current });
        }
        Ok(())
    }
}

/// Refuses text that is longer than `chars_max` characters.
pub(crate) fn check_text(what: Subject, text: &str, chars_max: usize) -> Result<(), ApplyError> {
    if text.chars().nth(chars_max).is_some() {
        return reject(Reason::TooLong { what, limit: chars_max });
    }
    Ok(())
}

/// Refuses a list of more than `limit` items.
pub(crate) fn check_count(what: Subject, count: usize, limit: usize) -> Result<(), ApplyError> {
    if count > limit { reject(Reason::TooMany { what, limit }) } else { Ok(()) }
}
