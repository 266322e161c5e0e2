//! The dry run of a recovery for a node that needs none: it shows what the journal alone would give.

use std::path::{Path, PathBuf};

use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    text::{counted, sanitize},
};
use vsd_base::system::{print, rfc3339};
use vsd_cluster::journal::survey::DiskSurvey;

use super::source::Sources;

/// Replays the journal in `scratch`.
///
/// # Errors
/// When it is damaged, since a recovery may then lose videos.
pub(super) fn run(
    survey: &DiskSurvey,
    node: NodeId,
    configured: &[PathBuf],
    scratch: &Path,
) -> Result<(), Failure> {
    let damaged: Vec<_> = survey.dirs.iter().filter(|dir| dir.is_journal_damaged()).collect();
    match Sources::of_journal(survey) {
        Ok(sources) => {
            let (_, summary) = sources.stage(node, scratch)?;
            print(&format!(
                "rehearsal: the journal alone recovers {}, up to {}\n",
                counted(summary.videos, "video"),
                rfc3339(summary.last.wall_ms)
            ))?;
            for loss in sources.losses(&summary, configured) {
                print(&format!("! {}\n", sanitize(&loss.to_string())))?;
            }
        }
        Err(_) => print(
            "rehearsal: these directories have no complete journal, so they alone recover nothing\n",
        )?,
    }

    if damaged.is_empty() {
        return Ok(());
    }
    let mut failure = Failure::new(ErrorCode::Integrity, "the metadata journal is damaged");
    for dir in damaged {
        failure = failure.because(format!("in {}", dir.path.display()));
    }
    Err(failure
        .hint("start the node, which writes it again, and check the disk with `vsctl scrub start`"))
}
