//! What a new upload is checked for before its first byte.

use vs_core::{
    error::{ErrorCode, Failure},
    id::{UploadId, VideoId},
    layout::Scheme,
    limit::{PAGE_ITEMS_MAX, TITLE_CHARS_MAX},
    media::rendition::Rendition,
};
use vs_library::dates::clues::DateClues;
use vs_wire::v1;
use vsd_base::rpc::find_account;
use vsd_cluster::host::buckets::find_tier;
use vsd_core_cluster::derive::policy::is_deriving_on;
use vsd_core_media::upload::space;
use vsd_core_state::{
    access::{caller::Caller, routes::Need, visibility::Visibility},
    meta::{
        UploadAmendment, UploadBegin, View,
        table::{
            AssetRecord, OnDuplicate, Reason, Redundancy, Rejection, Scope, TrackOptions,
            UploadRecord, VideoAccess, videos::folder_in,
        },
    },
};
use vsd_meta::service::cluster_view::disk_usage;

use super::{
    listing::{exported_video, rules_for},
    packs::begin_if_pack,
    paths::path_rule_of,
    sessions::Uploader,
};
use crate::saved_facts::facts_of;

/// Longest file name that is kept, in characters.
const FILE_NAME_CHARS_MAX: usize = 255;
/// An upload in advance needs room for so many files of its length.
const ADVANCE_ROOM_FACTOR: u64 = 4;

/// Returns what to do with a duplicate. Only an operator may be answered with the video of another account. Anybody else
/// would lose the file when that account purges its video.
fn on_duplicate_of(caller: &Caller, request: &v1::BeginRequest) -> OnDuplicate {
    // A node that forwards a request has all scopes, but its caller may not.
    let is_operator = caller.holder().is_some() && caller.has(Scope::Operate);

    match request.on_duplicate() {
        v1::OnDuplicate::Show if is_operator => OnDuplicate::Show,
        v1::OnDuplicate::Skip | v1::OnDuplicate::Show => OnDuplicate::Skip,
        v1::OnDuplicate::New => OnDuplicate::New,
        v1::OnDuplicate::Error => OnDuplicate::Error,
        v1::OnDuplicate::Leave => OnDuplicate::Leave,
    }
}

/// Parses a client's request into the command that begins the upload.
pub(super) fn begin_command(
    uploader: &Uploader,
    caller: &Caller,
    request: v1::BeginRequest,
    access: VideoAccess,
) -> Result<UploadBegin, Failure> {
    let state = uploader.meta().local();
    let described = amendment_of(&state.view(), caller, &request)?;
    let (exported_id, exported) = exported_video(&state.view(), caller, &request)?.unzip();
    let mut listing = rules_for(caller, &request, exported_id);
    listing.path = path_rule_of(&state.view(), &request)?;

    let video = match request.video.as_str() {
        "" => VideoId::from_random(rand::random()),
        id => id.parse().map_err(|_| invalid(format!("invalid video id `{id}`")))?,
    };
    let on_duplicate = on_duplicate_of(caller, &request);
    let offered_sha256 =
        (!request.sha256.is_empty()).then(|| vs_wire::hash_from_wire(&request.sha256)).transpose();

    let repaired = repaired_asset(&state.view(), &request.repairs)?;
    let repairs_original =
        repaired.as_ref().is_some_and(|old| old.options.keep_original && old.bytes == request.size);

    // Uploads of a file find its asset only if they have the same options.
    let earlier_options = repaired.as_ref().or(exported.as_ref()).map(|asset| &asset.options);
    let mut renditions = earlier_options.map_or(described.renditions, |old| old.renditions.clone());
    renditions.sort();
    renditions.dedup();

    let mut facts = facts_of(request.facts, &request.more_facts_json)?;
    facts.check()?;

    // A restored video keeps the date that it has shown.
    if request.video.is_empty() {
        facts.date_clues.get_or_insert_with(|| {
            DateClues::of_path(&folder_in(&described.tags), &base_name(&request.file_name))
        });
    }

    let mut begin = UploadBegin {
        keeps_unplayable: request.keep_unplayable && !request.drop_original,
        listing,
        upload: described.upload,
        video,
        access,
        node: uploader.node(),
        file_name: base_name(&request.file_name),
        title: described.title,
        description: described.description,
        tags: described.tags,
        size: Some(request.size).filter(|size| *size > 0),
        options: TrackOptions {
            renditions,
            keep_original: !request.drop_original || repairs_original,
            is_pack: false,
        },
        redundancy: described.redundancy,
        on_duplicate,
        facts,
        file_modified_ms: Some(request.file_modified_ms).filter(|ms| *ms > 0),
        offered_sha256: offered_sha256.map_err(|error| invalid(error.to_string()))?,
        tus_metadata: request.tus_metadata,
        repairs: repaired.as_ref().map(|old| old.id),
    };
    begin_if_pack(&mut begin, repaired.as_ref())?;
    Ok(begin)
}

