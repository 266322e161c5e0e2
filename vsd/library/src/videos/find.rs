//! Finds the video or the channel that a caller names, if the caller may see or change it.

use std::fmt::{self, Display};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, VideoId},
    limit::{ID_PREFIX_MIN, PAGE_ITEMS_MAX},
    text::is_same_text,
};
use vsd_core_state::{
    access::{caller::Caller, routes::Need, visibility::Visibility},
    meta::{
        VideoMatch, View,
        table::{AssetRecord, ChannelRecord, Scope, VideoRecord, track_owners::HiddenTracks},
    },
};

use super::packs::find_pack;

/// How a caller refers to a video.
#[derive(Clone, Copy, Debug)]
pub enum VideoRef<'a> {
    /// The id of a video that was found already. It never matches a title.
    Id(VideoId),
    /// What a user has typed: an id, a prefix of an id, or a title.
    Name(&'a str),
}

impl From<VideoId> for VideoRef<'_> {
    fn from(id: VideoId) -> Self {
        Self::Id(id)
    }
}

impl<'a> From<&'a str> for VideoRef<'a> {
    fn from(name: &'a str) -> Self {
        Self::Name(name)
    }
}

impl<'a> From<&'a String> for VideoRef<'a> {
    fn from(name: &'a String) -> Self {
        Self::Name(name)
    }
}

impl Display for VideoRef<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Id(id) => id.fmt(f),
            Self::Name(name) => name.fmt(f),
        }
    }
}

/// Finds a video among those that the caller may see.
pub fn find_video<'a>(
    view: &View<'_>,
    caller: &Caller,
    video: impl Into<VideoRef<'a>>,
) -> Result<VideoRecord, Failure> {
    match video.into() {
        VideoRef::Id(id) => find_by_id(view, caller, id),
        VideoRef::Name(name) => find_video_among(view, caller, name, None),
    }
}

fn find_by_id(view: &View<'_>, caller: &Caller, id: VideoId) -> Result<VideoRecord, Failure> {
    let visibility = Visibility::for_video(view, caller, Some(id))?;
    let visible = view.video(id)?.filter(|video| visibility.sees(video));
    visible.ok_or_else(|| not_found(id.into()).hint("vsctl ls"))
}

fn not_found(video: VideoRef<'_>) -> Failure {
    Failure::new(ErrorCode::NotFound, format!("video `{video}` not found"))
}

/// Finds a video like [`find_video`]. `alike` avoids a full scan by listing the videos whose name
/// may differ only in case.
pub(crate) fn find_video_among(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
    alike: Option<&[VideoId]>,
) -> Result<VideoRecord, Failure> {
    let visibility = Visibility::for_video(view, caller, name.parse().ok())?;
    let resolve = || view.resolve_among(name, |video| visibility.sees(video), alike);

    // Any other name than a whole id may need a scan of all videos, which a link cannot ask for.
    let found = if name.parse::<VideoId>().is_ok() {
        resolve()
    } else if caller.is_guest() {
        Ok(VideoMatch::None)
    } else {
        tokio::task::block_in_place(resolve)
    };

    match found? {
        VideoMatch::One(record) => Ok(*record),
        VideoMatch::None => Err(not_found(name.into()).hint("vsctl ls")),
        VideoMatch::Ambiguous(candidates) => {
            let mut failure =
                Failure::new(ErrorCode::Ambiguous, format!("`{name}` matches more than one video"));
            for video in candidates {
                failure = failure.because(format!("{}  {}", video.id, video.naming().title));
            }
            Err(failure.hint("use a longer id prefix"))
        }
    }
}

/// Finds a video to play. Like [`find_video`], but fails for a video in the trash.
pub fn find_playable<'a>(
    view: &View<'_>,
    caller: &Caller,
    wanted: impl Into<VideoRef<'a>>,
) -> Result<VideoRecord, Failure> {
    let wanted = wanted.into();
    let video = find_video(view, caller, wanted)?;
    if video.trashed.is_some() {
        return Err(not_found(wanted)
            .because("it is in the trash")
            .hint(format!("vsctl restore {}", video.id)));
    }
    Ok(video)
}

/// Finds a video like [`find_video`], and checks that the caller may change it.
pub fn find_own_video<'a>(
    view: &View<'_>,
    caller: &Caller,
    video: impl Into<VideoRef<'a>>,
) -> Result<VideoRecord, Failure> {
    let video = find_video(view, caller, video)?;
    check_may_change(caller, &video)?;
    Ok(video)
}

/// Finds a video like [`find_own_video`], or else a pack whose files the caller gets.
pub fn find_own_record(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
) -> Result<VideoRecord, Failure> {
    find_pack(view, caller, name)?.map_or_else(|| find_own_video(view, caller, name), Ok)
}

pub(super) fn check_may_change(caller: &Caller, video: &VideoRecord) -> Result<(), Failure> {
    caller.require(Need::Scope(Scope::Upload))?;

    if !caller.may_change(&video.access) {
        let what = "uploaders can only change their own uploads";
        return Err(Failure::new(ErrorCode::Denied, what).hint("ask an operator"));
    }
    Ok(())
}

