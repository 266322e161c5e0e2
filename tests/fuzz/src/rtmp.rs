//! Takes a publisher's bytes through all the code of a node that parses them (SEC-1).

use vs_core::error::Failure;
use vsd_core_media::{
    codec::{
        nal,
        video::{of_h264_units, self_contained},
    },
    frames::{Frame, Input, mp4},
    live::{
        packager::Packager,
        sequencer::{Sequencer, TrackTimes},
        tracks::is_plain_h264,
    },
    rtmp::{Event, Session},
};

const HANDSHAKE: [u8; 3_073] = [3; 3_073];
/// The size of each read. It is odd, so that headers are split at every offset.
const READ_BYTES: usize = 97;

/// Whether something could be recorded.
pub(crate) fn accepts(bytes: &[u8]) -> bool {
    receive(bytes).and_then(package).is_ok_and(|parts| parts > 0)
}

fn receive(bytes: &[u8]) -> Result<Vec<Input>, Failure> {
    let mut session = Session::default();
    session.receive(&HANDSHAKE)?;

    let mut inputs = Vec::new();
    for read in bytes.chunks(READ_BYTES) {
        session.receive(read)?;
        while let Some(event) = session.next_event()? {
            match event {
                Event::Publish(_) => session.accept(),
                Event::Media(input) => inputs.push(input),
                Event::Connect => {}
                Event::End => return Ok(inputs),
            }
        }
    }
    Ok(inputs)
}

fn package(inputs: Vec<Input>) -> Result<usize, Failure> {
    let mut video = None;
    let mut audio = None;
    let mut frames = Vec::new();
    for input in inputs {
        match input {
            Input::Video(format) => video = Some(format),
            Input::Audio(format) => audio = Some(format),
            Input::Frame(frame) => frames.push(frame),
        }
    }
    let Some(video) = video else { return Ok(0) };
    let _ = (mp4::init(Some(&video), audio.as_ref()), is_plain_h264(&video));

    let mut sequencer = Sequencer::new(audio.clone(), TrackTimes::default());
    let mut items = Vec::new();
    for frame in frames {
        // WebRTC has frames with start codes, in both directions.
        let data = self_contained(&video, frame.data);
        let _ = of_h264_units(&nal::split_at_start_codes(&nal::with_start_codes(&data)));
        items.extend(sequencer.push(Frame { data, ..frame })?);
    }

    let mut packager = Packager::new(audio);
    Ok(items.into_iter().chain(sequencer.finish()).filter_map(|item| packager.push(item)).count())
}
