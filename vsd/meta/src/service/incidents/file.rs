//! Keeps the incidents of a node across its restarts.

use std::{fs, io, path::Path};

use serde::{Deserialize, Serialize};
use vsd_base::files::write_atomically;

use super::log::KnownIncidents;

pub(super) const FILE: &str = "incidents.toml";
const FORMAT: u32 = 1;

#[derive(Debug, Serialize, Deserialize)]
struct IncidentFile {
    format: u32,
    incidents: KnownIncidents,
}

/// Reads the file in `dir`. A damaged one is ignored, since the other nodes have the incidents too.
pub(crate) fn load(dir: &Path) -> KnownIncidents {
    match read(dir) {
        Ok(incidents) => incidents,
        Err(error) => {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::warn!(%error, "ignoring {FILE}");
            }
            KnownIncidents::default()
        }
    }
}

fn read(dir: &Path) -> io::Result<KnownIncidents> {
    let text = fs::read_to_string(dir.join(FILE))?;
    let file: IncidentFile = toml::from_str(&text).map_err(io::Error::other)?;
    if file.format != FORMAT {
        return Err(io::Error::other(format!("unknown format {}", file.format)));
    }
    Ok(file.incidents)
}

pub(crate) fn save(dir: &Path, incidents: KnownIncidents) -> io::Result<()> {
    let text =
        toml::to_string(&IncidentFile { format: FORMAT, incidents }).map_err(io::Error::other)?;
    write_atomically(dir, FILE, &text)
}
