//! `vsctl video mark` and `vsctl video skip`: the parts of a video that players offer to skip, and the
//! kinds that they skip without asking.

use std::time::Duration;

use clap::{ArgGroup, Args};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
    unit::{format_position, millis, parse_position},
};
use vs_json::video::MarkRow;
use vs_library::marks::{Mark, MarkKind, Skips, check_marks};
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Schema, keys, row},
    },
};

use crate::{completion, tables::library::MARKS};

const MARK_AFTER_HELP: &str = "\
Examples:
  vsctl video mark @last intro --from 0:30 --to 1:45
  vsctl video mark @last credits --from 41:10
  vsctl video mark @last sponsor --rm

Without a kind it lists the marks. A new mark replaces those that it overlaps,
and any other of its kind except `sponsor`. Nothing is cut from the video.";
const SKIP_AFTER_HELP: &str = "\
Examples:
  vsctl video skip intro,sponsor
  vsctl video skip --nothing

Applies to your account, in vsplay and in the browser. Without an argument,
prints the current setting.";

/// Mark an intro, a recap, credits or a sponsor
#[derive(Args, Debug)]
#[command(after_help = MARK_AFTER_HELP, group = ArgGroup::new("change").multiple(true).requires("kind"))]
pub(crate) struct MarkArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
    /// intro, recap, credits or sponsor
    #[arg(value_parser = MarkKind::parse, requires = "change")]
    kind: Option<MarkKind>,
    /// Start of the mark, as in 1:30 or 90s [default: 0]
    #[arg(long, value_name = "TIME", value_parser = parse_position, group = "change")]
    from: Option<Duration>,
    /// End of the mark [default: the video's end]
    #[arg(long, value_name = "TIME", value_parser = parse_position, group = "change")]
    to: Option<Duration>,
    /// Remove the marks of this kind
    #[arg(long, group = "change", conflicts_with_all = ["from", "to"])]
    rm: bool,
}

/// Choose the marks that your players skip automatically
#[derive(Args, Debug)]
#[command(after_help = SKIP_AFTER_HELP)]
pub(crate) struct SkipArgs {
    /// Any of intro, recap, credits and sponsor
    #[arg(value_delimiter = ',', value_parser = |name: &str| MarkKind::parse(name.trim()))]
    kinds: Vec<MarkKind>,
    /// Never skip automatically
    #[arg(long, conflicts_with = "kinds")]
    nothing: bool,
}

row! {
    /// The kinds of marks that an account skips.
    struct SkipsRow(skips: &Skips) {
        kinds: Vec<&'static str> = skips.iter().map(|kind| kind.as_str()).collect(),
    }
}

static SKIPS: Schema = Schema { id: "kinds", keys: keys::<SkipsRow>, columns: &[] };

/// Runs `vsctl video mark`.
pub(super) async fn mark(args: MarkArgs, app: &App) -> anyhow::Result<Exit> {
    MARKS.check(&app.style)?;

    let request =
        v1::GetVideoRequest { video: app.resolve_video(&args.id).await?, ..Default::default() };
    let detail = app.query(request, rpc!(meta.get_video)).await?;
    let video = detail.video.unwrap_or_default();
    let title = sanitize(&video.title);
    let mut marks: Vec<Mark> = detail.marks.iter().map(Into::into).collect();

    match args.kind {
        None if marks.is_empty() && app.style.is_plain() => {
            app.ui.message(&format!("{title} has no marks"))
        }
        None => {}
        Some(kind) if args.rm => {
            if marks.extract_if(.., |mark| mark.kind == kind).count() == 0 {
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("{title} has no {kind} mark"),
                )
                .into());
            }
            store(&marks, &video, app).await?;
            let what = format!("the {kind} marks from {title}");
            app.report_change(&format!("remove {what}"), &format!("removed {what}"));
        }
        Some(kind) => {
            let new = new_mark(kind, &args, video.duration_ms)?;
            let before = std::mem::take(&mut marks);
            marks = with_mark(before.clone(), new);
            store(&marks, &video, app).await?;
            app.report_change(
                &format!("mark the {new} in {title}"),
                &format!("marked the {new} in {title}"),
            );
            for replaced in before.iter().filter(|old| !marks.contains(old)) {
                app.ui.message(&format!("! this replaces the {replaced}"));
            }
        }
    }

    let rows: Vec<_> = marks.into_iter().map(|mark| MarkRow::new(&mark.into())).collect();
    output::list(&app.style, &MARKS, &rows, None)?;
    Ok(Exit::Ok)
}

