//! Counts the independent copies of local files, for `vsctl verify`.
//!
//! Three stages run at the same time: the files are hashed, the nodes read their copies, and backups are read for the files that
//! still have too few. A backup is first asked only where it is, so that nothing is read from one that cannot count.
//!
//! Invariant: a backup counts for a file only if the file was read from it during this command, and its site was found
//! independent of the library and of the backups that were counted before.

mod consulted;
mod enclosing;

use std::{path::PathBuf, sync::Arc};

use futures::{StreamExt, channel::mpsc, future::try_join};
use vs_client::s3::options::StoreOptions;
use vs_core::{
    error::Failure,
    site::{Independence, Site, SiteKind},
};
use vs_library::kept::FILES_MAX;
use vs_wire::v1;
use vsctl_base::context::Context;
use vsctl_transfer::verify::{StoredFile, VerifiedFile, verify, verify_stored};

use crate::{
    medium::place::is_in_bucket,
    placement::locate,
    read::{Original, SavedState},
};
use consulted::ConsultedBackup;
pub use consulted::Obstacle;
use enclosing::EnclosingBackups;

/// What `vsctl verify` was asked for, and the secrets of the backups that this process reads itself.
#[derive(Debug)]
pub struct CountOptions {
    pub copies_needed: u32,
    pub store: StoreOptions,
    pub key_file: Option<PathBuf>,
}

/// A file with the backups that were consulted for it.
#[derive(Debug)]
pub struct CountedFile {
    pub file: VerifiedFile,
    pub answers: Vec<BackupAnswer>,
}

#[derive(Debug)]
pub struct BackupAnswer {
    pub backup: Arc<v1::LocatedBackup>,
    pub evidence: Evidence,
}

/// What a backup has shown for one file.
#[derive(Clone, Debug, PartialEq)]
pub enum Evidence {
    /// The file was read from it, at this site.
    Counted(Site),
    NotSaved,
    Damaged,
    /// It could be lost together with the library.
    DependsOnLibrary(Independence),
    /// It could be lost together with a backup that was counted.
    DependsOnBackup,
    /// The local file lies inside this backup, or inside one on the same disk.
    ContainsFile,
    Unreached(Obstacle),
}

impl CountedFile {
    /// Returns the backups that the file was read from.
    pub fn backups(&self) -> impl Iterator<Item = &v1::LocatedBackup> {
        let counted =
            self.answers.iter().filter(|answer| matches!(answer.evidence, Evidence::Counted(_)));
        counted.map(|answer| &*answer.backup)
    }

    /// Returns its independent copies. Backups are not consulted beyond those that are needed.
    #[must_use]
    pub fn copies(&self) -> u32 {
        let backups = u32::try_from(self.backups().count()).unwrap_or(0);
        self.file.intact_check().map_or(0, |check| check.library_copies + backups)
    }

    fn counted_sites(&self) -> impl Iterator<Item = &Site> {
        self.answers.iter().filter_map(|answer| match &answer.evidence {
            Evidence::Counted(site) => Some(site),
            _ => None,
        })
    }
}

/// The files whose copies are counted.
#[derive(Debug)]
pub enum Subjects {
    Local(Vec<PathBuf>),
    Stored(Vec<StoredFile>),
}

/// Returns an answer for each file, in their order.
pub async fn count_copies(
    subjects: Subjects,
    options: &CountOptions,
    context: &Context,
) -> Result<Vec<CountedFile>, Failure> {
    let are_local = matches!(subjects, Subjects::Local(_));
    let (queue, checked) = mpsc::unbounded();
    let consult_all = async {
        let mut counter = None;
        let mut files = Vec::new();
        let mut pages = checked.ready_chunks(FILES_MAX);
        while let Some(page) = pages.next().await {
            let mut page = Vec::from_iter(
                page.into_iter().map(|file| CountedFile { file, answers: Vec::new() }),
            );
            if page.iter().any(|file| has_few_copies(file, options)) {
                let counter = match &mut counter {
                    Some(counter) => counter,
                    None => counter.insert(Counter::new(options, are_local, context).await?),
                };
                counter.consult_backups(&mut page).await;
            }
            files.append(&mut page);
        }
        Ok(files)
    };

    let check_all = async {
        match subjects {
            Subjects::Local(paths) => verify(paths, queue, context).await,
            Subjects::Stored(files) => verify_stored(files, queue, context).await,
        }
    };
    try_join(check_all, consult_all).await.map(|((), files)| files)
}

