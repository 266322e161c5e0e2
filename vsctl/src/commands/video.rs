//! `vsctl video …`: list, show, edit, trash, restore and purge videos. `vsctl rm` is the same as
//! `vsctl video rm`.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_library::kept::path::KeptPath;
use vs_wire::v1::{self, FileChange};
use vsctl_base::text::short_id;
use vsctl_terminal::{app::App, output::human};

use super::{
    access::{owner, viewers},
    date,
    edit::{EditArgs, edit},
    files::change::change_files,
    ls, marks,
    names::{for_each_remaining_video, for_each_video},
    open_copies,
    related::RelatedArgs,
    replace, reprocess, show,
    space::reclaim_time,
    stats,
};
use crate::{completion, tables::video::VIDEOS};

const AFTER_HELP: &str = "\
Examples:
  vsctl video ls --filter status=trashed
  vsctl video edit 8f3c2a1e --title \"Big Buck Bunny\"";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl video ls --sort -created_at --limit 10
  vsctl video ls --filter 'tag=genre=short,views>1000' -o csv";
const SHOW_AFTER_HELP: &str = "\
Examples:
  vsctl video show @last
  vsctl video show \"Big Buck Bunny\" -o json";
const VIDEO_RM_AFTER_HELP: &str = "\
Examples:
  vsctl video rm 8f3c2a1e
  vsctl video rm @last --dry-run";
const RM_AFTER_HELP: &str = "\
Examples:
  vsctl rm 8f3c2a1e 77aa01bc
  vsctl rm \"Big Buck Bunny\" --dry-run";
const RESTORE_AFTER_HELP: &str = "\
Examples:
  vsctl video restore 8f3c2a1e
  vsctl ls -q --filter status=trashed | xargs vsctl video restore";
const PURGE_AFTER_HELP: &str = "\
Examples:
  vsctl video purge 8f3c2a1e
  vsctl video purge 8f3c2a1e --yes";

/// Edit, restore and purge videos
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum VideoCommand {
    #[command(alias = "list", after_help = LS_AFTER_HELP)]
    Ls(ls::LsArgs),
    #[command(aliases = ["get", "describe"], after_help = SHOW_AFTER_HELP)]
    Show(show::ShowArgs),
    Stats(stats::StatsArgs),
    Edit(Box<EditArgs>),
    Date(date::DateArgs),
    #[command(aliases = ["delete", "remove"], after_help = VIDEO_RM_AFTER_HELP)]
    Rm(RmArgs),
    Restore(RestoreArgs),
    Purge(PurgeArgs),
    Replace(replace::ReplaceArgs),
    Reprocess(reprocess::ReprocessArgs),
    Viewers(viewers::ViewersArgs),
    Owner(owner::OwnerArgs),
    Watched(WatchedArgs),
    Mark(marks::MarkArgs),
    Skip(marks::SkipArgs),
}

impl VideoCommand {
    /// Whether the command lasts until an upload or a job is done.
    pub(crate) fn waits(&self) -> bool {
        matches!(self, Self::Replace(_)) || matches!(self, Self::Reprocess(args) if !args.no_wait)
    }
}

const WATCHED_AFTER_HELP: &str = "\
Examples:
  vsctl video watched @last
  vsctl series ls -q \"Bunny Tales\" | xargs vsctl video watched --not";

/// Mark videos as watched or unwatched
#[derive(Args, Debug)]
#[command(after_help = WATCHED_AFTER_HELP)]
pub(crate) struct WatchedArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos))]
    pub(crate) ids: Vec<String>,
    /// Mark them as not watched, and clear your positions
    #[arg(long)]
    not: bool,
}

/// Move videos to the trash; `restore` undoes it
#[derive(Args, Debug)]
#[command(after_help = RM_AFTER_HELP)]
pub(crate) struct RmArgs {
    /// Ids, unique prefixes, exact titles, @last, or paths of uploaded files
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos_and_folders))]
    pub(crate) ids: Vec<String>,
    #[command(flatten)]
    pub(super) related: RelatedArgs,
    /// For paths: remove only their earlier versions
    #[arg(long)]
    pub(crate) earlier: bool,
    /// Whether the ids were read from standard input.
    #[arg(skip)]
    pub(crate) are_ids_piped: bool,
}

/// Take videos out of the trash
#[derive(Args, Debug)]
#[command(after_help = RESTORE_AFTER_HELP)]
pub(crate) struct RestoreArgs {
    /// Ids, unique prefixes, exact titles, or paths of uploaded files
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::trash))]
    pub(crate) ids: Vec<String>,
    #[command(flatten)]
    pub(super) related: RelatedArgs,
}

/// Delete videos permanently; asks first
#[derive(Args, Debug)]
#[command(after_help = PURGE_AFTER_HELP)]
pub(crate) struct PurgeArgs {
    /// Ids, unique prefixes, exact titles, @last, or paths of files in the trash
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::all_videos))]
    pub(crate) ids: Vec<String>,
}

