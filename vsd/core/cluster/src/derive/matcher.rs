//! Finds the bytes of an original in its tracks. It knows nothing of the original's container.
//!
//! A container holds the samples of each track in their order, in pieces, with headers between
//! them. So each source has a cursor at the end of its last match, and the next piece usually
//! begins at one of the cursors. Where it does not, a table of the bytes ahead of them finds it.
//!
//! Invariants:
//! - Every copy was compared byte for byte. What is not found costs space, and nothing else.
//! - Memory does not grow with the file: the table, and a window of each source.

#[cfg(test)]
mod tests;

use bytes::Bytes;
use vs_core::{derived::recipe::CopiedRange, media::boxes::u32_at};

/// Eight bytes that are looked up.
type Key = u64;
const KEY_BYTES: usize = size_of::<Key>();

/// How far ahead of its cursor, and how far behind it, a source is searched.
const REACH_BYTES: u64 = 256 << 10;
/// How far ahead of its cursor a source after the first must be known. Those are audio, and all the video
/// of that time waits in memory.
const LATER_SOURCE_AHEAD_BYTES: u64 = 32 << 10;
/// The table has the key at every such step of a source.
const STEP_BYTES: u64 = 64;
/// The table is about a quarter full, unless there are very many sources.
const SLOTS_PER_SOURCE: usize = 4 * (REACH_BYTES / STEP_BYTES) as usize;
const SLOTS_MAX: usize = 1 << 19;
const CURSOR_FILTER_SLOTS: usize = 1 << 12;

/// A piece may also begin behind the length of a NAL unit, for which MPEG-TS has a start code.
const CURSOR_OFFSETS: [u64; 2] = [0, 4];
/// The shortest matches that are taken: near a cursor, and elsewhere, where one may be chance.
const NEAR_BYTES: u64 = 64;
const NEAR_MATCH_MIN: usize = 12;
const FAR_MATCH_MIN: usize = 32;

const BOX_HEADER_BYTES: u64 = 8;
/// A match often runs on into the zeros with which the length of the next box begins.
const OVERRUN_BYTES_MAX: u64 = 4;

/// A `free` box with which a `moof` ends if the original does not have its samples, because they
/// were encoded anew. Such a fragment may be longer than the search reaches.
pub const ENCODED_MARK: &[u8] = b"\0\0\0\x0ffreeencoded";

/// The state of the search over all chunks of one original.
#[derive(Debug, Default)]
pub struct Matcher {
    sources: Vec<Source>,
    table: Vec<Slot>,
    /// How many keys at cursors have each hash. It spares a look at every source for every byte.
    cursor_filter: Vec<u16>,
}

/// The search in one chunk of the original.
#[derive(Debug)]
pub struct ChunkSearch {
    pub chunk: Bytes,
    /// What was found so far, in order.
    pub copies: Vec<CopiedRange>,
    /// Everything before this is searched.
    at: usize,
}

/// A window of one track. Offsets count from the end of its init segment.
#[derive(Debug, Default)]
struct Source {
    window: Vec<u8>,
    window_start: u64,
    /// The search waits until the window reaches so far beyond the cursor.
    ahead_bytes_min: u64,
    /// Whether the window reaches the end of the track.
    has_ended: bool,
    cursor: u64,
    /// The keys at the [`CURSOR_OFFSETS`].
    cursor_keys: [Option<Key>; 2],
    /// The next offset to enter in the table.
    indexed_to: u64,
}

/// Where a key occurs.
#[derive(Clone, Copy, Debug, Default)]
struct Slot {
    key: Key,
    source: usize,
    offset: u64,
}

impl ChunkSearch {
    #[must_use]
    pub fn new(chunk: Bytes) -> Self {
        Self { chunk, copies: Vec::new(), at: 0 }
    }

    #[must_use]
    pub fn is_done(&self) -> bool {
        self.at + KEY_BYTES > self.chunk.len()
    }

    /// Where the bytes begin that no copy covers yet.
    fn literals_start(&self) -> usize {
        self.copies.last().map_or(0, CopiedRange::end)
    }

    /// Adds a copy, or lengthens the last one if the new one continues it.
    fn add(&mut self, copy: CopiedRange) {
        self.at = copy.end();
        match self.copies.last_mut() {
            Some(last)
                if last.source == copy.source
                    && last.end() == copy.at
                    && last.in_source().end == copy.offset =>
            {
                last.length += copy.length;
            }
            _ => self.copies.push(copy),
        }
    }
}

