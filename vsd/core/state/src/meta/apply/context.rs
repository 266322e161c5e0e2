//! What all commands share: the context in which one is applied, and checks of its parameters.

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
    /// A rule forbids the command. Its changes are dropped, and the log goes on.
    Rejected(Rejection),
    /// The tables cannot be read, so the log cannot be applied any further.
    Storage(TableError),
}

impl From<TableError> for ApplyError {
    fn from(error: TableError) -> Self {
        Self::Storage(error)
    }
}

/// Ends the command with a rejection.
pub(crate) fn reject<T>(reason: Reason) -> Result<T, ApplyError> {
    Err(ApplyError::Rejected(reason.into()))
}

/// Everything that a command may read or change while it is applied. Nothing else may affect the
/// result, not even the node's own clock (CON-2).
pub(crate) struct ApplyContext<'t, 'a> {
    pub(crate) txn: &'t mut Txn<'a>,
    /// The log index of the entry.
    pub(crate) index: u64,
    /// The wall time that the leader wrote into the entry.
    pub(crate) wall_ms: u64,
    /// The cluster time before the command.
    pub(crate) now: ClusterTime,
}

pub(crate) type ApplyResult = Result<Response, ApplyError>;

impl ApplyContext<'_, '_> {
    /// Reads the state, including what this command has changed so far.
    pub(crate) fn view(&self) -> View<'_> {
        View::new(self.txn)
    }

    /// Records an event.
    pub(crate) fn event(&mut self, kind: EventKind) -> Result<(), TableError> {
        events::push(self.txn, self.index, self.now, self.wall_ms, kind)
    }

    /// Rejects a command that was proposed by an earlier leader.
    pub(crate) fn check_term(&self, term: LeaderTerm) -> Result<(), ApplyError> {
        let current = self.view().clock()?.term;
        if term != current {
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
