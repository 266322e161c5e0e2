//! The outputs of verified data: every track is hashed, and some are written to files.
//!
//! The output of a track is its init segment, then its chunks as they are fed; after a seek it
//! continues from the new position. A slow file throttles fetching, because a chunk is consumed
//! only when it is written.

use std::{
    io,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use tokio::{
    fs::File,
    io::{AsyncWrite, AsyncWriteExt},
    sync::mpsc,
    task::JoinHandle,
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    manifest::{Track, TrackKind},
};
use vsplay_core::{
    event::{ChunkIndex, Generation},
    player::Player,
    report::TrackReport,
    settings::PlayerSettings,
};

use super::{
    paced_hash::PacedHasher,
    transfer::{EngineEvent, EventSender, WriteError},
};
use crate::options::is_stdout;

/// This part of `--mem` may wait to be hashed. The buffer mostly holds the same bytes.
const UNHASHED_MEMORY_DIVISOR: u64 = 16;

type QueuedWrite = (ChunkIndex, Generation, Bytes);

#[derive(Debug)]
struct TrackOutput {
    name: String,
    hasher: PacedHasher,
    bytes: u64,
    file: Option<Writer>,
    is_fed: bool,
}

/// The task that writes one file, and its queue.
#[derive(Debug)]
struct Writer {
    chunks: mpsc::UnboundedSender<QueuedWrite>,
    done: JoinHandle<Result<(), WriteError>>,
}

/// One output for each track, in the order of the player's tracks.
#[derive(Debug)]
pub(crate) struct Outputs {
    tracks: Vec<TrackOutput>,
}

impl Outputs {
    /// Opens the files and writes the init segments.
    pub(crate) async fn open(
        tracks: &[Track],
        output: Option<&Path>,
        settings: &PlayerSettings,
        events: &EventSender,
    ) -> Result<Self, Failure> {
        let unhashed_bytes_max = if settings.real_time {
            settings.memory_bytes_max / UNHASHED_MEMORY_DIVISOR
        } else {
            0
        };
        let mut outputs = Vec::new();
        for (no, track) in tracks.iter().enumerate() {
            let path = output.and_then(|path| path_for(path, track, no == 0));
            let file = match path {
                Some(path) => Some(open_writer(&path, track, events.clone()).await?),
                None => None,
            };

            let mut hasher = PacedHasher::new(unhashed_bytes_max.try_into().unwrap_or(usize::MAX));
            hasher.push(track.init.clone().into());
            let bytes = u64::try_from(track.init.len()).unwrap_or(u64::MAX);
            outputs.push(TrackOutput {
                name: track.name.clone(),
                hasher,
                bytes,
                file,
                is_fed: false,
            });
        }
        Ok(Self { tracks: outputs })
    }

    /// Takes the next chunk of a track. True if it is consumed at once; otherwise the file's writer
    /// reports it.
    pub(crate) fn feed(&mut self, at: ChunkIndex, generation: Generation, bytes: &Bytes) -> bool {
        let Some(track) = self.tracks.get_mut(at.track) else { return true };
        track.hasher.push(bytes.clone());
        track.is_fed = true;
        track.bytes += u64::try_from(bytes.len()).unwrap_or(u64::MAX);

        // A writer that has failed takes no more chunks, and has reported its error itself.
        let Some(file) = &track.file else { return true };
        file.chunks.send((at, generation, bytes.clone())).is_err()
    }

    /// Hashes a little of what was fed.
    pub(crate) fn tick(&mut self) {
        self.tracks.iter_mut().for_each(|track| track.hasher.step());
    }

    /// Waits until everything is written.
    pub(crate) async fn close(&mut self) -> Result<(), WriteError> {
        let mut result = Ok(());
        for track in &mut self.tracks {
            if let Some(Writer { chunks, done }) = track.file.take() {
                drop(chunks);
                let written = done.await.unwrap_or_else(|error| {
                    let what = format!("cannot write track {}", track.name);
                    Err(WriteError::Failed(Failure::new(ErrorCode::Internal, what).because(error)))
                });
                result = result.and(written);
            }
        }

        result
    }

    /// Name, hash and length so far of each track that was played or is selected.
    pub(crate) fn reports(&self, selected: &[usize]) -> Vec<TrackReport> {
        let report = |track: &TrackOutput| TrackReport {
            name: track.name.clone(),
            sha256: track.hasher.hash().to_string(),
            bytes: track.bytes,
        };
        self.tracks
            .iter()
            .enumerate()
            .filter(|(no, track)| track.is_fed || selected.contains(no))
            .map(|(_, track)| report(track))
            .collect()
    }

    /// Checks the whole output of each track against the manifest.
    pub(crate) fn verify_tracks(&self, player: &Player) -> Result<(), Failure> {
        for (output, track) in player.selected().map(|no| (&self.tracks[no], player.track(no))) {
            let played: Hash = output.hasher.hash();
            if played != track.sha256 {
                let what = format!("track {} does not match the hash in its manifest", track.name);
                return Err(Failure::new(ErrorCode::Integrity, what)
                    .because(format!("played   {played}, {} bytes", output.bytes))
                    .because(format!("manifest {}, {} bytes", track.sha256, track.bytes)));
            }
        }
        Ok(())
    }
}

/// The file of a track: in a directory each track has one, otherwise only the first track is
/// written.
fn path_for(output: &Path, track: &Track, is_first: bool) -> Option<PathBuf> {
    if output.is_dir() {
        // A track name from the network must not lead out of the directory.
        let safe = |c: char| if c.is_ascii_alphanumeric() || "-_".contains(c) { c } else { '_' };
        let name: String = track.name.chars().map(safe).collect();
        return Some(output.join(format!("{name}.{}", extension(track.kind))));
    }
    is_first.then(|| output.to_owned())
}

fn extension(kind: TrackKind) -> &'static str {
    match kind {
        TrackKind::Video => "mp4",
        TrackKind::Audio => "m4a",
        TrackKind::Subtitle => "vtt",
        TrackKind::Original | TrackKind::Poster | TrackKind::Hidden => "bin",
    }
}

