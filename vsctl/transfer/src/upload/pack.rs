//! Sends files as one [pack](vs_library::kept), which is written while it is sent.

use std::{
    fs::{File, Metadata},
    io::{self, Cursor, Read},
    path::{Path, PathBuf},
    time::UNIX_EPOCH,
    vec,
};

use vs_core::{error::Failure, unit::millis};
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

    fn reader(self) -> io::Result<Box<dyn Read + Send>> {
        let headers = Cursor::new(self.entry.headers());
        if self.entry.kind == EntryKind::EmptyFolder {
            return Ok(Box::new(headers));
        }

        let padding = self.entry.padding();
        let file = File::open(&self.local).map_err(|error| self.error(error))?;
        let content =
            UnchangedFile { content: file.take(self.entry.content_bytes()), planned: self };
        Ok(Box::new(headers.chain(content).chain(padding)))
    }

    fn error(&self, why: impl std::fmt::Display) -> io::Error {
        io::Error::other(format!("{}: {why}", self.local.display()))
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
pub(super) fn modified_ms(metadata: &Metadata) -> u64 {
    let since_epoch =
        metadata.modified().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    since_epoch.map_or(0, millis)
}

/// Reads a file, and fails at its end if it is no longer as it was planned.
struct UnchangedFile {
    content: io::Take<File>,
    planned: PackedFile,
}

impl Read for UnchangedFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.content.read(buffer).map_err(|error| self.planned.error(error))?;
        if read > 0 {
            return Ok(read);
        }

        let now = entry_of(self.planned.entry.path.clone(), &self.content.get_ref().metadata()?);
        if self.content.limit() > 0 || now != self.planned.entry {
            return Err(self.planned.error("it changed while it was being read"));
        }
        Ok(0)
    }
}

/// Reads the entries of a pack, with one file open at a time.
struct PackReader {
    current: Box<dyn Read + Send>,
    rest: vec::IntoIter<PackedFile>,
}

impl Read for PackReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            if let read @ 1.. = self.current.read(buffer)? {
                return Ok(read);
            }
            let Some(next) = self.rest.next() else { return Ok(0) };
            self.current = next.reader()?;
        }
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
) -> Result<(), Failure> {
    let mut begin = v1::BeginRequest::of_pack(
        pack,
        subject,
        &Vec::from_iter(files.iter().map(|file| &file.entry)),
    );
    begin.redundancy = transfer.options.redundancy.to_string();
    let file_name = begin.file_name.clone();

    let entries = PackReader { current: Box::new(io::empty()), rest: Vec::from(files).into_iter() };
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

    let session =
        Box::pin(send(upload, setup, context.node_client().await?, context)).await.result?;
    session_failure(&session).map_or(Ok(()), Err)
}
