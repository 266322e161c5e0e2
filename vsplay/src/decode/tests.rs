//! What the pane shows of still, interlaced and HDR pictures.

use std::process::Command;

use ratatui::style::Color;

use super::*;

/// A decoder that was fed one segment, which ffmpeg makes with these arguments.
fn decoder_of(args: &str) -> Decoder {
    let args = format!("-v error -f lavfi -i {args} -c:v libx264 -crf 5 -movflags +delay_moov+frag_keyframe -f mp4 -");
    let mut track = Command::new("ffmpeg").args(args.split_whitespace()).output().expect("ffmpeg runs").stdout;
    let segment = track.split_off(track.windows(4).position(|kind| kind == b"moof").expect("it has a fragment") - 4);
    let mut decoder = Decoder::new(track, Palette::True, Size { columns: 32, rows: 16 });
    decoder.feed(0, Duration::ZERO, segment.into());
    decoder.flush();
    decoder
}

/// The two pixels in the middle of the first frame that is shown at this time.
async fn pixels_at(mut decoder: Decoder, position: Duration) -> [[u8; 3]; 2] {
    decoder.from = position;
    let began = Instant::now();
    while !decoder.advance_to(position) && began.elapsed() < Duration::from_secs(60) {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    match decoder.current_frame().map(|frame| frame.cells[8 * 32 + 16]) {
        Some((Color::Rgb(a, b, c), Color::Rgb(d, e, f))) => [[a, b, c], [d, e, f]],
        _ => panic!("no frame: {:?}", decoder.error()),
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
    let decoder = decoder_of("color=black:32x32:r=50,geq=20+40*N:128:128,interlace -frames 3 -flags +ildct");
    let [upper, lower] = pixels_at(decoder, Duration::ZERO).await;
    assert_close(upper, lower);
}

#[tokio::test]
async fn hdr_has_the_colours_of_its_source() {
    for transfer in ["smpte2084", "arib-std-b67"] {
        let decoder = decoder_of(&format!(
            "color=0xc06040:32x32,format=gbrp,zscale=tin=709:pin=709:t={transfer}:p=2020:m=2020_ncl:r=tv,format=yuv420p10le \
    -frames 3 -color_trc {transfer} -color_primaries bt2020 -colorspace bt2020nc"
        ));
        assert_close(pixels_at(decoder, Duration::ZERO).await[0], [0xc0, 0x60, 0x40]);
    }
}
