//! Originals that are put together as containers do it. Real files are in `tests/tests/space`.

use vs_core::{derived::recipe, media::sample_mp4, random::SplitMix64};

use super::*;

/// The samples of one track.
type Samples = Vec<Vec<u8>>;

fn noise(random: &mut SplitMix64, bytes: usize) -> Vec<u8> {
    (0..bytes).map(|_| random.next_u64().to_le_bytes()[0]).collect()
}

fn samples(random: &mut SplitMix64, count: usize, bytes_max: u16) -> Samples {
    let sample = |_| {
        let bytes = u16::try_from(random.next_u64() % u64::from(bytes_max)).expect("below a u16");
        noise(random, 20 + usize::from(bytes))
    };
    (0..count).map(sample).collect()
}

fn fragmented(samples: &Samples) -> Vec<u8> {
    samples.chunks(10).flat_map(|some| sample_mp4::fragment(0, 40, true, &some.concat())).collect()
}

/// One sample of each track in turn, each behind a header.
fn interleaved(tracks: &[Samples]) -> Vec<u8> {
    let samples = (0..tracks[0].len()).flat_map(|no| tracks.iter().map(move |track| &track[no]));
    samples.flat_map(|sample| [&b"HEAD"[..], sample].concat()).collect()
}

/// The share of the samples' bytes that is found, in thousandths. It also checks that the recipes
/// give the original.
fn found_permille(original: &[u8], tracks: &[Samples], chunk_bytes: usize) -> usize {
    let sources: Vec<_> = tracks.iter().map(fragmented).collect();
    found_bytes(original, &sources, chunk_bytes) * 1_000
        / tracks.iter().flatten().map(Vec::len).sum::<usize>()
}

fn found_bytes(original: &[u8], sources: &[Vec<u8>], chunk_bytes: usize) -> usize {
    let source_bytes: Vec<_> = sources.iter().map(|source| source.len() as u64).collect();
    let mut feeds: Vec<_> = sources.iter().map(|source| source.chunks(chunk_bytes)).collect();
    let mut matcher = Matcher::new(sources.len(), original.len() as u64);
    let mut found = 0;

    for chunk in original.chunks(chunk_bytes) {
        let mut search = ChunkSearch::new(Bytes::copy_from_slice(chunk));
        while !search.is_done() {
            match matcher.hungry_source() {
                Some(no) => match feeds[no].next() {
                    Some(bytes) => matcher.feed(no, bytes),
                    None => matcher.end(no),
                },
                None => matcher.search(&mut search),
            }
        }
        let windows = matcher.sources.iter().map(|source| source.window.len() as u64);
        assert!(windows.max() <= Some(2 * REACH_BYTES + chunk_bytes as u64));

        let encoded = recipe::encode(chunk, &search.copies, sources.len());
        let mut decoded =
            recipe::decode(&encoded, chunk.len(), &source_bytes).expect("it is valid");
        for copy in &decoded.copies {
            let from = &sources[copy.source][usize::try_from(copy.offset).expect("it is small")..];
            decoded.frame[copy.at..copy.end()].copy_from_slice(&from[..copy.length]);
            found += copy.length;
        }
        assert!(decoded.frame == chunk, "a recipe gives other bytes");
    }
    found
}

#[test]
fn fragments_that_were_encoded_anew_are_skipped_however_long_they_are() {
    let mut random = SplitMix64::new(4);
    let mut encoded = |bytes: usize| {
        let length = |content: usize| u32::try_from(8 + content).expect("it fits").to_be_bytes();
        let moof = [&length(ENCODED_MARK.len())[..], b"moof", ENCODED_MARK].concat();
        [&moof[..], &length(bytes), b"mdat", &noise(&mut random, bytes)].concat()
    };
    let opening = [encoded(900_000), encoded(50), encoded(300_000)].concat();
    let copied = samples(&mut random, 100, 9_000);
    let source = [opening, fragmented(&copied)].concat();

    let found = found_bytes(&interleaved(std::slice::from_ref(&copied)), &[source], 100_000);
    assert!(found >= copied.concat().len(), "{found}");
}

#[test]
fn samples_are_found_however_the_tracks_are_interleaved() {
    for seed in 0..4 {
        let mut random = SplitMix64::new(seed);
        let tracks = [samples(&mut random, 400, 9_000), samples(&mut random, 400, 20)];
        let one_after_the_other = [tracks[1].concat(), tracks[0].concat()].concat();

        for original in [interleaved(&tracks), one_after_the_other] {
            assert!(found_permille(&original, &tracks, 100_000) >= 999, "seed {seed}");
        }
    }
}

#[test]
fn samples_are_found_in_packets_and_behind_start_codes() {
    let mut random = SplitMix64::new(1);
    let tracks = [samples(&mut random, 300, 9_000)];

    let with_start_code = |sample: &Vec<u8>| [&[0, 0, 0, 1], &sample[4..]].concat();
    let stream: Vec<_> = tracks[0].iter().flat_map(with_start_code).collect();
    let packets: Vec<_> = stream.chunks(184).flat_map(|some| [b"G...", some].concat()).collect();

    assert!(found_permille(&packets, &tracks, 100_000) >= 995);
}

#[test]
fn tracks_that_begin_alike_are_both_followed() {
    let mut random = SplitMix64::new(2);
    let music = samples(&mut random, 600, 2_000);
    let mut language = || [music.clone(), samples(&mut random, 600, 2_000)].concat();
    let tracks = [language(), language()];

    assert!(found_permille(&interleaved(&tracks), &tracks, 100_000) >= 999);
}

#[test]
fn padding_and_foreign_bytes_do_not_move_a_cursor() {
    let mut random = SplitMix64::new(3);
    let padded = |sample: Vec<u8>| [sample, vec![0; 500]].concat();
    let tracks = [samples(&mut random, 400, 9_000).into_iter().map(padded).collect::<Samples>()];
    let original = [vec![0; 500_000], noise(&mut random, 500_000), interleaved(&tracks)].concat();

    let found = found_permille(&original, &tracks, 100_000);
    assert!((999..=1_001).contains(&found), "{found}");
}
