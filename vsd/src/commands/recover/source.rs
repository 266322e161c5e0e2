//! Chooses the newest metadata that a machine still has, and finds out what may be missing from it.

use std::{
    io,
    path::{Path, PathBuf},
};

use vs_core::version::COMMAND_VERSION;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vsd_base::system::rfc3339;
use vsd_cluster::journal::{absent_dirs, recovery_mark, survey::DiskSurvey};
use vsd_core_cluster::journal::{
    position::{Divergence, LogPosition},
    replay::Replay,
};
use vsd_meta::raft::{
    rollback::Rollback,
    staged::{SalvagedMetadata, StagedMetadata, StagedSummary},
};
use vsd_store::storage::disk::ReadOnlyDisk;

use crate::commands::{
    absent_dirs::absent_dirs_of,
    journal_access::{ReadHints, check_readable, no_complete_journal},
};

/// Why a recovery may not bring everything back. Each needs `--accept-loss`.
#[derive(Debug, thiserror::Error)]
pub(super) enum Loss {
    #[error("{} has recorded changes up to {} that cannot be replayed", .0.display(), rfc3339(.1.wall_ms))]
    Gap(PathBuf, LogPosition),
    #[error("the end of the journal is damaged, so its last changes may be missing")]
    DamagedTail,
    #[error("the journal was closed, and the library continued without it")]
    Ended,
    #[error("the Raft log is damaged and there is no journal, so the last changes may be missing")]
    NoLog,
    #[error("the journal in {} cannot be read, and may have newer changes", .0.display())]
    Unreadable(PathBuf),
    #[error(
        "the node was run with older metadata, so it has two histories; only one can be recovered"
    )]
    Fork,
    #[error(
        "the chunk directory that was at {0} is missing, along with its unmirrored videos and possibly a newer journal"
    )]
    AbsentDir(String),
    #[error("there are other voters, which may have newer changes")]
    OtherVoters,
    #[error("{}", .0.evidence())]
    Witness(Box<Rollback>),
}

/// The places from which the metadata can come. At least one of them has some.
pub(super) struct Sources<'a> {
    survey: &'a DiskSurvey,
    journal: Option<Replay<'a, ReadOnlyDisk>>,
    data_dir: Option<SalvagedMetadata>,
    /// What a peer, a tier or a backup has told the node when it last ran.
    note: Option<Rollback>,
    /// Whether a directory has returned from another history than that of the data directory.
    has_forked_dir: bool,
}

impl<'a> Sources<'a> {
    /// Reads the journal's files, and the metadata folder `meta_dir`.
    pub(super) fn read(survey: &'a DiskSurvey, meta_dir: &Path) -> Result<Self, Failure> {
        check_readable(survey, ReadHints::OF_NODE)?;
        let journal = Replay::longest(&survey.files());
        let mut data_dir = SalvagedMetadata::open(meta_dir);
        if data_dir.is_some() && recovery_mark::is_outdated(meta_dir, survey) {
            data_dir = None;
        }
        if journal.is_none() && data_dir.is_none() {
            return Err(no_journal(survey));
        }

        let note = Rollback::read_note(meta_dir);
        let has_forked_dir = absent_dirs::find_forked(meta_dir, survey).is_some();
        Ok(Self { survey, journal, data_dir, note, has_forked_dir })
    }

    /// Reads only the journal's files, as if the data directory was lost.
    pub(super) fn of_journal(survey: &'a DiskSurvey) -> Result<Self, Failure> {
        let journal = Some(Replay::longest(&survey.files()).ok_or_else(|| no_journal(survey))?);
        Ok(Self { survey, journal, data_dir: None, note: None, has_forked_dir: false })
    }

    /// Returns the data directory's metadata, if that is not what is recovered.
    pub(super) fn dropped_data_dir(&self) -> Option<&SalvagedMetadata> {
        self.data_dir.as_ref().filter(|own| self.divergence_of(own.last).is_some())
    }

