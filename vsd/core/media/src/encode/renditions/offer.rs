//! Which unfinished renditions players are offered, and how they look in a playlist.

use std::cmp::Reverse;

use bytes::Bytes;
use vs_core::{
    id::NodeId,
    limit::PAGE_ITEMS_MAX,
    manifest::{Track, TrackKind},
    media::rendition::{LADDER, Rendition},
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, SettingName, renditions::RenditionRecord},
};

use super::{audio, h264, plan::Plan};
use crate::{
    encode::ladder::{for_devices, full_size_for, missing_renditions, useful_steps},
    packaging::{
        codec::Codec,
        pieces::Piece,
        presentation::{Audience, Presentation, Stream, Unfinished, rendition_version},
    },
};

/// From this speed on a viewer waits so briefly for a piece that no quick rendition is needed.
const INSTANT_PERCENT: u64 = 400;
/// About this many runs fit into the time that is made ahead of a viewer.
const WORKERS_PER_VIEWER: usize = 4;

/// One video, as far as it is stored.
#[derive(Clone, Copy, Debug)]
pub struct Offer<'a> {
    pub view: View<'a>,
    pub asset: &'a AssetRecord,
    pub stored: &'a Presentation,
}

impl Offer<'_> {
    /// The stored tracks, and the renditions that these workers make on request.
    pub fn presentation(&self, workers: &[NodeId]) -> Result<Presentation, TableError> {
        let mut all = self.stored.clone();
        for plan in self.unfinished()?.iter().filter_map(|name| Plan::of(self.stored, name)) {
            let record = self.asset.rendition(&plan.track.name);
            let plays_whole = record.is_complete() || !workers.is_empty();
            let is_better_than_nothing = record.has_draft() && !self.stored.plays_in_browsers();
            if record.failure.is_none() && (plays_whole || is_better_than_nothing) {
                all.streams.push(self.stream(&plan, workers)?);
            }
        }

        let quick = self.quick_stream(&all, workers)?;
        all.streams.extend(quick);
        Ok(all)
    }

    /// Like [`Self::presentation`], with the further renditions that apps can ask for.
    pub fn presentation_for_apps(&self, workers: &[NodeId]) -> Result<Presentation, TableError> {
        let mut all = self.presentation(workers)?;
        for name in self.for_apps()? {
            let can_be_made = !workers.is_empty() && self.asset.rendition(&name).failure.is_none();
            if can_be_made
                && all.stream(&name).is_none()
                && let Some(plan) = Plan::of(self.stored, &name)
            {
                all.streams.push(self.stream(&plan, workers)?);
            }
        }
        Ok(all)
    }

    /// The audio and subtitles of [`Self::presentation`], with only the sizes for a network that
    /// cannot carry any stored video track. `None` if there are no such sizes.
    ///
    /// They are quick renditions, which never become tracks and are deleted once nobody watches. So
    /// a slow network changes neither what is stored nor what other players are offered.
    pub fn presentation_for_slow_networks(
        &self,
        workers: &[NodeId],
    ) -> Result<Option<Presentation>, TableError> {
        let mut smaller = Vec::new();
        for plan in self.for_slow_networks()? {
            let can_be_made =
                !workers.is_empty() && self.asset.rendition(&plan.track.name).failure.is_none();
            if can_be_made {
                smaller.push(self.stream(&plan, workers)?);
            }
        }
        if smaller.is_empty() {
            return Ok(None);
        }

        let mut all = self.presentation(workers)?;
        all.streams.retain(|stream| stream.track.kind != TrackKind::Video);
        all.streams.extend(smaller);
        Ok(Some(all))
    }

    /// The sizes below every stored track. The page may ask for them, unless `renditions.ladder` is set to off.
    fn for_slow_networks(&self) -> Result<Vec<Plan>, TableError> {
        let is_forbidden = self.view.explicit_setting(SettingName::RenditionsLadder)? == Some(0);
        if is_forbidden || !self.asset.is_finished() {
            return Ok(Vec::new());
        }

        let lowest_bps = self
            .stored
            .video(Audience::Browsers)
            .into_iter()
            .map(Stream::mean_bps)
            .min()
            .unwrap_or(0);
        let plans = quick_names(u32::MAX).filter_map(|name| Plan::of(self.stored, &name));
        Ok(plans.filter(|plan| plan.kbps * 1_000 < lowest_bps).collect())
    }

    /// The names of the renditions that are made if an app asks for them.
    pub fn for_apps(&self) -> Result<Vec<String>, TableError> {
        Ok(if self.asset.is_finished() { for_devices(self.stored) } else { Vec::new() })
    }

    /// Whether a playlist may have named this rendition. Only apps can have another one made.
    pub fn includes(&self, name: &str) -> Result<bool, TableError> {
        let unfinished = self.unfinished()?;

        // A player keeps its playlist, so it may ask for the quick rendition after the full one is finished.
        let finished = self.stored.streams.iter().map(|stream| &stream.track.name);
        let names = unfinished.iter().chain(finished);
        let sizes = names.filter_map(|name| Rendition::from_name(name)?.lines());
        let is_quick_step = quick_names(sizes.max().unwrap_or(0)).any(|quick| quick == name);

        Ok(is_quick_step
            || unfinished.iter().any(|offered| offered == name)
            || self.asset.rendition(name).has_draft()
            || self.for_slow_networks()?.iter().any(|plan| plan.track.name == name))
    }

    /// The rendition as a playlist lists it. The sizes of its pieces are those that it aims at.
    pub fn stream(&self, plan: &Plan, workers: &[NodeId]) -> Result<Stream, TableError> {
        let record = self.asset.rendition(&plan.track.name);
        let track = Track {
            init: init_of(plan, &record).unwrap_or_default().into(),
            duration_us: plan.start_us(plan.piece_count()),
            ..plan.track.clone()
        };
        let name =
            if plan.is_audio() { audio::CODEC_NAME.to_owned() } else { h264::codec_name(plan) };

        let bytes_until = |no| plan.start_us(no) * plan.kbps / 8_000;
        let piece = |no| Piece {
            bytes: bytes_until(no)..bytes_until(no + 1),
            start_us: plan.start_us(no),
            duration_us: plan.length_us(no..no + 1),
        };
        let unfinished = Unfinished {
            speed_percent: self.speed_percent(plan, &record, workers)?,
            made_until_us: plan.start_us(record.stored.first_missing(0)),
        };
        Ok(Stream {
            codec: Codec::of(&track).unwrap_or(Codec { name, is_in_browsers: true }),
            version: rendition_version(&self.view, self.asset, &track.name)?,
            track,
            pieces: (0..plan.piece_count()).map(piece).collect(),
            boundaries: Vec::new(),
            is_independent: true,
            unfinished: (!record.is_complete()).then_some(unfinished),
        })
    }

    /// The renditions that browsers need, that somebody has asked for, that are begun, or that
    /// `renditions.ladder` gives to every video.
    fn unfinished(&self) -> Result<Vec<String>, TableError> {
        let asset = self.asset;
        if !asset.is_finished() {
            return Ok(Vec::new());
        }

        let mut jobs = self.view.jobs(None, PAGE_ITEMS_MAX)?;
        jobs.retain(|job| job.asset == Some(asset.id) && !job.state.is_over());
        let of_jobs = jobs.iter().flat_map(|job| &job.renditions);
        let of_upload =
            if asset.has_automatic_job { &[] } else { asset.options.renditions.as_slice() };
        let requested = of_jobs.chain(of_upload).filter_map(|name| Rendition::from_name(name));
        let needed = missing_renditions(self.stored, requested.collect());

        // These are added afterwards, because a size that nobody has asked for must not take the
        // place of the full one that browsers need.
        let begun = asset.renditions.iter().filter(|(_, it)| it.has_draft()).map(|(name, _)| name);
        let named = needed.iter().chain(begun).filter_map(|name| Rendition::from_name(name));
        let mut wanted: Vec<_> = named.filter(|it| !it.is_quick()).collect();
        let has_ladder = self.view.setting(SettingName::RenditionsLadder)? == 1;
        if has_ladder {
            wanted.extend(useful_steps(self.stored));
        }

        // That also holds once a small size was watched to its end, and has become a track.
        if has_ladder || (!asset.has_automatic_job && asset.options.renditions.is_empty()) {
            wanted.extend(self.stored.picture().and_then(full_size_for));
        }
        Ok(missing_renditions(self.stored, wanted))
    }

    /// If browsers would have to wait for every size: the largest quick one that comes at once, or else
    /// the smallest.
    fn quick_stream(
        &self,
        all: &Presentation,
        workers: &[NodeId],
    ) -> Result<Option<Stream>, TableError> {
        let is_instant = |stream: &Stream| {
            stream.unfinished.is_none_or(|it| it.speed_percent >= Some(INSTANT_PERCENT))
        };
        let offered = all.video(Audience::Browsers);
        if workers.is_empty() || offered.iter().copied().any(is_instant) {
            return Ok(None);
        }

        let smallest = offered.iter().filter_map(|stream| stream.rendition()?.lines()).min();
        let mut best = None;
        for plan in
            quick_names(smallest.unwrap_or(0)).filter_map(|name| Plan::of(self.stored, &name))
        {
            let stream = self.stream(&plan, workers)?;
            let has_failed = self.asset.rendition(&plan.track.name).failure.is_some();
            if !has_failed && (best.is_none() || is_instant(&stream)) {
                best = Some(stream);
            }
        }
        Ok(best)
    }

    /// How fast the workers together make it for one viewer, where 100 is real time.
    fn speed_percent(
        &self,
        plan: &Plan,
        record: &RenditionRecord,
        workers: &[NodeId],
    ) -> Result<Option<u64>, TableError> {
        let mut speeds = Vec::new();
        for node in workers {
            let worker = self.view.worker(*node)?;
            if record.encoder.is_none_or(|encoder| worker.encoders.contains(&encoder)) {
                speeds.extend(worker.pixels_per_s);
            }
        }
        speeds.sort_by_key(|speed| Reverse(*speed));

        let together = speeds.into_iter().take(WORKERS_PER_VIEWER).reduce(u64::saturating_add);
        Ok(together.and_then(|speed| speed.saturating_mul(100).checked_div(plan.pixels_per_s())))
    }
}

/// The init segment of a rendition. That of a video is known only with its first piece.
pub fn init_of(plan: &Plan, record: &RenditionRecord) -> Option<Bytes> {
    if plan.is_audio() {
        Some(audio::init(plan))
    } else {
        Some(record.init.clone()).filter(|init| !init.is_empty())
    }
}

/// The quick renditions with fewer lines than this, the smallest first.
fn quick_names(below: u32) -> impl Iterator<Item = String> {
    let steps = LADDER.into_iter().filter(move |(lines, _)| *lines < below);
    steps.map(|(lines, _)| Rendition::Quick { lines }.to_string())
}
