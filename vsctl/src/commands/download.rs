//! `vsctl download`: writes a track to a file. Each chunk and the whole track are checked against their SHA-256.
//!
//! The bytes go to `DEST.part`, which is renamed to DEST once all of it was checked and synced, so DEST is complete or missing.
//! `--resume` checks what an interrupted download left.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, IsTerminal, Read, Seek, Write},
    path::{Path, PathBuf},
};

use clap::Args;
use clap_complete::{ArgValueCompleter, PathCompleter};
use futures::{StreamExt, TryStreamExt, stream};
use vs_client::{
    connect::chunk::ChunkClient,
    read::{reader::VideoReader, video::VideoManifest},
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::{Hash, Hasher},
    manifest::{ChunkRef, ORIGINAL_TRACK, Part, Track},
    text::sanitize,
};

use crate::{
    app::App,
    completion,
    output::{
        self, human,
        progress::ProgressTask,
        schema::{Schema, keys, row},
    },
    tables::video::short_id,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl download 8f3c2a1e
  vsctl download @last - --track v0 | ffprobe -i -";

/// Chunks fetched at the same time.
const FETCHES: usize = 4;
/// Longest name of a downloaded file in bytes, without its extension and `.part`.
const NAME_BYTES_MAX: usize = 200;

/// Get a video's file back, verified byte for byte
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct DownloadArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    id: String,
    /// File or folder to write to, - for stdout [default: the original's name]
    #[arg(value_name = "DEST", add = ArgValueCompleter::new(PathCompleter::any().stdio()))]
    dest: Option<PathBuf>,
    /// Which track: the uploaded file, or one of those `show` lists
    #[arg(long, value_name = "original|NAME", default_value = ORIGINAL_TRACK)]
    track: String,
    /// Continue an interrupted download from DEST.part
    #[arg(long)]
    resume: bool,
    /// Replace DEST if it exists
    #[arg(long)]
    force: bool,
}

row! {
    struct FileRow(dest: &Path, manifest: &VideoManifest, track: &Track) {
        path: String = dest.display().to_string(),
        video_id: String = manifest.id.to_string(),
        track: String = track.name.clone(),
        bytes: u64 = track.bytes,
        sha256: String = track.sha256.to_string(),
    }
}

static FILES: Schema = Schema { id: "video_id", keys: keys::<FileRow>, columns: &[] };

pub(crate) async fn run(args: DownloadArgs, app: &App) -> anyhow::Result<Exit> {
    FILES.check(&app.style)?;
    let to_stdout = args.dest.as_deref() == Some(Path::new("-"));
    if to_stdout && args.resume {
        return Err(Failure::new(ErrorCode::Invalid, "a download to standard output cannot be resumed")
            .hint("name a file: `vsctl download ID FILE --resume`")
            .into());
    }
    if to_stdout && io::stdout().is_terminal() && !app.dry_run {
        return Err(Failure::new(ErrorCode::Invalid, "refusing to write video data to the terminal")
            .hint("name a file, or pipe it: `vsctl download ID - | ffprobe -i -`")
            .into());
    }
    let name = app.resolve_video(&args.id).await?;
    let stale = app.connection.stale.value;
    let reader =
        VideoReader::new(VideoManifest::load_from(app.cluster(), &name, stale, app.call_timeout()).await?, stale);
    let manifest = reader.manifest();
    let track = find_track(&manifest, &args.track)?;
    let reporter = app.progress_reporter();
    if to_stdout && !app.dry_run {
        let task = reporter.task("stdout");
        let mut sink = Sink::Stdout;
        TrackDownload { reader: &reader, track, task: &task }.run(&mut sink, 0).await?;
        return Ok(Exit::Ok);
    }
    let dest = destination(&args, &manifest, track)?;
    let is_complete = args.resume && is_already_downloaded(&dest, track);
    if !to_stdout && !is_complete {
        check_free(&dest, args.force)?;
    }
    if app.dry_run {
        let (size, path) = (human::bytes(&app.style, track.bytes), sanitize(&dest.display().to_string()));
        app.print_plan(&format!("plan: write {size} of track {} to {path}", track.name));
        return Ok(Exit::Ok);
    }
    if !is_complete {
        let task = reporter.task(&dest.display().to_string());
        to_file(&reader, track, &dest, &args, &task, app).await?;
    }
    drop(reporter);
    let row = FileRow::new(&dest, &manifest, track);
    output::item(&app.style, &FILES, &row, |row, style| {
        let (title, size) = (sanitize(&manifest.video.title), human::bytes(style, track.bytes));
        format!("✓ {title}  {size}  {}  verified\n", human::text(row, "path"))
    })?;
    Ok(Exit::Ok)
}

