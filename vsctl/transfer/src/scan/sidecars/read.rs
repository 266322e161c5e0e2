//! Reads subtitles and posters from the disk, within the limits of one video.

use std::{fs::File, io::Read, path::Path};

use encoding_rs::Encoding;
use vs_client::sidecar::{ReadSidecar, convert, subtitle_name};
use vs_core::{
    limit::{SIDECAR_BYTES_MAX, SIDECARS_MAX},
    subtitles::file_name::SubtitleName,
    text::fold,
};
use vs_library::{artwork::Artwork, files::companions::SidecarFile};

/// Reads one file that the user has named. The end of its name tells its flags, and its language
/// unless that is given.
pub fn read_sidecar(
    path: &Path,
    language: Option<&str>,
    encoding: Option<&'static Encoding>,
) -> Result<ReadSidecar, String> {
    let mut name = subtitle_name(path);
    if let Some(given) = language {
        let given_name = SubtitleName::parse_ending(&fold(given))
            .ok_or_else(|| format!("unknown language `{given}`"))?;
        name = SubtitleName { flags: &name.flags | &given_name.flags, ..given_name };
    }
    read_file(&SidecarFile::new(path, name), encoding)
}

/// Reads the files of one video, or tells for each why it cannot be sent.
pub fn read_sidecars(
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
    SidecarFile { path, name, artwork }: &SidecarFile,
    encoding: Option<&'static Encoding>,
) -> Result<ReadSidecar, String> {
    let mut data = Vec::new();
    let read = File::open(path)
        .and_then(|file| file.take(SIDECAR_BYTES_MAX as u64 + 1).read_to_end(&mut data));
    if read.map_err(|error| error.to_string())? > SIDECAR_BYTES_MAX {
        return Err(too_much());
    }

    let mut read = convert(path, data, name, encoding)?;
    artwork.map_or("", Artwork::track_name).clone_into(&mut read.message.artwork);
    Ok(read)
}

fn too_much() -> String {
    format!("a video is limited to {SIDECARS_MAX} such files and {} MiB", SIDECAR_BYTES_MAX >> 20)
}
