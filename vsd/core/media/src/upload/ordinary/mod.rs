//! Probes an ordinary MP4 or MOV by its index, because ffprobe takes longer to start than a clip takes to store.
//!
//! | module | its job | runs in |
//! |---|---|---|
//! | `report`, `streams`, `tags` | write what ffprobe would print of the `moov` box | a confined child (SEC-1) |
//! | `layout` | finds that box, and looks for others that ffprobe would read | the daemon |
//! | `first_frame` | checks that the first picture agrees with the index | the daemon |
//!
//! Invariant: a report gives the same plan as that of ffprobe. Whatever might make them differ is [`Unusual`], and ffprobe
//! gets the file.

mod first_frame;
mod layout;
mod report;
mod streams;
mod tags;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use vs_core::error::Failure;

use super::remux::{
    index::list_samples,
    table::{INDEX_BYTES_MAX, SampleTable},
    unusual::Unusual,
};

/// What the index of a file says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexFacts {
    pub table: SampleTable,
    /// The JSON that ffprobe would print, or why it has to be asked.
    pub report: Result<String, Unusual>,
}

/// Parses the content of a `moov` box. This is the work of the confined child.
///
/// # Errors
/// When any video or audio track is damaged or unusual.
pub fn read_index(moov: &[u8]) -> Result<IndexFacts, Unusual> {
    let table = list_samples(moov)?;
    let report = report::write(moov, &table).map(|report| report.to_string());
    Ok(IndexFacts { table, report })
}

/// Finds the index of a file, has `parse` run [`read_index`] on it, and checks the report against the rest of the file.
/// `read` returns so many bytes from an offset.
///
/// # Errors
/// When the file cannot be read. The inner error says why ffprobe and ffmpeg get it.
pub async fn inspect<Read, Parse>(
    file_bytes: u64,
    read: impl Fn(u64, usize) -> Read,
    parse: impl FnOnce(Bytes) -> Parse,
) -> Result<Result<IndexFacts, Unusual>, Failure>
where
    Read: Future<Output = Result<Bytes, Failure>>,
    Parse: Future<Output = Result<IndexFacts, Unusual>>,
{
    let Some(layout) = layout::find(file_bytes, &read).await? else {
        return Ok(Err("it has no index".into()));
    };
    let index_bytes = usize::try_from(layout.moov.end - layout.moov.start).unwrap_or(usize::MAX);
    if index_bytes > INDEX_BYTES_MAX {
        return Ok(Err("its index is too long".into()));
    }

    let mut facts = match parse(read(layout.moov.start, index_bytes).await?).await {
        Ok(facts) => facts,
        unusual => return Ok(unusual),
    };
    if !layout.is_ordinary {
        facts.report = Err("it has unusual boxes beside its index".into());
    }
    if facts.report.is_ok()
        && let Err(why) = first_frame::check(&facts.table, file_bytes, &read).await?
    {
        facts.report = Err(why);
    }
    Ok(Ok(facts))
}
