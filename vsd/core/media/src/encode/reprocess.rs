//! Makes the tracks of a stored video anew from its original, with the code that an upload uses.
//!
//! Everything is written under one pending version, and one command commits it. A worker that dies
//! before that has changed nothing.
//!
//! Invariant (DUR-3): a track that the original is rebuilt from is given up only if the new track
//! has the same bytes, or after the original was derived or stored again with the right SHA-256.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
};

use futures::FutureExt;
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{REST_TRACK, Track},
};
use vsd_core_cluster::{
    cluster::{MetaState, NodeHost, Unavailable},
    derive::{
        error::NotDerived,
        policy::{expected_saving, is_deriving_on, is_shrinking_paused, sources_among},
        proof::ProofMethod,
    },
};
use vsd_core_state::meta::{
    Command, TableError, View,
    command::TrackReplacement,
    table::{AssetRecord, JobKind, Mismatch},
};

use super::{
    new_track::NewTrack,
    revision::{Revision, Scope},
};
use crate::upload::{
    convert::{Conversion, Interruption, Until},
    host::{MediaHost, UploadEvent},
    index::index_commands,
    original::{Derivation, ExpectedFile, OriginalFile},
    truncation::check_end,
    unplayable::Unplayable,
    writer::{ReplicaCheck, TrackWriter},
};

/// Opens the originals of stored videos for ffmpeg.
pub trait Originals: Sync {
    type Host: StoredOriginal;

    /// The host adds the bytes that are read of the original to `bytes_read`.
    ///
    /// # Errors
    /// When the manifest cannot be read.
    fn open(
        &self,
        asset: &AssetRecord,
        bytes_read: Arc<AtomicU64>,
    ) -> impl Future<Output = Result<Self::Host, Failure>> + Send;
}

/// A host whose file is read from chunks. It is cancelled when one cannot be read.
pub trait StoredOriginal: MediaHost {
    /// Why a read has failed, if one has. ffmpeg takes that for the end of the file, so nothing
    /// that it has made may be used.
    fn read_failure(&self) -> Option<Failure>;
}

/// What a worker remembers of a job that it has not finished.
#[derive(Debug, Default)]
pub(super) struct Attempts {
    pub(super) failed: u32,
    /// The clock of the recording jumps. A pass may find that out only after it has stored a part.
    cuts_gaps: bool,
    /// The streams that have failed their check, which may show just as late.
    mismatches: BTreeMap<usize, Mismatch>,
    unfilled_streams: BTreeSet<usize>,
}

/// Does a reprocess or probe job, and commits its result.
pub(super) async fn reprocess<N: NodeHost>(
    new: &NewTrack<'_, N>,
    kind: JobKind,
    originals: &impl Originals,
    attempts: &mut Attempts,
) -> Result<(), Failure> {
    let no_original = || Failure::new(ErrorCode::MediaRejected, "the video has no original");
    let original = new.asset.original().ok_or_else(no_original)?;
    new.bytes_total.store(original.bytes, Relaxed);

    let scope = match kind {
        JobKind::Probe if new.asset.needs_probe() => Scope::Faulty,
        JobKind::Probe => Scope::Mismatched,
        _ => Scope::All,
    };
    if scope == Scope::Mismatched && new.asset.tier().is_some() {
        let what =
            "the video has moved to a tier, from which only `vsctl video reprocess` reads it";
        return Err(Failure::new(ErrorCode::MediaRejected, what));
    }

    let host = originals.open(&new.asset, new.bytes_done.clone()).await?;
    let writer = TrackWriter::new(&host, new.writer.target.clone(), ReplicaCheck::Sha256);

    let revision = Revision { asset: &new.asset, scope };
    let made = new.while_leased(make_tracks(&writer, &revision, original, attempts).boxed()).await;
    if let Some(failure) = host.read_failure() {
        return Err(failure);
    }

    for command in made? {
        new.propose(command).await?;
    }
    Ok(())
}

