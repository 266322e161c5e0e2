//! Answers whether files may be deleted elsewhere: finds them by their content, and reads what the library stores of them.
//!
//! Invariant: a file is intact only if all its bytes were read just now. What is not known is never counted.

use std::{collections::BTreeMap, ops::Range, sync::Arc};

use futures::{
    FutureExt, StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use tokio::task::block_in_place;
use vs_client::s3::bucket::site_of;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hasher,
    id::AssetId,
    manifest::ORIGINAL_TRACK,
};
use vs_library::kept::{Extent, path::KeptPath};
use vs_wire::v1::{self, FileState};
use vsd_base::boxed;
use vsd_core_state::{access::caller::Caller, meta::table::AssetRecord};

use super::{
    copies::{Reading, Survey, is_needed_for_original, overlap},
    lookup::{Finder, Holder, Lookup},
};
use crate::upload::request_size::check_file_count;
use crate::videos::{
    reader::{NodeReader, OpenVideo},
    service::Library,
};

/// One asset is read while the nodes are asked for the next.
const ASSETS_AT_ONCE: usize = 2;

/// Checks files for callers; cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct FileChecker {
    library: Library,
    reader: Arc<NodeReader>,
}

/// A file of a request that the library has.
struct FoundFile {
    index: u32,
    holder: Arc<Holder>,
    extent: Extent,
}

impl FoundFile {
    /// The bytes to read. An empty file is as safe as the end of its header.
    fn range(&self) -> Range<u64> {
        let range = self.extent.range();
        if range.is_empty() { range.start.saturating_sub(1)..range.end } else { range }
    }

    fn answer(&self, state: FileState) -> v1::FileCheck {
        let holder = self.holder.record.id.to_string();
        v1::FileCheck { index: self.index, state: state.into(), holder, ..v1::FileCheck::default() }
    }
}

impl FileChecker {
    pub(crate) fn new(library: Library, reader: Arc<NodeReader>) -> Self {
        Self { library, reader }
    }

    /// Answers once for each file. Files of one pack are read together.
    #[boxed]
    pub(crate) async fn check(
        &self,
        caller: &Caller,
        request: v1::CheckFilesRequest,
    ) -> Result<BoxStream<'static, Result<v1::FileCheck, Failure>>, Failure> {
        check_file_count(request.files.len())?;
        self.library.meta.read().await?;
        let (state, catalog) = self.library.meta.catalog().await?;

        let mut answers = Vec::new();
        let mut by_asset = BTreeMap::<AssetId, Vec<FoundFile>>::new();
        block_in_place(|| {
            let mut finder = Finder::new(state.view(), &catalog, caller)?;
            for (index, file) in (0..).zip(&request.files) {
                let sha256 = vs_wire::hash_from_wire(&file.sha256);
                let sha256 =
                    sha256.map_err(|error| Failure::new(ErrorCode::Invalid, error.to_string()))?;

                let lookup = match file.holder.parse() {
                    Ok(holder) => finder.look_up_in(holder, sha256)?,
                    Err(_) => finder.look_up(sha256, KeptPath::new(&file.path).name())?,
                };
                let found = match lookup {
                    Lookup::Found(holder, extent) => FoundFile { index, holder, extent },
                    Lookup::Absent(state, note) => {
                        let note = note.to_owned();
                        answers.push(v1::FileCheck {
                            index,
                            state: state.into(),
                            note,
                            ..Default::default()
                        });
                        continue;
                    }
                };
                if found.holder.has_in_trash(&found.extent) {
                    answers.push(found.answer(FileState::Trashed));
                } else if request.dry_run {
                    answers.push(found.answer(FileState::Unchecked));
                } else {
                    by_asset.entry(found.holder.asset.id).or_default().push(found);
                }
            }
            Ok::<_, Failure>(())
        })?;

