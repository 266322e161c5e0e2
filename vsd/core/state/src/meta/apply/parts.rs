//! Manifest parts: storing them, and checking that a track matches the stored ones.

use vs_core::{
    codec,
    hash::{Hash, Hasher},
    id::{AssetId, Ballot, Version},
    layout::Scheme,
    limit::{CAPTION_CHARS_MAX, INIT_BYTES_MAX},
    manifest::{ChunkRef, Part, PartRecipes, PartRef, StripeParity, Track},
    media::{details::TrackDetails, index::IndexPage},
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_text, reject},
    uploads::check_ballot,
};
use crate::meta::{
    replay_rules::Rule,
    table::{
        assets::{AssetRecord, AssetState, IngestStatus},
        parts::{IndexPages, PartBytes, Parts, is_track_name},
        rejection::{Reason, Subject},
        response::Response,
    },
};

/// Most parts of a track: at 256 KiB each they name some ten million chunks.
const TRACK_PARTS_MAX: usize = 1_000;
/// Longest codec or language name, in characters.
const TRACK_TEXT_CHARS_MAX: usize = 64;

/// What a track's parts add up to.
#[derive(Default)]
struct TrackTotals {
    bytes: u64,
    segments: u32,
    chunks: u64,
    stripes: u64,
    parity_bytes: u64,
    recipe_bytes: u64,
    /// The hash of the times and chunks of its segments.
    content_hash: Hasher,
}

impl ApplyContext<'_, '_> {
    pub(crate) fn part_put(
        &mut self,
        asset: AssetId,
        version: Version,
        ballot: Ballot,
        bytes: &[u8],
    ) -> ApplyResult {
        let Some(record) =
            self.view().asset(asset)?.filter(|asset| asset.state != AssetState::Dead)
        else {
            return reject(Reason::AssetDead { asset });
        };
        check_ballot(&record, ballot)?;
        let is_pending = record.pending.is_some_and(|pending| pending.version == version);
        if version != record.version && !is_pending {
            return reject(Reason::VersionNotPending { asset, version });
        }

        let Ok(part) = Part::decode(bytes) else { return reject(Reason::InvalidPart) };
        if !is_track_name(&part.track) || part.segments.is_empty() {
            return reject(Reason::IncompletePart);
        }

        // A retry of a stored part succeeds, even if the checks below would reject it by now.
        let id = (asset, version, ballot, part.track.clone(), part.index);
        let hash = Hash::of(bytes);
        match self.txn.load::<Parts>(&id)? {
            Some(stored) if stored.0 == bytes => return Ok(Response::Part { hash }),
            Some(_) => return reject(Reason::PartExists { track: part.track, part: part.index }),
            None => {}
        }

        if is_pending && record.track_lease().is_none() && !part.misplaced.is_empty() {
            return reject(Reason::MisplacedReplacement);
        }
        if !is_pending
            && !matches!(record.status, IngestStatus::Uploading | IngestStatus::Processing)
        {
            return reject(Reason::AssetComplete { asset });
        }

        self.txn.put::<Parts>(&id, &PartBytes(bytes.to_vec()));
        // The misplaced replicas of an added track are recorded by `track_commit`.
        if !is_pending {
            self.record_misplaced(record, &part)?;
        }
        Ok(Response::Part { hash })
    }

    pub(crate) fn index_put(&mut self, asset: AssetId, pages: &[IndexPage]) -> ApplyResult {
        if self.view().asset(asset)?.is_none_or(|asset| asset.state == AssetState::Dead) {
            return reject(Reason::AssetDead { asset });
        }
        for page in pages {
            self.txn.put::<IndexPages>(&(asset, page.track, page.no), page);
        }
        Ok(Response::Done)
    }

    /// Refuses a track that does not match its stored parts of a version. Returns the hash of what
    /// it plays.
    pub(crate) fn check_track(
        &self,
        asset: &AssetRecord,
        version: Version,
        scheme: Scheme,
        track: &Track,
    ) -> Result<Hash, ApplyError> {
        check_track_form(track)?;
        if track.ballot > asset.ballot {
            return reject(Reason::UnknownBallot { ballot: track.ballot });
        }

        let sum = self.sum_parts(asset.id, version, scheme, track)?;
        if (sum.bytes, sum.segments, sum.chunks) != (track.bytes, track.segments, track.chunks) {
            return reject(Reason::TrackBytes {
                track: track.name.clone(),
                bytes: sum.bytes,
                expected: track.bytes,
            });
        }
        if sum.parity_bytes != track.parity_bytes {
            return reject(Reason::TrackParityBytes {
                track: track.name.clone(),
                bytes: sum.parity_bytes,
                expected: track.parity_bytes,
            });
        }
        Ok(sum.content_hash.finish())
    }

    /// The hash of what a track plays in the current version.
    pub(crate) fn track_content_hash(
        &self,
        asset: &AssetRecord,
        track: &Track,
    ) -> Result<Hash, ApplyError> {
        Ok(self.sum_parts(asset.id, asset.version, asset.scheme, track)?.content_hash.finish())
    }

