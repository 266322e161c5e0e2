//! Decides by their paths which videos the other files of an upload belong to.
//!
//! A companion is named after its video, or belongs to the structure of its card or disc. Files with the same videos
//! form a group, which is stored as one pack.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    path::Path,
};

use vs_core::text::fold;

use super::{
    cards,
    kinds::{
        SkippedKind, has_companion_extension, is_hidden, is_media_extension, lowercase_extension,
    },
    litter::is_litter_name,
};
use crate::kept::PACK_VIDEOS_MAX;

/// Finds the videos that a file belongs to. Each video is known by its position.
#[derive(Debug, Default)]
pub struct Owners<'a> {
    /// By folder and folded stem.
    beside: HashMap<(&'a Path, String), Vec<usize>>,
    /// By card and folded stem.
    on_card: HashMap<(&'a Path, String), Vec<usize>>,
    of_card: HashMap<&'a Path, Vec<usize>>,
}

/// Files that belong to the same videos, each by its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileGroup {
    /// Empty for the files of a folder.
    pub videos: Vec<usize>,
    pub has_previews: bool,
    pub files: Vec<usize>,
}

/// Collects files into groups.
#[derive(Debug, Default)]
pub struct Grouping(BTreeMap<(Vec<usize>, bool), Vec<usize>>);

