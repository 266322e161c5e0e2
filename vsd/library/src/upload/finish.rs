//! Ends the receiving of an upload: checks its bytes, commits that they are all there, and starts
//! the processing.

use std::sync::atomic::Ordering::Relaxed;

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    sync::lock,
};
use vs_wire::v1::{self, SessionState};
use vsd_base::{boxed, call::Call};
use vsd_core_media::{
    encode::new_track::add_sidecar,
    upload::sidecar::{Sidecar, sidecar_tracks},
};
use vsd_core_state::meta::{Command, table::UploadRecord};

use super::{
    begin::upload_id, listing, service::is_over, sessions::Uploader, sidecar::sidecar_from_wire,
    spool::blocking,
};
use crate::ages::update_ages_for_new;

impl Uploader {
    /// Refused unless exactly `request.size` bytes are durable. The call may be repeated.
    #[boxed]
    pub async fn finish_upload(
        &self,
        call: &Call,
        request: v1::FinishRequest,
    ) -> Result<v1::Session, Failure> {
        self.check_owner(&call.caller, &request.upload).await?;
        let upload = upload_id(&request.upload)?;

        let session = self.session(upload).await?;
        if session.state() != SessionState::Receiving {
            // The call is repeated, perhaps after a restart that has ended the processing.
            if !is_over(session.state()) && session.node == self.node().0 {
                self.spawn_processing(upload);
            }
            return Ok(session);
        }

        let live = self.live(upload);
        live.take_over();
        let mut file = live.file.lock().await;
        // This is read under the lock, since another call may have finished the upload.
        let record = match self.receiving(upload).await {
            Err(failure) if failure.code == ErrorCode::Conflict => {
                return self.session(upload).await;
            }
            record => record?,
        };

        let spooled = self.open_spool_file(&mut file, &record).await?;
        let bytes = spooled.synced;
        let received = spooled.received();
        let sha256 = received.sha256();
        if bytes != request.size {
            let what = format!("only {bytes} of {} bytes were received", request.size);
            return Err(Failure::new(ErrorCode::WrongOffset, what)
                .hint(format!("vsctl session resume {upload} PATH")));
        }
        if !request.sha256.is_empty() && request.sha256 != sha256.0 {
            let reason = "the received bytes differ from those that were sent";
            return Err(self.refuse(&record, ErrorCode::Integrity, reason).await);
        }
        if bytes == 0 {
            return Err(self.refuse(&record, ErrorCode::MediaRejected, "the file is empty").await);
        }

        if self.is_forbidden_repair(&record, sha256)? {
            let reason = "only an operator may repair a video with another file than its own";
            return Err(self.refuse(&record, ErrorCode::Denied, reason).await);
        }

        if let Some(proof) = self.prove_duplicate(&sha256, &record.options).await? {
            proof.wait().await?;
        }

        listing::confine(self.meta(), &record, sha256).await?;

        // The sidecars are in the spool before the commit, since any later attempt needs them.
        let sidecars: Vec<_> = request.sidecars.into_iter().map(sidecar_from_wire).collect();
        sidecar_tracks(&sidecars, 0)?;
        let spool = self.spool().clone();
        let to_spool = sidecars.clone();
        if let Err(failure) = blocking(move || spool.write_sidecars(upload, &to_spool)).await {
            return Err(self.on_file_not_created(&record, failure).await);
        }
        *lock(&live.received) = Some(received);
        live.has_unused_ballot.store(true, Relaxed);
        *file = None;
        drop(file);

        let received = Command::UploadReceived { upload, ballot: record.ballot, sha256, bytes };
        self.meta().propose_for(&call.repeatable(), received).await?.into_result()?;

        let mut session = self.session(upload).await?;
        if session.is_added {
            update_ages_for_new(self.meta(), record.video).await;
            let warnings = self.add_to_duplicate(record.video, sidecars).await?;
            session = self.session(upload).await?;
            session.warnings.extend(warnings);
        }
        if session.deduplicated || is_over(session.state()) {
            self.discard(upload);
        } else {
            self.spawn_processing(upload);
        }
        Ok(session)
    }

    /// Gives its own sidecars to a new video that shares the bytes of another. Returns a warning for each that is not stored.
    #[boxed]
    async fn add_to_duplicate(
        &self,
        id: VideoId,
        sidecars: Vec<Sidecar>,
    ) -> Result<Vec<String>, Failure> {
        let Some(video) = self.meta().local().view().video(id)? else { return Ok(Vec::new()) };

        let mut warnings = Vec::new();
        for sidecar in sidecars {
            if let Err(failure) = add_sidecar(self.host(), video.asset, Some(id), sidecar).await {
                warnings.push(format!("a subtitle file or a picture was not stored: {failure}"));
            }
        }
        Ok(warnings)
    }

    /// Whether an uploader would give a damaged video other content, which other accounts may share.
    fn is_forbidden_repair(&self, record: &UploadRecord, sha256: Hash) -> Result<bool, Failure> {
        if !record.access.is_confined {
            return Ok(false);
        }
        let Some(target) = record.repair.target else {
            return Ok(false);
        };
        let damaged = self.meta().local().view().asset(target)?;
        Ok(damaged.is_some_and(|damaged| damaged.sha256 != Some(sha256)))
    }

    /// Fails an upload whose bytes cannot be used. Returns what its client is told.
    pub(super) async fn refuse(
        &self,
        record: &UploadRecord,
        code: ErrorCode,
        reason: &str,
    ) -> Failure {
        let fail = Command::UploadFail {
            upload: record.id,
            ballot: record.ballot,
            code: code.name().to_owned(),
            reason: reason.to_owned(),
        };
        let ended = self.meta().propose(fail).await.map_err(Failure::from);
        if let Err(failure) = ended.and_then(|response| Ok(response.into_result()?)) {
            return failure;
        }

        self.discard(record.id);
        Failure::new(code, reason)
    }
}