/// Stores the new tracks. Returns the commands that index and commit them.
async fn make_tracks<W: MediaHost>(
    writer: &TrackWriter<'_, W>,
    revision: &Revision<'_>,
    original: &Track,
    attempts: &mut Attempts,
) -> Result<Vec<Command>, Failure> {
    let mut plan = writer.host.probe().await?;
    check_end(writer.host, &mut plan, original.bytes).await?;

    plan.keeps_gaps &= !attempts.cuts_gaps;
    let wanted = revision.tracks_to_make(&plan, attempts.failed > 0);
    attempts.mismatches.extend(revision.mismatches(&plan));
    let mut conversion = Conversion::of_some(wanted, plan);
    conversion.unfilled_streams.clone_from(&attempts.unfilled_streams);
    conversion.correct(writer.host, &attempts.mismatches);

    let ended = conversion.run(writer, original.bytes, Until::End).await;
    attempts.cuts_gaps = !conversion.media.keeps_gaps;
    attempts.mismatches.extend(&conversion.mismatches);
    attempts.unfilled_streams.clone_from(&conversion.unfilled_streams);

    ended.map_err(|stopped| match stopped {
        Interruption::Failed(failure) => failure,
        Interruption::Killed(why) => Failure::new(ErrorCode::Busy, Unplayable::killed(&why).reason),
        Interruption::NewBallot => {
            Failure::new(ErrorCode::Busy, "a track failed after it was partially stored")
        }
    })?;
    // That says nothing about the file, so it must not count as probed.
    if conversion.was_stopped && !conversion.lost.is_empty() {
        return Err(Failure::new(ErrorCode::Busy, conversion.why_lost().reason));
    }
    if revision.scope != Scope::Faulty
        && let Some(why) = revision.why_worse(&conversion)
    {
        return Err(Failure::new(ErrorCode::MediaRejected, why));
    }
    if revision.scope == Scope::Mismatched
        && !conversion.made.iter().all(|made| revision.accepts(&made.track))
    {
        attempts.cuts_gaps = true;
        return Err(Failure::new(ErrorCode::Busy, "a new track has kept a jump of the clock"));
    }
    conversion.made.retain(|made| revision.accepts(&made.track));

    let mut tracks = revision.tracks(&conversion);
    if !has_all_sources(original, &tracks) {
        let Replaced { original, rest } = replace_original(writer, original, &conversion).await?;
        tracks.retain(|track| track.name != REST_TRACK);
        tracks[0] = original;
        tracks.extend(rest);
        check_all_replicas(writer, &tracks).await?;
    }

    let mut commands = index_commands(writer.target.asset, &conversion.made);
    commands.push(Command::TracksReplace(Box::new(TrackReplacement {
        asset: writer.target.asset,
        version: writer.target.version,
        source: revision.source(&conversion),
        renditions: revision.missing_renditions(&tracks),
        tracks,
    })));
    Ok(commands)
}

/// Whether the recipes of the original still fit these tracks. A stored original needs none.
fn has_all_sources(original: &Track, tracks: &[Track]) -> bool {
    original.sources.iter().all(|source| {
        tracks.iter().any(|track| track.name == source.name && track.sha256 == source.sha256)
    })
}

/// A quorum is enough for an upload, but here the old replicas of an original are given up.
async fn check_all_replicas<W: MediaHost>(
    writer: &TrackWriter<'_, W>,
    tracks: &[Track],
) -> Result<(), Failure> {
    let state = writer.host.node().linearizable_state().await?;
    let view = state.view();

    for track in tracks.iter().filter(|track| writer.has_committed(&track.name)) {
        for no in 0..track.parts.len() {
            let part = view.verified_part(writer.target.asset, writer.target.version, track, no);
            let part = part.map_err(Unavailable::from)?;
            let mut misplaced = part.iter().flat_map(|part| &part.misplaced);
            if misplaced.any(|replica| replica.handoff.is_none()) {
                let what = "the original would have fewer replicas while a node is down or full";
                return Err(Failure::new(ErrorCode::Busy, what));
            }
        }
    }
    Ok(())
}

/// An original that does not depend on the old tracks, and its recipes if it is derived.
struct Replaced {
    original: Track,
    rest: Option<Track>,
}

/// A stored original stays so while shrinking is paused.
fn may_derive(view: &View<'_>, original: &Track) -> Result<bool, TableError> {
    Ok(is_deriving_on(view)? && (original.is_derived() || !is_shrinking_paused(view)?))
}

/// Derives the original from the new tracks, or else stores it as it is.
async fn replace_original<W: MediaHost>(
    writer: &TrackWriter<'_, W>,
    old: &Track,
    conversion: &Conversion,
) -> Result<Replaced, Failure> {
    let file = OriginalFile { writer, bytes: old.bytes, method: ProofMethod::Sha256 };
    let made = conversion.tracks_with(&[]);

    let may_derive = may_derive(&writer.host.node().local_state().view(), old);
    if may_derive.map_err(Unavailable::from)? && expected_saving(old.bytes, &made).is_some() {
        let sources = sources_among(&made);
        let expected = ExpectedFile { container: &old.codec, sha256: old.sha256, received: None };
        let deriving = async {
            let recipes = file.make_recipes(&sources).await?;
            file.commit_recipes(recipes, &sources, expected).await
        };
        match deriving.boxed().await {
            Ok(Derivation { original, rest }) => {
                return Ok(Replaced { original, rest: Some(rest) });
            }
            Err(NotDerived::Failed(failure)) => return Err(failure),
            Err(why) => writer.host.on_event(UploadEvent::OriginalNotDerived(&why)),
        }
    }

    let original = file.store(&old.codec).boxed().await?;
    if original.sha256 != old.sha256 {
        return Err(Failure::new(
            ErrorCode::Integrity,
            "SHA-256 mismatch while reading the original",
        ));
    }
    Ok(Replaced { original, rest: None })
}
