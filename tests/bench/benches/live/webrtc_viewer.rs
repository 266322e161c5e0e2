//! A viewer over WHEP. It decrypts its packets and sends reports, and decodes nothing.

use std::{
    sync::atomic::{AtomicUsize, Ordering::Relaxed},
    time::Instant,
};

use str0m::{
    Candidate, Event, Input, Output, Rtc,
    change::SdpAnswer,
    media::{Direction, MediaKind},
    net::{Protocol, Receive},
};
use tokio::{net::UdpSocket, time::timeout_at};

use crate::{common::BenchResult, http::Http};

/// Plays a live stream over WebRTC and counts the bytes received. Returns only on an error.
pub(crate) async fn watch(url: &str, received_bytes: &AtomicUsize) -> BenchResult<()> {
    let socket = UdpSocket::bind("127.0.0.1:0").await?;
    let own = socket.local_addr()?;
    let mut rtc = connect(url, Candidate::host(own, Protocol::Udp)?).await?;

    let mut buffer = [0; 2_000];
    while rtc.is_alive() {
        match rtc.poll_output()? {
            Output::Transmit(datagram) => {
                socket.send_to(&datagram.contents, datagram.destination).await?;
            }
            Output::Event(Event::RtpPacket(packet)) => {
                received_bytes.fetch_add(packet.payload.len(), Relaxed);
            }
            Output::Event(_) => {}
            Output::Timeout(due) => {
                match timeout_at(due.into(), socket.recv_from(&mut buffer)).await {
                    Ok(received) => {
                        let (length, from) = received?;
                        let datagram = Receive::new(Protocol::Udp, from, own, &buffer[..length])?;
                        rtc.handle_input(Input::Receive(Instant::now(), datagram))?;
                    }
                    Err(_) => rtc.handle_input(Input::Timeout(Instant::now()))?,
                }
            }
        }
    }
    Err("the server has closed a connection of WebRTC".into())
}

async fn connect(url: &str, own: Candidate) -> BenchResult<Box<Rtc>> {
    let mut rtc = Box::new(Rtc::builder().set_rtp_mode(true).build(Instant::now()));
    rtc.add_local_candidate(own);

    let mut change = rtc.sdp_api();
    for kind in [MediaKind::Video, MediaKind::Audio] {
        change.add_media(kind, Direction::RecvOnly, None, None, None);
    }
    let (offer, pending) = change.apply().ok_or("there is nothing to offer")?;

    let answer = Http::new().offer(url, offer.to_sdp_string()).await?;
    rtc.sdp_api().accept_answer(pending, SdpAnswer::from_sdp_string(&answer)?)?;
    Ok(rtc)
}
