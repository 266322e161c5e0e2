//! WebRTC on one UDP port: WHIP in (RFC 9725) and WHEP out. str0m does ICE, DTLS, SRTP and RTP.
//!
//! Each connection is a task of its own, so that a panic on its input ends no other.

mod burst;
mod payloads;
pub(crate) mod peer;
pub(crate) mod port;
pub(crate) mod whep;
pub(crate) mod whip;
