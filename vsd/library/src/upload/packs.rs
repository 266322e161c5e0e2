//! What the upload of a [pack](vs_library::kept) is checked for, and what it cannot choose.

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vs_library::kept::KeptFiles;
use vs_wire::v1;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        UploadBegin, View,
        table::{AssetRecord, OnDuplicate, Principals, Scope, TrackOptions, VideoRecord},
    },
};
use vsd_meta::Meta;

/// Refuses a new pack for a video that the caller may not edit. That of a restore may name purged videos.
pub(super) async fn check_videos_of_pack(
    meta: &Meta,
    caller: &Caller,
    request: &v1::BeginRequest,
) -> Result<(), Failure> {
    let kept = request.facts.as_ref().and_then(|facts| facts.kept.clone());
    let Some(pack) = kept.and_then(|kept| KeptFiles::from(*kept).pack) else { return Ok(()) };

    let is_restore = !request.video.is_empty() && caller.has(Scope::Operate);
    if is_restore || !request.repairs.is_empty() {
        return Ok(());
    }

    let state = meta.read().await?;
    let view = state.view();
    let visibility = Visibility::new(&view, caller)?;
    pack.videos
        .into_iter()
        .try_for_each(|video| find_for_files(&view, &visibility, caller, video).map(drop))
}

/// Sets what the uploader of a pack cannot choose. `repaired` is the damaged asset that the upload replaces.
pub(super) fn begin_if_pack(
    begin: &mut UploadBegin,
    repaired: Option<&AssetRecord>,
) -> Result<(), Failure> {
    let kept = begin.facts.kept.as_mut().filter(|kept| kept.pack.is_some());

    // Other bytes would not have the files that the pack lists.
    if repaired.is_some_and(|repaired| repaired.options.is_pack != kept.is_some()) {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "a video and an archive of files cannot repair each other",
        ));
    }
    let Some(kept) = kept else { return Ok(()) };

    // The node reads the files from the pack's bytes. A backup or an export may give them other paths, which only a cluster
    // that records files can store.
    let has_versions = kept.files.iter().any(|file| file.version.is_some());
    if begin.listing.path.is_none() && !has_versions {
        kept.files.clear();
    }

    begin.on_duplicate = if repaired.is_some() { OnDuplicate::Leave } else { OnDuplicate::New };
    begin.options = TrackOptions { renditions: Vec::new(), keep_original: true, is_pack: true };
    begin.access.viewers = Some(Principals::new());
    begin.listing.same_as = None;
    Ok(())
}

/// Finds a video that the caller may add files to. One that it may not is treated as missing.
pub(crate) fn find_for_files(
    view: &View<'_>,
    visibility: &Visibility,
    caller: &Caller,
    id: VideoId,
) -> Result<VideoRecord, Failure> {
    view.video(id)?.filter(|video| visibility.edits(caller, video)).ok_or_else(|| {
        Failure::new(ErrorCode::NotFound, format!("video `{id}` not found"))
            .because("files can only be added to a video that you may edit")
    })
}
