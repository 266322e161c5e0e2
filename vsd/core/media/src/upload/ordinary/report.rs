//! Writes what ffprobe would print of a file as a whole.

use serde_json::{Value, json};
use vs_core::media::boxes::{boxes, u32_at};

use super::{streams, tags};
use crate::upload::remux::{
    index::{timescale_of, version_0},
    table::{ListedTrack, SampleTable},
    timeline::start_time,
    unusual::{Unusual, require},
};

const FORMAT_NAME: &str = "mov,mp4,m4a,3gp,3g2,mj2";
/// A phone writes up to eight tracks, most of them with metadata.
const STREAMS_MAX: usize = 16;
/// By how much the duration of the movie may differ from the end of its longest track. Older releases of ffprobe report
/// the former, and newer ones the latter.
const END_US_IGNORED: u64 = 50_000;

pub(super) fn write(moov: &[u8], table: &SampleTable) -> Result<Value, Unusual> {
    const DURATION_AT: usize = 16;
    require(table.streams <= STREAMS_MAX, "it has many streams")?;
    require(table.tracks.iter().map(start_time).min() == Some(0), "it does not start at 0")?;

    let mvhd = version_0(moov, b"mvhd")?;
    let ticks = u32_at(mvhd, DURATION_AT).ok_or("its header is cut off")?;
    let duration_us = streams::to_us(ticks.into(), timescale_of(mvhd)?);
    let end_us = table.tracks.iter().map(end_us).max().unwrap_or(0);
    require(duration_us.abs_diff(end_us) <= END_US_IGNORED, "its header has another duration")?;

    let traks = boxes(moov).filter(|(kind, _)| kind == b"trak").enumerate();
    let streams = traks.map(|(index, (_, trak))| {
        streams::describe(index, trak, table.tracks.iter().find(|track| track.stream == index))
    });
    Ok(json!({
        "streams": streams.collect::<Result<Vec<_>, _>>()?,
        "format": {
            "format_name": FORMAT_NAME,
            "duration": streams::as_seconds(duration_us),
            "tags": tags::of_movie(moov, mvhd)?,
        },
    }))
}

fn end_us(track: &ListedTrack) -> u64 {
    let ticks = match track.edit {
        Some(edit) => u64::from(edit.delay) + edit.duration,
        None => streams::sample_ticks(track),
    };
    streams::to_us(ticks, track.timescale)
}
