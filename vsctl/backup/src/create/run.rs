//! Copies what is missing from the backup.

use std::{collections::BTreeSet, time::SystemTime};

use vs_client::{
    rpc,
    s3::versions::{EXPIRE_VERSIONS, KEEPS_VERSIONS},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    text::sanitize,
    unit::millis,
};
use vs_wire::v1;
use vsctl_base::{
    calls::{fetch_settings, fetch_tiers, find_cluster},
    context::Context,
};

use super::{copier::Copier, guards, heal, prune::PrunePlan, salvage};
use crate::{
    format::{
        contents::{Backup, FORMAT, Record},
        history::History,
        inventory::{Inventory, StoredInventory, VideoState},
        last_run::{AccessOutcome, LastRun, MissingVideo},
        reading::Reading,
        row_history::{NewRun, RowHistory},
        rows::Origin,
        runs::Run,
        tables::Tables,
    },
    known::{self, BackupRegistration},
    medium::{
        files::Medium,
        place::{BackupPlace, WriteLock},
    },
    placement::warn_if_dependent,
    report::{Outcome, Report, Status},
    tables::save::{save_all, save_audit_log},
};

/// What one run is asked to do.
#[derive(Debug)]
pub struct CreateOptions {
    pub place: BackupPlace,
    /// Whether the store encrypts with its own keys.
    pub sse: bool,
    /// Whether files are named by title.
    pub as_files: bool,
    /// Whether the user has asked for a backup that is not encrypted.
    pub no_encrypt: bool,
    /// Whether every file of the backup is read, and not only this run's share.
    pub verify: bool,
    /// Whether damaged videos are first repaired from the backup.
    pub heal: bool,
    /// Whether another backup may be begun where one is gone.
    pub new: bool,
    /// Whether the user declares that the place is on other hardware, although a machine of the library serves it.
    pub remote: bool,
    pub keep_days: Option<u16>,
    pub keep_months: Option<u16>,
}

/// Opens the place of a run, and locks it unless this is a dry run.
pub async fn open_locked(
    options: &CreateOptions,
    context: &Context,
) -> Result<(Medium, Option<WriteLock>), Failure> {
    if let Some(folder) = options.place.as_folder()
        && !Backup::exists(&folder)
    {
        known::report_absence(&folder, context).await;
    }
    options.place.check(options.sse)?;
    if options.as_files && options.place.key_file.is_some() {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "an encrypted backup cannot name its files by title",
        )
        .hint("remove `--as-files`"));
    }

    // Only a caller who sees every video may ask for the settings, so anybody else is refused here.
    fetch_settings(context).await?;
    if options.remote {
        guards::check_may_declare_remote(context).await?;
    }
    if !options.new
        && let Some(folder) = options.place.as_folder()
    {
        guards::check_not_gone(&folder, &BackupRegistration::fetch(&folder.place, context).await?)?;
    }
    if options.place.key_file.is_none() && !options.no_encrypt && !options.as_files {
        guards::check_may_begin_clear(&options.place, context).await?;
    }
    options.place.open_to_write(options.sse, context).await
}

/// Without `--stale`, the run has got this far only because there is a quorum.
async fn has_quorum(context: &Context) -> bool {
    let linearizable = v1::ListSettingsRequest::default();
    !context.connection.stale.value
        || context.query(linearizable, rpc!(admin.list_settings)).await.is_ok()
}

/// Tells the library that it has a complete backup. If that fails, the backup is still good.
async fn record_backup(began: SystemTime, context: &Context) {
    let request = v1::RecordBackupRequest { took_ms: began.elapsed().ok().map(millis) };
    if let Err(failure) = context.query(request, rpc!(operations.record_backup)).await {
        context.ui.message(&format!(
            "! the backup is complete, but could not be recorded for `vsctl doctor`: {}",
            failure.what
        ));
    }
}

/// One run, from its first write to its last.
#[derive(Debug)]
pub struct Update<'a> {
    context: &'a Context,
    copier: Copier<'a>,
    reading: Reading,
    inventory: Inventory,
    /// What the library knows of the backup, and is to be told.
    known: v1::KnownBackup,
    /// Without a quorum the library can be told nothing, and hands out no accounts.
    has_quorum: bool,
    began: SystemTime,
    unhealed: Vec<Failure>,
    /// The videos of the library, if the list is known to be complete.
    listed: Option<BTreeSet<VideoId>>,
    /// The records of the videos that have left the library, as they were before this run.
    gone: Vec<Record>,
    has_pruned: bool,
}

