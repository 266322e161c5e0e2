//! Keeps the journal in one chunk directory up to date.
//!
//! Entries are appended to the newest generation. Another generation begins when that one cannot be
//! continued, or when its entries have outgrown its base. The one before it is kept, because its
//! base and its entries can stand in for a newer base that has rotted. The [twin](super::twin) follows
//! each write, and its failure fails none.

use std::io::{self, ErrorKind};

use serde::Serialize;
use vs_core::hash::Hash;
use vsd_core_engine::storage::{Disk, cipher::KeyRing};
use vsd_core_state::meta::KvStore;

use super::{
    format::{
        BaseEnd, EntryBatch, FORMAT, FRAME_BYTES_TARGET, FileHeader, FrameCodec, FrameKind,
        JournalEntry, JournalOwner, NodeContext, Nonce, Row, file_name, twin_name,
    },
    position::LogPosition,
    reader::{JournalFile, ScanDepth, ScanError, list_generations},
    twin,
};

/// A generation takes this many bytes of entries, or half the size of its base if that is more.
const ENTRIES_BYTES_MIN: u64 = 16 << 20;
/// A base of several frames leaves this much room, because the Raft log may be on the same disk.
const FREE_BYTES_MIN: u64 = 16 << 20;
const ROWS_PER_SCAN: usize = 64;

/// The committed metadata at one moment.
pub trait JournalSource {
    fn position(&self) -> LogPosition;

    /// Returns the state at [`Self::position`].
    fn tables(&self) -> &dyn KvStore;

    /// Returns the entries that follow `after`, up to [`Self::position`] and to about
    /// [`FRAME_BYTES_TARGET`]. There are none if the log cannot continue from there.
    fn entries_after(&self, after: LogPosition) -> Vec<JournalEntry>;
}

/// The writer of the journal in one directory.
#[derive(Debug)]
pub struct JournalWriter<D: Disk> {
    disk: D,
    owner: JournalOwner,
    keys: KeyRing,
    /// The state from which salts and nonces are derived.
    random: Hash,
    /// The generation that is being continued, if there is one.
    tail: Option<Tail>,
    /// The length of the other generations.
    other_files_bytes: u64,
    /// How much of the last base was written before the disk had no room for more.
    unfinished_base_bytes: u64,
    /// Whether the twin had all of the newest generation after the last write.
    has_current_twin: bool,
    /// The generations that are never removed.
    spared: Vec<u32>,
    pub(super) entries_bytes_min: u64,
}

/// What reading a journal back has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadBack {
    /// The journal is intact, or there is none.
    Intact,
    /// The journal or its twin is damaged. The next write replaces it.
    Damaged,
}

/// The end of a generation.
#[derive(Clone, Debug)]
struct Tail {
    generation: u32,
    codec: FrameCodec,
    base_end: u64,
    end: u64,
    last: LogPosition,
    context: NodeContext,
}

impl Tail {
    /// Returns the end of a file, if the file is intact and was not ended.
    fn of(file: JournalFile) -> Option<Self> {
        if file.is_damaged || file.is_ended {
            return None;
        }
        Some(Self {
            generation: file.generation,
            codec: file.codec,
            base_end: file.base?.end,
            end: file.file_bytes,
            last: file.last?,
            context: file.context?,
        })
    }
}

impl<D: Disk> JournalWriter<D> {
    /// Creates a writer without calling the disk. `seed` must be random, and never used again.
    pub fn new(disk: D, owner: JournalOwner, keys: KeyRing, seed: [u8; 32]) -> Self {
        let random = Hash(seed);
        Self {
            disk,
            owner,
            keys,
            random,
            tail: None,
            other_files_bytes: 0,
            unfinished_base_bytes: 0,
            has_current_twin: false,
            spared: Vec::new(),
            entries_bytes_min: ENTRIES_BYTES_MIN,
        }
    }

    /// Keeps this writer from removing the generations that exist now.
    ///
    /// # Errors
    /// When the directory cannot be listed.
    pub fn spare_existing(&mut self) -> io::Result<()> {
        self.spared = list_generations(&self.disk)?;
        Ok(())
    }