fn has_few_copies(file: &CountedFile, options: &CountOptions) -> bool {
    file.file.intact_check().is_some() && file.copies() < options.copies_needed
}

/// The library's backups during one command.
struct Counter<'a> {
    options: &'a CountOptions,
    backups: Vec<ConsultedBackup<'a>>,
    judge: Judge,
}

impl<'a> Counter<'a> {
    async fn new(
        options: &'a CountOptions,
        are_local: bool,
        context: &'a Context,
    ) -> Result<Self, Failure> {
        let (mut located, library_sites) = locate(context).await?;

        // Reading a bucket takes longer, and may cost money.
        located.sort_by_key(|backup| is_in_bucket(&backup.place));
        let consult = |backup| {
            ConsultedBackup::new(backup, &options.store, options.key_file.as_deref(), context)
        };
        let backups = located.into_iter().map(consult).collect();
        let judge = Judge { library_sites, enclosing: are_local.then(EnclosingBackups::default) };
        Ok(Self { options, backups, judge })
    }

    /// Asks one backup after the other, each for the files that still have too few copies.
    async fn consult_backups(&mut self, files: &mut [CountedFile]) {
        for backup in &mut self.backups {
            let mut files =
                Vec::from_iter(files.iter_mut().filter(|file| has_few_copies(file, self.options)));
            if files.is_empty() {
                return;
            }

            let objections = match backup.site().await {
                Ok(site) => Vec::from_iter(
                    files.iter().map(|file| self.judge.objection(&site, backup.located(), file)),
                ),
                Err(obstacle) => vec![Some(Evidence::Unreached(obstacle)); files.len()],
            };

            let useful = files.iter().zip(&objections).filter(|(_, objection)| objection.is_none());
            backup.read(useful.filter_map(|(file, _)| original_of(file)).collect()).await;

            for (file, objection) in files.iter_mut().zip(objections) {
                let evidence = match objection {
                    Some(objection) => objection,
                    None => evidence_of_reading(backup, file).await,
                };
                file.answers.push(BackupAnswer { backup: backup.located().clone(), evidence });
            }
        }
    }
}

/// What a backup has to be independent of.
struct Judge {
    library_sites: Vec<Site>,
    /// `None` if the files are not local ones.
    enclosing: Option<EnclosingBackups>,
}

impl Judge {
    /// Says why a backup at this site would be no further copy of a file, even if it has the file.
    fn objection(
        &mut self,
        site: &Site,
        backup: &v1::LocatedBackup,
        file: &CountedFile,
    ) -> Option<Evidence> {
        // The nodes' reports may be a moment old, so the sites that they have just read from are compared too.
        let check = file.file.intact_check();
        let read_sites =
            Vec::from_iter(check.iter().flat_map(|check| &check.sites).map(Site::from));
        let from_library = site.independence_from(self.library_sites.iter().chain(&read_sites));
        if from_library != Independence::Independent {
            return Some(Evidence::DependsOnLibrary(from_library));
        }

        if site.independence_from(file.counted_sites()) != Independence::Independent {
            return Some(Evidence::DependsOnBackup);
        }

        // No declaration makes a folder independent of the files in it.
        if !is_in_bucket(&backup.place)
            && let Some(around) =
                self.enclosing.as_mut().and_then(|it| it.site_around(&file.file.path))
        {
            let around = around.with_declaration(site.kind == SiteKind::DeclaredRemote);
            if site.independence_from([&around]) != Independence::Independent {
                return Some(Evidence::ContainsFile);
            }
        }
        None
    }
}

async fn evidence_of_reading(backup: &mut ConsultedBackup<'_>, file: &CountedFile) -> Evidence {
    let site = match backup.site().await {
        Ok(site) => site,
        Err(obstacle) => return Evidence::Unreached(obstacle),
    };
    match original_of(file).and_then(|(original, _)| backup.state_of(original)) {
        Some(SavedState::Intact) => Evidence::Counted(site),
        Some(SavedState::Damaged) => Evidence::Damaged,
        Some(SavedState::NotSaved) | None => Evidence::NotSaved,
    }
}

/// Returns the original that a backup would have of a file, and its length. It is the file itself, or the pack or the video that
/// contains the file.
fn original_of(file: &CountedFile) -> Option<(Original, u64)> {
    let check = file.file.intact_check()?;
    Some((Original::from_wire(&check.holder, &check.holder_sha256)?, check.holder_bytes))
}
