//! The viewers of folders in a backup.
//!
//! Invariant: no account sees a restored video that did not see it before, even if the viewers of
//! its folder are not restored.

use vs_core::{
    error::{ErrorCode, Failure},
    id::AccountId,
};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::find_account};
use vsd_core_state::meta::{
    LibraryCommand, View,
    table::{Directory, FolderRules, Principals, Reason, Rejection, VideoAccess},
};
use vsd_library::videos::describe::viewer_names;
use vsd_meta::Meta;

use super::people::IdsByName;

/// The accounts and groups that may see a folder or a video. `None` means every account.
type Viewers = Option<Principals>;

/// All rules but those of removed uploaders.
pub fn save(view: &View<'_>) -> Result<Vec<v1::SavedFolderViewers>, Failure> {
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
            more_json: String::new(),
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
    let owner = if saved.owner.is_empty() { None } else { Some(ids.account(&saved.owner)?) };
    let is_new = !present.rules.iter().any(|rule| rule.folder == folder && rule.owner == owner);

    let viewers = Some(ids.viewers(&saved.viewers));
    is_new.then_some(LibraryCommand::FolderViewersSet { folder, owner, viewers })
}

/// Puts a saved rule in the place of the present one.
#[boxed]
pub(crate) async fn replace(
    meta: &Meta,
    call: &Call,
    request: v1::RestoreFolderViewersRequest,
) -> Result<v1::RestoreFolderViewersResponse, Failure> {
    let state = meta.read().await?;
    let view = state.view();
    view.security()?.ok_or(Rejection::from(Reason::NotSecured))?;

    let saved = request.rule.unwrap_or_default();
    let folder = FolderPath::parse(&saved.folder)?;
    let owner = match saved.owner.as_str() {
        "" => None,
        name => Some(find_account(&view, name)?.id),
    };
    let viewers = IdsByName::of(&view)?.viewers(&saved.viewers);

    let present = view
        .folder_rules()?
        .rules
        .into_iter()
        .find(|rule| rule.folder == folder && rule.owner == owner);
    let added = present.map(|rule| &viewers - &rule.viewers).unwrap_or_default();
    if !added.is_empty() && !request.may_widen {
        let names = viewer_names(&view, &added)?.names.join(", ");
        return Err(Failure::new(
            ErrorCode::NotConfirmed,
            format!("{names} would regain access to {folder}"),
        ));
    }

    let command = LibraryCommand::FolderViewersSet { folder, owner, viewers: Some(viewers) };
    meta.change(&call.repeatable(), command, request.dry_run).await?;
    Ok(v1::RestoreFolderViewersResponse {})
}

/// The viewers to give a restored video: those that it had itself, if its folders keep out the
/// others as before. Otherwise it is limited to those who `saw` it.
pub(super) fn own_viewers(
    view: &View<'_>,
    folder: &FolderPath,
    owner: Option<AccountId>,
    own: Viewers,
    saw: Viewers,
) -> Result<Viewers, Failure> {
    let rules = view.folder_rules()?;
    let is_covered = rules.covering(folder, owner).next().is_some();
    if !is_covered {
        return Ok(saw);
    }
    let Some(before) = saw.as_ref() else { return Ok(saw) };

    let access = VideoAccess { owner, viewers: own, is_confined: false };
    let would_see = rules.viewers(view, &Directory::default(), folder, &access)?;
    Ok(if would_see.is_some_and(|now| now.is_subset(before)) { access.viewers } else { saw })
}
