use proptest::prelude::*;
use vs_core::{
    hash::Hash,
    id::{Ballot, Version},
    layout::{Scheme, stripe_key},
    manifest::{ChunkRef, MisplacedReplica, ORIGINAL_TRACK, Part},
};
use vsd_core_state::{
    meta::{
        Command, Txn, UploadBegin, begin_incarnation,
        table::{LeaderTerm, Redundancy, Response, SourceInfo},
    },
    testing::{
        TestMeta, begin, coded, content_hash, join, part_of, put, rewritten, rotated_layout,
        track_of, upload_id, video_id,
    },
};

use super::*;

const NODES: u64 = 7;

/// The history of an asset that was uploaded after `layouts_before` layouts.
#[derive(Clone, Debug)]
struct History {
    layouts: Vec<Vec<u64>>,
    layouts_before: usize,
    coded: bool,
    /// Chunks of the original in parts, by content.
    parts: Vec<Vec<u8>>,
    handoffs: bool,
    /// How many layouts before the current one it is placed by in the end, if it moved.
    placed: Option<usize>,
    recoded: Option<usize>,
}

fn history() -> impl Strategy<Value = History> {
    let nodes = prop::sample::subsequence((1..=NODES).collect::<Vec<_>>(), 4..=6).prop_shuffle();
    let parts = prop::collection::vec(prop::collection::vec(0u8..9, 1..8), 1..3);
    let back = || proptest::option::of(0usize..3);
    let layouts = prop::collection::vec(nodes, 2..5);
    (layouts, 1usize..3, any::<bool>(), parts, any::<bool>(), back(), back()).prop_map(
        |(layouts, before, coded, parts, handoffs, placed, recoded)| History {
            layouts_before: before.min(layouts.len()),
            layouts,
            coded,
            parts,
            handoffs,
            placed,
            recoded,
        },
    )
}

fn set_layout(sim: &mut TestMeta, ids: &[u64]) {
    let ids: Vec<_> = ids.iter().copied().map(NodeId).collect();
    let epoch = sim.view().current_epoch().expect("readable").expect("bootstrapped").next();
    assert_eq!(sim.run(Command::LayoutSet { layout: rotated_layout(epoch, &ids) }), Response::Done);
}

/// Records the first member of each group on a handoff node, if there is one.
fn with_handoffs(mut part: Part, asset: &AssetRecord, layout: &Layout) -> Part {
    let mut misplaced = Vec::new();
    for group in part.groups(asset.id, asset.scheme) {
        let places: Vec<_> = group.replica_locations(layout).collect();
        let mut nodes = layout.nodes.iter().map(|node| node.id);
        let handoff = nodes.find(|id| places.iter().all(|(node, _)| node != id));
        misplaced.push(MisplacedReplica {
            chunk: places[0].1.hash,
            location: places[0].0,
            handoff,
        });
    }
    part.misplaced = misplaced;
    part
}

