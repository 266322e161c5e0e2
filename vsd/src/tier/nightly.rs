//! The nightly backup. The leader runs `vsctl backup create` as a child, so that a backup is made in
//! only one way, and reads the library as any client does.

use std::{
    env,
    fs::{self, DirBuilder},
    io,
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    process::Stdio,
    sync::Arc,
};

use tokio::{process::Command, time::sleep};
use vs_client::s3::credentials::{KEY_ID_VARIABLE, SECRET_VARIABLE, TOKEN_VARIABLE};
use vs_core::{
    error::{ErrorCode, Failure},
    token::{Secret, Token},
};
use vs_wire::v1;
use vsd_core::meta::{
    AccessCommand, TierCommand, View,
    table::{
        AccountRole, Grant, LeaderTerm, Scope, TokenRecord,
        tiers::{BackupSchedule, BucketAccess},
    },
};

use super::{service::TierService, status::bucket_info};
use crate::{call::Call, config::Config, storage::identity::write_secret, system::wall_ms};

const PROGRAM: &str = "vsctl";
/// In the data directory. It holds the child's secrets while that runs.
const FOLDER: &str = "nightly-backup";
const MINUTES_PER_DAY: u32 = 24 * 60;
/// A run that takes longer fails, and the next one goes on where it was.
const TOKEN_LIFETIME_MS: u64 = 86_400_000;

pub(crate) fn describe(view: &View<'_>) -> Result<v1::BackupSchedule, Failure> {
    let Some(schedule) = view.backup_schedule()? else { return Ok(v1::BackupSchedule::default()) };
    Ok(v1::BackupSchedule {
        next_run_ms: schedule.next_run_ms(wall_ms()),
        bucket: Some(bucket_info(schedule.access)),
        minute_of_day: schedule.minute_of_day,
        set_ms: schedule.set_ms,
        last_run_ms: schedule.last_run.as_ref().map_or(0, |run| run.ended_ms),
        error: schedule.last_run.and_then(|run| run.failure).unwrap_or_default(),
    })
}

impl TierService {
    pub(crate) async fn get_backup_schedule(&self) -> Result<v1::BackupSchedule, Failure> {
        describe(&self.meta.freshest().await.view())
    }

