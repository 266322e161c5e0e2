//! The files of a large library. These tests print what `performance.md` quotes, and `make long` runs them.

#![expect(clippy::print_stdout, reason = "the times are for people to read")]

use std::{collections::BTreeMap, time::Instant};

use rand::{Rng, RngExt, SeedableRng, rngs::StdRng};
use vs_core::{hash::Hash, id::AssetId};
use vsd_core_frames::{
    fingerprint::Fingerprint,
    sampling::Sampling,
    vectors::{FrameVectors, Vector},
};
use vsd_core_state::testing::TestMeta;
use vsd_library::frames::vision::Model;

use super::{
    fingerprints::Fingerprints,
    pictures::{Picture, Pictures},
    vectors::Vectors,
};

const DIMENSIONS: usize = 768;

fn picture(version: u64) -> Picture {
    Picture { version, is_listed: true, is_on_nodes: true }
}

/// Twenty seconds in which the picture changes each second.
fn recording(seed: u64) -> Fingerprint {
    let mut random = StdRng::seed_from_u64(seed);
    let mut frames = Vec::new();
    for _ in 0..20 {
        let mut frame = vec![0; Sampling::FINGERPRINT.frame_bytes()];
        random.fill_bytes(&mut frame);
        frames.extend(frame.repeat(8));
    }
    Fingerprint::new(&frames)
}

#[test]
#[ignore = "writes 200,000 files: make long"]
fn the_copies_among_100_000_videos_are_listed_after_a_restart() {
    let folder = tempfile::tempdir().expect("the disk works");
    let mut meta = TestMeta::new();
    let template = meta.upload(1, 1);
    let mut asset = meta.asset(template);

    // Each tenth video shows what the one before it does.
    let mut fingerprints = Fingerprints::open(folder.path(), None);
    let mut pictures = Pictures::new();
    for number in 0..100_000_u64 {
        asset.id = AssetId(number);
        asset.tracks.iter_mut().for_each(|track| track.sha256 = Hash::of(&number.to_le_bytes()));
        let seed = if number % 10 == 9 { number - 1 } else { number };

        fingerprints.add(&asset, &recording(seed)).expect("the disk works");
        pictures.insert(asset.id, picture(asset.picture_version().expect("it has a picture")));
    }

    let mut restarted = Fingerprints::open(folder.path(), None);
    for listing in ["first", "second"] {
        let began = Instant::now();
        restarted.load(&pictures);
        assert_eq!(restarted.pairs().len(), 10_000);
        println!("the {listing} listing took {:?}", began.elapsed());
    }
}

#[test]
#[ignore = "writes 700 MB: make long"]
fn one_moment_is_found_in_1_000_hours() {
    let folder = tempfile::tempdir().expect("the disk works");
    let model = serde_json::json!({"id": "a", "side": 224, "dimensions": DIMENSIONS, "similarity_min": 0.5});
    let model: Model = serde_json::from_value(model).expect("it is a model");
    let mut random = StdRng::seed_from_u64(1);
    let mut any_vector = || {
        let floats = (0..DIMENSIONS).flat_map(|_| random.random_range(-1.0..1.0_f32).to_le_bytes());
        Vector::quantize(&Vec::from_iter(floats)).expect("it has a direction")
    };

    // Each video is an hour long, and has a new shot every four seconds.
    let query = any_vector();
    let mut vectors = Vectors::open(folder.path(), None);
    let pictures = BTreeMap::from_iter((0..1_000).map(|number| (AssetId(number), picture(1))));
    for &asset in pictures.keys() {
        let mut frames = Vec::from_iter((0..900).map(|shot| (shot * 4_000, any_vector())));
        if asset == AssetId(777) {
            frames[5].1 = query.clone();
        }
        vectors.add(asset, 1, &model, &FrameVectors(frames)).expect("the disk works");
    }

    for search in ["first", "second"] {
        let began = Instant::now();
        let found = vectors.search(&pictures, &model, &query);
        println!("the {search} search took {:?}", began.elapsed());
        assert!(matches!(&found[..], [only] if only.asset == 777 && only.starts_ms == [20_000]));
    }
}
