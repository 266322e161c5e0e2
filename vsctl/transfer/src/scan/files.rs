//! Finds the files to upload: those that were named, those in a list, and with `-r` the videos in
//! folders.

use std::{
    collections::{HashSet, VecDeque},
    ffi::OsString,
    fs,
    io::{self, Read},
    os::unix::ffi::OsStringExt,
    path::{Path, PathBuf},
    time::Duration,
};

use globset::{GlobBuilder, GlobMatcher};
use vs_core::{
    error::{ErrorCode, Failure},
    text::{sanitize, shell_quote_path},
};
use vs_library::files::{
    companions::SidecarFile,
    kinds::{SkippedKind, is_hidden, is_media_extension, is_text_subtitles, lowercase_extension},
};

use super::{
    content::is_media,
    discs::{
        bluray,
        dvd::{self, Dvd},
        piece::command_to_print,
    },
    sidecars::{detail_files::DetailFiles, find::SidecarFinder, takeout::is_year_folder},
    skipped::SkippedFiles,
};

/// Longest list of `--files-from`, in bytes.
const LIST_BYTES_MAX: u64 = 64 << 20;

/// The index of VobSub, and PGS.
const BITMAP_SUBTITLE_EXTENSIONS: [&str; 2] = ["idx", "sup"];

/// Where the bytes of one upload come from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// A file or a DVD, with the subtitles and the pictures beside it.
    File(PathBuf, Vec<SidecarFile>),
    Stdin,
}

impl Input {
    /// The name that the user gave.
    pub fn name(&self) -> String {
        match self {
            Self::File(path, _) => path.display().to_string(),
            Self::Stdin => "-".to_owned(),
        }
    }
}

/// Which files to take from folders.
#[derive(Clone, Debug, Default)]
pub struct FolderOptions {
    pub recursive: bool,
    pub include: Vec<FilePattern>,
    pub exclude: Vec<FilePattern>,
}

/// A pattern of `--include` or `--exclude`, such as `*.mp4` or `series/**/?1.mkv`. With a `/` it
/// must match the path below the folder, otherwise the name of the file.
#[derive(Clone, Debug)]
pub struct FilePattern {
    matcher: GlobMatcher,
    is_path: bool,
}

impl FilePattern {
    /// Compiles a pattern in which only `*`, `**` and `?` are special.
    pub fn parse(text: &str) -> Result<Self, globset::Error> {
        // Brackets and braces are common in names of videos, so they have no special meaning.
        let literal = |c: char| if "[]{}".contains(c) { format!("[{c}]") } else { c.to_string() };
        let glob: String = text.trim_start_matches('/').chars().map(literal).collect();
        let glob =
            GlobBuilder::new(&glob).literal_separator(true).backslash_escape(false).build()?;
        Ok(Self { matcher: glob.compile_matcher(), is_path: text.contains('/') })
    }

    /// `path` is the path below the folder.
    fn matches(&self, path: &Path) -> bool {
        let text =
            if self.is_path { path.as_os_str() } else { path.file_name().unwrap_or_default() };
        self.matcher.is_match(text)
    }
}

/// An input, or a name that cannot be uploaded and the reason.
pub type InputResult = Result<Input, (String, Failure)>;

/// The result of [`collect_inputs`].
#[derive(Debug, Default)]
pub struct FoundFiles {
    pub inputs: Vec<InputResult>,
    /// The files in folders that are no videos, or are hidden. Of a hidden folder it has only the top
    /// level.
    pub skipped: SkippedFiles,
    pub warnings: Vec<String>,
    /// The text subtitles among the other files.
    subtitles: Vec<PathBuf>,
    /// Files with the name of a video that `--include` or `--exclude` leaves out.
    unselected: Vec<PathBuf>,
}

/// All inputs in the order of the command line; those in folders are sorted by name. It fails if there
/// is none.
pub fn collect_inputs(
    paths: &[PathBuf],
    files_from: Option<&Path>,
    options: &FolderOptions,
) -> Result<FoundFiles, Failure> {
    let found = find_inputs(paths, files_from, options)?;
    if found.inputs.is_empty() {
        let skipped = found.skipped.summary(&HashSet::new()).map(|it| format!("; {it}"));
        let mut failure = Failure::new(ErrorCode::NotFound, "no files to upload").because(format!(
            "no videos found in the given folders or lists{}",
            skipped.unwrap_or_default()
        ));
        failure.why.extend(found.unfinished_warnings(Duration::ZERO).chain(found.warnings.clone()));
        return Err(failure);
    }
    Ok(found)
}

