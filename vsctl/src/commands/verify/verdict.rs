//! What the answers for some files mean, in words and as an exit code.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

use vs_core::{error::Exit, hash::Hash, text::counted};
use vs_json::values::non_empty;
use vs_wire::v1::{self, FileState};
use vsctl_backup::copies::CountedFile;
use vsctl_base::text::short_id;
use vsctl_transfer::verify::Outcome;

pub(super) struct Verdict<'a> {
    files: &'a [CountedFile],
    copies_needed: u32,
}

/// One file, and the copies that it needs.
#[derive(Clone, Copy)]
pub(super) struct Finding<'a> {
    pub(super) counted: &'a CountedFile,
    copies_needed: u32,
}

impl<'a> Finding<'a> {
    pub(super) fn path(&self) -> &'a Path {
        &self.counted.file.path
    }

    /// Returns `None` for a file that cannot be read.
    pub(super) fn check(&self) -> Option<&'a v1::FileCheck> {
        if let Outcome::Checked { check, .. } = &self.counted.file.outcome {
            Some(check)
        } else {
            None
        }
    }

    pub(super) fn content(&self) -> Option<(u64, Hash)> {
        if let Outcome::Checked { bytes, sha256, .. } = self.counted.file.outcome {
            Some((bytes, sha256))
        } else {
            None
        }
    }

    fn state(&self) -> Option<FileState> {
        self.check().map(v1::FileCheck::state)
    }

    pub(super) fn state_name(&self) -> &'static str {
        self.state().map_or("unreadable", FileState::name)
    }

    pub(super) fn is_safe(&self) -> bool {
        self.state() == Some(FileState::Intact) && self.counted.copies() >= self.copies_needed
    }

    pub(super) fn note(&self) -> Option<String> {
        let check = match &self.counted.file.outcome {
            Outcome::Checked { check, .. } => check,
            Outcome::Unreadable(error) => return Some(error.to_string()),
        };

        non_empty(&check.note).or_else(|| match check.state() {
            FileState::Different => Some("the library has other bytes under this name".to_owned()),
            FileState::Damaged | FileState::Trashed => {
                Some(format!("in {}", short_id(&check.holder)))
            }
            _ => None,
        })
    }

    /// Returns the line for a file that is not intact.
    pub(super) fn line(&self) -> Option<String> {
        let note = self.note().map(|note| format!(": {note}")).unwrap_or_default();
        let line = format!("{:<10}  {}{note}", self.state_name(), self.path().display());

        (self.state() != Some(FileState::Intact)).then_some(line)
    }
}

impl<'a> Verdict<'a> {
    pub(super) fn new(files: &'a [CountedFile], copies_needed: u32) -> Self {
        Self { files, copies_needed }
    }

