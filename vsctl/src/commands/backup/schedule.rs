//! `vsctl backup schedule`: the backups that the cluster makes each night by itself.

use std::path::Path;

use clap::Args;
use jiff::civil::Time;
use vs_client::{cli::site::site_of_path, rpc};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    text::sanitize,
};
use vs_wire::v1;
use vsctl_backup::{
    medium::{folder::place_of, place::is_in_bucket},
    placement::warn_if_dependent,
};
use vsctl_terminal::{app::App, output};

use crate::{
    commands::tier::options::NewBucketOptions,
    tables::tier::{SCHEDULES, ScheduleRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl backup schedule s3://films/backup --credentials-file keys --encrypt
  vsctl backup schedule /media/usb/films --name usb --node n1";

/// Back up now, and add or update a nightly backup
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct ScheduleArgs {
    /// s3://BUCKET/PREFIX, or a folder [default: list the schedules]
    place: Option<String>,
    /// Its name [default: the folder or bucket]
    #[arg(long, requires = "place")]
    name: Option<String>,
    /// The node with the folder, if there are several
    #[arg(long, value_name = "N", requires = "place")]
    node: Option<NodeId>,
    /// Start a new backup if the old one is missing
    #[arg(long, requires = "place")]
    new: bool,
    /// It is on other hardware, but served locally
    #[arg(long, requires = "place")]
    remote: bool,
    /// The time of day, in UTC
    #[arg(long, value_name = "HH:MM", default_value = "03:00", value_parser = parse_minute_of_day, requires = "place")]
    at: u32,
    /// Disable a schedule; its backup is kept
    #[arg(long, value_name = "NAME", num_args = 0..=1, default_missing_value = "", conflicts_with = "place")]
    off: Option<String>,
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
    match (&args.place, &args.off) {
        (Some(place), _) => turn_on(place, args, app).await?,
        (None, _) if args.bucket != NewBucketOptions::default() => {
            return Err(Failure::new(ErrorCode::Invalid, "these options require a destination")
                .hint("add a folder, or s3://BUCKET/PREFIX")
                .into());
        }
        (None, Some(name)) => {
            set(v1::SetBackupScheduleRequest { name: name.clone(), ..Default::default() }, app)
                .await?;
            let what = sanitize(format!("the nightly backup {name}").trim_end());
            app.report_change(&format!("disable {what}"), &format!("disabled {what}"));
        }
        (None, None) => {}
    }
    if app.style.is_plain() && (args.place.is_some() || args.off.is_some()) {
        return Ok(Exit::Ok);
    }

    let request = v1::ListBackupSchedulesRequest {};
    let schedules = app.query(request, rpc!(tiers.list_backup_schedules)).await?.items;
    let rows = schedules.iter().filter_map(|it| Some(ScheduleRow::new(it, it.bucket.as_ref()?)));
    output::list(&app.style, &SCHEDULES, &Vec::from_iter(rows), None)?;
    for schedule in schedules.iter().filter(|it| !it.error.is_empty() && app.style.is_for_people())
    {
        app.ui.message(&sanitize(&format!("! {}: {}", schedule.name, schedule.error)));
    }
    Ok(Exit::Ok)
}

async fn turn_on(place: &str, args: &ScheduleArgs, app: &App) -> Result<(), Failure> {
    let (node, (bucket, key)) = if is_in_bucket(place) {
        if args.node.is_some() || args.new {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "`--node` and `--new` apply only to a folder",
            )
            .hint("remove these options"));
        }
        (None, args.bucket.read(place, "backup", app).await?)
    } else {
        let settings = args.bucket.read_for_folder(&place_of(Path::new(place)), "backup")?;
        let node = node_of_folder(place, args.node, app).await?;
        let site = site_of_path(Path::new(place)).with_declaration(args.remote);
        warn_if_dependent(place, &site, app).await?;
        (Some(node), settings)
    };
    let request = v1::SetBackupScheduleRequest {
        bucket: Some(bucket),
        minute_of_day: args.at,
        name: args.name.clone().unwrap_or_default(),
        node,
        is_new: args.new,
        is_remote: args.remote,
        dry_run: true,
    };

    // A mistake leaves no key behind, and nothing is encrypted with a key that is not saved.
    app.query_long_running(request.clone(), rpc!(tiers.set_backup_schedule)).await?;
    if let Some(key) = key {
        key.save(place, app)?;
    }

    let name = set(request, app).await?.name;
    let plan =
        format!("{place} now and then every night at {:02}:{:02} UTC", args.at / 60, args.at % 60);
    app.report_change(
        &format!("back up to {plan}, as `{name}`"),
        &format!("backing up to {plan}, as `{name}`\n  check the result: vsctl backup schedule"),
    );
    Ok(())
}

async fn node_of_folder(path: &str, given: Option<NodeId>, app: &App) -> Result<u64, Failure> {
    let invalid = |what: String, hint: &str| Err(Failure::new(ErrorCode::Invalid, what).hint(hint));
    if !Path::new(path).is_absolute() {
        let hint = "specify the path on the node, such as /media/usb/films, or s3://BUCKET/PREFIX";
        return invalid(format!("{path} is not an absolute path"), hint);
    }

    let mut nodes = app.status().await?.nodes;
    nodes.retain(|node| !node.is_removed());
    let node = match (given, nodes.as_slice()) {
        (Some(node), _) => node.0,
        (None, [only]) => only.id,
        (None, _) => {
            return invalid(
                format!("cannot determine which node has {path}"),
                "add `--node N`; `vsctl node ls` lists them",
            );
        }
    };

    Ok(node)
}

async fn set(
    request: v1::SetBackupScheduleRequest,
    app: &App,
) -> Result<v1::BackupSchedule, Failure> {
    let request = v1::SetBackupScheduleRequest { dry_run: app.dry_run, ..request };
    app.mutate_long_running(request, rpc!(tiers.set_backup_schedule)).await
}