/// Finds the files to upload in `paths` and in the list `files_from`. Unlike [`collect_inputs`], succeeds if there are none.
pub fn find_inputs(
    paths: &[PathBuf],
    files_from: Option<&Path>,
    options: &FolderOptions,
) -> Result<FoundFiles, Failure> {
    let listed = files_from.map(read_list).transpose()?.unwrap_or_default();
    let mut found = FoundFiles::default();
    for path in paths.iter().chain(&listed) {
        if path.as_os_str() == "-" {
            found.inputs.push(Ok(Input::Stdin));
        } else if !path.is_dir() {
            if !found.add_dvd(path, |_| true) {
                found.add(path.clone());
            }
        } else if options.recursive {
            found.add_tree(path, options);
        } else if !found.add_dvd(path, |_| true) && !found.add_bluray_in(path) {
            let shown = path.display().to_string();
            let failure = Failure::new(ErrorCode::Invalid, format!("{shown} is a directory")).hint(
                format!("upload the files in it: `vsctl upload -r {}`", shell_quote_path(path)),
            );
            found.inputs.push(Err((shown, failure)));
        }
    }

    if found.inputs.iter().filter(|found| matches!(found, Ok(Input::Stdin))).count() > 1 {
        return Err(Failure::new(ErrorCode::Invalid, "standard input can only be uploaded once"));
    }

    let mut finder = SidecarFinder::default();
    let mut taken = HashSet::new();
    let mut with_details = HashSet::new();
    for input in found.inputs.iter_mut().flatten() {
        if let Input::File(path, sidecars) = input {
            let root = paths.iter().find(|root| path.starts_with(root)).unwrap_or(path);
            *sidecars = finder.find(path);
            with_details.extend(DetailFiles::of(path).into_paths());
            taken.extend(sidecars.iter().map(|sidecar| sidecar.path.clone()));
            sidecars.retain(|sidecar| !matches_any(&options.exclude, root, &sidecar.path));
        }
    }
    for video in &found.unselected {
        taken.extend(finder.find(video).into_iter().map(|sidecar| sidecar.path));
    }
    found.warnings.extend(finder.into_warnings());
    found.skipped.remove(&with_details);

    for path in found.subtitles.iter().filter(|path| !taken.contains(*path)) {
        found.warnings.push(sanitize(&format!(
            "{} does not match any video; to add it to one: vsctl track add ID {}",
            path.display(),
            shell_quote_path(path)
        )));
    }
    Ok(found)
}

/// Reads the list of `--files-from`, which has one path on each line.
fn read_list(path: &Path) -> Result<Vec<PathBuf>, Failure> {
    let fail = |error: io::Error| {
        let code = if error.kind() == io::ErrorKind::NotFound {
            ErrorCode::NotFound
        } else {
            ErrorCode::LocalFile
        };
        Failure::new(code, format!("cannot read {}", path.display())).because(error)
    };

    let mut bytes = Vec::new();
    let read = if path.as_os_str() == "-" {
        io::stdin().lock().take(LIST_BYTES_MAX).read_to_end(&mut bytes)
    } else {
        fs::File::open(path).and_then(|file| file.take(LIST_BYTES_MAX).read_to_end(&mut bytes))
    };
    read.map_err(fail)?;
    Ok(paths_in_list(&bytes))
}

/// One path for each line, also as editors on Windows save them: with a byte order mark, CR LF, or
/// in UTF-16.
fn paths_in_list(bytes: &[u8]) -> Vec<PathBuf> {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&rest.as_chunks().0.iter().copied().map(unit).collect::<Vec<_>>())
            .into_bytes()
    };
    let bytes = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => rest.to_vec(),
    };

    let lines =
        bytes.split(|byte| *byte == b'\n').map(|line| line.strip_suffix(b"\r").unwrap_or(line));
    let path = |line: &[u8]| PathBuf::from(OsString::from_vec(line.to_vec()));
    // Spaces at the end belong to the name only if there is such a file.
    let trimmed =
        |line: &[u8]| path(if path(line).exists() { line } else { line.trim_ascii_end() });
    lines.map(trimmed).filter(|path| !path.as_os_str().is_empty()).collect()
}

