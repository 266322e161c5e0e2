//! Sends files as one [pack](vs_library::kept), which is written while it is sent.

use std::{
    fs::{File, Metadata},
    io::{self, Cursor, Read},
    path::{Path, PathBuf},
    sync::{Arc, OnceLock},
    time::UNIX_EPOCH,
};

use vs_core::{
    error::{ErrorCode, Failure},
    unit::millis,
};
use vs_library::kept::{
    Pack,
    archive::{END, Entry, EntryKind},
    path::KeptPath,
};
use vs_wire::v1;
use vsctl_base::{context::Context, ui::ProgressReporter};

use super::{
    batch_slot::BatchSlot,
    machine::{Origin, Setup},
    options::WaitUntil,
    resume::new_upload,
    send::{Source, Upload, send},
    source::StreamSource,
    transfer::{TransferOptions, session_failure},
};
use crate::scan::unreadable::unreadable;

/// Why a pack was not stored.
#[derive(Debug)]
pub(super) enum PackError {
    /// The pack may be sent again without this file.
    File(FailedFile),
    Upload(Failure),
}

/// A file of a pack that cannot be read, or that has changed since the pack was planned.
#[derive(Clone, Debug)]
pub(super) struct FailedFile {
    /// Its position among the files of the pack.
    pub(super) index: usize,
    pub(super) failure: Failure,
}

/// A file or an empty folder, as it was when its pack was planned.
#[derive(Clone, Debug)]
pub(super) struct PackedFile {
    pub(super) local: PathBuf,
    pub(super) entry: Entry,
}

impl PackedFile {
    /// Fails for a file that cannot be opened, so that it does not fail the others of its pack.
    pub(super) fn open(local: &Path, path: KeptPath) -> io::Result<Self> {
        let metadata = File::open(local)?.metadata()?;
        Ok(Self { local: local.to_owned(), entry: entry_of(path, &metadata) })
    }

    /// Reads the whole file, to learn whether it would fail a pack.
    pub(super) async fn check_readable(&self) -> Result<(), Failure> {
        let file = self.clone();
        let read =
            tokio::task::spawn_blocking(move || io::copy(&mut file.reader()?, &mut io::sink()));
        match read.await.map_err(io::Error::from).flatten() {
            Ok(_) => Ok(()),
            Err(error) => Err(self.failure(&error)),
        }
    }

    fn reader(&self) -> io::Result<Box<dyn Read + Send>> {
        let headers = Cursor::new(self.entry.headers());
        if self.entry.kind == EntryKind::EmptyFolder {
            return Ok(Box::new(headers));
        }

        let file = File::open(&self.local)?.take(self.entry.content_bytes());
        let content = UnchangedFile { content: file, planned: self.entry.clone() };
        Ok(Box::new(headers.chain(content).chain(self.entry.padding())))
    }

    /// Describes an error of its [reader](Self::reader).
    fn failure(&self, error: &io::Error) -> Failure {
        if error.raw_os_error().is_some() {
            return unreadable(&self.local, error);
        }
        Failure::new(ErrorCode::LocalFile, format!("cannot keep {}", self.local.display()))
            .because(error)
    }
}

fn entry_of(path: KeptPath, metadata: &Metadata) -> Entry {
    let kind = if metadata.is_dir() {
        EntryKind::EmptyFolder
    } else {
        EntryKind::File { bytes: metadata.len() }
    };
    Entry { path, modified_ms: modified_ms(metadata), kind }
}

/// A date before 1970 becomes its first moment.
pub fn modified_ms(metadata: &Metadata) -> u64 {
    let since_epoch =
        metadata.modified().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    since_epoch.map_or(0, millis)
}

/// Reads a file, and fails at its end if it is no longer as it was planned.
struct UnchangedFile {
    content: io::Take<File>,
    planned: Entry,
}

impl Read for UnchangedFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.content.read(buffer)?;
        if read > 0 {
            return Ok(read);
        }

        let now = entry_of(self.planned.path.clone(), &self.content.get_ref().metadata()?);
        if self.content.limit() > 0 || now != self.planned {
            return Err(io::Error::other("it changed while it was being read"));
        }
        Ok(0)
    }
}

