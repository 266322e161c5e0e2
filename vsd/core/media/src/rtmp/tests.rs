//! What ffmpeg does not send: other ways to cut chunks, and too much of everything.

use bytes::{BufMut, BytesMut};

use super::{
    amf::{self, Value},
    chunks::{self, OPEN_BYTES_MAX, Reader},
    session::{
        COMMAND, CONNECTION, Event, HANDSHAKE_BYTES, STRANGER_BYTES_MAX, Session, USER_CONTROL,
    },
};
use crate::frames::{Input, flv::AUDIO_TAG};

/// A whole header with an extended time.
fn header(chunk_stream: u8, time_ms: u32, length: usize) -> Vec<u8> {
    let mut bytes = vec![chunk_stream, 0xff, 0xff, 0xff];
    bytes.put_uint(length as u64, 3);
    bytes.put_u8(AUDIO_TAG);
    bytes.put_u32_le(1);
    bytes.put_u32(time_ms);
    bytes
}

fn after_handshake() -> Session {
    let mut session = Session::default();
    session.receive(&[3; 1 + 2 * HANDSHAKE_BYTES]).expect("it is short");
    assert!(matches!(session.next_event(), Ok(None)));
    session
}

#[test]
fn interleaved_messages_arrive_whole_whether_or_not_their_time_is_repeated() {
    let late_ms: u32 = 5 * 3_600_000;
    let sent = [
        &header(4, late_ms, 200)[..],
        &[b'a'; 128],
        &header(6, late_ms + 1, 200),
        &[b'b'; 128],
        &[0xc4],
        &late_ms.to_be_bytes(),
        &[b'a'; 72],
        &[0xc6],
        &[b'b'; 72],
    ];

    let mut reader = Reader::default();
    let mut input = BytesMut::new();
    let mut messages = Vec::new();
    for byte in sent.concat() {
        input.put_u8(byte);
        let message = reader.next(&mut input).expect("it is valid");
        messages.extend(message.map(|message| (message.time_ms, message.body.to_vec())));
    }

    assert_eq!(messages, [(late_ms, vec![b'a'; 200]), (late_ms + 1, vec![b'b'; 200])]);
}

#[test]
fn the_clock_goes_on_where_its_32_bits_end() {
    let mut session = after_handshake();
    session.accept();

    let [before_us, after_us] = [u32::MAX - 9, 10].map(|time_ms| {
        session.receive(&[header(4, time_ms, 3), vec![0xaf, 1, 0]].concat()).expect("it is short");
        let Ok(Some(Event::Media(Input::Frame(frame)))) = session.next_event() else {
            panic!("no frame")
        };
        frame.time_us
    });

    assert_eq!(after_us - before_us, 20_000);
}

#[test]
fn a_ping_is_answered_with_its_time() {
    let mut session = after_handshake();
    session.take_output();

    let mut ping = Vec::new();
    chunks::write(&mut ping, CONNECTION, USER_CONTROL, &[0, 6, 1, 2, 3, 4]);
    session.receive(&ping).expect("it is short");
    assert!(matches!(session.next_event(), Ok(None)));
    assert!(session.take_output().ends_with(&[0, 7, 1, 2, 3, 4]));
}

#[test]
fn a_stranger_meets_a_limit_on_everything() {
    let refusal_of = |bytes: &[u8]| {
        let mut session = after_handshake();
        let outcome = session.receive(bytes).and_then(|()| session.next_event());
        outcome.expect_err("it is refused").why.concat()
    };
    let many_streams: Vec<_> = (2..20).flat_map(|id| header(id, 0, 0)).collect();
    let shrinking = [header(4, 0, 200), vec![0; 128], header(4, 0, 1)].concat();
    let flood = vec![0; STRANGER_BYTES_MAX.try_into().expect("it is small")];
    let mut long_command = Vec::new();
    chunks::write(&mut long_command, CONNECTION, COMMAND, &[5; 9_000]);

    assert!(refusal_of(&header(4, 0, OPEN_BYTES_MAX + 1)).contains("longer than 8 MiB"));
    assert!(refusal_of(&many_streams).contains("more than 16 chunk streams"));
    assert!(refusal_of(&shrinking).contains("length of a message changed"));
    assert!(refusal_of(&flood).contains("before the stream key"));
    assert!(refusal_of(&long_command).contains("too long"));

    let nested = |depth| (1..depth).fold(Value::Null, |inner, _| Value::Object(vec![("a", inner)]));
    assert_eq!(amf::decode(&amf::encode(&[nested(8), nested(9)])), [nested(8)]);
}