impl FoundFiles {
    /// A line for each file that looks unfinished, and has not changed for so long. A watched folder has
    /// such files all the time, so they are not among the other warnings.
    pub fn unfinished_warnings(&self, age_min: Duration) -> impl Iterator<Item = String> {
        let age = |path: &Path| path.metadata().ok()?.modified().ok()?.elapsed().ok();
        let is_old = move |path: &&PathBuf| age(path).unwrap_or_default() >= age_min;
        self.skipped.of_kind(SkippedKind::Unfinished).filter(is_old).map(|path| {
            sanitize(&format!(
                "skipped {}: its name suggests that it is incomplete; to upload it anyway: \
                 vsctl upload {}",
                path.display(),
                shell_quote_path(path)
            ))
        })
    }

    fn add(&mut self, path: PathBuf) {
        self.inputs.push(Ok(Input::File(path, Vec::new())));
    }

    fn warn_left_out(&mut self, path: &Path, why: &str) {
        self.warnings.push(sanitize(&format!("skipped {}: {why}", path.display())));
    }

    fn add_unlistable(&mut self, folder: &Path, error: io::Error) {
        let shown = folder.display().to_string();
        let failure =
            Failure::new(ErrorCode::LocalFile, format!("cannot list {shown}")).because(error);
        self.inputs.push(Err((shown, failure)));
    }

    /// Adds the main title of a DVD, or a failure if it cannot be read. Returns false if it has added
    /// nothing: the path is no DVD, or that is not selected.
    fn add_dvd(&mut self, path: &Path, is_selected: impl Fn(&PathBuf) -> bool) -> bool {
        let shown = path.display();
        let dvd = match Dvd::open(path) {
            Ok(Some(dvd)) if dvd.main_title.iter().all(|part| is_selected(&part.path)) => dvd,
            Ok(_) => return false,
            Err(failure) => {
                self.inputs.push(Err((shown.to_string(), failure)));
                return true;
            }
        };

        self.add(path.to_owned());
        if let Some(part) = dvd.missing_part() {
            self.warnings.push(sanitize(&format!("{shown} is missing {part}")));
        }
        if dvd.is_cut_off() {
            self.warnings.push(sanitize(&format!(
                "{shown} is truncated: its video files are shorter than their index says"
            )));
        }
        for parts in &dvd.other_titles {
            self.warnings.push(sanitize(&format!(
                "skipped a shorter DVD title; to keep it: {} | vsctl upload -",
                command_to_print(parts)
            )));
        }
        true
    }

    /// Adds the film of the Blu-ray that this folder is, or has the `BDMV` of. Returns whether it is one.
    fn add_bluray_in(&mut self, folder: &Path) -> bool {
        let streams = ["STREAM", "BDMV/STREAM"].map(|below| folder.join(below));
        streams.iter().any(|stream| self.add_bluray(&bluray::clips(stream)))
    }

    /// Adds the first of these clips, and names the others. Returns whether there is one.
    fn add_bluray(&mut self, clips: &[PathBuf]) -> bool {
        let Some((film, others)) = clips.split_first() else { return false };
        self.add(film.clone());
        if !others.is_empty() {
            let names: Vec<_> = others.iter().map(|clip| shell_quote_path(clip)).collect();
            self.warnings.push(sanitize(&format!(
                "skipped the shorter Blu-ray clips; to keep them: vsctl upload {}",
                names.join(" ")
            )));
        }
        true
    }

    /// Adds the videos of a folder and its subfolders, without hidden ones. Each folder is read
    /// once, however many links lead to it.
    fn add_tree(&mut self, root: &Path, options: &FolderOptions) {
        let is_selected = |file: &PathBuf| {
            (options.include.is_empty() || matches_any(&options.include, root, file))
                && !matches_any(&options.exclude, root, file)
        };

        let mut visited = HashSet::new();
        let mut folders = vec![root.to_owned()];
        let mut links = VecDeque::new();
        // Links come last, so that a folder that has a place of its own is found there.
        while let Some(folder) = folders.pop().or_else(|| links.pop_front()) {
            if folder != root && is_hidden(&folder) {
                let files = entries(&folder).map(|entries| entries.files).unwrap_or_default();
                for file in files.into_iter().filter(is_selected) {
                    self.skipped.add(file, SkippedKind::Hidden);
                }
                continue;
            }
            if let Some(why) =
                reason_to_skip(&folder, Some(root).filter(|root| *root != folder), &mut visited)
            {
                self.warn_left_out(&folder, &why);
                continue;
            }

            let mut entries = match entries(&folder) {
                Ok(entries) => entries,
                Err(error) => {
                    self.add_unlistable(&folder, error);
                    continue;
                }
            };
            let is_dvd = self.add_dvd(&folder, is_selected);
            let clips = bluray::clips(&folder);
            let is_bluray = clips.first().is_some_and(is_selected) && self.add_bluray(&clips);
            for file in entries.files {
                let is_on_disc =
                    (is_dvd && dvd::is_disc_file(&file)) || (is_bluray && clips.contains(&file));
                if !is_selected(&file) {
                    let is_video = is_media_extension(&lowercase_extension(&file));
                    self.unselected.extend(is_video.then_some(file));
                } else if !is_on_disc {
                    self.add_found(file, &mut visited);
                }
            }

            // A clip stays in the first folder that has it, which should be its year and not an album.
            entries.folders.sort_by_key(|folder| !is_year_folder(folder));
            // Reversed, so that the stack yields them in the order of their names.
            folders.extend(entries.folders.into_iter().rev());
            links.extend(entries.other_links);
        }
    }