/// Runs a subcommand of `vsctl video`.
pub(crate) async fn run(command: VideoCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        VideoCommand::Ls(args) => ls::run(args, app).await,
        VideoCommand::Show(args) => show::run(args, app).await,
        VideoCommand::Date(args) => date::run(args, app).await,
        VideoCommand::Stats(args) => stats::run(args, app).await,
        VideoCommand::Edit(args) => edit(*args, app).await,
        VideoCommand::Rm(args) => rm(args, app).await,
        VideoCommand::Restore(args) => restore(args, app).await,
        VideoCommand::Purge(args) => purge(args, app).await,
        VideoCommand::Replace(args) => replace::run(args, app).await,
        VideoCommand::Reprocess(args) => reprocess::run(args, app).await,
        VideoCommand::Viewers(args) => viewers::run(args, app).await,
        VideoCommand::Watched(args) => mark_watched(args, app).await,
        VideoCommand::Mark(args) => marks::mark(args, app).await,
        VideoCommand::Skip(args) => marks::skip(args, app).await,
        VideoCommand::Owner(args) => owner::run(args, app).await,
    }
}

/// Moves videos to the trash.
pub(crate) async fn rm(args: RmArgs, app: &App) -> anyhow::Result<Exit> {
    VIDEOS.check(&app.style)?;
    let change = if args.earlier { FileChange::RemoveEarlier } else { FileChange::Remove };
    let mut files = change_files(&args.ids, change, app).await?;
    if args.earlier {
        let no_paths = files.videos.extract_if(.., |name| args.ids.contains(name));
        files.failures.extend(no_paths.map(|name| {
            Failure::new(ErrorCode::NotFound, format!("file `{name}` not found"))
                .hint("`--earlier` takes paths; write one at the top of the library as `/NAME`")
        }));
    }

    let mut trashed = Vec::new();
    let exit = for_each_remaining_video(files, app, async |video| {
        confirm_other_folders(&video, app).await?;
        let related = args
            .related
            .decide(std::slice::from_ref(&video), "move them to the trash too?", app)
            .await?;
        let request = v1::VideoRef { video, dry_run: app.dry_run, with_related: related.are_meant };
        let video = app.mutate(request, rpc!(meta.trash_video)).await?;

        let title = sanitize(&video.title);
        let id = short_id(&video.id);
        let expiry = match video.purge_at_ms {
            0 => String::new(),
            at_ms => format!(" and will be purged {}", human::when(&app.style, at_ms)),
        };
        let may_purge = video.reclaim.as_ref().and_then(|reclaim| reclaim.may_purge);
        let sooner = if may_purge.unwrap_or(video.owner.is_empty()) {
            format!("; to purge now: vsctl purge {id}")
        } else {
            String::new()
        };
        let space = reclaim_line(&video, app, |size, _| {
            format!("{size} of disk space will be freed then{sooner}")
        });
        let files = files_line(&video) + &folders_line(&video);
        let flag = if related.are_meant { " --with-related" } else { "" };
        app.report_change(
            &format!("move {title} ({id}) to the trash{files}"),
            &format!(
                "{title} is in the trash{expiry}{files}{space}\n  undo: vsctl video restore {id}{flag}"
            ),
        );
        related.report(app);

        trashed.push(video.id.clone());
        if related.are_meant {
            trashed.extend(related.videos.into_iter().map(|video| video.id));
        }
        Ok(video)
    })
    .await;

    // This comes last, since a copy may be among the named videos.
    if args.are_ids_piped {
        open_copies::name_remaining(&trashed, app).await?;
    } else {
        open_copies::offer_to_trash(&trashed, "others can still watch it", app).await?;
    }
    exit
}

/// Asks a person before a video goes that other uploaded folders contain.
async fn confirm_other_folders(video: &str, app: &App) -> Result<(), Failure> {
    if !app.ui.asks() {
        return Ok(());
    }

    let request = v1::VideoRef { video: video.to_owned(), dry_run: true, with_related: false };
    let planned = app.query(request, rpc!(meta.trash_video)).await?;
    let is_listed = planned.status() != v1::VideoStatus::Trashed;
    match planned.other_folders_text() {
        Some(folders) if is_listed => {
            app.ui
                .confirm(&sanitize(&format!("{}: {folders}; move it to the trash?", planned.title)))
                .await
        }
        _ => Ok(()),
    }
}

fn folders_line(video: &v1::Video) -> String {
    video
        .other_folders_text()
        .map(|folders| format!("\n  ! {}", sanitize(&folders)))
        .unwrap_or_default()
}

async fn restore(args: RestoreArgs, app: &App) -> anyhow::Result<Exit> {
    VIDEOS.check(&app.style)?;
    for_each_remaining_video(
        change_files(&args.ids, FileChange::Restore, app).await?,
        app,
        async |video| {
            let related =
                args.related.decide(std::slice::from_ref(&video), "restore them too?", app).await?;
            let request =
                v1::VideoRef { video, dry_run: app.dry_run, with_related: related.are_meant };
            let video = app.mutate(request, rpc!(meta.restore_video)).await?;
            let restored = format!("{}  {}", sanitize(&video.title), short_id(&video.id));
            app.report_change(&format!("restore {restored}"), &format!("restored {restored}"));
            related.report(app);
            Ok(video)
        },
    )
    .await
}

