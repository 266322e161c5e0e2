//! Finds the files to upload: those that were named, those in a list, and with `-r` the videos in
//! folders.

use std::{
    collections::{HashSet, VecDeque},
    path::{Path, PathBuf},
    time::Duration,
};

use vs_core::{
    error::{ErrorCode, Failure},
    text::{sanitize, shell_quote_path},
};
use vs_export::video::ExportedVideo;
use vs_library::files::{
    companions::SidecarFile,
    kinds::{SkippedKind, is_hidden, is_media_extension, is_text_subtitles, lowercase_extension},
    litter::is_litter_name,
};

use super::{
    content::is_media,
    discs::{
        bluray,
        dvd::{self, Dvd},
    },
    entries::{Entries, Visited, entries, reason_to_skip},
    inventory::{Inventory, KeepPlan, Selection},
    list::read_list,
    litter::is_litter_folder,
    selection::FolderOptions,
    sidecars::{detail_files::DetailFiles, find::SidecarFinder, takeout::is_year_folder},
    skipped::SkippedFiles,
    unreadable::unlistable,
};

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

/// An input, or a name that cannot be uploaded and the reason.
pub type InputResult = Result<Input, (String, Failure)>;

/// The result of [`collect_inputs`].
#[derive(Debug, Default)]
pub struct FoundFiles {
    pub inputs: Vec<InputResult>,
    pub kept: KeepPlan,
    /// The files in folders that are neither videos nor kept. Of a system's folder it has only the top level.
    pub skipped: SkippedFiles,
    pub warnings: Vec<String>,
}

/// Walks the paths of one command.
struct Scan<'a> {
    options: &'a FolderOptions,
    found: FoundFiles,
    inventory: Inventory,
    /// The subtitles among the other files.
    subtitles: Vec<PathBuf>,
    /// Files with the name of a video that `--include` or `--exclude` leaves out.
    unselected: Vec<PathBuf>,
}