fn find_track<'a>(manifest: &'a VideoManifest, name: &str) -> Result<&'a Track, Failure> {
    if let Some(track) = manifest.track(name) {
        return Ok(track);
    }
    let mut failure = if name == ORIGINAL_TRACK {
        Failure::new(ErrorCode::NotFound, "the original of this video was not kept")
    } else {
        Failure::new(ErrorCode::NotFound, format!("no track `{name}`"))
    };
    failure.why.extend(manifest.tracks.iter().map(|track| format!("{}  {}", track.name, track.codec)));
    let id = short_id(&manifest.id.to_string());
    let other = manifest.tracks.iter().find(|track| track.name == "v0").or(manifest.tracks.first());
    let other = other.map_or("v0", |track| track.name.as_str());
    Err(failure.hint(format!("get a track: `vsctl download {id} --track {other}`")))
}

fn check_free(dest: &Path, force: bool) -> Result<(), Failure> {
    match fs::metadata(dest) {
        // renaming DEST.part would replace a device by a file
        Ok(metadata) if !metadata.is_file() => {
            Err(Failure::new(ErrorCode::Invalid, format!("{} is not a regular file", dest.display()))
                .hint("write to standard output instead: `vsctl download ID -`"))
        }
        Ok(_) if !force => Err(exists(dest)),
        _ => Ok(()),
    }
}

/// Whether DEST is a complete download of the track.
fn is_already_downloaded(dest: &Path, track: &Track) -> bool {
    let read = || -> io::Result<bool> {
        let mut file = File::open(dest)?;
        if !file.metadata()?.is_file() || file.metadata()?.len() != track.bytes {
            return Ok(false);
        }
        let (mut hasher, mut piece) = (Hasher::default(), vec![0; 1 << 20]);
        loop {
            match file.read(&mut piece)? {
                0 => return Ok(hasher.finish() == track.sha256),
                length => hasher.update(&piece[..length]),
            }
        }
    };
    read().unwrap_or(false)
}

fn exists(dest: &Path) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("{} exists", dest.display()))
        .hint("name another file, or add `--force` to replace it")
}

/// The path to write to. The default name is that of the uploaded file.
fn destination(args: &DownloadArgs, manifest: &VideoManifest, track: &Track) -> Result<PathBuf, Failure> {
    let name = || file_name(&manifest.video.file_name, &manifest.id.to_string(), track);
    match &args.dest {
        Some(dest) if dest.is_dir() => Ok(dest.join(name())),
        Some(dest) if dest.as_os_str().as_encoded_bytes().ends_with(b"/") => {
            Err(Failure::new(ErrorCode::LocalFile, format!("there is no folder {}", dest.display()))
                .hint(format!("make it first: `mkdir -p {}`", human::shell_quote_path(dest))))
        }
        Some(dest) => Ok(dest.clone()),
        None => Ok(PathBuf::from(name())),
    }
}

/// A safe file name made from the one that the uploader chose, which may contain a path or control characters.
fn file_name(uploaded_as: &str, id: &str, track: &Track) -> String {
    let last = uploaded_as.rsplit(['/', '\\']).next().unwrap_or_default();
    let safe =
        |c: char| if c.is_control() || sanitize(c.encode_utf8(&mut [0; 4])).len() != c.len_utf8() { '_' } else { c };
    let mut name: String = last.chars().map(safe).collect();
    while name.starts_with(['.', '-', ' ']) {
        name.remove(0);
    }
    let (stem, extension) = match name.rsplit_once('.') {
        Some((stem, extension)) if !stem.is_empty() && extension.len() <= 8 => (stem, Some(extension)),
        _ => (name.as_str(), None),
    };
    let mut end = stem.len().min(NAME_BYTES_MAX);
    while !stem.is_char_boundary(end) {
        end -= 1;
    }
    let stem = Some(stem[..end].trim_end()).filter(|stem| !stem.is_empty()).unwrap_or(id);
    match (track.name.as_str(), extension) {
        (ORIGINAL_TRACK, Some(extension)) => format!("{stem}.{extension}"),
        (ORIGINAL_TRACK, None) => stem.to_owned(),
        (name, _) if track.init.is_empty() => format!("{stem}.{name}.vtt"),
        (name, _) => format!("{stem}.{name}.mp4"),
    }
}

