//! Takes the index of an MP4 through the child that lists its samples, and the daemon's checks of that list.

use bytes::Bytes;
use serde_json::{Value, json};
use vs_core::{codec, media::mp4::Splitter};
use vsd_core_media::upload::{
    ordinary::{IndexFacts, read_index},
    remux::{
        remuxer::Remuxer,
        table::{Coding, ListedTrack, SampleTable},
        timeline::plan_timelines,
    },
    track_plan::{MediaError, plan_media},
};

/// The length that the file is said to have.
const FILE_BYTES: u64 = 256 << 10;

/// Whether its tracks could be made without ffmpeg.
pub(crate) fn accepts(moov: &[u8]) -> bool {
    let Ok(IndexFacts { table, report }) = read_index(moov) else { return false };
    if let Ok(report) = report {
        assert!(
            !matches!(plan_media(report.as_bytes()), Err(MediaError::Unreadable(_))),
            "{report}"
        );
    }
    assert_eq!(codec::decode::<SampleTable>(&codec::encode(&table)).ok().as_ref(), Some(&table));

    let streams: Vec<_> = (0..table.streams).map(|index| as_probed(&table, index)).collect();
    let probe = json!({ "format": { "format_name": "mov" }, "streams": streams });
    let Ok(media) = plan_media(probe.to_string().as_bytes()) else { return false };
    let Ok(timelines) = plan_timelines(&table, &media, &media.tracks, FILE_BYTES) else {
        return false;
    };

    let file = file_with_frames(&table);
    let mut remuxer = Remuxer::new(timelines);
    let mut splitters: Vec<_> = media.tracks.iter().map(|_| Splitter::default()).collect();
    while let Some(run) = remuxer.next_run() {
        let read = file.slice(position(run.range.start)..position(run.range.end));
        let Ok(output) = remuxer.push(&run, &read) else { return false };
        for (track, bytes) in output {
            splitters[track].push(&bytes).expect("the output is fragmented MP4");
        }
    }
    splitters
        .into_iter()
        .for_each(|splitter| splitter.finish().expect("its last fragment is whole"));
    true
}

/// A file in which each sample that has room for it is one NAL unit, behind a length of four bytes.
fn file_with_frames(table: &SampleTable) -> Bytes {
    const IDR_SLICE: u8 = 5;
    const OTHER_SLICE: u8 = 1;

    let mut file = vec![0; position(FILE_BYTES)];
    for sample in table.tracks.iter().flat_map(|track| &track.samples).filter(|it| it.bytes > 4) {
        let unit = &mut file[position(sample.offset)..];
        unit[..4].copy_from_slice(&(sample.bytes - 4).to_be_bytes());
        unit[4] = if sample.is_sync { IDR_SLICE } else { OTHER_SLICE };
    }
    file.into()
}

fn position(offset: u64) -> usize {
    usize::try_from(offset).expect("the file is small")
}

/// The stream as an ffprobe would report it that agrees with the table.
fn as_probed(table: &SampleTable, index: usize) -> Value {
    match table.tracks.iter().find(|track| track.stream == index) {
        Some(ListedTrack { coding: Coding::Video(video), .. }) => json!({
            "index": index,
            "codec_type": "video",
            "codec_name": if video.is_hevc { "hevc" } else { "h264" },
            "width": video.width,
            "height": video.height,
            "pix_fmt": "yuv420p",
        }),
        Some(ListedTrack { coding: Coding::Aac(_), timescale, .. }) => json!({
            "index": index,
            "codec_type": "audio",
            "codec_name": "aac",
            "sample_rate": timescale.to_string(),
            "channels": 2,
        }),
        None => json!({ "index": index, "codec_type": "data" }),
    }
}
