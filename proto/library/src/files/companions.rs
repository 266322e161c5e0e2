//! Finds the subtitles and the poster of a video in the listings of folders.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    rc::Rc,
};

use vs_core::{subtitles::file_name::SubtitleName, text::fold};

use super::kinds::{SUBTITLE_FOLDERS, is_media_extension, is_text_subtitles, lowercase_extension};
use crate::{artwork::Artwork, naming::extra::names_preview};

/// The music that media centres play in their menus has this name.
pub const THEME_PREFIX: &str = "theme.";

/// The entries of a folder by their folded names.
pub type Listing = BTreeMap<String, PathBuf>;

pub fn videos(listing: &Listing) -> impl Iterator<Item = (&String, &PathBuf)> {
    listing.iter().filter(|(_, path)| is_media_extension(&lowercase_extension(path)))
}

/// A subtitle file or a picture of a video.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SidecarFile {
    pub path: PathBuf,
    /// Empty for a picture.
    pub name: SubtitleName,
    /// What a picture is, unless it is the poster.
    pub artwork: Option<Artwork>,
}

impl SidecarFile {
    pub fn new(path: &Path, name: SubtitleName) -> Self {
        Self { path: path.to_owned(), name, artwork: None }
    }
}

/// Returns the subtitles beside a video and in a folder such as `Subs`. `stem` is the folded name that they begin with.
pub fn subtitles(
    video: &Path,
    stem: &str,
    mut list: impl FnMut(&Path) -> Rc<Listing>,
) -> Vec<SidecarFile> {
    let beside = list(video.parent().unwrap_or(Path::new("")));
    let mut found = named_after(stem, &beside);
    if found.is_empty() {
        found = transcripts_of_meeting(stem, &beside);
    }

    for folder in SUBTITLE_FOLDERS.iter().filter_map(|name| beside.get(*name)) {
        found.extend(in_subtitle_folder(folder, stem, is_only_video(video, &beside), &mut list));
    }
    found
}

/// The subtitles in `Subs` that are named after the video or lie in a folder that is. All
/// others belong to it too if it is the only video.
fn in_subtitle_folder(
    folder: &Path,
    stem: &str,
    is_only_video: bool,
    list: &mut impl FnMut(&Path) -> Rc<Listing>,
) -> Vec<SidecarFile> {
    let listing = list(folder);
    let mut found = named_after(stem, &listing);

    let mut known: BTreeSet<_> = found.iter().map(|file| file.path.clone()).collect();
    let own_folder = listing.get(stem).map(|own| list(own)).unwrap_or_default();
    let fits = |name: &str| episode_in(name).is_none_or(|its| episode_in(stem) == Some(its));
    let mut shared = Vec::new();
    if is_only_video {
        shared.extend(listing.iter().filter(|(name, _)| fits(name)));
    }
    for (name, path) in own_folder.iter().chain(shared) {
        let is_new = is_text_subtitles(path) && known.insert(path.clone());
        if let Some((words, _)) = name.rsplit_once('.')
            && is_new
            && !name.starts_with('.')
        {
            // The title of the video may have a word that is the code of a language.
            let name = SubtitleName::parse_any(words.strip_prefix(stem).unwrap_or(words));
            found.push(SidecarFile::new(path, name));
        }
    }
    found
}

/// The subtitles whose names are that of the video with a language and flags.
fn named_after(stem: &str, listing: &Listing) -> Vec<SidecarFile> {
    let prefix = format!("{stem}.");
    let alike = listing.range(prefix.clone()..);
    let mut alike: Vec<_> = alike
        .map_while(|(name, path)| Some((name.strip_prefix(&prefix)?, path)))
        .filter(|(_, path)| is_text_subtitles(path))
        .collect();

    // The shorter name comes first, `en` before `en.forced`, because other players take the first
    // track of a language.
    alike.sort_by_key(|(ending, _)| (ending.len(), *ending));
    let read = |(ending, path): (&str, &PathBuf)| {
        let words = ending.rsplit_once('.').map_or("", |(words, _)| words);
        Some(SidecarFile::new(path, SubtitleName::parse_ending(words)?))
    };
    alike.into_iter().filter_map(read).collect()
}

