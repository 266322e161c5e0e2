//! Brings subtitle files and posters into the form in which they are stored: WebVTT, or the image
//! as it is.

pub mod encoding;

use std::path::Path;

use encoding_rs::Encoding;
use vs_core::{
    media::picture::poster_codec,
    subtitles::{file_name::SubtitleName, to_webvtt},
    text::fold,
};
use vs_library::files::kinds::{SUBTITLE_FOLDERS, is_text_subtitles};
use vs_wire::v1;

use encoding::{Decoded, decode};

/// A file that is ready to be sent.
#[derive(Clone, Debug)]
pub struct ReadSidecar {
    pub message: v1::Sidecar,
    /// Which encoding was taken, unless that is certain.
    pub notice: Option<String>,
}

/// The language and the flags at the end of a file's name.
#[must_use]
pub fn subtitle_name(path: &Path) -> SubtitleName {
    let stem = fold(&path.file_stem().unwrap_or_default().to_string_lossy());
    let mut endings = stem.match_indices('.').map(|(at, _)| &stem[at + 1..]);

    match endings.find_map(SubtitleName::parse_ending) {
        Some(name) => name,
        // Elsewhere, a name such as `It.srt` is that of the video.
        None if is_in_subtitle_folder(path) => SubtitleName::parse_any(&stem),
        None => SubtitleName::default(),
    }
}

/// Whether a file lies in a folder such as `Subs`, or in a subfolder of that.
fn is_in_subtitle_folder(path: &Path) -> bool {
    let mut folders = path.ancestors().skip(1).take(2).filter_map(Path::file_name);
    folders.any(|folder| SUBTITLE_FOLDERS.iter().any(|name| folder.eq_ignore_ascii_case(name)))
}

const NO_CUES: &str = "it has no subtitles; if its encoding is wrong, specify another with --encoding, \
                       such as utf-16le";

/// Converts the bytes of a file. Its path only tells subtitles from a poster.
///
/// # Errors
/// When it is not what its extension says.
pub fn convert(
    path: &Path,
    data: Vec<u8>,
    name: &SubtitleName,
    encoding: Option<&'static Encoding>,
) -> Result<ReadSidecar, String> {
    if !is_text_subtitles(path) {
        poster_codec(&data).ok_or("it is not a JPEG, PNG or WebP image")?;
        let message = v1::Sidecar { data, ..Default::default() };
        return Ok(ReadSidecar { message, notice: None });
    }

    let Decoded { text, notice } = decode(&data, name.language.as_ref(), encoding);
    // Without its zeros, UTF-16 that was read wrongly would have valid times and garbled words.
    if text.contains("0\0:\0") {
        return Err(NO_CUES.to_owned());
    }

    let details = Some(name.details()).filter(|details| !details.is_empty());
    let message = v1::Sidecar {
        data: to_webvtt(&text).ok_or(NO_CUES)?.into(),
        language: name.code.clone(),
        details: details.as_ref().map(Into::into),
        artwork: String::new(),
    };
    Ok(ReadSidecar { message, notice })
}
pub mod text;
