//! How sure it is that the library has a file already. Whoever reads that may delete their own.

use vs_client::rpc;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsctl_base::context::Context;

/// What a user should know of a duplicate that was not read now. Nodes scrub their own disks often,
/// but the objects of a tier may not have been read for half a year.
pub(crate) fn age_of_proof(session: &v1::Session, context: &Context) -> Option<String> {
    if !session.deduplicated || session.tier.is_empty() {
        return None;
    }

    let when = match session.verified_at_ms {
        0 => "its last verification time is unknown".to_owned(),
        at_ms => format!("was last verified {}", context.ui.format_time(at_ms)),
    };
    Some(format!(
        "the library's copy is in tier {}, and {when}; use `--verify` to check it now",
        session.tier
    ))
}

/// Has the library read its copy. Returns why it cannot, if it cannot.
pub(crate) async fn read_stored_copy(
    session: &v1::Session,
    context: &Context,
) -> Result<Option<String>, Failure> {
    let request = v1::SessionRef { upload: session.upload.clone(), dry_run: false };
    let verdict = context.query_long_running(request, rpc!(upload.verify_stored)).await;
    let verdict = verdict.map_err(|failure| {
        failure.because("the library has a copy, but it was not verified; keep your file")
    })?;
    Ok(Some(verdict.failure).filter(|why| !why.is_empty()))
}

/// The error for a copy that cannot be read, and that this run cannot replace.
pub(crate) fn not_replaced(why: &str) -> Failure {
    Failure::new(ErrorCode::Integrity, "the library cannot read its copy of this file")
        .because(why)
        .hint("keep your file, and upload it again when `vsctl status` shows no warnings")
}