/// Reads the entries of a pack, with one file open at a time.
struct PackReader {
    files: Vec<PackedFile>,
    /// The position of the file that is being read.
    index: usize,
    /// The reader of that file, once it is open.
    current: Option<Box<dyn Read + Send>>,
    /// Tells the uploading task which file has failed, since the reader runs on a thread of its own.
    failed: Arc<OnceLock<FailedFile>>,
}

impl PackReader {
    fn new(files: &[PackedFile]) -> Self {
        Self { files: files.to_vec(), index: 0, current: None, failed: Arc::default() }
    }

    fn read_current(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let reader = match &mut self.current {
            Some(reader) => reader,
            None => self.current.insert(self.files[self.index].reader()?),
        };
        reader.read(buffer)
    }
}

impl Read for PackReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.index < self.files.len() {
            match self.read_current(buffer) {
                Ok(0) => {
                    self.index += 1;
                    self.current = None;
                }
                Err(error) if error.kind() != io::ErrorKind::Interrupted => {
                    let failure = self.files[self.index].failure(&error);
                    self.failed.get_or_init(|| FailedFile { index: self.index, failure });
                    return Err(error);
                }
                read => return read,
            }
        }
        Ok(0)
    }
}

/// Returns once the pack is stored. `subject` is what its video is called, if it has only one.
pub(super) async fn upload_pack(
    files: &[PackedFile],
    pack: Pack,
    subject: Option<&str>,
    transfer: &TransferOptions,
    reporter: &ProgressReporter,
    context: &Context,
) -> Result<(), PackError> {
    let client = context.node_client().await.map_err(PackError::Upload)?;
    let mut begin = v1::BeginRequest::of_pack(
        pack,
        subject,
        &Vec::from_iter(files.iter().map(|file| &file.entry)),
    );
    begin.redundancy = transfer.options.redundancy.to_string();
    let file_name = begin.file_name.clone();

    let entries = PackReader::new(files);
    let failed_file = Arc::clone(&entries.failed);
    let source =
        StreamSource::new(entries.chain(&END[..]), "a file", transfer.limiter.block_bytes());
    let upload = Upload {
        source: &Source::Stream(source),
        file_name: &file_name,
        begin,
        sidecars: Vec::new(),
        resume_file: None,
        limiter: &transfer.limiter,
        slot: &BatchSlot::first(false),
        task: &reporter.task(&file_name),
    };
    let setup = Setup {
        origin: Origin::New(new_upload()),
        file_size: None,
        known_hash: None,
        wait: WaitUntil::Ready,
        is_alone: false,
    };

    let sent = Box::pin(send(upload, setup, client, context)).await;
    let failure = match sent.result {
        Ok(session) => session_failure(&session),
        Err(failure) => Some(failure),
    };

    match (failure, failed_file.get()) {
        (None, _) => Ok(()),
        (Some(failure), Some(file)) if failure.code == ErrorCode::LocalFile => {
            Err(PackError::File(file.clone()))
        }
        (Some(failure), _) => Err(PackError::Upload(failure)),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::scan::unreadable::ReadFault;

    fn packed(path: &Path) -> PackedFile {
        PackedFile::open(path, KeptPath::new("file")).unwrap()
    }

    fn failed_file(files: &[PackedFile]) -> FailedFile {
        let mut reader = PackReader::new(files);
        io::copy(&mut reader, &mut io::sink()).unwrap_err();
        reader.failed.get().unwrap().clone()
    }

    #[test]
    fn a_read_error_is_traced_to_its_file() {
        let good = tempfile::NamedTempFile::new().unwrap();

        // This file opens, and its first page gives an I/O error.
        let mut bad = packed(Path::new("/proc/self/mem"));
        bad.entry.kind = EntryKind::File { bytes: 1 };

        let failed = failed_file(&[packed(good.path()), bad, packed(good.path())]);
        assert_eq!(failed.index, 1);
        assert_eq!(ReadFault::of(&failed.failure), Some(ReadFault::Medium));
    }

    #[test]
    fn a_file_that_has_changed_is_not_blamed_on_the_medium() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let planned = packed(file.path());
        fs::write(file.path(), "longer").unwrap();

        assert_eq!(ReadFault::of(&failed_file(&[planned]).failure), None);
    }
}
