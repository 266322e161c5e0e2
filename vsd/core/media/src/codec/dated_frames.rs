//! Reads the date that camcorders write into their frames, which ffprobe does not report.

use vs_library::dates::{
    calendar::CalendarDay,
    date::{Clock, DateSource, RecordedDate},
};

/// DV (IEC 61834) consists of blocks of this size, each with an id of three bytes.
const DIF_BLOCK_BYTES: usize = 80;
const VAUX_SECTION: u8 = 2;

/// The end of the UUID of AVCHD's message in H.264, and its name.
const MDPM: &[u8] = b"\x20\x0c\x9a\x66MDPM";

/// Both formats keep their data in packs: a tag, and four bytes.
type Pack = [u8; 5];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DatedFrames {
    Dv,
    Avchd,
}

impl DatedFrames {
    /// Tells the format by what ffprobe says of a stream.
    #[must_use]
    pub fn of(codec: &str, codec_tag: &str) -> Option<Self> {
        match (codec, codec_tag) {
            ("dvvideo", _) => Some(Self::Dv),
            // A transport stream that a program has rewritten has only the stream type as its tag.
            ("h264", "HDMV" | "[27][0][0][0]") => Some(Self::Avchd),
            _ => None,
        }
    }

    /// Returns the first date in some frames without a container.
    #[must_use]
    pub fn read(self, frames: &[u8]) -> Option<RecordedDate> {
        match self {
            Self::Dv => in_dv(frames),
            Self::Avchd => in_avchd(frames),
        }
    }
}

fn in_dv(frames: &[u8]) -> Option<RecordedDate> {
    let blocks = frames
        .as_chunks::<DIF_BLOCK_BYTES>()
        .0
        .iter()
        .filter(|block| block[0] >> 5 == VAUX_SECTION);
    let packs: Vec<Pack> = blocks.flat_map(|block| block[3..].as_chunks().0).copied().collect();

    packs.windows(2).find_map(|pair| {
        let &[[0x62, _, day, month, year], [0x63, _, second, minute, hour]] = pair else {
            return None;
        };
        // Encoders write 70 if they know no date.
        let year = match i64::from(decimal(year)?) {
            year @ 90.. => 1900 + year,
            year @ ..70 => 2000 + year,
            _ => return None,
        };
        date_of(year, [month, day, hour, minute, second], Clock::Local)
    })
}

fn in_avchd(frames: &[u8]) -> Option<RecordedDate> {
    let start = frames.windows(MDPM.len()).position(|bytes| bytes == MDPM)? + MDPM.len();

    // H.264 inserts a 3 after two zeros. A count precedes the packs.
    let unescaped =
        frames[start - 2..].windows(3).filter(|bytes| *bytes != [0, 0, 3]).map(|bytes| bytes[2]);
    let message: Vec<_> = unescaped.skip(1).take(255 * size_of::<Pack>()).collect();
    let packs: &[Pack] = message.as_chunks().0;

    packs.windows(2).find_map(|pair| {
        let &[[0x18, zone, century, year, month], [0x19, day, hour, minute, second]] = pair else {
            return None;
        };
        let minutes = i16::from(zone & 0x1f) * 30;
        let clock = match zone {
            0xff => Clock::Local,
            _ if zone & 0x20 == 0 => Clock::Offset(minutes),
            _ => Clock::Offset(-minutes),
        };
        let year = i64::from(decimal(century)?) * 100 + i64::from(decimal(year)?);
        date_of(year, [month, day, hour, minute, second], clock)
    })
}

/// The high bits of these fields are flags.
fn date_of(
    year: i64,
    [month, day, hour, minute, second]: [u8; 5],
    clock: Clock,
) -> Option<RecordedDate> {
    let day = CalendarDay::new(year, decimal(month & 0x1f)?, decimal(day & 0x3f)?)?;
    let ms =
        day.time_ms([decimal(hour & 0x3f)?, decimal(minute & 0x7f)?, decimal(second & 0x7f)?])?;
    Some(RecordedDate::time(ms, clock, DateSource::Frames))
}

/// Decodes two binary-coded decimal digits.
fn decimal(byte: u8) -> Option<u8> {
    let [tens, ones] = [byte >> 4, byte & 0xf];
    (tens < 10 && ones < 10).then_some(tens * 10 + ones)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two seconds after midnight on 23 July 2011, which needs an escape.
    fn avchd() -> Vec<u8> {
        [MDPM, &[2, 0x18, 0x2b, 0x20, 0x11, 0x07, 0x19, 0x23, 0, 0, 3, 2]].concat()
    }

    fn dv(year: u8) -> Vec<u8> {
        let mut block =
            vec![0x56, 0, 0, 0x62, 0xff, 0xd6, 0xe8, year, 0x63, 0xff, 0x90, 0xa0, 0xd5];
        block.resize(DIF_BLOCK_BYTES, 0xff);
        block
    }

    #[test]
    fn avchd_has_a_date_with_an_offset() {
        let date = DatedFrames::Avchd.read(&avchd()).expect("it is valid");
        assert_eq!((date.ms, date.clock), (1_311_379_202_000, Clock::Offset(-330)));
    }

    #[test]
    fn dv_is_read_on_until_a_frame_has_a_date() {
        let date =
            DatedFrames::Dv.read(&[dv(0xff), dv(0x70), dv(0x03)].concat()).expect("it is valid");
        assert_eq!((date.ms, date.clock), (1_061_047_210_000, Clock::Local));
    }

    #[test]
    fn damage_gives_a_valid_date_or_none() {
        for (format, whole) in [(DatedFrames::Dv, dv(0x03)), (DatedFrames::Avchd, avchd())] {
            for at in 0..whole.len() {
                assert_eq!(format.read(&whole[..at]), None);
                for byte in 0..=u8::MAX {
                    let damaged = [&whole[..at], &[byte], &whole[at + 1..]].concat();
                    assert!(format.read(&damaged).is_none_or(|date| date.check().is_ok()));
                }
            }
        }
    }
}
