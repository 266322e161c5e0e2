//! The format of the audio, and silence in that format.

use bytes::Bytes;
use vsd_core_state::stream_format::{AAC_LOW_COMPLEXITY, AudioFormat};

use super::bits::Bits;

const AAC_RATES: [u32; 13] = [
    96_000, 88_200, 64_000, 48_000, 44_100, 32_000, 24_000, 22_050, 16_000, 12_000, 11_025, 8_000,
    7_350,
];
const AAC_HIGH_EFFICIENCY: [u8; 2] = [5, 29];
const AAC_FRAME_SAMPLES: u32 = 1_024;
const AAC_CONFIG_BYTES_MAX: usize = 64;

/// 20 ms of it.
const OPUS_SILENCE: &[u8] = &[0xfc, 0xff, 0xfe];

/// `None` unless it has a usual profile, rate and layout.
pub fn parse_aac(config: &[u8]) -> Option<AudioFormat> {
    let mut bits = Bits::new(config);
    let object_type = u8::try_from(bits.number(5)?).ok()?;
    let rate = *AAC_RATES.get(bits.number(4)? as usize)?;
    let channels = match u8::try_from(bits.number(4)?).ok()? {
        layout @ 1..=6 => layout,
        7 => 8,
        _ => return None,
    };

    let is_known = object_type == AAC_LOW_COMPLEXITY || AAC_HIGH_EFFICIENCY.contains(&object_type);
    (is_known && config.len() <= AAC_CONFIG_BYTES_MAX).then(|| AudioFormat::Aac {
        config: Bytes::copy_from_slice(config),
        object_type,
        rate,
        channels,
    })
}

/// How long a frame is. It is 0 for one that is not valid.
pub fn samples_in(format: &AudioFormat, frame: &[u8]) -> u32 {
    match format {
        AudioFormat::Aac { .. } => AAC_FRAME_SAMPLES,
        AudioFormat::Opus => opus_samples(frame).unwrap_or(0),
    }
}

pub fn silent_frame(format: &AudioFormat) -> Bytes {
    match format {
        AudioFormat::Aac { channels, .. } => aac_silence(*channels),
        AudioFormat::Opus => Bytes::from_static(OPUS_SILENCE),
    }
}

/// RFC 6716, 3.1.
pub(crate) fn opus_samples(packet: &[u8]) -> Option<u32> {
    let table_of_contents = *packet.first()?;
    let each = match usize::from(table_of_contents >> 3) {
        silk @ 0..12 => [480, 960, 1_920, 2_880][silk % 4],
        hybrid @ 12..16 => [480, 960][hybrid % 2],
        celt => [120, 240, 480, 960][celt % 4],
    };
    let frames = match table_of_contents & 3 {
        0 => 1,
        1 | 2 => 2,
        _ => packet.get(1)? & 0x3f,
    };
    Some(each * u32::from(frames))
}

/// The block size in the header of a frame of FLAC (RFC 9639, 9.1).
pub(crate) fn flac_samples(frame: &[u8]) -> Option<u32> {
    let [0xff, 0xf8 | 0xf9, sizes, _, number @ ..] = frame else { return None };

    // An uncommon size follows the number of the frame, which is coded like UTF-8.
    let number_bytes = number.first()?.leading_ones().max(1) as usize;
    let uncommon = number.get(number_bytes..)?;
    match sizes >> 4 {
        0 => None,
        1 => Some(192),
        code @ 2..=5 => Some(144 << code),
        6 => Some(u32::from(*uncommon.first()?) + 1),
        7 => Some(u32::from(u16::from_be_bytes(*uncommon.first_chunk()?)) + 1),
        code => Some(1 << code),
    }
}

/// A frame whose channels have no bands (ISO/IEC 14496-3, 4.4.2).
fn aac_silence(channels: u8) -> Bytes {
    const SINGLE: usize = 0;
    const PAIR: usize = 1;
    const BASS: usize = 3;
    const END: usize = 7;
    const EMPTY_CHANNEL_BITS: usize = 22;

    let elements: &[usize] = match channels {
        1 => &[SINGLE],
        2 => &[PAIR],
        3 => &[SINGLE, PAIR],
        4 => &[SINGLE, PAIR, SINGLE],
        5 => &[SINGLE, PAIR, PAIR],
        6 => &[SINGLE, PAIR, PAIR, BASS],
        _ => &[SINGLE, PAIR, PAIR, PAIR, BASS],
    };

    let mut bits = Vec::new();
    let mut put = |value: usize, length| {
        bits.extend((0..length).rev().map(|at: usize| value as u64 >> at & 1 == 1))
    };
    for (at, &element) in elements.iter().enumerate() {
        let instance = elements[..at].iter().filter(|earlier| **earlier == element).count();
        put(element, 3);
        put(instance, 4);
        put(0, if element == PAIR { 1 + 2 * EMPTY_CHANNEL_BITS } else { EMPTY_CHANNEL_BITS });
    }
    put(END, 3);

    bits.resize(bits.len().next_multiple_of(8), false);
    bits.chunks(8).map(|byte| byte.iter().fold(0, |high, bit| high << 1 | u8::from(*bit))).collect()
}
