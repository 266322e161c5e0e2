//! `vsctl redundancy …`: the current and the target redundancy of videos, and what it costs.

use std::collections::HashSet;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::{cli::OutputFormat, rpc};
use vs_core::{
    error::{Exit, Failure},
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize},
    unit::human_bytes,
};
use vs_json::{efficiency::EfficiencyRow, video::RedundancyRow};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{self, human},
};
use vsctl_transfer::upload::options::Redundancy;

use super::names::confirm_unless_all_found;
use crate::{
    completion,
    tables::{
        redundancy::{EFFICIENCIES, REDUNDANCIES, SCHEME_CHOICES},
        scheme::with_replicas,
        tier::requests,
    },
};

/// The setting for the scheme of cold videos.
pub(crate) const COLD_SETTING: &str = "redundancy.cold";

const AFTER_HELP: &str = "\
Examples:
  vsctl redundancy show @last
  vsctl redundancy set 8f3c2a1e erasure";
const SHOW_AFTER_HELP: &str = "\
Examples:
  vsctl redundancy show
  vsctl redundancy show @last -o json";
const SET_AFTER_HELP: &str = "\
Examples:
  vsctl redundancy set 8f3c2a1e 77aa01bc erasure
  vsctl redundancy set @last erasure:2+1 --dry-run

`erasure` means erasure:3+2, which needs 5 nodes. erasure:2+2 and erasure:3+1
need 4, and erasure:2+1 needs 3. The second number is how many may be lost.

The cluster rewrites the videos in the background: `vsctl job ls`. A scheme that
needs more nodes than the cluster has is deferred until they are added.";
const CLEAR_AFTER_HELP: &str = "\
Examples:
  vsctl redundancy clear 8f3c2a1e
  vsctl redundancy clear @last --dry-run

The scheme is chosen automatically again, based on age and views.";
const RECOMMEND_AFTER_HELP: &str = "\
Examples:
  vsctl redundancy recommend
  vsctl redundancy recommend -o json";
const EFFICIENCY_AFTER_HELP: &str = "\
Examples:
  vsctl redundancy efficiency
  vsctl redundancy efficiency -o json

LOSSES is how many nodes may be lost. MEASURED also counts init segments, parity
of short stripes and missing replicas. WOULD FREE is the space that you gain if
all videos get that scheme.";

/// Show and set how videos are replicated or erasure-coded
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum RedundancyCommand {
    #[command(aliases = ["get", "describe", "ls", "list"])]
    Show(ShowArgs),
    Set(SetArgs),
    Clear(ClearArgs),
    Recommend(RecommendArgs),
    Efficiency(EfficiencyArgs),
}

/// Show the current and target redundancy of videos, and why
#[derive(Args, Debug)]
#[command(after_help = SHOW_AFTER_HELP)]
pub(crate) struct ShowArgs {
    /// Ids, unique prefixes, exact titles or @last [default: all]
    #[arg(value_name = "VIDEO", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) videos: Vec<String>,
    /// List at most this many [default: 100; all if piped, except JSON and YAML]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    limit: Option<u32>,
    /// Continue from the previous page's `next` token
    #[arg(long, value_name = "TOKEN", conflicts_with = "videos")]
    page_token: Option<String>,
}

/// Set the redundancy of videos, overriding the policy
#[derive(Args, Debug)]
#[command(after_help = SET_AFTER_HELP)]
pub(crate) struct SetArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "VIDEO", required = true, add = ArgValueCompleter::new(completion::videos))]
    pub(crate) videos: Vec<String>,
    /// auto, replicate:N, erasure, erasure:K+M or tier:NAME
    #[arg(value_name = "SCHEME", required = true)]
    scheme: Redundancy,
}

/// Remove the override; the policy decides again
#[derive(Args, Debug)]
#[command(after_help = CLEAR_AFTER_HELP)]
pub(crate) struct ClearArgs {
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "VIDEO", required = true, add = ArgValueCompleter::new(completion::videos))]
    pub(crate) videos: Vec<String>,
}

/// List videos whose redundancy differs from the target
#[derive(Args, Debug)]
#[command(after_help = RECOMMEND_AFTER_HELP)]
pub(crate) struct RecommendArgs {}

/// Compare the theoretical and measured cost of each scheme
#[derive(Args, Debug)]
#[command(after_help = EFFICIENCY_AFTER_HELP)]
pub(crate) struct EfficiencyArgs {}

/// Runs a subcommand of `vsctl redundancy`.
pub(crate) async fn run(command: RedundancyCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        RedundancyCommand::Show(args) => show(args, app).await,
        RedundancyCommand::Set(args) => set(&args.videos, args.scheme, app).await,
        RedundancyCommand::Clear(args) => set(&args.videos, Redundancy::Auto, app).await,
        RedundancyCommand::Recommend(RecommendArgs {}) => recommend(app).await,
        RedundancyCommand::Efficiency(EfficiencyArgs {}) => efficiency(app).await,
    }
}

