//! The folders and names that cameras and discs use. Cards are often mounted in lower case, so case is ignored.

use std::path::Path;

use super::kinds::{is_picture, lowercase_extension};

/// The most clips and photos of a card that are compared with the cards in its folder.
pub const CARD_FILES_MAX: usize = 20_000;

/// Videos lie below one of these on a card or a disc.
const VIDEO_FOLDERS: &str = "avchd bdmv bpav dcim m4root mp_root video_ts xdroot";
/// The other folders whose files all belong to the card or the disc.
const STRUCTURE_FOLDERS: &str = "audio_ts avf_info canonmsc certificate";
/// The folders in `PRIVATE` beside those with videos.
const MAKERS_FOLDERS: &str = "database meigroup pana_grp sony";
/// What GoPro and DJI leave at the top and in `DCIM`.
const STRUCTURE_FILES: &str =
    "get_started_with_gopro.url leinfo.sav mdb11.db mdb_h11.bk mdb_v11.bk";
/// These are numbered like clips, but describe the whole disc.
const DISC_EXTENSIONS: &str = "bdjo jar mpl mpls";
const THUMBNAIL_EXTENSIONS: &str = "lrf lrv scr thm";

/// Returns the top of the card or the disc that a video is on.
#[must_use]
pub fn card_of(video: &Path) -> Option<&Path> {
    let mut folder = video.ancestors().find(|folder| has_name(folder, VIDEO_FOLDERS))?;
    while let Some(parent) = folder.parent().filter(|parent| has_name(parent, "avchd private")) {
        folder = parent;
    }
    folder.parent()
}

/// Whether a file is a photo that a camera has taken. Like a clip, and unlike an index file, it is written only once.
#[must_use]
pub fn is_photo_on_card(file: &Path) -> bool {
    let is_in_dcim = file.ancestors().nth(2).is_some_and(|folder| has_name(folder, "dcim"));
    is_in_dcim && is_picture(file) && !is_preview(file)
}

/// Whether a file belongs to the structure of a card. `path` is below the card's top.
pub(super) fn is_structure(path: &Path) -> bool {
    let mut names = path.iter().map(Path::new);
    let Some(first) = names.next() else { return false };
    let second = names.next().unwrap_or(Path::new(""));

    if has_name(first, "dcim") {
        has_name(second, STRUCTURE_FOLDERS) || has_name(second, STRUCTURE_FILES)
    } else if has_name(first, "private") {
        has_name(second, VIDEO_FOLDERS) || has_name(second, MAKERS_FOLDERS)
    } else {
        // People have folders called `Misc` too.
        first == "MISC"
            || [VIDEO_FOLDERS, STRUCTURE_FOLDERS, STRUCTURE_FILES]
                .iter()
                .any(|list| has_name(first, list))
    }
}

/// Whether a file of a card's structure may be named after a clip.
pub(super) fn may_describe_clip(file: &Path) -> bool {
    !is_among(&lowercase_extension(file), DISC_EXTENSIONS)
}

/// Returns the stems that the clip of a camera's file may have, if they differ from its own. `stem` is in lower case.
pub(super) fn clip_stems(stem: &str) -> Vec<String> {
    // Sony appends M01 for the XML, T01 for the thumbnail, S03 for the proxy and R01 for real-time data.
    if let [clip @ .., b'm' | b'r' | b's' | b't', b'0'..=b'9', b'0'..=b'9'] = stem.as_bytes()
        && clip.last().is_some_and(|last| last.is_ascii_digit())
    {
        return vec![stem[..clip.len()].to_owned()];
    }

    // GoPro's proxy of GX010123 or GH010123 is GL010123.
    match stem.strip_prefix("gl") {
        Some(number) if number.len() == 6 => {
            ["gx", "gh", "gs"].map(|it| format!("{it}{number}")).into()
        }
        _ => Vec::new(),
    }
}

/// Whether cameras and editors put proxies into this folder. They are named after the videos of the folder above.
pub(super) fn is_proxy_folder(folder: &Path) -> bool {
    has_name(folder, "proxy proxies")
}

/// Whether a file lies where proxies do, so that it is no video of its own if its clip is there too.
pub(super) fn is_in_proxy_folder(file: &Path) -> bool {
    let Some(folder) = file.parent() else { return false };
    let is_of_sony = folder.parent().is_some_and(|above| has_name(above, "m4root xdroot"));
    is_proxy_folder(folder) || (is_of_sony && has_name(folder, "sub"))
}

/// Whether a companion is a proxy or a thumbnail.
pub(super) fn is_preview(file: &Path) -> bool {
    let stem = file.file_stem().unwrap_or_default().to_string_lossy().to_ascii_lowercase();
    is_in_proxy_folder(file)
        || file.parent().is_some_and(|folder| has_name(folder, "thmbnl"))
        || is_among(&lowercase_extension(file), THUMBNAIL_EXTENSIONS)
        || stem.ends_with("-thumb")
}

fn has_name(path: &Path, names: &str) -> bool {
    is_among(&path.file_name().unwrap_or_default().to_string_lossy(), names)
}

fn is_among(word: &str, list: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(word))
}
