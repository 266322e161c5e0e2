//! Shows the plan of a change of disks.

use std::time::Duration;

use vs_core::{
    id::DirId,
    text::{counted, sanitize},
    unit::duration_in_words,
};
use vs_json::values::non_empty;
use vs_wire::v1::{self, DiskSafety, change_disks_request::Change};
use vsctl_terminal::{
    app::App,
    output::{
        self, human,
        schema::{Schema, keys, row},
        style::Style,
    },
};

use crate::tables::disk::DiskVideoRow;

row! {
    /// What a change of disks does.
    struct DiskPlanRow(plan: &v1::DiskPlan) {
        changes: bool = !plan.is_unchanged,
        added_path: Option<String> = non_empty(&plan.added_path),
        on_system_disk: bool = plan.is_on_system_disk,
        old_path: Option<String> = non_empty(&plan.old_path),
        copy_bytes: u64 = plan.copy_bytes,
        copy_ms: u64 = plan.copy_ms,
        room_bytes_before: u64 = plan.room_bytes_before,
        room_bytes_after: u64 = plan.room_bytes_after,
        safety_meanwhile: Option<&'static str> = safety_name(plan.safety_meanwhile()),
        safety_after: Option<&'static str> = safety_name(plan.safety_after()),
        lost_count: u64 = plan.lost_count,
        lost_videos: Vec<DiskVideoRow> = plan.lost_videos.iter().map(DiskVideoRow::new).collect(),
        warnings: Vec<String> = plan.warnings.clone(),
    }
}

static DISK_PLAN: Schema = Schema { id: "added_path", keys: keys::<DiskPlanRow>, columns: &[] };

/// Shows a plan: on stdout for a dry run or a script, and otherwise as a message.
pub(super) fn announce(change: &Change, plan: &v1::DiskPlan, app: &App) -> anyhow::Result<()> {
    if app.dry_run || !(app.style.is_for_people() || app.style.quiet) {
        let row = DiskPlanRow::new(plan);
        return output::item(&app.style, &DISK_PLAN, &row, |_, style| {
            lines(change, plan, style).join("\n") + "\n"
        });
    }
    lines(change, plan, &app.style).iter().for_each(|line| app.ui.message(line));
    Ok(())
}

fn lines(change: &Change, plan: &v1::DiskPlan, style: &Style) -> Vec<String> {
    if plan.is_unchanged {
        return vec!["plan: nothing more to change".to_owned()];
    }

    let old = format!("{} ({})", old_name(plan), sanitize(&plan.old_path));
    let new = sanitize(&plan.added_path);
    let mut lines = vec![match change {
        Change::Mirror(true) => "plan: keep each video on two disks".to_owned(),
        Change::Mirror(false) => {
            "plan: keep each video on one disk, and delete second copies".to_owned()
        }
        Change::Drain(_) => format!("plan: move all videos off {old}"),
        Change::Remove(_) => format!("plan: remove {old}"),
        Change::Replace(_) if !plan.old_path.is_empty() => format!("plan: replace {old} by {new}"),
        Change::Add(_) | Change::Replace(_) => format!("plan: add {new}"),
    }];

    let size = |bytes| human::bytes(style, bytes);
    lines.push(format!(
        "  room       {} for more video, instead of {}",
        size(plan.room_bytes_after),
        size(plan.room_bytes_before)
    ));
    if plan.copy_bytes > 0 {
        let time = duration_in_words(Duration::from_millis(plan.copy_ms.max(1_000)));
        lines.push(format!(
            "  copies     {}, in about {time} at repair.rate",
            size(plan.copy_bytes)
        ));
        lines.push(format!("  meanwhile  {}", safety_text(plan.safety_meanwhile())));
    }
    lines.push(format!("  afterwards {}", safety_text(plan.safety_after())));

    if plan.lost_count > 0 {
        lines.push(format!(
            "! {} will be damaged, until a backup or another upload heals them:",
            counted(plan.lost_count, "video")
        ));
        lines.extend(
            plan.lost_videos
                .iter()
                .map(|video| format!("  {}  {}", video.id, sanitize(&video.title))),
        );
        if let unnamed @ 1.. = plan.lost_count.saturating_sub(plan.lost_videos.len() as u64) {
            lines.push(format!("  and {unnamed} more"));
        }
    }
    if plan.is_on_system_disk {
        lines.push(format!("! {new} is on the system's disk; its own may not be mounted"));
    }
    lines.extend(plan.warnings.iter().map(|warning| format!("! {}", sanitize(warning))));
    lines
}

pub(super) fn old_name(plan: &v1::DiskPlan) -> String {
    if plan.old_dir > 0 { DirId(plan.old_dir).to_string() } else { "the disk".to_owned() }
}

pub(super) fn safety_text(safety: DiskSafety) -> &'static str {
    match safety {
        DiskSafety::Mirrored => "the videos survive the loss of any one disk",
        DiskSafety::OtherNodes => {
            "a failed disk is rebuilt from the other nodes, as far as they have copies"
        }
        DiskSafety::OneCopy | DiskSafety::Unspecified => "a disk failure can lose videos",
    }
}

fn safety_name(safety: DiskSafety) -> Option<&'static str> {
    match safety {
        DiskSafety::Unspecified => None,
        DiskSafety::OneCopy => Some("one_copy"),
        DiskSafety::Mirrored => Some("mirrored"),
        DiskSafety::OtherNodes => Some("other_nodes"),
    }
}
