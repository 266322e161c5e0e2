//! Minimal fragmented MP4 streams for tests and the simulator.

/// Ticks per second of the track and of the file.
const TRACK_TIMESCALE: u32 = 1_000;
const MOVIE_TIMESCALE: u32 = 100;
const SAMPLE_IS_NON_SYNC: u32 = 0x1_0000;

/// A box with this type and content.
///
/// # Panics
/// When it is too long.
#[must_use]
pub fn boxed(kind: &[u8; 4], body: &[u8]) -> Vec<u8> {
    let length = u32::try_from(body.len() + 8).expect("a short box");
    [&length.to_be_bytes()[..], kind, body].concat()
}

fn words(words: &[u32]) -> Vec<u8> {
    words.iter().flat_map(|word| word.to_be_bytes()).collect()
}

/// A header whose edit list delays the track by hundredths of a second and skips milliseconds.
#[must_use]
pub fn init(delay: u32, skip_ms: u32) -> Vec<u8> {
    let mdhd = boxed(b"mdhd", &words(&[0, 0, 0, TRACK_TIMESCALE, 0, 0]));
    let elst = boxed(b"elst", &words(&[0, 2, delay, u32::MAX, 0x1_0000, 900, skip_ms, 0x1_0000]));
    let trak = boxed(b"trak", &[boxed(b"edts", &elst), boxed(b"mdia", &mdhd)].concat());
    let mvex = boxed(b"mvex", &boxed(b"trex", &words(&[0, 1, 1, 0, 0, 0])));
    let moov =
        boxed(b"moov", &[boxed(b"mvhd", &words(&[0, 0, 0, MOVIE_TIMESCALE])), trak, mvex].concat());
    [boxed(b"ftyp", b"iso5"), moov].concat()
}

/// Two frames of this many milliseconds, which share the media.
#[must_use]
pub fn fragment(start_ms: u32, frame_ms: u32, keyframe: bool, media: &[u8]) -> Vec<u8> {
    let flags = if keyframe { 0 } else { SAMPLE_IS_NON_SYNC };
    let first = u32::try_from(media.len() / 2).unwrap_or(0);
    let second = u32::try_from(media.len()).unwrap_or(0) - first;
    let tfhd = boxed(b"tfhd", &words(&[0x2_0008, 1, frame_ms]));
    let tfdt = boxed(b"tfdt", &words(&[0, start_ms]));
    let trun = boxed(b"trun", &words(&[0x205, 2, 0, flags, first, second]));
    let moof = boxed(b"moof", &boxed(b"traf", &[tfhd, tfdt, trun].concat()));
    [moof, boxed(b"mdat", media)].concat()
}