/// Runs a history and returns the asset.
fn live(sim: &mut TestMeta, history: &History) -> AssetId {
    for key in 2..=NODES {
        sim.run(join(u8::try_from(key).expect("small")));
    }
    let (before, after) = history.layouts.split_at(history.layouts_before);
    before.iter().for_each(|nodes| set_layout(sim, nodes));

    let redundancy = if history.coded { Redundancy::Erasure } else { Redundancy::Replicate(3) };
    let id = sim.open(UploadBegin { redundancy, ..begin(1) });
    let asset = sim.asset(id);
    let layout = sim.view().layout(asset.placement_epoch).expect("readable").expect("kept");

    let mut stripes = 0;
    let mut parts = Vec::new();
    for (no, contents) in (0..).zip(&history.parts) {
        let chunks =
            contents.iter().map(|n| ChunkRef { hash: Hash::of(&[*n]), bytes: 1 }).collect();
        let part = coded(part_of(ORIGINAL_TRACK, no, chunks), asset.scheme, stripes);
        stripes += part.parity.len() as u64;
        parts.push(if history.handoffs { with_handoffs(part, &asset, &layout) } else { part });
    }

    let track = track_of(ORIGINAL_TRACK, Ballot(1), &parts, 1);
    let upload = upload_id(1);
    let ballot = Ballot(1);
    let sha256 = content_hash(1);
    sim.run(Command::UploadReceived { upload, ballot, sha256, bytes: track.bytes });
    for part in &parts {
        let answer = sim.run(put(id, ballot, part));
        assert!(matches!(answer, Response::Part { .. }), "{answer:?}");
    }

    let source = SourceInfo::default();
    let stored = Command::OriginalStored {
        upload,
        ballot,
        source: source.clone(),
        track: Box::new(track),
        sidecars: Vec::new(),
    };
    assert!(matches!(sim.run(stored), Response::Listed { .. }));

    let failure = Some("no tracks".to_owned());
    sim.run(Command::Commit {
        upload,
        ballot,
        tracks: vec![],
        source: Some(source),
        failure,
        cause: None,
        sidecars: Vec::new(),
    });

    // The rest of the history happens after the upload.
    after.iter().for_each(|nodes| set_layout(sim, nodes));
    let epoch = |sim: &TestMeta, back: usize| {
        let current = sim.view().current_epoch().expect("readable").expect("bootstrapped");
        Epoch(current.0.saturating_sub(back as u64))
    };

    if let Some(back) = history.placed {
        let epoch = epoch(sim, back);
        sim.run(Command::AssetPlaced {
            asset: id,
            version: Version(1),
            epoch,
            term: LeaderTerm::new(0, NodeId(0)),
            pieces_added: 0,
        });
    }

    if let Some(back) = history.recoded {
        let scheme = if history.coded { Scheme::Replicate(2) } else { Scheme::ERASURE_CODED };
        let epoch = epoch(sim, back);
        if let Response::Pending { version, .. } = sim.run(Command::VersionBegin {
            asset: id,
            scheme,
            epoch,
            term: LeaderTerm::new(0, NodeId(0)),
        }) {
            let (parts, tracks) = rewritten(sim.view(), &sim.asset(id), scheme);
            for part in parts {
                sim.run(Command::PartPut { asset: id, version, ballot, part: part.encode().0 });
            }

            let keeper = NodeRetention::new(sim.view(), NodeId(1)).expect("readable");
            assert_eq!(
                keeper.needed_chunks(id),
                Ok(NeededChunks::All),
                "nothing goes while it is written"
            );

            let commit = Command::VersionCommit {
                asset: id,
                version,
                tracks,
                term: LeaderTerm::new(0, NodeId(0)),
            };
            assert_eq!(sim.run(commit), Response::Done);
        }
    }

    id
}

/// The rule of the guide, literally.
fn is_wanted(view: View<'_>, asset: &AssetRecord, node: NodeId, chunk: &ChunkHash) -> bool {
    let current = view.current_epoch().expect("readable").expect("bootstrapped");
    let layouts = (asset.placement_epoch.0..=current.0)
        .map(|epoch| view.layout(Epoch(epoch)).expect("readable").expect("kept"));
    let layouts: Vec<_> = layouts.collect();

    let mut needed = view
        .misplaced_replicas(asset.id, None, 1_000)
        .expect("readable")
        .iter()
        .any(|row| row.chunk == *chunk && row.handoff == Some(node));

    for part in view.parts_of(asset) {
        let part = part.expect("a live asset has its parts");
        let data: Vec<_> = part
            .segments
            .iter()
            .flat_map(|segment| &segment.chunks)
            .map(|chunk| chunk.hash)
            .collect();
        for layout in &layouts {
            needed |= match asset.scheme {
                Scheme::Replicate(copies) => {
                    data.contains(chunk) && layout.nodes_for(chunk, copies.into()).contains(&node)
                }
                Scheme::Erasure { .. } => data.chunks(3).zip(&part.parity).any(|(data, parity)| {
                    let members: Vec<_> = data
                        .iter()
                        .copied()
                        .chain(parity.chunks.iter().map(|chunk| chunk.hash))
                        .collect();
                    let nodes = layout.nodes_for(
                        &stripe_key(asset.id, &part.track, parity.stripe),
                        members.len(),
                    );
                    nodes
                        .iter()
                        .zip(&members)
                        .any(|(place, member)| *place == node && member == chunk)
                }),
            };
        }
    }

    needed
}

