//! Adds tracks to a video, removes them, and has them made anew.

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    manifest::{POSTER_TRACK, Track, picture_role},
    media::{
        details::{TrackDetails, TrackFlag},
        picture::poster_codec,
        rendition::Rendition,
        screen_text::SCREEN_TEXT,
        transcript::Transcript,
    },
    text::sanitize,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::previous_response};
use vsd_core_media::{
    encode::{
        ladder::missing_renditions,
        new_track::{add_sidecar, sidecar_track},
    },
    packaging::presentation::Presentation,
    upload::{sidecar::Sidecar, warnings::single_copy_warning},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        Command, LibraryCommand, View,
        table::{
            AssetRecord, IngestStatus, Reason, Rejection, Response, Role,
            track_owners::{HiddenTracks, TrackOwners},
        },
    },
};
use vsd_meta::service::cluster_view::addrs_with_role;

use super::{
    find::{find_own_content, find_own_video},
    service::Library,
};
use crate::upload::sidecar::sidecar_from_wire;

impl Library {
    /// Adds a subtitle or a poster at once, or opens a job that makes renditions, a transcript or screen text.
    #[boxed]
    pub async fn add_track(
        &self,
        call: &Call,
        request: v1::AddTrackRequest,
    ) -> Result<v1::AddTrackResponse, Failure> {
        let state = self.meta.read().await?;
        let target = Target::find(&state.view(), &call.caller, &request.video)?;

        if !request.unhide.is_empty() {
            self.unhide(call, &target, &request.unhide, request.dry_run).await?;
            return Ok(v1::AddTrackResponse { tracks: vec![request.unhide], ..Default::default() });
        }

        let asset = &target.shown;
        if let Some(sent) = request.sidecar {
            let sidecar = sidecar_from_wire(sent);
            let tracks =
                self.add_sidecar(call, &target, sidecar, &request.video, request.dry_run).await?;

            let state = self.meta.local();
            let mut warnings = Vec::new();
            if !tracks.is_empty() && !request.dry_run {
                warnings.extend(single_copy_warning(&state.view(), asset)?);
            }
            return Ok(v1::AddTrackResponse { tracks, job: None, warnings });
        }

        let presentation = Presentation::load(&state.view(), asset)?.ok_or_else(not_indexed)?;
        let tracks = if Transcript::is_named(&request.renditions) {
            Vec::from_iter(self.missing_transcript(asset, &request.renditions)?)
        } else if request.renditions == SCREEN_TEXT {
            find_own_content(&state.view(), &call.caller, &request.video)?;
            Vec::from_iter(self.missing_screen_text(asset)?)
        } else {
            find_own_content(&state.view(), &call.caller, &request.video)?;
            // Those that have failed are tried again.
            let mut wanted = Rendition::parse_list(&request.renditions)?;
            let failed = asset.renditions.iter().filter(|(_, record)| record.failure.is_some());
            wanted.extend(
                failed
                    .filter_map(|(name, _)| Rendition::from_name(name))
                    .filter(|it| !it.is_quick()),
            );
            missing_renditions(&presentation, wanted)
        };
        if tracks.is_empty() || request.dry_run {
            return Ok(v1::AddTrackResponse { tracks, ..Default::default() });
        }

        self.check_worker()?;

        // Another video of the file may have the transcript already.
        if Transcript::is_named(&request.renditions) {
            let video = target.video;
            let own =
                LibraryCommand::TrackOwnerSet { video, track: tracks[0].clone(), is_owner: true };
            self.meta.change(&call.repeatable(), own, false).await?;
            if target.whole.track(&tracks[0]).is_some() {
                return Ok(v1::AddTrackResponse { tracks, ..Default::default() });
            }
        }

        let command = Command::EncodeRequest {
            asset: asset.id,
            renditions: tracks.clone(),
            is_automatic: false,
        };
        let opened = self.meta.propose_for(call, command).await?.into_result()?;
        Ok(v1::AddTrackResponse { tracks, job: job_id(&opened), ..Default::default() })
    }

    /// Returns the name of the new track, unless the video has this file already.
    async fn add_sidecar(
        &self,
        call: &Call,
        target: &Target,
        sidecar: Sidecar,
        video: &str,
        dry_run: bool,
    ) -> Result<Vec<String>, Failure> {
        let asset = &target.shown;
        // This also covers a repeated call. One picture may be both a poster and a season's poster.
        let sha256 = Hash::of(&sidecar.data);
        let picture = sidecar.picture_name();
        let is_same = |track: &&Track| {
            track.sha256 == sha256 && picture.is_none_or(|it| it == picture_role(&track.name))
        };
        if let Some(known) = asset.tracks.iter().find(is_same) {
            // An earlier release has stored it without the flags and the region in its name.
            if known.details.is_empty()
                && !sidecar.details.is_empty()
                && !sidecar.is_hidden()
                && !dry_run
            {
                check_no_worker_writes(asset)?;
                call.audit(format!("{} {}", asset.id, known.name));
                let describe = Command::TrackDescribe {
                    asset: asset.id,
                    track: known.name.clone(),
                    details: sidecar.details,
                };
                self.meta.propose_for(call, describe).await?.into_result()?;
            }
            return Ok(Vec::new());
        }

        if let Some(role) = picture
            && !sidecar.is_hidden()
            && let Some(old) = asset.picture(role)
            && !target.is_of_shared_file(&old.name)
        {
            return Err(already_has(old, video));
        }
        let name =
            sidecar_track(&self.meta.local().view(), &target.whole, Some(target.video), &sidecar)?
                .name;

        check_no_worker_writes(asset)?;
        if !dry_run {
            call.audit(format!("{} {name}", asset.id));
            Box::pin(add_sidecar(&*self.host, asset.id, Some(target.video), sidecar)).await?;
        }
        Ok(vec![name])
    }

