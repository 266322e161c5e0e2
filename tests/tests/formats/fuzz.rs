//! Fuzzes the parsers of `vs-fuzz` with seeded mutations of valid input.
//!
//! Each decoder has a corpus in `tests/fuzz/corpus/`, to which golden files belong too. Every run
//! decodes all of it, then mutations, half of them with valid checksums: a few thousand, or as many
//! as `VS_FUZZ_MINUTES` allows. An input that fails is added to the corpus. `VS_FIX=1` adds what
//! the encoders write now; nothing is ever removed, because later releases must read it.
//!
//! A decoder must not panic, must not allocate much more than the size of its input, and what it
//! accepts must encode to the same value.

use std::{
    fs,
    panic::{AssertUnwindSafe, catch_unwind},
    path::PathBuf,
    time::{Duration, Instant},
};

use vs_core::{
    codec,
    crc::Crc,
    derived::recipe::{self, CopiedRange},
    hash::Hash,
    id::{AssetId, Ballot, Epoch, NodeId, TierId, Version},
    layout::Scheme,
    manifest::{
        ChunkRef, ManifestHead, MisplacedReplica, ObjectId, Part, PartRecipes, PartRef, Segment,
        StripeParity, TieredPart, Track, TrackKind,
    },
    media::details::TrackDetails,
};
use vs_fuzz::{
    Parser,
    manifests::{RECIPE_CHUNK_BYTES, RECIPE_SOURCE_BYTES},
};
use vs_tests::{mutate::mutate, random::Rng, repo};
use vsd_core_engine::testing::fuzz::Decoder;

/// Accepted mutations that are mutated again.
const POOL_MAX: usize = 256;
/// Bytes that a decoder may allocate for any input: fixed buffers and initial capacities.
const ALLOCATED_BYTES: u64 = 8 << 20;
/// The additional bytes that a decoder may allocate for each byte of input.
const ALLOCATED_PER_BYTE: u64 = 64;

/// A decoder with its input.
struct Target {
    name: &'static str,
    /// Mutations in a run without a time limit.
    runs: u32,
    samples: Vec<Vec<u8>>,
    /// Whether a file of the repository is a golden file of this decoder.
    golden: fn(&str) -> bool,
    parser: Parser,
}

#[test]
fn file_headers() {
    superblock(Decoder::FileHeader, 20_000).run();
}

#[test]
fn records() {
    superblock(Decoder::Record, 50_000).run();
}

#[test]
fn footers() {
    superblock(Decoder::Footer, 50_000).run();
}

#[test]
fn superblocks() {
    superblock(Decoder::Superblock, 2_000).run();
}

#[test]
fn manifest_parts() {
    let parts = [part(1, 1), part(7, 3), part(40, 12), derived_part(), tiered_part()];
    let samples = parts.map(|part| part.encode().0).into();
    target("manifest-part", samples, |name| name.contains("/golden/part-")).run();
}

#[test]
fn manifest_heads() {
    let samples = [head(1), head(5)].map(|head| codec::encode(&head)).into();
    target("manifest-head", samples, |name| name.contains("/golden/head-")).run();
}

#[test]
fn recipes() {
    let samples = [0, 1, 9].map(recipe_with_copies).into();
    target("recipe", samples, |name| name.contains("/golden/recipe-")).run();
}

#[test]
fn subtitle_files() {
    let samples = [
        "1\n00:00:01,500 --> 00:00:02,000\n{\\an8}<font color=red><i>Café</i></font> & <b\n",
        "[Script Info]\nPlayResY: 720\n\
         [V4+ Styles]\nFormat: Name, Italic, Alignment\nStyle: A,-1,8\n\
         [Events]\nFormat: Start, End, Style, Text\n\
         Dialogue: 0:00:01.00,0:00:02.00,A,{\\pos(1,2)\\b1}é\\N{\\rA\\p1}m 0 0{\\p0}ü, {x}\n",
    ];
    target("subtitles", samples.map(Vec::from).into(), |_| false).run();
}

#[test]
fn object_keys() {
    let sample = b"objects/1234567/0123456789abcdef-23456-789012";
    target("object-key", vec![sample.into()], |_| false).run();
}

#[test]
fn credentials() {
    let sample = "; é\r\n[profile a]\r\naws_access_key_id=A\naws_secret_access_key = 'hush' # b\n";
    target("credentials", vec![sample.into()], |_| false).run();
}

/// The corpus has the configurations that x264 and x265 write, and a frame with closed captions.
#[test]
fn video_headers() {
    target("video-headers", Vec::new(), |_| false).run();
}

/// Fuzzes RTMP connections. The corpus is what ffmpeg sent after its handshake, in each of the three codecs.
#[test]
fn rtmp_connections() {
    target("rtmp", Vec::new(), |_| false).run();
}

