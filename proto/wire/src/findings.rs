//! What a node has found wrong with its chunk directories.

use std::path::Path;

use crate::v1::{self, disk_finding::Kind};

impl v1::DiskFinding {
    #[must_use]
    pub fn new(kind: Kind, path: &Path, what: String) -> Self {
        Self { kind: kind.into(), path: path.display().to_string(), what }
    }

    /// Whether it keeps the directory from working. A kind of a later release may, too.
    #[must_use]
    pub fn is_fault(&self) -> bool {
        match self.kind() {
            Kind::Unspecified
            | Kind::Unusable
            | Kind::ReadOnly
            | Kind::NotResponding
            | Kind::Gone => true,
            Kind::Slow
            | Kind::NearlyFull
            | Kind::FilesRescued
            | Kind::FilesLost
            | Kind::DamagedChunks => false,
        }
    }
}