fn all_chunks(view: View<'_>, asset: &AssetRecord) -> BTreeSet<ChunkHash> {
    let parts: Vec<_> = view.parts_of(asset).map(|part| part.expect("there")).collect();
    let data = parts.iter().flat_map(|part| &part.segments).flat_map(|segment| &segment.chunks);
    let parity = parts.iter().flat_map(|part| &part.parity).flat_map(|stripe| &stripe.chunks);
    data.chain(parity).map(|chunk| chunk.hash).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 60, ..ProptestConfig::default() })]

    #[test]
    fn needed_chunks_match_the_reference_rule(history in history()) {
        let mut sim = TestMeta::new();
        let id = live(&mut sim, &history);
        let view = sim.view();
        let asset = sim.asset(id);
        let chunks = all_chunks(view, &asset);
        for node in (1..=NODES).map(NodeId) {
            let named = chunks.iter().copied().filter(|chunk| is_wanted(view, &asset, node, chunk)).collect();
            prop_assert_eq!(NodeRetention::new(view, node).expect("readable").needed_chunks(id), Ok(NeededChunks::Only(named)));
        }
    }
}

#[test]
fn open_assets_are_kept_and_dead_ones_are_not() {
    let mut sim = TestMeta::new();
    let desired = |sim: &TestMeta, asset| {
        NodeRetention::new(sim.view(), NodeId(1)).expect("readable").needed_chunks(asset)
    };
    let asset = sim.open(begin(1));
    assert_eq!(desired(&sim, asset), Ok(NeededChunks::All), "open");
    sim.store_original(1, asset, Ballot(1), 1);
    assert_eq!(desired(&sim, asset), Ok(NeededChunks::All), "processing");
    sim.commit(1, asset, Ballot(1), 1);
    assert_eq!(desired(&sim, asset), Ok(NeededChunks::Only([Hash::of(&[1; 10])].into())));
    let elsewhere = NodeRetention::new(sim.view(), NodeId(2)).expect("readable");
    assert_eq!(elsewhere.needed_chunks(asset), Ok(NeededChunks::Only(BTreeSet::new())));
    assert_eq!(desired(&sim, asset.next()), Ok(NeededChunks::Unallocated));
    sim.run(Command::VideoPurge { video: video_id(1) });
    assert_eq!(desired(&sim, asset), Ok(NeededChunks::Nothing));
    sim.housekeep(9);
    assert_eq!(desired(&sim, asset), Ok(NeededChunks::Nothing), "for ever");
}

#[test]
fn after_lost_log_entries_everything_is_kept_until_placed_again() {
    let mut sim = TestMeta::new();
    let asset = sim.upload(1, 1);
    let mut txn = Txn::new(&sim.tables);
    begin_incarnation(&mut txn, 1).expect("bootstrapped");
    let writes = txn.into_writes();
    sim.tables.write(writes);
    let desired = |sim: &TestMeta| {
        NodeRetention::new(sim.view(), NodeId(1)).expect("readable").needed_chunks(asset)
    };
    assert_eq!(desired(&sim), Ok(NeededChunks::All));
    let epoch = sim.view().current_epoch().expect("readable").expect("bootstrapped");
    assert_eq!(
        sim.run(Command::AssetPlaced {
            asset,
            version: Version(1),
            epoch,
            term: LeaderTerm::new(0, NodeId(0)),
            pieces_added: 0
        }),
        Response::Done
    );
    assert_eq!(desired(&sim), Ok(NeededChunks::Only([Hash::of(&[1; 10])].into())));
}

#[test]
fn missing_manifest_part_is_an_error() {
    let mut sim = TestMeta::new();
    let asset = sim.upload(1, 1);
    let (key, _) = sim.tables.iter().find(|(key, _)| key[0] == 0x21).expect("there is one");
    let key = key.to_vec();
    sim.tables.write([(key, None)]);
    assert!(
        NodeRetention::new(sim.view(), NodeId(1)).expect("readable").needed_chunks(asset).is_err()
    );
}