/// Finds Zoom's `NAME.transcript.vtt` for `NAME_1920x1080.mp4`, and Teams' `NAME-en-US.vtt` for `NAME.mp4`.
fn transcripts_of_meeting(stem: &str, listing: &Listing) -> Vec<SidecarFile> {
    const ZOOM: &str = "_recording";
    let meeting = stem.rfind(ZOOM).map_or(stem, |at| &stem[..at + ZOOM.len()]);
    let of_zoom = ["transcript.vtt", "cc.vtt"]
        .into_iter()
        .filter_map(|ending| listing.get(&format!("{meeting}.{ending}")));
    let mut found =
        Vec::from_iter(of_zoom.map(|path| SidecarFile::new(path, SubtitleName::default())));

    let prefix = format!("{stem}-");
    for (name, path) in listing.range(prefix.clone()..) {
        let Some(ending) = name.strip_prefix(&prefix) else { break };
        let locale =
            ending.strip_suffix(".vtt").filter(|locale| locale.split('-').map(str::len).eq([2, 2]));
        found.extend(
            locale.and_then(SubtitleName::parse_ending).map(|name| SidecarFile::new(path, name)),
        );
    }
    found
}

/// Whether the folder has no other video than this one, apart from samples and trailers.
fn is_only_video(video: &Path, listing: &Listing) -> bool {
    // A word that the video's own name has is part of a title, as in `Trailer Park`.
    let own_name = fold(&video.file_name().unwrap_or_default().to_string_lossy());
    let marks_extra = |word: &str| names_preview(word) && words(&own_name).all(|own| own != word);
    let is_extra = |name: &str| {
        name.starts_with('.') || name.starts_with(THEME_PREFIX) || words(name).any(marks_extra)
    };

    videos(listing).all(|(name, _)| *name == own_name || is_extra(name))
}

/// The season and the episode in a folded name with a word such as `s01e02`.
fn episode_in(name: &str) -> Option<(u32, u32)> {
    words(name).find_map(|word| {
        let (season, episode) = word.strip_prefix('s')?.split_once('e')?;
        Some((season.parse().ok()?, episode.parse().ok()?))
    })
}

fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|c: char| !c.is_alphanumeric())
}

const POSTER_EXTENSIONS: [&str; 4] = ["jpg", "jpeg", "png", "webp"];

/// `poster.jpg` belongs to a video with its trailer or its parts, but not to a whole collection.
pub const FOLDER_POSTER_VIDEOS_MAX: usize = 3;

/// The names of a folder's own pictures.
pub const POSTER_NAMES: &[&str] = &["poster", "folder", "cover"];

pub fn first_picture(listing: &Listing, names: &[&str]) -> Option<PathBuf> {
    let mut names = names
        .iter()
        .flat_map(|name| POSTER_EXTENSIONS.map(|extension| format!("{name}.{extension}")));
    names.find_map(|name| listing.get(&name)).cloned()
}

/// Returns the picture that is named after a video, or else that of its folder if the video may have it.
pub fn poster(stem: &str, beside: &Listing, takes_folders_poster: bool) -> Option<PathBuf> {
    let own = first_picture(beside, &[&format!("{stem}-poster"), stem]);
    if own.is_none() && takes_folders_poster { first_picture(beside, POSTER_NAMES) } else { own }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_transcript_of_a_meeting_finds_its_video() {
        let names = [
            "gmt1_recording.transcript.vtt",
            "gmt2_recording.transcript.vtt",
            "soil-en-us.vtt",
            "soil-2-en-us.vtt",
        ];
        let listing = Rc::new(Listing::from(names.map(|name| (name.to_owned(), name.into()))));

        for (stem, transcript) in
            [("gmt1_recording_gallery_1920x1080", names[0]), ("soil", names[2])]
        {
            let found = subtitles(Path::new(stem), stem, |_| listing.clone());
            assert_eq!(
                Vec::from_iter(found.iter().map(|file| file.path.as_path())),
                [Path::new(transcript)]
            );
        }
    }
}