async fn to_file(
    reader: &VideoReader,
    track: &Track,
    dest: &Path,
    args: &DownloadArgs,
    task: &ProgressTask,
    app: &App,
) -> anyhow::Result<()> {
    let part = part_path(dest);
    let fail = |error: io::Error| file_error(&part, "write", &error);
    let mut file = if args.resume {
        OpenOptions::new().read(true).write(true).create(true).truncate(false).open(&part).map_err(fail)?
    } else {
        // create_new does not follow a link that somebody else has put there
        let _ = fs::remove_file(&part);
        OpenOptions::new().read(true).write(true).create_new(true).open(&part).map_err(fail)?
    };
    let kept = file.metadata().map_err(fail)?.len();
    let (to, name) = (human::shell_quote_path(dest), human::shell_quote(&track.name));
    let again = format!("vsctl download {} {to} --track {name} --resume", reader.manifest().id);
    app.set_interrupt_message(Some(format!("interrupted; resume with: {again}")));
    file.rewind().map_err(fail)?;
    let mut sink = Sink::File { file, path: part.clone() };
    TrackDownload { reader, track, task }.run(&mut sink, kept).await?;
    if let Sink::File { file, .. } = sink {
        file.sync_all().map_err(fail)?;
    }
    put_in_place(&part, dest, args.force)?;
    Ok(())
}

fn part_path(dest: &Path) -> PathBuf {
    let mut name = dest.file_name().unwrap_or_default().to_owned();
    name.push(".part");
    dest.with_file_name(name)
}

/// Renames the finished file, without `force` only if DEST still does not exist.
fn put_in_place(part: &Path, dest: &Path, force: bool) -> Result<(), Failure> {
    if !force {
        match fs::hard_link(part, dest) {
            Ok(()) => {
                let _ = fs::remove_file(part);
                return Ok(());
            }
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => return Err(exists(dest)),
            // the file system has no links
            Err(_) if dest.exists() => return Err(exists(dest)),
            Err(_) => {}
        }
    }
    fs::rename(part, dest).map_err(|error| file_error(dest, "write", &error))
}

fn file_error(path: &Path, action: &str, error: &io::Error) -> Failure {
    let what = format!("cannot {action} {}", path.display());
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded | io::ErrorKind::FileTooLarge => {
            Failure::new(ErrorCode::NoSpace, what)
                .because(error)
                .hint("free some space, then run the same command with `--resume`")
        }
        _ => Failure::new(ErrorCode::LocalFile, what).because(error),
    }
}

enum Sink {
    File { file: File, path: PathBuf },
    Stdout,
}

impl Sink {
    /// Appends bytes. The error of a closed pipe is passed on unchanged, because it is not reported.
    fn write(&mut self, bytes: &[u8]) -> anyhow::Result<()> {
        match self {
            Self::File { file, path } => {
                file.write_all(bytes).map_err(|error| file_error(path, "write", &error).into())
            }
            Self::Stdout => output::write_bytes(bytes),
        }
    }

    /// Reads the next bytes if the file has them and they match `hash`. Otherwise cuts off the file there.
    fn skip_if_present(&mut self, bytes: usize, hash: &Hash) -> Result<Option<Vec<u8>>, Failure> {
        let Self::File { file, path } = self else { return Ok(None) };
        let mut present = vec![0; bytes];
        let fail = |error: io::Error| file_error(path, "read", &error);
        let at = file.stream_position().map_err(fail)?;
        match file.read_exact(&mut present) {
            Ok(()) if Hash::of(&present) == *hash => return Ok(Some(present)),
            Ok(()) => {}
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {}
            Err(error) => return Err(fail(error)),
        }
        file.set_len(at).and_then(|()| file.seek(io::SeekFrom::Start(at))).map_err(fail)?;
        Ok(None)
    }
}

struct TrackDownload<'a> {
    reader: &'a VideoReader,
    track: &'a Track,
    task: &'a ProgressTask,
}

