//! Writes all files of an export but the videos, their subtitles and their pictures.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    fs::{self, DirBuilder, File, Permissions},
    io::Write,
    os::unix::fs::{DirBuilderExt, PermissionsExt},
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    text::{counted, sanitize},
};
use vs_library::{SOURCE_ID_TAG, SOURCE_TAG, file_names::portable_name, is_plain_site};

use crate::{
    index::{self, ExportOrigin, Index, ListedVideo},
    nfo::NfoFile,
    tables::{FolderViewers, RemovedSource, SavedPlaylist},
    video::{EXPORT_FORMAT, ExportedVideo},
    written_files::{create_beside, file_error, lower_case, on_thread},
};

const OWNER_ONLY: u32 = 0o700;
const SUMS: &str = "SHA256SUMS";
const ARCHIVE: &str = "yt-dlp-archive.txt";
const PLAYLISTS: &str = "Playlists";

/// The command that writes an export.
pub trait Exporting: Sync {
    /// Whether nothing is to be written.
    fn is_dry_run(&self) -> bool;

    /// Shows a warning or a note.
    fn message(&self, text: &str);
}

/// What an export has of one video. A later run can [keep](ExportFolder::keep) it without writing anything.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AddedVideo {
    listed: ListedVideo,
    title: String,
    sha256: String,
    is_duplicate: bool,
    #[serde(default)]
    pub is_pack: bool,
    /// Its line in the archive file of yt-dlp.
    source: Option<String>,
    /// The path below the top and the SHA-256 of each of its files.
    pub files: Vec<(PathBuf, String)>,
}

/// An export while it is written.
#[expect(missing_debug_implementations, reason = "the command that exports has none")]
pub struct ExportFolder<'a> {
    root: &'a Path,
    command: &'a dyn Exporting,
    origin: ExportOrigin,
    folders: Vec<FolderViewers>,
    earlier_videos: Vec<ListedVideo>,
    /// The files that earlier runs have listed as outdated.
    already_outdated: BTreeSet<PathBuf>,
    videos: Vec<ListedVideo>,
    titles: HashMap<VideoId, String>,
    contents: HashSet<String>,
    sources: BTreeSet<String>,
    /// The SHA-256 of each file, by its path below the top.
    sums: BTreeMap<PathBuf, String>,
}

impl<'a> ExportFolder<'a> {
    /// Takes a folder that is new, empty, or an earlier export. Marks it as incomplete, and notes the viewers of `folders`.
    pub fn open(
        root: &'a Path,
        origin: ExportOrigin,
        folders: &[FolderViewers],
        command: &'a dyn Exporting,
    ) -> Result<Self, Failure> {
        let mut earlier = Index::read(root)?;
        if earlier.is_none() && fs::read_dir(root).is_ok_and(|mut files| files.next().is_some()) {
            return Err(Failure::new(
                ErrorCode::Conflict,
                format!("{} is not empty and is not an export", root.display()),
            )
            .hint("use a new folder or a subfolder"));
        }

        if let Some(other) = earlier.as_ref().map(|it| &it.origin).filter(|it| **it != origin) {
            let has_other_selection = other.is_given_up != origin.is_given_up;
            let content =
                if has_other_selection { "other videos" } else { "another library or account" };
            let what = format!("{} is the export of {content}", root.display());
            return Err(Failure::new(ErrorCode::Conflict, what).hint("use a new folder"));
        }

        if let Some(interrupted) = earlier.as_mut().filter(|earlier| !earlier.is_complete) {
            interrupted.add_unlisted(root)?;
        }

        let incomplete = Index {
            format: EXPORT_FORMAT,
            origin,
            is_complete: false,
            folders: folders.to_vec(),
            ..earlier.unwrap_or_default()
        };
        let marker = to_json(&incomplete)?;
        let mut folder = Self {
            root,
            command,
            origin: incomplete.origin,
            folders: incomplete.folders,
            earlier_videos: incomplete.videos,
            already_outdated: incomplete.outdated,
            videos: Vec::new(),
            titles: HashMap::new(),
            contents: HashSet::new(),
            sources: BTreeSet::new(),
            sums: BTreeMap::new(),
        };
        if !command.is_dry_run() {
            folder.make_private()?;
            folder.write(&root.join(index::FILE), &marker)?;
        }
        Ok(folder)
    }

