//! Encrypts the spool. The bytes of an upload keep their offsets, and each append is one or more
//! messages of AES-256-GCM.
//!
//! `<upload>.tags` has the id of the key in 8 bytes, and then for each message:
//!
//! | offset | bytes | field |
//! |---|---|---|
//! | 0 | 8 | where it ends in the upload, little-endian |
//! | 8 | 16 | random, so that what is written again after a crash has another key |
//! | 24 | 16 | tag |
//!
//! Invariant: nothing is overwritten, so a torn write cannot damage what was synced before it.

use std::{
    fs::File,
    io::{self, BufReader, ErrorKind, Read},
    os::unix::fs::FileExt,
    path::Path,
};

use vs_core::id::UploadId;
use vsd_core_engine::storage::cipher::{KeyId, KeyRing, StorageKey, TAG_BYTES, Tag};

const HEADER_BYTES: u64 = 8;
const SALT_BYTES: usize = 16;
const ENTRY_BYTES: usize = 8 + SALT_BYTES + TAG_BYTES;
/// A read decrypts whole messages.
const MESSAGE_BYTES_MAX: usize = 256 << 10;

/// The key and the file of tags of one upload that is encrypted at rest.
#[derive(Debug)]
pub(super) struct SpoolCipher {
    pub(super) key: StorageKey,
    upload: UploadId,
    tags: File,
    messages: u64,
}

/// What the file of tags holds for one message.
struct Entry {
    end: u64,
    salt: [u8; SALT_BYTES],
    tag: Tag,
}

impl Entry {
    fn decode(bytes: &[u8; ENTRY_BYTES]) -> Self {
        let field = |at: usize| std::array::from_fn(|nth| bytes[at + nth]);
        Self {
            end: u64::from_le_bytes(std::array::from_fn(|nth| bytes[nth])),
            salt: field(8),
            tag: field(8 + SALT_BYTES),
        }
    }
}

fn damaged() -> io::Error {
    io::Error::new(ErrorKind::InvalidData, "an encrypted spool file is damaged")
}

fn offset_of(message: u64) -> u64 {
    HEADER_BYTES + message * ENTRY_BYTES as u64
}

impl SpoolCipher {
    /// For an upload without bytes.
    pub(super) fn create(path: &Path, key: &StorageKey, upload: UploadId) -> io::Result<Self> {
        let tags = File::options().read(true).write(true).create(true).truncate(true).open(path)?;
        tags.write_all_at(&key.id().0, 0)?;
        Ok(Self { key: key.clone(), upload, tags, messages: 0 })
    }

    /// None if the upload is plain.
    pub(super) fn open(path: &Path, keys: &KeyRing, upload: UploadId) -> io::Result<Option<Self>> {
        let tags = match File::options().read(true).write(true).open(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            opened => opened?,
        };
        let mut id = KeyId([0; 8]);
        tags.read_exact_at(&mut id.0, 0)?;
        let messages = tags.metadata()?.len().saturating_sub(HEADER_BYTES) / ENTRY_BYTES as u64;
        Ok(Some(Self { key: keys.get(id).map_err(io::Error::other)?, upload, tags, messages }))
    }

    /// Forgets the messages that end behind `length`. Returns where the last other one ends.
    pub(super) fn truncate(&mut self, length: u64) -> io::Result<u64> {
        let mut entries = BufReader::new(&self.tags);
        io::Seek::seek(&mut entries, io::SeekFrom::Start(HEADER_BYTES))?;

        let mut bytes = [0; ENTRY_BYTES];
        let mut end = 0;
        for kept in 0..self.messages {
            entries.read_exact(&mut bytes)?;
            let next = Entry::decode(&bytes).end;
            if next <= end || next > length {
                self.messages = kept;
                break;
            }
            end = next;
        }

        self.tags.set_len(offset_of(self.messages))?;
        Ok(end)
    }

    /// Writes bytes at the end of the upload's file, which is at `at`. After an error it can be
    /// called again.
    pub(super) fn append(&mut self, file: &File, at: u64, plain: &[u8]) -> io::Result<()> {
        let mut bytes = plain.to_vec();
        let mut entries = Vec::new();
        let mut start = at;
        for message in bytes.chunks_mut(MESSAGE_BYTES_MAX) {
            let salt = rand::random();
            let tag = self.key.encrypt(&self.name(start, salt), message);
            start += message.len() as u64;
            entries.extend([&start.to_le_bytes()[..], &salt, &tag].concat());
        }

        file.write_all_at(&bytes, at)?;
        self.tags.write_all_at(&entries, offset_of(self.messages))?;
        self.messages += (entries.len() / ENTRY_BYTES) as u64;
        Ok(())
    }

    /// A handle with which the tags are synced.
    pub(super) fn clone_tags_file(&self) -> io::Result<File> {
        self.tags.try_clone()
    }

    /// Fills `into` with the decrypted bytes of the upload from the offset `at`.
    pub(super) fn read_at(&self, file: &File, mut into: &mut [u8], mut at: u64) -> io::Result<()> {
        // A binary search finds the message that contains `at`, and where that message starts.
        let mut nth = 0;
        let mut behind = self.messages;
        let mut start = 0;
        while nth < behind {
            let middle = nth.midpoint(behind);
            let end = self.entry(middle)?.end;
            if end <= at {
                nth = middle + 1;
                start = end;
            } else {
                behind = middle;
            }
        }

        let mut message = Vec::new();
        while !into.is_empty() {
            let Entry { end, salt, tag } = self.entry(nth)?;
            let from_start = |offset: u64| {
                usize::try_from(offset.checked_sub(start)?)
                    .ok()
                    .filter(|bytes| *bytes <= MESSAGE_BYTES_MAX)
            };
            message.resize(from_start(end).ok_or_else(damaged)?, 0);
            file.read_exact_at(&mut message, start)?;
            let is_intact = self.key.decrypt(&self.name(start, salt), tag, &mut message);

            if !is_intact {
                return Err(damaged());
            }
            let mut wanted =
                from_start(at).and_then(|skipped| message.get(skipped..)).ok_or_else(damaged)?;
            let copied = wanted.read(into)?;
            into = &mut into[copied..];
            at = end;
            start = end;
            nth += 1;
        }
        Ok(())
    }

    /// For a small file of the upload: its bytes, the random bytes and the tag.
    pub(super) fn encrypt_file(&self, mut bytes: Vec<u8>) -> Vec<u8> {
        let salt = rand::random();
        let tag = self.key.encrypt(&self.name(u64::MAX, salt), &mut bytes);
        [&bytes[..], &salt, &tag].concat()
    }

    /// Reverses [`Self::encrypt_file`]. None if the file is damaged.
    pub(super) fn decrypt_file(&self, file: &[u8]) -> Option<Vec<u8>> {
        let (rest, tag) = file.split_last_chunk()?;
        let (bytes, salt) = rest.split_last_chunk()?;
        let mut bytes = bytes.to_vec();
        self.key.decrypt(&self.name(u64::MAX, *salt), *tag, &mut bytes).then_some(bytes)
    }

    fn entry(&self, nth: u64) -> io::Result<Entry> {
        let mut bytes = [0; ENTRY_BYTES];
        self.tags.read_exact_at(&mut bytes, offset_of(nth)).map(|()| Entry::decode(&bytes))
    }

    fn name(&self, start: u64, salt: [u8; SALT_BYTES]) -> Vec<u8> {
        [&b"spool"[..], self.upload.0.as_bytes(), &start.to_le_bytes(), &salt].concat()
    }
}
