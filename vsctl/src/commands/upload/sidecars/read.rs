//! Reads subtitles and posters in the form in which they are sent: WebVTT, or the image as it is.

use std::{fs::File, io::Read, path::Path};

use encoding_rs::Encoding;
use vs_core::{
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX},
    media::picture::poster_codec,
    subtitles::{file_name::SubtitleName, to_webvtt},
    text::fold,
};
use vs_wire::v1;

use super::{
    encoding::{Decoded, decode},
    find::{SidecarFile, is_in_subtitle_folder, is_text_subtitles},
};

/// A file that is ready to be sent.
#[derive(Clone, Debug)]
pub(crate) struct ReadSidecar {
    pub(crate) message: v1::Sidecar,
    /// Which encoding was taken, unless that is certain.
    pub(crate) notice: Option<String>,
}

/// Reads one file that the user has named. The end of its name tells its flags, and its language
/// unless that is given.
pub(crate) fn read_sidecar(
    path: &Path,
    language: Option<&str>,
    encoding: Option<&'static Encoding>,
) -> Result<ReadSidecar, String> {
    let stem = fold(&path.file_stem().unwrap_or_default().to_string_lossy());
    let mut endings = stem.match_indices('.').map(|(at, _)| &stem[at + 1..]);
    let by_ending = endings.find_map(SubtitleName::parse_ending);
    let mut name = by_ending.unwrap_or_else(|| {
        // Elsewhere, a name such as `It.srt` is that of the video.
        if is_in_subtitle_folder(path) {
            SubtitleName::parse_any(&stem)
        } else {
            SubtitleName::default()
        }
    });

    if let Some(given) = language {
        let given_name = SubtitleName::parse_ending(&fold(given))
            .ok_or_else(|| format!("`{given}` is no language"))?;
        name = SubtitleName { flags: &name.flags | &given_name.flags, ..given_name };
    }
    read_file(&SidecarFile { path: path.to_owned(), name }, encoding)
}

/// Reads the files of one video, or tells for each why it cannot be sent.
pub(crate) fn read_sidecars(
    files: &[SidecarFile],
    encoding: Option<&'static Encoding>,
) -> Vec<Result<ReadSidecar, String>> {
    let mut bytes_left = SIDECAR_BYTES_MAX;
    let read = |(nth, file): (usize, &SidecarFile)| {
        if nth >= SIDECARS_MAX {
            return Err(too_much());
        }
        let sidecar = read_file(file, encoding)?;
        bytes_left = bytes_left.checked_sub(sidecar.message.data.len()).ok_or_else(too_much)?;
        Ok(sidecar)
    };
    files.iter().enumerate().map(read).collect()
}

fn read_file(
    SidecarFile { path, name }: &SidecarFile,
    encoding: Option<&'static Encoding>,
) -> Result<ReadSidecar, String> {
    let mut data = Vec::new();
    let read = File::open(path)
        .and_then(|file| file.take(SIDECAR_BYTES_MAX as u64 + 1).read_to_end(&mut data));
    if read.map_err(|error| error.to_string())? > SIDECAR_BYTES_MAX {
        return Err(too_much());
    }

    if !is_text_subtitles(path) {
        poster_codec(&data).ok_or("it is no JPEG, PNG or WebP")?;
        return Ok(ReadSidecar {
            message: v1::Sidecar { data, ..Default::default() },
            notice: None,
        });
    }

    let Decoded { text, notice } = decode(&data, name.language.as_ref(), encoding);
    let message = v1::Sidecar {
        data: to_webvtt(&text).ok_or("it has no subtitles")?.into(),
        language: name.code.clone(),
        details: Some(name.details())
            .filter(|details| !details.is_empty())
            .as_ref()
            .map(Into::into),
    };
    Ok(ReadSidecar { message, notice })
}

fn too_much() -> String {
    format!("a video takes {SIDECARS_MAX} such files and {} MiB", SIDECAR_BYTES_MAX >> 20)
}
