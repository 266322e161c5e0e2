//! One connection: answers its offer, and drives str0m with datagrams and time.

use std::{
    net::{IpAddr, SocketAddr},
    pin::Pin,
    sync::Arc,
    time::{Duration, Instant},
};

use str0m::{
    Candidate, Event, Input, Output, Rtc,
    change::SdpOffer,
    net::{Protocol, Receive},
    rtp::Extension,
};
use tokio::{sync::mpsc, time::Sleep};
use uuid::Uuid;
use vs_core::error::{ErrorCode, Failure};

use super::{
    burst,
    port::{Datagram, UdpPort},
};

/// How long a client may be silent. Clients send a check or a report every few seconds.
const SILENCE_MAX: Duration = Duration::from_secs(15);
/// The most media sections in an offer: one for video and one for audio, with room for a data
/// channel.
const MEDIA_SECTIONS_MAX: usize = 4;
/// The most rounds in a row that send nothing. This keeps a connection whose timer does not advance
/// from taking a core.
const IDLE_ROUNDS_MAX: u32 = 8;
/// The usual id of the RTP extension that names a media section. An offer may name another.
const MID_EXTENSION_ID: u8 = 4;

#[derive(Debug)]
pub(crate) struct Peer {
    /// The id of the connection. Whoever knows it can end the connection.
    pub(crate) id: Uuid,
    pub(crate) answer: String,
    pub(super) rtc: Box<Rtc>,
    port: Arc<UdpPort>,
    candidates: Vec<SocketAddr>,
    inbox: mpsc::Receiver<Datagram>,
    timer: Pin<Box<Sleep>>,
    last_heard: Instant,
}

/// Who is at the other end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    Publisher,
    Viewer,
}

/// The connection has ended, for whatever reason.
#[derive(Debug)]
pub(super) struct Closed;

impl From<str0m::RtcError> for Closed {
    fn from(error: str0m::RtcError) -> Self {
        tracing::debug!(%error, "a WebRTC connection failed");
        Self
    }
}

impl Peer {
    /// Accepts an offer. The client is told to try the port at each of these addresses.
    pub(crate) fn accept(
        port: Arc<UdpPort>,
        ips: &[IpAddr],
        side: Side,
        offer: &str,
    ) -> Result<Self, Failure> {
        let invalid = |why: String| {
            Failure::new(ErrorCode::Invalid, "the offer is not valid SDP for WebRTC").because(why)
        };
        if offer.matches("\nm=").count() > MEDIA_SECTIONS_MAX {
            return Err(invalid(format!("it has more than {MEDIA_SECTIONS_MAX} tracks")));
        }
        let offer = SdpOffer::from_sdp_string(offer).map_err(|error| invalid(error.to_string()))?;

        // With ICE lite this node only answers, so an offer cannot make it send to any address.
        let mut config = Rtc::builder()
            .set_ice_lite(true)
            .clear_codecs()
            .enable_h264(true)
            .enable_opus(true, false);
        if side == Side::Viewer {
            // The other extensions serve a sender that adapts its rate, and cost time in each packet.
            config =
                config.clear_extension_map().set_extension(MID_EXTENSION_ID, Extension::RtpMid);
        }

        let mut rtc = Box::new(config.build(Instant::now()));
        let mut candidates: Vec<_> =
            ips.iter().map(|ip| SocketAddr::new(*ip, port.addr.port())).collect();
        candidates.retain(|addr| {
            Candidate::host(*addr, Protocol::Udp)
                .is_ok_and(|it| rtc.add_local_candidate(it).is_some())
        });
        if candidates.is_empty() {
            let failure =
                Failure::new(ErrorCode::NotSupported, "this node has no address for WebRTC");
            return Err(failure.hint("set live.public_address"));
        }

        let answer = rtc
            .sdp_api()
            .accept_offer(offer)
            .map_err(|error| invalid(error.to_string()))?
            .to_sdp_string();
        if !answer.contains(" H264/90000") {
            let failure = Failure::new(ErrorCode::MediaRejected, "the offer has no H.264 video");
            return Err(failure.hint("use H.264; Firefox requires the OpenH264 plug-in"));
        }

        let id = Uuid::new_v4();
        let inbox = port.register(id, rtc.direct_api().local_ice_credentials().ufrag);
        let timer = Box::pin(tokio::time::sleep(Duration::ZERO));
        Ok(Self { id, answer, rtc, port, candidates, inbox, timer, last_heard: Instant::now() })
    }

    /// Sends what is due, and returns what has happened. It has to follow every change of `rtc`.
    pub(super) async fn drive(&mut self) -> Result<Vec<Event>, Closed> {
        let mut events = Vec::new();
        let mut datagrams = Vec::new();
        let now = Instant::now();

        // A packet is due each time that str0m asks for the present, until it has none left.
        let mut idle_rounds = 0;
        let due = loop {
            match self.rtc.poll_output()? {
                Output::Transmit(datagram) => {
                    datagrams.push(datagram);
                    idle_rounds = 0;
                }
                Output::Event(event) => events.push(event),
                Output::Timeout(due) if due > now || idle_rounds == IDLE_ROUNDS_MAX => break due,
                Output::Timeout(_) => {
                    self.rtc.handle_input(Input::Timeout(now))?;
                    idle_rounds += 1;
                }
            }
        };
        burst::send_all(&self.port.socket, &datagrams).await;

        let give_up_at = self.last_heard + SILENCE_MAX;
        if !self.rtc.is_alive() || now > give_up_at {
            return Err(Closed);
        }
        self.timer.as_mut().reset(due.min(give_up_at).max(now + Duration::from_millis(1)).into());
        Ok(events)
    }

    /// Waits for a datagram, or until something is due. Cancel-safe.
    pub(super) async fn wait(&mut self) -> Result<(), Closed> {
        let (from, datagram) = tokio::select! {
            received = self.inbox.recv() => received.ok_or(Closed)?,
            () = &mut self.timer => return Ok(()),
        };

        // Behind a router nobody knows which address it was sent to, and any of ours will do.
        let to = self.candidates.iter().find(|own| own.is_ipv4() == from.is_ipv4());
        if let Some(received) =
            to.and_then(|to| Receive::new(Protocol::Udp, from, *to, &datagram).ok())
        {
            self.last_heard = Instant::now();
            self.rtc.handle_input(Input::Receive(self.last_heard, received))?;
        }
        Ok(())
    }

    /// Ends the connection and tells the client, so that it need not wait for a timeout.
    pub(super) async fn close(mut self) {
        if self.rtc.close().is_ok() {
            let _ = self.drive().await;
        }
    }
}

impl Drop for Peer {
    fn drop(&mut self) {
        self.port.close(self.id);
    }
}