async fn purge(args: PurgeArgs, app: &App) -> anyhow::Result<Exit> {
    VIDEOS.check(&app.style)?;
    for_each_remaining_video(
        change_files(&args.ids, FileChange::Purge, app).await?,
        app,
        async |video| {
            let call = rpc!(meta.purge_video);
            let planned =
                app.query(v1::VideoRef { video, dry_run: true, with_related: false }, call).await?;
            let size = human::bytes(&app.style, planned.logical_bytes);
            let named = format!("{} ({}, {size})", sanitize(&planned.title), short_id(&planned.id));
            let may_remain =
                planned.reclaim.as_ref().is_some_and(|reclaim| reclaim.may_remain_in_backup);
            let backups = match (planned.is_backed_up, planned.backups.is_empty()) {
                (false, _) if may_remain => "no backup is known to have it, but a copy may remain \
                in one that is missing, damaged or older"
                    .to_owned(),
                (false, _) => "no backup is known to have it".to_owned(),
                (true, true) => "it stays in a backup until that is pruned".to_owned(),
                (true, false) => format!("it stays in {} until pruned", planned.backups_in_words()),
            };
            let files = files_line(&planned) + &folders_line(&planned);
            if app.dry_run {
                app.ui.plan(&format!("plan: permanently purge {named}{files}\n  {backups}"));
                return Ok(planned);
            }

            let with_files =
                files_text(&planned).map(|files| format!(" with {files}")).unwrap_or_default();
            let folders =
                planned.other_folders_text().map(|text| sanitize(&text) + "; ").unwrap_or_default();
            app.ui
                .confirm(&format!("{folders}{backups}; permanently purge {named}{with_files}?"))
                .await?;
            // The video is purged by its id, because another one may have the name by now.
            let request = v1::VideoRef { video: planned.id, dry_run: false, with_related: false };
            let purged = app.mutate(request, call).await?;

            let space = reclaim_line(&purged, app, |size, delay| {
                format!("{size} of disk space will be freed {delay}")
            });
            app.ui.message(&format!("✓ purged {named}{files}{space}\n  {backups}"));
            Ok(purged)
        },
    )
    .await
}

/// Names the kept files that go with a video, as in `2 kept files (C0001M01.XML, C0001T01.JPG)`.
fn files_text(video: &v1::Video) -> Option<String> {
    let reclaim = video.reclaim.as_ref().filter(|reclaim| reclaim.file_count > 0)?;
    let names = Vec::from_iter(reclaim.files.iter().map(|name| KeptPath::new(name).to_string()));
    let more = if reclaim.file_count > names.len() as u64 { ", …" } else { "" };

    Some(format!("{} ({}{more})", counted(reclaim.file_count, "kept file"), names.join(", ")))
}

fn files_line(video: &v1::Video) -> String {
    files_text(video).map(|files| format!("\n  with {files}")).unwrap_or_default()
}

/// A further line on the space that purging a video frees. `word` makes the text from the size and
/// from how long after the purge the space is free.
fn reclaim_line(video: &v1::Video, app: &App, word: impl Fn(String, String) -> String) -> String {
    let tier = video.scheme.as_ref().map_or("", |scheme| &scheme.tier);
    match video.reclaim {
        None => String::new(),
        Some(_) if video.stream() != v1::StreamState::None && video.tracks == 0 => String::new(),
        Some(v1::Reclaim { bytes: 0, .. }) if !tier.is_empty() => {
            format!("\n  it takes no disk space, since it is in tier {}", sanitize(tier))
        }
        Some(v1::Reclaim { bytes: 0, .. }) => {
            "\n  no disk space is freed: another video has the same content".to_owned()
        }
        Some(v1::Reclaim { bytes, delay_ms, .. }) => {
            format!("\n  {}", word(human::bytes(&app.style, bytes), reclaim_time(delay_ms)))
        }
    }
}

/// Runs `vsctl video watched`.
async fn mark_watched(args: WatchedArgs, app: &App) -> anyhow::Result<Exit> {
    let watched = !args.not;
    for_each_video(&args.ids, app, async |video| {
        if !app.dry_run {
            let request = v1::SetPositionRequest {
                video: video.clone(),
                watched: Some(watched),
                ..Default::default()
            };
            app.query(request, rpc!(library.set_position)).await?;
        }

        let request = v1::GetVideoRequest { video, ..Default::default() };
        let detail = app.query(request, rpc!(meta.get_video)).await?;
        let video = detail.video.unwrap_or_default();
        let what = format!(
            "{} as {}",
            sanitize(&video.title),
            if watched { "watched" } else { "not watched" }
        );
        app.report_change(&format!("mark {what}"), &format!("marked {what}"));
        Ok(video)
    })
    .await
}
