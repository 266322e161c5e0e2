//! `vsctl folder …` and `vsctl mv`: list and rename folders, limit who sees them, and move videos.

use std::collections::{BTreeMap, HashMap};

use clap::{ArgGroup, Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::{cli::complete_hint, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::VideoId,
    text::{counted, fold, sanitize, shell_quote},
};
use vs_json::{
    library::{FolderRow, FolderViewersRow, RenamedFolderRow},
    video::VideoRow,
};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, Shelf};
use vsctl_base::text::short_id;
use vsctl_terminal::{app::App, output};

use super::access::stopped_links;
use super::{
    access::{lists::list_item, seen_by},
    listing::browse,
    names::find_video,
    related::RelatedArgs,
    widening::asking_if_wider,
};
use crate::{
    completion,
    tables::{
        library::{FOLDER_VIEWERS, FOLDERS, RENAMED_FOLDERS},
        video::VIDEOS,
    },
};

/// For more videos `mv` prints no undo, since it has to look each of them up first.
const UNDO_VIDEOS_MAX: usize = 200;

const AFTER_HELP: &str = "\
Examples:
  vsctl folder ls Shows
  vsctl folder rename Clips Family/Clips";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl folder ls
  vsctl folder ls Shows --recursive

`vsctl ls --folder PATH` lists the videos.";
const RENAME_AFTER_HELP: &str = "\
Examples:
  vsctl folder rename Clips Family/Clips
  vsctl folder rename Shows/Cost Shows/Coast --dry-run

Viewers, links and account limits move with the folder; the old path also keeps
its viewers. Asks for confirmation if this changes who can see a video.";
const VIEWERS_AFTER_HELP: &str = "\
Examples:
  vsctl folder viewers Family ana,group:adults
  vsctl folder viewers Family --everyone

This also applies to subfolders and to videos added later. Private videos stay
private. When run by an uploader, it affects only their own videos.";
const MV_AFTER_HELP: &str = "\
Examples:
  vsctl mv @last Holidays/2024
  vsctl mv 8f3c2a1e 77aa01bc /

Asks before creating a folder or making a video visible to more people.
To change a title, use `vsctl rename`.";

/// List and rename folders, and set their viewers
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum FolderCommand {
    /// List folders with their video counts
    #[command(alias = "list", after_help = LS_AFTER_HELP)]
    Ls {
        /// The folder to list
        #[arg(default_value = "/")]
        #[arg(add = ArgValueCompleter::new(completion::folders))]
        path: String,
        /// List subfolders recursively
        #[arg(short, long)]
        recursive: bool,
    },
    /// Rename or move a folder
    #[command(alias = "mv", after_help = RENAME_AFTER_HELP)]
    Rename {
        /// The folder's current path
        #[arg(add = ArgValueCompleter::new(completion::folders))]
        from: String,
        /// The full new path; merges if that folder already exists
        #[arg(add = ArgValueCompleter::new(completion::folders))]
        to: String,
    },
    Viewers(ViewersArgs),
}

/// Set which accounts can see a folder
#[derive(Args, Debug)]
#[command(after_help = VIEWERS_AFTER_HELP, group = ArgGroup::new("audience").required(true))]
#[command(override_usage = "vsctl folder viewers <PATH> <NAMES|--nobody|--everyone>")]
pub(crate) struct ViewersArgs {
    /// The folder; it may still be empty
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    path: String,
    /// Only these accounts, and groups as group:NAME
    #[arg(value_delimiter = ',', value_parser = list_item(), group = "audience")]
    names: Vec<String>,
    /// Only the owner of each video
    #[arg(long, group = "audience")]
    nobody: bool,
    /// Every account
    #[arg(long, group = "audience")]
    everyone: bool,
}

/// Move videos into a folder
#[derive(Args, Debug)]
#[command(after_help = MV_AFTER_HELP)]
pub(crate) struct MvArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos_and_folders))]
    pub(crate) ids: Vec<String>,
    /// An existing or new folder; / is the root
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    pub(crate) folder: String,
    #[command(flatten)]
    related: RelatedArgs,
}

/// Runs a subcommand of `vsctl folder`.
pub(crate) async fn run(command: FolderCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        FolderCommand::Ls { path, recursive } => ls(&path, recursive, app).await?,
        FolderCommand::Rename { from, to } => rename(from, to, app).await?,
        FolderCommand::Viewers(args) => set_viewers(args, app).await?,
    }
    Ok(Exit::Ok)
}

