//! What an uploaded file has, and a clip of it does not. Each loss is a clause about the clip.

use vs_core::manifest::{Track, TrackKind};
use vsd_core_state::meta::table::SourceInfo;

use super::original::{OriginalCut, WantedStream};
use crate::upload::track_plan::{MediaPlan, TrackPlan};

const OMITS_STREAMS: &str = "it omits streams that exist only in the original file";
const OMITS_TIMECODE: &str = "it has no timecode";
const OMITS_DATA: &str = "it omits the attachments or the timed metadata of the original file";

/// A video's file, and what was made of it.
#[derive(Clone, Copy, Debug)]
pub struct Uncut<'a> {
    pub source: &'a SourceInfo,
    /// The stored tracks that are not hidden.
    pub tracks: &'a [Track],
    /// What ffprobe says of the file now, if it could read it.
    pub probed: Option<&'a MediaPlan>,
    /// Whether the clip takes the file's place, and so should have even its metadata.
    pub is_replaced: bool,
}

impl Uncut<'_> {
    /// The losses of a clip that is made of these stored tracks.
    #[must_use]
    pub fn losses_of_stored(&self, planned: &[&Track]) -> Vec<String> {
        let mut losses = Vec::new();
        for track in planned {
            if let Some(codec) = &track.transcoded_from {
                let (kind, now) = (track.kind.as_str(), &track.codec);
                losses.push(format!(
                    "its {kind} is {now}, as used for playback, instead of the original {codec}"
                ));
            }
        }
        losses.dedup();

        let audio_tracks = planned.iter().filter(|track| track.kind == TrackKind::Audio).count();
        let has_timecode = self.has_timecode();
        // In MP4 and MOV, the timecode is a stream of data too.
        let data_streams = self.count_streams("data") + self.count_streams("attachment");
        let omits_data = self.is_replaced && data_streams > usize::from(has_timecode);
        losses.extend(self.omits_streams(audio_tracks).then(|| OMITS_STREAMS.to_owned()));
        losses.extend(has_timecode.then(|| OMITS_TIMECODE.to_owned()));
        losses.extend(omits_data.then(|| OMITS_DATA.to_owned()));
        losses
    }

    /// The losses of a cut of the original, for which these streams were `wanted`.
    #[must_use]
    pub fn losses_of_original(&self, wanted: &[WantedStream], cut: &OriginalCut) -> Vec<String> {
        let is_audio = |stream: &&WantedStream| {
            self.source.streams.get(stream.index).is_some_and(|it| it.kind == "audio")
        };
        let omits_streams = self.omits_streams(wanted.iter().filter(is_audio).count());

        // Some cameras have their timecode in the timed metadata.
        let keeps_all_data = self.is_replaced && !cut.has_lost_data;
        let omits_timecode = self.has_timecode() && !cut.has_timecode && !keeps_all_data;

        let losses = [
            (omits_streams, OMITS_STREAMS),
            (omits_timecode, OMITS_TIMECODE),
            (cut.has_lost_data, OMITS_DATA),
        ];
        losses.iter().filter(|(is_lost, _)| *is_lost).map(|(_, what)| (*what).to_owned()).collect()
    }

    /// The streams of the original to cut: its first video, and its audio. A removed track must not be heard
    /// again in the clip, and a stream that never had a track may have the same audio.
    #[must_use]
    pub fn wanted_streams(&self, probed: &MediaPlan) -> Vec<WantedStream> {
        let picture = probed.tracks.iter().find(|plan| plan.track.kind == TrackKind::Video);
        let mut wanted =
            Vec::from_iter(picture.map(|plan| WantedStream { index: plan.stream, language: None }));

        let has_removed_audio = probed
            .tracks
            .iter()
            .any(|plan| plan.track.kind == TrackKind::Audio && self.stored_track(plan).is_none());

        let streams = probed.source.streams.iter().enumerate();
        for (index, stream) in streams.filter(|(_, stream)| stream.kind == "audio") {
            let plan = probed.tracks.iter().find(|plan| plan.takes_stream(index));
            let language = match plan.and_then(|plan| self.stored_track(plan)) {
                Some(track) => &track.language,
                None if has_removed_audio => continue,
                None => &stream.language,
            };
            wanted.push(WantedStream { index, language: language.clone() });
        }
        wanted
    }

    /// The stored audio tracks whose streams a cut has, in the order in which its upload makes them again.
    #[must_use]
    pub fn audio_in(&self, probed: &MediaPlan, cut: &OriginalCut) -> Vec<Track> {
        let is_kept = |plan: &&TrackPlan| {
            plan.track.kind == TrackKind::Audio && cut.streams.contains(&plan.stream)
        };
        let kept = probed.tracks.iter().filter(is_kept);
        kept.filter_map(|plan| self.stored_track(plan)).cloned().collect()
    }

    fn stored_track(&self, plan: &TrackPlan) -> Option<&Track> {
        self.tracks.iter().find(|track| track.name == plan.track.name)
    }

    fn has_timecode(&self) -> bool {
        self.probed.is_some_and(|probed| probed.camera.timecode.is_some())
    }

    fn count_streams(&self, kind: &str) -> usize {
        self.source.streams.iter().filter(|stream| stream.kind == kind).count()
    }

    /// Whether the file has more video, audio or subtitles than a clip with so many audio streams.
    fn omits_streams(&self, audio_streams: usize) -> bool {
        let in_file = |kind: TrackKind| self.count_streams(kind.as_str());
        let stored = |kind| self.tracks.iter().filter(|track| track.kind == kind).count();

        in_file(TrackKind::Video) > 1 + usize::from(stored(TrackKind::Poster) > 0)
            || in_file(TrackKind::Subtitle) > stored(TrackKind::Subtitle)
            || in_file(TrackKind::Audio) > audio_streams
    }
}
