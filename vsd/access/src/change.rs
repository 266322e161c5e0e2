//! How accounts and tokens are changed: with a subject for the audit log.

use vs_core::error::Failure;
use vsd_base::call::Call;
use vsd_core_state::meta::AccessCommand;
use vsd_meta::{Meta, service::StateRead};

/// Applies a command, and notes its subject for the audit log.
pub(crate) async fn change(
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
