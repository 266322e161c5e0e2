//! One connection: the handshake, the commands up to `publish`, and then the media.

use bytes::{Buf, BufMut, BytesMut};
use vs_core::{
    error::{ErrorCode, Failure},
    media::boxes::u32_at,
    token::Secret,
};

use super::{
    amf::{
        self, Value,
        Value::{Null, Number, Object, Text},
    },
    chunks::{self, Lane, Message, violation},
};
use crate::frames::{Input, flv};

/// All that is read before a key is accepted. OBS sends 3.5 KB.
pub(super) const STRANGER_BYTES_MAX: u64 = 64 << 10;
const COMMAND_BYTES_MAX: usize = 8 << 10;
/// ffmpeg prints no longer reason.
const REASON_BYTES_MAX: usize = 250;

const VERSION: u8 = 3;
pub(super) const HANDSHAKE_BYTES: usize = 1_536;

// The kinds of messages.
const ACKNOWLEDGEMENT: u8 = 3;
pub(super) const USER_CONTROL: u8 = 4;
const WINDOW_SIZE: u8 = 5;
const PEER_BANDWIDTH: u8 = 6;
const AMF3_COMMAND: u8 = 17;
pub(super) const COMMAND: u8 = 20;

// The events of user control.
const PING: [u8; 2] = [0, 6];
const PONG: [u8; 2] = [0, 7];

const CONTROL: Lane = Lane { chunk_stream: 2, message_stream: 0 };
pub(super) const CONNECTION: Lane = Lane { chunk_stream: 3, message_stream: 0 };
const STREAM: Lane = Lane { chunk_stream: 5, message_stream: 1 };

/// The largest that all clients read as positive. A publisher that exits with an unread
/// acknowledgement resets its connection, and so loses the last frames that it has sent.
const WINDOW_BYTES: u32 = i32::MAX.cast_unsigned();
/// Times begin here, so that a publisher's clock can step back.
const FIRST_TIME_MS: u64 = 1 << 32;

#[derive(Debug)]
pub enum Event {
    /// The client has said who it is. It sends its key only after this.
    Connect,
    /// To be answered with [`Session::accept`] or [`Session::refuse`]. `None` is no key at all.
    Publish(Option<Secret>),
    Media(Input),
    /// The publisher has said goodbye.
    End,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Greeting,
    Echo,
    Commands,
    Publishing,
}

#[derive(Debug, Default)]
pub struct Session {
    stage: Stage,
    input: BytesMut,
    output: Vec<u8>,
    reader: chunks::Reader,
    /// The transaction of a `connect` that is not answered yet.
    connecting: Option<f64>,
    received_bytes: u64,
    acknowledged_bytes: u64,
    /// After how many bytes the client wants an acknowledgement, if it has said so.
    window_bytes: Option<u32>,
    /// The last time as it was sent, and the same on a clock that does not wrap around.
    clock: Option<(u32, u64)>,
}

impl Session {
    pub fn receive(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.received_bytes += bytes.len() as u64;
        if self.stage != Stage::Publishing && self.received_bytes > STRANGER_BYTES_MAX {
            return Err(violation("too much data before the stream key"));
        }
        self.input.extend_from_slice(bytes);

        let window_bytes = self.window_bytes.unwrap_or(WINDOW_BYTES);
        if self.received_bytes - self.acknowledged_bytes >= window_bytes.into() {
            self.acknowledged_bytes = self.received_bytes;
            chunks::write(
                &mut self.output,
                CONTROL,
                ACKNOWLEDGEMENT,
                &self.received_bytes.to_be_bytes()[4..],
            );
        }
        Ok(())
    }

