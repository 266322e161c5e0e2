//! Turns the request for a change of disks into the record that the node would then have.

use std::path::{Path, PathBuf, absolute};

use vs_core::{
    error::{ErrorCode, Failure},
    id::DirId,
    text::{shell_quote, shell_quote_path},
};
use vs_wire::v1::{
    self, DiskState,
    change_disks_request::{Change, Replacement},
};
use vsd_base::config::{Config, DiskRecord};
use vsd_cluster::disk_changes::{
    manager::strike_out,
    new_dir::{DIR_NAME, NewDir},
};
use vsd_core_state::meta::table::DirRecord;
use vsd_store::storage::identity::DirIdentity;

/// What becomes of a disk that the node has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    /// It is emptied, and stays in the node.
    Drained,
    /// It is emptied, and then removed.
    Leaving,
    /// It is removed at once, with whatever it holds.
    Dropped,
}

/// A change of disks that is not made yet.
#[derive(Debug)]
pub(super) struct Proposal<'a> {
    /// The disks as they are now.
    pub(super) report: &'a v1::DisksReport,
    /// All directories that the node has ever had.
    known: &'a [DirRecord],
    pub(super) before: DiskRecord,
    pub(super) after: DiskRecord,
    pub(super) added: Option<NewDir>,
    pub(super) old: Option<(&'a v1::DirReport, Fate)>,
}

impl<'a> Proposal<'a> {
    /// Reads a request. One that was carried out before gives a proposal without a change. This blocks.
    pub(super) fn new(
        request: &v1::ChangeDisksRequest,
        config: &Config,
        report: &'a v1::DisksReport,
        known: &'a [DirRecord],
    ) -> Result<Self, Failure> {
        let in_full = |paths: &[PathBuf]| paths.iter().flat_map(absolute).collect();
        let before = DiskRecord {
            dirs: in_full(&config.chunk_dirs()),
            drain_dirs: in_full(&config.storage.drain_dirs),
            copies: config.storage.copies,
            ..config.disks.record.clone()
        };
        let mut proposal =
            Self { report, known, after: before.clone(), before, added: None, old: None };

        match &request.change {
            None => return Err(Failure::new(ErrorCode::Invalid, "no change of disks specified")),
            Some(Change::Mirror(is_on)) => proposal.after.copies = if *is_on { 2 } else { 1 },
            Some(Change::Add(folder)) => proposal.add(folder)?,
            Some(Change::Drain(disk)) => proposal.drain(disk)?,
            Some(Change::Remove(disk)) => proposal.remove(disk, request.lost)?,
            Some(Change::Replace(replacement)) => {
                proposal.remove(&replacement.disk, request.lost)?;
                proposal.add(&replacement.folder)?;
                proposal.check_both_halves(replacement)?;
            }
        }
        Ok(proposal)
    }

    pub(super) fn is_unchanged(&self) -> bool {
        self.after == self.before && self.added.is_none()
    }

    /// Fails if a replacement would only remove a disk, or only add one.
    fn check_both_halves(&self, asked: &Replacement) -> Result<(), Failure> {
        let Replacement { disk, folder } = asked;
        match (self.old, &self.added) {
            (Some((old, _)), None) if !self.is_unchanged() => Err(Failure::new(
                ErrorCode::Conflict,
                format!("{folder} is one of this node's disks already"),
            )
            .hint(format!("name a new disk, or run `vsctl disk rm {}`", name_of(old)))),
            (None, Some(_)) => {
                Err(Failure::new(ErrorCode::Conflict, format!("{disk} was removed already"))
                    .hint(format!("vsctl disk add {}", shell_quote(folder))))
            }
            _ => Ok(()),
        }
    }

