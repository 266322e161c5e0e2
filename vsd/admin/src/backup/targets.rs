//! Adds, updates and removes the targets of nightly backups.

use std::path::Path;

use vs_client::s3::backup_marker::{BACKUP_MARKER_KEY, BackupMarker};
use vs_core::{
    cipher::StorageKey,
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_cluster::tier::bucket_input::{key_of, seal_key};
use vsd_core_state::meta::{
    Command, TierCommand, View,
    table::{
        accounts::first_free_name,
        backup_targets::{BackupSchedule, BackupTarget, NodeFolder},
        notes::BackupEncryption,
        tiers::BucketAccess,
    },
};

use super::nightly::BackupScheduler;
use crate::status::backup_schedule::describe_all;

const MINUTES_PER_DAY: u32 = 24 * 60;

impl BackupScheduler {
    #[boxed]
    pub(crate) async fn list_backup_schedules(&self) -> Result<Vec<v1::BackupSchedule>, Failure> {
        describe_all(&self.meta.freshest().await.view())
    }

    /// Returns the target that was set, or an empty one if one was turned off.
    #[boxed]
    pub(crate) async fn set_backup_schedule(
        &self,
        call: &Call,
        request: v1::SetBackupScheduleRequest,
    ) -> Result<v1::BackupSchedule, Failure> {
        let v1::SetBackupScheduleRequest {
            bucket,
            minute_of_day,
            dry_run,
            node,
            is_new,
            name,
            is_remote,
        } = request;
        if minute_of_day >= MINUTES_PER_DAY {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("invalid time of day: must be less than {MINUTES_PER_DAY} minutes"),
            ));
        }

        let state = self.meta.read().await?;
        let targets = state.view().backup_targets()?;
        let Some(settings) = bucket else {
            self.turn_off(call, &targets, &name, dry_run).await?;
            return Ok(v1::BackupSchedule::default());
        };

        let mut schedule = BackupSchedule {
            access: BucketAccess::default(),
            folder: node.map(|node| folder_of(node, &settings.place)).transpose()?,
            minute_of_day,
            set_ms: wall_ms(),
            last_run: None,
            is_clear_by_choice: settings.may_be_plain && settings.key.is_empty(),
            is_remote,
        };
        if schedule.folder.is_some() {
            let earlier = targets.iter().find(|it| it.schedule.has_same_place(&schedule));
            self.choose_folder_key(&mut schedule, &settings, earlier, is_new, dry_run).await?;
        } else {
            schedule.access = self.check_bucket(settings, dry_run).await?;
        }
        let place = schedule.place();

        let name = if name.is_empty() { name_for(&schedule, &targets) } else { name };
        let set = TierCommand::BackupTargetSet { name: name.clone(), schedule };

        if !dry_run {
            call.audit(format!("backup schedule {place}"));
        }
        if is_new && node.is_some() && !dry_run {
            // A schedule that is refused must leave the guard against a missing disk in place.
            self.meta.change(call, set.clone(), true).await?;
            self.meta.change_as_node(Command::BackupForget { place }).await?;
        }
        let after = describe_all(&self.meta.change(call, set, dry_run).await?.view())?;
        let set = after.into_iter().find(|schedule| schedule.name == name);
        Ok(set.unwrap_or(v1::BackupSchedule { name, ..Default::default() }))
    }

    async fn turn_off(
        &self,
        call: &Call,
        targets: &[BackupTarget],
        name: &str,
        dry_run: bool,
    ) -> Result<(), Failure> {
        let names = Vec::from_iter(targets.iter().map(|target| target.name.as_str()));
        let name = match (name, names.as_slice()) {
            ("", []) => return Ok(()),
            ("", [only]) => only,
            ("", _) => {
                return Err(Failure::new(
                    ErrorCode::Ambiguous,
                    "there is more than one nightly backup",
                )
                .hint(format!("add the name of one: {}", names.join(", "))));
            }
            (name, _) if names.contains(&name) => name,
            (name, _) => {
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("nightly backup `{name}` not found"),
                )
                .hint("`vsctl backup schedule` lists them"));
            }
        };

        if !dry_run {
            call.audit(format!("backup schedule off {name}"));
        }
        let remove = TierCommand::BackupTargetRemove { name: name.to_owned() };
        self.meta.change(call, remove, dry_run).await.map(drop)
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

    /// Gives the schedule of a folder its key. Whether its disk is mounted is for each run to find out.
    async fn choose_folder_key(
        &self,
        schedule: &mut BackupSchedule,
        settings: &v1::BucketSettings,
        earlier: Option<&BackupTarget>,
        is_new: bool,
        dry_run: bool,
    ) -> Result<(), Failure> {
        let state = self.meta.read().await?;
        let known = state
            .view()
            .notes()?
            .backups
            .into_iter()
            .find(|it| !is_new && it.place == settings.place);
        let is_encrypted =
            known.as_ref().map(|it| it.encryption == Some(BackupEncryption::Encrypted));
        let refusal =
            |what: &str, hint: &str| Err(Failure::new(ErrorCode::Invalid, what).hint(hint));

        let earlier_key = earlier.and_then(|target| target.schedule.access.key.clone());
        match (key_of(settings)?, is_encrypted) {
            (Some(_), Some(false)) => refusal(
                "the backup in this folder is not encrypted",
                "omit the key, or use another folder",
            ),
            (Some(key), _) => {
                let id = StorageKey::new(&key).id().to_string();
                if known.is_some() && earlier_key.is_some_and(|earlier| earlier.id != id) {
                    let hint = "omit the key to keep the present one, or use another folder";
                    return refusal(
                        "the backup in this folder is encrypted with another key",
                        hint,
                    );
                }
                self.check_key_of_own_folder(schedule, &id).await?;
                if !dry_run {
                    schedule.access.key = Some(seal_key(&self.meta, key).await?);
                }
                Ok(())
            }
            (None, _)
                if let Some(earlier) = earlier
                    && !settings.may_be_plain =>
            {
                schedule.access.key = earlier_key;
                schedule.is_clear_by_choice = earlier.schedule.is_clear_by_choice;
                Ok(())
            }
            (None, Some(true)) => {
                refusal("the backup in this folder is encrypted", "add `--key-file FILE`")
            }
            (None, None) if !settings.may_be_plain && self.encrypts_at_rest(&state.view())? => {
                refusal(
                    "the library is encrypted at rest, but the backup would not be",
                    "add `--key-file FILE`, and keep that file elsewhere; or add `--no-encrypt`",
                )
            }
            (None, _) => Ok(()),
        }
    }

    /// Refuses a key that the backup in a folder of this node does not have. On another node, the first run finds that out.
    async fn check_key_of_own_folder(
        &self,
        schedule: &BackupSchedule,
        key_id: &str,
    ) -> Result<(), Failure> {
        let Some(folder) = schedule.folder.as_ref().filter(|it| it.node == self.meta.node()) else {
            return Ok(());
        };
        let Ok(marker) = tokio::fs::read(Path::new(&folder.path).join(BACKUP_MARKER_KEY)).await
        else {
            return Ok(());
        };
        BackupMarker::parse(&marker, &folder.path)?.check_key(Some(key_id))
    }

    fn encrypts_at_rest(&self, view: &View<'_>) -> Result<bool, Failure> {
        Ok(self.meta.node_infos(view)?.iter().any(v1::NodeInfo::encrypts_at_rest))
    }
}

fn folder_of(node: u64, path: &str) -> Result<NodeFolder, Failure> {
    if !Path::new(path).is_absolute() || path.contains(char::is_control) {
        return Err(Failure::new(ErrorCode::Invalid, "the folder must be an absolute path")
            .hint("use the path on that node, such as /media/usb/films"));
    }
    Ok(NodeFolder { node: NodeId(node), path: path.to_owned() })
}

/// Returns the name of the target at the same place, or else a free one.
fn name_for(schedule: &BackupSchedule, targets: &[BackupTarget]) -> String {
    match targets.iter().find(|target| target.schedule.has_same_place(schedule)) {
        Some(target) => target.name.clone(),
        None => first_free_name(&schedule.default_name(), |name| {
            targets.iter().all(|it| it.name != *name)
        }),
    }
}
