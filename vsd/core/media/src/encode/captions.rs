//! Makes a subtitle track of the closed captions in a stored video.
//!
//! We take the caption bytes out of the frames, and ffmpeg decodes them from a Scenarist (SCC) file. ffmpeg
//! could also find them itself, but only by decoding every picture.
//!
//! A copied track has the bytes of the file. A transcoded one may have lost some in a filter, so ffmpeg then moves those of
//! the original into tiny frames of H.264. That spares us a parser for each way in which MPEG-2 carries captions.

use std::{fmt::Write, sync::atomic::Ordering::Relaxed};

use bytes::Bytes;
use futures::{SinkExt, StreamExt, channel::mpsc, future::try_join, stream};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
    media::{
        captions::{CAPTIONS_CODEC, CAPTIONS_JOB, CAPTIONS_TITLE},
        details::{TrackDetails, TrackFlag},
        mp4::{Fragment, Header, Mp4Piece, Splitter},
    },
    subtitles::captions_to_webvtt,
};
use vsd_core_cluster::cluster::NodeHost;
use vsd_core_state::{meta::table::JobRecord, stream_format::VideoCodec};

use super::{
    encoder::{Encoder, invalid},
    new_track::{NewTrack, next_subtitle_number},
    reprocess::{Originals, StoredOriginal},
};
use crate::{
    codec::captions::{CaptionPair, codec_with_captions, keep_first_channel, pairs_in},
    frames::mp4::to_us,
    packaging::presentation::Audience,
    upload::{
        cutter::GAP_US_MIN,
        excerpt::{ExcerptError, read_to_end},
        host::{MediaHost, Program},
        segment::SEGMENT_BYTES_MAX,
        track_plan::{MediaPlan, Purpose, TrackPlan},
        writer::ChunkedSegment,
    },
};

/// A channel has one pair for each frame of NTSC, which Scenarist counts as 30 a second.
const PAIRS_PER_S: u64 = 30;
/// Text without a pause for 18 hours.
const PAIRS_MAX: usize = 2_000_000;
/// CC1 is in the language of the audio. Where that is unknown, this is the most likely one.
const USUAL_LANGUAGE: &str = "eng";

/// A pair, and the time in microseconds at which its frame is shown.
type TimedPair = (u64, CaptionPair);

pub(super) fn is_captions_job(job: &JobRecord) -> bool {
    job.renditions == [CAPTIONS_JOB]
}

/// Writes the track.
pub(super) async fn extract_captions<N: NodeHost>(
    new: &NewTrack<'_, N>,
    ffmpeg: &impl Encoder,
    originals: &impl Originals,
) -> Result<Track, Failure> {
    let presentation = new.presentation()?;
    let video = &presentation.picture().ok_or_else(|| invalid("there is no video track"))?.track;

    let mut pairs = if video.transcoded_from.is_some() && new.asset.original().is_some() {
        new.bytes_total.store(new.asset.bytes, Relaxed);
        let host = originals.open(&new.asset, new.bytes_done.clone()).await?;
        let read = read_original(&host, video).await;
        host.read_failure().map_or(read, Err)?
    } else {
        read_track(new, video).await?
    };
    pairs.sort_by_key(|(time_us, _)| *time_us);
    keep_first_channel(&mut pairs);
    // ffmpeg writes a caption only when it leaves the screen.
    pairs.push((video.duration_us, CaptionPair::ERASE_DISPLAY));

    let substation = decode(ffmpeg, scenarist_file(&pairs)).await?;
    let modes = modes_of(&pairs);
    let webvtt = captions_to_webvtt(&String::from_utf8_lossy(&substation), |time_ms| {
        rolls_up_at(&modes, time_ms)
    })
    .ok_or_else(|| invalid("the closed captions never show their text"))?;

    let audio = presentation.audio(Audience::Source);
    let language = audio.first().and_then(|audio| audio.track.language.as_deref());
    let name = format!("s{}", next_subtitle_number(&new.asset));
    let track = Track {
        language: Some(language.unwrap_or(USUAL_LANGUAGE).to_owned()),
        transcoded_from: Some(CAPTIONS_CODEC.to_owned()),
        details: TrackDetails::new(CAPTIONS_TITLE, None, [TrackFlag::HearingImpaired].into()),
        ..Track::new(name, TrackKind::Subtitle, "webvtt")
    };
    let whole = ChunkedSegment::untimed(new.writer.chunks(webvtt.into()));
    new.writer.write(track, stream::iter([whole]), |_, _| {}).await
}

/// Reads the whole track, and returns its pairs in the order of decoding.
async fn read_track<N: NodeHost>(
    new: &NewTrack<'_, N>,
    video: &Track,
) -> Result<Vec<TimedPair>, Failure> {
    let unreadable = || invalid(format!("cannot parse the frames of track {}", video.name));
    let mut reader = PairReader::new(codec_with_captions(&video.codec).ok_or_else(unreadable)?);
    reader.push(&video.init)?;

    let mut chunks = new.read_source(video);
    while let Some(chunk) = chunks.next().await {
        reader.push(&chunk?)?;
    }
    Ok(reader.pairs)
}

