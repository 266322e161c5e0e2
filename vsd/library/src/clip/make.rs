//! The steps of a clip, from its plan to its place in the library.

use std::sync::{Arc, atomic::Ordering::Relaxed};

use tokio::task::block_in_place;
use vs_client::span::Span;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    media::kept_range::KeptRange,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_media::{clip::origin::Origin, codec::camera::Camera, upload::track_plan::MediaPlan};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        ChatCommand, Command,
        table::{IngestStatus, Reason, Rejection},
    },
};

use super::{
    companions::notices_of_trim,
    details::ClipUpload,
    frames::Footage,
    service::{CLIPS_MAX, ClipSource, Clipper},
};
use crate::{
    ages::update_ages_for_new,
    upload::begin::upload_id,
    videos::{find::find_own_video, media::Media},
};

impl Clipper {
    /// Returns when the clip is ready. It goes on if the caller leaves before that.
    #[boxed]
    pub async fn make_clip(
        self: Arc<Self>,
        call: &Call,
        request: v1::MakeClipRequest,
    ) -> Result<v1::Clip, Failure> {
        if request.dry_run {
            let uncut = self.plan(&call.caller, &request).await?;
            let video = self.describe(&call.caller, uncut.video.id).await?;
            return Ok(v1::Clip { video, ..outline(&uncut, &request) });
        }

        // A request that comes twice must not trim what it has just trimmed.
        let upload = upload_id(&request.upload)?;
        let is_known = self.uploader.meta().read().await?.view().upload(upload)?.is_some();
        let of_upload = if is_known { None } else { self.running_uploads.count(upload) };
        let Some(of_upload) = of_upload else {
            return Err(Failure::new(ErrorCode::Conflict, "this clip was already started")
                .because("it may finish soon, unless its node has stopped")
                .because(
                    "an interrupted trim leaves the video unchanged, but may leave a separate clip",
                )
                .hint("check the video and the newest videos before you retry"));
        };
        let of_node = self.running.count(()).ok_or_else(|| {
            Failure::new(ErrorCode::Busy, format!("this node is already writing {CLIPS_MAX} clips"))
        })?;

        let uncut = self.plan(&call.caller, &request).await?;
        if request.replace && !uncut.losses.is_empty() && !request.accept_loss {
            return Err(loss_not_accepted(&uncut.losses));
        }
        call.audit(uncut.video.id.to_string());

        let call = call.clone();
        let cutting = async move {
            let clip = self.cut(&call, &uncut, &request).await;
            drop((of_upload, of_node));
            clip
        };
        let ended = tokio::spawn(Span::current().around(cutting)).await;
        ended.map_err(|error| Failure::new(ErrorCode::Internal, error.to_string()))?
    }

    async fn plan(
        &self,
        caller: &Caller,
        request: &v1::MakeClipRequest,
    ) -> Result<ClipSource, Failure> {
        let state = self.uploader.meta().read().await?;
        let video = find_own_video(&state.view(), caller, &request.video)?;
        if video.trashed.is_some() {
            return Err(Rejection::from(Reason::VideoTrashed).into());
        }
        if request.if_revision != 0 && request.if_revision != video.revision {
            let expected = request.if_revision;
            return Err(Rejection::from(Reason::OtherRevision {
                revision: video.revision,
                expected,
            })
            .into());
        }
        if request.replace && !request.title.is_empty() {
            let what = "cannot change the title while trimming a video";
            return Err(Failure::new(ErrorCode::Invalid, what).hint("rename it afterwards"));
        }

        let found = self.library.local().find_playable(caller, &video.id.to_string())?;
        if found.asset.status != IngestStatus::Ready {
            let why = if found.is_open_stream()? {
                "its stream has not ended"
            } else {
                "it is not ready"
            };
            return Err(Failure::new(ErrorCode::Conflict, "the video cannot be cut").because(why));
        }

        let found = if request.replace { found.with_hidden_tracks()? } else { found };
        let media = block_in_place(|| Media::open(&self.library, &self.reader, &found))?;

        // In a tag, a guess would pass for a fact.
        let date = self.library.date_of(&found.video, &found.asset).filter(|date| !date.is_guess());
        let probed = match self.probe_original(&found.asset).await {
            // Without the probe, nobody can say what a trim would lose.
            Err(failure) if request.replace => return Err(failure),
            probed => probed,
        };
        let (camera, origin_notice) = camera_for(&probed, request.replace);

        let mut notices = Vec::from_iter(origin_notice);
        let mut notes = Vec::new();
        if request.replace {
            notices.extend(notices_of_trim(&state.view(), video.id)?);
            if matches!(probed, Ok(Some(_))) {
                notes = self.open_original(&found.asset).await?.read_notes().await?;
            }
        }

        let footage = Footage {
            asset: &found.asset,
            media: &media,
            probed: probed.as_ref().ok().and_then(Option::as_ref),
            origin: Origin { date, camera, notes }.tags(),
        };
        let (frames, losses) = self.choose_frames(footage, request).await?;
        Ok(ClipSource { video: found.video, asset: found.asset, media, frames, losses, notices })
    }

