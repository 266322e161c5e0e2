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
    AssetSummary, Catalog,
    listings::{History, Listings},
};
use vsd_core_frames::groups::{Group, Pair, Quality, Relation, group};
use vsd_core_state::{
    access::caller::Caller,
    meta::{Command, View, table::SettingName},
};
use vsd_library::videos::list::PAGE_BYTES_MAX;

use crate::{inventory::Inventory, service::SearchService};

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
        let limit = check_limit(request.limit)?;
        let state = self.meta.read().await?;
        let is_fingerprinting = state.view().setting(SettingName::DuplicatesAuto)? == 1;
        drop(state);

        let found = self.frames.copy_pairs().await?;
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
        let mut bytes = 0;
        for members in
            groups.iter().skip(request.offset.try_into().unwrap_or(usize::MAX)).take(limit)
        {
            let group = block_in_place(|| self.describe_group(&state.view(), caller, members))?;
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
        view: &View<'_>,
        caller: &Caller,
        members: &[Member],
    ) -> Result<v1::DuplicateGroup, Failure> {
        let members = &members[..members.len().min(GROUP_VIDEOS_MAX)];
        let ids = Vec::from_iter(members.iter().map(|member| member.video));
        let mut shown = self.library.describe_shown(caller, &ids)?.into_iter().peekable();

        let mut inventories = Vec::new();
        for member in members {
            let video = shown.next_if(|video| video.id == member.video.to_string());
            match video.zip(view.video(member.video)?) {
                Some((video, record)) => {
                    inventories.push((member, Inventory::take(view, caller, &record, video)?));
                }
                None if inventories.is_empty() => break,
                None => {}
            }
        }
        let Some(((_, best), copies)) = inventories.split_first() else {
            return Ok(v1::DuplicateGroup::default());
        };

        // Copies get deleted, so what two of them share is lost all the same unless the best one has it.
        let describe = |(member, own): &(&Member, Inventory)| {
            let is_best = member.relation == duplicate::Relation::Best;
            let only_here = if is_best {
                own.extras_beyond(&Vec::from_iter(copies.iter().map(|(_, copy)| copy)))
            } else {
                [own.extras_beyond(&[best]), own.advantages_over(best)].concat()
            };
            v1::Duplicate {
                video: Some(own.video.clone()),
                relation: member.relation.into(),
                start_ms: member.start_ms,
                freed_bytes: member.freed_bytes,
                is_expendable: !is_best && only_here.is_empty() && own.has_only_audio_of(best),
                only_here,
            }
        };
        Ok(v1::DuplicateGroup { videos: inventories.iter().map(describe).collect() })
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
    let quality_of =
        |asset| if videos.contains_key(&asset) { catalog.asset(asset).map(quality) } else { None };
    let mut groups = group(pairs, quality_of);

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

fn quality(asset: &AssetSummary) -> Quality {
    Quality {
        is_intact: !asset.is_damaged,
        has_audio: asset.has_audio,
        pixels: asset.pixels,
        names_camera: asset.names_camera,
        has_original: asset.has_original,
        file_bytes: asset.uploaded_bytes,
    }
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
