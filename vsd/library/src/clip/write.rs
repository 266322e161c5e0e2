//! Writes the file of a clip into an upload, and waits until it is a video.

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    manifest::{Track, TrackKind},
    unit::human_bytes,
};
use vs_wire::v1::{self, SessionState};
use vsd_base::{boxed, call::Call};
use vsd_core_state::{access::caller::Caller, meta::Command};

use super::{
    details::ClipUpload,
    file::{ClipFile, unreadable_original},
    service::{ClipSource, Clipper, FrameSource},
};
use crate::videos::{find::asset_of, media::ByteStream};

impl Clipper {
    /// Returns the new video. What it could not take over is added to `warnings`.
    #[boxed]
    pub(super) async fn write(
        &self,
        call: &Call,
        uncut: &ClipSource,
        ClipUpload { request, sidecars }: ClipUpload,
        warnings: &mut Vec<String>,
    ) -> Result<VideoId, Failure> {
        // A video that cannot be read fails here, before anything is begun.
        let ClipFile { size, bytes: file, audio } = match &uncut.frames {
            FrameSource::Stored { plan, origin } => {
                ClipFile::of_stored(&uncut.media, plan, origin, &request.upload).await?
            }
            FrameSource::Original { cut, audio } => {
                let original = uncut.asset.original().ok_or_else(unreadable_original)?;
                ClipFile::of_original(&uncut.media, original, cut, audio).await?
            }
        };

        let request = v1::BeginRequest { size, ..request };
        let video = self.upload(&self.as_node(call), request, file, sidecars).await?;
        if let Err(why) = self.describe_audio(video, &audio).await {
            warnings.push(format!("cannot copy the titles and flags of its audio tracks: {why}"));
        }
        Ok(video)
    }

    /// Returns a call for an upload that belongs to the owner of a video, whom an editor could not name.
    pub(super) fn as_node(&self, call: &Call) -> Call {
        let mut as_node = call.repeatable();
        as_node.caller = Caller::Node(self.uploader.node());
        as_node
    }

    /// Uploads a file that this node has made, and waits until it is stored.
    #[boxed]
    pub(super) async fn upload(
        &self,
        as_node: &Call,
        request: v1::BeginRequest,
        file: ByteStream,
        sidecars: Vec<v1::Sidecar>,
    ) -> Result<VideoId, Failure> {
        let size = request.size;
        let begun = self.uploader.begin_handle(as_node, request).await;
        let mut upload = begun.map_err(|failure| match failure.code {
            ErrorCode::NoSpace => {
                failure.because(format!("this requires {} for a new file", human_bytes(size)))
            }
            _ => failure,
        })?;

        let sent = async {
            upload.append(file).await?;
            upload.finish(size, sidecars).await
        };
        if let Err(failure) = sent.await {
            // Otherwise it expires.
            let _ = upload.abort().await;
            return Err(failure);
        }
        self.until_ready(&as_node.caller, &upload.session.upload).await
    }

    async fn until_ready(&self, caller: &Caller, upload: &str) -> Result<VideoId, Failure> {
        let mut session = v1::Session::default();
        let mut changes = self.uploader.watch_upload(caller, upload).await?;
        while let Some(changed) = changes.recv().await {
            session = changed?;
        }

        match session.video.parse() {
            Ok(video) if session.state() == SessionState::Ready => Ok(video),
            _ => Err(session.failure.map(vs_wire::failure_from_wire).unwrap_or_else(|| {
                Failure::new(
                    ErrorCode::Conflict,
                    "the clip was not finished; the video is unchanged",
                )
                .because("its upload was cancelled, or the node is shutting down")
                .hint("check its status with `vsctl session ls --all`")
            })),
        }
    }

    /// Gives the audio tracks of a clip the details of their sources, for which MP4 has no place.
    async fn describe_audio(&self, clip: VideoId, sources: &[Track]) -> Result<(), Failure> {
        let meta = self.uploader.meta();
        let state = meta.read().await?;
        let Some(video) = state.view().video(clip)? else { return Ok(()) };
        let asset = asset_of(&state.view(), &video)?;

        let is_audio = |track: &&Track| track.kind == TrackKind::Audio;
        let sources = sources.iter().map(|source| source.details.clone());
        let pairs = Vec::from_iter(asset.tracks.iter().filter(is_audio).zip(sources));
        for (track, details) in
            pairs.into_iter().filter(|(track, details)| track.details != *details)
        {
            let describe =
                Command::TrackDescribe { asset: asset.id, track: track.name.clone(), details };
            meta.change_as_node(describe).await?;
        }
        Ok(())
    }
}
