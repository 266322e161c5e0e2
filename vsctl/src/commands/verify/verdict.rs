//! What the answers for some files mean, in words and as an exit code.

use std::collections::BTreeSet;

use vs_core::{error::Exit, hash::Hash, text::counted};
use vs_json::values::non_empty;
use vs_wire::v1::{self, FileState};
use vsctl_base::text::short_id;
use vsctl_transfer::verify::{Outcome, VerifiedFile};

pub(super) struct Verdict<'a> {
    files: &'a [VerifiedFile],
    copies_needed: u32,
}

/// One file, and the copies that it needs.
#[derive(Clone, Copy)]
pub(super) struct Finding<'a> {
    pub(super) file: &'a VerifiedFile,
    copies_needed: u32,
}

impl<'a> Finding<'a> {
    /// Returns `None` for a file that cannot be read.
    pub(super) fn check(&self) -> Option<&'a v1::FileCheck> {
        if let Outcome::Checked { check, .. } = &self.file.outcome { Some(check) } else { None }
    }

    pub(super) fn content(&self) -> Option<(u64, Hash)> {
        if let Outcome::Checked { bytes, sha256, .. } = self.file.outcome {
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
        self.check().is_some_and(|check| {
            check.state() == FileState::Intact && check.copies >= self.copies_needed
        })
    }

    pub(super) fn note(&self) -> Option<String> {
        let check = match &self.file.outcome {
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
        let line = format!("{:<10}  {}{note}", self.state_name(), self.file.path.display());

        (self.state() != Some(FileState::Intact)).then_some(line)
    }
}

impl<'a> Verdict<'a> {
    pub(super) fn new(files: &'a [VerifiedFile], copies_needed: u32) -> Self {
        Self { files, copies_needed }
    }

    pub(super) fn findings(&self) -> impl Iterator<Item = Finding<'a>> {
        self.files.iter().map(|file| Finding { file, copies_needed: self.copies_needed })
    }

    fn intact(&self) -> impl Iterator<Item = &'a v1::FileCheck> {
        self.findings()
            .filter_map(|finding| finding.check())
            .filter(|check| check.state() == FileState::Intact)
    }

    fn has(&self, state: FileState) -> bool {
        self.findings().any(|finding| finding.state() == Some(state))
    }

    fn count_with_few_copies(&self) -> usize {
        self.intact().filter(|check| check.copies < self.copies_needed).count()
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

    pub(super) fn hints(&self) -> Vec<&'static str> {
        let hints = [
            (
                self.has(FileState::Missing) || self.has(FileState::Different),
                "to store the missing files, repeat their upload with `--all-files`",
            ),
            (self.has(FileState::Trashed), "take a video out of the trash with `vsctl restore ID`"),
            (
                self.has(FileState::Damaged),
                "to replace the damaged copies, repeat their upload with `--verify`",
            ),
            (self.has(FileState::Unchecked), "see `vsctl status`, and verify again"),
            (
                self.count_with_few_copies() > 0,
                "only a backup on another disk is a further copy: `vsctl backup create DIR`, then `vsctl backup verify DIR`",
            ),
        ];
        hints.into_iter().filter(|(applies, _)| *applies).map(|(_, hint)| hint).collect()
    }

    /// Returns the last line, which says what the files survive.
    pub(super) fn summary(&self) -> String {
        let intact = self.intact().count();
        let verb = if self.files.len() == 1 { "is" } else { "are" };
        let mut text = format!("{intact} of {} {verb} intact", counted(self.files.len(), "file"));

        if intact > 0 {
            text += &format!(", {}{}", self.place_in_library(), self.backups_text());
        }

        if let few @ 1.. = self.count_with_few_copies() {
            let verb = if few == 1 { "has" } else { "have" };
            text += &format!("; {few} {verb} fewer than {} independent copies", self.copies_needed);
        }
        text
    }

    /// Describes the weakest place of an intact file.
    fn place_in_library(&self) -> String {
        let on_disks = self.intact().filter(|check| !check.is_in_tier);
        let Some(weakest) = on_disks.min_by_key(|check| check.library_copies) else {
            return "in a tier".to_owned();
        };

        let disks = match weakest.library_copies {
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
        let of_each = self
            .intact()
            .map(|check| BTreeSet::from_iter(check.backups.iter().map(String::as_str)));
        let common =
            Vec::from_iter(of_each.reduce(|common, names| &common & &names).unwrap_or_default());
        let backed_up = self.intact().filter(|check| !check.backups.is_empty()).count();

        match common[..] {
            [] if backed_up == 0 => String::new(),
            [] => format!(", and {backed_up} of them in a backup"),
            // Only an operator is told their names.
            [""] => " and in a backup".to_owned(),
            [name] => format!(" and in the backup {name}"),
            _ => format!(" and in the backups {}", common.join(", ")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(state: FileState, disks: u32, backups: &[&str]) -> VerifiedFile {
        let check = v1::FileCheck {
            state: state.into(),
            library_copies: disks,
            copies: disks + u32::from(!backups.is_empty()),
            backups: backups.iter().map(|name| (*name).to_owned()).collect(),
            ..v1::FileCheck::default()
        };
        VerifiedFile {
            path: "a".into(),
            outcome: Outcome::Checked { bytes: 1, sha256: Hash::of(b"a"), check },
        }
    }

    #[test]
    fn the_last_line_tells_of_the_weakest_file() {
        let summary = |files: &[VerifiedFile]| Verdict::new(files, 2).summary();
        let intact = |disks, backups| file(FileState::Intact, disks, backups);

        assert_eq!(
            summary(&[intact(3, &["usb", "cloud"]), intact(2, &["usb"])]),
            "2 of 2 files are intact, on 2 disks and in the backup usb"
        );
        assert_eq!(
            summary(&[intact(1, &["usb"]), intact(1, &[]), file(FileState::Missing, 0, &[])]),
            "2 of 3 files are intact, on 1 disk, and 1 of them in a backup; 1 has fewer than 2 independent copies"
        );
    }

    #[test]
    fn only_intact_files_with_enough_copies_exit_with_0() {
        let exit = |last| Verdict::new(&[file(FileState::Intact, 2, &[]), last], 2).exit();
        let unreadable = Outcome::Unreadable(std::io::ErrorKind::PermissionDenied.into());

        assert_eq!(exit(file(FileState::Intact, 1, &["usb"])), Exit::Ok);
        assert_eq!(exit(file(FileState::Intact, 1, &[])), Exit::Partial);
        assert_eq!(exit(file(FileState::Damaged, 2, &[])), Exit::Integrity);
        assert_eq!(exit(VerifiedFile { path: "b".into(), outcome: unreadable }), Exit::Partial);
        for state in
            [FileState::Unchecked, FileState::Missing, FileState::Different, FileState::Trashed]
        {
            assert_eq!(exit(file(state, 2, &[])), Exit::Partial, "{state:?}");
        }
        assert_eq!(Verdict::new(&[], 2).exit(), Exit::Partial);
    }
}
