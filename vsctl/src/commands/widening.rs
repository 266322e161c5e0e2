//! Asks before a change by which more people would see a video.

use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vsctl_terminal::app::App;

/// Makes a change. If more people would then see a video, it asks, and then calls
/// `change` again with `true`.
pub(super) async fn asking_if_wider<T>(
    app: &App,
    change: impl AsyncFn(bool) -> Result<T, Failure>,
) -> Result<T, Failure> {
    let consequence = match Box::pin(change(false)).await {
        Err(failure) if failure.code == ErrorCode::NotConfirmed => sanitize(&failure.what),
        result => return result,
    };

    if app.dry_run {
        app.ui.message(&format!("! {consequence}"));
    } else {
        app.ui.confirm(&format!("{consequence}; continue?")).await?;
    }
    Box::pin(change(true)).await
}

/// Asks a question to which "no" is an answer, and not the end of the command.
pub(super) async fn agrees(question: &str, app: &App) -> Result<bool, Failure> {
    match app.ui.confirm(question).await {
        Err(failure) if failure.code == ErrorCode::NotConfirmed => Ok(false),
        answer => answer.map(|()| true),
    }
}
