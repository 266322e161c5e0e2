//! `vsctl backup schedule`: the backup that the cluster makes each night by itself.

use clap::Args;
use jiff::civil::Time;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vs_wire::v1;

use crate::{
    app::App,
    commands::s3::options::NewBucketOptions,
    output,
    tables::tier::{SCHEDULES, ScheduleRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup schedule s3://films/backup --credentials-file keys --encrypt
  vsctl backup schedule

The first run begins at once. Without --credentials-file, the leader uses its
own AWS_* variables. A new key is written to backup.key, or to --key-file.";

/// Have the cluster back itself up to a bucket each night
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ScheduleArgs {
    /// s3://BUCKET/PREFIX [default: show the schedule]
    place: Option<String>,
    /// The time of day, in UTC
    #[arg(long, value_name = "HH:MM", default_value = "03:00", value_parser = parse_minute_of_day, requires = "place")]
    at: u32,
    /// Make no more backups; those that were made stay
    #[arg(long, conflicts_with = "place")]
    off: bool,
    #[command(flatten)]
    bucket: NewBucketOptions,
}

fn parse_minute_of_day(text: &str) -> Result<u32, &'static str> {
    let time = Time::strptime("%H:%M", text).map_err(|_| "write it like 03:00")?;
    Ok(u32::from(time.hour().unsigned_abs()) * 60 + u32::from(time.minute().unsigned_abs()))
}

/// Runs `vsctl backup schedule`.
pub(super) async fn run(args: &ScheduleArgs, app: &App) -> anyhow::Result<Exit> {
    SCHEDULES.check(&app.style)?;
    let schedule = match &args.place {
        Some(place) => turn_on(place, args, app).await?,
        None if args.bucket != NewBucketOptions::default() => {
            return Err(Failure::new(ErrorCode::Invalid, "these options need a place")
                .hint("add s3://BUCKET/PREFIX")
                .into());
        }
        None if args.off => {
            let schedule = set(v1::SetBackupScheduleRequest::default(), app).await?;
            app.print_change("turn the nightly backup off", "turned the nightly backup off");
            schedule
        }
        None => {
            app.query(
                "GetBackupSchedule",
                v1::GetBackupScheduleRequest {},
                rpc!(tiers.get_backup_schedule),
            )
            .await?
        }
    };
    if app.style.is_plain() && (args.place.is_some() || args.off) {
        return Ok(Exit::Ok);
    }

    let row = schedule.bucket.as_ref().map(|bucket| ScheduleRow::new(&schedule, bucket));
    output::list(&app.style, &SCHEDULES, row.as_slice(), None)?;
    if !schedule.error.is_empty() && app.style.is_for_people() {
        app.print_message(&sanitize(&format!("! {}", schedule.error)));
    }
    Ok(Exit::Ok)
}

async fn turn_on(
    place: &str,
    args: &ScheduleArgs,
    app: &App,
) -> Result<v1::BackupSchedule, Failure> {
    let (bucket, key) = args.bucket.read(place, "backup", app).await?;
    let trial = v1::SetBackupScheduleRequest {
        bucket: Some(bucket),
        minute_of_day: args.at,
        dry_run: true,
    };

    // A mistake leaves no key behind, and nothing is encrypted with a key that is not saved.
    app.query_long_running("SetBackupSchedule", trial.clone(), rpc!(tiers.set_backup_schedule))
        .await?;
    if let Some(key) = key {
        key.save(place, app)?;
    }

    let schedule = set(trial, app).await?;
    app.print_change(
        &format!("back up to {place} now, and each night"),
        &format!(
            "backing up to {place} now, and each night\n  see how it ends: vsctl backup schedule"
        ),
    );
    Ok(schedule)
}

async fn set(
    request: v1::SetBackupScheduleRequest,
    app: &App,
) -> Result<v1::BackupSchedule, Failure> {
    let request = v1::SetBackupScheduleRequest { dry_run: app.dry_run, ..request };
    app.mutate_long_running("SetBackupSchedule", request, rpc!(tiers.set_backup_schedule)).await
}