    /// Replaces the viewers of folders, for a command that learns them only after it has opened the export.
    pub fn set_folders(&mut self, folders: Vec<FolderViewers>) {
        self.folders = folders;
    }

    /// Makes the files of earlier runs private whose videos are gone or have other viewers now. This comes before any video
    /// is written, so that a run which fails or is interrupted leaves none more open than it is. `videos` are all videos,
    /// each with its viewers if it is private.
    pub fn update_viewers<'v>(
        &mut self,
        videos: impl Iterator<Item = (VideoId, Option<&'v Vec<String>>)>,
    ) -> Result<(), Failure> {
        if self.command.is_dry_run() {
            return Ok(());
        }

        let viewers_by_id = HashMap::<_, _>::from_iter(videos);
        for ListedVideo { id, path } in self.earlier_videos.clone() {
            let file = self.root.join(path);
            let is_stale = match viewers_by_id.get(&id) {
                None => true,
                Some(None) => false,
                Some(viewers) => ExportedVideo::beside(&file)
                    .is_ok_and(|old| old.is_some_and(|old| old.viewers.as_ref() != *viewers)),
            };
            if is_stale {
                self.take_viewers_from(&file)?;
            }
        }
        Ok(())
    }

    /// Lists the videos that earlier runs have written.
    #[must_use]
    pub fn earlier_ids(&self) -> HashSet<VideoId> {
        self.earlier_videos.iter().map(|video| video.id).collect()
    }

    /// Writes the JSON file that [`Self::add`] would write now. Several videos can do that at once, and so share their syncs.
    pub async fn write_ahead(&self, mut video: ExportedVideo, path: &Path) -> Result<(), Failure> {
        if self.command.is_dry_run() {
            return Ok(());
        }

        video.is_duplicate = self.contents.contains(&video.sha256);
        let json_path = ExportedVideo::path_beside(path);
        on_thread(move || replace_text(&json_path, &to_json(&video)?)).await
    }