    pub(super) fn findings(&self) -> impl Iterator<Item = Finding<'a>> {
        self.files.iter().map(|counted| Finding { counted, copies_needed: self.copies_needed })
    }

    pub(super) fn intact(&self) -> impl Iterator<Item = &'a v1::FileCheck> {
        self.files.iter().filter_map(|counted| counted.file.intact_check())
    }

    pub(super) fn has(&self, state: FileState) -> bool {
        self.findings().any(|finding| finding.state() == Some(state))
    }

    /// Lists the files that are intact, but not safe.
    pub(super) fn with_few_copies(&self) -> impl Iterator<Item = Finding<'a>> {
        self.findings()
            .filter(|finding| finding.state() == Some(FileState::Intact) && !finding.is_safe())
    }

    pub(super) fn exit(&self) -> Exit {
        if !self.files.is_empty() && self.findings().all(|finding| finding.is_safe()) {
            Exit::Ok
        } else if self.has(FileState::Damaged) {
            Exit::Integrity
        } else {
            Exit::Partial
        }
    }

    /// Returns the last line: the answer, its reason, and what the intact files survive.
    pub(super) fn summary(&self) -> String {
        if self.exit() == Exit::Ok {
            format!("Safe to erase: {}", self.intact_text())
        } else {
            format!("Do not erase: {}; {}", self.reasons().join(", "), self.intact_text())
        }
    }

    /// Returns a text such as `12 of 12 files are intact, on 2 disks`.
    pub(super) fn intact_text(&self) -> String {
        let intact = self.intact().count();
        let verb = if self.files.len() == 1 { "is" } else { "are" };
        let mut text = format!("{intact} of {} {verb} intact", counted(self.files.len(), "file"));
        if intact > 0 {
            text += &format!(
                ", {}{}{}",
                self.place_in_library(),
                self.backups_text(),
                self.owners_text()
            );
        }
        text
    }

    /// Counts the files that are not safe by their state, as in `2 files are missing`.
    pub(super) fn reasons(&self) -> Vec<String> {
        let mut counts = BTreeMap::<&str, usize>::new();
        for finding in self.findings().filter(|it| it.state() != Some(FileState::Intact)) {
            *counts.entry(finding.state_name()).or_default() += 1;
        }

        let mut reasons = Vec::new();
        for (state, count) in counts {
            reasons.push(format!(
                "{} {} {state}",
                counted(count, "file"),
                if count == 1 { "is" } else { "are" }
            ));
        }
        if let count @ 1.. = self.with_few_copies().count() {
            let verb = if count == 1 { "has" } else { "have" };
            let copies = match self.copies_needed {
                1 => "no lasting copy".to_owned(),
                needed => format!("fewer than {needed} independent copies"),
            };
            reasons.push(format!("{} {verb} {copies}", counted(count, "file")));
        }
        reasons
    }

    /// Describes the weakest place of an intact file.
    fn place_in_library(&self) -> String {
        let on_disks = self.intact().filter(|check| !check.is_in_tier);
        let Some(weakest) = on_disks.min_by_key(|check| check.library_copies) else {
            return "in a tier".to_owned();
        };

        let disks = match weakest.library_copies {
            0 => "in a temporary library".to_owned(),
            copies @ 2.. if weakest.is_striped => {
                format!("in stripes that survive the loss of {}", counted(copies - 1, "disk"))
            }
            _ if weakest.is_striped => "in stripes that survive no loss".to_owned(),
            copies => format!("on {}", counted(copies, "disk")),
        };
        if self.intact().any(|check| check.is_in_tier) {
            format!("{disks} or in a tier")
        } else {
            disks
        }
    }

    /// Names the backups that have all intact files.
    fn backups_text(&self) -> String {
        let intact = || self.files.iter().filter(|counted| counted.file.intact_check().is_some());
        let of_each = intact().map(|counted| {
            BTreeSet::from_iter(counted.backups().map(|backup| backup.name.as_str()))
        });
        let common =
            Vec::from_iter(of_each.reduce(|common, names| &common & &names).unwrap_or_default());
        let backed_up = intact().filter(|counted| counted.backups().next().is_some()).count();

        match common[..] {
            [] if backed_up == 0 => String::new(),
            [] => format!(", and {backed_up} of them in a backup"),
            [name] => format!(" and in the backup {name}"),
            _ => format!(" and in the backups {}", common.join(", ")),
        }
    }

    /// Names the other accounts that hold files, and so could purge them.
    fn owners_text(&self) -> String {
        let owners = Vec::from_iter(self.intact().filter_map(|check| non_empty(&check.owner)));
        if owners.is_empty() {
            return String::new();
        }

        let verb = if owners.len() == 1 { "belongs" } else { "belong" };
        let names = Vec::from_iter(BTreeSet::from_iter(owners.iter().map(String::as_str)));
        format!("; {} {verb} to {}", counted(owners.len(), "file"), names.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use vs_core::site::Site;
    use vsctl_backup::copies::{BackupAnswer, Evidence};
    use vsctl_transfer::verify::VerifiedFile;

    use super::*;

    fn answer(name: &str, evidence: Evidence) -> BackupAnswer {
        let backup = v1::LocatedBackup { name: name.to_owned(), ..Default::default() };
        BackupAnswer { backup: Arc::new(backup), evidence }
    }

    fn file(state: FileState, disks: u32, backups: &[&str]) -> CountedFile {
        let check =
            v1::FileCheck { state: state.into(), library_copies: disks, ..Default::default() };
        let outcome = Outcome::Checked { bytes: 1, sha256: Hash::of(b"a"), check: Box::new(check) };
        CountedFile {
            file: VerifiedFile { path: "a".into(), outcome },
            answers: backups
                .iter()
                .map(|name| answer(name, Evidence::Counted(Site::default())))
                .collect(),
        }
    }

    #[test]
    fn the_last_line_gives_the_answer_and_tells_of_the_weakest_file() {
        let summary = |files: &[CountedFile]| Verdict::new(files, 2).summary();
        let intact = |disks, backups| file(FileState::Intact, disks, backups);

        assert_eq!(
            summary(&[intact(3, &["usb", "cloud"]), intact(2, &["usb"])]),
            "Safe to erase: 2 of 2 files are intact, on 2 disks and in the backup usb"
        );
        assert_eq!(
            summary(&[intact(1, &["usb"]), intact(1, &[]), file(FileState::Missing, 0, &[])]),
            "Do not erase: 1 file is missing, 1 file has fewer than 2 independent copies; \
             2 of 3 files are intact, on 1 disk, and 1 of them in a backup"
        );
    }

    #[test]
    fn only_intact_files_with_enough_copies_exit_with_0() {
        let exit = |last| Verdict::new(&[file(FileState::Intact, 2, &[]), last], 2).exit();
        let outcome = Outcome::Unreadable(std::io::ErrorKind::PermissionDenied.into());
        let unreadable =
            CountedFile { file: VerifiedFile { path: "b".into(), outcome }, answers: Vec::new() };

        assert_eq!(exit(file(FileState::Intact, 1, &["usb"])), Exit::Ok);
        assert_eq!(exit(file(FileState::Intact, 1, &[])), Exit::Partial);
        assert_eq!(exit(file(FileState::Damaged, 2, &[])), Exit::Integrity);
        assert_eq!(exit(unreadable), Exit::Partial);
        for state in
            [FileState::Unchecked, FileState::Missing, FileState::Different, FileState::Trashed]
        {
            assert_eq!(exit(file(state, 2, &[])), Exit::Partial, "{state:?}");
        }
        assert_eq!(Verdict::new(&[], 2).exit(), Exit::Partial);
    }

    #[test]
    fn a_backup_that_was_consulted_in_vain_is_no_copy() {
        for evidence in [
            Evidence::NotSaved,
            Evidence::Damaged,
            Evidence::ContainsFile,
            Evidence::DependsOnBackup,
        ] {
            let counted = CountedFile {
                answers: vec![answer("usb", evidence)],
                ..file(FileState::Intact, 1, &[])
            };
            assert_eq!(Verdict::new(&[counted], 2).exit(), Exit::Partial);
        }
    }
}