    /// Reads the newest generation from the device, and continues it if it is intact. Otherwise the
    /// next write begins another.
    ///
    /// # Errors
    /// When the directory cannot be listed.
    pub fn resume(&mut self) -> io::Result<ReadBack> {
        self.tail = None;
        let Some(newest) = list_generations(&self.disk)?.pop() else {
            return Ok(ReadBack::Intact);
        };

        // A killed process may have left frames that are only in the page cache.
        let synced = self.disk.open(&file_name(newest)).and_then(|file| self.disk.sync(&file));
        let mut is_damaged = true;
        if synced.and_then(|()| self.disk.sync_dir()).is_ok() {
            let file = self.scan(newest, ScanDepth::Full).ok();
            is_damaged = file.as_ref().is_none_or(|file| file.is_damaged);
            self.tail = file.filter(|file| self.is_current(file)).and_then(Tail::of);
        }

        // A twin that can be neither trusted nor removed goes with its generation.
        if self.tail.is_some() {
            let removed = twin::remove_if_damaged(&self.disk, newest);
            is_damaged = !matches!(removed, Ok(false));
            if removed.is_err() {
                self.tail = None;
            }
        }

        self.measure()?;
        Ok(if is_damaged { ReadBack::Damaged } else { ReadBack::Intact })
    }

    /// Makes everything in `source` durable.
    ///
    /// # Errors
    /// When the disk is full or fails. What was durable before stays so.
    pub fn write(&mut self, source: &impl JournalSource, context: &NodeContext) -> io::Result<()> {
        if !self.append(source, context)? {
            return self.begin_generation(source, context);
        }

        self.extend_twin();

        // The entries are durable, so a failure here only lets the file grow until the next attempt.
        if self.is_rotation_due() {
            let _ = self.begin_generation(source, context);
        }
        Ok(())
    }

    /// Replaces the generations that begin before this log index, since they may have the words of purged videos. Each goes
    /// only after its successor was synced and read back.
    ///
    /// # Errors
    /// When the disk is full or fails. What was durable before stays so.
    pub fn erase_before(
        &mut self,
        index: u64,
        source: &impl JournalSource,
        context: &NodeContext,
    ) -> io::Result<()> {
        // A new generation keeps the one before it, so it takes two to replace both.
        for _ in 0..2 {
            if self.has_generation_before(index)? {
                self.begin_generation(source, context)?;
            }
        }
        Ok(())
    }

    fn has_generation_before(&self, index: u64) -> io::Result<bool> {
        let mut generations = list_generations(&self.disk)?;
        generations.retain(|generation| !self.spared.contains(generation));
        Ok(generations.into_iter().any(|generation| {
            let base = self.scan(generation, ScanDepth::SkipRows).ok().and_then(|file| file.base);
            base.is_none_or(|base| base.position.index < index)
        }))
    }

    /// Whether every frame was in two files after the last write.
    pub fn has_current_twin(&self) -> bool {
        self.has_current_twin
    }

    fn extend_twin(&mut self) {
        let generation = self.tail.as_ref().map(|tail| tail.generation);
        self.has_current_twin =
            generation.is_some_and(|generation| twin::extend(&self.disk, generation).is_ok());
    }

    /// Appends what is new and marks the journal as ended, so that a recovery knows that the library
    /// went on without it. A journal that cannot be marked is removed for the same reason, and so is
    /// one of an earlier incarnation.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn end(&mut self, source: &impl JournalSource, context: &NodeContext) -> io::Result<()> {
        let Some(newest) = list_generations(&self.disk)?.pop() else { return Ok(()) };
        let file = self.scan(newest, ScanDepth::SkipRows);
        if file.is_ok_and(|file| file.is_ended && self.is_of_present(&file, source)) {
            return Ok(());
        }

