//! What the pane shows of still, interlaced and HDR pictures.

use std::{
    process::Command,
    time::{Duration, Instant},
};

use tokio_util::task::TaskTracker;
use vs_core::manifest::{Track, TrackKind};

use super::{decoder::Decoder, target::FrameRate, video::VideoDecoders};
use crate::chunk_store::Chunk;

/// A decoder that was fed one segment, which ffmpeg makes with these arguments.
fn decoder_of(args: &str) -> Decoder {
    let args = format!(
        "-v error -f lavfi -i {args} -c:v libx264 -crf 5 -movflags +delay_moov+frag_keyframe -f \
         mp4 -"
    );
    let mut track =
        Command::new("ffmpeg").args(args.split_whitespace()).output().expect("ffmpeg runs").stdout;
    let segment = track.split_off(
        track.windows(4).position(|kind| kind == b"moof").expect("it has a fragment") - 4,
    );
    let mut decoder = Decoder::new(
        0,
        Track { init: track, ..Track::new("v0", TrackKind::Video, "h264") },
        TaskTracker::new(),
    );
    decoder.feed(Duration::ZERO, Chunk::Memory(segment.into()));
    decoder.flush();
    decoder
}

/// The two pixels in the middle of the first frame that is shown at this time.
async fn pixels_at(decoder: Decoder, position: Duration) -> [[u8; 3]; 2] {
    let mut video = VideoDecoders::default();
    let began = Instant::now();
    video.show_from(Duration::ZERO, decoder);
    loop {
        if let Some(frame) = video.advance_to(position, Some((32, 32)), FrameRate::ForPlaying) {
            return [16, 17].map(|row| frame.pixels[row * 32 + 16]);
        }
        assert_eq!(video.current().unwrap().error, None);
        assert!(began.elapsed() < Duration::from_secs(60), "no frame");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[track_caller]
fn assert_close(a: [u8; 3], b: [u8; 3]) {
    assert!(a.iter().zip(b).all(|(a, b)| a.abs_diff(b) <= 12), "{a:?} and {b:?}");
}

#[tokio::test]
async fn a_slide_is_shown_before_the_next_one_is_fetched_and_after_its_end() {
    for seconds in [0, 30, 90] {
        let decoder = decoder_of("color=red:32x32:r=1/60 -t 60");
        assert_close(pixels_at(decoder, Duration::from_secs(seconds)).await[0], [255, 0, 0]);
    }
}

#[tokio::test]
async fn fields_are_not_shown_as_combs() {
    let decoder =
        decoder_of("color=black:32x32:r=50,geq=20+40*N:128:128,interlace -frames 3 -flags +ildct");
    let [upper, lower] = pixels_at(decoder, Duration::ZERO).await;
    assert_close(upper, lower);
}

#[tokio::test]
async fn hdr_has_the_colours_of_its_source() {
    for transfer in ["smpte2084", "arib-std-b67"] {
        let decoder = decoder_of(&format!(
            "color=0xc06040:32x32,format=gbrp,zscale=tin=709:pin=709:t={transfer}:p=2020:\
             m=2020_ncl:r=tv,format=yuv420p10le -frames 3 -color_trc {transfer} -color_primaries \
             bt2020 -colorspace bt2020nc"
        ));
        assert_close(pixels_at(decoder, Duration::ZERO).await[0], [0xc0, 0x60, 0x40]);
    }
}
