//! Decides which tracks of a stored video are made anew, and what the video consists of afterwards.
//!
//! A stream gives its track the same name in every release, so old and new tracks are matched by
//! name. Subtitles and posters that a user has added are never replaced: nothing else has them.

use std::collections::BTreeMap;

use vs_core::{
    manifest::{Track, TrackKind},
    media::{captions::is_extracted, index::FragmentStart, rendition::Rendition},
};
use vsd_core_state::meta::table::{
    AssetRecord, Mismatch, SourceInfo, SourceStream, assets::DETAILS_REVISION,
};

use super::ladder::missing_renditions;
use crate::{
    packaging::{
        codec::Codec,
        pieces::Boundary,
        presentation::{Presentation, Stream},
    },
    upload::{
        audio_mix::AudioMix,
        convert::Conversion,
        cutter::GAP_US_MIN,
        track_plan::{DAMAGED, MediaPlan, TrackPlan},
    },
};

/// A track that is made again is as long as before, within this.
const LENGTH_TOLERANCE_US: u64 = 2_000_000;
/// A copy that ends this much earlier or later is still in sync with the renditions of the old one.
const SYNC_TOLERANCE_US: u64 = 40_000;

/// Which tracks are made anew.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    All,
    /// The tracks that an earlier release is known to have made wrongly, or not at all.
    Faulty,
    /// The copied tracks that have failed the background check. The others keep their bytes and their details.
    Mismatched,
}

/// One revision of an asset's tracks.
#[derive(Debug)]
pub(super) struct Revision<'a> {
    pub(super) asset: &'a AssetRecord,
    pub(super) scope: Scope,
}