impl Matcher {
    /// A matcher for this many sources, and an original of this length.
    #[must_use]
    pub fn new(sources: usize, original_bytes: u64) -> Self {
        let original_bytes = usize::try_from(original_bytes).unwrap_or(usize::MAX);
        let slots = (sources * SLOTS_PER_SOURCE).min(original_bytes).min(SLOTS_MAX);
        let source = |no| Source {
            ahead_bytes_min: if no == 0 { REACH_BYTES } else { LATER_SOURCE_AHEAD_BYTES },
            ..Source::default()
        };

        Self {
            sources: (0..sources).map(source).collect(),
            table: vec![Slot::default(); slots.next_power_of_two()],
            cursor_filter: vec![0; CURSOR_FILTER_SLOTS],
        }
    }

    /// A source that has to be [fed](Self::feed) or [ended](Self::end) before the search goes on.
    #[must_use]
    pub fn hungry_source(&self) -> Option<usize> {
        self.sources.iter().position(Source::is_hungry)
    }

    /// Takes the next bytes of a source.
    pub fn feed(&mut self, no: usize, bytes: &[u8]) {
        let source = &mut self.sources[no];
        let keep_from = source.cursor.saturating_sub(REACH_BYTES);
        let keep_from = keep_from.clamp(source.window_start, source.window_end());
        let dropped = source.index_of(keep_from).unwrap_or(0);

        source.window.drain(..dropped);
        source.window_start += dropped as u64;
        source.window.extend_from_slice(bytes);
        self.look_ahead(no);
    }

    /// The offset in a source before which hardly any further copy begins.
    #[must_use]
    pub fn passed_until(&self, no: usize) -> u64 {
        self.sources[no].cursor.saturating_sub(REACH_BYTES)
    }

    /// A source has no more bytes.
    pub fn end(&mut self, no: usize) {
        self.sources[no].has_ended = true;
    }

    /// Searches until the chunk is done or a source is hungry.
    pub fn search(&mut self, search: &mut ChunkSearch) {
        while let Some((at, key)) = self.next_known_key(&search.chunk, search.at) {
            search.at = at;
            let found =
                self.match_at_cursors(search, key).or_else(|| self.match_in_table(search, key));
            let Some(copy) = found else {
                search.at += 1;
                continue;
            };
            search.add(copy);

            // A cursor never goes back. If a match by chance has moved it too far, the table still
            // finds what is behind it.
            let source = &mut self.sources[copy.source];
            source.cursor = source.cursor.max(copy.in_source().end);
            if source.is_hungry() {
                return;
            }
            self.look_ahead(copy.source);
        }
        search.at = search.chunk.len();
    }

    /// The next position with a key that may be at a cursor, or is in the table.
    fn next_known_key(&self, chunk: &[u8], from: usize) -> Option<(usize, Key)> {
        let keys = chunk[from..].windows(KEY_BYTES).filter_map(key_of);
        (from..).zip(keys).find(|(_, key)| {
            self.cursor_filter[slot_of(*key, CURSOR_FILTER_SLOTS)] > 0
                || self.table[slot_of(*key, self.table.len())].key == *key
        })
    }

    /// The longest match at any cursor. Tracks may begin alike, as two languages do with music.
    fn match_at_cursors(&self, search: &ChunkSearch, key: Key) -> Option<CopiedRange> {
        let mut longest: Option<CopiedRange> = None;
        for (no, source) in self.sources.iter().enumerate() {
            for (ahead, cursor_key) in CURSOR_OFFSETS.into_iter().zip(source.cursor_keys) {
                if cursor_key == Some(key)
                    && let Some(copy) = self.extend(search, no, source.cursor + ahead)
                    && longest.is_none_or(|longest| copy.length > longest.length)
                {
                    longest = Some(copy);
                }
            }
        }
        longest.filter(|copy| copy.length >= NEAR_MATCH_MIN)
    }

    fn match_in_table(&self, search: &ChunkSearch, key: Key) -> Option<CopiedRange> {
        let slot = self.table[slot_of(key, self.table.len())];
        if slot.key != key || is_filler(key) {
            return None;
        }

        let copy = self.extend(search, slot.source, slot.offset)?;
        let is_near = copy.offset.abs_diff(self.sources[slot.source].cursor) <= NEAR_BYTES;
        (copy.length >= if is_near { NEAR_MATCH_MIN } else { FAR_MATCH_MIN }).then_some(copy)
    }

    /// The bytes that are equal around the search's position and this offset of a source.
    fn extend(&self, search: &ChunkSearch, no: usize, offset: u64) -> Option<CopiedRange> {
        let source = &self.sources[no];
        let (source_before, source_after) = source.window.split_at(source.index_of(offset)?);
        let literals = &search.chunk[search.literals_start()..search.at];

        let pairs_before = literals.iter().rev().zip(source_before.iter().rev());
        let before = pairs_before.take_while(|(a, b)| a == b).count();
        let after = common_prefix(&search.chunk[search.at..], source_after);

        Some(CopiedRange {
            at: search.at - before,
            length: before + after,
            source: no,
            offset: offset - before as u64,
        })
    }