    /// Plans a replay of each journal that has changes which the recovery does not keep.
    pub(super) fn diverging_journals(&self) -> Vec<Replay<'a, ReadOnlyDisk>> {
        let mut replays = Replay::of_each_history(&self.survey.files());
        replays.retain(|replay| self.divergence_of(replay.last).is_some());
        replays
    }

    /// Whether every history that a directory has seen is recovered or has a journal.
    pub(super) fn is_each_fork_journaled(&self) -> bool {
        let others = self.diverging_journals();
        self.survey.positions().into_iter().all(|(_, seen)| {
            self.divergence_of(seen).is_none()
                || others.iter().any(|other| other.divergence_of(seen).is_none())
        })
    }

    /// Returns the journal, if it has changes that the data directory does not.
    fn newer_journal(&self) -> Option<&Replay<'a, ReadOnlyDisk>> {
        self.journal.as_ref().filter(|journal| {
            self.data_dir.as_ref().is_none_or(|own| own.divergence_of(journal.last).is_some())
        })
    }

    fn chosen_data_dir(&self) -> Option<&SalvagedMetadata> {
        if self.newer_journal().is_none() { self.data_dir.as_ref() } else { None }
    }

    pub(super) fn uses_journal(&self) -> bool {
        self.newer_journal().is_some()
    }

    /// Whether the data directory has intact metadata, and nothing has seen newer changes.
    pub(super) fn is_data_dir_current(&self) -> bool {
        let has_log = self.chosen_data_dir().is_some_and(SalvagedMetadata::has_log);
        has_log && self.note.is_none() && !self.has_forked_dir && self.gaps().is_empty()
    }

    /// Copies the newest state into `staging_dir`, and checks that this release can run it.
    pub(super) fn stage(
        &self,
        node: NodeId,
        staging_dir: &Path,
    ) -> Result<(StagedMetadata, StagedSummary), Failure> {
        let mut staged = StagedMetadata::create(staging_dir)?;
        self.copy_into(&mut staged).map_err(|error| {
            Failure::new(
                ErrorCode::DataDir,
                format!("cannot build the metadata in {}", staging_dir.display()),
            )
            .because(error)
            .because("nothing was changed")
            .hint("check that the disk has free space, and that this vsd is not older than the one that wrote the library")
        })?;

        let summary = staged.summarize(node)?;
        if summary.version > COMMAND_VERSION {
            let what = format!("the library has cluster version {}", summary.version);
            return Err(Failure::new(ErrorCode::NotSupported, what).hint("run the newer release"));
        }
        Ok((staged, summary))
    }

    fn copy_into(&self, target: &mut StagedMetadata) -> io::Result<()> {
        self.newer_journal().map_or(Ok(()), |journal| journal.run(target))?;
        self.chosen_data_dir().map_or(Ok(()), |own| own.copy_into(target))
    }

    /// Lists what may be missing from the state that [`Self::stage`] has built. `configured` has
    /// the absolute paths of `storage.dirs`.
    pub(super) fn losses(&self, built: &StagedSummary, configured: &[PathBuf]) -> Vec<Loss> {
        let mut losses = self.gaps();
        let unreadable = self.survey.dirs.iter().filter(|dir| dir.unreadable.is_some());
        losses.extend(unreadable.map(|dir| Loss::Unreadable(dir.path.clone())));

        if !self.chosen_data_dir().is_some_and(SalvagedMetadata::has_log) {
            losses.extend(self.doubt_about_end(built.last));
        }
        if self.dropped_data_dir().is_some() || self.has_forked_dir {
            losses.retain(|loss| !matches!(loss, Loss::Fork));
            losses.push(Loss::Fork);
        }
        if let Some(note) = &self.note
            && (!self.uses_journal()
                || note.seen.is_none_or(|seen| self.divergence_of(seen).is_some()))
        {
            losses.push(Loss::Witness(Box::new(note.clone())));
        }

        losses.extend(
            absent_dirs_of(self.survey, &built.dirs, configured).into_iter().map(Loss::AbsentDir),
        );
        let journal_saw_voters =
            self.uses_journal() && self.survey.context().is_some_and(|it| !it.is_sole_voter);
        if !built.is_sole_voter || journal_saw_voters {
            losses.push(Loss::OtherVoters);
        }
        losses
    }

    fn gaps(&self) -> Vec<Loss> {
        let positions = self.survey.positions().into_iter();
        let loss_of = |(path, seen)| match self.divergence_of(seen)? {
            Divergence::Ahead => Some(Loss::Gap(path, seen)),
            Divergence::Forked => Some(Loss::Fork),
        };
        positions.filter_map(loss_of).collect()
    }

    /// Reports a possible loss after `built`. Without the Raft log, only a journal with an intact
    /// end proves that no upload came later.
    fn doubt_about_end(&self, built: LogPosition) -> Option<Loss> {
        let newest = self.survey.newest_file();
        let Some(newest) =
            newest.filter(|file| file.last.is_some_and(|it| it.incarnation >= built.incarnation))
        else {
            return Some(Loss::NoLog);
        };

        if newest.is_ended {
            return Some(Loss::Ended);
        }
        let has_intact_end = self.survey.dirs.iter().any(|dir| dir.intact_end() == newest.last);
        (!has_intact_end).then_some(Loss::DamagedTail)
    }

    fn divergence_of(&self, seen: LogPosition) -> Option<Divergence> {
        match self.newer_journal() {
            Some(journal) => journal.divergence_of(seen),
            None => self.data_dir.as_ref()?.divergence_of(seen),
        }
    }
}

fn no_journal(survey: &DiskSurvey) -> Failure {
    no_complete_journal(survey)
        .because(
            "only voters keep a journal, in at most two chunk directories; nothing was changed",
        )
        .hint(
            "specify all chunk directories. Without a journal, use `vsd snapshot load FILE` \
             or, in a cluster, `vsd rejoin HOST:PORT`; both keep the chunks",
        )
}
