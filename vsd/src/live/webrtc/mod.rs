//! WebRTC on one UDP port: WHIP in (RFC 9725) and WHEP out. str0m does ICE, DTLS, SRTP and RTP.
//!
//! Each connection is a task of its own, so that a panic on its input ends no other.

mod burst;
mod payloads;
pub(super) mod peer;
pub(super) mod port;
pub(super) mod whep;
pub(super) mod whip;