async fn open_writer(path: &Path, track: &Track, events: EventSender) -> Result<Writer, Failure> {
    let mut target: Box<dyn AsyncWrite + Send + Unpin> = match is_stdout(path) {
        true => Box::new(tokio::io::stdout()),
        false => Box::new(File::create(path).await.map_err(|error| write_failure(path, &error))?),
    };
    target.write_all(&track.init).await.map_err(|error| write_failure(path, &error))?;

    let (chunks, queue) = mpsc::unbounded_channel();
    let done = tokio::spawn(write_all(target, queue, events, path.to_owned()));
    Ok(Writer { chunks, done })
}

/// Writes the queued chunks and reports each. The memory limit of the player bounds the queue.
async fn write_all(
    mut target: Box<dyn AsyncWrite + Send + Unpin>,
    mut queue: mpsc::UnboundedReceiver<QueuedWrite>,
    events: EventSender,
    path: PathBuf,
) -> Result<(), WriteError> {
    let write = async {
        while let Some((at, generation, bytes)) = queue.recv().await {
            target.write_all(&bytes).await?;
            target.flush().await?;
            // The receiver is gone once the playback has ended.
            let _ = events.send(EngineEvent::Written { at, generation }).await;
        }
        target.flush().await
    };
    let Err(error) = write.await else { return Ok(()) };

    let error = match error.kind() {
        io::ErrorKind::BrokenPipe => WriteError::Closed,
        _ => WriteError::Failed(write_failure(&path, &error)),
    };

    // If the engine no longer listens, it gets the error from `Outputs::close`.
    let _ = events.send(EngineEvent::OutputFailed(error.clone())).await;
    Err(error)
}

/// The failure for a file that cannot be written. A full disk has its own error code.
pub(crate) fn write_failure(path: &Path, error: &io::Error) -> Failure {
    let code = match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
            ErrorCode::NoSpace
        }
        _ => ErrorCode::LocalFile,
    };
    let name =
        if is_stdout(path) { "standard output".to_owned() } else { path.display().to_string() };
    Failure::new(code, format!("cannot write {name}")).because(error)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_disk_has_its_own_error_code() {
        let path = Path::new("x");
        assert_eq!(
            write_failure(path, &io::ErrorKind::StorageFull.into()).code,
            ErrorCode::NoSpace
        );
        assert_eq!(
            write_failure(path, &io::ErrorKind::PermissionDenied.into()).code,
            ErrorCode::LocalFile
        );
    }
}
