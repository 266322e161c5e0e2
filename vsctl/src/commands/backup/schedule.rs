//! `vsctl backup schedule`: the backup that the cluster makes each night by itself.

use std::path::Path;

use clap::Args;
use jiff::civil::Time;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    text::sanitize,
};
use vs_wire::v1;
use vsctl_backup::{
    create::guards::warn_if_on_own_disk,
    medium::{folder::place_of, place::is_in_bucket},
};
use vsctl_terminal::{app::App, output};

use crate::{
    commands::tier::options::NewBucketOptions,
    tables::tier::{SCHEDULES, ScheduleRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup schedule s3://films/backup --credentials-file keys --encrypt
  vsctl backup schedule /media/usb/films --node n1";

/// Back up now, and schedule a nightly backup
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ScheduleArgs {
    /// s3://BUCKET/PREFIX, or a folder [default: show the schedule]
    place: Option<String>,
    /// The node with the folder, if there are several
    #[arg(long, value_name = "N", requires = "place")]
    node: Option<NodeId>,
    /// Start a new backup if the old one is missing
    #[arg(long, requires = "place")]
    new: bool,
    /// The time of day, in UTC
    #[arg(long, value_name = "HH:MM", default_value = "03:00", value_parser = parse_minute_of_day, requires = "place")]
    at: u32,
    /// Disable the schedule; existing backups are kept
    #[arg(long, conflicts_with = "place")]
    off: bool,
    #[command(flatten)]
    bucket: NewBucketOptions,
}

fn parse_minute_of_day(text: &str) -> Result<u32, &'static str> {
    let time = Time::strptime("%H:%M", text).map_err(|_| "expected HH:MM, such as 03:00")?;
    Ok(u32::from(time.hour().unsigned_abs()) * 60 + u32::from(time.minute().unsigned_abs()))
}

/// Runs `vsctl backup schedule`.
pub(super) async fn run(args: &ScheduleArgs, app: &App) -> anyhow::Result<Exit> {
    SCHEDULES.check(&app.style)?;
    let schedule = match &args.place {
        Some(place) => {
            let request = if is_in_bucket(place) {
                prepare_bucket(place, args, app).await?
            } else {
                prepare_folder(place, args, app).await?
            };
            turn_on(place, request, app).await?
        }
        None if args.bucket != NewBucketOptions::default() => {
            return Err(Failure::new(ErrorCode::Invalid, "these options require a destination")
                .hint("add s3://BUCKET/PREFIX")
                .into());
        }
        None if args.off => {
            let schedule = set(v1::SetBackupScheduleRequest::default(), app).await?;
            app.report_change("disable the nightly backup", "disabled the nightly backup");
            schedule
        }
        None => app.query(v1::GetBackupScheduleRequest {}, rpc!(tiers.get_backup_schedule)).await?,
    };
    if app.style.is_plain() && (args.place.is_some() || args.off) {
        return Ok(Exit::Ok);
    }

    let row = schedule.bucket.as_ref().map(|bucket| ScheduleRow::new(&schedule, bucket));
    output::list(&app.style, &SCHEDULES, row.as_slice(), None)?;
    if !schedule.error.is_empty() && app.style.is_for_people() {
        app.ui.message(&sanitize(&format!("! {}", schedule.error)));
    }
    Ok(Exit::Ok)
}

/// Has the cluster try the bucket, and saves a new key. Returns the request that sets the schedule.
async fn prepare_bucket(
    place: &str,
    args: &ScheduleArgs,
    app: &App,
) -> Result<v1::SetBackupScheduleRequest, Failure> {
    if args.node.is_some() || args.new {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "`--node` and `--new` apply only to a folder",
        )
        .hint("remove these options"));
    }

    let (bucket, key) = args.bucket.read(place, "backup", app).await?;
    let trial = v1::SetBackupScheduleRequest {
        bucket: Some(bucket),
        minute_of_day: args.at,
        dry_run: true,
        ..Default::default()
    };

    // A mistake leaves no key behind, and nothing is encrypted with a key that is not saved.
    app.query_long_running(trial.clone(), rpc!(tiers.set_backup_schedule)).await?;
    if let Some(key) = key {
        key.save(place, app)?;
    }
    Ok(trial)
}

async fn prepare_folder(
    path: &str,
    args: &ScheduleArgs,
    app: &App,
) -> Result<v1::SetBackupScheduleRequest, Failure> {
    let invalid = |what: String, hint: &str| Err(Failure::new(ErrorCode::Invalid, what).hint(hint));
    if !Path::new(path).is_absolute() {
        let hint = "specify the path on the node, such as /media/usb/films, or s3://BUCKET/PREFIX";
        return invalid(format!("{path} is not an absolute path"), hint);
    }
    if args.bucket != NewBucketOptions::default() {
        return invalid(
            format!("{path} is a folder, but these options apply only to a bucket"),
            "remove these options",
        );
    }

    let mut nodes = app.status().await?.nodes;
    nodes.retain(|node| !node.is_removed());
    let node = match (args.node, nodes.as_slice()) {
        (Some(node), _) => node.0,
        (None, [only]) => only.id,
        (None, _) => {
            return invalid(
                format!("cannot determine which node has {path}"),
                "add `--node N`; `vsctl node ls` lists them",
            );
        }
    };

    warn_if_on_own_disk(Path::new(path), app).await?;
    Ok(v1::SetBackupScheduleRequest {
        bucket: Some(v1::BucketSettings { place: place_of(Path::new(path)), ..Default::default() }),
        minute_of_day: args.at,
        node: Some(node),
        is_new: args.new,
        dry_run: false,
    })
}

async fn turn_on(
    place: &str,
    request: v1::SetBackupScheduleRequest,
    app: &App,
) -> Result<v1::BackupSchedule, Failure> {
    let minute = request.minute_of_day;
    let nightly = format!("every night at {:02}:{:02} UTC", minute / 60, minute % 60);
    let schedule = set(request, app).await?;
    app.report_change(
        &format!("back up to {place} now and then {nightly}"),
        &format!(
            "backing up to {place} now and then {nightly}\n  check the result: vsctl backup schedule"
        ),
    );
    Ok(schedule)
}

async fn set(
    request: v1::SetBackupScheduleRequest,
    app: &App,
) -> Result<v1::BackupSchedule, Failure> {
    let request = v1::SetBackupScheduleRequest { dry_run: app.dry_run, ..request };
    app.mutate_long_running(request, rpc!(tiers.set_backup_schedule)).await
}