impl<'a> Update<'a> {
    /// Copies what is new, and marks what has left the library. It deletes nothing.
    pub async fn run(
        medium: Medium,
        options: &CreateOptions,
        report: &mut Report<'_>,
        context: &'a Context,
    ) -> Result<Self, Failure> {
        let cluster = find_cluster(context).await?;
        // It is fetched again under the lock, since another run may have ended after the first check.
        let library = BackupRegistration::fetch(&medium.place, context).await?;
        let began = SystemTime::now();
        if options.verify {
            medium.evict_documents()?;
        }
        let mut backup =
            if Backup::exists(&medium) { Backup::open(medium)? } else { Backup::empty(medium) };

        let tables = Tables::read(&backup);
        guards::check_claimed(&backup, &cluster, &library)?;
        Box::pin(guards::check_takeover(&backup, &tables, &library, &cluster, context)).await?;
        guards::check_same_naming(&backup, options.as_files)?;

        backup.header.position =
            Some(guards::check_not_rolled_back(&backup, &cluster, context).await?);
        backup.header.format = FORMAT;
        backup.header.cluster = cluster;
        backup.header.owner = Some(library.incarnation);
        backup.header.settings = fetch_settings(context)
            .await?
            .into_iter()
            .filter(|setting| setting.is_set)
            .map(|setting| (setting.name, setting.value))
            .collect();
        backup.header.as_files |= options.as_files;
        backup.header.is_clear_by_choice |= options.no_encrypt;
        let tiers = fetch_tiers(context).await?.into_iter();
        backup.header.tiers =
            tiers.map(|tier| (tier.name, tier.bucket.unwrap_or_default().place)).collect();

        let has_quorum = has_quorum(context).await;
        let unhealed = if options.heal && has_quorum {
            Box::pin(heal::run(&backup, context)).await?
        } else {
            Vec::new()
        };
        if !context.dry_run {
            salvage::remove_unfinished(&backup);
        }

        let location = location_of(&backup.medium, library.backup.as_ref(), options.remote);
        let site = backup.medium.site()?.with_declaration(location.is_remote);
        let independence = warn_if_dependent(&backup.medium.place, &site, context).await?;

        let mut update = Self::begin(backup, library.backup, has_quorum, options, context)?;
        update.began = began;
        update.unhealed = unhealed;
        update.known.location = Some(location);
        update.known.set_independence(independence.into());
        Box::pin(update.copy_library(tables, &library.tables, report)).await.map_err(
            |failure| match failure.code {
                ErrorCode::NoSpace => {
                    failure.hint("free some space, then run the same command again")
                }
                _ => failure,
            },
        )?;

        Ok(update)
    }

    /// It comes before the copies, or a disk that is always full would keep a purged video unmarked.
    async fn mark_removed(&mut self) -> Result<(), Failure> {
        if self.context.connection.stale.value {
            self.context.ui.message(
                "! with --stale a node may not list every video, so none are marked as removed",
            );
            return Ok(());
        }

        let listed =
            BTreeSet::from_iter(self.inventory.oldest_first().into_iter().map(|(id, _)| id));
        let Copier { backup, history, run_ms, .. } = &mut self.copier;
        self.gone = backup
            .records
            .values()
            .filter(|record| !listed.contains(&record.id))
            .cloned()
            .collect();
        self.listed = Some(listed);
        if self.context.dry_run {
            return Ok(());
        }

        for record in self.gone.iter().filter(|record| !record.is_removed) {
            history.replace(backup, Record { is_removed: true, ..record.clone() }, *run_ms).await?;
        }
        Ok(())
    }

    /// Returns what pruning would delete, or `None` if nothing may be.
    pub fn plan_prune(&self, report: &Report<'_>) -> Option<PrunePlan> {
        let listed = self.listed.as_ref()?;

        // The files of a video whose copy failed are in no record yet, so they would look unused.
        if report.has_failures() {
            self.context.ui.message("! nothing is pruned until every video is copied");
            return None;
        }

        let plan = PrunePlan::new(&self.copier.backup, &self.copier.history, listed);
        if let Some(failure) = &plan.unlisted_files {
            self.context.ui.message(&format!("! cannot prune unused files: {failure}"));
        }
        (!plan.is_empty()).then_some(plan)
    }

