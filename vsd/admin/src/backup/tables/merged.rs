//! Saves and restores a table whose rows have stamps. It asks [`merge`] about each row, and the table says what the verdict
//! means for its kind of row.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Serialize, de::DeserializeOwned};
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_wire::v1;
use vsd_core_state::meta::{
    View,
    merge::{Relation, RowState, Verdict, merge},
    table::stamps::{Position, RowId, RowKind},
};

use super::plan::{Planner, Table, cursor_of, page_of, saved_row, value_of};

/// A page ends with the row that brings it to this size.
const PAGE_BYTES: usize = 1 << 20;

/// A row of the library.
pub(super) struct Listed<Record, Saved> {
    pub(super) key: String,
    pub(super) id: RowId,
    pub(super) record: Record,
    /// The row as a backup has it.
    pub(super) saved: Saved,
    pub(super) created_ms: u64,
}

pub(super) type ListedOf<T> = Listed<<T as MergedTable>::Record, <T as MergedTable>::Saved>;

/// How a row comes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Arrival {
    /// The library has never had it.
    New,
    /// The library may have deleted it, so it must give nobody access.
    InDoubt,
    /// The user has named it.
    Named,
}

/// Whose details a row gets that both sides have. Its access narrows in either case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Details {
    Saved,
    Local,
}

pub(super) trait MergedTable: Sync {
    type Record;
    type Saved: Serialize + DeserializeOwned;

    const NAME: &str;
    const KIND: RowKind;
    /// Whether it is restored after the videos.
    const FOLLOWS_VIDEOS: bool = false;
    /// Whether only a library with accounts can have it.
    const NEEDS_ACCOUNTS: bool = true;
    /// Whether a backup keeps a deleted row until it is pruned.
    const KEEPS_DELETED: bool = false;
    /// Whether a row restricts access, so that its deletion is what widens.
    const RESTRICTS: bool = false;

