//! Lists the groups of copies among the videos that a caller sees.

use std::{
    cmp::Reverse,
    collections::{HashMap, HashSet},
};

use prost::Message;
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, VideoId},
};
use vs_wire::v1::{self, duplicate};
use vsd_base::{boxed, call::Call, rpc::check_limit};
use vsd_core_catalog::videos::{
    Catalog,
    listings::{History, Listings},
};
use vsd_core_frames::groups::{Group, Pair, Quality, Relation, group};
use vsd_core_state::{
    access::caller::Caller,
    meta::{Command, table::SettingName},
};
use vsd_library::videos::list::PAGE_BYTES_MAX;

use crate::{
    inventory::{Comparison, Inventory},
    service::SearchService,
};

const GROUP_VIDEOS_MAX: usize = 100;

/// The videos that the caller sees, by their assets.
pub(crate) type VideosByAsset = HashMap<AssetId, Vec<VideoId>>;

/// A video of a group, before it is described.
#[derive(Clone, Copy, Debug)]
struct Member {
    video: VideoId,
    relation: duplicate::Relation,
    start_ms: u64,
    freed_bytes: u64,
}

impl SearchService {
    #[boxed]
    pub async fn duplicates(
        &self,
        caller: &Caller,
        request: v1::ListDuplicatesRequest,
    ) -> Result<v1::Duplicates, Failure> {
        let found = self.frames.copy_pairs().await?;
        self.duplicates_among(found, caller, request).await
    }

    /// Lists the groups that these pairs and the videos of equal files form.
    #[boxed]
    pub(crate) async fn duplicates_among(
        &self,
        found: v1::CopyPairs,
        caller: &Caller,
        request: v1::ListDuplicatesRequest,
    ) -> Result<v1::Duplicates, Failure> {
        let limit = check_limit(request.limit)?;
        let state = self.meta.read().await?;
        let is_fingerprinting = state.view().setting(SettingName::DuplicatesAuto)? == 1;
        drop(state);

        let _slot = self.slots.acquire().await;
        let pairs = Vec::from_iter(found.pairs.iter().map(pair_from_wire));
        let unsampled = found.unsampled.unwrap_or_default();

        let read = |listings: Listings<'_>| {
            let videos = listings.videos_by_asset();
            let counts =
                [&unsampled.pending, &unsampled.skipped].map(|it| count_videos(it, &videos));
            Ok((groups_of(&pairs, listings.catalog, &videos), counts))
        };
        let (state, (groups, [pending, skipped])) =
            self.library.with_listings(caller, &History::new(), read).await?;

        let mut answer = v1::Duplicates {
            groups: Vec::new(),
            total: groups.len() as u64,
            freed_bytes: groups.iter().map(|members| freed_by(members)).sum(),
            is_fingerprinting,
            pending,
            skipped,
        };
        if groups.is_empty() {
            return Ok(answer);
        }

        let comparison = block_in_place(|| Comparison::new(state.view(), caller))?;
        let mut bytes = 0;
        for members in
            groups.iter().skip(request.offset.try_into().unwrap_or(usize::MAX)).take(limit)
        {
            let group = block_in_place(|| self.describe_group(&comparison, members))?;
            bytes += group.encoded_len();
            answer.groups.push(group);
            if bytes > PAGE_BYTES_MAX {
                break;
            }
        }
        Ok(answer)
    }

    /// Has the library fingerprinted. Whoever uploads may ask for that, although it changes a setting.
    #[boxed]
    pub async fn start_fingerprinting(&self, call: &Call, dry_run: bool) -> Result<(), Failure> {
        let name = SettingName::DuplicatesAuto;
        let chosen = self.meta.read().await?.view().explicit_setting(name)?;
        match chosen {
            Some(0) => Err(Failure::new(ErrorCode::Conflict, "fingerprinting is turned off")
                .hint("to turn it on: `vsctl settings set duplicates.auto on`")),
            Some(_) => Ok(()),
            None => {
                if !dry_run {
                    call.audit(name.as_str());
                }
                self.meta
                    .change(call, Command::SettingSet { name, value: 1 }, dry_run)
                    .await
                    .map(drop)
            }
        }
    }

    /// A group whose best video has gone meanwhile is empty, so that no copy takes its place unseen.
    fn describe_group(
        &self,
        comparison: &Comparison<'_>,
        members: &[Member],
    ) -> Result<v1::DuplicateGroup, Failure> {
        let members = &members[..members.len().min(GROUP_VIDEOS_MAX)];
        let ids = Vec::from_iter(members.iter().map(|member| member.video));
        let mut shown =
            self.library.describe_shown(comparison.caller, &ids)?.into_iter().peekable();

        let mut inventories = Vec::new();
        for member in members {
            let video = shown.next_if(|video| video.id == member.video.to_string());
            let record = comparison.view.video(member.video)?.filter(|it| it.trashed.is_none());
            match video.zip(record) {
                Some((video, record)) => {
                    inventories.push((member, comparison.take_inventory(record, video)?));
                }
                None if inventories.is_empty() => break,
                None => {}
            }
        }
        Ok(v1::DuplicateGroup { videos: judge(comparison, &inventories) })
    }
}