async fn page(
    video: String,
    limit: u32,
    page_token: String,
    app: &App,
) -> Result<v1::ListRedundancyResponse, Failure> {
    let request =
        v1::ListRedundancyRequest { consistency: app.consistency(), video, limit, page_token };
    app.query(request, rpc!(meta.list_redundancy)).await
}

/// The redundancy of at most `limit` videos, and the token of the next page.
async fn fetch_redundancy(
    limit: usize,
    from: String,
    app: &App,
) -> Result<(Vec<v1::RedundancyInfo>, String), Failure> {
    let mut items = Vec::new();
    let mut token = from;
    loop {
        let left = u32::try_from(limit - items.len()).unwrap_or(u32::MAX);
        let page = page(String::new(), left.min(PAGE_ITEMS_MAX), token, app).await?;
        if items.is_empty() {
            app.print_staleness(page.age_ms);
        }
        items.extend(page.items);
        token = page.next_page_token;
        if token.is_empty() || items.len() >= limit {
            return Ok((items, token));
        }
    }
}

async fn show(args: ShowArgs, app: &App) -> anyhow::Result<Exit> {
    REDUNDANCIES.check(&app.style)?;
    if !args.videos.is_empty() {
        return for_each_video(&args.videos, app, false, async |video| {
            let answer = page(video, 1, String::new(), app).await?;
            app.print_staleness(answer.age_ms);
            Ok(answer.items.into_iter().next().unwrap_or_default())
        })
        .await;
    }

    let limit = usize::try_from(app.list_limit(args.limit)).unwrap_or(usize::MAX);
    let (items, next) = fetch_redundancy(limit, args.page_token.unwrap_or_default(), app).await?;
    let rows: Vec<_> = items.iter().map(RedundancyRow::new).collect();
    let next = Some(next).filter(|token| !token.is_empty());
    output::list(&app.style, &REDUNDANCIES, &rows, next.as_deref())?;
    app.print_next_page(next.as_deref());
    Ok(Exit::Ok)
}

async fn set(videos: &[String], scheme: Redundancy, app: &App) -> anyhow::Result<Exit> {
    REDUNDANCIES.check(&app.style)?;
    confirm_unless_all_found(videos, app).await?;
    if matches!(scheme, Redundancy::Erasure(_)) {
        review_erasure(videos, &scheme, app).await?;
    }

    for_each_video(videos, app, true, async |video| {
        let request = v1::SetRedundancyRequest {
            video,
            redundancy: scheme.to_string(),
            dry_run: app.dry_run,
        };
        let set = rpc!(meta.set_redundancy);

        // A dry run tells first whether other videos share the bytes and would change too.
        let dry_run = v1::SetRedundancyRequest { dry_run: true, ..request.clone() };
        let planned = app.query(dry_run, set).await?;
        if !planned.shared_with.is_empty() {
            let others = sanitize(&planned.shared_with.join(", "));
            app.ui.message(&format!(
                "! this also changes videos with the same content as {}: {others}",
                sanitize(&planned.title)
            ));
            if app.ui.can_prompt() && !app.dry_run {
                app.ui.confirm("change them all?").await?;
            }
        }

        let info = if app.dry_run { planned } else { app.mutate(request, set).await? };
        let mut done = change_message(&info, "will be changed to");
        if info.scheme != info.wanted {
            done += &format!("\n  progress: vsctl show {}", short_id(&info.video));
        }
        app.report_change(&change_message(&info, "becomes"), &done);
        Ok(info)
    })
    .await
}

/// Shows what each scheme would do for these videos, and asks once if the chosen one has risks.
async fn review_erasure(videos: &[String], scheme: &Redundancy, app: &App) -> Result<(), Failure> {
    let mut planned = Vec::new();
    for typed in videos {
        // A video that cannot be changed is reported when its turn comes.
        let Ok(video) = app.resolve_video(typed).await else { continue };
        let request =
            v1::SetRedundancyRequest { video, redundancy: scheme.to_string(), dry_run: true };
        planned.extend(app.query(request, rpc!(meta.set_redundancy)).await);
    }

    let Some(first) = planned.first() else { return Ok(()) };
    review_scheme(&planned, &first.warnings, app).await
}

/// Shows what each scheme would do for the videos that are cold now, and asks if the new value of `redundancy.cold` has risks.
pub(crate) async fn review_cold_scheme(value: u64, app: &App) -> Result<(), Failure> {
    let dry_run =
        v1::SetSettingRequest { name: COLD_SETTING.to_owned(), value: Some(value), dry_run: true };
    let planned = app.query(dry_run, rpc!(admin.set_setting)).await?;

    let (mut cold, _) = fetch_redundancy(usize::MAX, String::new(), app).await?;
    cold.retain(|info| info.is_cold);
    app.ui.message(&format!(
        "this applies to {} now; new and popular videos keep their replicas",
        counted(cold.len(), "cold video")
    ));
    review_scheme(&cold, &planned.warnings, app).await
}

