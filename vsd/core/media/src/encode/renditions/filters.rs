//! The filters of ffmpeg that make the pictures of a rendition from those of its source.

use std::ops::Range;

use vs_core::media::picture::{Picture, deinterlace_filter};
use vsd_core_state::meta::table::renditions::RenditionRules;

use super::plan::Plan;
use crate::{
    codec::colour_matrix::{ColourMatrix, matrix_of},
    upload::colours::Recolouring,
};

/// The filters for these pieces, up to the encoder's pixel format.
pub(super) fn picture_filters(plan: &Plan, pieces: &Range<u32>) -> Vec<String> {
    // The deinterlacer comes first, because it needs the frames on both sides of a cut.
    let Picture { width, height, .. } = plan.source.track.picture();
    let mut filters = vec![deinterlace_filter(width, height).to_owned()];

    let span = plan.span_us(pieces);
    let mut trim = format!("trim=start={}us", span.start);
    if pieces.end < plan.piece_count() {
        trim += &format!(":end={}us", span.end);
    }
    filters.push(trim);

    if plan.frame_step > 1 {
        filters.push(frame_selection(plan));
    }

    let method = if plan.rendition.is_quick() { "area" } else { "bicubic" };
    filters
        .push(format!("scale={}:{}:flags={method},setsar=1", plan.track.width, plan.track.height));
    filters.extend(recolouring(plan).map(Recolouring::filter));
    filters
}

/// How the colours of the source are changed, if at all.
pub(super) fn recolouring(plan: &Plan) -> Option<Recolouring> {
    let source = &plan.source.track;
    if let Some(hdr) = source.picture().hdr {
        return Some(Recolouring::ToneMap(hdr));
    }
    if plan.rules == RenditionRules::V1 {
        return None;
    }

    match matrix_of(&source.init)? {
        ColourMatrix::Rgb => Some(Recolouring::FromRgb),
        ColourMatrix::Unspecified if is_taken_for_bt709(source.width, source.height) => {
            Some(Recolouring::NameBt709)
        }
        ColourMatrix::Unspecified | ColourMatrix::Named => None,
    }
}

/// Players guess unnamed colours from the size, so a smaller rendition would get another guess than its source.
fn is_taken_for_bt709(width: u32, height: u32) -> bool {
    width >= 1_280 || height > 576
}

/// Keeps the first frame in each interval of the rendition's rate. The intervals begin at the time 0 in every
/// run, and are shifted by half a frame of the source, because its times are rounded. A run also keeps its first frame.
fn frame_selection(plan: &Plan) -> String {
    let interval_of = |time: &str| {
        let fps_milli = plan.source.track.fps_milli;
        format!("floor(({time}*{fps_milli}/1000+0.5)/{})", plan.frame_step)
    };
    format!("select='isnan(prev_t)+gt({},{})'", interval_of("t"), interval_of("prev_t"))
}
