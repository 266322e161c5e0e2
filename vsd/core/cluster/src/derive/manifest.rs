//! Describes a proven original as a track with its manifest parts.

use vs_core::{
    id::Ballot,
    limit::PART_CHUNKS_MAX,
    manifest::{ORIGINAL_TRACK, Part, PartRecipes, PartRef, Segment, SourceRef, Track, TrackKind},
};

use super::proof::{DerivedChunk, ProvenOriginal};

/// A derived original, and the encoded parts that have to be committed before it.
#[derive(Debug)]
pub struct DerivedTrack {
    pub track: Track,
    pub parts: Vec<Vec<u8>>,
}

impl DerivedTrack {
    /// Builds the manifest of a derived original, with the segments and parts of a stored one: one
    /// segment per chunk. Readers rely on that when an original shrinks while they read it.
    pub fn new(
        original: &ProvenOriginal,
        container: &str,
        sources: &[&Track],
        ballot: Ballot,
    ) -> Self {
        let source = |track: &&Track| SourceRef { name: track.name.clone(), sha256: track.sha256 };
        let track = Track {
            sha256: original.sha256(),
            sources: sources.iter().map(source).collect(),
            ballot,
            ..Track::new(ORIGINAL_TRACK, TrackKind::Original, container)
        };

        let mut derived = Self { track, parts: Vec::new() };
        let mut recipes_end = 0;
        for chunks in original.chunks().chunks(PART_CHUNKS_MAX) {
            let lengths = chunks.iter().map(|chunk| chunk.recipe_bytes).collect();
            let crcs = chunks.iter().map(|chunk| chunk.crc).collect();
            let recipes = PartRecipes { offset: recipes_end, lengths, crcs };
            recipes_end = recipes.end();
            derived.add_part(chunks, recipes);
        }
        derived
    }

    fn add_part(&mut self, chunks: &[DerivedChunk], recipes: PartRecipes) {
        let count = |items: usize| u32::try_from(items).expect("parts are short, and few");
        let segment =
            |of: &DerivedChunk| Segment { start_us: 0, duration_us: 0, chunks: vec![of.chunk] };
        let track = &mut self.track;

        let part = Part {
            track: track.name.clone(),
            index: count(track.parts.len()),
            first_segment: track.segments,
            segments: chunks.iter().map(segment).collect(),
            parity: Vec::new(),
            misplaced: Vec::new(),
            recipes: Some(recipes),
            tiered: None,
        };
        let (encoded, hash) = part.encode();

        track.parts.push(PartRef {
            hash,
            bytes: count(encoded.len()),
            first_segment: part.first_segment,
            segments: count(chunks.len()),
        });
        track.segments += count(chunks.len());
        track.chunks += chunks.len() as u64;
        track.bytes += part.segments.iter().map(Segment::bytes).sum::<u64>();
        self.parts.push(encoded);
    }
}
