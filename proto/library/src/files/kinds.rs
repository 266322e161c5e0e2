//! What the name of a file says that it is.

use std::path::Path;

use vs_core::text::counted;

use super::litter::SystemPlace;

/// Unknown content with one of these extensions is a damaged video, or one that only the server
/// recognises.
const MEDIA_EXTENSIONS: &str = "264 265 3g2 3gp aac ac3 asf avi cine dav divx dv eac3 f4v flac flv h264 h265 hevc ifv \
                                insv lvf m2t m2ts m2v m4a m4b m4v mka mkv mov mp2 mp3 mp4 mpeg mpg mts mxf oga ogg \
                                ogm ogv opus qt r3d rm rmvb sdr2 tod ts vob vro wav webm wma wmv wtv";

/// The extensions among them that stand for audio without video.
const AUDIO_EXTENSIONS: &str = "aac ac3 eac3 flac m4a m4b mka mp2 mp3 oga ogg opus wav wma";

/// What `vsctl export` appends to the name of a video for the file with its details and viewers.
pub const EXPORTED_JSON_ENDING: &str = ".v-stack.json";

/// Whether the extension of a file is one of audio files.
pub fn has_audio_extension(path: &Path) -> bool {
    let extension = lowercase_extension(path);
    AUDIO_EXTENSIONS.split(' ').any(|known| known == extension)
}

/// Empty if the path has no extension.
pub fn lowercase_extension(path: &Path) -> String {
    path.extension().unwrap_or_default().to_string_lossy().to_ascii_lowercase()
}

/// Whether a lower-case extension is one of video or audio files.
pub fn is_media_extension(extension: &str) -> bool {
    MEDIA_EXTENSIONS.split(' ').any(|known| known == extension)
}

/// Whether the name begins with a dot, or is that of a system's folder such as `@eaDir`.
pub fn is_hidden(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    // A title may begin with an ellipsis.
    (name.starts_with('.') && !name.starts_with("...")) || SystemPlace::of(path).is_some()
}

/// What browsers and programs that copy or download call a file until it is whole.
const UNFINISHED_EXTENSIONS: &str =
    "!qb !sync !ut crdownload download filepart opdownload part partial partial~ tmp";

/// The small copies that cameras make for their own screens.
const PREVIEW_EXTENSIONS: &str = "lrf lrv thm";

const PICTURE_EXTENSIONS: &str =
    "arw avif bmp cr2 cr3 dng gif heic heif jpeg jpg nef png tbn tif tiff webp";

const SUBTITLE_EXTENSIONS: &str = "ass idx srt ssa sub sup vtt";

/// YouTube's formats have numbers of three digits, whereas `Jet.f16` and `Gala.f2024` are names.
const FORMAT_DIGITS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SkippedKind {
    Unfinished,
    Picture,
    Subtitles,
    Preview,
    Hidden,
    Other,
}

impl SkippedKind {
    /// The kind that the name of a file suggests.
    pub fn of(path: &Path) -> Self {
        let extension = lowercase_extension(path);
        let is_among = |list: &str| list.split(' ').any(|known| known == extension);
        if is_hidden(path) {
            Self::Hidden
        } else if is_among(UNFINISHED_EXTENSIONS)
            || extension.starts_with("part-frag")
            || is_half(path)
        {
            Self::Unfinished
        } else if is_among(PREVIEW_EXTENSIONS) {
            Self::Preview
        } else if is_among(PICTURE_EXTENSIONS) {
            Self::Picture
        } else if is_among(SUBTITLE_EXTENSIONS) {
            Self::Subtitles
        } else {
            Self::Other
        }
    }

    /// Whether such a file is left out of a folder's upload even if it has video in it.
    pub fn rules_out_video(self) -> bool {
        matches!(self, Self::Hidden | Self::Unfinished | Self::Preview)
    }

    pub fn counted(self, count: usize) -> String {
        match self {
            Self::Unfinished => format!("{count} unfinished"),
            Self::Picture => counted(count, "picture"),
            Self::Subtitles => format!("{count} with subtitles"),
            Self::Preview => counted(count, "camera preview"),
            Self::Hidden => format!("{count} hidden"),
            Self::Other => format!("{count} of other types"),
        }
    }
}

