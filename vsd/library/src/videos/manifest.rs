//! What a player needs to find the chunks of a video: its manifest, the parts that list the chunks,
//! and the index of the fragments.

use std::time::Duration;

use futures::future::BoxFuture;
use vs_client::read::video::ManifestSource;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, Ballot, Version},
    manifest::{POSTER_TRACK, TrackKind},
    media::index::PAGE_SEGMENTS,
};
use vs_wire::{
    scheme_to_wire,
    v1::{self, Consistency},
};
use vsd_base::boxed;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{AssetRecord, VideoRecord},
    },
};

use super::{
    describe::marks_to_wire,
    find::{asset_for, may_read_asset, may_read_track},
    service::Library,
    tracks::not_indexed,
    watching::{languages_in, skips_in},
};

impl Library {
    /// The tracks of a video, with the layouts and nodes that place their chunks.
    #[boxed]
    pub async fn manifest(
        &self,
        caller: &Caller,
        name: &str,
        consistency: Consistency,
    ) -> Result<v1::Manifest, Failure> {
        let (state, age_ms) = self.meta.read_with(consistency).await?;
        let record = self.find_by_any_name(&state, caller, name).await?;
        let mut manifest = self.manifest_of(&state.view(), caller, &record)?;
        self.take_progress_of_copies(caller, manifest.video.iter_mut().collect()).await?;
        Ok(v1::Manifest { age_ms, ..manifest })
    }

    /// Builds the manifest of a video that was found in `view`.
    pub(crate) fn manifest_of(
        &self,
        view: &View<'_>,
        caller: &Caller,
        record: &VideoRecord,
    ) -> Result<v1::Manifest, Failure> {
        self.manifest_with(view, caller, record, &asset_for(view, caller, record)?)
    }

    /// Builds the manifest of a video with the tracks of `asset`.
    pub(super) fn manifest_with(
        &self,
        view: &View<'_>,
        caller: &Caller,
        record: &VideoRecord,
        asset: &AssetRecord,
    ) -> Result<v1::Manifest, Failure> {
        let (video, _) =
            self.describe_fully(view, record, &self.describe_context(view, caller)?)?;
        let layouts = self.meta.layouts().for_reader(view, asset.placement_epoch)?;

        let tracks = asset
            .tracks
            .iter()
            .filter(|track| !matches!(track.kind, TrackKind::Poster | TrackKind::Hidden));
        let hidden = asset
            .tracks
            .iter()
            .filter(|track| track.kind == TrackKind::Hidden && !track.is_draft());
        let pictures = asset.tracks.iter().filter(|track| track.kind == TrackKind::Poster);
        let artwork = pictures.filter(|track| !track.is_picture(POSTER_TRACK));

        let tracks = Vec::from_iter(tracks);
        let (growing, tracks) =
            if asset.is_open_stream() { (tracks, Vec::new()) } else { (Vec::new(), tracks) };
        let mut last_parts = Vec::new();
        for track in &growing {
            let last = u32::try_from(track.parts.len().saturating_sub(1)).unwrap_or(0);
            last_parts.extend(view.part(
                asset.id,
                asset.version,
                track.ballot,
                &track.name,
                last,
            )?);
        }

        Ok(v1::Manifest {
            asset: asset.id.0,
            version: asset.version.0,
            scheme: Some(scheme_to_wire(asset.scheme)),
            since: asset.placement_epoch.0,
            tracks: tracks.into_iter().map(Into::into).collect(),
            growing: growing.into_iter().map(Into::into).collect(),
            last_parts,
            poster: asset.picture(POSTER_TRACK).map(Into::into),
            artwork: artwork.map(Into::into).collect(),
            hidden: hidden.map(Into::into).collect(),
            chapters: record.chapters(asset.chapters()).iter().map(Into::into).collect(),
            layouts: layouts.iter().map(|layout| v1::Layout::from(&**layout)).collect(),
            nodes: self.meta.node_infos(view)?,
            video: Some(video),
            age_ms: None,
            languages: languages_in(view, caller)?.map(Into::into),
            marks: marks_to_wire(record, asset),
            skips: skips_in(view, caller)?.map(Into::into),
        })
    }

    /// The bytes of one part of a track's list of chunks.
    #[boxed]
    pub async fn part(
        &self,
        caller: &Caller,
        request: &v1::GetPartRequest,
    ) -> Result<Vec<u8>, Failure> {
        // The reader checks the hash of a part, so any state that has one will do.
        if let Some(part) = part_in(&self.meta.local().view(), caller, request)? {
            return Ok(part);
        }

        part_in(&self.meta.read().await?.view(), caller, request)?.ok_or_else(|| {
            let what = format!("part {} of track {} not found", request.no, request.track);
            Failure::new(ErrorCode::NotFound, what)
        })
    }

    /// One page of the index that says where the fragments of a track begin.
    #[boxed]
    pub(crate) async fn fragments(
        &self,
        caller: &Caller,
        request: &v1::GetFragmentsRequest,
    ) -> Result<Vec<v1::Fragment>, Failure> {
        let no_page = || Failure {
            code: ErrorCode::NotFound,
            what: format!("index page {} of track {} not found", request.page, request.track),
            ..not_indexed()
        };

        let state = self.meta.read().await?;
        let view = state.view();
        let asset = AssetId(request.asset);
        if !may_read_asset(&view, caller, asset)? {
            return Err(no_page());
        }

        let head = view.head(asset)?.ok_or_else(no_page)?;
        let track = head.tracks.iter().find(|track| track.name == request.track);
        let page = view.index_page(asset, track.ok_or_else(no_page)?, request.page)?;
        let page = page.ok_or_else(no_page)?;

        let mut fragments = Vec::new();
        for (segment, of_segment) in (page.no * PAGE_SEGMENTS..).zip(&page.segments) {
            fragments.extend(of_segment.iter().map(|fragment| v1::Fragment {
                segment,
                offset: fragment.offset,
                time_us: fragment.time_us,
                start: fragment.start.as_str().to_owned(),
            }));
        }
        Ok(fragments)
    }

    fn as_node(&self) -> Caller {
        Caller::Node(self.meta.node())
    }
}

fn part_in(
    view: &View<'_>,
    caller: &Caller,
    request: &v1::GetPartRequest,
) -> Result<Option<Vec<u8>>, Failure> {
    let asset = AssetId(request.asset);
    if !may_read_track(view, caller, asset, &request.track)? {
        return Ok(None);
    }

    let version = Version(request.version);
    let ballot = Ballot(request.ballot);
    Ok(view.part(asset, version, ballot, &request.track, request.no)?)
}

/// Lets a reader on this node follow a video whose chunks move. It reads as the node, since all
/// callers share one reader, and each was allowed to see the video before it got that.
impl ManifestSource for Library {
    fn load_manifest(
        &self,
        request: v1::GetManifestRequest,
        _deadline: Duration,
    ) -> BoxFuture<'_, Result<v1::Manifest, Failure>> {
        Box::pin(async move {
            self.manifest(&self.as_node(), &request.video, request.consistency()).await
        })
    }

    fn load_part(
        &self,
        request: v1::GetPartRequest,
        _deadline: Duration,
    ) -> BoxFuture<'_, Result<Vec<u8>, Failure>> {
        Box::pin(async move { self.part(&self.as_node(), &request).await })
    }
}
