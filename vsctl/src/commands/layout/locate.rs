//! `vsctl layout locate`: which nodes should have each chunk of a video, and which have it.

use std::collections::{BTreeMap, HashMap, HashSet};

use clap::Args;
use clap_complete::ArgValueCompleter;
use futures::future::join_all;
use vs_client::{read::video::VideoManifest, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    group::ChunkGroup,
    hash::Hash,
    id::{AssetId, NodeId},
    layout::Layout,
    limit::PAGE_ITEMS_MAX,
    manifest::{MisplacedReplica, Part, Track},
    text::sanitize,
    unit::millis,
};
use vs_json::video::STATUSES;
use vs_wire::{ChunkCheckResult, v1};
use vsctl_terminal::{app::App, output};

use crate::{
    commands::{chunk, node::find::NodeConnection},
    completion,
    tables::layout::{CHUNK_LOCATIONS, ChunkLocation, ChunkLocationRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl layout locate @last --track v0 --segment 3
  vsctl layout locate 2c26b46b68ff --check

Eight hex digits are looked up as a chunk hash first, then as a video id.
With --check, exits 9 if a node is unreachable.";

/// Chunks to check with one call.
const CHECK_HASHES: usize = 4_000;

/// Show which nodes should hold each chunk of a video
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct LocateArgs {
    /// A video, or a chunk hash prefix of at least 8 digits
    #[arg(value_name = "VIDEO|HASH", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) what: String,
    /// Only chunks of this track
    #[arg(long, value_name = "NAME")]
    track: Option<String>,
    /// Only chunks of this segment, counted from 0
    #[arg(long, value_name = "N")]
    segment: Option<u32>,
    /// Check which chunks each node has
    #[arg(long)]
    check: bool,
}

/// Runs `vsctl layout locate`.
pub(crate) async fn run(args: &LocateArgs, app: &App) -> anyhow::Result<Exit> {
    CHUNK_LOCATIONS.check(&app.style)?;

    let (manifest, hashes) = resolve_target(&args.what, app).await?;
    app.print_staleness(manifest.age.map(millis));
    let mut chunks = locate_chunks(&manifest, args, app).await?;
    chunks.retain(|chunk| hashes.as_ref().is_none_or(|hashes| hashes.contains(&chunk.hash)));
    let exit = if args.check { check(manifest.asset, &mut chunks, app).await? } else { Exit::Ok };

    let rows: Vec<_> = chunks.iter().map(ChunkLocationRow::new).collect();
    output::list(&app.style, &CHUNK_LOCATIONS, &rows, None)?;

    let misplaced = chunks.iter().filter(|chunk| !is_on_expected_nodes(chunk)).count();
    if args.check {
        app.ui.message(&format!(
            "{} of {} chunks are on the expected nodes",
            chunks.len() - misplaced,
            chunks.len()
        ));
    }
    Ok(if args.check && exit == Exit::Ok && misplaced > 0 { Exit::Failed } else { exit })
}

/// Whether every assigned node, or the one that has the replica instead, has the chunk.
fn is_on_expected_nodes(chunk: &ChunkLocation) -> bool {
    let holds =
        |node: &NodeId| chunk.found_on.iter().flatten().any(|holder| *holder == (*node, STORED));
    let is_held = |assigned: &NodeId| {
        let handoff = chunk.handoffs.iter().find(|(node, _)| node == assigned);
        holds(handoff.and_then(|(_, actual)| actual.as_ref()).unwrap_or(assigned))
    };
    chunk.assigned_nodes.iter().all(is_held)
}

/// The manifest of a video, and for the prefix of a hash the chunks that have it.
async fn resolve_target(
    what: &str,
    app: &App,
) -> Result<(VideoManifest, Option<HashSet<Hash>>), Failure> {
    if chunk::is_hash_prefix(what) {
        let held = find_on_all_nodes(what, app).await?;
        if let Some((asset, hashes)) = held.into_iter().next() {
            let video = find_video_of_asset(asset, app).await?;
            return Ok((app.load_manifest(&video).await?, Some(hashes)));
        }
        // Only a prefix of the shortest length may also be the id of a video.
        if what.len() > chunk::PREFIX_MIN {
            return Err(Failure::new(
                ErrorCode::NotFound,
                format!("chunk `{what}` not found on any reachable node"),
            ));
        }
    }

    let video = app.resolve_video(what).await?;
    Ok((app.load_manifest(&video).await?, None))
}

/// Chunks by asset whose hash starts with `prefix`, on all nodes that answer.
async fn find_on_all_nodes(
    prefix: &str,
    app: &App,
) -> Result<BTreeMap<AssetId, HashSet<Hash>>, Failure> {
    let nodes = NodeConnection::open_all(app).await?;
    let find = async |at: Result<NodeConnection, Failure>| {
        let at = at.map_err(|failure| format!("a node was not searched: {failure}"))?;
        let found = chunk::find_by_prefix(prefix, None, &at, app).await;
        found.map_err(|failure| format!("{} was not searched: {failure}", at.node))
    };
    let found = join_all(nodes.into_iter().map(find)).await;
    for skipped in found.iter().filter_map(|answer| answer.as_ref().err()) {
        app.ui.message(&format!("! {}", sanitize(skipped)));
    }

    let mut held = BTreeMap::<AssetId, HashSet<Hash>>::new();
    for info in found.into_iter().filter_map(Result::ok).flatten() {
        if let Ok(hash) = vs_wire::hash_from_wire(&info.hash) {
            held.entry(AssetId(info.asset)).or_default().insert(hash);
        }
    }
    Ok(held)
}

async fn find_video_of_asset(asset: AssetId, app: &App) -> Result<String, Failure> {
    let mut page_token = String::new();
    let statuses: Vec<i32> = STATUSES.map(Into::into).to_vec();
    loop {
        let consistency = app.consistency();
        let request = v1::ListVideosRequest {
            newest_first: false,
            consistency,
            limit: PAGE_ITEMS_MAX,
            page_token,
            statuses: statuses.clone(),
            words: Vec::new(),
            ..Default::default()
        };
        let page = app.query(request, rpc!(meta.list_videos)).await?;
        if let Some(video) = page.items.into_iter().find(|video| video.asset == asset.0) {
            return Ok(video.id);
        }
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Err(Failure::new(
                ErrorCode::NotFound,
                format!("the chunk belongs to {asset}, which no video uses"),
            ));
        }
    }
}

async fn locate_chunks(
    manifest: &VideoManifest,
    args: &LocateArgs,
    app: &App,
) -> Result<Vec<ChunkLocation>, Failure> {
    if let Some(name) = args.track.as_ref().filter(|name| manifest.any_track(name).is_none()) {
        let mut failure = Failure::new(ErrorCode::NotFound, format!("track `{name}` not found"));
        failure.why.extend(manifest.tracks.iter().map(|track| track.name.clone()));
        return Err(failure);
    }

    if args.track.as_ref().and_then(|name| manifest.track(name)).is_some_and(Track::is_derived) {
        app.ui.message("no node stores this original: it is rebuilt from the other tracks");
    }

    if manifest.video.scheme.as_ref().is_some_and(|scheme| !scheme.tier.is_empty()) {
        app.ui.message("chunks stored in a tier are not listed");
    }

    let has_handoffs = has_handoffs(manifest, app).await?;
    let mut all = Vec::new();
    for track in manifest.stored_tracks() {
        if args.track.as_ref().is_some_and(|name| *name != track.name) {
            continue;
        }
        for (no, named) in (0..).zip(&track.parts) {
            let segments = named.first_segment..named.first_segment.saturating_add(named.segments);
            if args.segment.is_some_and(|segment| !segments.contains(&segment)) {
                continue;
            }
            let part = manifest.part(track, no).await?;
            all.extend(locate_part(manifest, &part, has_handoffs));
        }
    }
    all.retain(|chunk| args.segment.is_none() || chunk.segment == args.segment);
    Ok(all)
}

/// Whether handoffs and missing replicas in the parts are still true: repair ends all of them in
/// one step.
async fn has_handoffs(manifest: &VideoManifest, app: &App) -> Result<bool, Failure> {
    let consistency = app.consistency();
    let video = manifest.id.to_string();
    let request =
        v1::ListRedundancyRequest { consistency, video, ..v1::ListRedundancyRequest::default() };
    let answer = app.query(request, rpc!(meta.list_redundancy)).await?;
    Ok(answer.items.iter().any(|info| info.stand_ins + info.owed > 0))
}

/// The chunks of a part in play order. The parity of a stripe follows its data.
fn locate_part(manifest: &VideoManifest, part: &Part, has_handoffs: bool) -> Vec<ChunkLocation> {
    let mut segments = (part.first_segment..)
        .zip(&part.segments)
        .flat_map(|(no, segment)| segment.chunks.iter().map(move |_| no));
    let misplaced = if has_handoffs { part.misplaced.as_slice() } else { &[] };
    let of_group = |group: ChunkGroup| {
        let members = group.members.len();
        let segments: Vec<_> = segments.by_ref().take(group.data_count).collect();
        let chunk = |member: usize| {
            locate_member(manifest, part, &group, member, segments.get(member).copied(), misplaced)
        };
        (0..members).map(chunk).collect::<Vec<_>>()
    };
    part.groups(manifest.asset, manifest.scheme).flat_map(of_group).collect()
}

fn locate_member(
    manifest: &VideoManifest,
    part: &Part,
    group: &ChunkGroup,
    member: usize,
    segment: Option<u32>,
    misplaced: &[MisplacedReplica],
) -> ChunkLocation {
    let nodes_by = |layout: &Layout| {
        let nodes = layout.nodes_for(&group.key, group.width);
        group
            .location_indexes(member)
            .filter_map(|index| nodes.get(index).copied())
            .collect::<Vec<_>>()
    };

    let chunk = group.members[member];
    let assigned = manifest.layouts.first().map(&nodes_by).unwrap_or_default();
    // Of the newer layouts, only those that move the chunk are shown.
    let newer = manifest.layouts.iter().skip(1).map(|layout| (layout.epoch, nodes_by(layout)));
    let mut newer: Vec<_> = newer.filter(|(_, nodes)| *nodes != assigned).collect();
    newer.dedup_by(|later, earlier| later.1 == earlier.1);

    let handoffs = misplaced
        .iter()
        .filter(|replica| replica.chunk == chunk.hash && assigned.contains(&replica.location));
    ChunkLocation {
        track: part.track.clone(),
        segment,
        stripe: group.is_stripe().then_some(group.key),
        hash: chunk.hash,
        bytes: chunk.bytes,
        epoch: manifest.layouts.first().map(|layout| layout.epoch).unwrap_or_default(),
        handoffs: handoffs.map(|replica| (replica.location, replica.handoff)).collect(),
        assigned_nodes: assigned,
        newer_layouts: newer,
        found_on: None,
    }
}

const STORED: &str = "stored";

/// The state of a chunk on a node; none when the node does not have it.
fn state_name(state: ChunkCheckResult) -> Option<&'static str> {
    match state {
        ChunkCheckResult::Missing => None,
        ChunkCheckResult::Stored => Some(STORED),
        ChunkCheckResult::Damaged => Some("damaged"),
        ChunkCheckResult::Unreadable => Some("unreadable"),
    }
}

