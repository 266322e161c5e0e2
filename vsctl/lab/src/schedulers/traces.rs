//! Reads bandwidth traces: lines of seconds and Mbit/s, or the JSON of the Sabre simulator.

use std::{collections::BTreeMap, fmt::Display, fs, path::Path};

use serde::Deserialize;
use vs_core::error::{ErrorCode, Failure};
use vsplay_core::lab::trace::Trace;

const BUILT_IN: [&str; 3] = [
    include_str!("traces/fcc.txt"),
    include_str!("traces/norway.txt"),
    include_str!("traces/oboe.txt"),
];
/// Files that describe the traces of a folder.
const OTHER_EXTENSIONS: [&str; 2] = ["md", "tsv"];
const FILE_BYTES_MAX: u64 = 16 << 20;

#[derive(Deserialize)]
struct SabreStep {
    duration_ms: f64,
    bandwidth_kbps: f64,
}

/// The traces by the name of their folder.
type Groups = BTreeMap<String, Vec<Trace>>;

/// Reads a trace, or all traces in a folder and below it. Without a path, the built-in ones.
pub(crate) fn load(path: Option<&Path>) -> Result<Groups, Failure> {
    let Some(path) = path else {
        let built_in: Vec<Trace> = BUILT_IN.into_iter().filter_map(Trace::parse).collect();
        return Ok(Groups::from([("traces".to_owned(), built_in)]));
    };

    let mut groups = Groups::new();
    add(path, "traces", &mut groups)?;
    if groups.is_empty() {
        Err(unreadable(path, "the folder contains no trace files"))
    } else {
        Ok(groups)
    }
}

/// Adds a file to `group`, or the files of a folder to a group with the folder's name.
fn add(path: &Path, group: &str, groups: &mut Groups) -> Result<(), Failure> {
    let failed = |error| unreadable(path, error);
    let metadata = fs::metadata(path).map_err(failed)?;
    if metadata.is_dir() {
        let visible = fs::read_dir(path)
            .map_err(failed)?
            .flatten()
            .filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
        let mut paths: Vec<_> = visible.map(|entry| entry.path()).collect();
        paths.retain(|path| {
            !OTHER_EXTENSIONS.iter().any(|other| path.extension() == Some(other.as_ref()))
        });
        paths.sort();
        let group = path.file_name().map_or(group.into(), |name| name.to_string_lossy());
        return paths.iter().try_for_each(|path| add(path, &group, groups));
    }

    if !metadata.is_file() || metadata.len() > FILE_BYTES_MAX {
        return Err(unreadable(path, "it is not a regular file, or exceeds 16 MiB"));
    }
    let bytes = fs::read(path).map_err(failed)?;
    let text = encoding_rs::UTF_8.decode(&bytes).0.replace('\r', "\n");
    let trace = match serde_json::from_str::<Vec<SabreStep>>(&text) {
        Ok(steps) => {
            Trace::new(steps.iter().map(|step| (step.duration_ms / 1e3, step.bandwidth_kbps / 1e3)))
        }
        Err(_) => Trace::parse(&text),
    };

    let why = "expected two or more lines of seconds (increasing) and Mbit/s, such as `5.0 1.25`";
    groups.entry(group.to_owned()).or_default().push(trace.ok_or_else(|| unreadable(path, why))?);
    Ok(())
}

fn unreadable(path: &Path, why: impl Display) -> Failure {
    Failure::new(ErrorCode::Invalid, format!("no bandwidth trace in {}", path.display()))
        .because(why)
        .hint("use the built-in ones: `vsctl lab smart-vs-naive`")
}
