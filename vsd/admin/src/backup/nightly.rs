//! Runs the nightly backups. The leader makes those in buckets, and the node that has a folder makes the one there.
//!
//! Each target has a task of its own, so that a first run over a slow line holds up no other.
//!
//! Invariant: the token of a run ends with it. If its node dies, whoever is next on duty revokes it, or else the leader.

use std::{collections::BTreeMap, fs, sync::Arc};

use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;
use vs_core::{
    error::Failure,
    id::NodeId,
    state::NodeState,
    token::{Secret, Token},
};
use vs_wire::v1;
use vsd_base::{boxed, config::Config, supervisor::TaskEnd, system::wall_ms};
use vsd_cluster::tier::service::TierService;
use vsd_core_state::meta::{
    AccessCommand, TierCommand,
    table::{
        AccountRole, Grant, LeaderTerm, Scope, TokenRecord,
        backup_targets::{BackupSchedule, BackupTarget},
    },
};
use vsd_library::Library;
use vsd_meta::Meta;

use super::{
    damage_watch::DamageWatch,
    nightly_child::{HOME_FOLDER, create_with_child},
};

/// The label of a run's token begins with this, and ends with the name of its target.
const TOKEN_LABEL: &str = "nightly backup";
/// How long the token of a run is valid. A run that takes longer fails, and the next one goes on
/// where it was.
const TOKEN_LIFETIME_MS: u64 = 86_400_000;

/// A target that this node is to back up to.
#[derive(Clone, Debug, PartialEq)]
struct Duty {
    schedule: BackupSchedule,
    /// With a term, the duty lasts only as long as this node leads.
    term: Option<LeaderTerm>,
}

/// Keeps the targets, and makes each backup when it is due. It is cheap to clone.
#[derive(Clone, Debug)]
pub struct BackupScheduler {
    pub(super) meta: Meta,
    /// A bucket for backups is tried, sealed and opened as that of a tier is.
    pub(super) tiers: TierService,
    library: Library,
}

impl BackupScheduler {
    pub fn new(tiers: TierService, library: Library) -> Self {
        Self { meta: tiers.meta.clone(), tiers, library }
    }

    /// Starts a task for each target that this node is on duty for. It runs for ever.
    #[boxed]
    pub async fn keep_backing_up(self, config: Arc<Config>) {
        // A run of an earlier release that was killed has left its secrets there.
        let _ = fs::remove_dir_all(config.node.data_dir.join(HOME_FOLDER));

        let mut tasks = BTreeMap::<String, AbortOnDropHandle<()>>::new();
        let mut cleaned_for = None;
        loop {
            self.meta.poller().sleep(self.meta.timing().migration_scan).await;
            let Ok(targets) = self.meta.local().view().backup_targets() else { continue };

            tasks.retain(|_, task| !task.is_finished());
            for target in targets.iter().filter(|target| self.duty_for(target).is_some()) {
                tasks.entry(target.name.clone()).or_insert_with(|| {
                    let task = self.clone().serve(target.name.clone(), config.clone());
                    AbortOnDropHandle::new(tokio::spawn(
                        self.meta.supervisor().once("backup", task),
                    ))
                });
            }

            // No node is on duty for a target that was removed, or whose node is down.
            let attended = targets.into_iter().filter(|target| !self.is_node_gone(target));
            let attended = Vec::from_iter(attended.map(|target| target.name));
            // The tokens are checked again whenever the leader or the attended targets change.
            let situation = self.meta.leader_term().map(|term| (term, attended));
            if let Some((_, attended)) = &situation
                && situation != cleaned_for
            {
                let is_orphaned = |name: &str| attended.iter().all(|it| it != name);
                match self.revoke_tokens(is_orphaned).await {
                    Ok(()) => cleaned_for = situation,
                    Err(failure) => self.pause_after(&failure).await,
                }
            }
        }
    }

    fn duty_for(&self, target: &BackupTarget) -> Option<Duty> {
        let term = match &target.schedule.folder {
            None => Some(self.meta.leader_term()?),
            Some(folder) if folder.node == self.meta.node() => None,
            Some(_) => return None,
        };
        Some(Duty { schedule: target.schedule.clone(), term })
    }

    fn duty(&self, name: &str) -> Option<Duty> {
        let targets = self.meta.local().view().backup_targets().ok()?;
        self.duty_for(targets.iter().find(|target| target.name == name)?)
    }

    fn is_node_gone(&self, target: &BackupTarget) -> bool {
        let Some(folder) = &target.schedule.folder else { return false };
        let nodes = self.meta.cluster_state().nodes;
        let state =
            nodes.iter().find(|node| NodeId(node.id) == folder.node).map(v1::NodeInfo::status);
        folder.node != self.meta.node()
            && matches!(state, None | Some(NodeState::Down | NodeState::Out))
    }

