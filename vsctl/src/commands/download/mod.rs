//! `vsctl download`: one video to a file, or several into a folder.

mod args;
pub(crate) mod as_uploaded;
mod by_path;
mod by_title;
mod single;
mod video_file;

use std::path::Path;

use vs_client::{cli::LAST_VIDEO, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{fold, is_same_text},
};
use vs_export::written_files::create_folder;
use vs_wire::v1;
use vsctl_base::calls::all_videos;
use vsctl_terminal::app::App;

pub(crate) use self::args::DownloadArgs;
use self::{
    args::{is_file, is_folder, is_stdout},
    by_title::download_into_folder,
    single::download_one,
    video_file::FILES,
};

/// Runs `vsctl download`.
pub(crate) async fn run(args: DownloadArgs, app: &App) -> anyhow::Result<Exit> {
    if let (true, Some(root)) = (args.as_uploaded, &args.to) {
        let request = as_uploaded::TreeRequest {
            folder: args.folder.as_deref().unwrap_or_default(),
            root,
            with_versions: args.versions,
            verification: args.verification(),
        };
        return Box::pin(as_uploaded::run(request, app)).await;
    }
    if let Some(files) = by_path::find(&args, app).await? {
        return Box::pin(by_path::run(files, &args, app)).await;
    }

    FILES.check(&app.style)?;

    let mut ids: Vec<_> =
        args.words.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    match (&ids[..], args.to.as_deref()) {
        ([id], to) if to.is_none_or(is_file) => return download_one(id, to, &args, app).await,
        ([id, second], None) if !is_other_video(id, second, app).await? => {
            return download_one(id, Some(&args.words[1]), &args, app).await;
        }
        ([id], Some(folder)) if args.salvage => {
            if !app.dry_run {
                create_folder(folder)?;
            }
            return download_one(id, Some(&folder.join("")), &args, app).await;
        }
        _ if args.salvage => {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "`--salvage` works on only one video at a time",
            )
            .hint("vsctl ls --filter status=damaged")
            .into());
        }
        (_, Some(to)) if is_stdout(to) || to.is_file() => {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "cannot download several videos to one file",
            )
            .hint("specify a folder: `--to DIR`")
            .into());
        }
        _ => {}
    }

    if args.all {
        // The oldest come first, so that a later run gives files the same numbers.
        ids = all_videos(&Default::default(), app)
            .await?
            .into_iter()
            .rev()
            .filter(|video| !video.is_unrecorded_stream())
            .map(|video| video.id)
            .collect();
    }
    download_into_folder(&ids, &args, app).await
}

/// Whether the second word of the command names another video rather than the file to write. The
/// name that a video was uploaded with means a file, unless the first word is such a name too.
async fn is_other_video(first: &str, second: &str, app: &App) -> Result<bool, Failure> {
    if is_stdout(Path::new(second)) || is_folder(Path::new(second)) {
        return Ok(false);
    }

    let get = async |typed: &str| {
        let request = v1::GetVideoRequest {
            video: app.resolve_video(typed).await?,
            consistency: app.consistency(),
            measure: false,
            ..Default::default()
        };
        Ok::<_, Failure>(app.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default())
    };
    let is_file_name =
        |video: &v1::Video, word: &str| fold(&video.file_name) == fold(word) && video.title != word;

    match get(second).await {
        Ok(video) if is_file_name(&video, second) => {
            get(first).await.map(|other| other.id != video.id && is_file_name(&other, first))
        }
        // A title in another letter case means a file, as it did in earlier builds.
        Ok(video) if fold(&video.title) == fold(second) && !is_same_text(&video.title, second) => {
            Ok(false)
        }
        Ok(video) => Ok(second == LAST_VIDEO || get(first).await?.id != video.id),
        Err(failure) if failure.code == ErrorCode::Ambiguous => {
            Ok(second.rsplit_once('.').is_none_or(|(_, extension)| extension.contains(' '))
                || is_file_name(&get(first).await?, first))
        }
        Err(failure) if failure.code == ErrorCode::NotFound => Ok(false),
        Err(failure) => Err(failure),
    }
}