fn new_mark(kind: MarkKind, args: &MarkArgs, duration_ms: u64) -> Result<Mark, Failure> {
    let start_ms = args.from.map_or(0, millis);
    if start_ms >= duration_ms {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!(
                "--from must be before the end of the video ({})",
                format_position(duration_ms)
            ),
        ));
    }

    let mark =
        Mark { kind, start_ms, end_ms: args.to.map_or(duration_ms, millis).min(duration_ms) };
    check_marks(&[mark]).map(|()| mark)
}

fn with_mark(mut marks: Vec<Mark>, new: Mark) -> Vec<Mark> {
    let is_replaced =
        |old: &Mark| old.overlaps(new) || (old.kind == new.kind && new.kind != MarkKind::Sponsor);
    marks.retain(|old| !is_replaced(old));
    marks.push(new);
    marks.sort_by_key(|mark| mark.start_ms);
    marks
}

async fn store(marks: &[Mark], video: &v1::Video, app: &App) -> Result<(), Failure> {
    let marks = v1::Marks { items: marks.iter().copied().map(Into::into).collect() };
    let request = v1::EditVideoRequest {
        video: video.id.clone(),
        facts: Some(v1::VideoFacts { marks: Some(marks), ..Default::default() }),
        if_revision: video.revision,
        dry_run: app.dry_run,
        ..Default::default()
    };
    app.mutate(request, rpc!(meta.edit_video)).await.map(drop)
}

/// Runs `vsctl video skip`.
pub(super) async fn skip(args: SkipArgs, app: &App) -> anyhow::Result<Exit> {
    SKIPS.check(&app.style)?;

    let chosen = (args.nothing || !args.kinds.is_empty()).then(|| Skips::from_iter(args.kinds));
    let to_store = if app.dry_run { None } else { chosen.clone() };
    let request = v1::ChooseSkipsRequest { skips: to_store.map(Into::into) };
    let stored = app.query(request, rpc!(library.choose_skips)).await?;

    let row = SkipsRow::new(&chosen.clone().unwrap_or_else(|| stored.into()));
    let kinds = if row.kinds.is_empty() { "nothing".to_owned() } else { row.kinds.join(", ") };
    if chosen.is_some() {
        app.report_change(
            &format!("set your players to skip {kinds}"),
            &format!("your players now skip {kinds} automatically"),
        );
        output::data(&app.style, &SKIPS, &row)?;
    } else {
        output::item(&app.style, &SKIPS, &row, |_, _| kinds + "\n")?;
    }
    Ok(Exit::Ok)
}

#[cfg(test)]
mod tests {
    use vs_library::marks::MarkKind::{Intro, Recap, Sponsor};

    use super::*;

    #[test]
    fn a_new_mark_replaces_what_it_overlaps_and_the_only_one_of_its_kind() {
        let mark = |kind, start_ms| Mark { kind, start_ms, end_ms: start_ms + 10 };
        let old = vec![mark(Intro, 0), mark(Recap, 20), mark(Sponsor, 40)];

        assert_eq!(with_mark(old.clone(), mark(Intro, 25)), [mark(Intro, 25), mark(Sponsor, 40)]);
        assert_eq!(with_mark(old, mark(Sponsor, 10)).len(), 4);
    }
}