/// Refuses an upload that has to wait for the earlier files of its batch: a duplicate, since the batch may yet stop, and
/// one that might take their room.
pub(super) fn check_can_begin_in_advance(
    uploader: &Uploader,
    caller: &Caller,
    begin: &UploadBegin,
) -> Result<(), Failure> {
    check_room(uploader, begin.size.unwrap_or(0).saturating_mul(ADVANCE_ROOM_FACTOR), false)?;

    let state = uploader.meta().local();
    if begin.listing.same_as.is_none() && !sees_duplicate(&state.view(), caller, begin)? {
        return Ok(());
    }
    Err(Failure::new(ErrorCode::Conflict, "cannot start uploading a duplicate file in advance")
        .hint("start it after the preceding files have finished"))
}

/// Whether the caller sees a video with the offered hash. It must not learn of a hidden one.
fn sees_duplicate(view: &View<'_>, caller: &Caller, begin: &UploadBegin) -> Result<bool, Failure> {
    let Some(offered) = &begin.offered_sha256 else { return Ok(false) };
    let Some(asset) = view.asset_with_content(offered, &begin.options)? else { return Ok(false) };

    let visibility = Visibility::new(view, caller)?;
    Ok(view.videos_of(asset.id, PAGE_ITEMS_MAX)?.iter().any(|video| visibility.sees(video)))
}

/// The asset of the video that an upload is to repair, if it names one.
fn repaired_asset(view: &View<'_>, video: &str) -> Result<Option<AssetRecord>, Failure> {
    if video.is_empty() {
        return Ok(None);
    }

    let id = video.parse().map_err(|_| invalid(format!("invalid video id `{video}`")))?;
    let asset = view.video(id)?.map(|video| view.asset(video.asset)).transpose()?.flatten();
    match asset {
        Some(asset) if asset.damaged => Ok(Some(asset)),
        _ => Err(Failure::new(
            ErrorCode::Conflict,
            format!("video {video} is not damaged or does not exist"),
        )
        .hint(format!("vsctl show {video}"))),
    }
}

/// What a request says of its video.
pub(super) fn amendment_of(
    view: &View<'_>,
    caller: &Caller,
    request: &v1::BeginRequest,
) -> Result<UploadAmendment, Failure> {
    let title = match request.title.trim() {
        "" => title_of(&request.file_name),
        title => title.to_owned(),
    };
    let mut tags = request.tags.iter().map(|tag| (tag.key.clone(), tag.value.clone())).collect();
    view.folder_rules()?.respell_tag(&mut tags);

    Ok(UploadAmendment {
        on_duplicate: Some(on_duplicate_of(caller, request)),
        upload: upload_id(&request.upload)?,
        title,
        description: request.description.clone(),
        tags,
        renditions: Rendition::parse_list(&request.renditions)?
            .iter()
            .map(Rendition::to_string)
            .collect(),
        redundancy: find_redundancy(view, &request.redundancy)?,
        is_private: request.private,
    })
}