async fn ls(path: &str, is_recursive: bool, app: &App) -> anyhow::Result<()> {
    FOLDERS.check(&app.style)?;
    let last_first = async |path: &str| {
        let listed = browse(Shelf::Subfolders, path, 0, u32::MAX, app).await?;
        let mut folders: Vec<_> = listed.folders().cloned().collect();
        folders.reverse();
        Ok::<_, Failure>(folders)
    };

    let mut rows = Vec::new();
    let mut stack = last_first(path).await?;
    while let Some(folder) = stack.pop() {
        rows.push(FolderRow::new(&folder));
        if is_recursive {
            stack.extend(last_first(&folder.path).await?);
        }
    }

    output::list(&app.style, &FOLDERS, &rows, None)?;
    if rows.is_empty() && app.style.is_plain() {
        app.ui.message("no subfolders; `vsctl ls --folder PATH` lists videos");
    }
    Ok(())
}

async fn rename(from: String, to: String, app: &App) -> anyhow::Result<()> {
    RENAMED_FOLDERS.check(&app.style)?;
    let request = v1::RenameFolderRequest { from, to, may_widen: false, dry_run: app.dry_run };
    if app.ui.asks() {
        let plan = v1::RenameFolderRequest { may_widen: true, dry_run: true, ..request.clone() };
        let v1::RenameFolderResponse { left, merges, .. } =
            app.query_long_running(plan, rpc!(library.rename_folder)).await?;
        if merges {
            let question =
                format!("{} already exists; merge {} into it?", request.to, request.from);
            app.ui.confirm(&sanitize(&question)).await?;
        }
        if left > 0 {
            let videos = counted(left, "video");
            app.ui.confirm(&format!(
                "the folder would be split in two, leaving behind {videos} owned by others; continue?"
            ))
            .await?;
        }
    }

    let renamed = asking_if_wider(app, async |may_widen| {
        let request = v1::RenameFolderRequest { may_widen, ..request.clone() };
        app.mutate_long_running(request, rpc!(library.rename_folder)).await
    })
    .await?;

    let content = if renamed.moved > 0 {
        counted(renamed.moved, "video")
    } else {
        counted(renamed.files, "file")
    };
    let what = sanitize(&format!("{} to {}, with {content}", request.from, request.to));
    app.report_change(&format!("rename {what}"), &format!("renamed {what}"));
    if renamed.merges {
        app.ui.message(&sanitize(&format!(
            "  {} already exists, so the two folders become one",
            request.to
        )));
    }
    if renamed.left > 0 {
        let left = counted(renamed.left, "video");
        app.ui.message(&format!("! not moved: {left} owned by other accounts"));
    }
    stopped_links::offer_for_folder(&request.to, app).await?;
    seen_by::print_for_folder(&request.to, app).await;
    output::data(&app.style, &RENAMED_FOLDERS, &RenamedFolderRow::new(&request.to, &renamed))
}

async fn set_viewers(args: ViewersArgs, app: &App) -> anyhow::Result<()> {
    FOLDER_VIEWERS.check(&app.style)?;
    let request = v1::SetFolderViewersRequest {
        folder: args.path.clone(),
        viewers: (!args.everyone).then_some(v1::Viewers { names: args.names }),
        dry_run: true,
    };

    let mut effect = app.query(request.clone(), rpc!(library.set_folder_viewers)).await?;
    if !app.dry_run {
        if let Some(shortfall) = &effect.shortfall {
            confirm_shortfall(shortfall, &args.path, app).await?;
        }
        let request = v1::SetFolderViewersRequest { dry_run: false, ..request };
        effect = app.mutate(request, rpc!(library.set_folder_viewers)).await?;
    }

    let what =
        sanitize(&format!("the viewers of {} ({})", args.path, counted(effect.videos, "video")));
    app.report_change(&format!("set {what}"), &format!("set {what}"));
    stopped_links::offer_for_folder(&args.path, app).await?;
    seen_by::print_for_folder(&args.path, app).await;
    for warning in effect.warnings.iter().chain(effect.shortfall.iter().map(|it| &it.what)) {
        app.ui.message(&format!("! {}", sanitize(warning)));
    }
    output::data(&app.style, &FOLDER_VIEWERS, &FolderViewersRow::new(&args.path, &effect))
}

/// Asks before viewers are set of whom some would not see the folder.
async fn confirm_shortfall(
    shortfall: &v1::Shortfall,
    path: &str,
    app: &App,
) -> Result<(), Failure> {
    let asked = app.ui.confirm(&sanitize(&format!("{}; continue?", shortfall.what))).await;
    asked.map_err(|failure| match &shortfall.move_to {
        Some(to) => failure.hint(sanitize(&format!(
            "move it out of the restricted folder: add `--yes`, then run `vsctl folder rename {} {}`",
            shell_quote(path),
            shell_quote(to)
        ))),
        None => failure,
    })
}