    pub async fn prune(&mut self, plan: &PrunePlan) -> Result<(), Failure> {
        self.has_pruned = true;
        if self.context.dry_run {
            Ok(())
        } else {
            plan.run(&mut self.copier.backup, &mut self.copier.history).await
        }
    }

    /// Reports the videos that are gone, and tells the library of the run. Returns why videos were not healed.
    pub async fn finish(self, report: &mut Report<'_>) -> Vec<Failure> {
        report.note_packs(self.copier.backup.records.values().chain(&self.gone));

        // A video that an earlier run has marked is reported again only when it is deleted.
        let status = if self.has_pruned { Status::Pruned } else { Status::Removed };
        for record in self.gone.iter().filter(|record| self.has_pruned || !record.is_removed) {
            report.add(record.id, &record.title, Ok(Outcome::without_bytes(status)));
        }
        if self.context.dry_run {
            return self.unhealed;
        }

        if !report.has_failures() {
            if self.has_quorum {
                record_backup(self.began, self.context).await;
            }
            if let Err(failure) = self.copier.backup.medium.drop_unfinished().await {
                self.context
                    .ui
                    .message(&format!("! unfinished uploads may be left in the bucket: {failure}"));
            }
        }
        self.tell_library().await;
        self.unhealed
    }

    /// Decides on the time of the run, and on the videos whose files it reads. Nothing is written.
    fn begin(
        backup: Backup,
        known: Option<v1::KnownBackup>,
        has_quorum: bool,
        options: &CreateOptions,
        context: &'a Context,
    ) -> Result<Self, Failure> {
        let mut history = History::read(&backup)?;
        let damaged_rows =
            RowHistory::read(&backup).err().filter(|it| it.code == ErrorCode::Integrity);
        for failure in history.unreadable.values().chain(&damaged_rows) {
            context.ui.message(&format!("! {}; the earlier records in it are lost", failure.what));
        }
        let retention = &mut history.runs.retention;
        retention.days = options.keep_days.unwrap_or(retention.days);
        retention.months = options.keep_months.unwrap_or(retention.months);

        let now_ms = context.began_at_ms;
        let last_ms = backup.header.last_run.as_ref().map_or(now_ms, |run| run.began_at_ms);
        let size_of = |id: &VideoId| backup.records[id].bytes();
        let sizes: Vec<_> = backup.records.keys().map(|id| (*id, size_of(id))).collect();

        // `verify` may have found damage that it could not note in the backup.
        let mut reading = Reading::read(&backup);
        let known = known.unwrap_or_default();
        let noted = reading.damaged.len() + backup.unreadable.len();
        let to_read = if options.verify || known.damaged_videos > noted as u64 {
            reading.end_pass(now_ms);
            backup.records.keys().copied().collect()
        } else if context.dry_run {
            BTreeSet::new()
        } else {
            reading.take_share(&sizes, now_ms.saturating_sub(last_ms), now_ms)
        };

        // What the library knows of its videos is about an earlier backup at this place, or about records that are lost.
        let coverage =
            if backup.has_header && backup.unreadable.is_empty() { known.coverage } else { None };
        let encryption = encryption_of(&backup).into();
        let known =
            v1::KnownBackup { place: backup.medium.place.clone(), coverage, encryption, ..known };
        Ok(Self {
            context,
            copier: Copier::new(backup, history, to_read, options.verify, context),
            reading,
            inventory: Inventory::default(),
            known,
            has_quorum,
            began: SystemTime::now(),
            unhealed: Vec::new(),
            listed: None,
            gone: Vec::new(),
            has_pruned: false,
        })
    }

