//! A publisher over WebRTC.

use std::{
    pin::pin,
    time::{Duration, Instant},
};

use bytes::Bytes;
use str0m::{
    Event,
    format::Codec,
    media::{KeyframeRequestKind, MediaData, MediaKind, Mid, Rid},
};
use vs_core::error::Failure;
use vsd_base::boxed;
use vsd_core_media::{
    codec::{nal, video::of_h264_units},
    frames::{Frame, FrameKind, Input},
};
use vsd_core_state::stream_format::AudioFormat;

use super::peer::Peer;
use crate::publication::Publication;

/// How often a publisher is asked for a keyframe. A browser sends a keyframe only when it is asked,
/// and a segment needs one.
const KEYFRAME_INTERVAL: Duration = Duration::from_secs(2);
/// How often a keyframe is requested while pictures cannot be decoded.
const KEYFRAME_RETRY: Duration = Duration::from_millis(400);

#[boxed]
pub(crate) async fn receive(mut peer: Peer, publication: Publication) {
    if let Err(failure) = pass_media(&mut peer, &publication).await {
        publication.fail(failure);
    }
    peer.close().await;
}

async fn pass_media(peer: &mut Peer, publication: &Publication) -> Result<(), Failure> {
    let mut tracks = Tracks::new();
    let mut stopped = pin!(publication.stopped());

    while let Ok(events) = peer.drive().await {
        for event in events {
            for input in tracks.inputs_of(event) {
                publication.push(input).await?;
            }
        }
        if tracks.ask_for_keyframe(peer) {
            continue;
        }

        tokio::select! {
            waited = peer.wait() => if waited.is_err() { break },
            failure = &mut stopped => return Err(failure),
        }
    }
    Ok(())
}

struct Tracks {
    began: Instant,
    audio: Option<TrackClock>,
    video: Option<TrackClock>,
    has_had_keyframe: bool,
    needs_keyframe: bool,
    last_request: Instant,
}

/// The clock of one track. Each track counts from a random time. The arrival of its first frame
/// ties that to the other's.
#[derive(Clone, Copy)]
struct TrackClock {
    /// The track and simulcast layer in use. If there are several of one kind, the first to arrive wins.
    source: (Mid, Option<Rid>),
    first_sent_us: u64,
    first_arrived_us: u64,
}

impl Tracks {
    fn new() -> Self {
        let began = Instant::now();
        Self {
            began,
            audio: None,
            video: None,
            has_had_keyframe: false,
            needs_keyframe: true,
            last_request: began,
        }
    }

    fn inputs_of(&mut self, event: Event) -> Vec<Input> {
        match event {
            Event::MediaAdded(added)
                if added.kind == MediaKind::Audio && added.direction.is_receiving() =>
            {
                vec![Input::Audio(AudioFormat::Opus)]
            }
            Event::MediaData(media) => self.frame_of(&media).unwrap_or_default(),
            _ => Vec::new(),
        }
    }

    fn frame_of(&mut self, media: &MediaData) -> Option<Vec<Input>> {
        let is_audio = media.params.spec().codec == Codec::Opus;
        let source = (media.mid, media.rid);
        let sent_us = media.time.as_micros();
        let first_arrived_us = (media.network_time - self.began).as_micros().try_into().ok()?;

        let clock = if is_audio { &mut self.audio } else { &mut self.video };
        let clock =
            *clock.get_or_insert(TrackClock { source, first_sent_us: sent_us, first_arrived_us });
        let time_us =
            sent_us.checked_sub(clock.first_sent_us)?.checked_add(clock.first_arrived_us)?;
        if clock.source != source {
            return None;
        }
        if is_audio {
            return Some(vec![Input::Frame(Frame::audio(
                time_us,
                Bytes::copy_from_slice(&media.data),
            ))]);
        }

        // After a loss that was not repaired, the last good picture stays until the next keyframe.
        let units = nal::split_at_start_codes(&media.data);
        let is_key = units.iter().any(|unit| nal::h264_type(unit) == nal::H264_IDR);
        self.needs_keyframe = !is_key && (self.needs_keyframe || !media.contiguous);
        self.has_had_keyframe |= is_key;

        // Pictures before the first keyframe are not recorded, but show that the publisher has video.
        let is_passed_on = !self.needs_keyframe || !self.has_had_keyframe;
        let mut inputs = Vec::from_iter(of_h264_units(&units).map(Input::Video));
        if is_passed_on && !units.is_empty() {
            let kind = if is_key { FrameKind::Key } else { FrameKind::Delta };
            inputs.push(Input::Frame(Frame {
                kind,
                time_us,
                delay_us: 0,
                data: nal::join_with_lengths(units),
            }));
        }
        Some(inputs)
    }

    /// Asks the publisher for a keyframe if it is time for that, and returns whether it was.
    fn ask_for_keyframe(&mut self, peer: &mut Peer) -> bool {
        let interval = if self.needs_keyframe { KEYFRAME_RETRY } else { KEYFRAME_INTERVAL };
        let due = if self.last_request.elapsed() >= interval { self.video } else { None };
        let Some(TrackClock { source: (mid, rid), .. }) = due else { return false };

        self.last_request = Instant::now();
        if let Some(mut writer) = peer.rtc.writer(mid) {
            // Encoders such as ffmpeg take no requests, and send keyframes by themselves.
            let _ = writer.request_keyframe(rid, KeyframeRequestKind::Pli);
        }
        true
    }
}