/// All inputs in the order of the command line; those in folders are sorted by name. It fails if there
/// is nothing to upload.
pub fn collect_inputs(
    paths: &[PathBuf],
    files_from: Option<&Path>,
    options: &FolderOptions,
) -> Result<FoundFiles, Failure> {
    let found = find_inputs(paths, files_from, options)?;

    if found.inputs.is_empty() && found.kept.groups.is_empty() {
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

    let mut scan = Scan {
        options,
        found: FoundFiles::default(),
        inventory: Inventory::default(),
        subtitles: Vec::new(),
        unselected: Vec::new(),
    };
    paths.iter().chain(&listed).for_each(|path| scan.add_argument(path));

    if scan.found.inputs.iter().filter(|found| matches!(found, Ok(Input::Stdin))).count() > 1 {
        return Err(Failure::new(ErrorCode::Invalid, "standard input can only be uploaded once"));
    }

    Ok(scan.finish(paths))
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
}

impl Scan<'_> {
    fn add_argument(&mut self, path: &Path) {
        if path.as_os_str() == "-" {
            self.found.inputs.push(Ok(Input::Stdin));
        } else if !path.is_dir() {
            self.inventory.begin_beside(path);
            if !self.add_dvd(path, |_| true) {
                self.add(path.to_owned());
            }
        } else if self.options.recursive {
            self.inventory.begin_folder(path);
            self.add_folders(path, path, Scope::Everything);
        } else {
            self.inventory.begin_folder(path);
            self.add_disc(path);
        }
    }

    /// Gives each video its subtitles and pictures, and sorts the other files into those to keep and those to skip.
    fn finish(mut self, roots: &[PathBuf]) -> FoundFiles {
        let proxies = self.inventory.take_proxies();
        self.found
            .inputs
            .retain(|input| !matches!(input, Ok(Input::File(path, _)) if proxies.contains(path)));

        let mut finder = SidecarFinder::default();
        let mut taken = HashSet::new();
        let mut with_details = HashSet::new();

        for input in self.found.inputs.iter_mut().flatten() {
            let Input::File(path, sidecars) = input else { continue };
            let root = roots.iter().find(|root| path.starts_with(root)).unwrap_or(path);
            let details = Vec::from_iter(DetailFiles::of(path).into_paths());

            *sidecars = finder.find(path);
            taken.extend(sidecars.iter().map(|sidecar| sidecar.path.clone()));
            sidecars.retain(|sidecar| !self.options.excludes(root, &sidecar.path));

            for file in sidecars.iter().map(|sidecar| &sidecar.path).chain(&details) {
                self.inventory.link(file, path);
            }
            with_details.extend(details);
        }

        for video in &self.unselected {
            taken.extend(finder.find(video).into_iter().map(|sidecar| sidecar.path));
        }
        self.found.warnings.extend(finder.into_warnings());

        (self.found.kept, self.found.skipped) = self.inventory.sort(self.options);
        self.found.skipped.remove(&with_details);

        let unused = self.subtitles.iter().filter(|path| !taken.contains(*path));
        self.found.warnings.extend(unused.map(|path| unused_subtitles_warning(path)));
        self.found
    }

    fn add(&mut self, path: PathBuf) {
        self.inventory.add_video(&path);
        self.found.inputs.push(Ok(Input::File(path, Vec::new())));
    }

    fn warn(&mut self, text: &str) {
        self.found.warnings.push(sanitize(text));
    }

    /// Adds a folder that was named without `-r`. It has to be a disc.
    fn add_disc(&mut self, folder: &Path) {
        let has_clips = |below: &&str| !bluray::clips(&folder.join(below)).is_empty();

        if !matches!(Dvd::open(folder), Ok(None)) {
            self.add_listed(folder, folder, Scope::Disc, &mut Visited::default());
        } else if let Some(stream) = ["STREAM", "BDMV/STREAM"].into_iter().find(has_clips) {
            self.add_folders(folder, folder.join(stream).parent().unwrap_or(folder), Scope::Disc);
        } else {
            let shown = folder.display().to_string();
            let failure = Failure::new(ErrorCode::Invalid, format!("{shown} is a directory")).hint(
                format!("upload the files in it: `vsctl upload -r {}`", shell_quote_path(folder)),
            );
            self.found.inputs.push(Err((shown, failure)));
        }
    }

    /// Adds the titles of a DVD, or a failure if it cannot be read. Returns false if it has added
    /// nothing: the path is no DVD, or that is not selected.
    fn add_dvd(&mut self, path: &Path, is_selected: impl Fn(&Path) -> bool) -> bool {
        let is_wanted = |dvd: &Dvd| dvd.title.iter().all(|part| is_selected(&part.path));

        let others = match Dvd::open(path) {
            Ok(Some(main)) if is_wanted(&main) => {
                self.add_title(path, &main, path);
                main.other_titles(path)
            }
            Ok(_) => return false,
            Err(failure) => {
                self.found.inputs.push(Err((path.display().to_string(), failure)));
                return true;
            }
        };

        for title in others {
            match Dvd::open(&title) {
                Ok(Some(dvd)) if is_wanted(&dvd) => self.add_title(&title, &dvd, path),
                Ok(_) => {}
                Err(failure) => self.found.inputs.push(Err((title.display().to_string(), failure))),
            }
        }
        true
    }

    fn add_title(&mut self, title: &Path, dvd: &Dvd, disc: &Path) {
        self.add(title.to_owned());
        self.inventory.add_title(title, dvd, disc);

        let shown = title.display();
        if let Some(part) = dvd.missing_part() {
            self.warn(&format!("{shown} is missing {part}"));
        }
        if dvd.is_cut_off() {
            self.warn(&format!(
                "{shown} is truncated: its video files are shorter than their index says"
            ));
        }
    }

    /// Adds the files of a folder and its subfolders. Each folder is read once, however many links lead to it.
    fn add_folders(&mut self, root: &Path, first: &Path, scope: Scope) {
        let mut visited = Visited::default();
        let mut folders = vec![first.to_owned()];
        let mut links = VecDeque::new();

        // Links come last, so that a folder that has a place of its own is found there.
        while let Some(folder) = folders.pop().or_else(|| links.pop_front()) {
            let is_below = folder != root;
            let is_left_out = is_hidden(&folder) && !self.options.all_files;
            if is_below && (is_left_out || is_litter_folder(&folder, root)) {
                self.add_hidden(root, folder);
                continue;
            }
            if let Some(why) = reason_to_skip(&folder, is_below.then_some(root), &mut visited) {
                self.warn(&format!("skipped {}: {why}", folder.display()));
                continue;
            }

            let mut entries = self.add_listed(root, &folder, scope, &mut visited);

            // A clip stays in the first folder that has it, which should be its year and not an album.
            entries.folders.sort_by_key(|folder| !is_year_folder(folder));
            // Reversed, so that the stack yields them in the order of their names.
            folders.extend(entries.folders.into_iter().rev());
            links.extend(entries.other_links);
        }
    }

    /// Adds the files that are directly in a folder, and returns all its entries.
    fn add_listed(
        &mut self,
        root: &Path,
        folder: &Path,
        scope: Scope,
        visited: &mut Visited,
    ) -> Entries {
        let entries = entries(folder);
        if let Some(error) = &entries.error {
            self.found.inputs.push(Err((folder.display().to_string(), unlistable(folder, error))));
        }
        let is_complete = entries.error.is_none();

        let options = self.options;
        let is_selected = |file: &Path| scope == Scope::Disc || options.selects(root, file);
        if is_complete && entries.is_empty() && folder != root && !options.excludes(root, folder) {
            self.inventory.add_empty_folder(folder, is_selected(folder));
        }

        let is_dvd = is_complete && self.add_dvd(folder, is_selected);
        let mut clips = bluray::clips(folder);
        clips.retain(|clip| is_selected(clip) && !is_empty(clip));
        clips.iter().for_each(|clip| self.add(clip.clone()));

        for file in entries.files.iter().filter(|file| !clips.contains(file)) {
            let is_on_dvd = is_dvd && dvd::is_disc_file(file);

            if !is_selected(file) && !is_on_dvd && is_media_extension(&lowercase_extension(file)) {
                self.inventory.add_other_video(file);
                self.unselected.push(file.clone());
            } else if options.excludes(root, file) {
                continue;
            } else if is_on_dvd {
                self.inventory.add_disc_file(file, folder);
            } else if is_selected(file) && scope == Scope::Everything {
                self.add_found(file, visited);
            } else {
                self.inventory.add_file(file, Selection::OnlyAsCompanion);
            }
        }

        entries
    }

    /// Counts the files of a hidden folder. A system's folder has no video of the user's, so its top level is enough.
    fn add_hidden(&mut self, root: &Path, top: PathBuf) {
        let mut folders = vec![top];

        while let Some(folder) = folders.pop() {
            let entries = entries(&folder);
            for file in entries.files.into_iter().filter(|file| self.options.selects(root, file)) {
                self.inventory.skip(file, SkippedKind::Hidden);
            }
            if is_litter_folder(&folder, root) {
                self.inventory.mark_as_litter(folder);
            } else {
                folders.extend(entries.folders);
            }
        }
    }

    /// Adds a file of a folder as a video, or as one of the other files.
    fn add_found(&mut self, file: &Path, visited: &mut Visited) {
        if self.is_video(file) {
            // With all files, a link to a video is one more name of that.
            let why =
                if self.options.all_files { None } else { reason_to_skip(file, None, visited) };
            match why {
                Some(why) => self.warn(&format!("skipped {}: {why}", file.display())),
                None if self.add_dvd(file, |_| true) => {}
                None => self.add(file.to_owned()),
            }
            return;
        }

        let is_bitmap = BITMAP_SUBTITLE_EXTENSIONS.contains(&lowercase_extension(file).as_str());
        if (is_bitmap || is_text_subtitles(file)) && !is_hidden(file) {
            self.subtitles.push(file.to_owned());
        }
        self.inventory.add_file(file, Selection::Selected);
    }

    fn is_video(&mut self, file: &Path) -> bool {
        let is_ruled_out = match SkippedKind::of(file) {
            SkippedKind::Hidden => !self.options.all_files || is_litter_name(file),
            kind => kind.rules_out_video(),
        };
        if is_ruled_out || (self.options.all_files && is_empty(file)) {
            return false;
        }

        // Folders also have images of discs with data, which is no reason to fail.
        if let Some(failure) = dvd::other_disc(file) {
            let hint = failure.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
            self.warn(&format!("{failure}{hint}"));
            return false;
        }

        !matches!(Dvd::open(file), Ok(None))
            || is_media(file)
            || ExportedVideo::pack_at(file).is_some()
    }
}

