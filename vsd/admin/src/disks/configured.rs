//! Refuses a change of disks that the node's configuration would undo, and says what to change there.

use std::path::{Path, PathBuf};

use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vs_wire::v1::DiskState;
use vsd_base::config::DiskSources;
use vsd_store::storage::identity::{IS_NEW, IS_RETIRED};

use super::proposal::{Fate, Proposal};

/// Fails if a file, a variable or a flag sets what the proposal changes.
pub(super) fn check(proposal: &Proposal<'_>, sources: &DiskSources) -> Result<(), Failure> {
    let Proposal { before, after, .. } = proposal;
    let changes_copies = after.copies != before.copies;
    let place = match &sources.copies_place {
        Some(place) if changes_copies => Some(place),
        _ => sources.dirs_place.as_ref(),
    };
    let Some(place) = place else { return Ok(()) };

    let mut failure =
        Failure::new(ErrorCode::Config, format!("this node's disks are set by {place}"))
            .because("nothing was changed; to make this change yourself:");
    if let Some(new) = proposal.added.as_ref().filter(|new| !new.path.exists()) {
        let path = shell_quote_path(&new.path);
        failure =
            failure.because(format!("as vsd's user, run `mkdir {path} && touch {path}/{IS_NEW}`"));
    }
    if let Some((dir, Fate::Dropped)) = proposal.old.filter(|(dir, _)| dir.is_readable()) {
        failure = failure.because(format!(
            "run `touch {}`",
            shell_quote_path(&Path::new(&dir.path).join(IS_RETIRED))
        ));
    }

    // A disk that is empty already can go at once.
    let mut after = after.clone();
    if let Some((dir, Fate::Leaving)) =
        proposal.old.filter(|(dir, _)| dir.state() == DiskState::Drained)
    {
        after.unlist(Path::new(&dir.path));
    }
    for (key, was, is) in
        [("dirs", &before.dirs, &after.dirs), ("drain_dirs", &before.drain_dirs, &after.drain_dirs)]
    {
        if was != is {
            failure = failure.because(format!("set under [storage]: {key} = {}", as_toml(is)));
        }
    }
    if changes_copies {
        failure = failure.because(format!("set under [storage]: copies = {}", after.copies));
    }

    Err(failure.hint(if after.leaving_dirs.is_empty() {
        "then restart vsd"
    } else {
        "then restart vsd; once `vsctl disk ls` shows `drained`, take the directory out of both lists"
    }))
}

fn as_toml(paths: &[PathBuf]) -> toml::Value {
    paths.iter().map(|path| path.display().to_string()).collect::<Vec<_>>().into()
}