    fn list(view: &View<'_>, now_ms: u64) -> Result<Vec<ListedOf<Self>>, Failure>;

    /// Returns the id that a saved row has or would have in the library, if it can have one.
    fn id_of(planner: &Planner<'_>, saved: &Self::Saved) -> Result<Option<RowId>, Failure>;

    /// Returns words such as `the account ben`.
    fn in_words(saved: &Self::Saved) -> String;

    /// Returns what the user calls the row, if it can be restored alone.
    fn name_of(_saved: &Self::Saved) -> Option<&str> {
        None
    }

    /// Returns the option that restores a deleted row. Without one, nobody is told that the row stays deleted.
    fn option_for(_saved: &Self::Saved) -> Option<String> {
        None
    }

    /// Returns the command with which an admin deletes a row.
    fn command_to_delete(local: &ListedOf<Self>) -> String;

    fn add(planner: &mut Planner<'_>, saved: Self::Saved, arrival: Arrival) -> Result<(), Failure>;

    fn update(
        _planner: &mut Planner<'_>,
        _local: &ListedOf<Self>,
        _saved: Self::Saved,
        _details: Details,
    ) -> Result<(), Failure> {
        Ok(())
    }

    /// Deletes a row. Returns why not, if a restore must leave it.
    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure>;

    /// Sets back a row that the user has named, and that the library has.
    fn set_back(
        _planner: &mut Planner<'_>,
        _local: &ListedOf<Self>,
        _saved: Self::Saved,
    ) -> Result<(), Failure> {
        Ok(())
    }
}

impl<T: MergedTable> Table for T {
    fn describe(&self) -> v1::BackupTable {
        v1::BackupTable {
            name: T::NAME.to_owned(),
            follows_videos: T::FOLLOWS_VIDEOS,
            needs_accounts: T::NEEDS_ACCOUNTS,
            keeps_deleted: T::KEEPS_DELETED,
            has_tombstones: true,
        }
    }

    fn save(
        &self,
        view: &View<'_>,
        page_token: &str,
        now_ms: u64,
    ) -> Result<v1::SavedRows, Failure> {
        let after: Option<String> = cursor_of(page_token)?;

        let mut rows = Vec::new();
        let mut bytes = 0;
        for (key, listed) in by_key::<T>(view, now_ms)? {
            if after.as_ref().is_some_and(|after| key <= *after) {
                continue;
            }
            let row = v1::SavedRow {
                edited: view.stamp(listed.id)?.edited.0,
                name: T::name_of(&listed.saved).unwrap_or_default().to_owned(),
                ..saved_row(key.clone(), &listed.saved)
            };
            bytes += row.value_json.len();
            rows.push(row);

            if bytes >= PAGE_BYTES || rows.len() >= PAGE_ITEMS_MAX as usize {
                return Ok(page_of(rows, Some(key)));
            }
        }

        let tombstones = view.tombstone_ids(T::KIND)?.iter().map(ToString::to_string).collect();
        Ok(v1::SavedRows { rows, next_page_token: String::new(), tombstones })
    }

    /// Deletions come first, since they free names and make room.
    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        let request = planner.request;
        let local = by_key::<T>(&planner.view, planner.now_ms)?;

        if let Some(whole) = &request.whole {
            let keys = BTreeSet::from_iter(&whole.keys);
            let tombstones = BTreeSet::from_iter(&whole.tombstones);
            for listed in local.values().filter(|listed| !keys.contains(&listed.key)) {
                merge_absent::<T>(planner, listed, tombstones.contains(&listed.id.id.to_string()))?;
            }
        }

        for row in &request.rows {
            let saved = value_of(T::NAME, row)?;
            match (local.get(&row.key), request.named_keys.contains(&row.key)) {
                (Some(listed), true) => T::set_back(planner, listed, saved)?,
                (None, true) => T::add(planner, saved, Arrival::Named)?,
                (listed, false) => merge_saved::<T>(planner, listed, saved, Position(row.edited))?,
            }
        }
        Ok(())
    }
}

fn by_key<T: MergedTable>(
    view: &View<'_>,
    now_ms: u64,
) -> Result<BTreeMap<String, ListedOf<T>>, Failure> {
    Ok(T::list(view, now_ms)?.into_iter().map(|listed| (listed.key.clone(), listed)).collect())
}

fn present_state(view: &View<'_>, id: RowId) -> Result<RowState, Failure> {
    let stamp = view.stamp(id)?;
    Ok(RowState::Present { added: stamp.added, edited: stamp.edited })
}

/// Merges a row that only the library has.
fn merge_absent<T: MergedTable>(
    planner: &mut Planner<'_>,
    local: &ListedOf<T>,
    has_tombstone: bool,
) -> Result<(), Failure> {
    // Without common stamps, only its date shows that a row is too young to be in the backup.
    let is_unstamped = matches!(planner.baseline.relation, Relation::Ahead { .. });
    if is_unstamped && !has_tombstone && local.created_ms >= planner.source.saved_at_ms {
        return Ok(());
    }

    let saved = if has_tombstone {
        RowState::Deleted { at: Position::default() }
    } else {
        RowState::Missing
    };
    let why =
        match merge(&planner.baseline, T::KIND, present_state(&planner.view, local.id)?, saved) {
            Verdict::Delete => T::delete(planner, local)?,
            Verdict::KeepDisputed if has_tombstone => Some("it was changed after the recovery"),
            Verdict::KeepDisputed => Some("it may have been changed or lost instead of deleted"),
            _ => None,
        };

    if let Some(why) = why {
        let what = T::in_words(&local.saved);
        let command = T::command_to_delete(local);
        planner.warn(format!(
            "{what} is not in the backup but was kept because {why}; to remove it: `{command}`"
        ));
    }
    Ok(())
}

/// Merges a row that the backup has.
fn merge_saved<T: MergedTable>(
    planner: &mut Planner<'_>,
    local: Option<&ListedOf<T>>,
    saved: T::Saved,
    edited: Position,
) -> Result<(), Failure> {
    let local_state = match local {
        Some(local) => present_state(&planner.view, local.id)?,
        None => {
            let tombstone = T::id_of(planner, &saved)?.map(|id| planner.view.tombstone(id));
            let tombstone = tombstone.transpose()?.flatten();
            tombstone.map_or(RowState::Missing, |it| RowState::Deleted { at: it.deleted })
        }
    };
    let saved_state = RowState::Present { added: edited, edited };

    match (merge(&planner.baseline, T::KIND, local_state, saved_state), local) {
        (Verdict::Update, Some(local)) => T::update(planner, local, saved, Details::Saved),
        (Verdict::Narrow, Some(local)) => T::update(planner, local, saved, Details::Local),
        (Verdict::Add, _) => T::add(planner, saved, Arrival::New),
        (Verdict::AddClosed, _) => T::add(planner, saved, Arrival::InDoubt),
        (Verdict::DeletedDisputed, _) if T::RESTRICTS => T::add(planner, saved, Arrival::New),
        (Verdict::StayDeleted | Verdict::DeletedDisputed, _) => {
            if let Some(option) = T::option_for(&saved) {
                let what = T::in_words(&saved);
                planner.warn(format!(
                    "skipped {what}, which was removed from this library; add `{option}`"
                ));
            }
            Ok(())
        }
        _ => Ok(()),
    }
}
