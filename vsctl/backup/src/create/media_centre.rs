//! What a backup with `--as-files` has only for Kodi and Jellyfin: `.nfo` files, and the pictures of a
//! series in its folder. The records name none of them, and a restore reads none.

use std::fs;

use vs_client::read::video::VideoManifest;
use vs_core::error::Failure;
use vs_export::{
    nfo::{NfoFile, remove_own_nfo},
    written_files::file_error,
};
use vs_library::file_names::path_in_series_folder;
use vs_wire::v1;

use crate::format::contents::{Backup, Record};

/// Writes those of one video, whose own files are in the backup.
pub(crate) async fn write_beside(
    backup: &Backup,
    record: &Record,
    manifest: &VideoManifest,
    detail: &v1::VideoDetail,
) -> Result<(), Failure> {
    let main = record.files.first().filter(|file| file.is_named_by_title() && !file.is_sidecar);
    let Some(main) = main else { return Ok(()) };
    if backup.medium.is_bucket() || record.pack().is_some() {
        return Ok(());
    }
    let video_file = backup.root.join(&main.path);

    match NfoFile::of_video(detail, &video_file) {
        Some(file) => file.write_or_update().map(drop)?,
        None => remove_own_nfo(&video_file, &record.id.to_string())?,
    }
    if let Some(file) = NfoFile::of_series(detail, &backup.root, &video_file) {
        file.write_or_update()?;
    }

    for file in &record.files {
        let Some(track) = manifest.track(&file.track) else { continue };
        let shared = path_in_series_folder(&backup.root, &video_file, track, manifest.video.season);
        if let Some(path) = shared.filter(|path| !backup.medium.exists(path)) {
            // Half a picture under its final name would stay for ever.
            let temporary = path.with_extension("v-stack.part");
            backup.medium.copy_track(&backup.root.join(&file.path), &temporary).await?;
            fs::rename(&temporary, &path).map_err(|error| file_error(&path, "write", &error))?;
        }
    }
    Ok(())
}
