//! Uploads as a service: beginning, finding, listing and cancelling sessions. `append`, `finish`
//! and `watch` have the other operations.
//!
//! Invariant: a caller reaches only its own sessions, unless it is an operator.

use std::time::Duration;

use vs_client::{connect::FailoverClient, rpc};
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
    limit::{ID_PREFIX_MIN, PAGE_ITEMS_MAX},
};
use vs_wire::v1::{self, SessionState};
use vsd_base::{
    boxed,
    call::Call,
    rpc::{check_limit, page_start},
};
use vsd_core_media::upload::{state::UploadState, stored_track::verify_asset};
use vsd_core_state::meta::table::OnDuplicate;
use vsd_core_state::meta::table::uploads::Uploads;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        Command, View,
        table::{AssetState, Role, Scope, UploadPhase, UploadRecord, VideoAccess},
    },
};
use vsd_meta::service::cluster_view::addrs_to_try;

use super::listing::rules_for_file;
use super::{
    begin::{
        access_of, begin_command, check_can_begin, check_can_begin_in_advance, invalid, upload_id,
    },
    migration::record_stored_files,
    packs::check_videos_of_pack,
    paths::restrict_paths,
    sessions::Uploader,
};
use crate::ages::update_ages_for_new;
use crate::ffmpeg::child::check_programs;

const FORWARD_TIMEOUT: Duration = Duration::from_secs(10);
/// An error names this many of the uploads that a prefix may mean.
const CANDIDATES_MAX: usize = 10;

impl Uploader {
    /// Opens a session, or returns the one with this id. It names the node that takes its bytes.
    #[boxed]
    pub(crate) async fn begin_upload(
        &self,
        call: &Call,
        request: v1::BeginRequest,
    ) -> Result<v1::Session, Failure> {
        self.check_owner(&call.caller, &request.upload).await?;
        let access = access_of(&self.meta().local().view(), &call.caller, &request)?;
        self.begin_with_access(call, request, access).await
    }

    /// Begins an upload whose owner and viewers are already decided. A node without the uploader
    /// role forwards the request.
    pub(super) async fn begin_with_access(
        &self,
        call: &Call,
        mut request: v1::BeginRequest,
        access: VideoAccess,
    ) -> Result<v1::Session, Failure> {
        restrict_paths(&call.caller, &mut request);
        check_videos_of_pack(self.meta(), &call.caller, &request).await?;
        if !self.options().roles.contains(&Role::Uploader) {
            return self.begin_elsewhere(call, request).await;
        }

        // A repeated call may come after the repair, when the video is no longer damaged.
        if !request.repairs.is_empty() {
            let upload = upload_id(&request.upload)?;
            if self.meta().read().await?.view().upload(upload)?.is_some() {
                return self.session(upload).await;
            }
        }

        let is_in_advance = request.in_advance;
        let is_only_if_known = request.only_if_known;
        let mut begin = begin_command(self, &call.caller, request, access)?;
        if begin.listing.path.is_some() {
            // Otherwise the upload could take the path of a file that the migration has yet to record.
            record_stored_files(self.meta()).await?;
        }
        if is_only_if_known {
            self.check_is_known(&begin).await?;
        }
        if is_in_advance {
            check_can_begin_in_advance(self, &call.caller, &begin)?;

            // An earlier file with the same bytes may be listed at any moment.
            begin.offered_sha256 = None;
        }

        let upload = begin.upload;
        check_programs(&self.options().media)?;

        // The copy of a known file or an exported video is read only for `--verify`, or a rerun would read the whole library.
        let is_rerun = is_only_if_known || begin.listing.same_as.is_some();
        let needs_proof = !begin.access.is_confined && !is_rerun;
        if needs_proof
            && let Some(offered) = begin.offered_sha256
            && let Some(proof) = self.prove_duplicate(&offered, &begin.options).await?
            && !proof.ends_soon().await?
        {
            begin.offered_sha256 = None;
            check_can_begin(self, &begin).await.map_err(|no_room| {
                Failure::new(ErrorCode::Busy, "the library is still reading its copy of this file")
                    .because(no_room)
                    .hint("try again in a few minutes")
            })?;
        }
        if !is_only_if_known {
            check_can_begin(self, &begin).await?;
        }

        // The offered hash may list a second video of the file at once.
        if let Some(offered) = begin.offered_sha256
            && begin.on_duplicate == OnDuplicate::New
        {
            begin.listing =
                rules_for_file(self.meta(), &begin.to_video(), &begin.listing, offered).await?;
        }

        let command = Command::UploadBegin(Box::new(begin));
        self.meta().propose_for(&call.repeatable(), command).await?.into_result()?;

        let session = self.session(upload).await?;
        if session.is_added
            && let Ok(video) = session.video.parse()
        {
            update_ages_for_new(self.meta(), video).await;
        }
        Ok(session)
    }

