//! `vsd extract --as-uploaded`: writes the files on the disks under the paths that they were uploaded with.

use std::path::Path;

use vs_core::{error::Failure, text::counted};
use vs_export::{
    extracted_tree::{ExtractedTree, Share},
    folder::Exporting,
};
use vs_library::{folder::FolderPath, kept::gaps::Gaps};
use vsd_core_state::meta::View;

use super::{
    disks::Disks,
    found_video::VideoState,
    listing::{Listing, Selection},
    report::{Outcome, Report},
    scratch::Scratch,
    writer::VideoWriter,
};

pub(super) async fn extract(disks: &Disks, to: &Path, report: &Report) -> Result<(), Failure> {
    let scratch = Scratch::create(to, report.is_dry_run())?;
    scratch.remove_on_signal();
    let listing = Listing::build(disks, Selection::Kept, scratch.path(), report)?;
    let mut tree = open_tree(&listing, to, report)?;

    let (trashed, listed): (Vec<_>, Vec<_>) =
        listing.videos.iter().partition(|video| video.state == VideoState::Trashed);
    report.begin(listed.iter().map(|video| video.file_bytes).sum());
    let mut writer = VideoWriter::new(to, scratch.path(), &disks.chunks, report);
    writer.reserve(tree.destinations());

    for video in listed {
        let tables = listing.history_of(video).tables();
        let view = View::new(&tables);
        let is_title_of_image = tree.has_image_of(video.record.kept_files());

        let written = match tree.share_of(video.id()) {
            Share::Files => writer.write_files(video, view, &mut tree).await,
            Share::Replaced => {
                if !video.record.is_pack() {
                    report.message(&format!(
                        "note: left out {}: a later upload has its path",
                        video.record.naming().title
                    ));
                }
                Ok(Outcome::Skipped)
            }
            // The tree has the image of its disc.
            Share::None if is_title_of_image => Ok(Outcome::Skipped),
            Share::None => writer.write(video, view, None).await,
        };
        report.add(video, &Outcome::of(written)?)?;
    }

    if let count @ 1.. = trashed.iter().filter(|video| !video.record.is_pack()).count() {
        let videos = counted(count, "video");
        report.message(&format!("note: left out {videos} in the trash; to get those too, extract without `--as-uploaded`"));
    }
    let complete = tree.finish(report);

    // The folder says nothing of viewers, so an upload must not open its videos.
    report.finish(to, listing.unnamed_bytes, " --all-files --private").and(complete)
}

fn open_tree(listing: &Listing, to: &Path, report: &Report) -> Result<ExtractedTree, Failure> {
    let mut files = Vec::new();
    for video in &listing.videos {
        let holder = View::new(&listing.history_of(video).tables()).holder_of(&video.record)?;
        files.extend(video.record.uploaded_files().iter().filter_map(|file| holder.describe(file)));
    }

    let purged = View::new(&listing.newest_history().tables()).gaps_below(&FolderPath::default())?;
    let gaps = Gaps { trashed: 0, purged: purged.iter().map(|gap| gap.files).sum() };
    ExtractedTree::open(to, files, gaps, report)
}
