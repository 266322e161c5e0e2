//! Redacts the boxes that hold tags: `udta`, `meta` and `uuid`.

use super::placed::Placed;
use crate::redact::{
    blanks::{BlanksBuilder, contains},
    tags::{is_harmless_value, is_harmless_xmp, is_known_name},
};

/// The tags of QuickTime, iTunes and 3GPP that describe the film, its dates and its equipment, and those that hold chapters,
/// timecode and playback options.
const KNOWN_TAGS: &str = "\
    @nam @day @too @swr @enc @mak @mod @ART @alb @aut @cpy @des @cmt @gen @wrt @dir @prd @TIM @TSC @TSZ \
    aART desc ldes cprt gnre keyw tvsh tvsn tves tven tvnn stik trkn disk hdvd cpil pgap tmpo \
    titl auth dscp perf albm yrrc name date kind chpl WLOC LOOP SelO AllF";

const XMP_UUID: u128 = 0xbe7a_cfcb_97a9_42e8_9c71_9994_91e3_afac;
const SPHERICAL_UUID: u128 = 0xffcc_8263_f855_4a93_8814_587a_0252_1fdd;

/// Redacts a box of tags, and frees any other box.
pub(super) fn redact(it: Placed<'_>, blanks: &mut BlanksBuilder) {
    match &it.kind {
        b"udta" => redact_user_data(it, blanks),
        b"meta" => redact_meta(it, blanks),
        b"uuid" if is_known_extension(it.content) => {}
        _ => it.free(blanks),
    }
}

fn is_known_extension(content: &[u8]) -> bool {
    content.split_first_chunk().is_some_and(|(uuid, packet)| {
        matches!(u128::from_be_bytes(*uuid), XMP_UUID | SPHERICAL_UUID) && is_harmless_xmp(packet)
    })
}

fn redact_user_data(udta: Placed<'_>, blanks: &mut BlanksBuilder) {
    for child in udta.children(0, blanks) {
        match &child.kind {
            b"meta" => redact_meta(child, blanks),
            b"XMP_" if is_harmless_xmp(child.content) => {}
            _ if child.is_one_of(KNOWN_TAGS) && is_harmless_value(child.content) => {}
            _ => child.free(blanks),
        }
    }
}

fn redact_meta(meta: Placed<'_>, blanks: &mut BlanksBuilder) {
    // The box begins with a version in an MP4, but not in a MOV.
    let version_bytes = if meta.content.starts_with(&[0; 4]) { 4 } else { 0 };

    let mut is_known_key = Vec::new();
    for child in meta.children(version_bytes, blanks) {
        match &child.kind {
            b"hdlr" => {}
            b"keys" => is_known_key = redact_keys(child, blanks),
            b"ilst" => redact_items(child, &is_known_key, blanks),
            _ => child.free(blanks),
        }
    }
}

/// Overwrites the unknown names of tags, and returns for each name whether it is known.
fn redact_keys(keys: Placed<'_>, blanks: &mut BlanksBuilder) -> Vec<bool> {
    let mut is_known_key = Vec::new();
    for key in keys.children(8, blanks) {
        let is_known = is_known_name(key.content);
        if !is_known {
            blanks.fill(key.content_range(), b"_");
        }
        is_known_key.push(is_known);
    }
    is_known_key
}

fn redact_items(list: Placed<'_>, is_known_key: &[bool], blanks: &mut BlanksBuilder) {
    for item in list.children(0, blanks) {
        // An item with a key has the number of that key as its kind, counted from 1.
        let key = (u32::from_be_bytes(item.kind) as usize).wrapping_sub(1);
        let is_gapless_info = &item.kind == b"----" && contains(item.content, b"iTunSMPB");
        let is_known =
            is_known_key.get(key) == Some(&true) || item.is_one_of(KNOWN_TAGS) || is_gapless_info;

        if !is_known || !is_harmless_value(item.content) {
            item.free(blanks);
        }
    }
}
