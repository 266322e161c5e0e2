//! The nightly backup: its schedule, and when it runs. The leader makes a backup in a bucket, and
//! the node that has the folder makes one in a folder.
//!
//! Invariant: the token of a run ends with it. If its node dies, whoever is next on duty revokes it.

use std::{fs, path::Path, sync::Arc};

use tokio::time::sleep;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    state::NodeState,
    token::{Secret, Token},
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, config::Config, system::wall_ms};
use vsd_cluster::tier::service::TierService;
use vsd_core_state::meta::{
    AccessCommand, Command, TierCommand,
    table::{
        AccountRole, Grant, LeaderTerm, Scope, TokenRecord,
        tiers::{BackupSchedule, BucketAccess, NodeFolder},
    },
};
use vsd_library::Library;
use vsd_meta::Meta;

use super::{
    damage_watch::DamageWatch,
    nightly_child::{HOME_FOLDER, run_child},
};
use crate::status::backup_schedule::describe;

const MINUTES_PER_DAY: u32 = 24 * 60;
const TOKEN_LABEL: &str = "nightly backup";
/// How long the token of a run is valid. A run that takes longer fails, and the next one goes on
/// where it was.
const TOKEN_LIFETIME_MS: u64 = 86_400_000;

/// What this node has to do with the nightly backup now.
#[derive(Clone, Debug, PartialEq)]
enum NightlyTask {
    /// Another node has it.
    None,
    /// This node is the leader, and no node can make a backup: there is no schedule, or the scheduled node is down.
    CleanUp(LeaderTerm),
    /// With a term, the duty lasts only as long as this node leads.
    BackUp(Box<BackupSchedule>, Option<LeaderTerm>),
}

/// Keeps the schedule, and makes the backup when it is due. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct BackupScheduler {
    meta: Meta,
    /// A bucket for backups is tried, sealed and opened as that of a tier is.
    tiers: TierService,
    library: Library,
}

impl BackupScheduler {
    pub fn new(tiers: TierService, library: Library) -> Self {
        Self { meta: tiers.meta.clone(), tiers, library }
    }

    #[boxed]
    pub(crate) async fn get_backup_schedule(&self) -> Result<v1::BackupSchedule, Failure> {
        describe(&self.meta.freshest().await.view())
    }