/// Runs `vsctl mv`.
pub(crate) async fn mv(MvArgs { ids, folder, related }: MvArgs, app: &App) -> anyhow::Result<Exit> {
    VIDEOS.check(&app.style)?;
    let typed = FolderPath::parse(&folder)?;
    let mut videos = Vec::new();
    for id in &ids {
        videos.push(app.resolve_video(id).await?);
    }

    let shows_undo = app.style.is_plain() && !app.dry_run && videos.len() <= UNDO_VIDEOS_MAX;
    let mut origins = HashMap::new();
    if shows_undo {
        for name in &videos {
            let video = find_video(name, app).await?;
            origins.insert(video.id.clone(), video.folder());
        }
    }
    if app.is_interactive() && !app.dry_run {
        confirm_new_folder(&typed, &ids, app).await?;
    }

    let related = related.decide(&videos, "move them too?", app).await?;
    let request = v1::MoveVideosRequest {
        videos,
        folder,
        may_widen: false,
        dry_run: app.dry_run,
        with_related: related.are_meant,
    };
    let moved = asking_if_wider(app, async |may_widen| {
        let request = v1::MoveVideosRequest { may_widen, ..request.clone() };
        app.mutate(request, rpc!(library.move_videos)).await
    })
    .await?;

    for video in &moved.videos {
        app.report_change(
            &sanitize(&format!("move {} to {typed}", video.title)),
            &sanitize(&format!("moved {} to {}", video.title, video.folder())),
        );
    }
    if shows_undo {
        origins.extend(
            related
                .videos
                .iter()
                .map(|video| (video.id.clone(), FolderPath::of_tag(&video.path).parent())),
        );
        for command in undo_commands(&moved.videos, &origins) {
            app.ui.message(&format!("  undo: {}", sanitize(&command)));
        }
    }

    let ids: Vec<_> = moved.videos.iter().map(|video| video.id.clone()).collect();
    stopped_links::offer_for_videos(&ids, app).await?;
    seen_by::print_for_videos(&ids, app).await;
    if related.are_meant {
        for left in related.videos.iter().filter(|video| !ids.contains(&video.id)) {
            app.ui.message(&sanitize(&format!(
                "! {} was not moved, because more people would see it",
                left.path
            )));
        }
    } else {
        related.report(app);
    }

    if !app.style.is_plain() {
        let rows: Vec<_> = moved.videos.iter().map(VideoRow::new).collect();
        output::list(&app.style, &VIDEOS, &rows, None)?;
    }
    Ok(Exit::Ok)
}

/// Asks before `mv` creates a folder, since its user may expect it to rename, as in a shell.
async fn confirm_new_folder(
    folder: &FolderPath,
    names: &[String],
    app: &App,
) -> Result<(), Failure> {
    if folder.is_top() {
        return Ok(());
    }
    let siblings = browse(Shelf::Subfolders, folder.parent().as_str(), 0, u32::MAX, app).await;
    let is_same = |sibling: &v1::Folder| fold(&sibling.path) == fold(folder.as_str());
    match siblings {
        Ok(siblings) if siblings.folders().any(is_same) => return Ok(()),
        Err(failure) if failure.code != ErrorCode::NotFound => return Err(failure),
        _ => {}
    }

    let mut question = format!("the folder {} does not exist\n", sanitize(folder.as_str()));
    if let [name] = names {
        let name = if name.parse::<VideoId>().is_ok() { short_id(name) } else { shell_quote(name) };
        let rename =
            complete_hint(&format!("vsctl rename {name} {}", shell_quote(folder.as_str())));
        question += &format!("  to change the title instead: {}\n", sanitize(&rename));
    }
    app.ui.confirm(&format!("{question}create it?")).await
}

/// Returns the commands that move videos back, one for each folder that they came from.
fn undo_commands(moved: &[v1::Video], origins: &HashMap<String, FolderPath>) -> Vec<String> {
    let mut ids_by_origin = BTreeMap::<&str, Vec<String>>::new();
    for video in moved {
        if let Some(origin) = origins.get(&video.id)
            && *origin != video.folder()
        {
            ids_by_origin.entry(origin.as_str()).or_default().push(short_id(&video.id));
        }
    }

    let command = |(origin, ids): (&str, Vec<String>)| {
        // A leading slash names the top, and keeps a folder such as `-x` from being an option.
        let slash = if origin.is_empty() || origin.starts_with('-') { "/" } else { "" };
        format!("vsctl mv {} {}", ids.join(" "), shell_quote(&format!("{slash}{origin}")))
    };
    ids_by_origin.into_iter().map(command).collect()
}
