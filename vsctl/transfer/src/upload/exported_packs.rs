//! Uploads the [packs](vs_library::kept) of an export, once their videos are in the library.

use std::{
    collections::{BTreeSet, HashMap},
    path::PathBuf,
};

use vs_core::{error::Failure, id::VideoId};
use vs_export::video::ExportedVideo;
use vs_library::kept::Content;
use vsctl_base::{calls::find_video, context::Context, ui::ProgressReporter};

use super::{
    batch_slot::BatchSlot,
    keep::{KeepReport, Recipient},
    one_file::upload_file,
    resume::delete_finished,
    transfer::TransferOptions,
};
use crate::scan::files::{Input, InputResult};

/// The packs among the inputs of a command.
#[derive(Debug, Default)]
pub struct ExportedPacks(Vec<(PathBuf, ExportedVideo)>);

impl ExportedPacks {
    pub fn take_from(inputs: &mut Vec<InputResult>) -> Self {
        let mut packs = Vec::new();

        inputs.retain(|input| match input {
            Ok(Input::File(path, _)) if let Some(pack) = ExportedVideo::pack_at(path) => {
                packs.push((path.clone(), pack));
                false
            }
            _ => true,
        });

        Self(packs)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Uploads the packs, and adds their files to the report. `recipients` has what this command has uploaded.
    pub async fn upload(
        &self,
        recipients: &HashMap<PathBuf, Recipient>,
        transfer: &TransferOptions,
        reporter: &ProgressReporter,
        context: &Context,
        report: &mut KeepReport,
    ) {
        let new_ids = if self.is_empty() { HashMap::new() } else { new_ids(recipients) };

        for (path, exported) in &self.0 {
            let pack = ExportedPack { path, exported, new_ids: &new_ids };
            let counted = match Box::pin(pack.upload(transfer, reporter, context)).await {
                Ok(Arrival::Added) => &mut report.added,
                Ok(Arrival::Known) => &mut report.known,
                Ok(Arrival::WithoutVideos) => &mut report.orphaned,
                Err(failure) => {
                    let is_retryable = failure.code.is_retryable();
                    report.failures.push(Failure {
                        what: format!("{}: {}", path.display(), failure.what),
                        ..failure
                    });
                    if is_retryable { return } else { continue }
                }
            };

            let files = exported.facts.known.kept.iter().flat_map(|kept| &kept.files);
            let files = files.filter(|file| file.content != Content::EmptyFolder);
            counted.extend(files.map(|file| path.join(file.path.to_local())));
        }
    }
}

/// Returns the ids that exported videos have got, by the ids that they had.
fn new_ids(recipients: &HashMap<PathBuf, Recipient>) -> HashMap<VideoId, VideoId> {
    let pair = |(path, recipient): (&PathBuf, &Recipient)| {
        let Recipient::Video(new) = recipient else { return None };
        Some((ExportedVideo::beside(path).ok()??.id, *new))
    };
    recipients.iter().filter_map(pair).collect()
}

enum Arrival {
    Added,
    Known,
    /// The library has none of the videos that it belongs to.
    WithoutVideos,
}

struct ExportedPack<'a> {
    path: &'a PathBuf,
    exported: &'a ExportedVideo,
    new_ids: &'a HashMap<VideoId, VideoId>,
}

impl ExportedPack<'_> {
    async fn upload(
        &self,
        transfer: &TransferOptions,
        reporter: &ProgressReporter,
        context: &Context,
    ) -> Result<Arrival, Failure> {
        let present = find_video(&self.exported.id.to_string(), true, context).await?;
        if present.and_then(|detail| detail.redundancy).is_some_and(|chunks| chunks.missing == 0) {
            return Ok(Arrival::Known);
        }

        let mut kept = self.exported.facts.known.kept.clone();
        if let Some(pack) =
            kept.as_mut().and_then(|kept| kept.pack.as_mut()).filter(|pack| !pack.videos.is_empty())
        {
            pack.videos = self.in_library(&pack.videos, context).await?;
            if pack.videos.is_empty() {
                return Ok(Arrival::WithoutVideos);
            }
        }

        let mut transfer = transfer.clone();
        transfer.options.facts.kept = kept;
        transfer.options.title = None;

        let input = Input::File(self.path.clone(), Vec::new());
        let outcome =
            upload_file(&input, &BatchSlot::first(false), &transfer, reporter, context).await;
        delete_finished(outcome.record.as_slice());

        let arrival = if outcome.is_duplicate() { Arrival::Known } else { Arrival::Added };
        outcome.failure.map_or(Ok(arrival), Err)
    }

    /// Returns the present ids of those videos that the library has.
    async fn in_library(
        &self,
        exported: &BTreeSet<VideoId>,
        context: &Context,
    ) -> Result<BTreeSet<VideoId>, Failure> {
        let mut present = BTreeSet::new();

        for id in exported {
            if let Some(new) = self.new_ids.get(id) {
                present.insert(*new);
            } else if find_video(&id.to_string(), false, context).await?.is_some() {
                present.insert(*id);
            }
        }
        Ok(present)
    }
}
