//! `vsctl ls`: lists videos, with filters, sorting and pages, once or whenever they change.

use std::{
    collections::HashMap,
    io::{self, IsTerminal},
    time::Duration,
};

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::cli::OutputFormat;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vs_json::{
    filter::{Filter, Sort},
    library::VideoList,
    query::{PageToken, Query},
    video::VideoRow,
};
use vs_wire::v1;
use vsctl_base::calls::fetch_page;
use vsctl_terminal::{
    app::App,
    output::{self, style::CLEAR},
};

use super::{
    files::list::{self as file_list, FileListArgs},
    listing::browse,
};
use crate::{
    completion,
    tables::{library::EPISODES, video::VIDEOS},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl ls --filter 'status=ready,views>1000' --sort -views
  vsctl ls -q --filter tag=genre=short | xargs -n1 vsctl download

Keys: every column, as in size>1GiB, length<5min or 'created>7d ago'; every key
of the JSON, such as year, kind, series or watched; and tag=K or tag=K=V.
Operators: = != > >= < <= and ~ for contains. For the trash: status=trashed.";

pub(crate) const FIND_AFTER_HELP: &str = "\
Examples:
  vsctl find matrix
  vsctl find holiday 2019 --sort title";

/// How often `--watch` reads the list.
const WATCH_INTERVAL: Duration = Duration::from_secs(2);

/// List videos, newest first
#[derive(Args, Debug, Default)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct LsArgs {
    /// Only videos with all these words, or with a file of this SHA-256
    #[arg(value_name = "WORD", add = ArgValueCompleter::new(completion::videos_and_folders))]
    pub(super) words: Vec<String>,
    /// Only videos that match all of these conditions
    #[arg(long, value_name = "KEY OP VALUE,…", default_value = "", hide_default_value = true)]
    #[arg(add = ArgValueCompleter::new(completion::filters))]
    pub(super) filter: String,
    /// Only videos in this folder or below it
    #[arg(long, value_name = "PATH", default_value = "", hide_default_value = true)]
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    pub(super) folder: String,
    /// continue, next, recent, recorded, films or clips
    #[arg(long, value_name = "NAME")]
    #[arg(conflicts_with_all = ["words", "filter", "folder", "sort", "watch", "posters"])]
    list: Option<VideoList>,
    /// Sort by this key; -KEY for descending order
    #[arg(long, value_name = "[-]KEY", allow_hyphen_values = true)]
    #[arg(add = ArgValueCompleter::new(completion::sort_keys))]
    pub(super) sort: Option<String>,
    /// Maximum results [default: 100; all if piped, except JSON and YAML]
    #[arg(short = 'n', long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    limit: Option<u32>,
    /// Continue from the previous page's `next` token
    #[arg(long, value_name = "TOKEN")]
    page_token: Option<String>,
    /// Follow changes until interrupted
    #[arg(short, long)]
    pub(crate) watch: bool,
    /// Show each video's poster
    #[arg(long, conflicts_with = "watch")]
    pub(super) posters: bool,
    /// For admins: list what this account sees
    #[arg(long = "as", value_name = "NAME", conflicts_with = "list", hide_short_help = true)]
    as_account: Option<String>,
    #[command(flatten)]
    pub(super) file_list: FileListArgs,
}

impl LsArgs {
    pub(super) fn to_query(&self, app: &App) -> Result<Query, Failure> {
        Ok(Query {
            filter: Filter::parse(&self.filter)?.with_words(&self.words).in_folder(&self.folder),
            sort: self.sort.as_deref().map(Sort::parse).transpose()?,
            limit: usize::try_from(app.list_limit(self.limit)).unwrap_or(usize::MAX),
            from: self.page_token.as_deref().map(PageToken::parse).transpose()?.unwrap_or_default(),
        })
    }

    /// The arguments that list the videos in the trash with all these words.
    pub(super) fn in_trash(words: Vec<String>) -> Self {
        Self {
            words,
            filter: "status=trashed".to_owned(),
            limit: Some(u32::MAX),
            ..Self::default()
        }
    }
}