    /// Saves the tables, and then the videos, oldest first.
    async fn copy_library(
        &mut self,
        mut tables: Tables,
        kinds: &[v1::BackupTable],
        report: &mut Report<'_>,
    ) -> Result<(), Failure> {
        let context = self.context;
        let (mut run, earlier_removed) = self.list_videos().await?;
        let wanted = videos_to_copy(&self.inventory, context);

        // The list of what is missing is written first, since a full disk or a kill leaves no
        // chance to write it later.
        let records = &self.copier.backup.records;
        run.missing =
            wanted.iter().filter(|video| !records.contains_key(&video.id)).cloned().collect();
        self.note_run(&run).await?;
        if !context.dry_run {
            self.copier.history.save_runs(&self.copier.backup).await?;
            self.note_in_library(self.known.clone()).await;
        }
        self.mark_removed().await?;

        run.access = self.save_tables(&mut tables, kinds).await?;
        self.note_run(&run).await?;
        let removed_accounts = tables.removed_accounts();
        self.forget_accounts(&earlier_removed, &removed_accounts);

        let copied =
            self.copier.copy_videos(wanted, &mut self.inventory, &removed_accounts, report).await;
        if copied.is_err() && self.copier.has_lost_files && !context.dry_run {
            self.note_in_library(v1::KnownBackup { coverage: None, ..self.known.clone() }).await;
        }
        let failed = copied?;
        if context.dry_run {
            return Ok(());
        }
        let damaged = self.copier.read_other_files(&self.reading.damaged).await?;

        let backup = &self.copier.backup;
        self.reading.replace_damaged(backup, damaged).await;
        self.reading.save(backup).await?;
        let ended = Run::new(self.copier.run_ms, context.began_at_ms, failed.is_empty());
        self.copier.history.end_run(backup, ended).await?;

        // A stale read may have saved older details than the inventory would claim.
        run.inventory_ms = (!context.connection.stale.value).then_some(run.began_at_ms);
        let inventory = std::mem::take(&mut self.inventory);
        let stored = StoredInventory { run_ms: run.began_at_ms, removed_accounts, inventory };
        stored.save(backup).await?;
        self.inventory = stored.inventory;

        let has_saved_access = run.access == AccessOutcome::Saved;
        self.note_run(&LastRun { has_ended: true, missing: failed, ..run }).await?;

        // The audit log is never restored, so the backup is complete without it.
        if has_saved_access && let Err(failure) = save_audit_log(&self.copier.backup, context).await
        {
            context.ui.message(&format!("! cannot save the audit log: {failure}"));
        }
        Ok(())
    }

    /// Brings the inventory up to date. Returns the new run, and the removed accounts that the records still name.
    async fn list_videos(&mut self) -> Result<(LastRun, Vec<String>), Failure> {
        let backup = &self.copier.backup;
        let stored =
            if self.context.connection.stale.value { None } else { StoredInventory::read(backup) };
        let is_interrupted = stored.as_ref().is_some_and(|stored| !stored.is_current(backup));
        let StoredInventory { run_ms, removed_accounts, inventory } = stored.unwrap_or_default();
        self.inventory = inventory.refresh(is_interrupted, self.context).await?;

        // A run that looks at every video may write records of another history.
        let builds_on_it =
            self.inventory.videos.values().any(|video| video.state == VideoState::Saved);
        let run = LastRun {
            began_at_ms: self.context.began_at_ms,
            has_ended: false,
            missing: Vec::new(),
            access: AccessOutcome::LeftOut,
            inventory_ms: builds_on_it.then_some(run_ms),
        };
        Ok((run, removed_accounts))
    }

    async fn save_tables(
        &self,
        tables: &mut Tables,
        kinds: &[v1::BackupTable],
    ) -> Result<AccessOutcome, Failure> {
        let context = self.context;
        if !self.has_quorum {
            context.ui.message("! without a quorum, only videos, details and settings are saved");
            return Ok(AccessOutcome::LeftOut);
        }

        let backup = &self.copier.backup;
        let origin = Origin {
            cluster: backup.header.cluster.clone(),
            incarnation: backup.header.owner.map_or(0, |owner| owner.number),
            checkpoint: self.inventory.checkpoint.clone(),
            saved_at_ms: self.inventory.listed_at_ms,
        };
        let run = NewRun { at_ms: self.copier.run_ms, earlier: &self.copier.history.runs };
        let outcome = save_all(backup, tables, kinds, origin, run, context).await?;
        if outcome == AccessOutcome::LeftOut {
            context.ui.message("! accounts and links are not saved: this requires the admin role");
        }
        Ok(outcome)
    }