/// Asks every node which of these chunks it has.
async fn check(asset: AssetId, chunks: &mut [ChunkLocation], app: &App) -> Result<Exit, Failure> {
    let mut known = HashSet::new();
    let hashes: Vec<Hash> =
        chunks.iter().map(|chunk| chunk.hash).filter(|hash| known.insert(*hash)).collect();

    let ask = async |at: Result<NodeConnection, Failure>| {
        let at = at?;
        let mut states = Vec::new();
        for some in hashes.chunks(CHECK_HASHES) {
            let hashes = some.iter().flat_map(|hash| hash.0).collect();
            let request = v1::CheckChunksRequest { asset: asset.0, hashes, ..Default::default() };
            let answer =
                app.call_node("CheckChunks", at.client.admin().check_chunks(request)).await?;
            states.extend(answer.states);
        }
        Ok::<_, Failure>((at.node, states))
    };

    let mut holders = HashMap::<Hash, Vec<(NodeId, &'static str)>>::new();
    let mut exit = Exit::Ok;
    for answer in join_all(NodeConnection::open_all(app).await?.into_iter().map(ask)).await {
        match answer {
            Ok((node, states)) => {
                for (hash, state) in hashes.iter().zip(states) {
                    if let Some(state) = state_name(state.into()) {
                        holders.entry(*hash).or_default().push((node, state));
                    }
                }
            }
            Err(failure) => {
                app.ui.message(&format!("node skipped: {failure}"));
                exit = Exit::Partial;
            }
        }
    }

    for chunk in chunks {
        chunk.found_on = Some(holders.get(&chunk.hash).cloned().unwrap_or_default());
    }
    Ok(exit)
}
