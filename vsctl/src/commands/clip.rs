//! `vsctl clip`: a part of a video as a new one, or in its place.

use std::{
    io::{self, IsTerminal},
    time::Duration,
};

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{Exit, Failure},
    text::sanitize,
    unit::{format_position, millis, parse_position},
};
use vs_json::clips::ClipRow;
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::App,
    output::{self, human},
};
use vsctl_transfer::upload::resume::new_upload;

use super::{access::seen_by, open_copies};
use crate::{completion, tables::clip::CLIPS};

const AFTER_HELP: &str = "\
Examples:
  vsctl clip Wedding --from 12:30 --to 14:05 --title \"The toast\"
  vsctl clip @last --from 3m --replace

Nothing is re-encoded, so the clip starts at the first keyframe at or after
--from. Subtitles, chapters and messages are shifted to match. If the original
cannot be cut, the clip is made of the tracks for playback, and --replace asks.";

/// Cut a clip from a video, without re-encoding
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ClipArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
    /// Start time, such as 1:30 or 90s [default: the start]
    #[arg(long, value_name = "TIME", value_parser = parse_position, required_unless_present = "to")]
    from: Option<Duration>,
    /// End time [default: the end]
    #[arg(long, value_name = "TIME", value_parser = parse_position)]
    to: Option<Duration>,
    /// The new video's title
    #[arg(long, conflicts_with = "replace")]
    title: Option<String>,
    /// Keep the id and the links; the uncut video goes to the trash
    #[arg(long)]
    replace: bool,
}

/// Runs `vsctl clip`.
pub(crate) async fn run(args: ClipArgs, app: &App) -> anyhow::Result<Exit> {
    CLIPS.check(&app.style)?;

    let request = v1::MakeClipRequest {
        video: app.resolve_video(&args.id).await?,
        from_ms: args.from.map_or(0, millis),
        to_ms: args.to.map(millis),
        title: args.title.unwrap_or_default(),
        replace: args.replace,
        upload: new_upload().to_string(),
        if_revision: 0,
        dry_run: true,
        accept_loss: false,
    };
    let plan = app.query(request.clone(), rpc!(clips.make_clip)).await?;
    let uncut = plan.video.clone().unwrap_or_default();

    let accept_loss = args.replace && !plan.losses.is_empty() && !app.dry_run;
    if accept_loss {
        confirm_losses(&plan, app).await?;
    }
    let request = v1::MakeClipRequest { accept_loss, ..request };

    let clip = if app.dry_run { plan } else { cut(request, &uncut, app).await? };
    print_outcome(&clip, &uncut, args.replace, app).await;
    output::data(&app.style, &CLIPS, &ClipRow::new(&clip))?;
    if !clip.uncut.is_empty() {
        open_copies::offer_to_trash(&[clip.uncut], "others can still watch it uncut", app).await?;
    }
    Ok(Exit::Ok)
}

/// Says what a trim would lose of the original, and asks.
async fn confirm_losses(plan: &v1::Clip, app: &App) -> Result<(), Failure> {
    output::warn("! the trimmed video would lose a part of the original:");
    for loss in &plan.losses {
        output::warn(&format!("  {}", sanitize(loss)));
    }
    app.ui.confirm("trim it anyway, and move the original to the trash?").await
}

async fn cut(
    planned: v1::MakeClipRequest,
    uncut: &v1::Video,
    app: &App,
) -> Result<v1::Clip, Failure> {
    // The same marks would cut more off a video that was trimmed meanwhile.
    let request = v1::MakeClipRequest {
        video: uncut.id.clone(),
        if_revision: uncut.revision,
        dry_run: false,
        ..planned
    };
    let look = if request.replace {
        format!("vsctl show {}", short_id(&uncut.id))
    } else {
        "vsctl ls".to_owned()
    };
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; the cut continues on the server, so check before retrying: {look}"
    )));

    if io::stderr().is_terminal() {
        app.ui.message(&format!("cutting {}…", sanitize(&uncut.title)));
    }
    let clip = app.mutate_until_done(request, rpc!(clips.make_clip)).await;

    app.ui.set_interrupt_message(None);
    clip
}

async fn print_outcome(clip: &v1::Clip, uncut: &v1::Video, replaces: bool, app: &App) {
    let kept = format!("{} to {}", format_position(clip.start_ms), format_position(clip.end_ms));
    let title = sanitize(&uncut.title);
    let result = clip.video.clone().unwrap_or_default();
    let id = short_id(&result.id);

    if replaces {
        let plan = format!("keep {kept} of {title} ({id}), and move the uncut video to the trash");
        app.report_change(&plan, &format!("trimmed {title} ({id}), keeping {kept}"));
    } else {
        let done = format!("created {} ({id}) from {kept}", sanitize(&result.title));
        app.report_change(&format!("create a new video from {kept} of {title}"), &done);
    }

    if clip.start_moved_ms > 0 {
        let seconds = clip.start_moved_ms as f64 / 1_000.0;
        app.ui.message(&format!("  it starts {seconds} s after --from, at the next keyframe"));
    }
    // The losses of a trim were shown before it.
    let is_known = |warning| replaces && !app.dry_run && clip.losses.contains(warning);
    for warning in clip.warnings.iter().filter(|warning| !is_known(*warning)) {
        app.ui.message(&format!("! {}", sanitize(warning)));
    }

    if !clip.uncut.is_empty() {
        print_former("the uncut video", &clip.uncut, app).await;
    } else if !app.dry_run {
        seen_by::print_for_videos(&[result.id], app).await;
    }
}

/// Says where the content is that a video has had until now, and for how long.
pub(super) async fn print_former(noun: &str, id: &str, app: &App) {
    let request = v1::GetVideoRequest { video: id.to_owned(), ..Default::default() };
    let former =
        app.query(request, rpc!(meta.get_video)).await.ok().and_then(|detail| detail.video);
    let expiry = match former.map_or(0, |video| video.purge_at_ms) {
        0 => String::new(),
        at_ms => format!(", to be purged {}", human::when(&app.style, at_ms)),
    };

    let id = short_id(id);
    app.ui.message(&format!(
        "  {noun} is in the trash as {id}{expiry}\n  to keep it: vsctl video restore {id}"
    ));
}