    /// Dates the file of a video, and writes its JSON file and its `.nfo`. `beside` has the path
    /// and the SHA-256 of each of its subtitles and pictures. A dry run returns `None`.
    pub fn add<'b>(
        &mut self,
        mut video: ExportedVideo,
        path: &Path,
        beside: impl Iterator<Item = (&'b Path, &'b str)>,
    ) -> Result<Option<AddedVideo>, Failure> {
        if self.command.is_dry_run() {
            return Ok(None);
        }

        video.is_duplicate = self.contents.contains(&video.sha256);
        let json_path = ExportedVideo::path_beside(path);
        let json = to_json(&video)?;
        self.write(&json_path, &json)?;

        // Some file systems keep no dates, which the JSON file has too.
        let date = SystemTime::UNIX_EPOCH + Duration::from_millis(video.file_date_ms());
        let _ = File::open(path).and_then(|file| file.set_modified(date));

        let hash_of = |text: &str| Hash::of(text.as_bytes()).to_string();
        let mut files = vec![
            (self.below_top(path), video.sha256.clone()),
            (self.below_top(&json_path), hash_of(&json)),
        ];
        files.extend(beside.map(|(file, sha256)| (self.below_top(file), sha256.to_owned())));

        let detail = video.to_detail();
        let is_pack = video.pack().is_some();
        for nfo in [NfoFile::of_video(&detail, path), NfoFile::of_series(&detail, self.root, path)]
            .into_iter()
            .flatten()
        {
            if !is_pack && nfo.write_or_update()? {
                files.push((self.below_top(&nfo.path), hash_of(&nfo.text)));
            }
        }

        let source = video.tags.get(SOURCE_TAG).zip(video.tags.get(SOURCE_ID_TAG));
        let added = AddedVideo {
            listed: ListedVideo { id: video.id, path: self.below_top(path) },
            source: source.map(|(site, id)| format!("{site} {id}")),
            title: video.title,
            sha256: video.sha256,
            is_duplicate: video.is_duplicate,
            is_pack,
            files,
        };
        self.sums.extend(added.files.iter().cloned());
        self.list(&added);
        Ok(Some(added))
    }

    /// Lists a video whose files are as an earlier run has left them. Returns false if it has to be added again, because
    /// it has become or ceased to be a duplicate of an older one.
    pub fn keep(&mut self, video: &AddedVideo) -> bool {
        let is_current = self.command.is_dry_run()
            || video.is_duplicate == self.contents.contains(&video.sha256);
        if is_current {
            self.list(video);
        }
        is_current
    }

    fn list(&mut self, video: &AddedVideo) {
        self.contents.insert(video.sha256.clone());
        self.videos.push(video.listed.clone());
        self.titles.insert(video.listed.id, video.title.clone());
        self.sources.extend(video.source.clone());
        for (path, sha256) in &video.files {
            // Episodes share the `.nfo` of their series. If this run has rewritten it, it has listed it already.
            self.sums.entry(path.clone()).or_insert_with(|| sha256.clone());
        }
    }

    /// Writes the playlists, the archive file, the index and the checksums. `failed` has the videos
    /// that this run could not write completely.
    pub fn finish(
        mut self,
        playlists: Vec<SavedPlaylist>,
        removed_sources: Vec<RemovedSource>,
        failed: &HashSet<VideoId>,
    ) -> Result<(), Failure> {
        if self.command.is_dry_run() {
            return Ok(());
        }

        self.keep_files_of_failed(failed);
        self.write_playlists(&playlists)?;
        self.write_archive(&removed_sources)?;

        let outdated = self.outdated_files();
        outdated.iter().try_for_each(|path| self.take_viewers_from(&self.root.join(path)))?;
        if !outdated.is_empty() {
            let files = counted(outdated.len(), "outdated file");
            self.command.message(&format!(
                "! the folder still contains {files} from earlier runs; {} lists them",
                index::FILE
            ));
        }
        let index = Index {
            format: EXPORT_FORMAT,
            origin: self.origin.clone(),
            is_complete: failed.is_empty(),
            videos: std::mem::take(&mut self.videos),
            outdated,
            folders: std::mem::take(&mut self.folders),
            playlists,
            removed_sources,
        };
        self.write(&self.root.join(index::FILE), &to_json(&index)?)?;

        let sums = String::from_iter(
            self.sums.iter().map(|(path, sum)| format!("{sum}  {}\n", path.display())),
        );
        self.write(&self.root.join(SUMS), &sums)?;

        // Whoever leaves may delete the library next.
        let synced = File::open(self.root).and_then(|top| Ok(nix::unistd::syncfs(top)?));
        synced.map_err(|error| file_error(self.root, "write", &error))
    }

    /// Lists what an earlier run has written of the videos that have failed in this one.
    fn keep_files_of_failed(&mut self, failed: &HashSet<VideoId>) {
        for listed in &self.earlier_videos {
            if !failed.contains(&listed.id) || self.titles.contains_key(&listed.id) {
                continue;
            }
            let Ok(Some(video)) = ExportedVideo::beside(&self.root.join(&listed.path)) else {
                continue;
            };
            self.sums.extend(
                video
                    .sidecars
                    .into_iter()
                    .map(|sidecar| (listed.path.with_file_name(sidecar.file), sidecar.sha256)),
            );
            self.sums.insert(listed.path.clone(), video.sha256);
            self.titles.insert(listed.id, video.title);
            self.videos.push(listed.clone());
        }
    }

    fn outdated_files(&self) -> BTreeSet<PathBuf> {
        let earlier =
            self.earlier_videos.iter().map(|video| &video.path).chain(&self.already_outdated);
        earlier
            .filter(|path| !self.sums.contains_key(*path) && self.root.join(path).exists())
            .cloned()
            .collect()
    }

    /// Makes a file private in its JSON file, because the viewers there are out of date.
    fn take_viewers_from(&mut self, video_file: &Path) -> Result<(), Failure> {
        let Ok(Some(mut video)) = ExportedVideo::beside(video_file) else { return Ok(()) };
        let path = ExportedVideo::path_beside(video_file);
        video.make_private();
        self.write(&path, &to_json(&video)?)?;

        // The owner may delete it with its video.
        self.sums.remove(&self.below_top(&path));
        Ok(())
    }

    fn write_playlists(&mut self, playlists: &[SavedPlaylist]) -> Result<(), Failure> {
        let paths = HashMap::<_, _>::from_iter(
            self.videos.iter().map(|video| (video.id.to_string(), video.clone())),
        );
        let mut taken = HashSet::new();
        for playlist in playlists {
            let mut text = String::from("#EXTM3U\n");
            for ListedVideo { id, path } in playlist.videos.iter().filter_map(|id| paths.get(id)) {
                text +=
                    &format!("#EXTINF:-1,{}\n../{}\n", sanitize(&self.titles[id]), path.display());
            }

            let name = portable_name(&playlist.name);
            let numbered = (2..).map(|number| format!("{name} ({number}).m3u"));
            let free = [format!("{name}.m3u")]
                .into_iter()
                .chain(numbered)
                .find(|name| taken.insert(lower_case(Path::new(name))));
            self.write(&self.root.join(PLAYLISTS).join(free.unwrap_or_default()), &text)?;
        }
        Ok(())
    }

    fn write_archive(&mut self, removed_sources: &[RemovedSource]) -> Result<(), Failure> {
        self.sources.extend(removed_sources.iter().map(|removed| removed.source.clone()));

        // The ids of plain pages and feeds are made by `vsctl import`, and mean nothing to yt-dlp alone.
        let of_plain_sites = self
            .sources
            .iter()
            .filter(|line| line.split(' ').next().is_some_and(is_plain_site))
            .count();
        if of_plain_sites > 0 {
            let videos = counted(of_plain_sites, "video");
            self.command.message(&format!(
                "note: standalone yt-dlp will not recognise {videos} in {ARCHIVE} (imported from pages or feeds)"
            ));
        }

        let lines = self.sources.iter().filter(|line| !line.contains(char::is_control));
        self.write(
            &self.root.join(ARCHIVE),
            &String::from_iter(lines.flat_map(|line| [line, "\n"])),
        )
    }

    fn make_private(&self) -> Result<(), Failure> {
        DirBuilder::new()
            .recursive(true)
            .mode(OWNER_ONLY)
            .create(self.root)
            .map_err(|error| file_error(self.root, "create", &error))?;

        let mode = fs::set_permissions(self.root, Permissions::from_mode(OWNER_ONLY))
            .and_then(|()| self.root.metadata());
        if !mode.is_ok_and(|folder| folder.permissions().mode() & 0o777 == OWNER_ONLY) {
            self.command.message(
                "! cannot restrict access to this folder; other users can read its private videos",
            );
        }
        Ok(())
    }

    /// Writes a text file, and lists its checksum.
    fn write(&mut self, path: &Path, text: &str) -> Result<(), Failure> {
        self.sums.insert(self.below_top(path), Hash::of(text.as_bytes()).to_string());
        replace_text(path, text)
    }

    fn below_top(&self, path: &Path) -> PathBuf {
        path.strip_prefix(self.root).unwrap_or(path).to_owned()
    }
}

/// Replaces a text file as a whole, unless it has this text already.
fn replace_text(path: &Path, text: &str) -> Result<(), Failure> {
    if fs::read(path).is_ok_and(|old| old == text.as_bytes()) {
        return Ok(());
    }

    let mut file = create_beside(path)?;
    let written = file.write_all(text.as_bytes()).and_then(|()| file.as_file().sync_all());
    written
        .and_then(|()| file.persist(path).map(drop).map_err(|refused| refused.error))
        .map_err(|error| file_error(path, "write", &error))
}

fn to_json(value: &impl Serialize) -> Result<String, Failure> {
    let text = serde_json::to_string_pretty(value)
        .map_err(|error| Failure::new(ErrorCode::Internal, "cannot write JSON").because(error))?;
    Ok(text + "\n")
}
