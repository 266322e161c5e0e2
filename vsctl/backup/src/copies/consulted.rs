//! One backup during one `vsctl verify`: where it is, and what was read from it.
//!
//! The node reads a scheduled backup, and this process reads any other. Each original is read once, although a pack has many
//! files. After a failure the backup is not asked again, because each attempt could wait for a timeout.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use tokio::{task::spawn_blocking, time::timeout};
use vs_client::s3::options::StoreOptions;
use vs_core::{
    error::{ErrorCode, Failure},
    site::Site,
    text::shell_quote,
};
use vs_wire::{failure_from_status, v1};
use vsctl_base::context::Context;

use crate::{
    known,
    medium::place::{BackupPlace, is_in_bucket},
    read::{Original, SavedState, read_originals},
};

/// A request ends after the original that reaches this size, so that progress shows and no proxy gives up on it.
const REQUEST_BYTES: u64 = 1 << 30;
/// How long a folder may take to answer. A disk may have to spin up first.
const FOLDER_TIMEOUT: Duration = Duration::from_secs(60);

/// Why nothing can be read from a backup.
#[derive(Clone, Debug, PartialEq)]
pub enum Obstacle {
    /// Its disk is not mounted, or it is on another machine.
    Away,
    /// Its disk is mounted, or its bucket answers, but the backup is not there.
    Missing,
    Failed(Failure),
}

pub(super) struct ConsultedBackup<'a> {
    located: Arc<v1::LocatedBackup>,
    store: &'a StoreOptions,
    key_file: Option<&'a Path>,
    context: &'a Context,
    /// What the last request has found. `None` before the first.
    site: Option<Result<Site, Obstacle>>,
    states: BTreeMap<Original, SavedState>,
}

impl<'a> ConsultedBackup<'a> {
    pub(super) fn new(
        located: v1::LocatedBackup,
        store: &'a StoreOptions,
        key_file: Option<&'a Path>,
        context: &'a Context,
    ) -> Self {
        Self {
            located: Arc::new(located),
            store,
            key_file,
            context,
            site: None,
            states: BTreeMap::new(),
        }
    }

    pub(super) fn located(&self) -> &Arc<v1::LocatedBackup> {
        &self.located
    }

    /// Returns `None` for an original that was not read.
    pub(super) fn state_of(&self, original: Original) -> Option<SavedState> {
        self.states.get(&original).copied()
    }

    /// Returns where the backup is. The first call looks for it.
    pub(super) async fn site(&mut self) -> Result<Site, Obstacle> {
        match &self.site {
            Some(site) => site.clone(),
            None => self.request(&[]).await,
        }
    }

    /// Reads those of some originals that were not read yet. Each comes with its length.
    pub(super) async fn read(&mut self, wanted: Vec<(Original, u64)>) {
        let mut unread = BTreeMap::from_iter(wanted);
        unread.retain(|original, _| !self.states.contains_key(original));
        if unread.is_empty() {
            return;
        }

        let total = unread.values().sum();
        let task = self.context.ui.progress_reporter().task(&self.located.name);
        task.start_stage("reading", &self.located.name, 0, total, "bytes");

        let mut done = 0;
        while !unread.is_empty() {
            let end = done + REQUEST_BYTES;
            let mut batch = Vec::new();
            while done < end
                && let Some((original, bytes)) = unread.pop_first()
            {
                batch.push(original);
                done += bytes;
            }

            if self.request(&batch).await.is_err() {
                return;
            }
            task.set(done, total);
        }
    }

    /// Makes one request, and keeps its answers.
    async fn request(&mut self, originals: &[Original]) -> Result<Site, Obstacle> {
        let read = if self.located.is_scheduled {
            self.ask_node(originals).await
        } else {
            self.read_here(originals).await
        };
        let mut site = read
            .map_err(Obstacle::Failed)
            .and_then(|reading| self.keep_answers(originals, reading));

        // What was read before must not count for another disk.
        if let (Some(Ok(earlier)), Ok(now)) = (&self.site, &site)
            && (&earlier.devices, earlier.kind) != (&now.devices, now.kind)
        {
            let failure = Failure::new(ErrorCode::Conflict, "its disk was changed meanwhile")
                .hint("verify again");
            site = Err(Obstacle::Failed(failure));
        }
        self.site.insert(site).clone()
    }

