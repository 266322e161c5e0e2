//! The viewers of folders in a backup.
//!
//! Invariant: no account sees a restored video that did not see it before, even if the viewers of
//! its folder are not restored.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{error::Failure, id::AccountId, library::folder::FolderPath};
use vs_wire::v1;
use vsd_core_state::meta::{LibraryCommand, View, table::FolderRules};
use vsd_library::library::describe::viewer_names;

type IdsByName = BTreeMap<String, AccountId>;
/// The accounts that may see a folder or a video. `None` means every account.
type Viewers = Option<BTreeSet<AccountId>>;

/// All rules but those of removed uploaders.
pub(super) fn save(view: &View<'_>) -> Result<Vec<v1::SavedFolderViewers>, Failure> {
    let mut saved = Vec::new();
    for rule in view.folder_rules()?.rules {
        let owner = match rule.owner {
            Some(id) => view.account(id)?.map(|account| account.name),
            None => Some(String::new()),
        };
        let Some(owner) = owner else { continue };

        saved.push(v1::SavedFolderViewers {
            folder: rule.folder.as_str().to_owned(),
            owner,
            viewers: viewer_names(view, &rule.viewers)?.names,
            set_at_ms: rule.set_ms,
        });
    }
    Ok(saved)
}

/// The command that restores a folder's viewers. It is `None` if the library has a rule in its
/// place, or no account for its owner.
pub(super) fn restore_command(
    saved: &v1::SavedFolderViewers,
    present: &FolderRules,
    ids: &IdsByName,
) -> Option<LibraryCommand> {
    let folder = FolderPath::of_tag(&saved.folder);
    let owner = if saved.owner.is_empty() { None } else { Some(*ids.get(&saved.owner)?) };
    let is_new = !present.rules.iter().any(|rule| rule.folder == folder && rule.owner == owner);

    let viewers = Some(ids_of(&saved.viewers, ids));
    is_new.then_some(LibraryCommand::FolderViewersSet { folder, owner, viewers })
}

/// The viewers to give a restored video: those that it had itself, if its folders keep out the
/// others as before. Otherwise it is limited to those who `saw` it.
pub(super) fn own_viewers(
    saw: Viewers,
    settings: &v1::VideoSettings,
    of_folders: Viewers,
    ids: &IdsByName,
) -> Viewers {
    let (Some(before), Some(mut would_see)) = (&saw, of_folders) else { return saw };

    let own = settings.viewers.as_ref().map(|viewers| ids_of(&viewers.names, ids));
    would_see.retain(|id| own.as_ref().is_none_or(|own| own.contains(id)));
    if would_see.is_subset(before) { own } else { saw }
}

fn ids_of(names: &[String], ids: &IdsByName) -> BTreeSet<AccountId> {
    names.iter().filter_map(|name| ids.get(name).copied()).collect()
}