/// The corpus is what ffmpeg writes for H.264 that starts late, for HEVC with HDR, and for AAC.
#[test]
fn fragmented_mp4() {
    Target { runs: 2_000, ..target("mp4", Vec::new(), |_| false) }.run();
}

/// The corpus is the content of the `moov` of an MP4 and of a MOV.
#[test]
fn sample_tables() {
    Target { runs: 5_000, ..target("sample-table", Vec::new(), |_| false) }.run();
}

#[test]
fn original_cuts() {
    Target { runs: 5_000, ..target("original-cut", Vec::new(), |_| false) }.run();
}

#[test]
fn locations() {
    Target { runs: 5_000, ..target("location", Vec::new(), |_| false) }.run();
}

#[test]
fn journal_files() {
    Target { runs: 1_000, ..target("journal", Vec::new(), |_| false) }.run();
}

#[test]
fn disc_images() {
    Target { runs: 1_000, ..target("disc-image", Vec::new(), |_| false) }.run();
}

#[test]
fn dates_of_recording() {
    for name in ["dates", "dated-frames"] {
        Target { runs: 5_000, ..target(name, Vec::new(), |_| false) }.run();
    }
}

fn superblock(decoder: Decoder, runs: u32) -> Target {
    let is_image: fn(&str) -> bool = |name| name.contains("/golden/") && name.ends_with(".vsb");
    Target {
        name: decoder.name(),
        runs,
        samples: decoder.samples(),
        golden: if decoder == Decoder::Superblock { is_image } else { |_| false },
        parser: Parser::Superblock(decoder),
    }
}

fn target(name: &'static str, samples: Vec<Vec<u8>>, golden: fn(&str) -> bool) -> Target {
    Target {
        name,
        runs: 20_000,
        samples,
        golden,
        parser: Parser::named(name).expect("there is such a parser"),
    }
}

impl Target {
    fn run(self) {
        let mut rng = Rng::new();
        let mut pool = self.corpus();
        let started = Instant::now();
        let limit = minutes();
        let mut accepted = 0;
        let continues =
            |runs: u32| limit.map_or(runs < self.runs, |limit| started.elapsed() < limit);

        let mut runs = 0;
        while continues(runs) {
            runs += 1;
            let mut input = pool[rng.index(pool.len())].clone();
            mutate(&mut input, &pool, &mut rng);
            if rng.below(2) == 0 {
                self.parser.fix_checksums(&mut input);
            }

            // Accepted inputs become the starting points of further mutations.
            if self.check(&input) {
                accepted += 1;
                if pool.len() < POOL_MAX {
                    pool.push(input);
                } else {
                    let at = rng.index(POOL_MAX);
                    pool[at] = input;
                }
            }
        }

        eprintln!("{}: {runs} inputs, {accepted} accepted", self.name);
        assert!(accepted > 0, "some mutations must pass the checks");
    }

    /// The corpus and the golden files, which are all checked. What an encoder has written must be
    /// accepted.
    fn corpus(&self) -> Vec<Vec<u8>> {
        let folder = self.folder();
        let missing =
            self.samples.iter().filter(|sample| !folder.join(kept_name("real", sample)).exists());
        let missing: Vec<_> = missing.collect();
        if std::env::var_os("VS_FIX").is_some() {
            fs::create_dir_all(&folder).expect("the folder is created");
            for sample in missing {
                fs::write(folder.join(kept_name("real", sample)), sample)
                    .expect("the file is written");
            }
        } else {
            assert!(
                missing.is_empty(),
                "{}: run `make fix`: the corpus lacks what the encoders write",
                self.name
            );
        }

        let kept = fs::read_dir(&folder)
            .expect("the folder is readable")
            .map(|entry| entry.expect("the entry is readable").path());
        let golden = repo::files()
            .into_iter()
            .filter(|name| (self.golden)(name))
            .map(|name| repo::root().join(name));
        let mut paths: Vec<_> = kept.chain(golden).collect();
        paths.sort();

        let read = |path: PathBuf| {
            let bytes = fs::read(&path).expect("the file is readable");
            let accepted = self.check(&bytes);
            self.parser.try_both_ways(&bytes);
            let is_found =
                path.file_name().is_some_and(|name| name.to_string_lossy().starts_with("found-"));
            assert!(accepted || is_found, "{} is not accepted any more", path.display());
            bytes
        };
        paths.into_iter().map(read).collect()
    }