/// Whose the upload is.
pub fn access_of(
    view: &View<'_>,
    caller: &Caller,
    request: &v1::BeginRequest,
) -> Result<VideoAccess, Failure> {
    let repaired = request.repairs.parse().ok().map(|id| view.video(id)).transpose()?.flatten();
    let may_repair =
        request.repairs.is_empty() || repaired.is_some_and(|video| caller.controls(&video.access));
    let is_restored = !request.owner.is_empty() || !request.video.is_empty();
    if is_restored || !may_repair || !request.viewers.is_empty() {
        caller.require(Need::Scope(Scope::Operate))?;
    }

    let named =
        (!request.owner.is_empty()).then(|| find_account(view, &request.owner)).transpose()?;
    let viewers = request.viewers.iter().filter_map(|name| view.principal_named(name).transpose());
    let viewers = viewers.collect::<Result<_, _>>()?;
    Ok(VideoAccess {
        is_confined: named.is_some() || !caller.has(Scope::Operate),
        owner: named.map(|account| account.id).or(caller.account()),
        viewers: request.private.then_some(viewers),
    })
}

/// Stops an upload of unknown length when it has outgrown the quota of its owner.
pub(super) fn check_quota(
    view: &View<'_>,
    upload: &UploadRecord,
    bytes: u64,
) -> Result<(), Failure> {
    if upload.size.is_some() {
        return Ok(());
    }
    let Some(owner) = view.owner(&upload.access)? else {
        return Ok(());
    };

    let used = owner.used_bytes();
    match owner.quota_bytes {
        Some(quota) if used.saturating_add(bytes) > quota => {
            Err(Rejection::from(Reason::OverQuota { used, quota }).into())
        }
        _ => Ok(()),
    }
}

/// Refuses a new upload if there is no room for it, here or in the cluster.
pub(super) async fn check_can_begin(
    uploader: &Uploader,
    begin: &UploadBegin,
) -> Result<(), Failure> {
    let state = uploader.meta().read().await?;
    let view = state.view();
    // Neither a repeated call nor the duplicate of an exported video needs room.
    if view.upload(begin.upload)?.is_some() || begin.listing.same_as.is_some() {
        return Ok(());
    }

    let existing = match &begin.offered_sha256 {
        Some(offered) => view.asset_with_content(offered, &begin.options)?,
        None => None,
    };
    // The client sends no bytes if the library can reuse the content that it has.
    if !begin.access.is_confined
        && let Some(existing) = &existing
        && view.is_reusable(existing)?
    {
        return Ok(());
    }

    let bytes = begin.size.unwrap_or(0);
    check_room(uploader, bytes, begin.options.keep_original && !is_deriving_on(&view)?)?;
    // Only an original can be checked against the cluster: the size of the tracks is not known yet.
    if existing.is_some() || begin.repairs.is_some() || !begin.options.keep_original {
        Ok(())
    } else {
        check_cluster_room(uploader, &view, begin, bytes)
    }
}

/// Refuses an original that the cluster has no room for.
fn check_cluster_room(
    uploader: &Uploader,
    view: &View<'_>,
    begin: &UploadBegin,
    bytes: u64,
) -> Result<(), Failure> {
    let meta = uploader.meta();
    let Some(layout) = meta.layouts().current(view)? else { return Ok(()) };
    let scheme = begin.redundancy.initial_scheme(layout.width(), view.default_replicas()?);
    Ok(space::check_capacity(bytes, scheme, &layout, &disk_usage(&meta.cluster_state().nodes))?)
}

/// Refuses `more` bytes if the disk has no room for them in the spool, or for the chunks made from
/// them: the tracks, and the original if that is stored too.
pub(super) fn check_room(
    uploader: &Uploader,
    more: u64,
    stores_original: bool,
) -> Result<(), Failure> {
    let options = uploader.options();
    let stored = more.saturating_mul(if stores_original { 3 } else { 2 });
    let limits = [(Some(options.spool_full_percent), more), (options.chunks_full_percent, stored)];

    for (percent, more) in limits {
        let Some(percent) = percent else { continue };
        let is_full = uploader.spool().is_full(percent, more).map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot check the spool").because(error)
        })?;
        if is_full {
            return Err(Failure::new(ErrorCode::NoSpace, "no room for the upload")
                .because(format!("it would fill the server's disk above {percent} %"))
                .hint(
                    "free some space; `vsctl df` shows how much the trash and purged videos \
                     will free, and when",
                ));
        }
    }
    Ok(())
}

pub(crate) fn upload_id(text: &str) -> Result<UploadId, Failure> {
    text.parse().map_err(|_| invalid(format!("invalid upload id `{text}`")))
}