    fn keep_answers(
        &mut self,
        originals: &[Original],
        reading: v1::BackupReading,
    ) -> Result<Site, Obstacle> {
        let recorded = self.located.location.as_ref();
        let searched = reading.location.unwrap_or_default();
        let Some(found) = reading.found else {
            return Err(match recorded.and_then(|recorded| recorded.explain_absence(&searched)) {
                Some(v1::BackupPresence::Missing) => Obstacle::Missing,
                _ if is_in_bucket(&reading.place) => {
                    let failure = Failure::new(ErrorCode::NotFound, "it is not on this server");
                    Obstacle::Failed(failure.hint("check `--url` and AWS_ENDPOINT_URL"))
                }
                _ => Obstacle::Away,
            });
        };

        self.states.extend(originals.iter().map(|original| (*original, SavedState::NotSaved)));
        for (saved, state) in
            [(&found.intact, SavedState::Intact), (&found.damaged, SavedState::Damaged)]
        {
            let originals =
                saved.iter().filter_map(|it| Original::from_wire(&it.video, &it.sha256));
            self.states.extend(originals.map(|original| (original, state)));
        }

        let Some(site) = found.site.as_ref().map(Site::from) else {
            return Err(Obstacle::Failed(Failure::new(
                ErrorCode::Internal,
                "the node has not said where it is",
            )));
        };
        Ok(site
            .with_declaration(recorded.is_some_and(|recorded| recorded.declares_remote(&searched))))
    }

    /// The call is not retried and has no time limit here, because the node limits the time of a read by its size.
    async fn ask_node(&self, originals: &[Original]) -> Result<v1::BackupReading, Failure> {
        let request = v1::ReadBackupRequest {
            place: self.located.place.clone(),
            originals: originals.iter().map(|original| original.to_wire()).collect(),
            dry_run: self.context.dry_run,
            is_forwarded: false,
        };
        let response = self.context.node_client().await?.backup().read_backup(request).await;
        response
            .map(|response| response.into_inner())
            .map_err(|status| failure_from_status(&status))
    }

    async fn read_here(&self, originals: &[Original]) -> Result<v1::BackupReading, Failure> {
        let place = self.place()?;
        if !is_in_bucket(&self.located.place) {
            check_responds(place.dir.clone()).await?;
        }

        let reading = Box::pin(read_originals(&place, originals, self.context.dry_run)).await?;
        if reading.is_news(originals.len()) {
            known::report(reading.clone(), self.context).await;
        }
        Ok(reading)
    }

    /// Returns the place with those of the user's options that apply to it.
    fn place(&self) -> Result<BackupPlace, Failure> {
        let v1::LocatedBackup { place, location, is_encrypted, .. } = &*self.located;
        let key_file = if *is_encrypted { self.key_file.map(Path::to_owned) } else { None };
        if !is_in_bucket(place) {
            return Ok(BackupPlace {
                dir: PathBuf::from(place),
                store: StoreOptions::default(),
                key_file,
            });
        }

        let mut store = self.store.clone();
        match location.clone() {
            Some(v1::BackupLocation { url, region, .. }) => {
                store.fill_from(&v1::BucketInfo { url, region, ..Default::default() }, "")
            }
            None if store.has_url() => {}
            None => {
                let hint = format!(
                    "add `--url`, or run `vsctl backup create {}` once",
                    shell_quote(place)
                );
                return Err(Failure::new(
                    ErrorCode::Config,
                    "the library does not know its server",
                )
                .hint(hint));
            }
        }
        Ok(BackupPlace { dir: PathBuf::from(place), store, key_file })
    }
}

/// Fails if a folder is on a share whose server is down, where any read would wait for ever.
async fn check_responds(folder: PathBuf) -> Result<(), Failure> {
    let opened = timeout(FOLDER_TIMEOUT, spawn_blocking(move || drop(folder.read_dir()))).await;
    opened
        .map(drop)
        .map_err(|_| Failure::new(ErrorCode::Timeout, "its disk or its server does not respond"))
}