    /// Adds up the stored parts of a track. Rejects one that is missing, leaves a gap, or has the
    /// wrong parity.
    fn sum_parts(
        &self,
        asset: AssetId,
        version: Version,
        scheme: Scheme,
        track: &Track,
    ) -> Result<TrackTotals, ApplyError> {
        // A track is coded or replicated as a whole. Only a draft grows over time, and so may be both.
        let may_be_replicated = (track.parity_bytes == 0 || track.is_draft())
            && self.view().follows(Rule::ReplicatedParts)?;

        let mut sum = TrackTotals { bytes: count(track.init.len()), ..TrackTotals::default() };
        for (no, named) in (0..).zip(&track.parts) {
            let bytes = self.view().part(asset, version, track.ballot, &track.name, no)?;
            let Some(part) = bytes.and_then(|bytes| decode_if_matching(named, &bytes)) else {
                return reject(Reason::PartMismatch { track: track.name.clone(), part: no });
            };
            if part.first_segment != sum.segments || named.first_segment != sum.segments {
                return reject(Reason::PartGap { track: track.name.clone(), part: no });
            }
            let recipes_offset = part.recipes.as_ref().map(|recipes| recipes.offset);
            if recipes_offset != track.is_derived().then_some(sum.recipe_bytes) {
                return reject(Reason::PartRecipes { track: track.name.clone(), part: no });
            }
            if part.tiered.as_ref().map(|tiered| tiered.tier) != track.tier() {
                return reject(Reason::TrackTier { track: track.name.clone() });
            }
            let scheme = if may_be_replicated { part.scheme_within(scheme) } else { scheme };
            if !has_its_parity(&part, scheme, sum.stripes) {
                return reject(Reason::PartParity { track: track.name.clone(), part: no });
            }
            sum.add(&part);
        }
        Ok(sum)
    }
}

impl TrackTotals {
    fn add(&mut self, part: &Part) {
        self.segments =
            self.segments.saturating_add(u32::try_from(part.segments.len()).unwrap_or(u32::MAX));
        self.stripes = self.stripes.saturating_add(count(part.parity.len()));
        self.recipe_bytes = part.recipes.as_ref().map_or(0, PartRecipes::end);
        for parity in part.parity.iter().flat_map(|stripe| &stripe.chunks) {
            self.parity_bytes = self.parity_bytes.saturating_add(parity.bytes.into());
        }
        for segment in &part.segments {
            self.bytes = self.bytes.saturating_add(segment.bytes());
            self.chunks = self.chunks.saturating_add(count(segment.chunks.len()));
            self.content_hash.update(&codec::encode(segment));
        }
    }
}

/// Whether a part names the right parity for its chunks: stripes numbered from `first_stripe`, each
/// parity chunk as long as the longest data chunk.
pub(super) fn has_its_parity(part: &Part, scheme: Scheme, first_stripe: u64) -> bool {
    if !scheme.is_erasure_coded() || part.is_derived() {
        return part.parity.is_empty();
    }

    let chunks: Vec<_> = part.chunks().collect();
    let stripes = chunks.chunks(scheme.data_count());
    if part.parity.len() != stripes.len() {
        return false;
    }
    stripes.zip(&part.parity).zip(first_stripe..).all(|((data, parity), stripe)| {
        parity.chunks.len() == scheme.parity_count() && is_parity_of(parity, data, stripe)
    })
}

/// Whether `parity` fits the stripe with this number and these data chunks.
fn is_parity_of(parity: &StripeParity, data: &[&ChunkRef], stripe: u64) -> bool {
    let longest = data.iter().map(|chunk| chunk.bytes).max();
    let as_long = parity.chunks.iter().all(|chunk| Some(chunk.bytes) == longest);
    parity.stripe == stripe && as_long
}

fn count(items: usize) -> u64 {
    u64::try_from(items).unwrap_or(u64::MAX)
}

/// The part, if the bytes match the reference.
fn decode_if_matching(named: &PartRef, bytes: &[u8]) -> Option<Part> {
    let same = u32::try_from(bytes.len()) == Ok(named.bytes) && Hash::of(bytes) == named.hash;
    if !same {
        return None;
    }
    let part = Part::decode(bytes).ok()?;
    (u32::try_from(part.segments.len()) == Ok(named.segments)).then_some(part)
}

/// Rejects a track with an invalid name, or one that exceeds a limit.
fn check_track_form(track: &Track) -> Result<(), ApplyError> {
    if !is_track_name(&track.name) {
        return reject(Reason::InvalidTrackName);
    }
    for text in [Some(&track.codec), track.language.as_ref(), track.transcoded_from.as_ref()]
        .into_iter()
        .flatten()
    {
        check_text(Subject::TrackText, text, TRACK_TEXT_CHARS_MAX)?;
    }
    if track.init.len() > INIT_BYTES_MAX || track.parts.len() > TRACK_PARTS_MAX {
        return reject(Reason::TrackTooLarge { track: track.name.clone() });
    }
    check_details(&track.details)
}

pub(super) fn check_details(details: &TrackDetails) -> Result<(), ApplyError> {
    let title = details.title.as_deref().unwrap_or_default();
    let language_tag = details.language_tag.as_deref().unwrap_or_default();
    check_text(Subject::Caption, title, CAPTION_CHARS_MAX)?;
    check_text(Subject::TrackText, language_tag, TRACK_TEXT_CHARS_MAX)
}