/// Says of each video of a group what only it has, and whether it is expendable. The best video
/// must come first.
fn judge(comparison: &Comparison<'_>, group: &[(&Member, Inventory)]) -> Vec<v1::Duplicate> {
    let Some(((best_member, best), copies)) = group.split_first() else { return Vec::new() };
    let others = Vec::from_iter(copies.iter().map(|(_, copy)| copy));
    let mut rows = vec![best_member.to_wire(best, best.extras_beyond(&others))];

    // All expendable copies are deleted together, so none of them may be the keeper of another.
    let mut keepers = vec![best];
    for (member, copy) in copies {
        // People also delete copies by hand, so what two share is named unless the best video has it.
        let only_here = comparison.only_in(copy, best);
        let is_expendable = only_here.is_empty()
            && copy.has_only_audio_of(best)
            && keepers.iter().any(|keeper| comparison.is_replaced_by(copy, keeper));

        if !is_expendable {
            keepers.push(copy);
        }
        rows.push(v1::Duplicate { is_expendable, ..member.to_wire(copy, only_here) });
    }
    rows
}

impl Member {
    fn to_wire(self, inventory: &Inventory, only_here: Vec<String>) -> v1::Duplicate {
        v1::Duplicate {
            video: Some(inventory.video.clone()),
            relation: self.relation.into(),
            start_ms: self.start_ms,
            freed_bytes: self.freed_bytes,
            only_here,
            is_expendable: false,
        }
    }
}

/// Counts the caller's videos of these assets.
pub(crate) fn count_videos(assets: &[u64], videos: &VideosByAsset) -> u64 {
    assets.iter().filter_map(|asset| videos.get(&AssetId(*asset))).map(|it| it.len() as u64).sum()
}

fn pair_from_wire(pair: &v1::CopyPair) -> Pair {
    Pair {
        assets: [pair.first, pair.second].map(AssetId),
        lengths_ms: [pair.first_ms, pair.second_ms],
        start_ms: pair.start_ms,
        has_same_frames: pair.has_same_frames,
    }
}

/// The groups that free most come first.
fn groups_of(pairs: &[Pair], catalog: &Catalog, videos: &VideosByAsset) -> Vec<Vec<Member>> {
    let mut groups = group(pairs, |asset| quality_of(asset, catalog, videos));

    // A file that was uploaded twice has one asset, and so no pair.
    let assets_of = |group: &Group| {
        Vec::from_iter(group.copies.iter().map(|(asset, _)| *asset).chain([group.best]))
    };
    let grouped = HashSet::<AssetId>::from_iter(groups.iter().flat_map(assets_of));
    let repeated =
        videos.iter().filter(|(asset, of_it)| of_it.len() > 1 && !grouped.contains(asset));
    groups.extend(repeated.map(|(&best, _)| Group { best, copies: Vec::new() }));

    let mut groups = Vec::from_iter(groups.iter().map(|it| members_of(it, catalog, videos)));
    groups.sort_by_cached_key(|members| (Reverse(freed_by(members)), members[0].video));
    groups
}

/// Returns `None` if the caller sees no video of the asset.
fn quality_of(id: AssetId, catalog: &Catalog, videos: &VideosByAsset) -> Option<Quality> {
    let asset = catalog.asset(id)?;
    let visible = videos.get(&id)?.iter().filter_map(|video| catalog.video(*video));
    let modified_ms = visible.map(|video| video.file_modified_ms).min()?;

    Some(Quality {
        is_intact: !asset.is_damaged,
        has_audio: asset.has_audio,
        pixels: asset.pixels,
        names_camera: asset.names_camera,
        has_date: asset.has_date,
        has_original: asset.has_original,
        modified_ms: Reverse(modified_ms),
    })
}

fn members_of(group: &Group, catalog: &Catalog, videos: &VideosByAsset) -> Vec<Member> {
    let mut members = Vec::new();
    for (at, &video) in videos[&group.best].iter().enumerate() {
        let relation =
            if at == 0 { duplicate::Relation::Best } else { duplicate::Relation::Identical };
        members.push(Member { video, relation, start_ms: 0, freed_bytes: 0 });
    }

    for (asset, relation) in &group.copies {
        let (relation, start_ms) = match *relation {
            Relation::Remuxed => (duplicate::Relation::Remuxed, 0),
            Relation::Encoded => (duplicate::Relation::Encoded, 0),
            Relation::Scaled => (duplicate::Relation::Scaled, 0),
            Relation::Cut { start_ms } => (duplicate::Relation::Cut, start_ms),
        };

        // A video that the caller does not see may need the same bytes.
        let is_freed = catalog.usage(*asset).listed as usize == videos[asset].len();
        let bytes = catalog.asset(*asset).map_or(0, |asset| asset.physical_bytes);
        for (at, &video) in videos[asset].iter().enumerate() {
            let freed_bytes = if is_freed && at == 0 { bytes } else { 0 };
            members.push(Member { video, relation, start_ms, freed_bytes });
        }
    }
    members
}

fn freed_by(members: &[Member]) -> u64 {
    members.iter().map(|member| member.freed_bytes).sum()
}
