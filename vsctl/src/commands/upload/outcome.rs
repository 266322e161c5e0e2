//! How the outcome of an upload is printed.

use vs_core::text::sanitize;
use vsctl_base::text::short_id;
use vsctl_terminal::output::{
    human,
    schema::{Column, Schema, keys, row},
    style::Style,
};
use vsctl_transfer::upload::transfer::UploadOutcome;

/// The message for a successful upload.
pub(crate) fn summary(outcome: &UploadOutcome, style: &Style) -> String {
    let Some(session) = &outcome.session else { return String::new() };
    let title = sanitize(&session.title);
    let Some(video) = outcome.video_id() else {
        let id = short_id(&session.upload);
        return format!("✓ {title}  sent as session {id}  {}", human::bytes(style, outcome.bytes));
    };

    // The whole id would take half a line of a terminal.
    let id = if style.width.is_some() { short_id(&video) } else { video };
    let mut words = vec![format!("✓ {title}"), id];
    if session.duration_ms > 0 {
        words.push(human::length(session.duration_ms));
    }
    let logical = session.logical_bytes.max(outcome.bytes);
    let physical = session.physical_bytes;
    let stored = if physical > 0 {
        format!(" ({} stored)", human::bytes(style, physical))
    } else {
        String::new()
    };
    words.push(human::bytes(style, logical) + &stored);
    if let Some(note) = outcome.duplicate_note() {
        words.push(note);
    } else if outcome.status() == Some("stored") {
        words.push("stored; its tracks are still being processed".to_owned());
    }
    words.join("  ")
}

row! {
    /// The outcome of one file as it is printed.
    pub(crate) struct UploadOutcomeRow(outcome: &UploadOutcome) {
        pub(crate) path: String = outcome.path.clone(),
        pub(crate) status: Option<&'static str> = outcome.status(),
        pub(crate) video_id: Option<String> = outcome.video_id(),
        bytes: u64 = outcome.bytes,
        sha256: Option<String> = outcome.sha256.clone(),
        pub(crate) deduplicated: bool = outcome.is_duplicate(),
        code: Option<&'static str> = outcome.failure.as_ref().map(|failure| failure.code.name()),
        pub(crate) error: Option<String> = outcome.failure.as_ref().map(ToString::to_string),
        title: Option<String> = outcome.session.as_ref().map(|session| session.title.clone()),
        pub(crate) restored: bool =
            outcome.session.as_ref().is_some_and(|session| session.restored),
        missing_ms: u64 = outcome.session.as_ref().map_or(0, |session| session.missing_ms),
        pub(crate) sidecars: Vec<String> =
            outcome.sidecars.iter().map(|path| path.display().to_string()).collect(),
        pub(crate) warnings: Vec<String> = outcome.warnings.clone(),
        pub(crate) notices: Vec<String> = outcome.notices.clone(),
        pub(crate) trashed: bool = outcome.session.as_ref().is_some_and(|session| session.is_trashed),
    }
}

pub(crate) static UPLOAD_OUTCOMES: Schema = Schema {
    id: "video_id",
    keys: keys::<UploadOutcomeRow>,
    columns: &[
        Column::text("path", "PATH").elastic(),
        Column::text("status", "STATUS").essential(),
        Column::text("video_id", "VIDEO"),
        Column::bytes("bytes", "SIZE"),
        Column::text("sha256", "SHA256").wide(),
        Column::text("code", "CODE"),
    ],
};

#[cfg(test)]
mod tests {
    use vs_client::cli::OutputFormat;

    use vs_wire::v1::{self, SessionState};
    use vsctl_transfer::upload::transfer::session_failure;

    use super::*;
    use vsctl_terminal::testing::{assert_keys, test_style};

    fn outcome(state: SessionState) -> UploadOutcome {
        let session = v1::Session {
            state: state.into(),
            title: "Big Buck Bunny".to_owned(),
            video: "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35".to_owned(),
            duration_ms: 596_000,
            logical_bytes: 1_503_238_553,
            physical_bytes: 4_304_715_659,
            ..v1::Session::default()
        };
        let failure = session_failure(&session);
        UploadOutcome {
            record: None,
            path: "bunny.mp4".to_owned(),
            session: Some(session),
            bytes: 724_775_731,
            sha256: None,
            failure,
            ..Default::default()
        }
    }

    #[test]
    fn success_line_matches_the_spec() {
        let shown = summary(&outcome(SessionState::Ready), &test_style(OutputFormat::Table));
        assert_eq!(
            shown,
            "✓ Big Buck Bunny  8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35  9m56s  1.3 GiB (4.0 GiB \
             stored)"
        );
    }

    #[test]
    fn an_object_a_file() {
        let row = |state| UploadOutcomeRow::new(&outcome(state));
        let keys = "path status video_id bytes sha256 deduplicated code error title restored \
                    missing_ms sidecars warnings notices trashed";
        assert_keys(&UPLOAD_OUTCOMES, &row(SessionState::Ready), keys);
        for (state, status, code) in [
            (SessionState::Ready, Some("ready"), None),
            (SessionState::Processing, Some("stored"), None),
            (SessionState::Rejected, Some("rejected"), Some("VS-E0102")),
            (SessionState::Failed, Some("failed"), Some("VS-E0102")),
            (SessionState::Aborted, Some("failed"), Some("VS-E0601")),
            (SessionState::Probing, None, None),
        ] {
            assert_eq!((row(state).status, row(state).code), (status, code), "{state:?}");
        }
    }
}