/// Returns the pairs of the stream from which this track was transcoded, on the clock of the track.
async fn read_original(host: &impl MediaHost, video: &Track) -> Result<Vec<TimedPair>, Failure> {
    let mut media = host.probe().await?;
    let plan = media.tracks.iter().find(|plan| plan.track.name == video.name);
    let plan = plan.ok_or_else(|| invalid(format!("the original has no track {}", video.name)))?;
    let carrier = TrackPlan { purpose: Purpose::Captions, ..plan.clone().transcoded() };

    let mut reader = read_carrier(host, &media, &carrier).await?;
    if media.keeps_gaps && reader.end_us > video.duration_us + GAP_US_MIN {
        media.keeps_gaps = false;
        reader = read_carrier(host, &media, &carrier).await?;
    }
    Ok(reader.pairs)
}

async fn read_carrier(
    host: &impl MediaHost,
    media: &MediaPlan,
    carrier: &TrackPlan,
) -> Result<PairReader, Failure> {
    let process = host.start_process(media, std::slice::from_ref(carrier)).await?;

    let mut reader = PairReader::new(VideoCodec::H264);
    read_to_end(host, process, |bytes| reader.push(bytes).map_err(ExcerptError::Interrupted))
        .await?;
    Ok(reader)
}

/// Takes the pairs out of a fragmented MP4.
struct PairReader {
    codec: VideoCodec,
    splitter: Splitter,
    header: Option<Header>,
    pairs: Vec<TimedPair>,
    end_us: u64,
}

impl PairReader {
    fn new(codec: VideoCodec) -> Self {
        Self { codec, splitter: Splitter::default(), header: None, pairs: Vec::new(), end_us: 0 }
    }

    fn push(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        for piece in self.splitter.push(bytes).map_err(invalid)? {
            match piece {
                Mp4Piece::Init(init) => self.header = Header::of_init(&init),
                Mp4Piece::Fragment(fragment) => self.read_fragment(&fragment),
            }
        }

        if self.pairs.len() > PAIRS_MAX {
            return Err(invalid("the captions exceed the maximum of 18 hours of text"));
        }
        Ok(())
    }

    fn read_fragment(&mut self, fragment: &Fragment) {
        let Some(header) = &self.header else { return };
        self.end_us = fragment.end_us;

        for frame in fragment.samples(header).unwrap_or_default() {
            let time_us = to_us(frame.time.max(0).cast_unsigned(), header.timescale);
            let pairs = pairs_in(self.codec, &frame.data);
            self.pairs.extend(pairs.into_iter().map(|pair| (time_us, pair)));
        }
    }
}

/// The times in milliseconds at which a mode is chosen, and whether it is to roll up.
fn modes_of(pairs: &[TimedPair]) -> Vec<(u64, bool)> {
    let chosen = |(time_us, pair): &TimedPair| Some((time_us / 1_000, pair.selects_roll_up()?));
    pairs.iter().filter_map(chosen).collect()
}

fn rolls_up_at(modes: &[(u64, bool)], time_ms: u64) -> bool {
    let earlier = &modes[..modes.partition_point(|(chosen_ms, _)| *chosen_ms <= time_ms)];
    earlier.last().is_some_and(|(_, rolls_up)| *rolls_up)
}

/// Writes a line for each pair. No two get the same time, because ffmpeg would drop one if they are equal.
fn scenarist_file(pairs: &[TimedPair]) -> Bytes {
    let mut file = "Scenarist_SCC V1.0\n\n".to_owned();
    let mut first_free = 0;
    for (time_us, CaptionPair([first, second])) in pairs {
        let tick = (time_us.saturating_mul(PAIRS_PER_S) / 1_000_000).max(first_free);
        first_free = tick + 1;

        let seconds = tick / PAIRS_PER_S;
        let clock = format!("{:02}:{:02}:{:02}", seconds / 3_600, seconds / 60 % 60, seconds % 60);
        let _ = writeln!(file, "{clock}:{:02}\t{first:02x}{second:02x}", tick % PAIRS_PER_S);
    }
    file.into()
}

/// Has ffmpeg convert a Scenarist file to SubStation Alpha.
async fn decode(ffmpeg: &impl Encoder, scenarist: Bytes) -> Result<Vec<u8>, Failure> {
    let (mut input, fed) = mpsc::channel(0);
    let mut process = ffmpeg.start("-format_whitelist scc -copyts -f scc", fed, "-f ass").await?;

    // If ffmpeg does not take its input, its exit status says why.
    let feeding = async move {
        drop(input.send(scenarist).await);
        Ok(())
    };
    let decoded = try_join(feeding, read_output(&mut process)).await;
    process.kill().await;
    Ok(decoded?.1)
}

async fn read_output(process: &mut impl Program) -> Result<Vec<u8>, Failure> {
    let mut output = Vec::new();
    while let Some((_, bytes)) = process.read().await? {
        output.extend_from_slice(&bytes);
        if output.len() > SEGMENT_BYTES_MAX {
            return Err(invalid("the captions exceed the maximum of 32 MiB"));
        }
    }
    process.wait().await?;
    Ok(output)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_pairs_of_one_frame_get_different_times() {
        let pair = (3_661_500_000, CaptionPair([0xec, 0xec]));
        let file = scenarist_file(&[pair, pair]);
        assert!(file.ends_with(b"\n01:01:01:15\tecec\n01:01:01:16\tecec\n"), "{file:?}");
    }
}
