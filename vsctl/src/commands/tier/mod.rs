//! `vsctl tier …`: buckets that hold videos in place of the nodes' disks.
//!
//! Backups in a bucket share the modules `key_file` and `options`.

pub(super) mod options;
pub(super) mod policy;
pub(super) mod scrub;
mod snapshot;

use std::path::PathBuf;

use clap::{ArgGroup, Args, Subcommand};
use vs_client::{
    rpc,
    s3::{
        options::StoreOptions,
        versions::{EXPIRE_VERSIONS, KEEPS_VERSIONS},
    },
};
use vs_core::{
    error::{Exit, Failure},
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_base::{calls::fetch_tiers, key_file::KeyFile};
use vsctl_terminal::{
    app::App,
    output::{self, human},
};

use self::{
    options::{NewBucketOptions, settings_for_nodes},
    snapshot::SnapshotArgs,
};
use crate::tables::tier::{TIERS, TierRow};

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl tier add cold s3://films/tier --credentials-file keys --encrypt
  vsctl tier add nas s3://films/tier --url http://nas.lan:9000

Each node reads its own AWS_* variables. A new key is written to NAME.key.";

/// Store videos in an S3 bucket
#[derive(Debug, Subcommand)]
#[command(
    after_help = "Examples:\n  vsctl tier add cold s3://films/tier --credentials-file keys\n  vsctl tier ls"
)]
pub(crate) enum TierCommand {
    #[command(alias = "create")]
    Add(AddArgs),
    /// List tiers and their usage
    #[command(alias = "list", after_help = "Examples:\n  vsctl tier ls\n  vsctl tier ls -o wide")]
    Ls,
    Check(CheckArgs),
    Set(SetArgs),
    Snapshot(SnapshotArgs),
    /// Give a recovered library write and delete access; asks first
    #[command(after_help = "Examples:\n  vsctl tier claim cold --dry-run\n  vsctl tier claim cold")]
    Claim(TierName),
    /// Mark the videos of a lost tier as damaged; asks first
    #[command(
        after_help = "Examples:\n  vsctl tier give-up cold --dry-run\n  vsctl tier give-up cold"
    )]
    GiveUp(TierName),
    /// Remove a tier that has no videos
    #[command(aliases = ["delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl tier rm cold\n  vsctl tier rm cold --dry-run")]
    Rm(TierName),
}

/// Test a bucket and add it as a tier
#[derive(Args, Debug)]
#[command(after_help = ADD_AFTER_HELP)]
pub(crate) struct AddArgs {
    /// The tier's name
    name: String,
    /// s3://BUCKET/PREFIX; the bucket must exist
    place: String,
    #[command(flatten)]
    bucket: NewBucketOptions,
    /// Use for tier.auto [default: the first tier]
    #[arg(long)]
    default: bool,
    /// Take over another library's prefix; asks first
    #[arg(long)]
    claim: bool,
}

/// Test bucket access and look for missing objects
#[derive(Args, Debug)]
#[command(
    after_help = "Examples:\n  vsctl tier check\n  vsctl tier check cold --deep\n\nExits 8 when a video is damaged."
)]
pub(crate) struct CheckArgs {
    /// The tier's name in `vsctl tier ls` [default: all]
    name: Option<String>,
    /// Also read and hash every object, at tier.scrub_rate
    #[arg(long)]
    deep: bool,
}

/// Change a tier's connection settings or secrets
#[derive(Args, Debug)]
#[command(
    after_help = "Examples:\n  vsctl tier set cold --credentials-file new-keys\n  vsctl tier set nas --default"
)]
#[command(override_usage = "vsctl tier set <OPTIONS> <NAME>")]
#[command(group(ArgGroup::new("change").required(true).multiple(true)
    .args(["url", "region", "credentials_file", "ca_file", "key_file", "default"])))]