    /// What has to be sent to the client.
    pub fn take_output(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.output)
    }

    /// `None` if more bytes are needed.
    pub fn next_event(&mut self) -> Result<Option<Event>, Failure> {
        if !self.shake_hands()? {
            return Ok(None);
        }
        if let Some(transaction) = self.connecting.take() {
            self.welcome(transaction);
        }

        while let Some(message) = self.reader.next(&mut self.input)? {
            if let Some(event) = self.handle(message)? {
                return Ok(Some(event));
            }
        }
        Ok(None)
    }

    pub fn accept(&mut self) {
        self.stage = Stage::Publishing;
        let started = status("status", "NetStream.Publish.Start", "The stream is live.");
        self.send(STREAM, &[Text("onStatus"), Number(0.0), Null, started]);
    }

    /// Tells the client why the connection ends.
    pub fn refuse(&mut self, reason: &str) {
        let reason = &reason[..reason.floor_char_boundary(REASON_BYTES_MAX)];

        if let Some(transaction) = self.connecting.take() {
            let refusal = status("error", "NetConnection.Connect.Rejected", reason);
            self.send(CONNECTION, &[Text("_error"), Number(transaction), Null, refusal]);
        } else if matches!(self.stage, Stage::Commands | Stage::Publishing) {
            // It is the one code at which all of OBS, ffmpeg and the apps of phones show the reason.
            let refusal = status("error", "NetStream.Publish.BadName", reason);
            self.send(STREAM, &[Text("onStatus"), Number(0.0), Null, refusal]);
        }
    }

    /// Returns whether the handshake is complete.
    fn shake_hands(&mut self) -> Result<bool, Failure> {
        if self.stage == Stage::Greeting {
            if self.input.first().is_some_and(|version| *version != VERSION) {
                return Err(violation("invalid first byte of the handshake"));
            }
            let Some(greeting) = self.input.get(1..=HANDSHAKE_BYTES) else { return Ok(false) };

            // With zeros for the server's version, no client expects Flash's signatures.
            self.output.put_u8(VERSION);
            self.output.put_bytes(0, HANDSHAKE_BYTES);
            self.output.put_slice(greeting);
            self.input.advance(1 + HANDSHAKE_BYTES);
            self.stage = Stage::Echo;
        }

        if self.stage == Stage::Echo && self.input.len() >= HANDSHAKE_BYTES {
            self.input.advance(HANDSHAKE_BYTES);
            self.stage = Stage::Commands;
        }
        Ok(self.stage != Stage::Echo)
    }

    fn handle(
        &mut self,
        Message { kind, time_ms, body }: Message,
    ) -> Result<Option<Event>, Failure> {
        match kind {
            flv::AUDIO_TAG | flv::VIDEO_TAG if self.stage == Stage::Publishing => {
                Ok(flv::parse_tag(kind, self.unwrapped_us(time_ms), body)?.map(Event::Media))
            }
            COMMAND => self.command(&body),
            // It is AMF0 too, behind one byte.
            AMF3_COMMAND => self.command(body.get(1..).unwrap_or_default()),
            USER_CONTROL if let Some(time @ [_, _, _, _]) = body.strip_prefix(&PING) => {
                chunks::write(&mut self.output, CONTROL, USER_CONTROL, &[&PONG, time].concat());
                Ok(None)
            }
            WINDOW_SIZE => {
                self.window_bytes = u32_at(&body, 0);
                Ok(None)
            }
            _ => Ok(None),
        }
    }

    fn command(&mut self, body: &[u8]) -> Result<Option<Event>, Failure> {
        if body.len() > COMMAND_BYTES_MAX {
            return Err(violation("a command is too long"));
        }
        let values = amf::decode(body);
        let [Text(name), Number(transaction), ref arguments @ ..] = values[..] else {
            return Err(violation("a command has no name"));
        };

        Ok(match (self.stage, name, arguments) {
            (Stage::Commands, "connect", _) => {
                self.connecting = Some(transaction);
                Some(Event::Connect)
            }
            (Stage::Commands, "createStream", _) => {
                let id = Number(STREAM.message_stream.into());
                self.send(CONNECTION, &[Text("_result"), Number(transaction), Null, id]);
                None
            }
            (Stage::Commands, "publish", [_, Text(path), ..]) => Some(Event::Publish(key_in(path))),
            (Stage::Publishing, "deleteStream" | "closeStream", _) => Some(Event::End),
            (_, "play", _) => {
                let failure =
                    Failure::new(ErrorCode::NotSupported, "RTMP playback is not supported");
                return Err(failure.hint("see `vsctl live show` for where to watch"));
            }
            _ => None,
        })
    }

    fn welcome(&mut self, transaction: f64) {
        const DYNAMIC_LIMIT: u8 = 2;

        let window = WINDOW_BYTES.to_be_bytes();
        chunks::write(&mut self.output, CONTROL, WINDOW_SIZE, &window);
        chunks::write(
            &mut self.output,
            CONTROL,
            PEER_BANDWIDTH,
            &[&window[..], &[DYNAMIC_LIMIT]].concat(),
        );

        let server =
            Object(vec![("fmsVer", Text("FMS/3,0,1,123")), ("capabilities", Number(31.0))]);
        let connected = status("status", "NetConnection.Connect.Success", "Connected.");
        self.send(CONNECTION, &[Text("_result"), Number(transaction), server, connected]);
    }

    fn unwrapped_us(&mut self, sent_ms: u32) -> u64 {
        let (last_sent_ms, last_ms) = self.clock.unwrap_or((sent_ms, FIRST_TIME_MS));
        let step_ms = sent_ms.wrapping_sub(last_sent_ms).cast_signed();
        let time_ms = last_ms.saturating_add_signed(step_ms.into());

        self.clock = Some((sent_ms, time_ms));
        time_ms.saturating_mul(1_000)
    }

    fn send(&mut self, lane: Lane, values: &[Value<'_>]) {
        chunks::write(&mut self.output, lane, COMMAND, &amf::encode(values));
    }
}

/// Some programs append a query, and people paste blanks along.
fn key_in(path: &str) -> Option<Secret> {
    Secret::parse(path.split('?').next()?.trim())
}

fn status<'a>(level: &'a str, code: &'a str, description: &'a str) -> Value<'a> {
    Object(vec![("level", Text(level)), ("code", Text(code)), ("description", Text(description))])
}
