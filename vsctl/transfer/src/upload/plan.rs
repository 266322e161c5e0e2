//! The rules of an upload that need no I/O: what to ask of the library, and what its response means.

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_wire::v1::{self, SessionState};
use vsctl_base::text::short_id;

use super::{
    options::{OnDuplicate, VideoOptions},
    purpose::Purpose,
    transfer::session_failure,
};
use crate::scan::sidecars::takeout::Hiding;

/// Returns why [`keep_hidden`] has to make an upload private, if it has to.
pub(crate) fn reason_to_hide(options: &VideoOptions) -> Option<Hiding> {
    if options.private { None } else { options.hiding }
}

/// Makes the upload of a video private that may have been hidden where it comes from. Returns what
/// the user should know.
pub(crate) fn keep_hidden(options: &mut VideoOptions, hiding: Hiding) -> String {
    let reason = hiding.reason();

    // A repeated upload must not close a video that its owner has opened since.
    options.private = true;
    if options.on_duplicate == OnDuplicate::Skip {
        options.on_duplicate = OnDuplicate::Leave;
    }
    format!("{reason}, so it is private unless it was already in the library")
}

/// What the last state of a session means for its file.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Conclusion {
    pub(crate) failure: Option<Failure>,
    /// A failure that the user has accepted beforehand.
    pub(crate) warning: Option<String>,
    /// Whether the bytes have become a video of their own, even if the library had them.
    pub(crate) is_new_video: bool,
    /// Whether details and sidecars may be added to the video.
    pub(crate) may_change_video: bool,
    /// What the user should know of who sees the video.
    pub(crate) notice: Option<String>,
}

impl Conclusion {
    pub(crate) fn of(session: &v1::Session, options: &VideoOptions) -> Self {
        let mut failure = session_failure(session);
        let accepted = failure.take_if(|failure| is_accepted(failure, session, options));
        let is_new_video = options.on_duplicate == OnDuplicate::New || session.is_added;

        // The subtitles or the description of a known video may have been removed on purpose.
        let is_known = session.deduplicated || matches!(options.purpose, Purpose::Repair { .. });
        let is_left = is_known && options.on_duplicate == OnDuplicate::Leave;
        let may_change_video = !is_left && !session.is_of_another && !session.is_trashed;

        let notice = if may_change_video && session.deduplicated && options.private && !is_new_video
        {
            let id = short_id(&session.video);
            Some(format!(
                "video {id} is now private; to change that: `vsctl video viewers {id} --everyone`"
            ))
        } else {
            None
        };

        let warning = accepted.map(|failure| failure.to_string());
        Self { failure, warning, is_new_video, may_change_video, notice }
    }
}

/// Whether the file is stored although it cannot be played, and that is what the user has wanted.
fn is_accepted(failure: &Failure, session: &v1::Session, options: &VideoOptions) -> bool {
    failure.code == ErrorCode::MediaRejected
        && session.state() == SessionState::Failed
        && (options.keep_unplayable || session.deduplicated)
        && options.purpose.saved_file().is_none()
}

/// What is left to do for a sidecar once the upload of its video has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SidecarPlan {
    /// The upload has stored it, or will when it is processed.
    Nothing,
    /// The library had the video without it.
    Add,
    /// The library has its bytes, but perhaps without the details in its name, or as another picture.
    Describe,
    /// The node has ignored it.
    ReportMissing,
}

