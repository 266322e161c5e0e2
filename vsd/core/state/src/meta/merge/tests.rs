use super::*;
use crate::meta::table::stamps::{Span, TombstoneTotals};

const FORK: Position = Position(10);
const SHARED: RowState = edited_at(Position(5));
/// Changed in the backup after the fork.
const LOST: RowState = edited_at(Position(20));

const fn edited_at(edited: Position) -> RowState {
    RowState::Present { added: Position(1), edited }
}

fn after_recovery() -> Position {
    Position::new(1, 12)
}

fn baseline(relation: Relation) -> Baseline {
    let saved =
        Lineage { current: Span { recovered_ms: None, last: Position(30) }, ..Lineage::default() };
    Baseline { relation, local: Some(Lineage::default()), saved: Some(saved), is_merged: false }
}

fn forked(local: RowState, saved: RowState) -> Verdict {
    merge(&baseline(Relation::Forked(FORK)), RowKind::Account, local, saved)
}

/// Makes a lineage forget the tombstones of a kind that are later than the fork.
fn forget(lineage: &mut Option<Lineage>, kind: RowKind) {
    let totals = TombstoneTotals { count: 1, forgotten: after_recovery() };
    lineage.as_mut().expect("it has stamps").tombstones.insert(kind, totals);
}

#[test]
fn a_side_that_alone_has_changed_wins() {
    assert_eq!(forked(SHARED, SHARED), Verdict::Keep);
    assert_eq!(forked(edited_at(after_recovery()), SHARED), Verdict::Keep);
    assert_eq!(forked(RowState::Deleted { at: after_recovery() }, SHARED), Verdict::StayDeleted);

    assert_eq!(forked(SHARED, LOST), Verdict::Update);
    assert_eq!(forked(SHARED, RowState::Deleted { at: Position(20) }), Verdict::Delete);
    assert_eq!(forked(RowState::Missing, LOST), Verdict::Add);
}

#[test]
fn changes_of_both_sides_are_a_conflict() {
    let edited = edited_at(after_recovery());
    assert_eq!(forked(edited, LOST), Verdict::Narrow);
    assert_eq!(forked(edited, RowState::Deleted { at: Position(20) }), Verdict::KeepDisputed);
    assert_eq!(forked(RowState::Deleted { at: after_recovery() }, LOST), Verdict::DeletedDisputed);
}

#[test]
fn a_namesake_that_was_added_after_the_recovery_stays() {
    let namesake = RowState::Present { added: after_recovery(), edited: after_recovery() };
    assert_eq!(forked(namesake, RowState::Deleted { at: Position(20) }), Verdict::Keep);
}

#[test]
fn a_row_that_was_added_again_in_the_lost_time_comes_back() {
    assert_eq!(forked(RowState::Deleted { at: Position(5) }, LOST), Verdict::Add);
}

#[test]
fn without_its_tombstone_a_row_comes_back_closed_unless_the_library_has_had_it() {
    let mut baseline = baseline(Relation::Forked(FORK));
    forget(&mut baseline.local, RowKind::Video);

    assert_eq!(merge(&baseline, RowKind::Video, RowState::Missing, LOST), Verdict::AddClosed);
    assert_eq!(merge(&baseline, RowKind::Video, RowState::Missing, SHARED), Verdict::StayDeleted);
}

#[test]
fn without_the_tombstone_of_the_backup_a_row_is_only_named() {
    let mut baseline = baseline(Relation::Forked(FORK));
    forget(&mut baseline.saved, RowKind::Account);
    assert_eq!(
        merge(&baseline, RowKind::Account, SHARED, RowState::Missing),
        Verdict::KeepDisputed
    );
}

#[test]
fn positions_that_a_rollback_has_reused_delete_and_hide_nothing() {
    assert_eq!(forked(SHARED, RowState::Missing), Verdict::Keep);
    assert_eq!(forked(RowState::Missing, SHARED), Verdict::Add);
    assert_eq!(forked(SHARED, edited_at(Position(8))), Verdict::Update);
}

#[test]
fn a_backup_that_was_merged_changes_nothing_again() {
    let baseline = Baseline { is_merged: true, ..baseline(Relation::Forked(FORK)) };
    for saved in [LOST, RowState::Deleted { at: Position(20) }] {
        assert_eq!(merge(&baseline, RowKind::Account, SHARED, saved), Verdict::Keep);
    }
}

#[test]
fn a_backup_without_stamps_proves_a_deletion_only_if_it_has_the_recovered_state() {
    let verdict = |has_recovered_state| {
        let relation = Relation::Ahead { recovered: Position::new(1, 0), has_recovered_state };
        merge(
            &Baseline { saved: None, ..baseline(relation) },
            RowKind::Link,
            SHARED,
            RowState::Missing,
        )
    };
    assert_eq!([true, false].map(verdict), [Verdict::Delete, Verdict::KeepDisputed]);
}

#[test]
fn a_backup_without_stamps_overrules_no_tombstone() {
    let relation = Relation::Ahead { recovered: Position::new(1, 0), has_recovered_state: true };
    let purged = RowState::Deleted { at: Position(5) };
    assert_eq!(
        merge(&baseline(relation), RowKind::Video, purged, SHARED),
        Verdict::DeletedDisputed
    );
}

#[test]
fn another_library_deletes_nothing_and_brings_back_nothing_that_was_deleted_here() {
    let baseline = baseline(Relation::Unrelated { was_restored: true });
    let verdict = |local, saved| merge(&baseline, RowKind::Account, local, saved);

    assert_eq!(verdict(SHARED, RowState::Deleted { at: Position(20) }), Verdict::Keep);
    assert_eq!(verdict(SHARED, LOST), Verdict::Narrow);
    assert_eq!(verdict(RowState::Deleted { at: Position(5) }, LOST), Verdict::DeletedDisputed);
    assert_eq!(verdict(RowState::Missing, LOST), Verdict::Add);
}

#[test]
fn a_lost_change_of_a_folder_counts_as_one_of_its_videos() {
    let mut baseline = baseline(Relation::Forked(FORK));
    baseline.saved.as_mut().expect("it has stamps").audience_changed = Position(20);

    assert_eq!(merge(&baseline, RowKind::Video, SHARED, SHARED), Verdict::Update);
    assert_eq!(
        merge(&baseline, RowKind::Video, edited_at(after_recovery()), SHARED),
        Verdict::Keep
    );
}
