//! Cuts a picture of H.264 into payloads of RTP (RFC 6184).
//!
//! str0m can do this too, but it looks for start codes one byte at a time and for each viewer,
//! which is a fifth of what a viewer costs.

use std::sync::Arc;

use vsd_core_media::codec::nal;

/// The longest payload. With the headers of RTP and SRTP, a datagram then fits into the smallest
/// packet of IPv6.
const PAYLOAD_BYTES_MAX: usize = 1_180;

/// Types of units. RTP needs no delimiter, since it marks the last packet of a picture.
const DELIMITER: u8 = 9;
const FRAGMENT: u8 = 28;
const TYPE_MASK: u8 = 0x1f;

const FRAGMENT_HEADER_BYTES: usize = 2;
const IS_FIRST: u8 = 0x80;
const IS_LAST: u8 = 0x40;

pub(super) type Payload = Arc<[u8]>;

/// The payloads of RTP for a picture of H.264, which has start codes.
pub(super) fn of_h264(picture: &[u8]) -> Vec<Payload> {
    let mut payloads = Vec::new();
    for unit in nal::split_at_start_codes(picture) {
        if unit.len() > PAYLOAD_BYTES_MAX {
            add_fragments(unit[0], &unit[1..], &mut payloads);
        } else if nal::h264_type(unit) != DELIMITER {
            payloads.push(unit.into());
        }
    }
    payloads
}

/// Cuts a unit into fragments. All but the last have one length, so that one system call sends
/// them.
fn add_fragments(header: u8, body: &[u8], payloads: &mut Vec<Payload>) {
    let pieces = body.chunks(PAYLOAD_BYTES_MAX - FRAGMENT_HEADER_BYTES);
    let last = pieces.len() - 1;
    let mut fragment = Vec::with_capacity(PAYLOAD_BYTES_MAX);

    for (nth, piece) in pieces.enumerate() {
        let place = match nth {
            0 => IS_FIRST,
            _ if nth == last => IS_LAST,
            _ => 0,
        };
        fragment.clear();
        fragment.extend([(header & !TYPE_MASK) | FRAGMENT, place | (header & TYPE_MASK)]);
        fragment.extend_from_slice(piece);
        payloads.push(fragment[..].into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_of_any_length_is_sent_whole_or_in_fragments_that_give_it_back() {
        let delimiter = [9, 0xf0];
        let parameters = [0x67, 66, 0, 30];

        for length in 1..3 * PAYLOAD_BYTES_MAX {
            let slice: Vec<u8> = [0x65].into_iter().chain((1..=251).cycle()).take(length).collect();
            let picture = nal::join_with_lengths([&delimiter[..], &parameters, &slice]);

            let payloads = of_h264(&nal::with_start_codes(&picture));
            assert!(payloads.iter().all(|payload| payload.len() <= PAYLOAD_BYTES_MAX));
            assert_eq!(payloads[0][..], parameters);

            let fragments @ [first, middle @ .., last] = &payloads[1..] else {
                assert_eq!(payloads[1][..], slice);
                continue;
            };
            assert_eq!(first[..2], [0x7c, 0x85]);
            assert!(middle.iter().all(|fragment| fragment[..2] == [0x7c, 0x05]));
            assert_eq!(last[..2], [0x7c, 0x45]);
            assert!(fragments.iter().flat_map(|fragment| &fragment[2..]).eq(&slice[1..]));
        }
    }
}