impl<'a> Owners<'a> {
    pub fn new(videos: impl IntoIterator<Item = (usize, &'a Path)>) -> Self {
        let mut owners = Self::default();
        for (at, video) in videos {
            let stem = folded_stem(video);
            owners.beside.entry((folder_of(video), stem.clone())).or_default().push(at);

            if let Some(card) = cards::card_of(video) {
                owners.on_card.entry((card, stem)).or_default().push(at);
                owners.of_card.entry(card).or_default().push(at);
            }
        }
        owners
    }

    /// Returns the positions of those videos that are the proxy of another.
    #[must_use]
    pub fn proxies_among(videos: &[(usize, &'a Path)]) -> BTreeSet<usize> {
        let (candidates, others): (Vec<_>, Vec<_>) =
            videos.iter().copied().partition(|(_, video)| cards::is_in_proxy_folder(video));

        let owners = Self::new(others);
        let proxies =
            candidates.into_iter().filter(|(_, video)| !owners.named_by(video).is_empty());
        proxies.map(|(at, _)| at).collect()
    }

    /// Returns the videos that a file is a companion of. Most files have one, or none.
    #[must_use]
    pub fn of(&self, file: &'a Path) -> &[usize] {
        let is_unfinished = SkippedKind::of(file) == SkippedKind::Unfinished;
        if is_hidden(file) || is_litter_name(file) || is_unfinished {
            return &[];
        }

        match (self.named_by(file), self.card_with(file)) {
            ([], Some(card)) => &self.of_card[card],
            (named, _) => named,
        }
    }

    /// Returns the videos that a file is named after.
    #[must_use]
    pub fn named_by(&self, file: &'a Path) -> &[usize] {
        let folder = folder_of(file);
        let stem = folded_stem(file);
        let mut stems = shortened_stems(&stem);
        stems.extend(cards::clip_stems(&stem));

        let above = cards::is_proxy_folder(folder).then(|| folder_of(folder));
        let card = if cards::may_describe_clip(file) { self.card_with(file) } else { None };
        let places = [(&self.beside, Some(folder)), (&self.beside, above), (&self.on_card, card)];

        for (index, place) in places {
            let find = |stem: &String| index.get(&(place?, stem.clone()));
            if let Some(videos) = stems.iter().find_map(find) {
                return videos;
            }
        }
        &[]
    }

    /// Whether a file is of a kind that goes along with its video although `--all-files` was not given. A document is not, even
    /// if it is named after the video, as `Anna-passport.pdf` is after `Anna.mp4`.
    #[must_use]
    pub fn is_known_companion(&self, file: &'a Path) -> bool {
        has_companion_extension(file)
            || (cards::is_in_proxy_folder(file) && is_media_extension(&lowercase_extension(file)))
            || self.card_with(file).is_some()
            || self.is_xml_of_clip(file)
    }

    /// Any program may write XML, so only the names that cameras and editors give it count: `take.xml`, or `C0001M01.XML`.
    fn is_xml_of_clip(&self, file: &'a Path) -> bool {
        let stem = folded_stem(file);
        lowercase_extension(file) == "xml"
            && (!cards::clip_stems(&stem).is_empty()
                || self.beside.contains_key(&(folder_of(file), stem)))
    }

    /// Returns the card whose structure a file belongs to, if that has videos.
    fn card_with(&self, file: &'a Path) -> Option<&'a Path> {
        file.ancestors().find(|card| {
            self.of_card.contains_key(card)
                && file.strip_prefix(card).is_ok_and(cards::is_structure)
        })
    }
}

impl Grouping {
    /// Adds a file to the group of these videos, which must be sorted. With none, it is a file of its folder.
    pub fn add(&mut self, file: usize, path: &Path, videos: &[usize]) {
        if videos.is_empty() {
            self.0.entry((Vec::new(), false)).or_default().push(file);
        }
        for some in videos.chunks(PACK_VIDEOS_MAX) {
            self.0.entry((some.to_vec(), cards::is_preview(path))).or_default().push(file);
        }
    }

    #[must_use]
    pub fn into_groups(self) -> Vec<FileGroup> {
        let groups = self.0.into_iter();
        groups
            .map(|((videos, has_previews), files)| FileGroup { videos, has_previews, files })
            .collect()
    }
}

/// Whether a file that a video takes its details from is kept only if all files are asked for. yt-dlp writes its cookies into
/// this one.
#[must_use]
pub fn may_hold_secrets(file: &Path) -> bool {
    file.to_string_lossy().to_ascii_lowercase().ends_with(".info.json")
}

/// Lists a stem, and then what it is without each of its endings, such as `.en` or `-poster`.
///
/// A number after a hyphen or an underscore is no ending, since `IMG_0412.JPG` is not named after `IMG.MOV`.
fn shortened_stems(stem: &str) -> Vec<String> {
    let mut stems = vec![stem.to_owned()];
    for (at, separator) in stem.rmatch_indices(['.', '-', '_']) {
        if separator == "." || stem[at + 1..].starts_with(char::is_alphabetic) {
            stems.push(stem[..at].to_owned());
        }
    }
    stems
}

fn folded_stem(path: &Path) -> String {
    fold(&path.file_stem().unwrap_or_default().to_string_lossy())
}

fn folder_of(path: &Path) -> &Path {
    path.parent().unwrap_or(Path::new(""))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbered<'a>(paths: &[&'a str]) -> Vec<(usize, &'a Path)> {
        paths.iter().map(|path| Path::new(*path)).enumerate().collect()
    }

    #[track_caller]
    fn assert_owners(videos: &[&str], files: &[(&str, &[usize])]) {
        let owners = Owners::new(numbered(videos));
        for (file, expected) in files {
            assert_eq!(owners.of(Path::new(file)), *expected, "{file}");
        }
    }

    #[test]
    fn a_file_belongs_to_the_video_with_the_longest_name() {
        assert_owners(
            &["a/Heat.mkv", "a/Heat-trailer.mp4", "a/IMG.MOV"],
            &[
                ("a/heat.en.forced.ass", &[0]),
                ("a/Heat.mkv.prproj", &[0]),
                ("a/Heat-poster.jpg", &[0]),
                ("a/Heat-trailer.srt", &[1]),
                ("a/Heat 2.srt", &[]),
                ("a/Heat.mkv.part", &[]),
                ("a/IMG_0412.JPG", &[]),
                ("b/Heat.srt", &[]),
            ],
        );
    }

    #[test]
    fn only_known_kinds_of_files_are_companions_by_default() {
        let owners = Owners::new(numbered(&["a/Anna.mp4", "c/PRIVATE/M4ROOT/CLIP/C0001.MP4"]));
        let known = "a/Anna.en.srt a/Anna.JPG a/Anna.wav a/Anna.nfo a/Anna.xml a/Anna.prproj a/Proxy/Anna.mov \
                     c/PRIVATE/M4ROOT/STATUS.BIN";
        let private = "a/Anna-passport.pdf a/Anna_notes.docx a/Anna.kdbx a/Anna.img a/Anna-taxes.xml a/Anna.info.json a/Anna";

        for file in known.split(' ') {
            assert!(owners.is_known_companion(Path::new(file)), "{file}");
        }
        for file in private.split(' ') {
            assert!(!owners.is_known_companion(Path::new(file)), "{file}");
        }
    }

    #[test]
    fn the_structure_of_a_card_belongs_to_all_its_clips() {
        assert_owners(
            &["c/PRIVATE/M4ROOT/CLIP/C0001.MP4", "c/PRIVATE/M4ROOT/CLIP/C0002.MP4"],
            &[
                ("c/PRIVATE/M4ROOT/CLIP/C0001M01.XML", &[0]),
                ("c/PRIVATE/M4ROOT/THMBNL/C0002T01.JPG", &[1]),
                ("c/PRIVATE/M4ROOT/MEDIAPRO.XML", &[0, 1]),
                ("c/PRIVATE/SONY/SONYCARD.IND", &[0, 1]),
                ("c/AVF_INFO/AVIN0001.BNP", &[0, 1]),
                ("c/PRIVATE/M4ROOT/.DS_Store", &[]),
                ("c/DCIM/100MSDCF/DSC00001.JPG", &[]),
                ("c/Private/diary.txt", &[]),
                ("c/Misc/taxes.pdf", &[]),
            ],
        );
    }

    #[test]
    fn other_cameras_name_their_files_in_their_own_ways() {
        assert_owners(
            &[
                "g/DCIM/100GOPRO/GX010007.MP4",
                "d/DCIM/100MEDIA/DJI_0001.MP4",
                "d/DCIM/100MEDIA/DJI_0002.MP4",
            ],
            &[("g/DCIM/100GOPRO/GL010007.LRV", &[0]), ("d/MISC/THM/100/DJI_0002.THM", &[2])],
        );
        assert_owners(
            &["PRIVATE/AVCHD/BDMV/STREAM/00000.MTS", "PRIVATE/AVCHD/BDMV/STREAM/00001.MTS"],
            &[
                ("PRIVATE/AVCHD/BDMV/CLIPINF/00001.CPI", &[1]),
                ("PRIVATE/AVCHD/BDMV/PLAYLIST/00000.MPL", &[0, 1]),
            ],
        );
    }

    #[test]
    fn a_proxy_without_its_clip_is_a_video() {
        let videos = numbered(&[
            "M4ROOT/CLIP/C0001.MP4",
            "M4ROOT/SUB/C0001S03.MP4",
            "M4ROOT/SUB/C0002S03.MP4",
            "Edit/take.mov",
            "Edit/Proxy/take_Proxy.mov",
        ]);
        assert_eq!(Owners::proxies_among(&videos), [1, 4].into());
    }
}
