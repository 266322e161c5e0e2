//! How the scheme of a video is shown to a person.

use serde_json::Value;
use vs_core::text::copies_on_disks;

/// Returns the copies of a row's video on one machine, and otherwise its scheme. That says so if the video has only one of
/// the replicas that it names.
pub(crate) fn scheme_text(row: &Value) -> String {
    if let Some(copies) = row["disk_copies"].as_u64() {
        return copies_on_disks(copies);
    }

    let bytes = |key: &str| row[key].as_u64().unwrap_or(0);
    let scheme = row["scheme"].as_str().unwrap_or(vsctl_terminal::output::human::NOTHING);
    with_replicas(scheme, bytes("logical_bytes"), bytes("physical_bytes"))
}

pub(crate) fn with_replicas(scheme: &str, logical_bytes: u64, physical_bytes: u64) -> String {
    let names_several = scheme.starts_with("replicate(") && scheme != "replicate(1)";
    let has_one = (1..=logical_bytes).contains(&physical_bytes);
    if names_several && has_one { format!("{scheme} on only 1 node") } else { scheme.to_owned() }
}