impl TrackDownload<'_> {
    /// Downloads the track into the sink, whose first `kept` bytes are checked and reused.
    async fn run(&self, sink: &mut Sink, kept: u64) -> anyhow::Result<()> {
        let (mut hasher, mut done) = (Hasher::default(), 0u64);
        self.task.start_stage("fetching", &self.track.name, 0, self.track.bytes, "bytes");
        let mut skipping = kept > 0;
        let init = &self.track.init;
        if !init.is_empty() {
            skipping = skipping && sink.skip_if_present(init.len(), &Hash::of(init))?.is_some();
            if !skipping {
                sink.write(init)?;
            }
            hasher.update(init);
            done += init.len() as u64;
        }
        let chunks = ChunkClient::new();
        for no in 0..u32::try_from(self.track.parts.len()).unwrap_or(u32::MAX) {
            let part = self.reader.part(&self.track.name, no).await?;
            let mut missing: Vec<_> = part.segments.iter().flat_map(|segment| segment.chunks.iter().copied()).collect();
            while let Some(chunk) = missing.first().copied().filter(|_| skipping) {
                match sink.skip_if_present(usize::try_from(chunk.bytes)?, &chunk.hash)? {
                    Some(bytes) => {
                        hasher.update(&bytes);
                        done += u64::from(chunk.bytes);
                        self.task.set(done, self.track.bytes);
                        missing.remove(0);
                    }
                    None => skipping = false,
                }
            }
            self.fetch(&part, &missing, &chunks, |bytes| {
                hasher.update(bytes);
                done += bytes.len() as u64;
                self.task.set(done, self.track.bytes);
                sink.write(bytes)
            })
            .await?;
        }
        if skipping {
            // the file was complete; cuts off anything after its end
            sink.skip_if_present(1, &Hash([0; 32]))?;
        }
        if done != self.track.bytes || hasher.finish() != self.track.sha256 {
            return Err(Failure::new(ErrorCode::Integrity, format!("track {} is corrupt", self.track.name))
                .because(format!("{done} of {} bytes, with another SHA-256", self.track.bytes))
                .into());
        }
        Ok(())
    }

    /// Fetches several chunks at a time, and passes them on in order.
    async fn fetch(
        &self,
        part: &Part,
        missing: &[ChunkRef],
        chunks: &ChunkClient,
        mut take: impl FnMut(&[u8]) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let get = async |chunk: &ChunkRef| self.reader.chunk(chunks, part, chunk).await;
        let mut fetched = stream::iter(missing).map(get).buffered(FETCHES);
        while let Some(bytes) = fetched.try_next().await? {
            take(&bytes)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use vs_core::manifest::TrackKind;

    use super::*;

    fn track(name: &str, init: &[u8]) -> Track {
        Track { init: init.to_vec(), ..Track::new(name, TrackKind::Original, "") }
    }

    #[test]
    fn file_names_cannot_escape_the_folder() {
        let original = track(ORIGINAL_TRACK, b"");
        for (uploaded_as, expected) in [
            ("video.mp4", "video.mp4"),
            ("../../etc/passwd", "passwd"),
            ("C:\\x\\video.mp4", "video.mp4"),
            ("..", "id"),
            ("", "id"),
            (".bashrc", "bashrc"),
            ("-rf.mp4", "rf.mp4"),
            ("a\x1b[2J\n\u{202e}.mp4", "a_[2J__.mp4"),
            ("名前 'q' $x.mkv", "名前 'q' $x.mkv"),
        ] {
            assert_eq!(file_name(uploaded_as, "id", &original), expected, "{uploaded_as:?}");
        }
        assert!(file_name(&"é".repeat(400), "id", &original).len() <= NAME_BYTES_MAX);
        assert_eq!(file_name("video.mkv", "id", &track("v0", b"init")), "video.v0.mp4");
        assert_eq!(file_name("video.mkv", "id", &track("s0", b"")), "video.s0.vtt");
    }

    #[test]
    fn files_are_overwritten_only_with_force() {
        let dir = tempfile::tempdir().unwrap();
        let (part, dest) = (dir.path().join("a.part"), dir.path().join("a"));
        fs::write(&part, "new").unwrap();
        fs::write(&dest, "old").unwrap();
        assert_eq!(put_in_place(&part, &dest, false).unwrap_err().code, ErrorCode::Conflict);
        assert_eq!(fs::read_to_string(&dest).unwrap(), "old");
        put_in_place(&part, &dest, true).unwrap();
        assert_eq!(fs::read_to_string(&dest).unwrap(), "new");
        assert!(!part.exists());
    }

    #[test]
    fn resume_verifies_and_truncates_the_partial_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.part");
        fs::write(&path, b"aaabbbXX").unwrap();
        let file = OpenOptions::new().read(true).write(true).open(&path).unwrap();
        let mut sink = Sink::File { file, path: path.clone() };
        assert!(sink.skip_if_present(3, &Hash::of(b"aaa")).unwrap().is_some());
        assert!(sink.skip_if_present(3, &Hash::of(b"ccc")).unwrap().is_none());
        sink.write(b"ccc").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"aaaccc");
    }
}
