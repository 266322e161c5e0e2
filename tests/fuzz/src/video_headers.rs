//! The colour matrix in the configuration of H.264 and HEVC, and the closed captions in their frames.

use vsd_core_media::codec::{captions::pairs_in, colour_matrix::matrix_in_config};
use vsd_core_state::stream_format::VideoCodec;

/// Whether the bytes are a configuration or a frame with captions, in either codec.
pub(crate) fn accepts(bytes: &[u8]) -> bool {
    let mut is_accepted = false;
    for codec in [VideoCodec::H264, VideoCodec::Hevc] {
        let pairs = pairs_in(codec, bytes);
        assert!(pairs.len() <= bytes.len() / 3, "each pair takes three bytes");
        is_accepted |= !pairs.is_empty() || matrix_in_config(codec, bytes).is_some();
    }
    is_accepted
}