pub(crate) struct SetArgs {
    #[command(flatten)]
    tier: TierName,
    #[command(flatten)]
    store: StoreOptions,
    /// The key file written by `tier add`
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// tier.auto sends videos here from now on
    #[arg(long)]
    default: bool,
}

#[derive(Args, Debug)]
pub(crate) struct TierName {
    /// The tier's name in `vsctl tier ls`
    name: String,
}

/// Runs a subcommand of `vsctl tier`.
pub(crate) async fn run(command: TierCommand, app: &App) -> anyhow::Result<Exit> {
    TIERS.check(&app.style)?;
    let changed = match command {
        TierCommand::Ls => return list(&fetch_tiers(app).await?, app),
        TierCommand::Check(args) => return check(args, app).await,
        TierCommand::Add(args) => add(args, app).await?,
        TierCommand::Set(args) => set(args, app).await?,
        TierCommand::Snapshot(args) => snapshot::run(args, app).await?,
        TierCommand::Claim(TierName { name }) => claim(name, app).await?,
        TierCommand::GiveUp(TierName { name }) => give_up(name, app).await?,
        TierCommand::Rm(TierName { name }) => remove(name, app).await?,
    };
    output::item(&app.style, &TIERS, &TierRow::of(&changed), |_, _| String::new())?;
    Ok(Exit::Ok)
}

fn list(tiers: &[v1::Tier], app: &App) -> anyhow::Result<Exit> {
    output::list(&app.style, &TIERS, &Vec::from_iter(tiers.iter().map(TierRow::of)), None)?;
    if app.style.is_for_people() {
        tiers.iter().for_each(|tier| print_warnings(tier, app));
    }
    Ok(Exit::Ok)
}

fn print_warnings(tier: &v1::Tier, app: &App) {
    let warn = |text: &str| app.ui.message(&sanitize(&format!("! {}: {text}", tier.name)));
    if !tier.error.is_empty() {
        warn(&tier.error);
    } else if !tier.scrub_error.is_empty() {
        warn(&format!("scrub is stalled: {}", tier.scrub_error));
    }
    if tier.keeps_versions {
        warn(&format!("its bucket {KEEPS_VERSIONS}; {EXPIRE_VERSIONS}"));
    }
}

async fn add(args: AddArgs, app: &App) -> Result<v1::Tier, Failure> {
    let (bucket, key) = args.bucket.read(&args.place, &args.name, app).await?;
    let place = bucket.place.clone();
    let trial = v1::TierSettings {
        name: args.name,
        bucket: Some(bucket),
        becomes_default: args.default,
        claims: args.claim,
        dry_run: true,
    };

    // A mistake leaves no key behind, and nothing is encrypted with a key that is not saved.
    let planned = app.query_long_running(trial.clone(), rpc!(tiers.add_tier)).await?;
    if args.claim {
        confirm_claim(&planned, app).await?;
    }
    if let Some(key) = key {
        key.save(&place, app)?;
    }

    let request = v1::TierSettings { dry_run: app.dry_run, ..trial };
    let tier = app.mutate_long_running(request, rpc!(tiers.add_tier)).await?;
    let name = sanitize(&tier.name);
    app.report_change(
        &format!("add tier {name} in {place}"),
        &format!("added tier {name} in {place}\n  move a video there: vsctl redundancy set ID tier:{name}"),
    );
    print_warnings(&tier, app);
    Ok(tier)
}

async fn set(args: SetArgs, app: &App) -> Result<v1::Tier, Failure> {
    let key = args.key_file.as_deref().map(KeyFile::read).transpose()?;
    let bucket = v1::BucketSettings {
        key: key.map(|key| key.secret.to_vec()).unwrap_or_default(),
        ..settings_for_nodes(&args.store, app)?
    };
    let request = v1::TierSettings {
        name: args.tier.name,
        bucket: Some(bucket),
        becomes_default: args.default,
        claims: false,
        dry_run: app.dry_run,
    };

    let tier = app.mutate_long_running(request, rpc!(tiers.set_tier)).await?;
    print_done("change", "changed", &tier, app);
    Ok(tier)
}

