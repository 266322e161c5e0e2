//! A viewer over WebRTC. Its connection lasts through all takes.

use std::{
    pin::pin,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

use str0m::{
    Event,
    format::{Codec, PayloadParams},
    media::{MediaKind, Mid, Pt},
    rtp::{RtpWrite, SeqNo},
};
use vs_core::{
    error::Failure,
    id::{AssetId, VideoId},
};
use vsd_base::boxed;
use vsd_core_media::{
    frames::{Frame, FrameKind, mp4::to_ticks},
    live::item::Item,
};
use vsd_core_state::access::caller::Caller;
use vsd_library::videos::find::find_playable;

use super::{
    payloads,
    peer::{Closed, Peer},
};
use crate::{
    feed::FeedReader,
    hub::{Hub, Quality, Variant},
};

/// How often a viewer is counted, and its permission to watch is checked again.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// A viewer may begin with a keyframe of this age. Otherwise it waits for the next.
const KEYFRAME_AGE_US_MAX: u64 = 200_000;
/// Frames are dated this much earlier, since str0m reports no times that lie ahead of its clock.
const CLOCK_MARGIN: Duration = Duration::from_secs(5);

pub(crate) struct Viewer {
    pub(crate) hub: Arc<Hub>,
    pub(crate) caller: Caller,
    pub(crate) video: VideoId,
    pub(crate) asset: AssetId,
    pub(crate) quality: Quality,
    pub(crate) number: u32,
}

impl Viewer {
    #[boxed]
    pub(crate) async fn send(self, peer: Peer) {
        let mut sender = Sender {
            peer,
            began: Instant::now(),
            last_sent: Duration::ZERO,
            audio: None,
            video: None,
        };
        tokio::select! {
            _ = self.send_takes(&mut sender) => {}
            () = self.while_allowed() => {}
        }
        sender.peer.close().await;
    }

    async fn while_allowed(&self) {
        while self.check_allowed().is_ok() {
            self.hub.presence.note_viewer(self.asset, self.number);
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
    }

    fn check_allowed(&self) -> Result<(), Failure> {
        let state = self.hub.meta.local();
        let view = state.view();
        let caller = self.hub.as_of_now(&view, &self.caller)?;
        find_playable(&view, &caller, &self.video.to_string()).map(drop)
    }

    async fn send_takes(&self, sender: &mut Sender) -> Result<(), Closed> {
        // Nothing is converted for a client that never connects.
        sender.drive().await?;
        while !sender.peer.rtc.is_connected() {
            sender.peer.wait().await?;
            sender.drive().await?;
        }

        let variant = Variant { quality: self.quality, is_for_webrtc: true };
        while let Some(take) = sender.wait_for(self.hub.next_take(self.video, variant)).await? {
            self.send_take(sender, take).await?;
        }
        Ok(())
    }

    async fn send_take(&self, sender: &mut Sender, mut take: FeedReader) -> Result<(), Closed> {
        let from_us = take.opening.now_us.saturating_sub(KEYFRAME_AGE_US_MAX);
        let mut has_keyframe = false;

        // The recording leaves pauses out, but the clock of RTP runs through them.
        let take_began = sender.began.elapsed().max(sender.last_sent);
        while let Some(item) = sender.wait_for(take.next()).await? {
            let Item::Frame(frame) = item else { continue };
            let Some(into_take_us) = frame.shown_us().checked_sub(from_us) else { continue };

            has_keyframe |= frame.kind == FrameKind::Key;
            if has_keyframe {
                sender.write(&frame, take_began + Duration::from_micros(into_take_us))?;
                self.hub.counters.webrtc_bytes.fetch_add(frame.data.len() as u64, Relaxed);
            }
        }
        Ok(())
    }
}

struct Sender {
    peer: Peer,
    began: Instant,
    last_sent: Duration,
    audio: Option<SentTrack>,
    video: Option<SentTrack>,
}

struct SentTrack {
    mid: Mid,
    payload_type: Pt,
    ticks_per_s: u32,
    next_packet: SeqNo,
}

impl Sender {
    /// Waits for `awaited`, and keeps the connection going meanwhile.
    async fn wait_for<T>(&mut self, awaited: impl Future<Output = T>) -> Result<T, Closed> {
        let mut awaited = pin!(awaited);
        loop {
            self.drive().await?;
            tokio::select! {
                biased;
                waited = self.peer.wait() => waited?,
                value = &mut awaited => return Ok(value),
            }
        }
    }

    async fn drive(&mut self) -> Result<(), Closed> {
        for event in self.peer.drive().await? {
            let Event::MediaAdded(added) = event else { continue };
            if added.direction.is_sending()
                && let Some(writer) = self.peer.rtc.writer(added.mid)
            {
                let chosen = writer.payload_params().find(|params| can_carry_any_frame(params));
                let track =
                    if added.kind == MediaKind::Audio { &mut self.audio } else { &mut self.video };
                *track = chosen.map(|params| SentTrack {
                    mid: added.mid,
                    payload_type: params.pt(),
                    ticks_per_s: params.spec().clock_rate.get(),
                    next_packet: SeqNo::default(),
                });
            }
        }
        Ok(())
    }

    fn write(&mut self, frame: &Frame, time: Duration) -> Result<(), Closed> {
        let is_video = !frame.is_audio();
        let Some(track) = (if is_video { &mut self.video } else { &mut self.audio }) else {
            return Ok(());
        };
        self.last_sent = self.last_sent.max(time);

        let captured = (self.began + time).checked_sub(CLOCK_MARGIN).unwrap_or(self.began);
        #[allow(clippy::cast_possible_truncation, reason = "the clock of RTP wraps around")]
        let ticks = to_ticks(time.as_micros() as u64, track.ticks_per_s) as u32;

        let payloads =
            if is_video { payloads::of_h264(&frame.data) } else { vec![frame.data[..].into()] };
        let count = payloads.len();
        let mut api = self.peer.rtc.direct_api();
        let stream = api.stream_tx_by_mid(track.mid, None).ok_or(Closed)?;

        for (nth, payload) in (1..).zip(payloads) {
            let number = track.next_packet.inc();
            let packet = RtpWrite::new(track.payload_type, number, ticks, captured, payload);
            stream.write_rtp(packet.marker(is_video && nth == count).nackable(is_video));
        }
        Ok(())
    }
}

/// Whether a payload type that a viewer offers suits all our frames. H.264 needs the mode in which
/// a unit spans packets. Its profile does not matter: browsers decode High, although they do not
/// offer it.
fn can_carry_any_frame(params: &PayloadParams) -> bool {
    params.spec().codec == Codec::Opus || params.spec().format.packetization_mode == Some(1)
}
