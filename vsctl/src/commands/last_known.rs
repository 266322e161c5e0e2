//! Shows a person what is known of a cluster that has no quorum.

use vs_core::error::{ErrorCode, Exit, Failure};
use vs_wire::v1;
use vsctl_terminal::app::App;

/// Runs `show` with the consistency that was asked for. Without a quorum, a terminal gets a stale view before the error.
/// Scripts get only the error, and the exit code is the same for both.
pub(super) async fn or_last_known(
    app: &App,
    show: impl AsyncFn(i32) -> anyhow::Result<()>,
) -> anyhow::Result<Exit> {
    let Err(error) = show(app.consistency()).await else { return Ok(Exit::Ok) };

    let has_no_quorum =
        error.downcast_ref::<Failure>().is_some_and(|failure| failure.code == ErrorCode::NoQuorum);
    if has_no_quorum && app.style.is_on_screen() {
        // If this fails too, the first error still says more.
        drop(Box::pin(show(v1::Consistency::Stale.into())).await);
    }
    Err(error)
}