    /// Lets viewers get a hidden track again.
    async fn unhide(
        &self,
        call: &Call,
        target: &Target,
        name: &str,
        dry_run: bool,
    ) -> Result<(), Failure> {
        let asset = &target.shown;
        let track = asset.track(name).ok_or_else(|| {
            Failure::from(Rejection::from(Reason::NoTrack { track: name.to_owned() }))
                .hint(format!("vsctl track ls {}", target.video.short()))
        })?;

        let mut details = track.details.clone();
        if !details.flags.remove(&TrackFlag::Hidden) {
            return Ok(());
        }
        if let Some(old) =
            asset.picture(picture_role(name)).filter(|old| target.owners.is_added(&old.name))
        {
            return Err(already_has(old, &target.video.to_string()));
        }
        check_no_worker_writes(asset)?;

        if !dry_run {
            call.audit(format!("{} {name} unhide", target.video));
        }
        let describe = Command::TrackDescribe { asset: asset.id, track: name.to_owned(), details };
        self.meta.change(call, describe, dry_run).await.map(drop)
    }

    /// Makes a picture the poster of a video, in place of the one that it has.
    #[boxed]
    pub async fn set_poster(
        &self,
        call: &Call,
        video: &str,
        picture: Bytes,
    ) -> Result<(), Failure> {
        let state = self.meta.read().await?;
        let Target { shown: asset, video: owner, .. } =
            Target::find(&state.view(), &call.caller, video)?;
        if poster_codec(&picture).is_none() {
            return Err(Failure::new(ErrorCode::Invalid, "the poster must be JPEG, PNG or WebP")
                .hint("send the raw image as the request body, not as a form"));
        }
        if is_cut_off(&picture) {
            return Err(Failure::new(ErrorCode::Invalid, "the poster is truncated")
                .hint("send the whole file"));
        }

        if asset.picture(POSTER_TRACK).is_some_and(|old| old.sha256 == Hash::of(&picture)) {
            return Ok(());
        }
        check_no_worker_writes(&asset)?;

        call.audit(format!("{} {POSTER_TRACK}", asset.id));
        let poster = Sidecar {
            data: picture,
            language: String::new(),
            details: TrackDetails::default(),
            artwork: None,
        };
        Box::pin(add_sidecar(&*self.host, asset.id, Some(owner), poster)).await
    }

    /// Opens a job that makes the tracks of a video anew from its original.
    #[boxed]
    pub(crate) async fn reprocess(
        &self,
        call: &Call,
        request: v1::VideoRef,
    ) -> Result<v1::ReprocessVideoResponse, Failure> {
        let state = self.meta.read().await?;
        let record = find_own_content(&state.view(), &call.caller, &request.video)?;
        let context = self.describe_context(&state.view(), &call.caller)?;
        let (video, asset) = self.describe(&state.view(), &record, &context)?;

        let refused = |why: &str| {
            let what = format!("cannot reprocess \"{}\"", sanitize(&video.title));
            Err(Failure::new(ErrorCode::Conflict, what).because(why))
        };
        if record.trashed.is_some() {
            return refused("it is in the trash");
        } else if video.stream().is_open() {
            return refused("it is a live stream, which has no original to rebuild tracks from");
        } else if !asset.is_finished() {
            return refused("it is still being processed");
        } else if asset.original().is_none() {
            return refused("it has no original to rebuild tracks from");
        } else if asset.damaged {
            return refused("some of its chunks are missing; upload its file again");
        }
        self.check_worker()?;

        let command = Command::ReprocessRequest { asset: asset.id, is_automatic: false };
        let job = if request.dry_run {
            self.meta.dry_run(command).await?.into_result().map(|_| None)?
        } else {
            call.audit(record.id.to_string());
            job_id(&self.meta.propose_for(call, command).await?.into_result()?)
        };
        Ok(v1::ReprocessVideoResponse { video: Some(video), job })
    }

