//! Adds tracks to a video, and removes them.

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    media::rendition::Rendition,
};
use vs_wire::v1;
use vsd_core::{
    encode::{
        ladder::missing_renditions,
        new_track::{add_sidecar, sidecar_track},
    },
    meta::{
        Command, View,
        table::{AssetRecord, IngestStatus, Response, Role},
    },
    stream::presentation::Presentation,
    upload::sidecar::Sidecar,
};

use super::services::{Services, asset_of, find_own_content};
use crate::{
    caller::audit,
    meta::{CommandOrigin, cluster_view::addrs_with_role},
    rpc::{internal_error, previous_response},
};

impl Services {
    pub(super) async fn track_add(
        &self,
        origin: CommandOrigin,
        request: v1::AddTrackRequest,
    ) -> Result<v1::AddTrackResponse, Failure> {
        let state = self.meta.read().await?;
        let asset = ready_asset(&state.view(), &request.video)?;
        if let Some(v1::Sidecar { data, language }) = request.sidecar {
            // also for a repeated call
            let sha256 = Hash::of(&data);
            if asset.tracks.iter().any(|track| track.sha256 == sha256) {
                return Ok(v1::AddTrackResponse::default());
            }
            let sidecar = Sidecar { data: data.into(), language };
            let name = sidecar_track(&asset, &sidecar)?.name;
            if asset.tracks.iter().any(|track| track.name == name) {
                let hint = format!("remove it first: `vsctl track rm {} {name}`", request.video);
                return Err(
                    Failure::new(ErrorCode::Conflict, format!("the video has a {name}")).hint(hint)
                );
            }
            check_not_encoding(&asset)?;
            if !request.dry_run {
                audit(format!("{} {name}", asset.id));
                Box::pin(add_sidecar(self.uploader.host(), asset.id, sidecar)).await?;
            }
            return Ok(v1::AddTrackResponse { tracks: vec![name], job: None });
        }
        let presentation = Presentation::load(&state.view(), &asset)
            .map_err(internal_error)?
            .ok_or_else(not_indexed)?;
        let tracks = missing_renditions(&presentation, Rendition::parse_list(&request.renditions)?);
        if tracks.is_empty() || request.dry_run {
            return Ok(v1::AddTrackResponse { tracks, job: None });
        }
        if addrs_with_role(&self.meta.cluster_state(), Role::Worker).is_empty() {
            let hint = "add it to node.roles of one node, and restart that node";
            return Err(Failure::new(ErrorCode::Conflict, "no node with the role `worker` is up")
                .hint(hint));
        }
        let command = Command::EncodeRequest {
            asset: asset.id,
            renditions: tracks.clone(),
            is_automatic: false,
        };
        let opened = self.meta.propose_for(origin, command).await?.into_result()?;
        Ok(v1::AddTrackResponse {
            tracks,
            job: if let Response::Job { id, .. } = opened { Some(id.0) } else { None },
        })
    }

    pub(super) async fn track_remove(
        &self,
        origin: CommandOrigin,
        request: v1::RemoveTrackRequest,
    ) -> Result<v1::RemoveTrackResponse, Failure> {
        let state = self.meta.read().await?;
        let previous = previous_response(&state.view(), origin)?;
        let answer = if let Some(previous) = previous {
            previous
        } else {
            let asset = ready_asset(&state.view(), &request.video)?;
            check_not_encoding(&asset)?;
            let command = Command::TrackRemove { asset: asset.id, track: request.track };
            if request.dry_run {
                self.meta.dry_run(command).await?
            } else {
                self.meta.propose_for(origin, command).await?
            }
        };
        answer.into_result()?;
        Ok(v1::RemoveTrackResponse {})
    }
}

fn ready_asset(view: &View<'_>, name: &str) -> Result<AssetRecord, Failure> {
    let video = find_own_content(view, name)?;
    let asset = Some(asset_of(view, &video)?)
        .filter(|asset| asset.status == IngestStatus::Ready && video.trashed.is_none());
    asset.ok_or_else(|| {
        Failure::new(ErrorCode::Conflict, "the video is not ready")
            .hint(format!("vsctl show {}", video.id))
    })
}

fn check_not_encoding(asset: &AssetRecord) -> Result<(), Failure> {
    let Some(job) = asset.pending.and_then(|pending| pending.lease?.job) else { return Ok(()) };
    Err(Failure::new(ErrorCode::Conflict, "a rendition of the video is being made").hint(format!(
        "wait for it with `vsctl job watch {job}`, or stop it with `vsctl job pause {job}`"
    )))
}

pub(crate) fn not_indexed() -> Failure {
    Failure::new(ErrorCode::Conflict, "the video is not indexed yet")
        .because(
            "videos of earlier releases are indexed in the background, once all nodes are upgraded",
        )
        .hint("see whether they are: `vsctl status`")
}
