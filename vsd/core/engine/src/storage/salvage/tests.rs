use bytes::Bytes;
use vs_core::id::DirId;

use super::*;
use crate::{
    storage::{Engine, EngineConfig, Put, WriteOp, format::record_bytes},
    testing::disk::{self, SimDisk, SimRng, write},
};

const CHUNKS: u8 = 20;
const CHUNK_BYTES: u32 = 30_000;
const LOST_BYTES: usize = 64 << 10;

fn put(name: u8) -> Put {
    disk::put(1, Bytes::from(vec![name + 1; CHUNK_BYTES as usize]))
}

fn key_ring() -> KeyRing {
    KeyRing::new(vec![StorageKey::new(&[3; 32])])
}

fn open(disk: &SimDisk, keys: &KeyRing) -> Engine<SimDisk> {
    let config = EngineConfig { keys: keys.clone(), ..EngineConfig::new(DirId(7), [5; 32]) };
    Engine::open(disk.clone(), config).expect("it opens").0
}

/// Returns a disk whose first superblock has the chunks in the order of their names.
fn filled(keys: &KeyRing, lists_headers: bool) -> (SimDisk, Engine<SimDisk>) {
    let disk = SimDisk::new();
    let mut engine = open(&disk, keys);
    for name in 0..CHUNKS {
        assert!(write(&mut engine, &[put(name)])[0].is_ok());
    }
    if lists_headers {
        engine.save_header_list().expect("the disk works");
    }
    (disk, engine)
}

fn zero(disk: &SimDisk, name: &str, from: usize) {
    let mut bytes = disk.files()[name].clone();
    let end = bytes.len().min(from + LOST_BYTES);
    bytes[from..end].fill(0);
    disk.insert_file(name, &bytes);
}

fn index_of(disk: &SimDisk, keys: &KeyRing) -> SalvageIndex<SimDisk> {
    let mut index = SalvageIndex::default();
    let skipped = index.add_dir(disk.clone(), keys).expect("the disk works");
    assert!(skipped.is_empty(), "{skipped:?}");
    index
}

/// Lists the chunks whose records are clear of the block that begins at `from`.
fn spared_by(from: usize) -> Vec<u8> {
    let length = record_bytes(CHUNK_BYTES);
    let lost = from as u64..(from + LOST_BYTES) as u64;
    let is_spared = |name: &u8| {
        let start = RECORDS_START + u64::from(*name) * length;
        start + length <= lost.start || start >= lost.end
    };
    (0..CHUNKS).filter(is_spared).collect()
}

fn reads_all(index: &SalvageIndex<SimDisk>, names: &[u8]) -> bool {
    names.iter().all(|name| index.read(put(*name).chunk.hash()).is_some())
}

/// JRN-4
#[test]
fn a_lost_block_costs_only_the_chunks_in_it() {
    for seed in 0..60 {
        let mut rng = SimRng::new(seed);
        let keys = if rng.below(2) == 0 { key_ring() } else { KeyRing::default() };
        let (disk, engine) = filled(&keys, true);
        if rng.below(2) == 0 {
            engine.close();
        }

        let blocks = disk.files()[&file_name(1)].len().div_ceil(LOST_BYTES);
        let from = rng.below(blocks) * LOST_BYTES;
        zero(&disk, &file_name(1), from);
        assert!(reads_all(&index_of(&disk, &keys), &spared_by(from)), "seed {seed}");
    }
}

#[test]
fn the_engine_opens_a_superblock_by_its_listed_header() {
    let (disk, engine) = filled(&key_ring(), true);
    engine.close();
    zero(&disk, &file_name(1), 0);

    let reader = open(&disk, &key_ring()).reader();
    assert!(spared_by(0).into_iter().all(|name| reader.get(&put(name).key()).is_ok()));
}

#[test]
fn a_listed_header_of_another_file_is_not_used() {
    let (disk, engine) = filled(&KeyRing::default(), false);
    engine.close();
    let other = SimDisk::new();
    let (mut earlier, _) =
        Engine::open(other.clone(), EngineConfig::new(DirId(7), [6; 32])).expect("it opens");
    earlier.save_header_list().expect("the disk works");
    disk.insert_file("headers.vsh", &other.files()["headers.vsh"]);
    zero(&disk, &file_name(1), 0);

    assert!(matches!(open_by_number(&disk, 1), Err(InspectError::Damaged)));
}

#[test]
fn plain_chunks_are_read_without_any_header() {
    let (disk, _) = filled(&KeyRing::default(), false);
    zero(&disk, &file_name(1), 0);

    assert!(reads_all(&index_of(&disk, &KeyRing::default()), &spared_by(0)));
}

#[test]
fn a_deleted_chunk_does_not_count() {
    let (disk, mut engine) = filled(&KeyRing::default(), true);
    assert!(engine.write_batch(&[WriteOp::Delete(put(3).key())])[0].is_ok());

    let index = index_of(&disk, &KeyRing::default());
    assert!(!index.has(put(3).chunk.hash()));
    assert_eq!(index.bytes_by_asset()[&AssetId(1)], u64::from(CHUNK_BYTES) * u64::from(CHUNKS - 1));
}

#[test]
fn a_file_without_its_key_is_named() {
    let (disk, _) = filled(&key_ring(), true);
    let skipped = SalvageIndex::default().add_dir(disk, &KeyRing::default()).expect("it is listed");

    assert!(matches!(skipped[0], (_, SkippedFile::Key(_))));
}
