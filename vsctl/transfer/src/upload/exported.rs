//! Uploads a video of an export, with all that its JSON file says.
//!
//! Invariants:
//! - A video that had viewers is private from its first moment.
//! - A video that the library had before is not changed.

use std::path::Path;

use serde_json::json;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX},
};
use vs_export::video::ExportedVideo;
use vs_library::{folder::FOLDER_TAG, naming::VideoFacts};
use vs_wire::v1;
use vsctl_base::{
    calls::{find_video, identity},
    context::Context,
};

use super::{
    fill_in::mark_as_watched,
    options::{OnDuplicate, VideoOptions},
    plan::SidecarPlan,
    purpose::{ExportedIdentity, Purpose, SavedFile},
    transfer::{TransferOptions, UploadOutcome},
};

/// One such upload.
pub(super) struct ExportedUpload {
    video: ExportedVideo,
    /// The uploader's account. `None` if the library has no accounts.
    account: Option<String>,
    /// Whether the uploader may choose ids, owners and dates.
    is_operator: bool,
    /// The sidecars that go with the last bytes of the file, if any are sent.
    sent_sidecars: Vec<v1::Sidecar>,
    /// The sidecars that do not fit into the upload.
    later_sidecars: Vec<v1::Sidecar>,
    /// Whether a subtitle or a picture could not be read, or was refused.
    has_lost_sidecar: bool,
}