    /// Adds a file of a folder if it is a video, and counts it otherwise.
    fn add_found(&mut self, file: PathBuf, visited: &mut HashSet<PathBuf>) {
        let kind = SkippedKind::of(&file);
        if kind.rules_out_video() {
            return self.skipped.add(file, kind);
        }

        // Folders also have images of discs with data, which is no reason to fail.
        if let Some(failure) = dvd::other_disc(&file) {
            let hint = failure.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
            self.warnings.push(sanitize(&format!("{failure}{hint}")));
        } else if !matches!(Dvd::open(&file), Ok(None)) || is_media(&file) {
            match reason_to_skip(&file, None, visited) {
                Some(why) => self.warn_left_out(&file, &why),
                None if self.add_dvd(&file, |_| true) => {}
                None => self.add(file),
            }
            return;
        }

        if is_text_subtitles(&file) {
            self.subtitles.push(file.clone());
        } else if BITMAP_SUBTITLE_EXTENSIONS.contains(&lowercase_extension(&file).as_str()) {
            let file = file.display();
            self.warnings.push(sanitize(&format!(
                "{file} was not stored: only text subtitles are supported"
            )));
        }
        self.skipped.add(file, kind);
    }
}

/// Why a file, a folder or a link is not read. Otherwise it is noted as `visited`. A link must not
/// lead to a folder that contains `root`.
fn reason_to_skip(
    path: &Path,
    root: Option<&Path>,
    visited: &mut HashSet<PathBuf>,
) -> Option<String> {
    let target = match path.canonicalize() {
        Ok(target) => target,
        Err(error) if path.is_symlink() => {
            return Some(format!("cannot follow the symlink: {error}"));
        }
        // Reading it fails too, and reports that.
        Err(_) => return None,
    };

    let root = root.and_then(|root| root.canonicalize().ok());
    if root.is_some_and(|root| root.starts_with(&target)) {
        Some("the symlink points to the folder being uploaded or one of its parents".to_owned())
    } else if !visited.insert(target) {
        Some("it was already found under another name".to_owned())
    } else {
        None
    }
}

/// What a folder has, each sorted by name.
#[derive(Debug, Default)]
struct Entries {
    /// With the links to files.
    files: Vec<PathBuf>,
    folders: Vec<PathBuf>,
    /// Links to folders, and links that lead nowhere.
    other_links: Vec<PathBuf>,
}

fn entries(folder: &Path) -> io::Result<Entries> {
    let mut entries = Entries::default();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let path = entry.path();
        if entry.file_type()?.is_dir() {
            entries.folders.push(path);
        } else if path.is_file() {
            entries.files.push(path);
        } else if path.is_dir() || !path.exists() {
            entries.other_links.push(path);
        }
    }

    entries.files.sort();
    entries.folders.sort();
    entries.other_links.sort();
    Ok(entries)
}