/// Finds a video whose redundancy, or a track of whose file, is to change. Videos of the same file share
/// those, so the caller must be allowed to see and change all of them.
pub(super) fn find_own_content(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
) -> Result<VideoRecord, Failure> {
    let video = find_own_video(view, caller, name)?;

    let sharing = view.videos_of(video.asset, PAGE_ITEMS_MAX)?;
    let visibility = Visibility::new(view, caller)?;
    if !sharing.iter().all(|other| visibility.sees(other) && caller.may_change(&other.access)) {
        let what = "another account has a video with the same content";
        return Err(Failure::new(ErrorCode::Denied, what).hint("ask an operator"));
    }
    Ok(video)
}

/// The channel with this id, name or prefix of an id, among those that the caller may see.
pub fn find_channel(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
) -> Result<ChannelRecord, Failure> {
    let visibility = Visibility::new(view, caller)?;
    let mut found = match name.parse() {
        Ok(id) => Vec::from_iter(view.channel(id)?),
        Err(_) if caller.is_guest() => Vec::new(),
        Err(_) => view.channels()?,
    };
    found.retain(|channel| visibility.sees_channel(channel));

    if found.iter().any(|channel| is_same_text(&channel.name, name)) {
        found.retain(|channel| is_same_text(&channel.name, name));
    } else {
        let prefix = name.to_ascii_lowercase();
        found.retain(|it| prefix.len() >= ID_PREFIX_MIN && it.id.to_string().starts_with(&prefix));
    }

    match <[_; 1]>::try_from(found) {
        Ok([only]) => Ok(only),
        Err(none) if none.is_empty() => {
            Err(Failure::new(ErrorCode::NotFound, format!("channel `{name}` not found"))
                .hint("vsctl live channel ls"))
        }
        Err(several) => {
            let failure = Failure::new(
                ErrorCode::Ambiguous,
                format!("`{name}` matches more than one channel"),
            );
            let lines = several.iter().map(|channel| format!("{}  {}", channel.id, channel.name));
            Err(lines.fold(failure, Failure::because).hint("specify it by id"))
        }
    }
}

/// Finds a channel like [`find_channel`], and checks that the caller may change it.
pub fn find_own_channel(
    view: &View<'_>,
    caller: &Caller,
    name: &str,
) -> Result<ChannelRecord, Failure> {
    let channel = find_channel(view, caller, name)?;
    caller.require(Need::Scope(Scope::Upload))?;

    if !caller.may_change(&channel.access) {
        let what = "uploaders can only change their own channels";
        return Err(Failure::new(ErrorCode::Denied, what).hint("ask an operator"));
    }
    Ok(channel)
}

/// Whether a caller may see a video with this content, or gets a pack with it.
pub fn may_read_asset(view: &View<'_>, caller: &Caller, asset: AssetId) -> Result<bool, Failure> {
    if caller.has(Scope::Operate) {
        return Ok(true);
    }
    let visibility = Visibility::new(view, caller)?;
    for record in view.videos_of(asset, PAGE_ITEMS_MAX)? {
        if visibility.sees(&record)
            || (record.is_pack() && visibility.gets_files_of(view, caller, &record)?)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The content of a video, with the tracks that its viewers get.
pub fn asset_of(view: &View<'_>, video: &VideoRecord) -> Result<AssetRecord, Failure> {
    asset_with(view, video, HiddenTracks::LeftOut)
}

/// The content of a video, with the tracks that this caller gets.
pub fn asset_for(
    view: &View<'_>,
    caller: &Caller,
    video: &VideoRecord,
) -> Result<AssetRecord, Failure> {
    let hidden = if caller.may_change(&video.access) {
        HiddenTracks::Included
    } else {
        HiddenTracks::LeftOut
    };
    asset_with(view, video, hidden)
}

/// Every video has an asset, so its absence is a bug.
pub(super) fn asset_with(
    view: &View<'_>,
    video: &VideoRecord,
    hidden: HiddenTracks,
) -> Result<AssetRecord, Failure> {
    view.asset_of(video, hidden)?.ok_or_else(|| {
        Failure::new(ErrorCode::Internal, format!("video {} has no asset", video.id))
    })
}

/// Whether a caller gets this track with a video that it sees.
pub(super) fn may_read_track(
    view: &View<'_>,
    caller: &Caller,
    asset: AssetId,
    track: &str,
) -> Result<bool, Failure> {
    if caller.has(Scope::Operate) {
        return Ok(true);
    }
    let Some(record) = view.asset(asset)? else { return Ok(false) };
    if !view.track_owners(&record)?.is_added(track) {
        return may_read_asset(view, caller, asset);
    }

    let visibility = Visibility::new(view, caller)?;
    for video in view.videos_of(asset, PAGE_ITEMS_MAX)? {
        if visibility.sees(&video) && asset_for(view, caller, &video)?.track(track).is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}
