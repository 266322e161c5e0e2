//! Reads which files an uploaded [pack](vs_library::kept) holds. The node hashes them itself, since `vsctl verify`
//! believes these hashes.

use std::ops::Range;

use vs_core::{
    error::Failure,
    hash::{Hash, Hasher},
};
use vs_library::kept::{
    Content, Extent, KeptFile, KeptFiles,
    archive::{Entry, EntryKind, HEADERS_BYTES_MAX, invalid},
};

use super::host::MediaHost;

const READ_BYTES: usize = 1 << 20;

/// Lists the files in the host's file. The inner error says why that is no pack, and the outer one that it cannot be read.
pub(super) async fn index_pack(
    host: &impl MediaHost,
    pack_bytes: u64,
) -> Result<Result<Vec<KeptFile>, Failure>, Failure> {
    let mut kept = KeptFiles::default();
    let mut offset = 0;
    loop {
        let headers =
            host.read_file(offset, at_most(pack_bytes - offset, HEADERS_BYTES_MAX)).await?;
        let (entry, headers_bytes) = match Entry::parse(&headers) {
            Ok(Some(parsed)) => parsed,
            Ok(None) if kept.files.is_empty() => return Ok(Err(invalid("it has no files"))),
            Ok(None) => return Ok(Ok(kept.files)),
            Err(failure) => return Ok(Err(failure)),
        };

        let start = offset + headers_bytes as u64;
        let end = start.saturating_add(entry.content_bytes());
        offset = end.saturating_add(entry.padding().len() as u64);
        if offset >= pack_bytes {
            return Ok(Err(invalid("it is cut off")));
        }

        let content = match entry.kind {
            EntryKind::File { bytes } => Content::Part(Extent {
                offset: start,
                bytes,
                sha256: hash_range(host, start..end).await?,
            }),
            EntryKind::EmptyFolder => Content::EmptyFolder,
        };
        kept.files.push(KeptFile::new(entry.path, entry.modified_ms, content));
        if let Err(failure) = kept.check() {
            return Ok(Err(invalid(failure.what)));
        }
    }
}

async fn hash_range(host: &impl MediaHost, range: Range<u64>) -> Result<Hash, Failure> {
    let mut hasher = Hasher::default();
    for offset in range.clone().step_by(READ_BYTES) {
        hasher.update(&host.read_file(offset, at_most(range.end - offset, READ_BYTES)).await?);
    }
    Ok(hasher.finish())
}

fn at_most(bytes: u64, limit: usize) -> usize {
    usize::try_from(bytes).unwrap_or(limit).min(limit)
}