    #[boxed]
    pub(crate) async fn set_backup_schedule(
        &self,
        call: &Call,
        request: v1::SetBackupScheduleRequest,
    ) -> Result<v1::BackupSchedule, Failure> {
        let v1::SetBackupScheduleRequest { bucket, minute_of_day, dry_run, node, is_new } = request;
        if minute_of_day >= MINUTES_PER_DAY {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("invalid time of day: must be less than {MINUTES_PER_DAY} minutes"),
            ));
        }

        let target = match (bucket, node) {
            (Some(settings), Some(node)) => {
                Some((BucketAccess::default(), Some(self.check_folder(node, settings.place)?)))
            }
            (Some(settings), None) => Some((self.check_bucket(settings, dry_run).await?, None)),
            (None, _) => None,
        };
        let schedule = target.map(|(access, folder)| BackupSchedule {
            access,
            folder,
            minute_of_day,
            set_ms: wall_ms(),
            last_run: None,
        });

        let place = schedule.as_ref().map_or("off".to_owned(), BackupSchedule::place);
        let set = TierCommand::BackupSchedule { schedule };
        if !dry_run {
            call.audit(format!("backup schedule {place}"));
        }
        if is_new && node.is_some() && !dry_run {
            // A schedule that is refused must leave the guard against a missing disk in place.
            self.meta.change(call, set.clone(), true).await?;
            self.meta.change_as_node(Command::BackupForget { place }).await?;
        }
        describe(&self.meta.change(call, set, dry_run).await?.view())
    }

    /// Tries a bucket. Its secrets are sealed, unless this is a dry run.
    async fn check_bucket(
        &self,
        settings: v1::BucketSettings,
        dry_run: bool,
    ) -> Result<BucketAccess, Failure> {
        let input = self.tiers.input_for_new_bucket(settings).await?;
        match input.bucket.backup_marker().await? {
            Some(marker) => marker.check_key(input.key_id().as_deref())?,
            None => input.bucket.check_unused().await?,
        }
        if dry_run {
            return Ok(input.access);
        }

        input.probe().await?;
        input.seal(&self.meta).await
    }

    /// Checks the folder of a schedule. Whether its disk is mounted is for each run to find out.
    fn check_folder(&self, node: u64, path: String) -> Result<NodeFolder, Failure> {
        if !Path::new(&path).is_absolute() || path.contains(char::is_control) {
            return Err(Failure::new(ErrorCode::Invalid, "the folder must be an absolute path")
                .hint("use the path on that node, such as /media/usb/films"));
        }
        Ok(NodeFolder { node: NodeId(node), path })
    }

    /// Makes each backup when it is due. It runs for ever, and does nothing unless this node is on
    /// duty.
    #[boxed]
    pub async fn keep_backing_up(self, config: Arc<Config>) {
        // A run of an earlier release that was killed has left its secrets there.
        let _ = fs::remove_dir_all(config.node.data_dir.join(HOME_FOLDER));

        let mut known = NightlyTask::None;
        let mut damage = DamageWatch::default();
        loop {
            self.meta.poller().sleep(self.meta.timing().migration_scan).await;
            if let Err(failure) = self.run_task(&mut known, &mut damage, &config).await {
                tracing::warn!(%failure, "cannot run or record the nightly backup; will retry");
                known = NightlyTask::None;
                sleep(self.meta.timing().migration_retry).await;
            }
        }
    }

    fn task(&self) -> Result<NightlyTask, Failure> {
        let term = self.meta.leader_term();
        let clean_up = term.map_or(NightlyTask::None, NightlyTask::CleanUp);
        let Some(schedule) = self.meta.local().view().backup_schedule()? else {
            return Ok(clean_up);
        };

        let is_gone = |id: NodeId| {
            let nodes = self.meta.cluster_state().nodes;
            let state = nodes.iter().find(|node| node.id == id.0).map(v1::NodeInfo::status);
            matches!(state, None | Some(NodeState::Down | NodeState::Out))
        };
        Ok(match schedule.folder.as_ref().map(|folder| folder.node) {
            None if term.is_some() => NightlyTask::BackUp(Box::new(schedule), term),
            Some(node) if node == self.meta.node() => NightlyTask::BackUp(Box::new(schedule), None),
            Some(node) if is_gone(node) => clean_up,
            None | Some(_) => NightlyTask::None,
        })
    }

    /// Does one round of what this node is on duty for. `known` is the duty of the last round.
    async fn run_task(
        &self,
        known: &mut NightlyTask,
        damage: &mut DamageWatch,
        config: &Config,
    ) -> Result<(), Failure> {
        let task = self.task()?;
        if task != *known && task != NightlyTask::None {
            self.revoke_tokens().await?;
        }
        known.clone_from(&task);

        let NightlyTask::BackUp(schedule, _) = &task else { return Ok(()) };
        let now_ms = wall_ms();
        if damage.has_new(&self.library).await? || schedule.next_run_ms(now_ms) <= now_ms {
            self.back_up(schedule, &task, config).await?;
        }
        Ok(())
    }

    /// Makes one backup, and records its result. A run that is superseded records nothing, so the
    /// next node on duty finds it still due.
    async fn back_up(
        &self,
        schedule: &BackupSchedule,
        task: &NightlyTask,
        config: &Config,
    ) -> Result<(), Failure> {
        let token = self.issue_token().await?;
        let superseded = async {
            while self.task().is_ok_and(|now| now == *task) {
                self.meta.poller().sleep(self.meta.timing().migration_scan).await;
            }
        };
        let outcome = tokio::select! {
            outcome = run_child(&self.tiers, config, schedule, token.as_ref()) => Some(outcome),
            () = superseded => None,
        };
        if let Some(token) = token {
            self.meta
                .change_as_node(AccessCommand::TokenRevoke { hash: token.secret.hash() })
                .await?;
        }

        let Some(outcome) = outcome else { return Ok(()) };
        let failure = outcome.err().map(|failure| match &failure.hint {
            Some(hint) => format!("{failure} [{}]; {hint}", failure.code),
            None => format!("{failure} [{}]", failure.code),
        });
        match &failure {
            Some(failure) => tracing::warn!(failure, "the nightly backup failed"),
            None => tracing::info!(place = schedule.place(), "the nightly backup is complete"),
        }

        let term = self.meta.read().await?.view().clock()?.term;
        self.meta.change_as_node(TierCommand::BackupEnded { failure, term }).await.map(drop)
    }

    /// Revokes the tokens of runs whose nodes have died. No run of this node is under way.
    async fn revoke_tokens(&self) -> Result<(), Failure> {
        let tokens = self.meta.read().await?.view().tokens()?;
        for token in tokens.iter().filter(|token| is_of_a_run(token, wall_ms())) {
            self.meta.change_as_node(AccessCommand::TokenRevoke { hash: token.hash }).await?;
        }
        Ok(())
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
        let created_ms = wall_ms();
        let record = TokenRecord {
            hash: token.secret.hash(),
            grant: grant_of_a_run(),
            account: Some(admin.id),
            label: TOKEN_LABEL.to_owned(),
            created_ms,
            expires_ms: Some(created_ms + TOKEN_LIFETIME_MS),
            revoked_ms: None,
            made_by: None,
            refreshes: None,
            frame_sites: Vec::new(),
            hides_private: false,
            wrong_pins_until_ms: None,
        };
        self.meta.change_as_node(AccessCommand::TokenAdd(record)).await?;
        Ok(Some(token))
    }
}

fn grant_of_a_run() -> Grant {
    Grant::Api { scopes: [Scope::Read, Scope::Upload, Scope::Operate, Scope::Admin].into() }
}

/// Whether this is an open token that [`BackupScheduler::issue_token`] has made. An admin may have made
/// one with the same label for a script, so the rest has to fit too.
fn is_of_a_run(token: &TokenRecord, now_ms: u64) -> bool {
    let Some(expires_ms) = token.expires_ms.filter(|at_ms| *at_ms > now_ms) else { return false };
    let is_short_lived = expires_ms.saturating_sub(token.created_ms) <= TOKEN_LIFETIME_MS;
    let has_same_form =
        token.label == TOKEN_LABEL && token.grant == grant_of_a_run() && token.made_by.is_none();
    token.revoked_ms.is_none() && is_short_lived && has_same_form
}