    #[boxed]
    async fn cut(
        &self,
        call: &Call,
        uncut: &ClipSource,
        request: &v1::MakeClipRequest,
    ) -> Result<v1::Clip, Failure> {
        let mut clip = outline(uncut, request);
        if request.replace {
            self.set_subtitle_files_apart(call, &uncut.video).await?;
        }
        let upload = ClipUpload::of(self, uncut, request).await?;
        let new = self.write(call, uncut, upload, &mut clip.warnings).await?;
        self.clips_made.fetch_add(1, Relaxed);

        let kept = uncut.frames.kept();
        let result = if request.replace {
            clip.uncut = self.take_place_of(call, uncut, new).await?.to_string();
            clip.warnings.extend(self.notice_of_hidden_tracks(uncut.video.id)?);
            clip.warnings.extend(self.notice_of_screen_text(uncut.video.id, &uncut.asset)?);
            uncut.video.id
        } else {
            update_ages_for_new(self.uploader.meta(), new).await;
            let copied = self.copy_messages(uncut, new, kept).await;
            clip.warnings
                .extend(copied.err().map(|why| format!("messages were not copied: {why}")));
            new
        };
        Ok(v1::Clip { video: self.describe(&call.caller, result).await?, ..clip })
    }

    async fn copy_messages(
        &self,
        uncut: &ClipSource,
        clip: VideoId,
        kept: KeptRange,
    ) -> Result<(), Failure> {
        let meta = self.uploader.meta();
        let now = meta.read().await?.view().video(uncut.video.id)?;
        if now.is_none_or(|video| video.asset != uncut.asset.id) {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "the uncut video was modified concurrently",
            ));
        }

        let command = ChatCommand::CopyFrom { uncut: uncut.video.id, kept };
        meta.change_as_node(Command::Chat { video: clip, command }).await.map(drop)
    }
}

/// Returns what a clip's file is to say of its camera, and what the user should know of that. A trimmed file becomes
/// the only copy, and so keeps its place. A new clip is mostly made to be passed on.
fn camera_for(
    probed: &Result<Option<MediaPlan>, Failure>,
    replaces: bool,
) -> (Camera, Option<String>) {
    let camera = match probed {
        Ok(plan) => plan.as_ref().map(|plan| plan.camera.clone()).unwrap_or_default(),
        Err(why) => {
            let notice = format!("its file has no camera or location metadata: {why}");
            return (Camera::default(), Some(notice));
        }
    };

    match camera.place {
        None => (camera, None),
        Some(_) if replaces => (camera, Some("its file keeps the recording location".to_owned())),
        Some(_) => (
            Camera { place: None, ..camera },
            Some("its file omits the recording location".to_owned()),
        ),
    }
}

/// The refusal of a trim that would put something lesser in the place of the original.
fn loss_not_accepted(losses: &[String]) -> Failure {
    let what = "the trimmed video would lose a part of the original; nothing was changed";
    Failure { why: losses.to_vec(), ..Failure::new(ErrorCode::NotConfirmed, what) }
        .hint("make a new video instead, or confirm the loss with `accept_loss`")
}

/// All that is known of a clip before it is made.
fn outline(uncut: &ClipSource, request: &v1::MakeClipRequest) -> v1::Clip {
    let kept = uncut.frames.kept();
    v1::Clip {
        start_ms: kept.start_ms(),
        end_ms: kept.end_ms(),
        start_moved_ms: kept.start_ms().saturating_sub(request.from_ms),
        warnings: uncut.losses.iter().chain(&uncut.notices).cloned().collect(),
        losses: uncut.losses.clone(),
        ..v1::Clip::default()
    }
}
