//! Asks the library where each camera card of an upload belongs, so that a second card does not replace the first.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use vs_client::rpc;
use vs_core::error::{ErrorCode, Failure};
use vs_export::checksum::{ReadFrom, length_and_hash};
use vs_library::{
    files::cards::{CARD_FILES_MAX, card_of, is_photo_on_card},
    folder::FolderPath,
    kept::path::KeptPath,
};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{pack::modified_ms, paths::PlannedPaths};
use crate::scan::inventory::{KeepPlan, LocalFile};

/// A card that has got a subfolder, because its folder has another card.
#[derive(Debug)]
pub struct PlacedCard {
    pub top: PathBuf,
    pub folder: FolderPath,
}

/// The clips and photos of one card, each with its path below the top of the card.
#[derive(Default)]
struct Card<'a> {
    /// The top of the card, below what is uploaded.
    below: FolderPath,
    files: Vec<(&'a Path, KeptPath)>,
}

/// Decides the paths of an upload into `base`. Also returns the cards that have got subfolders.
pub async fn plan_paths(
    plan: &KeepPlan,
    roots: &[PathBuf],
    base: &FolderPath,
    context: &Context,
) -> Result<(PlannedPaths, Vec<PlacedCard>), Failure> {
    let mut subfolders = BTreeMap::new();
    let mut placed = Vec::new();
    let mut taken = BTreeMap::<_, Vec<_>>::new();

    for (top, card) in cards_of(plan) {
        let folder = base.join(card.below.as_str());
        let taken = taken.entry(folder.clone()).or_default();
        let subfolder = place(&card, &folder, taken, context).await?;

        taken.push(subfolder.clone());
        if !subfolder.is_empty() {
            placed.push(PlacedCard { top: top.to_owned(), folder: folder.join(&subfolder) });
        }
        subfolders.insert(top.to_owned(), subfolder);
    }

    Ok((PlannedPaths::new(plan, roots, subfolders).await, placed))
}

/// Groups the clips and photos of an upload by the local tops of their cards. If only a part of a card is uploaded,
/// that part counts as its top.
fn cards_of<'a>(plan: &'a KeepPlan) -> BTreeMap<&'a Path, Card<'a>> {
    let clips = plan.videos.iter().flat_map(|video| video.origin.files()).map(|file| (file, true));
    let others = plan.groups.iter().flat_map(|group| &group.files).map(|file| (file, false));

    let mut cards = BTreeMap::<_, Card<'_>>::new();
    for (LocalFile { path, below }, is_clip) in clips.chain(others) {
        let Ok(absolute) = std::path::absolute(path) else { continue };
        let is_written_once = is_clip || is_photo_on_card(&absolute);
        let Some(top) = card_of(&absolute) else { continue };
        if !is_written_once {
            continue;
        }

        let names = Vec::from_iter(below.as_str().split('/'));
        let depth = (absolute.components().count() - top.components().count()).min(names.len());
        let (above, on_card) = names.split_at(names.len() - depth);

        let card = cards.entry(path.ancestors().nth(depth).unwrap_or(path)).or_default();
        card.below = FolderPath::of_tag(&above.join("/"));
        card.files.push((path, KeptPath::new(&on_card.join("/"))));
    }
    cards
}

/// Returns the subfolder of a card, which is empty if it needs none.
async fn place(
    card: &Card<'_>,
    folder: &FolderPath,
    taken: &[String],
    context: &Context,
) -> Result<String, Failure> {
    // A file that cannot be read is reported by its upload.
    let describe = |(path, below): &(&Path, KeptPath)| {
        let metadata = path.metadata().ok()?;
        let file = v1::CardFile {
            path: below.as_str().to_owned(),
            bytes: metadata.len(),
            modified_at_ms: modified_ms(&metadata),
            sha256: Vec::new(),
        };
        Some((path.to_path_buf(), file))
    };
    let (paths, files): (Vec<_>, _) =
        card.files.iter().filter_map(describe).take(CARD_FILES_MAX).unzip();
    let mut request =
        v1::PlaceCardRequest { folder: folder.as_str().to_owned(), files, taken: taken.to_vec() };

    let first = match context.query_long_running(request.clone(), rpc!(files.place_card)).await {
        // A node of the previous release numbers the clips of a second card, and replaces none.
        Err(failure) if failure.code == ErrorCode::NotSupported => return Ok(String::new()),
        answer => answer?,
    };
    if first.needs_hash.is_empty() {
        return Ok(first.subfolder);
    }

    for index in first.needs_hash.into_iter().map(|index| index as usize) {
        if let Some(path) = paths.get(index)
            && let Ok((_, sha256)) = length_and_hash(path, ReadFrom::Cache).await
        {
            request.files[index].sha256 = sha256.0.to_vec();
        }
    }
    Ok(context.query_long_running(request, rpc!(files.place_card)).await?.subfolder)
}
