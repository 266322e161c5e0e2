//! The viewers of folders in a backup. Invariant: a restore deletes no rule, since that would open its folder.

use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote,
};
use vs_export::tables::{FOLDER_RULES, FolderViewers};
use vs_library::folder::FolderPath;
use vsd_core_state::meta::{
    LibraryCommand, View,
    table::{
        FolderRule, Principals,
        stamps::{RowId, RowKind},
    },
};
use vsd_library::videos::describe::viewer_names;

use super::{
    merged::{Arrival, Details, Listed, ListedOf, MergedTable},
    plan::Planner,
};

/// Returns all rules but those of removed uploaders.
pub fn saved_rules(view: &View<'_>) -> Result<Vec<FolderViewers>, Failure> {
    Ok(FolderRules::list(view, 0)?.into_iter().map(|listed| listed.saved).collect())
}

pub(super) struct FolderRules;

impl MergedTable for FolderRules {
    type Record = FolderRule;
    type Saved = FolderViewers;

    const NAME: &str = FOLDER_RULES;
    const KIND: RowKind = RowKind::FolderRule;
    const RESTRICTS: bool = true;

    fn list(view: &View<'_>, _: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let mut all = Vec::new();
        for rule in view.folder_rules()?.rules {
            let owner = match rule.owner {
                Some(id) => view.account(id)?.map(|account| account.name),
                None => Some(String::new()),
            };
            let Some(owner) = owner else { continue };

            let saved = FolderViewers {
                folder: rule.folder.as_str().to_owned(),
                owner,
                viewers: viewer_names(view, &rule.viewers)?.names,
                set_at_ms: rule.set_ms,
            };
            let id = RowId::folder_rule(&rule.folder, rule.owner);
            all.push(Listed { key: saved.key(), id, saved, created_ms: rule.set_ms, record: rule });
        }
        Ok(all)
    }

    fn id_of(planner: &Planner<'_>, saved: &FolderViewers) -> Result<Option<RowId>, Failure> {
        Ok(rule_of(planner, saved).map(|rule| RowId::folder_rule(&rule.folder, rule.owner)))
    }

    fn in_words(saved: &FolderViewers) -> String {
        format!("the list of viewers of {}", saved.folder)
    }

    fn name_of(saved: &FolderViewers) -> Option<&str> {
        Some(&saved.folder)
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl folder viewers {} --everyone", shell_quote(&local.saved.folder))
    }

    fn add(
        planner: &mut Planner<'_>,
        saved: FolderViewers,
        arrival: Arrival,
    ) -> Result<(), Failure> {
        let what = Self::in_words(&saved);
        match rule_of(planner, &saved) {
            Some(rule) => planner.restore(what, set(&rule, rule.viewers.clone())),
            None if arrival == Arrival::Named => {
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("account {} not found", saved.owner),
                ));
            }
            None => planner.skip_without_owner(what, "folder viewers", &saved.owner),
        }
        Ok(())
    }

    fn update(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: FolderViewers,
        _: Details,
    ) -> Result<(), Failure> {
        let rule = &local.record;
        let saved_viewers = planner.ids.viewers(&saved.viewers);

        // The id of a removed account stands for nobody.
        let mut common = rule.viewers.clone();
        common.retain(|viewer| saved_viewers.contains(viewer) || !planner.ids.has(*viewer));
        if common != rule.viewers {
            let what = format!("the folder {} to viewers who are not in the backup", rule.folder);
            planner.close(what, set(rule, common));
        }

        if !saved_viewers.is_subset(&rule.viewers) {
            planner.warn(format!(
                "the folder {} has further viewers in the backup; to restore them, add `--folder {}`",
                rule.folder,
                shell_quote(rule.folder.as_str())
            ));
        }
        Ok(())
    }

    fn delete(_: &mut Planner<'_>, _: &ListedOf<Self>) -> Result<Option<&'static str>, Failure> {
        Ok(Some("a restore opens no folder"))
    }

    fn set_back(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: FolderViewers,
    ) -> Result<(), Failure> {
        let rule = &local.record;
        let viewers = planner.ids.viewers(&saved.viewers);

        let added = &viewers - &rule.viewers;
        if !added.is_empty() {
            let names = viewer_names(&planner.view, &added)?.names.join(", ");
            planner.confirm_widening(format!("{names} would regain access to {}", rule.folder))?;
        }
        planner.restore(Self::in_words(&saved), set(rule, viewers));
        Ok(())
    }
}

/// Returns `None` if the library has no account for the rule's owner.
fn rule_of(planner: &Planner<'_>, saved: &FolderViewers) -> Option<FolderRule> {
    Some(FolderRule {
        folder: FolderPath::of_tag(&saved.folder),
        owner: if saved.owner.is_empty() { None } else { Some(planner.ids.account(&saved.owner)?) },
        viewers: planner.ids.viewers(&saved.viewers),
        set_ms: saved.set_at_ms,
    })
}

fn set(rule: &FolderRule, viewers: Principals) -> LibraryCommand {
    LibraryCommand::FolderViewersSet {
        folder: rule.folder.clone(),
        owner: rule.owner,
        viewers: Some(viewers),
    }
}
