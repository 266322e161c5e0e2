//! Reads journal files. A damaged frame is read from the file's [twin](super::twin). If it is
//! damaged there too, it is skipped, and costs only what it holds.

use std::{cell::Cell, io};

use serde::de::DeserializeOwned;
use vsd_core_engine::storage::{
    Disk,
    cipher::{KeyId, KeyRing, MissingKey},
};

use super::{
    format::{
        BLOCK_BYTES, BODY_START, BaseEnd, EntryBatch, FORMAT, FRAME_HEADER_BYTES, FileHeader,
        FrameCodec, FrameHeader, FrameKind, JournalEntry, NodeContext, Row, file_name,
        generation_of, twin_name,
    },
    position::LogPosition,
};

/// Why nothing of a journal file can be read.
#[derive(Debug, thiserror::Error)]
pub enum ScanError {
    #[error("its creation was interrupted by a crash")]
    Unfinished,
    #[error("both copies of its header are damaged")]
    HeaderLost,
    #[error("it was written by a newer vsd (format {0}, this one reads {FORMAT})")]
    Newer(u32),
    #[error(transparent)]
    Key(#[from] MissingKey),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// How much of a file a scan reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScanDepth {
    /// The rows of the base are skipped, and assumed to be intact.
    SkipRows,
    /// Every frame is read from the device.
    Full,
}

/// A complete copy of the state.
#[derive(Clone, Debug)]
pub struct Base {
    pub position: LogPosition,
    row_offsets: Vec<u64>,
    /// The offset after its last frame.
    pub(super) end: u64,
}

/// An intact frame of entries.
#[derive(Clone, Debug)]
pub(super) struct Segment {
    offset: u64,
    pub(super) after: LogPosition,
    /// The [`LogPosition::wall_ms`] after each entry.
    pub(super) times_ms: Vec<u64>,
}

/// What is intact in one journal file.
#[derive(Clone, Debug)]
pub struct JournalFile {
    pub generation: u32,
    pub header: FileHeader,
    pub file_bytes: u64,
    pub base: Option<Base>,
    pub context: Option<NodeContext>,
    /// The last position that an intact frame names.
    pub last: Option<LogPosition>,
    /// Whether the library went on without this journal.
    pub is_ended: bool,
    /// Whether the file itself has damage, even if its twin makes up for it.
    pub is_damaged: bool,
    /// Whether frames after [`Self::last`] may be lost. That may be a torn write, or acknowledged entries.
    pub is_tail_damaged: bool,
    pub(super) segments: Vec<Segment>,
    pub(super) codec: FrameCodec,
}

/// Lists the generations in a directory, the oldest first.
///
/// # Errors
/// When the directory cannot be listed.
pub fn list_generations(disk: &impl Disk) -> io::Result<Vec<u32>> {
    let mut found: Vec<_> = disk.list()?.iter().filter_map(|name| generation_of(name)).collect();
    found.sort_unstable();
    found.dedup();
    Ok(found)
}

impl JournalFile {
    /// Reads the file of one generation.
    ///
    /// # Errors
    /// When the file cannot be opened, or its header cannot be used.
    pub fn scan<D: Disk>(
        disk: &D,
        generation: u32,
        keys: &KeyRing,
        depth: ScanDepth,
    ) -> Result<Self, ScanError> {
        let mut frames = FrameReader::open(disk, generation, FrameCodec::default())?;
        if frames.file_bytes <= BODY_START {
            return Err(ScanError::Unfinished);
        }
        if depth == ScanDepth::Full {
            frames.drop_cache()?;
        }

        let header = frames.file_header().ok_or(ScanError::HeaderLost)?;
        if header.format > FORMAT {
            return Err(ScanError::Newer(header.format));
        }
        let key = header.key_id.map(|id| keys.get(KeyId(id))).transpose()?;
        frames.codec = FrameCodec { salt: header.salt, key };

        let mut file = Self {
            generation,
            header,
            file_bytes: frames.file_bytes,
            base: None,
            context: None,
            last: None,
            is_ended: false,
            is_damaged: false,
            is_tail_damaged: false,
            segments: Vec::new(),
            codec: frames.codec.clone(),
        };

        let mut row_offsets = Vec::new();
        let mut offset = BODY_START;
        while offset < file.file_bytes {
            let frame_bytes = file.add_frame(&frames, offset, depth, &mut row_offsets);
            if frame_bytes.is_none() {
                file.is_damaged = true;
                file.is_tail_damaged = true;
            }
            offset += frame_bytes.unwrap_or(BLOCK_BYTES);
        }

        // A twin may be behind, so it alone does not prove where the journal ends.
        file.is_damaged |= frames.has_met_damage.get();
        file.is_tail_damaged |= frames.journal.is_none();
        Ok(file)
    }

    /// Records the frame at `offset`. Returns its length, or `None` if it is damaged.
    fn add_frame<D: Disk>(
        &mut self,
        frames: &FrameReader<'_, D>,
        offset: u64,
        depth: ScanDepth,
        row_offsets: &mut Vec<u64>,
    ) -> Option<u64> {
        let header = frames.header_at(offset)?;
        match header.kind {
            FrameKind::Header => return None,
            FrameKind::Context => self.context = Some(frames.payload(offset, &header)?),
            FrameKind::Rows => {
                if depth == ScanDepth::Full {
                    frames.payload::<Vec<Row>>(offset, &header)?;
                }
                row_offsets.push(offset);
            }
            FrameKind::BaseEnd => {
                let BaseEnd { position, row_frames } = frames.payload(offset, &header)?;
                if row_frames == row_offsets.len() {
                    let end = offset + header.frame_bytes();
                    self.base = Some(Base { position, row_offsets: row_offsets.clone(), end });
                }
                self.advance_to(position);
            }
            FrameKind::Entries => {
                let batch: EntryBatch = frames.payload(offset, &header)?;
                let times_ms = batch.entries.iter().map(|entry| entry.wall_ms).collect();
                self.segments.push(Segment { offset, after: batch.after, times_ms });
                self.advance_to(batch.last());
            }
            FrameKind::End => self.is_ended = true,
        }
        Some(header.frame_bytes())
    }

