//! How accounts and tokens are changed: with a subject for the audit log.

use vs_core::error::Failure;
use vsd_core::meta::AccessCommand;

use crate::{
    call::Call,
    meta::{StateRead, handle::Meta},
};

/// Applies a command, and notes its subject for the audit log.
pub(super) async fn change(
    meta: &Meta,
    call: &Call,
    command: AccessCommand,
    subject: String,
    dry_run: bool,
) -> Result<StateRead, Failure> {
    if !dry_run {
        call.audit(subject);
    }
    meta.change(call, command, dry_run).await
}