    fn add(&mut self, folder: &str) -> Result<(), Failure> {
        if !Path::new(folder).is_absolute() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("{folder} is not an absolute path"),
            ));
        }
        let new = NewDir::within(Path::new(folder))?;
        let key = DirIdentity::read(&new.path).ok().flatten().map(|identity| identity.key);
        let same_disk = self.known.iter().find(|dir| Some(dir.key) == key);

        if let Some((old, _)) = self.old
            && same_disk.is_some_and(|dir| dir.id.0 == old.id)
        {
            let what = format!("{} is {} itself", new.path.display(), DirId(old.id));
            return Err(Failure::new(ErrorCode::Conflict, what)
                .hint("mount the new disk, and name its folder"));
        }

        let is_listed = self.after.dirs.contains(&new.path);
        match self.report.dirs.iter().find(|dir| is_listed && Path::new(&dir.path) == new.path) {
            // Adding a disk that is being emptied calls that off.
            Some(dir) if key.is_some() && dir.is_readable() => {
                if self.after.drain_dirs.contains(&new.path) {
                    self.after.stop_draining(&new.path);
                    self.added = Some(new);
                }
                return Ok(());
            }
            Some(dir) if dir.id > 0 && same_disk.is_none_or(|known| known.id.0 != dir.id) => {
                let id = DirId(dir.id);
                return Err(Failure::new(
                    ErrorCode::Conflict,
                    format!("{} is the place of {id}", new.path.display()),
                )
                .because("its disk may just not be mounted")
                .hint(format!(
                    "to put a new disk there: `vsctl disk replace {id} {}`",
                    shell_quote_path(&new.path)
                )));
            }
            Some(_) => {}
            None => self.after.dirs.push(new.path.clone()),
        }

        if let Some(known) = same_disk {
            self.after.removed_keys.retain(|removed| *removed != known.key);

            // The disk has a new mount point.
            let elsewhere = self
                .report
                .dirs
                .iter()
                .find(|dir| dir.id == known.id.0 && Path::new(&dir.path) != new.path);
            if let Some(absent) = elsewhere.filter(|dir| dir.state() == DiskState::Absent) {
                self.after.unlist(Path::new(&absent.path));
            }
        }
        self.added = Some(new);
        Ok(())
    }

    fn drain(&mut self, disk: &str) -> Result<(), Failure> {
        let dir = self.find(disk).ok_or_else(|| not_found(disk))?;
        if !dir.is_readable() || dir.state() == DiskState::ReadOnly {
            return Err(Failure::new(ErrorCode::Conflict, format!("cannot drain {disk}"))
                .because("it has failed, is absent or is read-only")
                .hint(format!("vsctl disk rm {}", name_of(dir))));
        }
        self.retire(dir, Fate::Drained);
        Ok(())
    }

    fn remove(&mut self, disk: &str, is_lost: bool) -> Result<(), Failure> {
        let Some(dir) = self.find(disk) else {
            let was_removed = self.known.iter().any(|dir| is_named(disk, dir.id.0, &dir.path));
            return if was_removed { Ok(()) } else { Err(not_found(disk)) };
        };
        let can_be_emptied = !is_lost && dir.is_readable() && Self::is_in_place(dir);
        self.retire(dir, if can_be_emptied { Fate::Leaving } else { Fate::Dropped });
        Ok(())
    }

    /// Whether a directory is still at its path. Its disk may have been swapped while the node ran.
    fn is_in_place(dir: &v1::DirReport) -> bool {
        match DirIdentity::read(Path::new(&dir.path)) {
            Ok(found) => found.is_some_and(|identity| identity.dir == Some(DirId(dir.id))),
            Err(_) => true,
        }
    }

    fn retire(&mut self, dir: &'a v1::DirReport, fate: Fate) {
        let path = PathBuf::from(&dir.path);
        let add_to = |list: &mut Vec<PathBuf>| {
            if !list.contains(&path) {
                list.push(path.clone());
            }
        };

        match fate {
            Fate::Drained => add_to(&mut self.after.drain_dirs),
            Fate::Leaving => {
                add_to(&mut self.after.drain_dirs);
                add_to(&mut self.after.leaving_dirs);
            }
            Fate::Dropped => strike_out(&mut self.after, dir, self.known),
        }
        self.old = Some((dir, fate));
    }

    fn find(&self, disk: &str) -> Option<&'a v1::DirReport> {
        self.report.dirs.iter().find(|dir| is_named(disk, dir.id, &dir.path))
    }
}

/// Whether a word is the id of a directory, its path, or the folder that it was made in.
fn is_named(word: &str, id: u64, path: &str) -> bool {
    let path = Path::new(path);
    DirId(id).to_string() == word
        || path == Path::new(word)
        || path == Path::new(word).join(DIR_NAME)
}

/// Returns what names a directory in a command.
pub(super) fn name_of(dir: &v1::DirReport) -> String {
    if dir.id > 0 { DirId(dir.id).to_string() } else { shell_quote_path(Path::new(&dir.path)) }
}

fn not_found(disk: &str) -> Failure {
    Failure::new(ErrorCode::NotFound, format!("this node has no disk {disk}")).hint("vsctl disk ls")
}
