//! `vsctl tier snapshot`: has the leader write a snapshot of the metadata to a tier, and waits for it.

use std::{path::PathBuf, time::Duration};

use clap::Args;
use vs_client::rpc;
use vs_core::{
    bucket::DEFAULT_REGION,
    error::{ErrorCode, Failure},
    text::{sanitize, shell_quote},
};
use vs_wire::v1;
use vsctl_base::{calls::fetch_tiers, key_file::KeyFile};
use vsctl_terminal::app::App;

const POLL_INTERVAL: Duration = Duration::from_millis(250);

const AFTER_HELP: &str = "\
Examples:
  vsctl tier snapshot cold
  vsctl tier snapshot nas --key-file nas.key

The leader writes snapshots automatically once the tier has a key. For an
unencrypted tier, this command creates a key and writes it to NAME.key.";

/// Write the metadata to a tier for disaster recovery
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct SnapshotArgs {
    /// The tier's name in `vsctl tier ls`
    name: String,
    /// Encrypt with this key file; created if missing
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
}

pub(super) async fn run(args: SnapshotArgs, app: &App) -> Result<v1::Tier, Failure> {
    let tier = find(&args.name, app).await?;
    let key_id = tier.snapshots.unwrap_or_default().key_id;
    let bucket = tier.bucket.unwrap_or_default();

    let default_path = key_id.is_empty().then(|| PathBuf::from(format!("{}.key", args.name)));
    let key = args.key_file.or(default_path).as_deref().map(KeyFile::read_or_draw).transpose()?;
    let trial = v1::SnapshotTierRequest {
        name: args.name,
        key: key.as_ref().map(|key| key.secret.to_vec()).unwrap_or_default(),
        dry_run: true,
    };

    // A mistake leaves no key behind, and nothing is encrypted with a key that is not saved.
    let mut tier = app.query(trial.clone(), rpc!(tiers.snapshot_tier)).await?;
    if let Some(key) = key {
        if !key_id.is_empty() && key.key().id().to_string() != key_id && !app.dry_run {
            app.ui
                .confirm(&sanitize(&format!(
                    "replace key {key_id} with this one? The old key will not decrypt new snapshots"
                )))
                .await?;
        }
        key.save(&format!("{}/snapshots", bucket.place), app)?;
    }
    if !app.dry_run {
        let request = v1::SnapshotTierRequest { dry_run: false, ..trial };
        app.mutate(request, rpc!(tiers.snapshot_tier)).await?;
        tier = await_written(&tier.name, app).await?;
    }

    let name = sanitize(&tier.name);
    app.report_change(
        &format!("write a snapshot to tier {name}"),
        &format!(
            "wrote a snapshot to tier {name}\n  to recover the library from it: {}",
            sanitize(&recovery_command(&bucket))
        ),
    );
    Ok(tier)
}

/// Without the server, the command would go to AWS.
fn recovery_command(bucket: &v1::BucketInfo) -> String {
    let mut command = format!("vsd snapshot load {}", shell_quote(&bucket.place));
    if !bucket.url.is_empty() {
        command += &format!(" --url {}", shell_quote(&bucket.url));
    }
    if bucket.region != DEFAULT_REGION {
        command += &format!(" --region {}", shell_quote(&bucket.region));
    }
    command + " --credentials-file FILE --key-file FILE"
}

async fn await_written(name: &str, app: &App) -> Result<v1::Tier, Failure> {
    app.ui.set_interrupt_message(Some(
        "interrupted; the leader is still writing the snapshot".to_owned(),
    ));
    loop {
        let tier = find(name, app).await?;
        let snapshots = tier.snapshots.clone().unwrap_or_default();
        if !snapshots.is_requested {
            return Ok(tier);
        }
        if !snapshots.error.is_empty() {
            let what = "cannot write the snapshot; the leader will retry";
            let failure = Failure::new(ErrorCode::OtherServer, what).because(snapshots.error);
            return Err(failure.hint(format!("vsctl tier check {name}")));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

async fn find(name: &str, app: &App) -> Result<v1::Tier, Failure> {
    let found = fetch_tiers(app).await?.into_iter().find(|tier| tier.name == name);
    found.ok_or_else(|| {
        Failure::new(ErrorCode::NotFound, format!("tier `{name}` not found")).hint("vsctl tier ls")
    })
}