/// Whether it is the video or the audio that yt-dlp has yet to join, as `NAME.f136.mp4`, or what it
/// joins them into, `NAME [ID].temp.mp4`.
fn is_half(path: &Path) -> bool {
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let Some((name, word)) = stem.rsplit_once('.') else { return false };

    let format = word.strip_prefix('f');
    let number = format.and_then(|it| it.split('-').next()).unwrap_or_default();
    let is_numbered = number.len() == FORMAT_DIGITS && number.bytes().all(|it| it.is_ascii_digit());
    let has_id = name.ends_with(']');
    let is_named_format =
        format.is_some_and(|it| it.contains(|c: char| c == '-' || c.is_ascii_digit()));
    let is_half = is_numbered || (has_id && (is_named_format || word == "temp"));
    is_half && is_media_extension(&lowercase_extension(path))
}

const TEXT_SUBTITLE_EXTENSIONS: [&str; 4] = ["srt", "vtt", "ass", "ssa"];

pub const SUBTITLE_FOLDERS: [&str; 2] = ["subs", "subtitles"];

/// Whether a file has the extension of text subtitles.
#[must_use]
pub fn is_text_subtitles(path: &Path) -> bool {
    let own = path.extension().unwrap_or_default();
    TEXT_SUBTITLE_EXTENSIONS.iter().any(|extension| own.eq_ignore_ascii_case(extension))
}

/// Other programs use this extension too. `vsctl` tells such files by their content.
pub(super) const CAMCORDER_EXTENSION: &str = "mod";

/// The formats of subtitles and audio that an upload keeps, but makes no tracks of.
const OTHER_SUBTITLE_EXTENSIONS: &str = "dfxp lrc mcc sami sbv scc smi stl ttml";
const OTHER_AUDIO_EXTENSIONS: &str = "aif aiff bwf dts";
/// NFO files, cue sheets, Roku's previews, and what yt-dlp saves of a description.
const DETAILS_EXTENSIONS: &str = "bif cue description nfo";
/// The files that cameras and dashcams write beside a clip.
const CAMERA_EXTENSIONS: &str =
    "3gf aae bim cif cpi gcsv gps gpx insp mhl modd moff moi nmea pgi ppn rmd scr sidecar xmp";
/// The projects, cut lists, colour settings and waveforms of editing programs.
const EDITOR_EXTENSIONS: &str = "aaf aep ale cdl cfa cube drp drt edl fcpxml gyroflow \
                                 kdenlive llc mlt osp otio pek pkf prproj sfk veg xges";

/// Whether the extension is that of subtitles in any format.
#[must_use]
pub fn is_any_subtitles(path: &Path) -> bool {
    has_extension_among(path, &[SUBTITLE_EXTENSIONS, OTHER_SUBTITLE_EXTENSIONS])
}

pub(super) fn is_picture(path: &Path) -> bool {
    has_extension_among(path, &[PICTURE_EXTENSIONS])
}

#[must_use]
pub fn is_picture_or_audio(path: &Path) -> bool {
    has_extension_among(path, &[PICTURE_EXTENSIONS, AUDIO_EXTENSIONS, OTHER_AUDIO_EXTENSIONS])
}

/// Whether the extension is that of subtitles, a picture, audio, an NFO file, or a file of a camera or an editing program.
pub(super) fn has_companion_extension(path: &Path) -> bool {
    is_any_subtitles(path)
        || is_picture_or_audio(path)
        || has_extension_among(
            path,
            &[DETAILS_EXTENSIONS, PREVIEW_EXTENSIONS, CAMERA_EXTENSIONS, EDITOR_EXTENSIONS],
        )
}

fn has_extension_among(path: &Path, lists: &[&str]) -> bool {
    let extension = lowercase_extension(path);
    lists.iter().flat_map(|list| list.split(' ')).any(|known| known == extension)
}
