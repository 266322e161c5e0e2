//! Tells a client which of its files the library has, so that a repeated upload of a folder costs no log entries.
//!
//! Invariant: a file is known only if its upload would end as a duplicate, and would change nothing but `@last`.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::UploadId,
};
use vs_wire::v1::{self, SessionState};
use vsd_base::boxed;
use vsd_core_engine::storage::ChunkKey;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        UploadBegin, View,
        duplicate_search::DuplicateSearch,
        table::{AssetRecord, Role, Scope, VideoRecord},
    },
};
use vsd_meta::Meta;

use super::{
    begin::{access_of, begin_command, invalid},
    duplicate_proof::{have_disks_answered, is_on_this_node, stored_chunks},
    request_size::check_file_count,
    sessions::{Uploader, fill_asset, fill_remarks, fill_tier},
};

/// The video of a known file.
struct KnownVideo {
    video: VideoRecord,
    asset: AssetRecord,
    /// Its chunks, if no other node or tier protects them.
    unprotected: Vec<ChunkKey>,
}

impl Uploader {
    /// Returns how the uploads of the known files would end. It reads one chunk from each disk, and leaves the others to the
    /// scrub.
    #[boxed]
    pub(crate) async fn find_known_uploads(
        &self,
        caller: &Caller,
        request: v1::FindKnownRequest,
    ) -> Result<v1::FindKnownResponse, Failure> {
        check_file_count(request.sha256.len())?;

        // Another node would get the uploads, and might decide otherwise.
        if !self.options().roles.contains(&Role::Uploader) {
            return Ok(v1::FindKnownResponse::default());
        }

        let state = self.meta().read().await?;
        self.meta().confirm_journaled(&state).await?;

        let upload = UploadId::from_random(rand::random()).to_string();
        let options = v1::BeginRequest { upload, ..request.options.unwrap_or_default() };
        let access = access_of(&state.view(), caller, &options)?;
        let begin = begin_command(self, caller, options, access)?;

        let mut items = Vec::new();
        let mut unprotected = Vec::new();
        block_in_place(|| {
            let view = state.view();
            for (index, sha256) in (0..).zip(&request.sha256) {
                let sha256 =
                    vs_wire::hash_from_wire(sha256).map_err(|it| invalid(it.to_string()))?;
                let Some(known) = self.known_video(&view, &begin, &sha256)? else { continue };

                let may_edit = caller.has(Scope::Read) && caller.may_change(&known.video.access);
                let details = editable_details(&known.video);
                let session =
                    session_of(self.meta(), &view, &begin, &known, details.title.clone())?;
                let details = may_edit.then_some(details);

                items.push(v1::KnownUpload { index, session: Some(session), details });
                unprotected.extend(known.unprotected);
            }
            Ok::<_, Failure>(())
        })?;

        if !have_disks_answered(self.host().store(), &unprotected).await? {
            items.clear();
        }
        Ok(v1::FindKnownResponse { items })
    }

    /// Refuses an upload whose offered hash is not that of a known file.
    pub(super) async fn check_is_known(&self, begin: &UploadBegin) -> Result<(), Failure> {
        let state = self.meta().read().await?;
        if let Some(offered) = &begin.offered_sha256
            && self.known_video(&state.view(), begin, offered)?.is_some()
        {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::Conflict, "the library's video of this file has changed")
            .hint("run the same command again"))
    }

    fn known_video(
        &self,
        view: &View<'_>,
        begin: &UploadBegin,
        sha256: &Hash,
    ) -> Result<Option<KnownVideo>, Failure> {
        let found = DuplicateSearch::before(begin).find_unchanged(view, sha256)?;
        let Some((video, asset)) = found else { return Ok(None) };
        if self.awaits_mirror(view, asset.id)? {
            return Ok(None);
        }

        let unprotected = if self.is_only_copy(view, &asset)? {
            stored_chunks(view, &asset)?
        } else {
            Vec::new()
        };
        let is_stored = is_on_this_node(self.host().store(), &unprotected);
        Ok(is_stored.then_some(KnownVideo { video, asset, unprotected }))
    }
}

fn session_of(
    meta: &Meta,
    view: &View<'_>,
    begin: &UploadBegin,
    KnownVideo { video, asset, .. }: &KnownVideo,
    title: String,
) -> Result<v1::Session, Failure> {
    let mut session = v1::Session {
        state: SessionState::Ready.into(),
        stored: true,
        deduplicated: true,
        video: video.id.to_string(),
        asset: asset.id.0,
        title,
        is_of_another: begin.access.is_confined && video.access.owner != begin.access.owner,
        ..v1::Session::default()
    };
    fill_asset(&mut session, meta, view, asset, video.id)?;
    fill_remarks(&mut session, view, asset)?;
    fill_tier(&mut session, view, asset)?;
    Ok(session)
}

fn editable_details(video: &VideoRecord) -> v1::EditableDetails {
    let naming = video.naming();
    let tags = video.tags.iter();

    v1::EditableDetails {
        title: naming.title,
        has_own_title: naming.is_title_set,
        has_description: !video.description.is_empty(),
        tags: tags.map(|(key, value)| v1::Tag { key: key.clone(), value: value.clone() }).collect(),
        facts: Some(video.facts.clone().into()),
        revision: video.revision,
    }
}