/// Compares the schemes in a dry run, and before the question that `warnings` call for.
async fn review_scheme(
    videos: &[v1::RedundancyInfo],
    warnings: &[String],
    app: &App,
) -> Result<(), Failure> {
    let has_estimates = videos.iter().all(|info| !info.estimates.is_empty());
    if has_estimates && app.style.is_plain() && (app.dry_run || !warnings.is_empty()) {
        let table = output::table(&app.style, &SCHEME_CHOICES, &EfficiencyRow::of_videos(videos));
        app.ui.message(table.trim_end());
    }
    for warning in warnings {
        app.ui.message(&format!("! {}", sanitize(warning)));
    }

    if warnings.is_empty() || app.dry_run {
        return Ok(());
    }
    app.ui.confirm("use a scheme with one parity chunk?").await
}

/// `Big Buck Bunny (8f3c2a1e): erasure, replicate(3) becomes erasure(3+2)`.
fn change_message(info: &v1::RedundancyInfo, becomes: &str) -> String {
    let RedundancyRow { scheme, wanted, chosen, .. } = RedundancyRow::new(info);
    let now = scheme.unwrap_or_default();
    let target = wanted.unwrap_or_default();
    let shown = with_replicas(&now, info.logical_bytes, info.physical_bytes);
    let step = if now == target {
        if info.note.is_empty() { format!("is already {shown}") } else { format!("stays {shown}") }
    } else {
        format!("{now} {becomes} {target}")
    };
    let cost = match info.get_requests {
        0 => String::new(),
        gets => format!(
            "; {} in {}",
            human_bytes(info.logical_bytes),
            requests(info.put_requests, gets)
        ),
    };
    let note =
        if info.note.is_empty() { String::new() } else { format!("; {}", sanitize(&info.note)) };
    format!(
        "{} ({}): {}, {step}{cost}{note}",
        sanitize(&info.title),
        short_id(&info.video),
        sanitize(&chosen)
    )
}

/// Does the same to several videos, and continues after a failure. If `has_messages`, `act` has
/// told people the result, so rows are written only in other formats.
async fn for_each_video(
    typed: &[String],
    app: &App,
    has_messages: bool,
    act: impl AsyncFn(String) -> Result<v1::RedundancyInfo, Failure>,
) -> anyhow::Result<Exit> {
    let mut rows = Vec::new();
    let mut failures = Vec::new();
    for typed in typed {
        let result = match app.resolve_video(typed).await {
            Ok(name) => act(name).await,
            Err(failure) => Err(failure),
        };
        match result {
            Ok(info) => rows.push(RedundancyRow::new(&info)),
            Err(failure) => failures.push(failure),
        }
    }

    let is_shown = has_messages && app.style.is_plain();
    if !is_shown && (!rows.is_empty() || failures.is_empty()) {
        output::list(&app.style, &REDUNDANCIES, &rows, None)?;
    }
    exit_for_batch(failures, rows.len(), app)
}

async fn recommend(app: &App) -> anyhow::Result<Exit> {
    REDUNDANCIES.check(&app.style)?;
    let (mut items, _) = fetch_redundancy(usize::MAX, String::new(), app).await?;
    items.retain(|info| info.wanted != info.scheme);
    let rows: Vec<_> = items.iter().map(RedundancyRow::new).collect();
    output::list(&app.style, &REDUNDANCIES, &rows, None)?;

    // Videos that share an asset count once.
    let mut assets = HashSet::new();
    items.retain(|info| assets.insert(info.asset));
    let now = items.iter().map(|info| info.physical_bytes).sum::<u64>();
    let target = items.iter().map(|info| info.wanted_bytes).sum::<u64>();
    if app.style.format == OutputFormat::Table {
        app.ui.message(&match (rows.len(), now.checked_sub(target)) {
            (0, _) => "every video has its target redundancy".to_owned(),
            (_, Some(less)) => {
                format!("saves about {} of disk space", human::bytes(&app.style, less))
            }
            (_, None) => {
                format!("needs about {} more disk space", human::bytes(&app.style, target - now))
            }
        });
    }
    Ok(Exit::Ok)
}

async fn efficiency(app: &App) -> anyhow::Result<Exit> {
    EFFICIENCIES.check(&app.style)?;
    let (items, _) = fetch_redundancy(usize::MAX, String::new(), app).await?;
    let rows = EfficiencyRow::of_videos(&items);
    output::list(&app.style, &EFFICIENCIES, &rows, None)?;
    Ok(Exit::Ok)
}
