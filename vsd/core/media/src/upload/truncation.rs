//! Notices that an MPEG file is cut off. Such a file has no header with its length, but a whole one
//! ends with a whole packet.

use vs_core::error::Failure;

use super::{host::MediaHost, track_plan::MediaPlan};

/// How much of the end is read. A packet of a program stream has at most 64 KiB.
const TAIL_BYTES: usize = 128 << 10;

const TRANSPORT_SYNC: u8 = 0x47;
/// The length of a transport packet, and how far its sync byte is from its end: as broadcast, on
/// Blu-rays, and with parity.
const TRANSPORT_PACKETS: [(usize, usize); 3] = [(188, 188), (192, 188), (204, 204)];
/// One sync byte in the right place may be chance.
const TRANSPORT_PACKETS_CHECKED: usize = 3;

const PACK_START: [u8; 4] = [0, 0, 1, 0xba];

/// Reads the end of the file, and records in the plan whether that is inside a packet.
pub(crate) async fn check_end(
    host: &impl MediaHost,
    plan: &mut MediaPlan,
    file_bytes: u64,
) -> Result<(), Failure> {
    let is_cut = match plan.source.container.as_str() {
        "mpegts" => is_transport_stream_cut,
        "mpeg" => is_program_stream_cut,
        _ => return Ok(()),
    };

    let bytes = usize::try_from(file_bytes).map_or(TAIL_BYTES, |bytes| bytes.min(TAIL_BYTES));
    plan.is_cut_in_packet = is_cut(&host.read_file(file_bytes - bytes as u64, bytes).await?);
    Ok(())
}

fn is_transport_stream_cut(tail: &[u8]) -> bool {
    // Some recorders fill their last block with zeros. A packet may end with zeros as well.
    let zeros = tail.iter().rev().take_while(|byte| **byte == 0).count();
    !(0..=zeros).any(|padding| ends_with_transport_packets(&tail[..tail.len() - padding]))
        && zeros < tail.len()
}

fn ends_with_transport_packets(bytes: &[u8]) -> bool {
    TRANSPORT_PACKETS.into_iter().any(|(length, sync_from_end)| {
        (0..TRANSPORT_PACKETS_CHECKED).all(|nth| {
            let at = bytes.len().checked_sub(sync_from_end + nth * length);
            at.is_some_and(|at| bytes[at] == TRANSPORT_SYNC)
        })
    })
}

/// Follows the lengths of the packets from the last pack header on.
fn is_program_stream_cut(tail: &[u8]) -> bool {
    let Some(pack) = tail.windows(PACK_START.len()).rposition(|bytes| bytes == PACK_START) else {
        return false;
    };

    let mut rest = &tail[pack..];
    loop {
        let length = match *rest {
            // The pack header of MPEG-2 ends with its number of stuffing bytes.
            [0, 0, 1, 0xba, 0x40..0x80, ..] => {
                14 + usize::from(rest.get(13).map_or(0, |last| last & 7))
            }
            [0, 0, 1, 0xba, ..] => 12,
            [0, 0, 1, 0xbb..=0xff, high, low, ..] => {
                6 + usize::from(u16::from_be_bytes([high, low]))
            }
            [0, 0, 1, 0xbb..=0xff, ..] => return true,
            // This is the end of the file, its end code, or padding.
            _ => return false,
        };
        match rest.get(length..) {
            Some(behind) => rest = behind,
            None => return true,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*};

    use super::*;

    #[test]
    fn only_a_cut_inside_a_packet_is_noticed() {
        for (length, sync_from_end) in TRANSPORT_PACKETS {
            let mut packet = vec![1; length];
            packet[length - sync_from_end] = TRANSPORT_SYNC;
            let file = packet.repeat(5);
            assert!(!is_transport_stream_cut(&file));
            assert!(!is_transport_stream_cut(&[&file[..], &[0; 50]].concat()));
            assert!((1..length).all(|cut| is_transport_stream_cut(&file[..file.len() - cut])));
        }

        let file =
            [&PACK_START[..], &[0x44; 9], &[0xf8], &[0, 0, 1, 0xe0, 0, 20], &[7; 20]].concat();
        assert!(!is_program_stream_cut(&file));
        assert!((1..=22).all(|cut| is_program_stream_cut(&file[..file.len() - cut])));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: prop::test_runner::RngSeed::Fixed(1),
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_pack_behind_any_bytes_decides_alone(before in vec(any::<u8>(), 0..64)) {
            let pack = [&PACK_START[..], &[0x21; 8]].concat();
            is_program_stream_cut(&[&PACK_START[..], &before].concat());
            prop_assert!(!is_program_stream_cut(&[before, pack].concat()));
        }
    }
}