impl Revision<'_> {
    /// A retry transcodes what the upload had to, because a copy may fail only near its end.
    pub(super) fn tracks_to_make(&self, plan: &MediaPlan, is_retry: bool) -> Vec<TrackPlan> {
        let mut wanted = Vec::new();
        for planned in &plan.tracks {
            let old = self.asset.track(&planned.track.name);
            let is_wanted = match (old, self.scope) {
                (old, Scope::Mismatched) => {
                    // The default track needs only another place among the tracks.
                    let mismatch = old.and_then(|old| self.asset.mismatch_of(old));
                    mismatch.is_some_and(|mismatch| mismatch != Mismatch::NotDefault)
                }
                // Only its bytes can tell whether such a track is the file's own.
                (Some(old), _) if old.may_be_added() => {
                    planned.codec == "webvtt" && old.details != planned.track.details
                }
                (_, Scope::All) => true,
                (Some(old), Scope::Faulty) => is_made_better_now(old, planned),
                (None, Scope::Faulty) => self.has_failed_before(planned),
            };

            let was_transcoded = old
                .is_some_and(|old| old.kind.is_audio_or_video() && old.transcoded_from.is_some());
            if is_wanted && was_transcoded && (is_retry || self.scope == Scope::Faulty) {
                wanted.push(planned.clone().transcoded());
            } else if is_wanted {
                wanted.push(planned.clone());
            }
        }
        wanted
    }

    /// The streams that have to be transcoded, because their stored tracks have failed the background check.
    pub(super) fn mismatches(&self, plan: &MediaPlan) -> BTreeMap<usize, Mismatch> {
        let mismatch_of = |planned: &TrackPlan| {
            let mismatch = self.asset.mismatch_of(self.asset.track(&planned.track.name)?)?;
            mismatch.needs_transcoding().then_some((planned.stream, mismatch))
        };
        plan.tracks.iter().filter_map(mismatch_of).collect()
    }

    /// Whether this is audio of which the upload could make no track. Any other missing track was
    /// removed by a user.
    fn has_failed_before(&self, planned: &TrackPlan) -> bool {
        let stream =
            self.asset.source.as_ref().and_then(|source| source.streams.get(planned.stream));

        planned.track.kind == TrackKind::Audio && stream.is_some_and(SourceStream::is_left_out)
    }

    /// Why the tracks that were made are worse than what the video has, if it is.
    pub(super) fn why_worse(&self, conversion: &Conversion) -> Option<String> {
        let replaceable = |name: &str| self.asset.track(name).filter(|old| !old.may_be_added());
        let has_lost_one =
            conversion.lost.iter().any(|(plan, _)| replaceable(&plan.track.name).is_some());
        if has_lost_one || (self.scope == Scope::All && !conversion.has_main_track()) {
            return Some(conversion.why_lost().reason);
        }

        let is_shorter = |new: &&Track| {
            replaceable(&new.name)
                .is_some_and(|old| new.duration_us + LENGTH_TOLERANCE_US < old.duration_us)
        };
        // Earlier releases have copied the frames behind the end of a cut.
        let is_cut = |stream| {
            conversion.cut_streams.contains(stream)
                || conversion.mismatches.get(stream) == Some(&Mismatch::HiddenPackets)
        };
        let uncut = conversion.made.iter().filter(|it| !is_cut(&it.stream));
        let shorter = uncut.map(|made| &made.track).find(is_shorter)?;
        Some(format!("the new track {} is shorter than the old one", shorter.name))
    }

    /// Whether a track that was made fits those that stay. Only a pass over all streams cuts out
    /// the gaps of a recording as the upload did, so audio that is made alone may be too long.
    pub(super) fn accepts(&self, made: &Track) -> bool {
        let longest_us = self.asset.tracks.iter().map(|track| track.duration_us).max();
        match (self.asset.track(&made.name), self.scope) {
            (Some(old), _) if old.may_be_added() => old.sha256 == made.sha256,
            (_, Scope::All) => true,
            (Some(old), Scope::Faulty) => {
                old.duration_us.abs_diff(made.duration_us) < LENGTH_TOLERANCE_US
            }
            (None, Scope::Faulty) | (_, Scope::Mismatched) => {
                made.duration_us < longest_us.unwrap_or(0) + GAP_US_MIN
            }
        }
    }

    /// All tracks afterwards: the original, those of the file in their order, and the others.
    pub(super) fn tracks(&self, conversion: &Conversion) -> Vec<Track> {
        let mut tracks: Vec<_> = self.asset.original().into_iter().cloned().collect();
        for planned in &conversion.media.tracks {
            let name = &planned.track.name;
            let made = conversion.made.iter().find(|made| made.track.name == *name);
            match (made, self.asset.track(name)) {
                (Some(made), Some(old)) if is_unchanged_in_tier(old, &made.track) => {
                    let Track { kind, language, details, .. } = made.track.clone();
                    tracks.push(Track { kind, language, details, ..old.clone() });
                }
                (Some(made), Some(old)) if self.scope == Scope::Mismatched => {
                    let Track { language, details, .. } = old.clone();
                    tracks.push(Track { language, details, ..made.track.clone() });
                }
                (Some(made), _) => tracks.push(made.track.clone()),
                (None, Some(old)) if old.may_be_added() || self.scope == Scope::Mismatched => {
                    tracks.push(old.clone());
                }
                (None, Some(old)) => {
                    tracks.push(Track { details: planned.track.details.clone(), ..old.clone() })
                }
                (None, None) => {}
            }
        }

        for old in &self.asset.tracks {
            if tracks.iter().all(|track| track.name != old.name) {
                tracks.extend(self.carried_over(old, &tracks, conversion));
            }
        }
        tracks
    }

    /// What stays of a track that no stream of the file gives now. `tracks` are those that one
    /// does.
    fn carried_over(
        &self,
        old: &Track,
        tracks: &[Track],
        conversion: &Conversion,
    ) -> Option<Track> {
        match Rendition::from_name(&old.name) {
            // Drafts grow meanwhile, so `apply` carries them over.
            _ if old.is_draft() => None,
            // Captions and screen text are of the old pictures, and a job can make them again.
            None if (is_extracted(old) || old.is_screen_text())
                && !self.has_same_picture(tracks) =>
            {
                None
            }
            Some(Rendition::Quick { .. } | Rendition::H264 { .. }) => {
                self.has_same_picture(tracks).then(|| old.clone())
            }
            Some(Rendition::Aac { source }) => match self.asset.track(&source) {
                Some(before) => {
                    let now = tracks.iter().find(|track| has_same_frames(track, before))?;
                    Some(Track { details: now.details.clone(), ..old.clone() })
                }
                None if tracks.iter().any(|track| track.name == source) => None,
                None => Some(old.clone()),
            },
            None if made_plans(conversion).any(|plan| plan.absorbs.as_ref() == Some(&old.name)) => {
                None
            }
            None => Some(old.clone()),
        }
    }

    fn has_same_picture(&self, tracks: &[Track]) -> bool {
        let is_video = |track: &&Track| track.kind == TrackKind::Video;
        let before = self.asset.tracks.iter().find(is_video);
        match (before, tracks.iter().find(is_video)) {
            (Some(before), Some(now)) => has_same_frames(before, now),
            (before, now) => before.is_none() && now.is_none(),
        }
    }

    /// The description of the file. Streams that were not read again keep their notes.
    pub(super) fn source(&self, conversion: &Conversion) -> SourceInfo {
        let mut source = conversion.describe_source();
        let old = match (&self.asset.source, self.scope) {
            (None, _) | (_, Scope::All) => return source,
            (Some(old), Scope::Mismatched) => return with_new_notes(old, source, conversion),
            (Some(old), Scope::Faulty) => old,
        };

        // The tracks that stay were not checked.
        source.probe_revision = Some(DETAILS_REVISION);
        source.missing_us = old.missing_us;
        source.has_new_captions = old.has_new_captions;
        for (at, (stream, old)) in source.streams.iter_mut().zip(&old.streams).enumerate() {
            if made_streams(conversion).all(|made| made != at) {
                stream.note.clone_from(&old.note);
                stream.corrected = old.corrected;
            }
        }

        if conversion.media.is_cut_in_packet
            && let Some(first) = conversion.media.tracks.first()
            && let Some(stream) = source.streams.get_mut(first.stream)
        {
            stream.note = Some(DAMAGED.to_owned());
        }
        source
    }

    /// The renditions to make afterwards: those that browsers need, and the sizes of an old
    /// picture.
    pub(super) fn missing_renditions(&self, tracks: &[Track]) -> Vec<String> {
        // Which renditions are missing depends on codecs and sizes, and not on fragments.
        let start = Boundary { offset: 0, time_us: 0, start: FragmentStart::Key };
        let played = tracks.iter().filter(|track| track.kind.is_audio_or_video());
        let streams = played.map(|track| Stream::new(track.clone(), vec![start], &[])).collect();
        let presentation = Presentation { streams, ..Presentation::default() };

        let is_size =
            |name: &str| matches!(Rendition::from_name(name), Some(Rendition::H264 { .. }));
        let old_sizes = self.asset.tracks.iter().filter(|track| is_size(&track.name));
        let wanted = old_sizes.filter_map(|track| Rendition::from_name(&track.name)).collect();

        let mut missing = missing_renditions(&presentation, wanted);
        if self.has_same_picture(tracks) {
            // A size that is missing was removed on purpose, or has its job already.
            missing.retain(|name| !is_size(name));
        }
        if self.scope == Scope::Faulty {
            // Earlier releases have made the renditions of all other codecs.
            let is_newly_refused = |name: &String| match Rendition::from_name(name) {
                Some(Rendition::Aac { source }) => presentation
                    .stream(&source)
                    .is_some_and(|stream| ["aac", "opus"].contains(&stream.track.codec.as_str())),
                _ => false,
            };
            missing.retain(is_newly_refused);
        }
        missing
    }
}