/// The redundancy of a video as people write it.
pub(crate) fn find_redundancy(view: &View<'_>, text: &str) -> Result<Redundancy, Failure> {
    match text.strip_prefix("tier:") {
        Some(name) => Ok(Redundancy::Tier(find_tier(view, name)?.id)),
        None => parse_redundancy(text),
    }
}

fn parse_redundancy(text: &str) -> Result<Redundancy, Failure> {
    let (kind, numbers) = text.split_once(':').unwrap_or((text, ""));
    match (kind, numbers) {
        ("" | "auto", "") => Ok(Redundancy::Auto),
        ("replicate", "") => Ok(Redundancy::Replicate(3)),
        ("replicate", n) => n
            .parse()
            .map(Redundancy::Replicate)
            .map_err(|_| invalid(format!("invalid replica count `{n}`"))),
        ("erasure", "") => Ok(Redundancy::Erasure),
        _ => Scheme::parse_erasure(text).map(Redundancy::from).ok_or_else(|| {
            Failure::new(ErrorCode::Invalid, format!("unknown redundancy `{text}`")).hint(format!(
                "auto, replicate:N, {} or tier:NAME",
                Scheme::ERASURE_OPTIONS.join(", ")
            ))
        }),
    }
}

/// A file's name without its folders.
fn base_name(name: &str) -> String {
    name.rsplit(['/', '\\']).next().unwrap_or(name).chars().take(FILE_NAME_CHARS_MAX).collect()
}

/// The default title: the file's name without its extension.
pub(crate) fn title_of(file_name: &str) -> String {
    let name = base_name(file_name);
    let stem = name.rsplit_once('.').map_or(name.as_str(), |(stem, _)| stem).trim();
    let title = if stem.is_empty() { name.trim() } else { stem };
    if title.is_empty() {
        "untitled".to_owned()
    } else {
        title.chars().take(TITLE_CHARS_MAX).collect()
    }
}

pub(super) fn invalid(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Invalid, what.into())
}

#[cfg(test)]
mod tests {
    use vs_core::id::AccountId;
    use vsd_core_state::meta::table::{AccountRecord, AccountRole};

    use super::*;

    fn caller_with(role: AccountRole) -> Caller {
        Caller::looking_as(AccountRecord {
            id: AccountId::from_random(rand::random()),
            name: "ana".to_owned(),
            role,
            password_hash: None,
            quota_bytes: None,
            created_ms: 0,
            video_bytes: 0,
            upload_bytes: [].into(),
            external_id: None,
            role_issued_s: None,
            display_name: None,
            only: None,
            groups: [].into(),
            age_limit: None,
            unrated_in: None,
        })
    }

    #[test]
    fn only_an_operator_is_shown_the_video_of_another_account() {
        let on_duplicate = v1::OnDuplicate::Show.into();
        let request = v1::BeginRequest { on_duplicate, ..v1::BeginRequest::default() };

        for (role, expected) in [
            (AccountRole::Uploader, OnDuplicate::Skip),
            (AccountRole::Editor, OnDuplicate::Skip),
            (AccountRole::Operator, OnDuplicate::Show),
        ] {
            assert_eq!(on_duplicate_of(&caller_with(role), &request), expected, "{role:?}");
        }
    }

    #[test]
    fn titles_come_from_file_names() {
        for (name, title) in [
            ("a/b/My Film.mp4", "My Film"),
            (".mp4", ".mp4"),
            ("", "untitled"),
            ("c:\\x\\naïve名前 'q' $x.mkv", "naïve名前 'q' $x"),
        ] {
            assert_eq!(title_of(name), title);
        }
    }

    #[test]
    fn redundancy_is_parsed_strictly() {
        assert_eq!(parse_redundancy("replicate:2"), Ok(Redundancy::Replicate(2)));
        assert_eq!(parse_redundancy("erasure:3+2"), Ok(Redundancy::Erasure));
        for bad in ["raid", "replicate:x", "erasure:9+1", "auto:1"] {
            assert_eq!(
                parse_redundancy(bad).map_err(|failure| failure.code),
                Err(ErrorCode::Invalid),
                "{bad}"
            );
        }
    }
}