impl SidecarPlan {
    pub(crate) fn of(sidecar: &v1::Sidecar, session: &v1::Session) -> Self {
        let is_stored = session.sidecar_hashes.contains(&Hash::of(&sidecar.data).0.to_vec());
        let has_details = sidecar.details.is_some() || !sidecar.artwork.is_empty();

        match (session.deduplicated, is_stored) {
            (true, false) => Self::Add,
            (true, true) if has_details => Self::Describe,
            (false, false) if session.state() == SessionState::Ready => Self::ReportMissing,
            _ => Self::Nothing,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::upload::purpose::{ExportedIdentity, SavedFile};

    const VIDEO: &str = "8f3c2a1e-5b7d-4c9a-9e21-0d4f6b8a7c35";

    fn new_video() -> v1::Session {
        let state = SessionState::Ready.into();
        v1::Session { state, video: VIDEO.to_owned(), ..v1::Session::default() }
    }

    fn duplicate() -> v1::Session {
        v1::Session { deduplicated: true, ..new_video() }
    }

    fn unplayable() -> v1::Session {
        v1::Session { state: SessionState::Failed.into(), ..new_video() }
    }

    fn read_back(identity: ExportedIdentity) -> VideoOptions {
        let purpose =
            Purpose::ReadBack { file: SavedFile::default(), identity, viewers: Vec::new() };
        VideoOptions { purpose, ..VideoOptions::default() }
    }

    #[test]
    fn a_hidden_video_is_private_without_closing_its_duplicate() {
        let mut options =
            VideoOptions { hiding: Some(Hiding::WasHidden), ..VideoOptions::default() };
        assert!(reason_to_hide(&options).is_some());

        keep_hidden(&mut options, Hiding::WasHidden);
        assert!(options.private);
        assert_eq!(options.on_duplicate, OnDuplicate::Leave);
    }

    #[test]
    fn a_duplicate_gets_missing_details_unless_it_is_to_be_left() {
        let leave = VideoOptions { on_duplicate: OnDuplicate::Leave, ..VideoOptions::default() };
        assert!(Conclusion::of(&duplicate(), &VideoOptions::default()).may_change_video);
        assert!(!Conclusion::of(&duplicate(), &leave).may_change_video);
        assert!(Conclusion::of(&new_video(), &leave).may_change_video);
    }

    #[test]
    fn a_repair_adds_nothing_to_its_video() {
        let purpose = Purpose::Repair { video: VIDEO.to_owned(), file: None };
        let repair =
            VideoOptions { on_duplicate: OnDuplicate::Leave, purpose, ..VideoOptions::default() };
        assert!(!Conclusion::of(&new_video(), &repair).may_change_video);
    }

    #[test]
    fn a_video_in_the_trash_is_not_changed() {
        let trashed = v1::Session { is_trashed: true, ..duplicate() };
        assert!(!Conclusion::of(&trashed, &VideoOptions::default()).may_change_video);
    }

    #[test]
    fn an_exported_video_of_another_account_is_not_changed() {
        let options = read_back(ExportedIdentity::Present(VIDEO.to_owned()));
        let session = v1::Session { is_of_another: true, ..duplicate() };
        let conclusion = Conclusion::of(&session, &options);
        assert!(!conclusion.may_change_video);
        assert_eq!(conclusion.notice, None);
    }

    #[test]
    fn a_duplicate_that_has_become_private_is_announced() {
        let private = VideoOptions { private: true, ..VideoOptions::default() };
        assert!(Conclusion::of(&duplicate(), &private).notice.unwrap().contains("is now private"));

        let added = v1::Session { is_added: true, ..duplicate() };
        assert_eq!(Conclusion::of(&added, &private).notice, None);
    }

    #[test]
    fn an_unplayable_file_fails_unless_it_was_to_be_kept() {
        assert!(Conclusion::of(&unplayable(), &VideoOptions::default()).failure.is_some());

        let kept = Conclusion::of(
            &unplayable(),
            &VideoOptions { keep_unplayable: true, ..VideoOptions::default() },
        );
        assert!(kept.failure.is_none() && kept.warning.is_some());
    }

    #[test]
    fn a_rejected_file_always_fails() {
        let rejected = v1::Session { state: SessionState::Rejected.into(), ..duplicate() };
        let options = VideoOptions { keep_unplayable: true, ..VideoOptions::default() };
        assert!(Conclusion::of(&rejected, &options).failure.is_some());
    }

    #[test]
    fn sidecars_are_added_to_a_duplicate_that_lacks_them() {
        let sidecar = v1::Sidecar { data: b"WEBVTT".to_vec(), ..v1::Sidecar::default() };
        let sidecar_hashes = vec![Hash::of(b"WEBVTT").0.to_vec()];
        let with_it = v1::Session { sidecar_hashes, ..duplicate() };
        let picture = v1::Sidecar { artwork: "logo".to_owned(), ..sidecar.clone() };

        assert_eq!(SidecarPlan::of(&sidecar, &duplicate()), SidecarPlan::Add);
        assert_eq!(SidecarPlan::of(&sidecar, &with_it), SidecarPlan::Nothing);
        assert_eq!(SidecarPlan::of(&picture, &with_it), SidecarPlan::Describe);
    }

    #[test]
    fn a_sidecar_is_missing_only_once_its_video_is_ready() {
        let sidecar = v1::Sidecar::default();
        let processing = v1::Session { state: SessionState::Processing.into(), ..new_video() };
        assert_eq!(SidecarPlan::of(&sidecar, &new_video()), SidecarPlan::ReportMissing);
        assert_eq!(SidecarPlan::of(&sidecar, &processing), SidecarPlan::Nothing);
    }
}
