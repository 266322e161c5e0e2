//! Manifests and recipes. What a decoder accepts must encode to the same value.

use vs_core::{
    codec,
    derived::recipe,
    hash::Hash,
    manifest::{ManifestHead, Part},
};

/// The chunk and the sources that recipes are decoded for: those of the golden file.
pub const RECIPE_CHUNK_BYTES: usize = 242;

pub const RECIPE_SOURCE_BYTES: [u64; 2] = [1_000, 6_000_000_000];

pub(crate) fn accepts_part(bytes: &[u8]) -> bool {
    let Ok(part) = Part::decode(bytes) else { return false };
    let (again, name) = part.encode();
    assert_eq!(name, Hash::of(&again));
    // other forms of integers and another order of names are accepted too, so the length may differ
    if again.len() <= vs_core::limit::PART_BYTES_MAX {
        let decoded = Part::decode(&again).expect("encoded values can be decoded");
        assert!((decoded.encode().0, &decoded) == (again, &part), "decoded differently: {part:?}");
    }
    true
}

pub(crate) fn accepts_head(bytes: &[u8]) -> bool {
    let Ok(head) = codec::decode::<ManifestHead>(bytes) else { return false };
    let again = codec::encode(&head);
    let decoded: ManifestHead = codec::decode(&again).expect("encoded values can be decoded");
    assert!((codec::encode(&decoded), &decoded) == (again, &head), "decoded differently: {head:?}");
    true
}

pub(crate) fn accepts_recipe(bytes: &[u8]) -> bool {
    let decode = |bytes: &[u8]| recipe::decode(bytes, RECIPE_CHUNK_BYTES, &RECIPE_SOURCE_BYTES);
    let Ok(decoded) = decode(bytes) else { return false };

    assert_eq!(decoded.frame.len(), RECIPE_CHUNK_BYTES);
    for copy in &decoded.copies {
        assert!(copy.in_source().end <= RECIPE_SOURCE_BYTES[copy.source], "{copy:?}");
    }

    let again = recipe::encode(&decoded.frame, &decoded.copies, RECIPE_SOURCE_BYTES.len());
    assert_eq!(decode(&again), Ok(decoded));
    true
}