        let marked = self.append_end(source, context);
        self.tail = None;
        marked.or_else(|_| self.remove())
    }

    fn append_end(&mut self, source: &impl JournalSource, context: &NodeContext) -> io::Result<()> {
        if self.tail.is_none() {
            self.resume()?;
        }
        self.append(source, context)?;

        let mut tail = self.tail.take().ok_or(ErrorKind::InvalidData)?;
        let file = self.disk.open(&file_name(tail.generation))?;
        self.push(&file, &mut tail, FrameKind::End, &())?;
        self.disk.sync(&file)?;

        // A twin without the mark does no harm, since it alone proves no end.
        let _ = twin::extend(&self.disk, tail.generation);
        Ok(())
    }

    /// Removes the journal from this directory.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn remove(&mut self) -> io::Result<()> {
        self.tail = None;
        self.remove_all_but(&[])
    }

    /// Returns the length of all journal files in this directory, without calling the disk.
    pub fn stored_bytes(&self) -> u64 {
        let copies = if self.has_current_twin { 2 } else { 1 };
        self.other_files_bytes + copies * self.tail.as_ref().map_or(0, |tail| tail.end)
    }

    /// Lists the journal files, and returns their length.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn measure(&mut self) -> io::Result<u64> {
        let mut others = list_generations(&self.disk)?;
        others.retain(|other| self.tail.as_ref().is_none_or(|tail| tail.generation != *other));

        let mut bytes = 0;
        for name in others.into_iter().flat_map(|other| [file_name(other), twin_name(other)]) {
            if let Some(file) = twin::open_if_exists(&self.disk, &name)? {
                bytes += self.disk.size(&file)?;
            }
        }
        self.other_files_bytes = bytes;
        Ok(self.stored_bytes())
    }

    /// Appends what is new. Returns `false` if no generation can be continued that far.
    fn append(&mut self, source: &impl JournalSource, context: &NodeContext) -> io::Result<bool> {
        // The tail is put back only if the file is known to end there.
        let Some(before) = self.tail.take() else { return Ok(false) };

        // The file is opened for each write, so that its removal is noticed.
        let file = match self.disk.open(&file_name(before.generation)) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(false),
            opened => opened?,
        };
        let is_same_incarnation = before.last.incarnation == source.position().incarnation;
        if !is_same_incarnation || self.disk.size(&file)? != before.end {
            return Ok(false);
        }

        let mut tail = before.clone();
        if let Err(error) = self.push_changes(&file, &mut tail, source, context) {
            // A full disk has no room for another generation, so this one has to go on later.
            if is_disk_full(&error) && self.disk.truncate(&file, before.end).is_ok() {
                self.tail = Some(before);
            }
            return Err(error);
        }
        if tail.end > before.end {
            self.disk.sync(&file)?;
        }

        let is_complete = tail.last.index >= source.position().index;
        self.tail = Some(tail);
        Ok(is_complete)
    }

    fn push_changes(
        &mut self,
        file: &D::File,
        tail: &mut Tail,
        source: &impl JournalSource,
        context: &NodeContext,
    ) -> io::Result<()> {
        // The keys come first, because the entries may hold secrets that they have sealed.
        if tail.context != *context {
            self.push(file, tail, FrameKind::Context, context)?;
            tail.context = context.clone();
        }

        while tail.last.index < source.position().index {
            let batch = EntryBatch { after: tail.last, entries: source.entries_after(tail.last) };
            if batch.entries.is_empty() {
                break;
            }
            self.push(file, tail, FrameKind::Entries, &batch)?;
            tail.last = batch.last();
        }
        Ok(())
    }

    fn is_rotation_due(&self) -> bool {
        self.tail.as_ref().is_some_and(|tail| {
            let is_long = tail.end - tail.base_end > self.entries_bytes_min.max(tail.base_end / 2);
            is_long && self.disk.space().is_ok_and(|space| space.free > 2 * tail.end)
        })
    }

    fn begin_generation(
        &mut self,
        source: &impl JournalSource,
        context: &NodeContext,
    ) -> io::Result<()> {
        if self.unfinished_base_bytes > 0 {
            self.check_room_for(self.unfinished_base_bytes)?;
            self.unfinished_base_bytes = 0;
        }

        let older = list_generations(&self.disk)?;
        let generation = older.last().map_or(1, |newest| newest.saturating_add(1));
        let file = self.disk.create(&file_name(generation))?;

        let written = self.write_base(&file, generation, source, context);
        let verified = written.and_then(|()| {
            let tail = self.scan(generation, ScanDepth::Full).ok().and_then(Tail::of);
            tail.ok_or_else(|| io::Error::other("journal verification failed after writing"))
        });
        if verified.is_err() {
            // The first error is the one to report. The next generation removes a leftover.
            let _ = self.disk.remove(&file_name(generation));
        }
        self.tail = Some(verified?);
        self.extend_twin();

        let previous = older.into_iter().rfind(|older| {
            let file = self.scan(*older, ScanDepth::SkipRows);
            file.is_ok_and(|file| file.base.is_some() && self.is_of_present(&file, source))
        });
        self.remove_all_but(&[generation, previous.unwrap_or(generation)])
    }

    fn write_base(
        &mut self,
        file: &D::File,
        generation: u32,
        source: &impl JournalSource,
        context: &NodeContext,
    ) -> io::Result<()> {
        let position = source.position();
        let salt = self.next_nonce();
        let header = FileHeader { format: FORMAT, owner: self.owner, salt, key_id: self.key_id() };
        let mut tail = Tail {
            generation,
            codec: FrameCodec::default(),
            base_end: 0,
            end: 0,
            last: position,
            context: context.clone(),
        };
        self.push(file, &mut tail, FrameKind::Header, &header)?;
        self.push(file, &mut tail, FrameKind::Header, &header)?;

        tail.codec = FrameCodec { salt, key: self.keys.current().cloned() };
        self.push(file, &mut tail, FrameKind::Context, context)?;
        let mut row_frames = 0;
        for_each_row_page(source.tables(), |rows| {
            if row_frames > 0 {
                self.check_room_for(0).inspect_err(|_| self.unfinished_base_bytes = tail.end)?;
            }
            row_frames += 1;
            self.push(file, &mut tail, FrameKind::Rows, &rows)
        })?;
        self.push(file, &mut tail, FrameKind::BaseEnd, &BaseEnd { position, row_frames })?;

        self.disk.sync(file)?;
        self.disk.sync_dir()
    }

    fn check_room_for(&self, bytes: u64) -> io::Result<()> {
        let has_room = self.disk.space()?.free >= bytes + FREE_BYTES_MIN;
        if has_room { Ok(()) } else { Err(ErrorKind::StorageFull.into()) }
    }

    /// Writes one frame at the end of the file, without a sync.
    fn push(
        &mut self,
        file: &D::File,
        tail: &mut Tail,
        kind: FrameKind,
        value: &impl Serialize,
    ) -> io::Result<()> {
        let frame = tail.codec.encode(kind, value, tail.end, self.next_nonce());
        self.disk.write_at(file, &[&frame], tail.end)?;
        tail.end += frame.len() as u64;
        Ok(())
    }

    /// Removes the oldest first, so that an interruption does not leave a stale one as the newest.
    fn remove_all_but(&mut self, kept: &[u32]) -> io::Result<()> {
        let mut outdated = list_generations(&self.disk)?;
        outdated
            .retain(|generation| !kept.contains(generation) && !self.spared.contains(generation));

        for generation in outdated {
            for name in [twin_name(generation), file_name(generation)] {
                match self.disk.remove(&name) {
                    Err(error) if error.kind() == ErrorKind::NotFound => {}
                    removed => removed?,
                }
            }
            self.disk.sync_dir()?;
        }
        self.measure().map(drop)
    }

    fn scan(&self, generation: u32, depth: ScanDepth) -> Result<JournalFile, ScanError> {
        JournalFile::scan(&self.disk, generation, &self.keys, depth)
    }

    /// Whether the file has the owner and the key that a new one would get.
    fn is_current(&self, file: &JournalFile) -> bool {
        file.header.owner == self.owner && file.header.key_id == self.key_id()
    }

    /// Whether the file is [current](Self::is_current), and of the incarnation of `source`.
    fn is_of_present(&self, file: &JournalFile, source: &impl JournalSource) -> bool {
        let incarnation = file.last.map(|last| last.incarnation);
        self.is_current(file) && incarnation == Some(source.position().incarnation)
    }

    fn key_id(&self) -> Option<[u8; 8]> {
        self.keys.current().map(|key| key.id().0)
    }

    fn next_nonce(&mut self) -> Nonce {
        self.random = Hash::of(&self.random.0);
        *self.random.0.first_chunk().expect("a hash is longer than a nonce")
    }
}

/// Passes all rows of a state to `consume`, in pages of about [`FRAME_BYTES_TARGET`].
///
/// # Errors
/// When the state cannot be read, or `consume` fails.
pub fn for_each_row_page(
    tables: &dyn KvStore,
    mut consume: impl FnMut(Vec<Row>) -> io::Result<()>,
) -> io::Result<()> {
    let mut page = Vec::new();
    let mut page_bytes = 0;
    let mut from = Vec::new();
    loop {
        let rows = tables.scan(&from, &[u8::MAX], ROWS_PER_SCAN).map_err(io::Error::other)?;
        let Some((last_key, _)) = rows.last() else { return consume(page) };
        from = [last_key.as_slice(), &[0]].concat();

        for (key, value) in rows {
            page_bytes += key.len() + value.len();
            page.push((key.into(), value.into()));
            if page_bytes >= FRAME_BYTES_TARGET {
                consume(std::mem::take(&mut page))?;
                page_bytes = 0;
            }
        }
    }
}

/// Whether the error says that the disk is full or the quota is used up.
#[must_use]
pub fn is_disk_full(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded)
}