/// Runs `vsctl ls` and `vsctl find`.
pub(crate) async fn run(args: LsArgs, app: &App) -> anyhow::Result<Exit> {
    if args.file_list.files {
        return file_list::run(&args.file_list, &args.folder, &args.words, args.limit, app).await;
    }
    if let Some(list) = args.list {
        return print_list(list, &args, app).await;
    }

    VIDEOS.check(&app.style)?;
    let query = args.to_query(app)?;
    let account = args.as_account.as_deref();
    if args.watch {
        return watch(&query, account, app).await;
    }

    let listed = query.fetch(|request| fetch_page_as(request, account, app)).await?;
    app.print_staleness(listed.age_ms);
    let next = listed.next.map(|token| token.to_text());
    let rows: Vec<_> = listed.items.iter().map(VideoRow::new).collect();
    if args.posters {
        super::posters::draw(&listed.items, app).await?;
    } else {
        output::list(&app.style, &VIDEOS, &rows, next.as_deref())?;
    }
    app.print_next_page(next.as_deref());

    // gh takes the keys after `--json`.
    if let ([], [word]) = (&listed.items[..], &args.words[..])
        && app.style.is_document()
        && word.contains(',')
    {
        app.ui.message("no matches; to select keys, use `--columns id,title`");
    }

    if listed.items.is_empty() && app.style.format == OutputFormat::Table && args.filter.is_empty()
    {
        if let Some(account) = account {
            app.ui.message(&format!("no matching videos are visible to {}", sanitize(account)));
        } else if args.words.is_empty() && !args.folder.is_empty() {
            app.ui.message("no videos in this folder; see `vsctl folder ls`, or add `--files`");
        } else if args.words.is_empty() {
            app.ui.message("no videos yet; upload one: `vsctl upload FILE`");
        } else if !file_list::mention_matches(&args.folder, &args.words, app).await {
            app.ui.message(
                "no matches; to list something other than videos, try e.g. `vsctl node ls`",
            );
        }
    }
    Ok(Exit::Ok)
}

/// Prints one of the lists that the library keeps for each account.
async fn print_list(VideoList(shelf): VideoList, args: &LsArgs, app: &App) -> anyhow::Result<Exit> {
    EPISODES.check(&app.style)?;
    let offset = args.page_token.as_deref().unwrap_or("0").parse();
    let offset =
        offset.map_err(|_| Failure::new(ErrorCode::Invalid, "invalid page token for this list"))?;

    let listed = browse(shelf, "", offset, app.list_limit(args.limit), app).await?;
    let next = listed.next_offset(offset).map(|next| next.to_string());
    let rows: Vec<_> = listed.videos().map(VideoRow::new).collect();
    output::list(&app.style, &EPISODES, &rows, next.as_deref())?;
    app.print_next_page(next.as_deref());
    Ok(Exit::Ok)
}

/// Redraws the list on a terminal. Otherwise writes the changed videos, or the whole list again if
/// the format is a document.
async fn watch(query: &Query, account: Option<&str>, app: &App) -> anyhow::Result<Exit> {
    let redraw = app.style.is_for_people() && io::stdout().is_terminal();
    let mut known: Option<HashMap<String, VideoRow>> = None;
    loop {
        let videos = query.fetch(|request| fetch_page_as(request, account, app)).await?.items;
        let items: Vec<_> = videos.iter().map(VideoRow::new).collect();

        let mut changed = Vec::new();
        for (video, row) in videos.iter().zip(&items) {
            if known.as_ref().is_none_or(|known| known.get(&video.id) != Some(row)) {
                changed.push(row.clone());
            }
        }
        let is_first = known.is_none();
        let has_shrunk = known.as_ref().is_some_and(|known| known.len() > items.len());
        let has_changed = has_shrunk || !changed.is_empty();

        if redraw && (is_first || has_changed) {
            output::write(CLEAR)?;
            output::list(&app.style, &VIDEOS, &items, None)?;
        } else if is_first || (app.style.is_document() && has_changed) {
            output::list(&app.style, &VIDEOS, &items, None)?;
        } else if !changed.is_empty() && !redraw {
            output::append(&app.style, &VIDEOS, &changed)?;
        }

        known = Some(videos.into_iter().map(|video| video.id).zip(items).collect());
        tokio::time::sleep(WATCH_INTERVAL).await;
    }
}

/// A page of what this account sees, or else the caller.
async fn fetch_page_as(
    request: v1::ListVideosRequest,
    account: Option<&str>,
    app: &App,
) -> Result<v1::ListVideosResponse, Failure> {
    let Some(account) = account else { return fetch_page(request, app).await };
    if account.is_empty() {
        return Err(Failure::new(ErrorCode::Invalid, "`--as` requires an account name"));
    }

    app.check_cluster_version().await?;
    fetch_page(v1::ListVideosRequest { as_account: account.to_owned(), ..request }, app).await
}