fn matches_any(patterns: &[FilePattern], root: &Path, file: &Path) -> bool {
    patterns.iter().any(|pattern| pattern.matches(file.strip_prefix(root).unwrap_or(file)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pattern(text: &str) -> FilePattern {
        FilePattern::parse(text).unwrap()
    }

    #[test]
    fn lists_are_read_as_editors_save_them() {
        let text = "\u{feff}é.mp4 \r\n \r\nb c.mkv";
        for saved in
            [text.into(), text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>()]
        {
            assert_eq!(paths_in_list(&saved), ["é.mp4", "b c.mkv"].map(PathBuf::from));
        }
    }

    #[test]
    fn folders_are_searched_with_patterns() {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path();
        fs::create_dir_all(root.join("b/.hidden")).unwrap();
        for file in ["a.mp4", "b/c.mp4", "b/d.txt", "b/.hidden/e.mp4", ".f.mp4", "z.mkv"] {
            fs::write(root.join(file), b"FLV\x01\x05").unwrap();
        }
        std::os::unix::fs::symlink(root, root.join("loop")).unwrap();
        let names = |options: &FolderOptions| -> Vec<String> {
            let found = collect_inputs(&[root.to_owned()], None, options).unwrap().inputs;
            let path = |found: InputResult| match found {
                Ok(Input::File(path, _)) => path.strip_prefix(root).unwrap().display().to_string(),
                other => format!("{other:?}"),
            };
            found.into_iter().map(path).collect()
        };
        let mut options = FolderOptions { recursive: true, ..FolderOptions::default() };
        assert_eq!(names(&options), ["a.mp4", "z.mkv", "b/c.mp4", "b/d.txt"]);
        (options.include, options.exclude) = (vec![pattern("*.mp4")], vec![pattern("b/*")]);
        assert_eq!(names(&options), ["a.mp4"]);
        let found =
            collect_inputs(&[root.to_owned()], None, &FolderOptions::default()).unwrap().inputs;
        assert_eq!(found[0].as_ref().unwrap_err().1.code, ErrorCode::Invalid);
    }

    #[test]
    fn a_bluray_gives_its_largest_clip_and_a_camcorder_all() {
        let dir = tempfile::tempdir().unwrap();
        for (file, bytes) in [
            ("Card/AVCHD/BDMV/INDEX.BDM", 1),
            ("Card/AVCHD/BDMV/STREAM/00000.MTS", 1),
            ("Card/AVCHD/BDMV/STREAM/00001.MTS", 9),
            ("Film/BDMV/index.bdmv", 1),
            ("Film/BDMV/STREAM/00000.m2ts", 1),
            ("Film/BDMV/STREAM/00800.m2ts", 9),
        ] {
            let path = dir.path().join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, vec![0; bytes]).unwrap();
        }

        let options = FolderOptions { recursive: true, ..FolderOptions::default() };
        let found = collect_inputs(&[dir.path().to_owned()], None, &options).unwrap();
        let names: Vec<_> = found.inputs.iter().flatten().map(Input::name).collect();
        let names: Vec<_> = names.iter().filter_map(|name| name.rsplit('/').next()).collect();
        assert_eq!(names, ["00000.MTS", "00001.MTS", "00800.m2ts"]);
        assert!(matches!(&found.warnings[..], [only] if only.ends_with("STREAM/00000.m2ts")));
    }

    #[test]
    fn lists_name_files() {
        let dir = tempfile::tempdir().unwrap();
        let list = dir.path().join("list");
        fs::write(&list, "a b.mp4\n\n$x.mkv\n").unwrap();
        let found = collect_inputs(&[], Some(&list), &FolderOptions::default()).unwrap().inputs;
        assert_eq!(
            found,
            [Ok(Input::File("a b.mp4".into(), vec![])), Ok(Input::File("$x.mkv".into(), vec![]))]
        );
        let twice = [PathBuf::from("-"), PathBuf::from("-")];
        assert_eq!(
            collect_inputs(&twice, None, &FolderOptions::default()).unwrap_err().code,
            ErrorCode::Invalid
        );
    }

    #[test]
    fn patterns_match_names_and_paths() {
        let matches = |glob: &str, path: &str| pattern(glob).matches(Path::new(path));
        for (glob, path) in [
            ("*.mp4", "a/b/video.mp4"),
            ("video.*", "video.mp4"),
            ("a/*.mp4", "a/video.mp4"),
            ("a/**/*.mp4", "a/video.mp4"),
            ("a/**/*.mp4", "a/b/c/video.mp4"),
            ("**/c/*", "a/b/c/video"),
            ("**", "a/b"),
            ("/video", "video"),
            ("?1.mkv", "s1.mkv"),
            ("*a*a*a*b", "aaaaaaaaaab"),
            ("*[1080p]*", "a/video [1080p].mkv"),
        ] {
            assert!(matches(glob, path), "{glob} {path}");
        }
        for (glob, path) in [
            ("*.mp4", "video.mkv"),
            ("a/*.mp4", "a/b/video.mp4"),
            ("?.mkv", "s1.mkv"),
            ("a/?/x", "a//x"),
            ("b/**/x", "a/x"),
            ("*[1080p]*", "a/video 1.mkv"),
            ("*a*a*a*a*a*a*a*a*a*b", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"),
        ] {
            assert!(!matches(glob, path), "{glob} {path}");
        }
    }
}