    fn check_worker(&self) -> Result<(), Failure> {
        if addrs_with_role(&self.meta.cluster_state(), Role::Worker).is_empty() {
            return Err(Failure::new(ErrorCode::Conflict, "no node with the role `worker` is up")
                .hint("add it to node.roles of one node, and restart that node"));
        }
        Ok(())
    }

    /// Removes one track of a video, or hides it if the original is derived from it.
    #[boxed]
    pub async fn remove_track(
        &self,
        call: &Call,
        request: v1::RemoveTrackRequest,
    ) -> Result<v1::RemoveTrackResponse, Failure> {
        let state = self.meta.read().await?;
        let previous = previous_response(&state.view(), call)?;
        let mut hidden = false;
        let answer = if let Some(previous) = previous {
            previous
        } else {
            let target = Target::find(&state.view(), &call.caller, &request.video)?;
            check_no_worker_writes(&target.whole)?;
            hidden = target.whole.is_source(&request.track);
            let command = target.removal(&state.view(), &call.caller, request.track)?;
            if request.dry_run {
                self.meta.dry_run(command).await?
            } else {
                self.meta.propose_for(call, command).await?
            }
        };

        answer.into_result()?;
        Ok(v1::RemoveTrackResponse { hidden })
    }
}

fn job_id(response: &Response) -> Option<u64> {
    if let Response::Job { id, .. } = response { Some(id.0) } else { None }
}

/// A video whose tracks are to change.
struct Target {
    video: VideoId,
    /// Its asset with the tracks of all videos, and with only those of this one.
    whole: AssetRecord,
    shown: AssetRecord,
    owners: TrackOwners,
    is_shared: bool,
}

impl Target {
    fn find(view: &View<'_>, caller: &Caller, name: &str) -> Result<Self, Failure> {
        let video = find_own_video(view, caller, name)?;
        let whole = view
            .asset(video.asset)?
            .filter(|asset| asset.status == IngestStatus::Ready && video.trashed.is_none());
        let Some(whole) = whole else {
            return Err(Failure::new(ErrorCode::Conflict, "the video is not ready")
                .hint(format!("vsctl show {}", video.id)));
        };

        let owners = view.track_owners(&whole)?;
        Ok(Self {
            video: video.id,
            shown: owners.project(whole.clone(), video.id, HiddenTracks::Included),
            is_shared: view.videos_of(whole.id, 2)?.len() > 1,
            whole,
            owners,
        })
    }

    /// Whether a track was made from a file that other videos have too. Such a picture stays beside the video's own.
    fn is_of_shared_file(&self, track: &str) -> bool {
        self.is_shared && !self.owners.is_added(track)
    }

    /// Returns the command that removes a track. A picture may be named by its role.
    fn removal(&self, view: &View<'_>, caller: &Caller, name: String) -> Result<Command, Failure> {
        let track = match self.shown.track(&name).or(self.shown.picture(&name)) {
            Some(track) => track.name.clone(),
            None if self.whole.track(&name).is_some() => {
                return Err(Rejection::from(Reason::NoTrack { track: name }).into());
            }
            None => name,
        };

        if !self.owners.is_added(&track) {
            find_own_content(view, caller, &self.video.to_string())?;
        } else if !self.owners.is_only_own(self.video, &track) {
            let video = self.video;
            return Ok(LibraryCommand::TrackOwnerSet { video, track, is_owner: false }.into());
        }
        Ok(Command::TrackRemove { asset: self.whole.id, track })
    }
}

fn already_has(picture: &Track, video: &str) -> Failure {
    let role = picture_role(&picture.name);
    Failure::new(ErrorCode::Conflict, format!("the video already has a {role}"))
        .because("it can have only one, so the old one has to be removed first")
        .hint(format!("remove it first: `vsctl track rm {video} {role}`"))
}

fn check_no_worker_writes(asset: &AssetRecord) -> Result<(), Failure> {
    let Some(job) = asset.pending.and_then(|pending| pending.lease?.job) else { return Ok(()) };
    Err(Failure::new(ErrorCode::Conflict, "a worker is processing the video").hint(format!(
        "wait for it with `vsctl job watch {job}`, or stop it with `vsctl job pause {job}`"
    )))
}

/// The error for a video of an earlier release that has no index yet.
pub(crate) fn not_indexed() -> Failure {
    Failure::new(ErrorCode::Conflict, "the video is not indexed yet")
        .because("videos from earlier releases are indexed in the background")
        .hint("check the upgrade with `vsctl status`")
}

/// Whether a picture lacks the end that its format has.
fn is_cut_off(picture: &[u8]) -> bool {
    let lacks = |end: &[u8]| picture.windows(end.len()).rev().all(|bytes| bytes != end);
    match *picture {
        [b'R', b'I', b'F', b'F', a, b, c, d, ref rest @ ..] => {
            rest.len() < u32::from_le_bytes([a, b, c, d]) as usize
        }
        [0x89, b'P', b'N', b'G', ..] => lacks(b"IEND"),
        _ => lacks(b"\xff\xd9"),
    }
}
