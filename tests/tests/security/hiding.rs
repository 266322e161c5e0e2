//! Makes files in which a marker is hidden at random places, as cameras hide their positions.

use std::{fs, path::Path};

use vs_core::media::boxes::boxes;
use vs_tests::{media::ffmpeg::ffmpeg, random::Rng};

/// It has enough digits to pass for a position where it is the text of a cue.
pub(super) const MARKER: &str = "MARKER48857722950";

/// Two seconds of H.264 and AAC.
pub(super) const SOURCE: &str =
    "-f lavfi -i testsrc2=size=160x120:rate=10:duration=2 -f lavfi -i sine=duration=2";
pub(super) const H264_AAC: &str = "-c:v libx264 -preset ultrafast -g 5 -pix_fmt yuv420p -c:a aac";

const TS_PACKET_BYTES: usize = 188;

/// Runs ffmpeg with arguments that are separated by spaces.
#[track_caller]
pub(super) fn make(line: &str, file: &Path) -> Vec<u8> {
    ffmpeg(&Vec::from_iter(line.split_whitespace().chain(file.to_str())));
    fs::read(file).expect("ffmpeg has written it")
}

/// Writes a file whose container is that of its extension. It has the marker in SEI messages, tracks, tags, unknown boxes,
/// elements or packets, and a trailer.
pub(super) fn write_with_markers(file: &Path, rng: &mut Rng) {
    let cues = file.with_extension("cues");
    let cue = |second: u32| {
        format!("{second}\n00:00:0{second},000 --> 00:00:0{second},900\n{MARKER}\n\n")
    };
    fs::write(&cues, cue(0) + &cue(1)).expect("it is writable");
    let cues = cues.display();

    let uuid = format!("{:016x}{:016x}", rng.next_u64(), rng.next_u64());
    let common = format!(
        "{H264_AAC} -bsf:v h264_metadata=sei_user_data={uuid}+{MARKER} -metadata {}={MARKER}",
        name(rng)
    );
    let with_tracks = format!("{SOURCE} -f srt -i {cues} -map 0 -map 1 -map 2 -map 2 {common}");

    let mut bytes = match file.extension().and_then(|extension| extension.to_str()) {
        Some("mp4") => hide_in_mp4(
            make(&format!("{with_tracks} -c:s mov_text -movflags use_metadata_tags"), file),
            rng,
        ),
        Some("mkv") => {
            let attached =
                format!("-attach {cues} -metadata:s:t mimetype=application/octet-stream");
            hide_in_matroska(make(&format!("{with_tracks} -c:s srt {attached}"), file), rng)
        }
        _ => hide_in_transport_stream(&make(&format!("{SOURCE} {common}"), file), rng),
    };
    bytes.extend(payload(rng));
    fs::write(file, bytes).expect("it is writable");
}

/// Returns four letters that no standard uses as a name.
fn name(rng: &mut Rng) -> String {
    let letters = (0..3).map(|_| char::from(b"abcdefghijklmnopqrstuvwxyz"[rng.index(26)]));
    String::from_iter(std::iter::once('Q').chain(letters))
}

/// Returns the marker between random bytes, at most 100 in all.
fn payload(rng: &mut Rng) -> Vec<u8> {
    let mut noise = || Vec::from_iter((0..rng.below(40)).map(|_| rng.next_u64().to_be_bytes()[0]));
    [noise(), MARKER.into(), noise()].concat()
}

fn replace_first(bytes: &mut [u8], old: &[u8], new: &[u8]) {
    let at = bytes.windows(old.len()).position(|part| part == old).expect("ffmpeg writes it");
    bytes[at..at + new.len()].copy_from_slice(new);
}

fn boxed(kind: &[u8], content: &[u8]) -> Vec<u8> {
    [&u32::try_from(8 + content.len()).expect("it is small").to_be_bytes(), kind, content].concat()
}

/// The index follows the frames, so nothing that is added moves a sample.
fn hide_in_mp4(mut file: Vec<u8>, rng: &mut Rng) -> Vec<u8> {
    // The first text track becomes a data track.
    replace_first(&mut file, b"sbtl", b"meta");
    replace_first(&mut file, b"tx3g", name(rng).as_bytes());

    let mut hidden = Vec::new();
    for (kind, content) in boxes(&file) {
        hidden.extend(match &kind {
            b"mdat" => boxed(&kind, &[content, &payload(rng)].concat()),
            b"moov" => boxed(&kind, &with_unknown_boxes(content, rng)),
            _ => boxed(&kind, content),
        });
    }
    [hidden, unknown_box(rng)].concat()
}

fn unknown_box(rng: &mut Rng) -> Vec<u8> {
    match rng.below(3) {
        0 => boxed(b"free", &boxed(b"gps ", &payload(rng))),
        1 => boxed(b"uuid", &[&[7; 16], &payload(rng)[..]].concat()),
        _ => boxed(name(rng).as_bytes(), &payload(rng)),
    }
}

fn with_unknown_boxes(parent: &[u8], rng: &mut Rng) -> Vec<u8> {
    let mut children = Vec::new();
    for (kind, content) in boxes(parent) {
        children.extend(match &kind {
            b"trak" | b"mdia" | b"minf" | b"stbl" | b"udta" => {
                boxed(&kind, &with_unknown_boxes(content, rng))
            }
            _ => boxed(&kind, content),
        });
        if rng.below(4) == 0 {
            children.extend(unknown_box(rng));
        }
    }
    children
}

fn hide_in_matroska(mut file: Vec<u8>, rng: &mut Rng) -> Vec<u8> {
    // The first text track gets an unknown codec.
    replace_first(&mut file, b"S_TEXT/UTF8", format!("S_{}", name(rng)).as_bytes());

    // ffmpeg leaves a `Void` element behind the index. It stays one, or becomes an element that Matroska does not define.
    let void = file.windows(3).position(|part| part == b"\xec\x01\0").expect("ffmpeg writes it");
    file[void] = [0xec, 0xc3, 0xde][rng.index(3)];
    file[void + 9..][..MARKER.len()].copy_from_slice(MARKER.as_bytes());
    file
}

fn hide_in_transport_stream(file: &[u8], rng: &mut Rng) -> Vec<u8> {
    let mut hidden = Vec::new();
    for packet in file.chunks(TS_PACKET_BYTES) {
        hidden.extend(packet);
        if rng.below(20) == 0 {
            let pid = [0x300, 0x1fff, 0x200 + rng.below(0xc00)][rng.index(3)].to_be_bytes();
            let mut unknown = [&[0x47, pid[6], pid[7], 0x10], &payload(rng)[..]].concat();
            unknown.resize(TS_PACKET_BYTES, 0xff);
            hidden.extend(unknown);
        }
    }
    hidden
}