    /// Has the records written again that name a removed account which the backup no longer keeps. Its name may belong
    /// to somebody else by now.
    fn forget_accounts(&mut self, earlier: &[String], kept: &[String]) {
        let is_forgotten = |name: &String| earlier.contains(name) && !kept.contains(name);
        for record in self.copier.backup.records.values() {
            if record.viewers.iter().flatten().chain([&record.owner]).any(is_forgotten) {
                self.inventory.set_saved(record.id, false);
            }
        }
    }

    /// Writes the state of this run into the header.
    async fn note_run(&mut self, run: &LastRun) -> Result<(), Failure> {
        let backup = &mut self.copier.backup;
        backup.header.last_run = Some(run.clone());
        if self.context.dry_run { Ok(()) } else { backup.save_header().await }
    }

    /// Tells the library what this run has found, for `vsctl doctor`.
    async fn tell_library(&self) {
        let Backup { medium, records, unreadable, .. } = &self.copier.backup;
        let keeps_versions = medium.keeps_versions().await.unwrap_or(self.known.keeps_versions);
        if keeps_versions {
            self.context.ui.message(&format!("! the bucket {KEEPS_VERSIONS}; {EXPIRE_VERSIONS}"));
        }

        for id in unreadable.keys() {
            self.context.ui.message(&format!(
                "! the record of video {} is damaged and cannot be replaced from the library; `--prune` deletes it",
                id.short()
            ));
        }

        // A damaged video may have been pruned since it was read.
        let damaged = self.reading.damaged.iter().filter(|id| records.contains_key(id));
        let known = v1::KnownBackup {
            run_at_ms: self.context.began_at_ms,
            all_read_at_ms: self.reading.all_read_at_ms.max(self.known.all_read_at_ms),
            damaged_videos: (damaged.count() + unreadable.len()) as u64,
            keeps_versions,
            coverage: self.coverage(),
            ..self.known.clone()
        };
        self.note_in_library(known).await;
    }

    /// Describes the videos that the backup has now. That is not known after a stale read.
    fn coverage(&self) -> Option<v1::BackupCoverage> {
        if self.listed.is_none() || self.inventory.checkpoint.is_empty() {
            return None;
        }

        let mut coverage =
            v1::BackupCoverage { position: self.inventory.position, ..Default::default() };
        for (id, video) in &self.inventory.videos {
            match video.state {
                VideoState::Saved => {}
                VideoState::Trashed
                    if self.copier.backup.records.get(id).is_some_and(Record::has_all_media) =>
                {
                    coverage.trashed.push(id.to_string());
                }
                VideoState::Trashed => {}
                VideoState::Unsaved | VideoState::Live | VideoState::Empty => {
                    coverage.missing.push(id.to_string())
                }
            }
        }
        Some(coverage)
    }

    async fn note_in_library(&self, known: v1::KnownBackup) {
        if self.has_quorum {
            known::note(known, self.context).await;
        }
    }
}

/// A declaration that the backup is remote holds for later runs, as long as they reach it in the same way.
fn location_of(
    medium: &Medium,
    known: Option<&v1::KnownBackup>,
    is_declared: bool,
) -> v1::BackupLocation {
    let location = medium.location();
    let earlier = known.and_then(|known| known.location.as_ref());
    let was_declared = earlier.is_some_and(|earlier| earlier.declares_remote(&location));
    v1::BackupLocation { is_remote: is_declared || was_declared, ..location }
}

fn encryption_of(Backup { medium, header, .. }: &Backup) -> v1::BackupEncryption {
    if medium.key().is_some() {
        v1::BackupEncryption::Encrypted
    } else if header.is_clear_by_choice || header.as_files {
        v1::BackupEncryption::Declined
    } else {
        v1::BackupEncryption::Missing
    }
}

/// The videos that have something to copy, oldest first.
fn videos_to_copy(inventory: &Inventory, context: &Context) -> Vec<MissingVideo> {
    let mut wanted = Vec::new();
    for (id, video) in inventory.oldest_first() {
        match video.state {
            VideoState::Saved | VideoState::Unsaved => {
                wanted.push(MissingVideo { id, title: video.title.clone() })
            }
            VideoState::Live => context.ui.message(&format!(
                "! {} is live; it will be included in the first backup after it ends",
                sanitize(&video.title)
            )),
            VideoState::Empty | VideoState::Trashed => {}
        }
    }
    wanted
}