    /// Makes what is at and ahead of a source's cursor findable.
    fn look_ahead(&mut self, no: usize) {
        self.sources[no].skip_encoded_fragments();
        self.sources[no].skip_fragment_header();
        self.update_cursor_keys(no);

        let source = &self.sources[no];
        let mut offset = source.indexed_to.max(source.cursor);
        while offset < source.cursor + REACH_BYTES
            && let Some(key) = source.key_at(offset)
        {
            // An entry that is still ahead stays. Replacing it by a later one would make the cursor
            // run away in repetitive video.
            let at = slot_of(key, self.table.len());
            let old = self.table[at];
            let is_free = is_filler(old.key) || old.offset < self.sources[old.source].cursor;
            if is_free && !is_filler(key) {
                self.table[at] = Slot { key, source: no, offset };
            }
            offset += STEP_BYTES;
        }
        self.sources[no].indexed_to = offset;
    }

    fn update_cursor_keys(&mut self, no: usize) {
        let source = &mut self.sources[no];
        for key in source.cursor_keys.into_iter().flatten() {
            self.cursor_filter[slot_of(key, CURSOR_FILTER_SLOTS)] -= 1;
        }

        source.cursor_keys = CURSOR_OFFSETS.map(|ahead| source.key_at(source.cursor + ahead));
        for key in source.cursor_keys.into_iter().flatten() {
            self.cursor_filter[slot_of(key, CURSOR_FILTER_SLOTS)] += 1;
        }
    }
}

impl Source {
    fn window_end(&self) -> u64 {
        self.window_start + self.window.len() as u64
    }

    fn is_hungry(&self) -> bool {
        !self.has_ended && self.window_end() < self.cursor + self.ahead_bytes_min
    }

    /// Where an offset is in the window, if it is in it or at its end.
    fn index_of(&self, offset: u64) -> Option<usize> {
        let index = usize::try_from(offset.checked_sub(self.window_start)?).ok()?;
        (index <= self.window.len()).then_some(index)
    }

    fn key_at(&self, offset: u64) -> Option<Key> {
        key_of(&self.window[self.index_of(offset)?..])
    }

    /// Moves a cursor that is at fragments with the [`ENCODED_MARK`] behind them.
    fn skip_encoded_fragments(&mut self) {
        while let Some(end) = self.end_of_encoded_fragment(self.cursor) {
            self.cursor = end;
        }
    }

    fn end_of_encoded_fragment(&self, start: u64) -> Option<u64> {
        let mdat = start + self.box_bytes(start, *b"moof")?;
        let end = mdat + self.box_bytes(mdat, *b"mdat")?;
        let moof = &self.window[self.index_of(start)?..self.index_of(mdat)?];
        moof.ends_with(ENCODED_MARK).then_some(end)
    }

    /// Moves a cursor that is at the end of a fragment to the first sample of the next one.
    fn skip_fragment_header(&mut self) {
        let starts = self.cursor.saturating_sub(OVERRUN_BYTES_MAX)..=self.cursor;
        if let Some(samples) = starts.into_iter().find_map(|start| self.samples_of_fragment(start))
        {
            self.cursor = samples;
        }
    }

    /// Where the samples begin, if a fragment begins at this offset and its header is in the window.
    fn samples_of_fragment(&self, start: u64) -> Option<u64> {
        let mdat = start + self.box_bytes(start, *b"moof")?;
        self.box_bytes(mdat, *b"mdat").map(|_| mdat + BOX_HEADER_BYTES)
    }

    fn box_bytes(&self, start: u64, kind: [u8; 4]) -> Option<u64> {
        let header = &self.window[self.index_of(start)?..];
        if header.get(4..8) == Some(&kind) { u32_at(header, 0).map(u64::from) } else { None }
    }
}

fn key_of(bytes: &[u8]) -> Option<Key> {
    bytes.first_chunk().copied().map(Key::from_le_bytes)
}

/// Fibonacci hashing into a power of two of slots.
fn slot_of(key: Key, slots: usize) -> usize {
    (key.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 40) as usize & (slots - 1)
}

/// Whether a key repeats one or two bytes. Padding does that everywhere, so such a key says nothing
/// about a place. An empty slot has one, too.
fn is_filler(key: Key) -> bool {
    key == key.rotate_left(16)
}

/// How many bytes are equal at the beginning of both.
fn common_prefix(a: &[u8], b: &[u8]) -> usize {
    // Whole blocks are compared at the speed of memory. Each round narrows the difference down.
    let mut equal = 0;
    for block in [1_024, 32, 1] {
        let blocks = a[equal..].chunks_exact(block).zip(b[equal..].chunks_exact(block));
        equal += block * blocks.take_while(|(a, b)| a == b).count();
    }
    equal
}