    /// Passes the request on to a node with the role `uploader`.
    async fn begin_elsewhere(
        &self,
        call: &Call,
        mut request: v1::BeginRequest,
    ) -> Result<v1::Session, Failure> {
        call.audit(format!("{} {}", request.upload, request.file_name));

        // The other node sees this node's certificate, and not the caller's token.
        let repairs_as_operator = !request.repairs.is_empty() && call.caller.has(Scope::Operate);
        if let Some(holder) = call.caller.holder()
            && request.owner.is_empty()
            && !repairs_as_operator
        {
            request.owner.clone_from(&holder.account.name);
        }

        let mut others = self.meta().cluster_state();
        others.nodes.retain(|node| node.id != self.node().0);
        let uploaders = addrs_to_try(&others, Role::Uploader);
        if uploaders.is_empty() {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "no node with the role `uploader` is up",
            )
            .hint("check node roles: `vsctl node ls`"));
        }

        let begin = rpc!(upload.begin);
        let answer = FailoverClient::new(self.meta().connector(), uploaders)
            .query(FORWARD_TIMEOUT, request, begin)
            .await?;
        answer
            .value
            .session
            .ok_or_else(|| Failure::new(ErrorCode::Internal, "the uploader returned no session"))
    }

    /// Cancels an upload, and removes its files from this node.
    #[boxed]
    pub(crate) async fn abort_upload(
        &self,
        call: &Call,
        name: &str,
        dry_run: bool,
    ) -> Result<v1::Session, Failure> {
        let upload = self.find_upload(&call.caller, name).await?;
        if !dry_run {
            self.meta().propose_for(call, Command::UploadAbort { upload }).await?.into_result()?;
            self.discard(upload);
        }
        self.session(upload).await
    }

    /// A page of the caller's uploads.
    #[boxed]
    pub(crate) async fn list_uploads(
        &self,
        caller: &Caller,
        request: &v1::ListSessionsRequest,
    ) -> Result<v1::ListSessionsResponse, Failure> {
        let limit = check_limit(request.limit)?;
        let mut after = page_start::<UploadId>(&request.page_token)?;
        let is_listed = |record: &&UploadRecord| {
            caller.controls(&record.access) && (request.all || !record.is_over())
        };

        let state = self.meta().read().await?;
        let journal_failure = self.meta().confirm_journaled(&state).await.err();
        let view = state.view();
        let mut answer = v1::ListSessionsResponse::default();
        loop {
            let page = view.uploads(after, PAGE_ITEMS_MAX)?;
            let Some(last) = page.last() else { return Ok(answer) };
            after = Some(last.id);

            for record in page.iter().filter(is_listed) {
                if answer.items.len() >= limit
                    && let Some(last) = answer.items.last()
                {
                    answer.next_page_token = last.upload.clone();
                    return Ok(answer);
                }
                answer.items.push(self.describe_session(
                    &view,
                    record,
                    journal_failure.as_ref(),
                )?);
            }
        }
    }

    /// The caller's upload with this id or prefix of an id.
    pub(super) async fn find_upload(
        &self,
        caller: &Caller,
        name: &str,
    ) -> Result<UploadId, Failure> {
        if let Ok(upload) = name.parse() {
            self.check_owner(caller, name).await?;
            return Ok(upload);
        }

        let prefix = name.replace('-', "").to_ascii_lowercase();
        if prefix.len() < ID_PREFIX_MIN {
            return Err(invalid(format!(
                "`{name}` is too short for an id: expected at least {ID_PREFIX_MIN} characters"
            )));
        }

        match uploads_with_prefix(&self.meta().read().await?.view(), caller, &prefix)?.as_slice() {
            [one] => Ok(*one),
            [] => Err(Failure::new(ErrorCode::NotFound, format!("upload `{name}` not found"))
                .hint("vsctl session ls --all")),
            many => {
                let what = format!("`{name}` matches {} uploads", many.len());
                let failure = Failure::new(ErrorCode::Ambiguous, what);
                Err(many.iter().take(CANDIDATES_MAX).fold(failure, Failure::because))
            }
        }
    }

    /// Refuses the id of another account's upload.
    pub(super) async fn check_owner(&self, caller: &Caller, id: &str) -> Result<(), Failure> {
        if caller.has(Scope::Operate) {
            return Ok(());
        }

        match self.meta().read().await?.view().upload(upload_id(id)?)? {
            Some(upload) if !caller.controls(&upload.access) => {
                Err(Failure::new(ErrorCode::Denied, "this upload belongs to another account"))
            }
            _ => Ok(()),
        }
    }

    /// Reads all that is stored of the video of an upload that has ended.
    #[boxed]
    pub(crate) async fn verify_stored_video(
        &self,
        caller: &Caller,
        upload: &str,
    ) -> Result<v1::StoredVerdict, Failure> {
        self.check_owner(caller, upload).await?;
        let state = self.meta().read().await?;
        let record = find_record(&state.view(), upload_id(upload)?)?;
        let asset = state.view().asset(record.asset)?;
        drop(state);

        let asset = asset.filter(|asset| asset.state == AssetState::Live).ok_or_else(|| {
            Failure::new(ErrorCode::Conflict, "the upload has not produced a video")
                .hint("upload the file again")
        })?;
        let failure = Box::pin(verify_asset(self.host(), &asset)).await?;

        // A failure may name the bucket of a tier and its server.
        let failure = match failure {
            Some(_) if !caller.has(Scope::Operate) => "a read failed".to_owned(),
            failure => failure.map(|it| it.to_string()).unwrap_or_default(),
        };
        Ok(v1::StoredVerdict { failure })
    }

    /// The session as it is now. It has the progress only if its spool is on this node.
    pub(super) async fn session(&self, upload: UploadId) -> Result<v1::Session, Failure> {
        let state = self.meta().read().await?;
        let record = find_record(&state.view(), upload)?;

        let mut journal_failure = None;
        if UploadState::of(&state.view(), &record, None)?.is_stored() {
            journal_failure = self.meta().confirm_journaled(&state).await.err();
        }
        self.describe_session(&state.view(), &record, journal_failure.as_ref())
    }

    /// The record of an upload, if its bytes can still be appended to here.
    pub(super) async fn receiving(&self, upload: UploadId) -> Result<UploadRecord, Failure> {
        let state = self.meta().read().await?;
        let view = state.view();
        let record = find_record(&view, upload)?;

        if record.node != self.node() {
            let addr = view.node(record.node)?.map(|node| node.spec.addr).unwrap_or_default();
            let what = format!("the upload's spool is on {}", record.node);
            return Err(Failure::new(ErrorCode::Conflict, what)
                .hint(format!("resume it there with `--endpoint {addr}`")));
        }
        if record.phase != UploadPhase::Receiving {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "this upload was already received in full, or has ended",
            ));
        }
        Ok(record)
    }
}

/// Whether a session in this state has ended, well or not.
pub(super) fn is_over(state: SessionState) -> bool {
    matches!(
        state,
        SessionState::Ready | SessionState::Rejected | SessionState::Failed | SessionState::Aborted
    )
}

fn find_record(view: &View<'_>, upload: UploadId) -> Result<UploadRecord, Failure> {
    view.upload(upload)?.ok_or_else(|| {
        Failure::new(ErrorCode::NotFound, format!("upload {upload} not found"))
            .hint("vsctl session ls --all")
    })
}

fn uploads_with_prefix(
    view: &View<'_>,
    caller: &Caller,
    prefix: &str,
) -> Result<Vec<UploadId>, Failure> {
    let is_meant = |record: &&UploadRecord| {
        caller.controls(&record.access) && record.id.0.simple().to_string().starts_with(prefix)
    };

    let found = view.matching::<Uploads>(|record| is_meant(&record))?;
    Ok(found.iter().map(|record| record.id).collect())
}