    fn advance_to(&mut self, position: LogPosition) {
        self.last = Some(position);
        self.is_tail_damaged = false;
    }

    /// Passes the rows of the base to `consume`, one frame at a time.
    pub(super) fn read_base<D: Disk>(
        &self,
        disk: &D,
        mut consume: impl FnMut(Vec<Row>) -> io::Result<()>,
    ) -> io::Result<()> {
        let frames = FrameReader::open(disk, self.generation, self.codec.clone())?;
        for offset in self.base.iter().flat_map(|base| &base.row_offsets) {
            consume(frames.value_at(*offset)?)?;
        }
        Ok(())
    }

    pub(super) fn read_segment<D: Disk>(
        &self,
        disk: &D,
        segment: &Segment,
    ) -> io::Result<Vec<JournalEntry>> {
        let frames = FrameReader::open(disk, self.generation, self.codec.clone())?;
        Ok(frames.value_at::<EntryBatch>(segment.offset)?.entries)
    }
}

/// One of the two files of a generation.
struct OpenCopy<F> {
    file: F,
    bytes: u64,
}

/// Reads single frames. A block that the device cannot read counts as damaged.
struct FrameReader<'a, D: Disk> {
    disk: &'a D,
    journal: Option<OpenCopy<D::File>>,
    twin: Option<OpenCopy<D::File>>,
    /// The length of the longer file.
    file_bytes: u64,
    codec: FrameCodec,
    /// Whether something could not be read from the journal file.
    has_met_damage: Cell<bool>,
}

impl<'a, D: Disk> FrameReader<'a, D> {
    fn open(disk: &'a D, generation: u32, codec: FrameCodec) -> io::Result<Self> {
        let open = |name: String| {
            let file = disk.open(&name)?;
            io::Result::Ok(OpenCopy { bytes: disk.size(&file)?, file })
        };
        let twin = open(twin_name(generation)).ok();
        let journal = match open(file_name(generation)) {
            Err(error) if twin.is_none() => return Err(error),
            opened => opened.ok(),
        };

        let file_bytes = journal.iter().chain(&twin).map(|copy| copy.bytes).max().unwrap_or(0);
        Ok(Self { disk, journal, twin, file_bytes, codec, has_met_damage: Cell::new(false) })
    }

    fn drop_cache(&self) -> io::Result<()> {
        self.journal.iter().try_for_each(|copy| self.disk.drop_cache(&copy.file, 0, copy.bytes))
    }

    /// Returns the first intact copy of the file header, and closes a twin that has another one. An
    /// earlier release leaves twins behind, and may use their numbers again.
    fn file_header(&mut self) -> Option<FileHeader> {
        let own_copies = self.file_headers_in(self.journal.as_ref());
        self.has_met_damage.set(own_copies.contains(&None));
        let own = own_copies.into_iter().flatten().next();
        let of_twin = self.file_headers_in(self.twin.as_ref()).into_iter().flatten().next();

        if let (Some(journal), Some(own), Some(of_twin)) = (&self.journal, own, of_twin)
            && own != of_twin
        {
            self.file_bytes = journal.bytes;
            self.twin = None;
        }
        own.or(of_twin)
    }

    fn file_headers_in(&self, copy: Option<&OpenCopy<D::File>>) -> [Option<FileHeader>; 2] {
        [0, BLOCK_BYTES]
            .map(|offset| self.payload_in(copy?, offset, &self.header_in(copy?, offset)?))
    }

    fn header_at(&self, offset: u64) -> Option<FrameHeader> {
        self.read_from_either(|copy| self.header_in(copy, offset))
    }

    fn payload<T: DeserializeOwned>(&self, offset: u64, header: &FrameHeader) -> Option<T> {
        self.read_from_either(|copy| self.payload_in(copy, offset, header))
    }

    fn read_from_either<T>(&self, read: impl Fn(&OpenCopy<D::File>) -> Option<T>) -> Option<T> {
        self.journal.as_ref().and_then(&read).or_else(|| {
            self.has_met_damage.set(true);
            self.twin.as_ref().and_then(&read)
        })
    }

    fn header_in(&self, copy: &OpenCopy<D::File>, offset: u64) -> Option<FrameHeader> {
        let mut bytes = [0; FRAME_HEADER_BYTES];
        self.disk.read_at(&copy.file, &mut bytes, offset).ok()?;
        let header = self.codec.decode_header(&bytes, offset)?;
        (offset + header.frame_bytes() <= copy.bytes).then_some(header)
    }

    fn payload_in<T: DeserializeOwned>(
        &self,
        copy: &OpenCopy<D::File>,
        offset: u64,
        header: &FrameHeader,
    ) -> Option<T> {
        let mut payload = vec![0; header.payload_bytes as usize];
        self.disk.read_at(&copy.file, &mut payload, offset + FRAME_HEADER_BYTES as u64).ok()?;
        self.codec.decode_payload(header, payload)
    }

    fn value_at<T: DeserializeOwned>(&self, offset: u64) -> io::Result<T> {
        let value = self.header_at(offset).and_then(|header| self.payload(offset, &header));
        value.ok_or_else(|| io::Error::other(format!("the journal is damaged at byte {offset}")))
    }
}
