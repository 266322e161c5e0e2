//! Lists the segments of a video with the places of their chunks, by the metadata alone.

use std::collections::{BTreeSet, HashMap};

use vs_core::{
    error::{ErrorCode, Failure},
    hash::ChunkHash,
    id::NodeId,
    layout::Scheme,
    manifest::{ChunkRef, Part},
};
use vsd_base::boxed;
use vsd_core_cluster::repair::MisplacedReplicas;
use vsd_core_state::{
    access::caller::Caller,
    meta::{View, table::AssetRecord},
};

use super::{
    find::{asset_of, find_video},
    service::Library,
};

#[derive(Debug, Default)]
pub struct SegmentPage {
    pub items: Vec<PlacedSegment>,
    /// The token for the next page. Empty on the last page.
    pub next_page_token: String,
}

#[derive(Debug)]
pub struct PlacedSegment {
    pub track: String,
    pub number: u32,
    pub start_us: u64,
    pub duration_us: u64,
    pub tier: Option<String>,
    pub chunks: Vec<PlacedChunk>,
    pub parity: Vec<PlacedChunk>,
}

#[derive(Debug)]
pub struct PlacedChunk {
    pub chunk: ChunkRef,
    pub nodes: BTreeSet<NodeId>,
}

impl Library {
    /// The segments of one part of the manifest.
    #[boxed]
    pub async fn segments(
        &self,
        caller: &Caller,
        video: &str,
        page_token: &str,
    ) -> Result<SegmentPage, Failure> {
        let state = self.meta.read().await?;
        let view = state.view();
        let asset = asset_of(&view, &find_video(&view, caller, video)?)?;

        // A token names the version, since another one may be cut into other parts.
        let mut pages = asset
            .stored_tracks()
            .flat_map(|track| (0..track.parts.len()).map(move |no| (track, no)));
        let token_of = |name: &str, no| format!("{}.{no}.{name}", asset.version.0);
        let (track, no) = match pages
            .find(|(track, no)| page_token.is_empty() || page_token == token_of(&track.name, *no))
        {
            Some(page) => page,
            None if page_token.is_empty() => return Ok(SegmentPage::default()),
            None => {
                let what = "page not found, or the video has changed since the previous page";
                return Err(
                    Failure::new(ErrorCode::Invalid, what).hint("start again without page_token")
                );
            }
        };

        let part = view.verified_part(asset.id, asset.version, track, no)?;
        let part = part.ok_or_else(|| missing("a part of the manifest"))?;
        let places = self.places_of(&view, &asset, &part)?;
        Ok(SegmentPage {
            items: placed_segments(
                &part,
                asset.scheme,
                &places,
                view.tier_name(track.tier())?.as_deref(),
            ),
            next_page_token: pages
                .next()
                .map(|(track, no)| token_of(&track.name, no))
                .unwrap_or_default(),
        })
    }

    fn places_of(
        &self,
        view: &View<'_>,
        asset: &AssetRecord,
        part: &Part,
    ) -> Result<Places, Failure> {
        let layout = self.meta.layouts().get(view, asset.placement_epoch)?;
        let layout = layout.ok_or_else(|| missing("the layout of the video"))?;
        let all_misplaced = MisplacedReplicas::load(view, asset.id)?;

        let mut places = Places::new();
        for group in part.groups(asset.id, asset.scheme) {
            let misplaced = all_misplaced.of_group(&group);
            for (node, chunk) in group.replica_locations(&layout) {
                // The rows outlast the repair of their replicas for a moment.
                let row =
                    misplaced.iter().find(|row| row.chunk == chunk.hash && row.location == node);
                let holder = match row {
                    Some(row) if asset.has_misplaced_replicas() => row.handoff,
                    _ => Some(node),
                };
                places.entry(chunk.hash).or_default().extend(holder);
            }
        }
        Ok(places)
    }
}

type Places = HashMap<ChunkHash, BTreeSet<NodeId>>;

fn placed_segments(
    part: &Part,
    scheme: Scheme,
    places: &Places,
    tier: Option<&str>,
) -> Vec<PlacedSegment> {
    let placed = |chunk: &ChunkRef| PlacedChunk {
        chunk: *chunk,
        nodes: places.get(&chunk.hash).cloned().unwrap_or_default(),
    };

    let mut segments = Vec::new();
    let mut chunks_before = 0usize;
    for (number, segment) in (part.first_segment..).zip(&part.segments) {
        let chunks_after = chunks_before + segment.chunks.len();
        let begun_here =
            chunks_before.div_ceil(scheme.data_count())..chunks_after.div_ceil(scheme.data_count());
        let stripes = part.parity.get(begun_here).unwrap_or_default();
        chunks_before = chunks_after;

        segments.push(PlacedSegment {
            track: part.track.clone(),
            number,
            start_us: segment.start_us,
            duration_us: segment.duration_us,
            tier: tier.map(str::to_owned),
            chunks: segment.chunks.iter().map(placed).collect(),
            parity: stripes.iter().flat_map(|stripe| &stripe.chunks).map(placed).collect(),
        });
    }
    segments
}

fn missing(what: &str) -> Failure {
    Failure::new(ErrorCode::Internal, format!("{what} is missing")).hint("vsctl cluster verify")
}
