//! How the scheme of a video is shown to a person.

use serde_json::Value;

/// Returns the scheme of a row, and says so if the video has only one of the replicas that it names.
pub(crate) fn scheme_text(row: &Value) -> String {
    let bytes = |key: &str| row[key].as_u64().unwrap_or(0);
    let scheme = row["scheme"].as_str().unwrap_or(vsctl_terminal::output::human::NOTHING);
    with_replicas(scheme, bytes("logical_bytes"), bytes("physical_bytes"))
}

pub(crate) fn with_replicas(scheme: &str, logical_bytes: u64, physical_bytes: u64) -> String {
    let names_several = scheme.starts_with("replicate(") && scheme != "replicate(1)";
    let has_one = (1..=logical_bytes).contains(&physical_bytes);
    if names_several && has_one { format!("{scheme} on only 1 node") } else { scheme.to_owned() }
}
