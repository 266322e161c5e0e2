//! Decides how the paths of an upload's files are recorded, and tells the uploader what has become of them.

use vs_core::error::Failure;
use vs_library::kept::version::UploadedAs;
use vs_wire::v1;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{Scope, UploadRecord, VideoRecord, uploads::PathRule},
    },
};

/// Takes out of a request what its caller may not ask for. This comes before a request is forwarded, since a node may do all.
pub(super) fn restrict_paths(caller: &Caller, request: &mut v1::BeginRequest) {
    if caller.is_guest() {
        request.set_path_rule(v1::PathRule::Beside);
    }

    if !caller.has(Scope::Operate) {
        let kept = request.facts.iter_mut().flat_map(|facts| &mut facts.kept);
        let versions = kept.flat_map(|kept| &mut kept.files).flat_map(|file| &mut file.version);
        versions.for_each(|version| version.is_unowned = false);

        if let Ok(serde_json::Value::Object(mut facts)) = request.more_facts_json.parse()
            && facts.remove("kept").is_some()
        {
            request.more_facts_json = serde_json::Value::Object(facts).to_string();
        }
    }
}

/// Returns the rule for an upload, or `None` while the cluster records no files.
pub(super) fn path_rule_of(
    view: &View<'_>,
    request: &v1::BeginRequest,
) -> Result<Option<PathRule>, Failure> {
    let kept = request.facts.as_ref().and_then(|facts| facts.kept.as_deref());
    let is_read_back = kept.is_some_and(|kept| !kept.files.is_empty());

    let rule = match request.path_rule() {
        _ if !request.video.is_empty() => PathRule::Restore,
        _ if is_read_back => PathRule::Beside,
        v1::PathRule::Beside => PathRule::Beside,
        v1::PathRule::NamedLater if kept.is_none() => PathRule::IfFree,
        v1::PathRule::NamedLater | v1::PathRule::Replace => PathRule::Replace,
    };
    Ok(view.records_files()?.then_some(rule))
}

/// Tells the uploader of a single video or of a pack which paths it has replaced.
pub(super) fn notice(
    view: &View<'_>,
    upload: &UploadRecord,
    holder: &VideoRecord,
) -> Result<Option<String>, Failure> {
    if upload.listing.path != Some(PathRule::Replace) || upload.has_added_duplicate {
        return Ok(None);
    }

    let mut replaced = Vec::new();
    for row in view.rows_of(holder)? {
        // A file that equals the newest version has the time of that.
        let is_new = !row.version.is_replaced && row.version.uploaded_ms >= holder.created_ms;
        let is_reported = holder.is_pack() || row.version.uploaded_as == UploadedAs::SingleVideo;
        if is_new && is_reported && view.has_earlier_version(&row.path, row.owner)? {
            replaced.push(row.path.to_string());
        }
    }

    Ok(match &replaced[..] {
        [] => None,
        [path] if !holder.is_pack() => Some(format!(
            "it is now the newest version of {path}; the earlier video stays in the library"
        )),
        paths => {
            Some(format!("replaced {}; the earlier versions stay in the library", paths.join(", ")))
        }
    })
}