/// The old description of a file, with what the new one says of the streams that were made again.
fn with_new_notes(old: &SourceInfo, new: SourceInfo, conversion: &Conversion) -> SourceInfo {
    let mut source = old.clone();
    source.has_new_captions |= new.has_new_captions;

    for (at, (stream, new)) in source.streams.iter_mut().zip(new.streams).enumerate() {
        if made_streams(conversion).any(|made| made == at) {
            stream.note = new.note;
            stream.corrected = new.corrected;
        }
    }
    source
}

/// Whether a track keeps its objects. New ones would have other names, which earlier snapshots do
/// not know.
fn is_unchanged_in_tier(old: &Track, made: &Track) -> bool {
    old.tier().is_some() && old.sha256 == made.sha256
}

/// Whether an earlier release has made a track of this stream that is wrong.
fn is_made_better_now(old: &Track, planned: &TrackPlan) -> bool {
    let is_refused = || Codec::of(old).is_none_or(|codec| !codec.is_in_browsers);
    let is_half_of_pair = matches!(planned.mix, AudioMix::Pair { .. }) && old.channels < 2;
    match old.kind {
        // A copied track is right as it is. Browsers get a rendition of it.
        TrackKind::Audio => old.transcoded_from.is_some() && (is_refused() || is_half_of_pair),
        TrackKind::Subtitle => planned.is_substation(),
        _ => false,
    }
}

/// The plans of the tracks that were made.
fn made_plans(conversion: &Conversion) -> impl Iterator<Item = &TrackPlan> {
    let is_made = |plan: &&TrackPlan| conversion.made.iter().any(|made| made.stream == plan.stream);
    conversion.media.tracks.iter().filter(is_made)
}

/// The streams that went into the new tracks.
fn made_streams(conversion: &Conversion) -> impl Iterator<Item = usize> {
    made_plans(conversion).flat_map(|plan| match plan.mix {
        AudioMix::Pair { right_stream, .. } => vec![plan.stream, right_stream],
        _ => vec![plan.stream],
    })
}

/// Whether a rendition of one track is also one of the other. Another release of ffmpeg copies the
/// same frames into other bytes, because it writes its version into the header.
fn has_same_frames(a: &Track, b: &Track) -> bool {
    let are_copies = a.transcoded_from.is_none() && b.transcoded_from.is_none();
    let is_same_copy = are_copies && a.duration_us.abs_diff(b.duration_us) <= SYNC_TOLERANCE_US;
    a.name == b.name && (a.sha256 == b.sha256 || is_same_copy)
}
