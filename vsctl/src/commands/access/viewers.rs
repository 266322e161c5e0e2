//! `vsctl video viewers`: chooses the accounts that see a video.

use std::collections::HashSet;

use clap::{ArgGroup, Args};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{sanitize, shell_quote},
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::app::App;

use super::{lists::list_item, seen_by, stopped_links};
use crate::{
    commands::{
        related::{Related, RelatedArgs},
        widening::agrees,
    },
    completion,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl video viewers @last ana,group:family
  vsctl video viewers @last --everyone

The owner, operators and admins can always see the video. Restricting it stops
its earlier links. Folder restrictions also apply. If they exclude someone you
name, the command asks first, and offers to move the video.";

/// Choose who can see a video
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP, group = ArgGroup::new("audience").required(true))]
#[command(override_usage = "vsctl video viewers <ID> <NAMES|--nobody|--everyone>")]
pub(crate) struct ViewersArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
    /// Only these accounts, and groups as group:NAME
    #[arg(value_delimiter = ',', value_parser = list_item(), group = "audience")]
    names: Vec<String>,
    /// No other account
    #[arg(long, group = "audience")]
    nobody: bool,
    /// Every account
    #[arg(long, group = "audience")]
    everyone: bool,
    /// Also move it into this folder
    #[arg(long, value_name = "PATH")]
    move_to: Option<String>,
    #[command(flatten)]
    related: RelatedArgs,
    /// Also hide its copies, and close every other way to it
    #[arg(long, conflicts_with = "everyone")]
    close_all: bool,
}

/// Runs `vsctl video viewers`.
pub(crate) async fn run(args: ViewersArgs, app: &App) -> anyhow::Result<Exit> {
    let video = app.resolve_video(&args.id).await?;
    let found =
        app.query(v1::GetVideoRequest { video, ..Default::default() }, rpc!(meta.get_video));
    let video = found.await?.video.unwrap_or_default();
    let related =
        args.related.decide(std::slice::from_ref(&video.id), "set their viewers too?", app).await?;
    let mut request = v1::SetViewersRequest {
        video: video.id.clone(),
        private: !args.everyone,
        viewers: args.names,
        move_to: args.move_to,
        dry_run: true,
        with_related: related.are_meant,
    };

    let plan = app.query(request.clone(), rpc!(access.set_viewers)).await?;
    if let Some(shortfall) = plan.shortfall {
        request = settle(shortfall, request, app).await?;
    }
    if !app.dry_run {
        let request = v1::SetViewersRequest { dry_run: false, ..request };
        app.mutate(request, rpc!(access.set_viewers)).await?;
    }

    let what = sanitize(&format!("the viewers of {}", video.title));
    app.report_change(&format!("set {what}"), &format!("set {what}"));
    if related.are_meant || !args.close_all {
        related.report(app);
    }
    if !args.everyone && !app.dry_run {
        offer_to_close(&video.id, args.close_all, &related, app).await?;
    }

    let followers = if related.are_meant { related.videos } else { Vec::new() };
    let changed = Vec::from_iter(followers.into_iter().map(|video| video.id).chain([video.id]));
    if !args.close_all {
        stopped_links::offer_for_videos(&changed, app).await?;
    }
    seen_by::print_for_videos(&changed, app).await;
    Ok(Exit::Ok)
}

/// Names each way in which others can still watch the video, and closes those that the user wants closed.
async fn offer_to_close(
    video: &str,
    closes_all: bool,
    related: &Related,
    app: &App,
) -> Result<(), Failure> {
    let mut request = v1::ExposuresRequest { video: video.to_owned(), ids: Vec::new() };
    let mut exposures = match app.query(request.clone(), rpc!(access.list_exposures)).await {
        // An editor may have shut itself out.
        Err(failure)
            if !closes_all && matches!(failure.code, ErrorCode::NotFound | ErrorCode::Denied) =>
        {
            return Ok(());
        }
        listed => listed?.items,
    };

    // A copy that becomes private may have links, which are exposures only then.
    let mut named = HashSet::new();
    let mut closed = 0;
    loop {
        exposures.retain(|exposure| named.insert(exposure.id.clone()));
        request.ids = choose_exposures(&exposures, closes_all, related, app).await?;
        if request.ids.is_empty() {
            break;
        }
        closed += request.ids.len();
        exposures = app.mutate(request.clone(), rpc!(access.close_exposures)).await?.items;
    }

    if closed > 0 {
        app.ui.message(&format!("✓ revoked access through {closed} of these"));
    } else if !app.ui.asks() && exposures.iter().any(|exposure| !exposure.remedy.is_empty()) {
        app.ui.message("  to revoke this access, repeat the command with --close-all");
    }
    Ok(())
}

/// Names the exposures, and returns the ids of those that are to be closed.
async fn choose_exposures(
    exposures: &[v1::Exposure],
    closes_all: bool,
    related: &Related,
    app: &App,
) -> Result<Vec<String>, Failure> {
    let mut chosen = Vec::new();
    for v1::Exposure { id, what, remedy, .. } in exposures {
        app.ui.message(&format!("! {}", sanitize(what)));
        if remedy.is_empty() {
            app.ui.message("  only its owner or an admin can change this");
            continue;
        }

        let was_asked = related.videos.iter().any(|video| video.id == *id);
        if closes_all
            || (app.ui.asks()
                && !was_asked
                && agrees(&format!("{}?", sanitize(remedy)), app).await?)
        {
            chosen.push(id.clone());
        }
    }
    Ok(chosen)
}

/// What to do instead of a change that would not let in all whom it names: the move that would, if
/// a person agrees, and the change as it is with `--yes`.
async fn settle(
    shortfall: v1::Shortfall,
    request: v1::SetViewersRequest,
    app: &App,
) -> Result<v1::SetViewersRequest, Failure> {
    let what = sanitize(&shortfall.what);
    let offer = shortfall.move_to.map(|folder| v1::SetViewersRequest {
        private: shortfall.viewers.is_some(),
        viewers: shortfall.viewers.unwrap_or_default().names,
        move_to: Some(FolderPath::of_tag(&folder).to_string()),
        ..request.clone()
    });

    if app.ui.asks()
        && let Some(offer) = offer.as_ref()
    {
        let folder = offer.move_to.as_deref().unwrap_or_default();
        let people = if offer.private { offer.viewers.join(", ") } else { "everyone".to_owned() };
        app.ui.message(&format!("! {what}"));
        app.ui.confirm(&sanitize(&format!("move it to {folder} instead, for {people}?"))).await?;
        return Ok(offer.clone());
    }

    if !app.dry_run {
        let refuse = |failure: Failure| match &offer {
            Some(offer) => {
                failure.hint(format!("run `{}` instead, or add `--yes`", command_for(offer)))
            }
            None => failure,
        };
        app.ui.confirm(&format!("{what}; continue?")).await.map_err(refuse)?;
    }
    app.ui.message(&format!("! {what}"));
    Ok(request)
}

fn command_for(request: &v1::SetViewersRequest) -> String {
    let viewers = if request.private {
        shell_quote(&request.viewers.join(","))
    } else {
        "--everyone".to_owned()
    };
    let folder = shell_quote(request.move_to.as_deref().unwrap_or_default());
    sanitize(&format!(
        "vsctl video viewers {} {viewers} --move-to={folder}",
        short_id(&request.video)
    ))
}
