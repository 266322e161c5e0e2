//! What the commands that read journals share: the saved configuration, and the errors for journals that cannot be used.

use std::io;

use vs_core::error::{ErrorCode, Failure};
use vsd_base::config::Config;
use vsd_cluster::journal::survey::DiskSurvey;
use vsd_core_cluster::journal::reader::ScanError;

/// What a command advises for a journal that needs a key, or a permission.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReadHints {
    pub(super) key: &'static str,
    pub(super) permission: &'static str,
}

impl ReadHints {
    /// The hints of the commands that read the node's configuration.
    pub(super) const OF_NODE: Self = Self {
        key: "specify your copy of the key with `--set storage.key_file=FILE`",
        permission: "run the command as root; with `recover`, add `--user NAME` for the user that runs vsd",
    };
}

/// Refuses to go on without a journal that only needs a key, a permission or a newer release.
pub(super) fn check_readable(survey: &DiskSurvey, hints: ReadHints) -> Result<(), Failure> {
    for dir in &survey.dirs {
        let Some(error) = &dir.unreadable else { continue };
        let (code, hint) = match error {
            ScanError::Key(_) => (ErrorCode::Config, hints.key),
            ScanError::Newer(_) => (ErrorCode::NotSupported, "run the newer release"),
            ScanError::Io(error) if error.kind() == io::ErrorKind::PermissionDenied => {
                (ErrorCode::Denied, hints.permission)
            }
            ScanError::Io(_) | ScanError::HeaderLost | ScanError::Unfinished => continue,
        };

        let what = format!("cannot read the metadata journal in {}", dir.path.display());
        return Err(Failure::new(code, what)
            .because(error)
            .because("nothing was changed")
            .hint(hint));
    }
    Ok(())
}

/// The failure of a command that has found no journal to replay.
pub(super) fn no_complete_journal(survey: &DiskSurvey) -> Failure {
    let mut failure = Failure::new(
        ErrorCode::NotFound,
        "no complete metadata journal found in these directories",
    );
    for dir in survey.dirs.iter().filter(|dir| dir.is_journal_damaged()) {
        failure = failure.because(format!("the journal in {} is damaged", dir.path.display()));
    }
    failure
}

/// Returns the configuration that the newest journal has saved, if this release can read it.
pub(super) fn saved_config(survey: &DiskSurvey) -> Option<Config> {
    toml::from_str(&survey.context()?.config).ok()
}