    /// Makes the backups of one target, for as long as this node is on duty for it.
    #[boxed]
    async fn serve(self, name: String, config: Arc<Config>) -> TaskEnd {
        let mut damage = DamageWatch::default();
        let mut known = None;
        while let Some(duty) = self.duty(&name) {
            let is_new = known.as_ref() != Some(&duty);
            match self.run_if_due(&name, &duty, is_new, &mut damage, &config).await {
                Ok(()) => known = Some(duty),
                Err(failure) => {
                    known = None;
                    self.pause_after(&failure).await;
                }
            }
            self.meta.poller().sleep(self.meta.timing().migration_scan).await;
        }
        TaskEnd::Finished
    }

    async fn pause_after(&self, failure: &Failure) {
        tracing::warn!(%failure, "cannot run or record the nightly backup; will retry");
        sleep(self.meta.timing().migration_retry).await;
    }

    /// With `is_new_duty`, another node may have left the token of a run behind.
    async fn run_if_due(
        &self,
        name: &str,
        duty: &Duty,
        is_new_duty: bool,
        damage: &mut DamageWatch,
        config: &Config,
    ) -> Result<(), Failure> {
        if is_new_duty {
            self.revoke_tokens(|target| target == name).await?;
        }

        let now_ms = wall_ms();
        let has_damage =
            damage.has_new(&self.library).await? || self.is_repair_due(&duty.schedule)?;
        if has_damage || duty.schedule.next_run_ms(now_ms) <= now_ms {
            self.back_up(name, duty, config).await?;
        }
        Ok(())
    }

    /// Whether `vsctl verify` has found the backup damaged. After a failed run, the usual backoff decides instead.
    fn is_repair_due(&self, schedule: &BackupSchedule) -> Result<bool, Failure> {
        if schedule.last_run.as_ref().is_some_and(|run| run.failure.is_some()) {
            return Ok(false);
        }
        let backups = self.meta.local().view().notes()?.backups;
        Ok(backups.iter().any(|backup| backup.is_repair_due && backup.place == schedule.place()))
    }

    /// Makes one backup, and records its result. A run that is superseded records nothing, so the
    /// next node on duty finds it still due.
    async fn back_up(&self, name: &str, duty: &Duty, config: &Config) -> Result<(), Failure> {
        let token = self.issue_token(name).await?;
        let superseded = async {
            while self.duty(name).as_ref() == Some(duty) {
                self.meta.poller().sleep(self.meta.timing().migration_scan).await;
            }
        };
        let outcome = tokio::select! {
            outcome = create_with_child(&self.tiers, config, &duty.schedule, token.as_ref()) => Some(outcome),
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
        let place = duty.schedule.place();
        match &failure {
            Some(failure) => tracing::warn!(place, failure, "the nightly backup failed"),
            None => tracing::info!(place, "the nightly backup is complete"),
        }

        let ended = TierCommand::BackupTargetEnded { name: name.to_owned(), failure };
        self.meta.change_as_node(ended).await.map(drop)
    }

    /// Revokes the tokens that runs for some targets have left behind.
    async fn revoke_tokens(&self, is_meant: impl Fn(&str) -> bool) -> Result<(), Failure> {
        let tokens = self.meta.read().await?.view().tokens()?;
        for token in &tokens {
            if target_of_run(token, wall_ms()).is_some_and(&is_meant) {
                self.meta.change_as_node(AccessCommand::TokenRevoke { hash: token.hash }).await?;
            }
        }
        Ok(())
    }

    /// A token of the first admin, for one run. A library without accounts needs none.
    async fn issue_token(&self, target: &str) -> Result<Option<Token>, Failure> {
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
        let label = format!("{TOKEN_LABEL} {target}");
        let record = TokenRecord {
            created_ms,
            expires_ms: Some(created_ms + TOKEN_LIFETIME_MS),
            ..TokenRecord::new(token.secret.hash(), grant_of_a_run(), Some(admin.id), &label)
        };
        self.meta.change_as_node(AccessCommand::TokenAdd(record)).await?;
        Ok(Some(token))
    }
}

fn grant_of_a_run() -> Grant {
    Grant::Api { scopes: [Scope::Read, Scope::Upload, Scope::Operate, Scope::Admin].into() }
}

/// Returns the name of the target, if this is an open token that [`BackupScheduler::issue_token`] has made. An admin may
/// have made one with such a label for a script, so the rest has to fit too.
fn target_of_run(token: &TokenRecord, now_ms: u64) -> Option<&str> {
    let expires_ms = token.expires_ms.filter(|at_ms| *at_ms > now_ms)?;
    let is_short_lived = expires_ms.saturating_sub(token.created_ms) <= TOKEN_LIFETIME_MS;
    let has_same_form = token.grant == grant_of_a_run() && token.made_by.is_none();

    let target = token.label.strip_prefix(TOKEN_LABEL)?.trim_start();
    (token.revoked_ms.is_none() && is_short_lived && has_same_form).then_some(target)
}