impl ExportedUpload {
    /// Returns the options for a file, if it is of an export.
    pub(super) async fn prepare(
        path: &Path,
        given: &TransferOptions,
        outcome: &mut UploadOutcome,
        context: &Context,
    ) -> Result<Option<(Self, TransferOptions)>, Failure> {
        let Some(mut video) = ExportedVideo::beside(path)? else { return Ok(None) };
        if given.options.private {
            video.viewers = Some(Vec::new());
            video.own_viewers = Some(Vec::new());
            video.owner.clear();
        }

        let token = identity(context).await?.token;
        // A mark that has never hidden anything is stored, and holds once there are accounts.
        // The files of a video are hidden by whatever hides that.
        let follows_videos = video.pack().is_some_and(|pack| !pack.videos.is_empty());
        let was_hidden = video.viewers.is_some()
            && !video.had_no_accounts
            && !given.options.private
            && !follows_videos;
        if token.is_none() && was_hidden {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "this video is private, and the library has no accounts",
            )
            .hint("run `vsctl cluster secure` first; `--continue-on-error` skips this video"));
        }
        let is_operator = token.as_ref().is_none_or(|token| {
            token.scopes.iter().any(|scope| matches!(scope.as_str(), "operate" | "admin"))
        });
        let present = find_video(&video.id.to_string(), true, context).await?;
        if present.as_ref().is_some_and(|present| {
            video.sha256.parse::<Hash>().is_ok_and(|exported| present.sha256 != exported.0)
        }) {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "the library already has this video, with a different file or without an original",
            )
            .hint("`--continue-on-error` uploads the other videos"));
        }

        let mut upload = Self {
            video,
            account: token.map(|token| token.account),
            is_operator,
            sent_sidecars: Vec::new(),
            later_sidecars: Vec::new(),
            has_lost_sidecar: false,
        };
        let identity = upload.identity(present, given.options.on_duplicate);

        // A video that is present gets no sidecars, unless its bytes have to be replaced.
        let sidecars = upload.read_sidecars(path, outcome);
        if matches!(identity, ExportedIdentity::Present(_)) {
            outcome.sidecars.clear();
        }

        upload.sent_sidecars.clone_from(&sidecars);
        let options = upload.options(&given.options, identity, sidecars)?;
        Ok(Some((upload, TransferOptions { options, ..given.clone() })))
    }

    /// Decides what becomes of the exported id, given the video that has this id in the library.
    fn identity(
        &self,
        present: Option<v1::VideoDetail>,
        on_duplicate: OnDuplicate,
    ) -> ExportedIdentity {
        let id = self.video.id.to_string();
        let Some(present) = present else {
            return if self.is_operator {
                ExportedIdentity::Kept(id)
            } else {
                ExportedIdentity::Replaced
            };
        };

        let is_whole = present.redundancy.is_some_and(|chunks| chunks.missing == 0);
        if !is_whole || matches!(on_duplicate, OnDuplicate::New | OnDuplicate::Error) {
            return ExportedIdentity::Replaced;
        }
        ExportedIdentity::Present(id)
    }

    /// Adds what the upload itself has not carried.
    pub(super) async fn finish(
        mut self,
        outcome: &mut UploadOutcome,
        context: &Context,
    ) -> Result<(), Failure> {
        let Some(id) = outcome.video_id() else { return Ok(()) };
        outcome.failure.take_if(|failure| {
            self.video.is_unplayable && failure.code == ErrorCode::MediaRejected
        });

        let is_new = outcome
            .session
            .as_ref()
            .is_some_and(|session| !session.deduplicated || session.is_added);
        let Some(stored) = find_video(&id, false, context).await?.and_then(|detail| detail.video)
        else {
            return Ok(());
        };

        // An interrupted run has left out the viewers that the library did not have. Finishing it adds none.
        if !is_new
            && stored.private
            && self.video.viewers.as_ref().is_some_and(|all| *all != stored.viewers)
        {
            self.video.viewers = Some(stored.viewers.clone());
            self.video.own_viewers = Some(stored.viewers.clone());
        }
        if !self.is_unfinished(&stored, is_new) {
            let is_other_video = id != self.video.id.to_string();
            if self.video.is_duplicate && !self.is_operator && !is_new && is_other_video {
                outcome
                    .warnings
                    .push("restoring a duplicate video requires the operator role".to_owned());
            }
            return Ok(());
        }

        // A second video of a known file is listed by its hash alone, and so has none of its sidecars yet.
        let is_missing = |sidecar: &&v1::Sidecar| {
            outcome
                .session
                .as_ref()
                .is_some_and(|it| SidecarPlan::of(sidecar, it) == SidecarPlan::Add)
        };
        let unsent = Vec::from_iter(self.sent_sidecars.iter().filter(is_missing));
        for sidecar in unsent.into_iter().chain(&self.later_sidecars) {
            let request = v1::AddTrackRequest {
                video: id.clone(),
                sidecar: Some(sidecar.clone()),
                ..Default::default()
            };
            match context.mutate(request, rpc!(meta.add_track)).await {
                Err(failure) if failure.code.is_retryable() => return Err(failure),
                Err(why) => {
                    self.has_lost_sidecar = true;
                    outcome.warnings.push(format!("a track was not stored: {why}"));
                }
                Ok(_) => {}
            }
        }
        if self.video.is_watched {
            mark_as_watched(&id, context).await?;
        }

        let missing = if self.is_operator {
            self.restore_details(id, context).await?
        } else {
            self.set_viewers(id, context).await?
        };
        if !missing.is_empty() {
            let effect = if self.video.viewers.is_some() {
                ", so it is more private than it was"
            } else {
                ""
            };
            outcome.warnings.push(format!(
                "this library has no account or group {}{effect}",
                missing.join(", ")
            ));
        }

        self.check_whole(outcome)
    }

    /// Fails if the library has not got just what was exported.
    fn check_whole(&self, outcome: &UploadOutcome) -> Result<(), Failure> {
        let (what, remedy) =
            if outcome.sha256.as_ref().is_some_and(|sent| *sent != self.video.sha256) {
                (
                    "the file was stored, but has changed since the export",
                    "run `sha256sum -c SHA256SUMS` in the export to list all changed files",
                )
            } else if self.has_lost_sidecar {
                (
                    "the video was stored, but not all of its subtitles and pictures",
                    "add them with `vsctl track add`",
                )
            } else {
                return Ok(());
            };
        Err(Failure::new(ErrorCode::LocalFile, what)
            .hint(format!("{remedy}; `--continue-on-error` uploads the other videos")))
    }

    /// Whether a video is just as the upload of this file makes it, now or in a run that was interrupted.
    fn is_unfinished(&self, stored: &v1::Video, is_new: bool) -> bool {
        let is_untouched = stored.revision == 1
            && stored.created_at_ms != self.video.created_at_ms
            && stored.owner == self.account.as_deref().unwrap_or_default();
        let has_same_viewers =
            stored.private.then_some(&stored.viewers) == self.video.viewers.as_ref();
        let has_same_id = stored.id == self.video.id.to_string();

        // A new video that the library has made private stays so.
        let own_viewers = stored.settings.as_ref().and_then(|settings| settings.viewers.as_ref());
        let was_confined = own_viewers.is_some() && self.video.viewers.is_none();
        is_untouched && !was_confined && (is_new || (has_same_id && has_same_viewers))
    }

    fn options(
        &self,
        given: &VideoOptions,
        identity: ExportedIdentity,
        sidecars: Vec<v1::Sidecar>,
    ) -> Result<VideoOptions, Failure> {
        let video = &self.video;
        let keeps_id = matches!(identity, ExportedIdentity::Kept(_));
        let viewers = if self.is_operator { video.viewers.clone() } else { None };
        let more_facts_json = if video.facts.more.is_empty() {
            String::new()
        } else {
            json!(video.facts.more).to_string()
        };

        let mut tags = video.tags.clone();
        let folder = given.base_folder.join(&tags.remove(FOLDER_TAG).unwrap_or_default());
        if !folder.is_top() {
            tags.insert(FOLDER_TAG.to_owned(), folder.to_string());
        }
        tags.extend(given.tags.iter().map(|tag| (tag.key.clone(), tag.value.clone())));

        let mut facts = VideoFacts { kept: given.facts.kept.clone(), ..VideoFacts::default() }
            .or(video.facts.known.clone());
        facts.kept.iter_mut().for_each(|kept| kept.move_under(&given.base_folder));

        let options = VideoOptions {
            title: given
                .title
                .clone()
                .or_else(|| video.stored_title.clone())
                .or_else(|| Some(video.title.clone())),
            description: if given.description.is_empty() {
                &video.description
            } else {
                &given.description
            }
            .clone(),
            tags: tags.into_iter().map(|(key, value)| v1::Tag { key, value }).collect(),
            facts,
            private: video.viewers.is_some(),
            keep_unplayable: video.is_unplayable,
            on_duplicate: match given.on_duplicate {
                OnDuplicate::New | OnDuplicate::Error => given.on_duplicate,
                // Only its id lets a second run know that a duplicate was added.
                _ if video.is_duplicate && keeps_id => OnDuplicate::New,
                _ => OnDuplicate::Leave,
            },
            purpose: Purpose::ReadBack {
                file: SavedFile {
                    name: video.file_name.clone(),
                    modified_ms: 0,
                    sidecars,
                    more_facts_json,
                },
                identity,
                viewers: viewers.unwrap_or_default(),
            },
            ..given.clone()
        };
        options.check().map(|()| options)
    }

    /// Returns as many sidecars as one upload takes, and keeps the others for later.
    fn read_sidecars(
        &mut self,
        video_file: &Path,
        outcome: &mut UploadOutcome,
    ) -> Vec<v1::Sidecar> {
        let mut sent = Vec::new();
        let mut bytes = 0;
        for exported in &self.video.sidecars {
            let path = video_file.with_file_name(&exported.file);
            match exported.read(video_file) {
                Ok(sidecar) => {
                    bytes += sidecar.data.len();
                    let fits = sent.len() < SIDECARS_MAX && bytes <= SIDECAR_BYTES_MAX;
                    if fits {
                        sent.push(sidecar);
                    } else {
                        self.later_sidecars.push(sidecar);
                    }
                    outcome.sidecars.push(path);
                }
                Err(why) => {
                    self.has_lost_sidecar = true;
                    outcome.warnings.push(format!("{} was not stored: {why}", path.display()));
                }
            }
        }
        sent
    }

    /// Sets the owner, the dates and the viewers as a restore does. Returns the names that the library does not have.
    async fn restore_details(&self, id: String, context: &Context) -> Result<Vec<String>, Failure> {
        let video = &self.video;
        let owner = match &self.account {
            Some(uploader) if video.owner.is_empty() => uploader.clone(),
            Some(_) => video.owner.clone(),
            None => String::new(),
        };
        let viewers = video.viewers.clone().unwrap_or_default();
        let own = v1::VideoSettings {
            viewers: video.own_viewers.clone().map(|names| v1::Viewers { names }),
            ..Default::default()
        };

        let request = v1::RestoreVideoDetailsRequest {
            video: id,
            created_at_ms: video.created_at_ms,
            file_modified_ms: video.file_modified_ms,
            views: video.views,
            restored_accounts: viewers
                .iter()
                .chain(video.own_viewers.iter().flatten())
                .chain([&owner])
                .cloned()
                .collect(),
            settings: (video.own_viewers != video.viewers).then_some(own),
            private: video.viewers.is_some(),
            owner,
            viewers,
            ..Default::default()
        };
        Ok(context.query(request, rpc!(backup.restore_video_details)).await?.missing_accounts)
    }

    /// Opens a private video to those of its viewers that the library has, and returns the others.
    async fn set_viewers(&self, video: String, context: &Context) -> Result<Vec<String>, Failure> {
        let mut request = v1::SetViewersRequest { video, private: true, ..Default::default() };
        let mut missing = Vec::new();
        for name in self.video.viewers.iter().flatten() {
            let trial = v1::SetViewersRequest {
                viewers: vec![name.clone()],
                dry_run: true,
                ..request.clone()
            };
            match context.query(trial, rpc!(access.set_viewers)).await {
                Ok(_) => request.viewers.push(name.clone()),
                Err(failure) if failure.code == ErrorCode::NotFound => missing.push(name.clone()),
                Err(failure) => return Err(failure),
            }
        }

        if !request.viewers.is_empty() {
            context.mutate(request, rpc!(access.set_viewers)).await?;
        }
        Ok(missing)
    }
}