/// What a walk takes for videos.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scope {
    /// Only the recordings of a disc.
    Disc,
    Everything,
}

fn is_empty(file: &Path) -> bool {
    file.metadata().is_ok_and(|file| file.len() == 0)
}

fn unused_subtitles_warning(path: &Path) -> String {
    let shown = path.display();

    sanitize(&if is_text_subtitles(path) {
        format!(
            "{shown} does not match any video; to add it to one: vsctl track add ID {}",
            shell_quote_path(path)
        )
    } else {
        format!("{shown} will not play: only text subtitles are supported")
    })
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::scan::selection::FilePattern;

    fn pattern(text: &str) -> FilePattern {
        FilePattern::parse(text).unwrap()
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
    fn a_bluray_gives_its_largest_clip_first() {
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
        assert_eq!(names, ["00000.MTS", "00001.MTS", "00800.m2ts", "00000.m2ts"]);
        assert!(found.warnings.is_empty() && found.skipped.is_empty());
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
    fn a_video_in_a_misplaced_trash_can_fails_the_upload_or_is_uploaded() {
        let card = tempfile::tempdir().unwrap();
        let paths = [card.path().to_owned()];
        for folder in [".Trashes/501", "DCIM/.Trashes/501"] {
            fs::create_dir_all(card.path().join(folder)).unwrap();
            fs::write(card.path().join(folder).join("a.mp4"), b"FLV\x01\x05").unwrap();
        }
        let misplaced = card.path().join("DCIM/.Trashes/501/a.mp4");

        let mut options = FolderOptions { recursive: true, ..FolderOptions::default() };
        let skipped = find_inputs(&paths, None, &options).unwrap().skipped;
        assert_eq!(skipped.check_no_video().unwrap_err().why, [misplaced.display().to_string()]);

        options.all_files = true;
        let found = find_inputs(&paths, None, &options).unwrap();
        assert_eq!(found.inputs, [Ok(Input::File(misplaced, Vec::new()))]);
        assert_eq!(found.skipped.check_no_video(), Ok(()));
    }
}