        let checker = self.clone();
        let checks = stream::iter(by_asset).map(move |(asset, files)| {
            let checker = checker.clone();
            async move { checker.check_asset(asset, &files).await }.boxed()
        });
        let checks =
            checks.buffer_unordered(ASSETS_AT_ONCE).map_ok(|checks| stream::iter(checks).map(Ok));
        Ok(stream::iter(answers).map(Ok).chain(checks.try_flatten()).boxed())
    }

    async fn check_asset(
        &self,
        id: AssetId,
        files: &[FoundFile],
    ) -> Result<Vec<v1::FileCheck>, Failure> {
        // The request may be minutes old, and the asset may have been written anew since.
        let state = self.library.meta.local();
        let Some(asset) = state.view().asset(id)?.filter(|asset| asset.original().is_some()) else {
            return Ok(files.iter().map(|file| file.answer(FileState::Missing)).collect());
        };
        let ranges = Vec::from_iter(files.iter().map(FoundFile::range));
        let survey = Survey::take(&self.library, &state, &asset, &ranges).await?;
        let tier_failures = self.read_tier(&asset, &ranges).await?;

        let mut sites = Vec::from_iter(survey.sites().into_iter().cloned().map(v1::Site::from));
        if let Some(tier) = asset.tier().map(|id| state.view().tier(id)).transpose()?.flatten() {
            sites.push(block_in_place(|| site_of(&tier.access.spec))?.into());
        }

        let mut checks = Vec::new();
        for (file, range) in files.iter().zip(&ranges) {
            let tier_failure = tier_failures.iter().find(|(bytes, _)| overlap(range, bytes));
            let mut reading = match tier_failure {
                Some((_, failure)) => reading_after(failure),
                None => with_tier(survey.reading_of(range), &asset),
            };

            if matches!(reading, Reading::Intact { .. })
                && file.holder.is_claim(&file.extent)
                && let Err(failure) = self.check_claim(&asset, file.extent).await
            {
                reading = reading_after(&failure);
            }
            checks.push(match reading {
                Reading::Intact { copies } => v1::FileCheck {
                    sites: sites.clone(),
                    has_damaged_copy: survey.has_damage_in(range),
                    ..describe_intact(file, &asset, copies)
                },
                Reading::Damaged => file.answer(FileState::Damaged),
                Reading::Unknown(note) => {
                    v1::FileCheck { note, ..file.answer(FileState::Unchecked) }
                }
            });
        }
        Ok(checks)
    }

    /// Reads the chunks that a tier has of these ranges. Returns the bytes of the original that cannot be read, and why.
    async fn read_tier(
        &self,
        asset: &AssetRecord,
        ranges: &[Range<u64>],
    ) -> Result<Vec<(Range<u64>, Failure)>, Failure> {
        let mut failures = Vec::new();
        if asset.tier().is_none() {
            return Ok(failures);
        }

        let video = self.open(asset)?;
        let is_derived = asset.derived_original().is_some();
        for (track, list) in &video.lists {
            for listed in list.chunks() {
                let bytes = if is_derived { 0..u64::MAX } else { listed.bytes.clone() };
                let is_wanted = listed.part.tiered.is_some()
                    && is_needed_for_original(asset, track)
                    && ranges.iter().any(|range| overlap(range, &bytes));
                if is_wanted && let Err(failure) = self.reader.tiers.fetch(asset.id, listed).await {
                    // A tier that is away would make each chunk wait for its timeout.
                    let ends_check = is_derived || failure.code != ErrorCode::Integrity;
                    failures
                        .push((if ends_check { bytes.start..u64::MAX } else { bytes }, failure));
                    if ends_check {
                        return Ok(failures);
                    }
                }
            }
        }
        Ok(failures)
    }

    /// Reads a part of an original, and compares it with the hash that its uploader has given.
    async fn check_claim(&self, asset: &AssetRecord, extent: Extent) -> Result<(), Failure> {
        let video = self.open(asset)?;
        let range = extent.range();

        let mut hasher = Hasher::default();
        if let Some(list) = video.lists.get(ORIGINAL_TRACK) {
            for listed in &list.chunks()[list.covering(&range)] {
                hasher.update(
                    &self.reader.chunk_range(&video, listed, listed.overlap(&range)).await?,
                );
            }
        }
        if hasher.finish() != extent.sha256 {
            return Err(Failure::new(ErrorCode::Integrity, "its video has other bytes"));
        }
        Ok(())
    }

    fn open(&self, asset: &AssetRecord) -> Result<OpenVideo, Failure> {
        block_in_place(|| self.library.open_asset(asset))
    }
}

/// Judges a range whose tier, if it has one, has returned its part. A tier is one copy, whatever the nodes have.
fn with_tier(on_nodes: Option<Reading>, asset: &AssetRecord) -> Reading {
    match on_nodes {
        None | Some(Reading::Intact { .. }) if asset.tier().is_some() => {
            Reading::Intact { copies: 1 }
        }
        Some(reading) => reading,
        None => Reading::Damaged,
    }
}

/// A failure may name a bucket and its server, so its text is not passed on.
fn reading_after(failure: &Failure) -> Reading {
    if failure.code == ErrorCode::Integrity {
        Reading::Damaged
    } else {
        Reading::Unknown("its tier or its nodes do not return it now".to_owned())
    }
}

fn describe_intact(file: &FoundFile, asset: &AssetRecord, copies: usize) -> v1::FileCheck {
    let original = asset.original();
    v1::FileCheck {
        library_copies: copies.try_into().unwrap_or(0),
        is_striped: asset.scheme.is_erasure_coded() && asset.tier().is_none(),
        is_in_tier: asset.tier().is_some(),
        holder_sha256: original.map(|track| track.sha256.0.to_vec()).unwrap_or_default(),
        holder_bytes: original.map_or(0, |track| track.bytes),
        saved_to: file.holder.saved_to.clone(),
        owner: file.holder.owner.clone().unwrap_or_default(),
        ..file.answer(FileState::Intact)
    }
}
