//! Names of downloaded files and their folders. Titles, tags and file names are written by other
//! people, so they are not trusted.

use std::path::{Path, PathBuf};

use vs_core::manifest::Track;
use vs_library::file_names::{portable_name, safe_name, split_name};
use vs_wire::v1;

fn or_id(name: String, id: &str) -> String {
    if name.is_empty() { id.to_owned() } else { name }
}

/// The name that the file was uploaded with.
pub fn file_name(uploaded_as: &str, id: &str, track: &Track) -> String {
    let (stem, ending) = split_name(uploaded_as, track);
    or_id(safe_name(stem), id) + &ending
}

/// `Heat.mkv`, `Heat (2).mkv`, … without end, in the folder that the video's tag names.
pub fn paths_by_title(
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

#[cfg(test)]
mod tests {
    use vs_core::manifest::TrackKind;

    use vs_core::manifest::ORIGINAL_TRACK;
    use vs_library::file_names::NAME_BYTES_MAX;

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