    /// Whether an input is accepted. One that fails is added to the corpus.
    fn check(&self, input: &[u8]) -> bool {
        let mut accepted = None;
        let run = || self.parser.accepts(input);
        let used =
            allocation_counter::measure(|| accepted = catch_unwind(AssertUnwindSafe(run)).ok());
        let allowed = ALLOCATED_BYTES + ALLOCATED_PER_BYTE * input.len() as u64;
        if let Some(accepted) = accepted
            && used.bytes_max <= allowed
        {
            return accepted;
        }

        // The failing input joins the corpus, so that the next run repeats it.
        let name = kept_name("found", input);
        fs::write(self.folder().join(&name), input).expect("the file is written");
        let why = if accepted.is_some() {
            "allocates too much memory"
        } else {
            "panics or breaks a rule"
        };
        let test = std::thread::current().name().unwrap_or_default().to_owned();
        panic!(
            "an input of {} bytes {why} ({} bytes allocated); saved as \
             tests/fuzz/corpus/{}/{name}\nrun it again: make test ONLY={test}",
            input.len(),
            used.bytes_max,
            self.name
        );
    }

    fn folder(&self) -> PathBuf {
        repo::root().join("tests/fuzz/corpus").join(self.name)
    }
}

fn kept_name(kind: &str, bytes: &[u8]) -> String {
    format!("{kind}-{}.bin", Hash::of(bytes).short())
}

/// The time for each decoder, if it is given.
fn minutes() -> Option<Duration> {
    let minutes = std::env::var("VS_FUZZ_MINUTES").ok()?;
    let minutes: f64 =
        minutes.parse().unwrap_or_else(|error| panic!("VS_FUZZ_MINUTES={minutes}: {error}"));
    Some(Duration::from_secs_f64(minutes * 60.0))
}

fn chunk(no: u32) -> ChunkRef {
    ChunkRef { hash: Hash::of(&no.to_le_bytes()), bytes: 1 + no * 1000 }
}

fn part(segments: u32, chunks: u32) -> Part {
    let segment = |no: u32| Segment {
        start_us: u64::from(no) * 10_000_000,
        duration_us: 10_000_000,
        chunks: (no..no + chunks).map(chunk).collect(),
    };
    let misplaced = |no: u32| MisplacedReplica {
        chunk: chunk(no).hash,
        location: NodeId(u64::from(no)),
        handoff: (no > 1).then_some(NodeId(9)),
    };
    Part {
        track: "v0".to_owned(),
        index: 3,
        first_segment: 300,
        segments: (0..segments).map(segment).collect(),
        parity: (1..chunks)
            .map(|no| StripeParity { stripe: u64::from(no), chunks: vec![chunk(no)] })
            .collect(),
        misplaced: (1..chunks).map(misplaced).collect(),
        recipes: None,
        tiered: None,
    }
}

fn derived_part() -> Part {
    let recipes = PartRecipes {
        offset: 1 << 33,
        lengths: vec![5, 3_000, 70_000],
        crcs: vec![Crc(1), Crc(300), Crc(u32::MAX)],
    };
    Part { track: "original".to_owned(), recipes: Some(recipes), ..part(3, 1) }
}

fn tiered_part() -> Part {
    let first = ObjectId { claim: u64::MAX, version: Version(2), no: 7 };
    let tiered = TieredPart { tier: TierId(1), first, chunk_counts: vec![2, 1] };
    Part { tiered: Some(tiered), ..part(3, 1) }
}

fn recipe_with_copies(copies: usize) -> Vec<u8> {
    let copy = |no: usize| CopiedRange {
        at: 25 * no,
        length: 12 + no,
        source: no % 2,
        offset: RECIPE_SOURCE_BYTES[no % 2] / (no as u64 + 2),
    };
    let copies: Vec<_> = (0..copies).map(copy).collect();
    recipe::encode(&[7; RECIPE_CHUNK_BYTES], &copies, RECIPE_SOURCE_BYTES.len())
}

fn head(tracks: u32) -> ManifestHead {
    let track = |no: u32| Track {
        tiered: None,
        details: TrackDetails::default(),
        name: format!("a{no}-eng"),
        kind: [TrackKind::Original, TrackKind::Video, TrackKind::Audio, TrackKind::Subtitle]
            [no as usize % 4],
        codec: "opus".to_owned(),
        language: (no > 0).then(|| "eng".to_owned()),
        transcoded_from: (no > 1).then(|| "wmav2".to_owned()),
        width: 1920 * no,
        height: 1080,
        fps_milli: 23_976,
        sample_rate: 48_000,
        channels: 2,
        duration_us: 90_000_000,
        bytes: 1 << 33,
        segments: 9,
        chunks: 4_100,
        parity_bytes: 0,
        init: vec![7; 40],
        sha256: Hash::of(b"track"),
        ballot: Ballot(2),
        parts: vec![PartRef {
            hash: Hash::of(b"part"),
            bytes: 4_000,
            first_segment: 0,
            segments: 9,
        }],
        sources: Vec::new(),
    };

    let scheme =
        if tracks > 1 { Scheme::Erasure { data: 3, parity: 2 } } else { Scheme::Replicate(3) };
    ManifestHead {
        asset: AssetId(5),
        version: Version(1),
        scheme,
        placement_epoch: Epoch(4),
        tracks: (0..tracks).map(track).collect(),
    }
}
