//! Names of downloaded files and their folders. Titles, tags and file names are written by other
//! people, so they are not trusted.

use std::path::{Path, PathBuf};

use vs_core::{
    manifest::{ORIGINAL_TRACK, POSTER_TRACK, Track},
    text::sanitize,
};
use vs_wire::v1;

use crate::commands::upload::sidecars::name::{UNKNOWN_LANGUAGE, ending_for};

/// Longest name of a downloaded file in bytes, without its extension and `.part`.
const NAME_BYTES_MAX: usize = 200;
const EXTENSION_BYTES_MAX: usize = 8;

/// A name for one file or folder that is not hidden, is no flag, and has no control characters. May
/// be empty.
fn safe_name(text: &str) -> String {
    let is_unsafe =
        |c: char| c == '/' || sanitize(c.encode_utf8(&mut [0; 4])).len() != c.len_utf8();
    let name = text.trim_start_matches(['.', '-', ' ']).replace(is_unsafe, "_");
    name[..name.floor_char_boundary(NAME_BYTES_MAX)].trim_end().to_owned()
}

/// A safe name that also has none of the characters that the file systems of USB disks refuse.
fn portable_name(text: &str) -> String {
    safe_name(&text.replace(": ", " - ").replace(['\\', ':', '*', '?', '"', '<', '>', '|'], "_"))
}

/// The uploaded name without folders and extension, and the ending of a file with this track.
fn split_name<'a>(uploaded_as: &'a str, track: &Track) -> (&'a str, String) {
    let name = uploaded_as
        .rsplit(['/', '\\'])
        .next()
        .unwrap_or_default()
        .trim_start_matches(['.', '-', ' ']);
    let split =
        name.rsplit_once('.').filter(|(_, extension)| extension.len() <= EXTENSION_BYTES_MAX);
    let ending = match (track.name.as_str(), split) {
        (ORIGINAL_TRACK, Some((_, extension))) => format!(".{}", safe_name(extension)),
        (ORIGINAL_TRACK, None) => String::new(),
        (POSTER_TRACK, _) => format!("-poster.{}", safe_name(&track.codec.replace("mjpeg", "jpg"))),
        (name, _) if track.init.is_empty() => format!(".{name}.vtt"),
        (name, _) => format!(".{name}.mp4"),
    };
    (split.map_or(name, |(stem, _)| stem), ending)
}

fn or_id(name: String, id: &str) -> String {
    if name.is_empty() { id.to_owned() } else { name }
}

/// The name that the file was uploaded with.
pub(super) fn file_name(uploaded_as: &str, id: &str, track: &Track) -> String {
    let (stem, ending) = split_name(uploaded_as, track);
    or_id(safe_name(stem), id) + &ending
}

/// `Heat.mkv`, `Heat (2).mkv`, … without end, in the folder that the video's tag names.
pub(crate) fn paths_by_title(
    root: &Path,
    folder_tag: &str,
    video: &v1::Video,
    track: &Track,
) -> impl Iterator<Item = PathBuf> + use<> {
    let folders =
        video.tags.iter().filter(|tag| tag.key == folder_tag).flat_map(|tag| tag.value.split('/'));
    let folder = root.join(folders.map(portable_name).collect::<PathBuf>());
    let stem = or_id(portable_name(&video.title), &video.id);
    let (_, ending) = split_name(&video.file_name, track);
    (1_u64..).map(move |nth| {
        folder.join(if nth == 1 {
            format!("{stem}{ending}")
        } else {
            format!("{stem} ({nth}){ending}")
        })
    })
}

/// `Heat.en.forced.vtt`, `Heat.en.forced.2.vtt`, … or `Heat-poster.jpg`, … beside `Heat.mkv`.
pub(crate) fn paths_beside(
    video_file: &Path,
    track: &Track,
) -> impl Iterator<Item = PathBuf> + use<> {
    let stem = video_file.with_extension("").into_os_string();
    let (words, extension) = if track.name == POSTER_TRACK {
        ("-poster".to_owned(), safe_name(&track.codec.replace("mjpeg", "jpg")))
    } else {
        (ending_for(track), "vtt".to_owned())
    };

    let needs_language = track.name != POSTER_TRACK && track.language_tag().is_none();

    (1_u64..).map(move |nth| {
        let number = match nth {
            1 => String::new(),
            _ if needs_language => format!(".{UNKNOWN_LANGUAGE}.{nth}"),
            _ => format!(".{nth}"),
        };
        let mut path = stem.clone();
        path.push(format!("{words}{number}.{extension}"));
        path.into()
    })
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
    fn titles_and_tags_cannot_escape_the_folder() {
        let tags = vec![vs_wire::parse_tag("folder=/a/../..//b")];
        let video = v1::Video {
            title: "../AC/DC: Live?".into(),
            file_name: "x.mkv".into(),
            tags,
            ..Default::default()
        };
        let paths: Vec<_> =
            paths_by_title(Path::new("out"), "folder", &video, &track(ORIGINAL_TRACK, b""))
                .take(2)
                .collect();
        assert_eq!(
            paths,
            ["out/a/b/_AC_DC - Live_.mkv", "out/a/b/_AC_DC - Live_ (2).mkv"].map(PathBuf::from)
        );
    }
}