    pub(crate) async fn set_backup_schedule(
        &self,
        call: &Call,
        request: v1::SetBackupScheduleRequest,
    ) -> Result<v1::BackupSchedule, Failure> {
        let v1::SetBackupScheduleRequest { bucket, minute_of_day, dry_run } = request;
        self.meta.read().await?.view().upgrade()?.require_tiers()?;
        if minute_of_day >= MINUTES_PER_DAY {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("a day has {MINUTES_PER_DAY} minutes"),
            ));
        }

        let mut schedule = None;
        if let Some(settings) = bucket {
            let entered = self.enter_new(settings).await?;
            match entered.bucket.backup_marker().await? {
                Some(marker) => marker.check_key(entered.key_id().as_deref())?,
                None => entered.bucket.check_unused().await?,
            }
            let access = if dry_run {
                entered.access
            } else {
                entered.probe().await?;
                entered.seal(&self.meta).await?
            };
            schedule =
                Some(BackupSchedule { access, minute_of_day, set_ms: wall_ms(), last_run: None });
        }

        if !dry_run {
            let place =
                schedule.as_ref().map_or("off".to_owned(), |it| it.access.spec.place.to_string());
            call.audit(format!("backup schedule {place}"));
        }
        describe(
            &self
                .meta
                .change(call, TierCommand::BackupSchedule { schedule }, dry_run)
                .await?
                .view(),
        )
    }

    /// Runs for ever, and does nothing unless this node leads.
    pub(crate) async fn keep_backing_up(self, config: Arc<Config>) {
        // A run that was killed has left its secrets.
        let _ = fs::remove_dir_all(config.node.data_dir.join(FOLDER));
        loop {
            sleep(self.meta.timing().migration_scan).await;
            if let Err(failure) = self.back_up_if_due(&config).await {
                tracing::warn!(%failure, "cannot run or record the nightly backup; will retry");
                sleep(self.meta.timing().migration_retry).await;
            }
        }
    }

    fn duty(&self) -> Result<Option<(LeaderTerm, BackupSchedule)>, Failure> {
        Ok(self.meta.leader_term().zip(self.meta.local().view().backup_schedule()?))
    }

    async fn back_up_if_due(&self, config: &Config) -> Result<(), Failure> {
        let duty = self.duty()?;
        let now_ms = wall_ms();
        let Some((term, schedule)) =
            duty.as_ref().filter(|(_, it)| it.next_run_ms(now_ms) <= now_ms)
        else {
            return Ok(());
        };

        let token = self.issue_token().await?;
        let superseded = async {
            while self.duty().is_ok_and(|now| now == duty) {
                sleep(self.meta.timing().migration_scan).await;
            }
        };
        let outcome = tokio::select! {
            outcome = self.run_child(config, &schedule.access, token.as_ref()) => Some(outcome),
            () = superseded => None,
        };

        let _ = fs::remove_dir_all(config.node.data_dir.join(FOLDER));
        if let Some(token) = token {
            self.meta
                .change_as_node(AccessCommand::TokenRevoke { hash: token.secret.hash() })
                .await?;
        }

        let Some(outcome) = outcome else { return Ok(()) };
        let failure = outcome.err().map(|failure| failure.to_string());
        match &failure {
            Some(failure) => tracing::warn!(failure, "the nightly backup has failed"),
            None => {
                tracing::info!(place = %schedule.access.spec.place, "the nightly backup is complete")
            }
        }
        self.meta.change_as_node(TierCommand::BackupEnded { failure, term: *term }).await.map(drop)
    }

    /// A token of the first admin, for one run. A library without accounts needs none.
    async fn issue_token(&self) -> Result<Option<Token>, Failure> {
        let state = self.meta.read().await?;
        let admin =
            state.view().accounts()?.into_iter().find(|account| account.role == AccountRole::Admin);
        let (Some(admin), Some(security)) = (admin, state.view().security()?) else {
            return Ok(None);
        };

        let token = Token {
            cluster: self.meta.cluster_id(),
            authority: security.authority,
            secret: Secret(rand::random()),
        };
        let record = TokenRecord {
            hash: token.secret.hash(),
            grant: Grant::Api { scopes: [Scope::Read, Scope::Operate, Scope::Admin].into() },
            account: Some(admin.id),
            label: "nightly backup".to_owned(),
            created_ms: wall_ms(),
            expires_ms: Some(wall_ms() + TOKEN_LIFETIME_MS),
            revoked_ms: None,
            made_by: None,
            refreshes: None,
        };
        self.meta.change_as_node(AccessCommand::TokenAdd(record)).await?;
        Ok(Some(token))
    }

    async fn run_child(
        &self,
        config: &Config,
        access: &BucketAccess,
        token: Option<&Token>,
    ) -> Result<(), Failure> {
        let spec = &access.spec;
        let credentials = self.host.buckets.credentials(access).await?;
        let files = [
            ("--token-file", token.map(Token::reveal)),
            ("--key-file", self.host.buckets.key(access).await?.map(|key| key.to_string())),
            ("--ca-file", Some(spec.authorities_pem.clone()).filter(|pem| !pem.is_empty())),
        ];

        // With a home of its own, it reads no configuration of the daemon's user.
        let folder = std::path::absolute(config.node.data_dir.join(FOLDER))
            .map_err(|error| not_started(&error))?;
        let mut command = Command::new(program());
        command
            .args(["backup", "create", &spec.place.to_string(), "--quiet"])
            .args([
                format!("--url={}", spec.url),
                format!("--region={}", spec.region),
                format!("--endpoint={}", config.node.local_addr()),
            ])
            .args(spec.asks_server_to_encrypt.then_some("--sse"))
            .env_clear()
            .envs(
                ["PATH", "SSL_CERT_FILE", "SSL_CERT_DIR"]
                    .into_iter()
                    .filter_map(|name| Some((name, env::var_os(name)?))),
            )
            .env("HOME", &folder)
            .envs([(KEY_ID_VARIABLE, credentials.key_id), (SECRET_VARIABLE, credentials.secret)])
            .envs(credentials.token.map(|token| (TOKEN_VARIABLE, token)));
        pass_as_files(&mut command, &folder, &files).map_err(|error| not_started(&error))?;

        let output = command
            .stdin(Stdio::null())
            .kill_on_drop(true)
            .output()
            .await
            .map_err(|error| not_started(&error))?;
        if output.status.success() {
            return Ok(());
        }
        let said = String::from_utf8_lossy(&output.stderr);
        let last_error = said.rsplit("error: ").next().unwrap_or_default().split_whitespace();
        Err(Failure::new(ErrorCode::Partial, format!("{PROGRAM} has ended with {}", output.status))
            .because(Vec::from_iter(last_error).join(" ")))
    }
}

/// The one beside this program, or else the one in `PATH`.
fn program() -> PathBuf {
    let beside = env::current_exe().map(|own| own.with_file_name(PROGRAM));
    beside.ok().filter(|path| path.is_file()).unwrap_or_else(|| PROGRAM.into())
}

fn pass_as_files(
    command: &mut Command,
    folder: &Path,
    files: &[(&str, Option<String>)],
) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    for (flag, text) in files {
        let Some(text) = text else { continue };
        let name = flag.trim_start_matches('-');
        write_secret(folder, name, text)?;
        command.arg(flag).arg(folder.join(name));
    }
    Ok(())
}

fn not_started(error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::Config,
        format!("cannot start {PROGRAM}, which has to be installed on each voter"),
    )
    .because(error)
}
