//! Finds and reads the subtitles and the poster that lie beside a video.

use std::{
    collections::{BTreeMap, HashMap},
    fs::{self, File},
    io::Read,
    path::{Path, PathBuf},
};

use isolang::Language;
use vs_core::{
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX},
    media::picture::poster_codec,
    text::fold,
};
use vs_wire::v1;

use super::{
    content::{is_media_extension, lowercase_extension},
    subtitles::to_webvtt,
};

const SUBTITLE_EXTENSIONS: [&str; 4] = ["srt", "vtt", "ass", "ssa"];
const POSTER_EXTENSIONS: [&str; 4] = ["jpg", "jpeg", "png", "webp"];
/// `poster.jpg` belongs to a film with its trailer or its parts, but not to a whole collection.
const FOLDER_POSTER_VIDEOS_MAX: usize = 3;
/// The bibliographic codes of ISO 639-2, and common languages without a code of two letters.
const OTHER_CODES: &str =
    "alb arm baq bur chi cze dut fil fre geo ger gre ice mac mao may per rum slo tib wel yue";
/// Words beside the language in the name of a subtitle file.
const SUBTITLE_FLAGS: [&str; 6] = ["forced", "sdh", "cc", "default", "full", "foreign"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SidecarFile {
    pub(crate) path: PathBuf,
    language: String,
}

/// The files of each folder by their folded names, so that a folder is listed once.
#[derive(Debug, Default)]
pub(super) struct SidecarFinder(HashMap<PathBuf, BTreeMap<String, PathBuf>>);

impl SidecarFinder {
    /// Subtitles by name, then the poster.
    pub(super) fn find(&mut self, video: &Path) -> Vec<SidecarFile> {
        let folder = video
            .parent()
            .filter(|folder| !folder.as_os_str().is_empty())
            .unwrap_or(Path::new("."));
        let files = self.0.entry(folder.to_owned()).or_insert_with(|| {
            let entries = fs::read_dir(folder).into_iter().flatten().flatten();
            entries
                .map(|entry| {
                    (
                        fold(&entry.file_name().to_string_lossy()),
                        video.with_file_name(entry.file_name()),
                    )
                })
                .collect()
        });
        let stem = if video.ends_with("VIDEO_TS") { folder.file_name() } else { video.file_stem() };
        let stem = fold(&stem.unwrap_or_default().to_string_lossy());
        let prefix = format!("{stem}.");
        let named_alike = files
            .range(prefix.clone()..)
            .map_while(|(name, path)| Some((name.strip_prefix(&prefix)?, path)));
        let mut subtitles: Vec<_> = named_alike
            .filter_map(|(ending, path)| Some((ending.len(), path, subtitle_language(ending)?)))
            .collect();
        // `en` before `en.forced`, since players take the first of a language
        subtitles.sort();
        let names = [&format!("{stem}-poster"), &stem, "poster", "folder", "cover"];
        let mut videos =
            files.values().filter(|path| is_media_extension(&lowercase_extension(path)));
        let names =
            if videos.nth(FOLDER_POSTER_VIDEOS_MAX).is_some() { &names[..2] } else { &names };
        let mut names = names
            .iter()
            .flat_map(|name| POSTER_EXTENSIONS.map(|extension| format!("{name}.{extension}")));
        let poster = names.find_map(|name| Some((0, files.get(&name)?, String::new())));
        let found = subtitles
            .into_iter()
            .chain(poster)
            .filter(|(_, path, _)| path.is_file() && *path != video);
        found.map(|(_, path, language)| SidecarFile { path: path.clone(), language }).collect()
    }
}

/// `eng` for `en.forced.srt`, and nothing for `srt`. `None` if the file is something else, or belongs to a longer name.
fn subtitle_language(ending: &str) -> Option<String> {
    let mut words: Vec<_> =
        ending.split('.').filter(|word| !SUBTITLE_FLAGS.contains(word)).collect();
    words.pop().filter(|extension| SUBTITLE_EXTENSIONS.contains(extension))?;
    let word = match words[..] {
        [] => return Some(String::new()),
        // behind a language, `hi` stands for hearing impaired
        [word] | [word, "hi"] => word,
        [word, number] if number.parse::<u8>().is_ok() => word,
        _ => return None,
    };
    let word = word.split(['-', '_']).next()?;
    if OTHER_CODES.split(' ').any(|code| code == word) {
        return Some(word.to_owned());
    }
    let has_name = |language: &Language| {
        language.to_639_1().is_some()
            && (language.to_639_3() == word
                || language.to_name().trim_start_matches("Modern ").eq_ignore_ascii_case(word))
    };
    Language::from_639_1(word)
        .or_else(|| isolang::languages().find(has_name))
        .map(|language| language.to_639_3().to_owned())
}

/// One file as it is sent. Without a language, the end of its name tells it.
pub(crate) fn read_sidecar(path: &Path, language: Option<&str>) -> Result<v1::Sidecar, String> {
    let name = fold(&path.file_name().unwrap_or_default().to_string_lossy());
    let language = match language {
        Some(given) => subtitle_language(&format!("{}.vtt", fold(given)))
            .ok_or_else(|| format!("`{given}` is no language"))?,
        None => name
            .match_indices('.')
            .find_map(|(at, _)| subtitle_language(&name[at + 1..]))
            .unwrap_or_default(),
    };
    read_sidecars(&[SidecarFile { path: path.to_owned(), language }]).remove(0)
}

/// Each file as it is sent, or why it is not.
pub(super) fn read_sidecars(files: &[SidecarFile]) -> Vec<Result<v1::Sidecar, String>> {
    let mut bytes_left = SIDECAR_BYTES_MAX;
    let read = |(nth, file): (usize, &SidecarFile)| {
        let too_much = || {
            format!("a video takes {SIDECARS_MAX} such files and {} MiB", SIDECAR_BYTES_MAX >> 20)
        };
        let mut data = Vec::new();
        let read = File::open(&file.path)
            .and_then(|file| file.take(SIDECAR_BYTES_MAX as u64 + 1).read_to_end(&mut data));
        if read.map_err(|error| error.to_string())? > SIDECAR_BYTES_MAX || nth >= SIDECARS_MAX {
            return Err(too_much());
        }
        if SUBTITLE_EXTENSIONS.contains(&lowercase_extension(&file.path).as_str()) {
            data = to_webvtt(&data).ok_or("it has no subtitles")?.into();
        } else {
            poster_codec(&data).ok_or("it is no JPEG, PNG or WebP")?;
        }
        bytes_left = bytes_left.checked_sub(data.len()).ok_or_else(too_much)?;
        Ok(v1::Sidecar { data, language: file.language.clone() })
    };
    files.iter().enumerate().map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_video_gets_only_the_files_with_its_name() {
        let dir = tempfile::tempdir().unwrap();
        let own = [
            ("Alien.srt", ""),
            ("alien.EN.SRT", "eng"),
            ("Alien.ger.ass", "ger"),
            ("Alien.Greek.srt", "ell"),
            ("Alien.pt-BR.vtt", "por"),
            ("Alien.French.srt", "fra"),
            ("Alien.en.forced.srt", "eng"),
            ("Alien-poster.png", ""),
        ];
        let others = [
            "Alien.3.en.srt",
            "Alien.Two.srt",
            "Alien.Covenant.srt",
            "Aliens.en.srt",
            "Alien.nfo",
            "poster.jpg",
        ];
        own.iter()
            .map(|(name, _)| name)
            .chain(&others)
            .for_each(|name| fs::write(dir.path().join(name), "").unwrap());
        let expected = own.map(|(name, language)| SidecarFile {
            path: dir.path().join(name),
            language: language.to_owned(),
        });
        assert_eq!(SidecarFinder::default().find(&dir.path().join("Alien.mp4")), expected);
    }
}