async fn check(args: CheckArgs, app: &App) -> anyhow::Result<Exit> {
    let names = match args.name {
        Some(name) => vec![name],
        None => fetch_tiers(app).await?.into_iter().map(|tier| tier.name).collect(),
    };

    let mut tiers = Vec::new();
    let mut failures = Vec::new();
    for name in names {
        let request = v1::TierRequest { name: name.clone(), dry_run: app.dry_run };
        match app.query_long_running(request, rpc!(tiers.check_tier)).await {
            Ok(tier) => tiers.push(tier),
            Err(failure) => failures.push(failure.because(format!("while checking tier {name}"))),
        }
    }

    if args.deep {
        scrub::start(&tiers, app).await?;
        if !app.dry_run {
            tiers = scrub::await_end(&tiers, app).await?;
        }
    }

    if !tiers.is_empty() || failures.is_empty() {
        list(&tiers, app)?;
    }

    let all = scrub::check_undamaged(&tiers).err().into_iter().chain(failures);
    all.reduce(Failure::because).map_or(Ok(Exit::Ok), |failure| Err(failure.into()))
}

async fn claim(name: String, app: &App) -> Result<v1::Tier, Failure> {
    let trial = v1::TierRequest { name, dry_run: true };
    let mut tier = app.query_long_running(trial.clone(), rpc!(tiers.claim_tier)).await?;
    confirm_claim(&tier, app).await?;

    if !app.dry_run {
        let request = v1::TierRequest { dry_run: false, ..trial };
        tier = app.mutate_long_running(request, rpc!(tiers.claim_tier)).await?;
    }
    print_done("claim", "claimed", &tier, app);
    Ok(tier)
}

async fn confirm_claim(planned: &v1::Tier, app: &App) -> Result<(), Failure> {
    let v1::TierAmount { objects, bytes, .. } = planned.unneeded.unwrap_or_default();
    let mut what = format!(
        "take over the prefix from any other library, and delete {} ({}) unknown to this one",
        counted(objects, "object"),
        human::bytes(&app.style, bytes)
    );
    if objects > 0 && planned.damaged_videos > 0 {
        let videos = counted(planned.damaged_videos, "damaged video");
        what += &format!(", although they may be the only intact data of its {videos}");
    }

    if app.dry_run {
        app.ui.plan(&format!("plan: {what}"));
        return Ok(());
    }
    app.ui.confirm(&format!("{what}? This cannot be undone")).await
}

async fn give_up(name: String, app: &App) -> Result<v1::Tier, Failure> {
    let trial = v1::TierRequest { name, dry_run: true };
    let mut tier = app.query(trial.clone(), rpc!(tiers.give_up_tier)).await?;
    let videos = counted(tier.stored.unwrap_or_default().videos, "video");

    if !app.dry_run {
        app.ui.confirm(&format!("mark {videos} as damaged?")).await?;
        let request = v1::TierRequest { dry_run: false, ..trial };
        tier = app.mutate_long_running(request, rpc!(tiers.give_up_tier)).await?;
    }
    app.report_change(
        &format!("mark {videos} as damaged"),
        &format!("marked {videos} as damaged\n  now restore a backup, or upload the files again"),
    );
    Ok(tier)
}

async fn remove(name: String, app: &App) -> Result<v1::Tier, Failure> {
    let request = v1::TierRequest { name, dry_run: app.dry_run };
    let tier = app.mutate_long_running(request, rpc!(tiers.remove_tier)).await?;
    print_done("remove", "removed", &tier, app);
    if !tier.error.is_empty() {
        app.ui.message(&sanitize(&format!("! its objects remain in the bucket: {}", tier.error)));
    }
    Ok(tier)
}

fn print_done(verb: &str, past: &str, tier: &v1::Tier, app: &App) {
    let name = sanitize(&tier.name);
    app.report_change(&format!("{verb} tier {name}"), &format!("{past} tier {name}"));
}
