//! Counts the files that are missing from an uploaded folder, and puts that into words.

use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, shell_quote},
};

use crate::folder::FolderPath;

/// The files that a folder was uploaded with, and no longer has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Gaps {
    pub trashed: u64,
    pub purged: u64,
}

impl Gaps {
    #[must_use]
    pub fn count(self) -> u64 {
        self.trashed.saturating_add(self.purged)
    }

    /// Returns the reasons, such as `1 is in the trash, 2 were purged`.
    #[must_use]
    pub fn reasons(self) -> String {
        let reasons = [
            (self.trashed, "is in the trash", "are in the trash"),
            (self.purged, "was purged", "were purged"),
        ];
        let words = reasons.into_iter().filter_map(|(count, one, many)| match count {
            0 => None,
            1 => Some(format!("1 {one}")),
            _ => Some(format!("{count} {many}")),
        });
        Vec::from_iter(words).join(", ")
    }

    /// Returns a text such as `6 of 7 files; 1 is in the trash`, for a folder that still has `present` files.
    #[must_use]
    pub fn describe(self, present: u64) -> String {
        let uploaded = counted(present.saturating_add(self.count()), "file");
        format!("{present} of {uploaded}; {}", self.reasons())
    }

    /// # Errors
    /// When the folder, which still has `present` files, is incomplete.
    pub fn check(self, present: u64) -> Result<(), Failure> {
        if self.count() == 0 {
            return Ok(());
        }
        let what = format!("the folder is incomplete: {}", self.describe(present));
        Err(Failure::new(ErrorCode::Partial, what))
    }

    /// Says how to fill the gaps of a folder in a running library, or to accept them.
    #[must_use]
    pub fn hint(self, folder: &FolderPath) -> String {
        let folder = shell_quote(&folder.to_string());
        let accept = format!(
            "to accept the folder, also after uploading purged files again: `vsctl verify --folder {folder} --accept-gaps`"
        );
        if self.trashed == 0 {
            return accept;
        }
        format!(
            "list what is in the trash with `vsctl ls --files --folder {folder} --trashed`; {accept}"
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_gap_is_counted() {
        assert_eq!(Gaps { trashed: 1, purged: 0 }.describe(6), "6 of 7 files; 1 is in the trash");
        assert_eq!(
            Gaps { trashed: 2, purged: 1 }.describe(0),
            "0 of 3 files; 2 are in the trash, 1 was purged"
        );
        assert_eq!(Gaps::default().check(3), Ok(()));
    }
}
