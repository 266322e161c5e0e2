//! The rules: applies one entry of the log, atomically.
//!
//! Each command is a method of [`ApplyContext`] that checks it, changes the transaction and returns the answer. If it
//! is rejected, its changes are dropped.

pub(crate) mod clients;
pub(crate) mod cluster;
pub(crate) mod duplicates;
pub(crate) mod housekeep;
pub(crate) mod jobs;
pub(crate) mod misplaced;
pub(crate) mod node_goals;
pub(crate) mod nodes;
pub(crate) mod parts;
pub(crate) mod placed;
pub(crate) mod publish;
pub(crate) mod step;
pub(crate) mod uploads;
pub(crate) mod versions;
pub(crate) mod videos;

use super::{
    command::CommandEntry,
    table::{
        clients::{ClientRecord, Clients},
        rejection::Reason,
        response::Response,
    },
    tables::{TableError, Txn},
    view::View,
};
use step::{ApplyContext, ApplyError};

pub use housekeep::{has_pending_expiry, is_housekeeping_due};
pub use jobs::MIGRATION_HOLD_MS;

/// Applies one entry.
///
/// # Errors
/// When the tables cannot be read; the transaction is then not to be used.
pub fn apply(txn: &mut Txn<'_>, index: u64, entry: &CommandEntry) -> Result<Response, TableError> {
    let Some((client, seq)) = entry.client else { return apply_once(txn, index, entry) };
    if seq == ClientRecord::CLOSED {
        return Ok(Response::Rejected(Reason::InvalidSequence { seq }.into()));
    }
    let Some(session) = txn.load::<Clients>(&client)?.filter(|session| !session.is_closed()) else {
        return Ok(Response::SessionExpired);
    };
    if seq == session.seq
        && let Some(response) = session.response
    {
        return Ok(response);
    }
    if seq <= session.seq {
        return Ok(Response::Rejected(Reason::OldSequence { seq, last: session.seq }.into()));
    }
    let response = apply_once(txn, index, entry)?;
    clients::record_response(txn, client, seq, &response)?;
    Ok(response)
}

/// Applies the command of an entry that is no retry.
fn apply_once(txn: &mut Txn<'_>, index: u64, entry: &CommandEntry) -> Result<Response, TableError> {
    let now = View::new(txn).cluster_time()?;
    let mut over = Txn::new(txn);
    let mut step = ApplyContext { txn: &mut over, index, wall_ms: entry.wall_ms, now };
    match step.apply_command(&entry.command) {
        Ok(response) => {
            let writes = over.into_writes();
            txn.merge_writes(writes);
            Ok(response)
        }
        Err(ApplyError::Rejected(rejection)) => Ok(Response::Rejected(rejection)),
        Err(ApplyError::Storage(error)) => Err(error),
    }
}
