//! Writes one track of a video to a file, and reports it.

use std::{path::Path, sync::Arc};

use vs_client::read::{reader::VideoReader, video::VideoManifest};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{ORIGINAL_TRACK, Track},
    text::sanitize,
};
use vsctl_terminal::{
    app::App,
    output::{
        human,
        schema::{Schema, keys, row},
    },
};
use vsctl_transfer::download::{file::WriteMode, source::Source};

row! {
    pub(super) struct FileRow(dest: &Path, manifest: &VideoManifest, track: &Track) {
        path: String = dest.display().to_string(),
        video_id: String = manifest.id.to_string(),
        track: String = track.name.clone(),
        bytes: u64 = track.bytes,
        sha256: String = track.sha256.to_string(),
        /// The subtitles and the poster that were written beside it.
        sidecars: Vec<String> = Vec::new(),
    }
}

pub(super) static FILES: Schema = Schema { id: "video_id", keys: keys::<FileRow>, columns: &[] };

pub(super) async fn open_video(typed: &str, app: &App) -> Result<Arc<VideoReader>, Failure> {
    let name = app.resolve_video(typed).await?;
    Ok(Arc::new(VideoReader::new(app.load_manifest(&name).await?, app.connection.stale.value)))
}

/// Adds the way on to the error for a video that is damaged.
pub(super) fn with_salvage_hint(error: anyhow::Error, id: &str, track: &str) -> anyhow::Error {
    let failure =
        error.downcast_ref::<Failure>().filter(|failure| failure.code == ErrorCode::Integrity);
    let Some(failure) = failure.filter(|failure| failure.hint.is_none()) else { return error };

    let mut command = format!("vsctl download {} --salvage", human::shell_quote(id));
    if track != ORIGINAL_TRACK {
        command += &format!(" --track {}", human::shell_quote(track));
    }
    failure
        .clone()
        .hint(format!(
            "see `vsctl status` for how to repair it; save the readable parts with `{command}`"
        ))
        .into()
}

/// Writes the file, or with `--dry-run` says that it would.
pub(super) async fn write_file(
    reader: &Arc<VideoReader>,
    source: &Source,
    dest: &Path,
    mode: WriteMode<'_>,
    app: &App,
) -> anyhow::Result<()> {
    if app.dry_run {
        let track = source.track();
        let path = dest.display().to_string();
        let size = human::bytes(&app.style, track.bytes);
        app.ui.plan(&format!("plan: write {size} of track {} to {}", track.name, sanitize(&path)));
        return Ok(());
    }
    source.to_file(reader, dest, mode, app).await
}

pub(super) fn summary(manifest: &VideoManifest, row: &FileRow, outcome: &str, app: &App) -> String {
    let title = sanitize(&manifest.video.title);
    let size = human::bytes(&app.style, row.bytes);
    format!("✓ {title}  {size}  {}  {outcome}\n", sanitize(&row.path))
}

impl FileRow {
    pub(super) fn with_sidecars(self, sidecars: Vec<String>) -> Self {
        Self { sidecars, ..self }
    }
}
