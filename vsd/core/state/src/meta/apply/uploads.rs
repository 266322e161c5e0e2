//! Upload sessions: begin, lease, failure and cancellation.

use std::collections::BTreeMap;

use vs_core::{
    error::ErrorCode,
    hash::Hash,
    id::{AssetId, Ballot, Epoch, NodeId, UploadId, Version},
    layout::Scheme,
    limit::{DESCRIPTION_CHARS_MAX, SLOT_NODES_MAX, TAG_CHARS_MAX, TAGS_MAX, TITLE_CHARS_MAX},
};
use vs_library::naming::VideoFacts;

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject},
    duplicates::ended_upload_response,
    versions::check_scheme,
};
use crate::meta::{
    command::UploadBegin,
    replay_rules::Rule,
    table::{
        aging::{self, ExpiryKind},
        assets::{AssetRecord, AssetState, Assets, IngestStatus},
        clock::ClusterTime,
        counters::{self, Counter},
        events::EventKind,
        layouts,
        rejection::{Reason, Subject},
        response::Response,
        settings::SettingName,
        uploads::{
            FILE_NAME_CHARS_MAX, OnDuplicate, REASON_CHARS_MAX, RENDITION_CHARS_MAX,
            RENDITIONS_MAX, Redundancy, TUS_METADATA_CHARS_MAX, TrackOptions, UploadEnd,
            UploadPhase, UploadRecord, UploadRepair, Uploads,
        },
    },
};

/// The first version of every asset, and the first ballot of every upload.
const FIRST_VERSION: Version = Version(1);
const FIRST_BALLOT: Ballot = Ballot(1);

impl ApplyContext<'_, '_> {
    pub(crate) fn upload_begin(&mut self, begin: &UploadBegin) -> ApplyResult {
        // A retry gets the upload as it is now.
        if let Some(known) = self.view().upload(begin.upload)? {
            return match &known.phase {
                UploadPhase::Ended(end) => Ok(ended_upload_response(&known, end)),
                _ => self.opened_response(&known),
            };
        }

        check_begin(begin)?;
        check_facts(&begin.facts)?;
        let mut upload = self.new_upload(begin)?;

        // An offered hash ends the upload only if there is a video that it may be told of. Knowing
        // a hash does not prove that the client has the file, so it never creates a video.
        if let Some(offered) = &begin.offered_sha256
            && let Some(duplicate) = self.find_duplicate(offered, &upload)?
            && let Some(video) = duplicate.video
        {
            if upload.on_duplicate == OnDuplicate::Error {
                return reject(Reason::DuplicateOf { video });
            }
            return self.end_as_duplicate(upload, duplicate);
        }

        if self.view().video(begin.video)?.is_some() {
            return reject(Reason::VideoExists { video: begin.video });
        }
        self.reserve_quota(&upload, begin.size.unwrap_or(0))?;

        upload.asset = AssetId(counters::allocate(self.txn, Counter::Asset)?);
        self.create_asset(&upload)?;
        self.txn.put::<Uploads>(&upload.id, &upload);
        aging::insert(self.txn, ExpiryKind::Upload, self.now, upload.id.0);
        self.event(EventKind::UploadBegun { upload: upload.id, asset: upload.asset })?;
        self.opened_response(&upload)
    }

    /// The record of a new upload, which has no asset yet.
    fn new_upload(&self, begin: &UploadBegin) -> Result<UploadRecord, ApplyError> {
        let Some(since) = self.view().current_epoch()? else {
            return reject(Reason::NotBootstrapped);
        };
        self.require_registered_node(begin.node)?;

        let has_dates = self.view().follows(Rule::MediaDetails)?;
        let mut options = begin.options.clone();
        options.renditions.sort();
        options.renditions.dedup();

        Ok(UploadRecord {
            id: begin.upload,
            video: begin.video,
            asset: AssetId::default(),
            version: FIRST_VERSION,
            since,
            node: begin.node,
            ballot: FIRST_BALLOT,
            lease_until: self.now.plus_ms(self.view().setting(SettingName::UploadLease)?),
            last_active: self.now,
            begun_ms: self.wall_ms,
            file_name: begin.file_name.clone(),
            title: begin.title.clone(),
            description: begin.description.clone(),
            tags: begin.tags.clone(),
            size: begin.size,
            options,
            redundancy: begin.redundancy,
            on_duplicate: begin.on_duplicate,
            phase: UploadPhase::Receiving,
            file_modified_ms: if has_dates { begin.file_modified_ms } else { None },
            access: begin.access.clone(),
            tus_metadata: begin.tus_metadata.clone(),
            facts: begin.facts.clone(),
            repair: UploadRepair { target: begin.repairs, ..UploadRepair::default() },
            has_added_duplicate: false,
            keeps_unplayable: begin.keeps_unplayable,
            requires_original: false,
            listing: self.listing_rules_to_store(&begin.listing)?,
        })
    }

    /// Creates the open asset that the upload writes.
    fn create_asset(&mut self, upload: &UploadRecord) -> Result<(), ApplyError> {
        let empty = self.empty_asset(upload.asset, upload.id, upload.since)?;
        let asset = AssetRecord {
            scheme: self.initial_scheme(upload)?,
            redundancy: upload.redundancy,
            options: upload.options.clone(),
            wants_transcript: empty.wants_transcript && !upload.options.is_pack,
            wants_screen_text: empty.wants_screen_text && !upload.options.is_pack,
            ..empty
        };

        layouts::add_epoch_ref(self.txn, upload.since)?;
        self.txn.put::<Assets>(&asset.id, &asset);
        Ok(())
    }

    /// The record of a new asset, with the default options.
    pub(super) fn empty_asset(
        &self,
        id: AssetId,
        upload: UploadId,
        epoch: Epoch,
    ) -> Result<AssetRecord, ApplyError> {
        Ok(AssetRecord {
            id,
            state: AssetState::Open,
            status: IngestStatus::Uploading,
            damaged: false,
            version: FIRST_VERSION,
            highest_version: FIRST_VERSION,
            pending: None,
            placement_epoch: epoch,
            scheme: Scheme::REPLICATED,
            redundancy: Redundancy::Auto,
            options: TrackOptions::default(),
            upload,
            ballot: FIRST_BALLOT,
            created_at: self.now,
            sha256: None,
            bytes: 0,
            source: None,
            tracks: Vec::new(),
            handoffs: 0,
            missing_replicas: 0,
            missing_bytes: 0,
            no_migration_until: ClusterTime::default(),
            has_automatic_job: false,
            is_not_derivable: false,
            assignment: None,
            lost_object: None,
            renditions: BTreeMap::new(),
            pieces_added: 0,
            wants_transcript: self.view().setting(SettingName::TranscriptsAuto)? == 1,
            wants_screen_text: self.view().setting(SettingName::ScreenTextAuto)? == 1,
            is_unreadable: false,
            objects: Default::default(),
            lost_tracks: Vec::new(),
            track_owners: None,
            mismatches: None,
        })
    }

    /// The scheme by which the upload's chunks are written.
    pub(super) fn initial_scheme(&self, upload: &UploadRecord) -> Result<Scheme, ApplyError> {
        // The layout is read only for stripes, which depend on its width. Decoding it costs more
        // than everything else in an upload's commands.
        let layout = if upload.redundancy.scheme().is_some_and(Scheme::is_erasure_coded) {
            self.view().layout(upload.since)?
        } else {
            None
        };
        let nodes = layout.map_or(0, |layout| layout.width());
        Ok(upload.redundancy.initial_scheme(nodes, self.view().default_replicas()?))
    }

    fn opened_response(&self, upload: &UploadRecord) -> ApplyResult {
        let (_, asset) = self.require_open_upload(upload.id)?;
        Ok(Response::Opened {
            upload: upload.id,
            video: upload.video,
            asset: upload.asset,
            version: upload.version,
            since: upload.since,
            scheme: asset.scheme,
            node: upload.node,
            ballot: upload.ballot,
            lease_ms: self.view().setting(SettingName::UploadLease)?,
        })
    }

    pub(crate) fn upload_received(
        &mut self,
        id: UploadId,
        ballot: Ballot,
        sha256: Hash,
        bytes: u64,
    ) -> ApplyResult {
        if let Some(answer) = self.repeated_response(id, ballot)? {
            return Ok(answer);
        }

        let (mut upload, _) = self.require_upload_writer(id, ballot)?;
        if upload.phase == (UploadPhase::Received { sha256, bytes }) {
            return Ok(Response::Done);
        }
        if upload.phase != UploadPhase::Receiving {
            return reject(Reason::OtherBytesReceived);
        }
        if let Some(announced) = upload.size.filter(|size| *size != bytes) {
            return reject(Reason::SizeMismatch { announced, received: bytes });
        }

        if let Some(duplicate) = self.find_duplicate(&sha256, &upload)? {
            return self.end_as_duplicate(upload, duplicate);
        }

        self.reserve_quota(&upload, bytes)?;
        upload.phase = UploadPhase::Received { sha256, bytes };
        upload.last_active = self.now;
        self.txn.put::<Uploads>(&id, &upload);
        Ok(Response::Done)
    }

    pub(crate) fn upload_take_over(&mut self, id: UploadId, node: NodeId) -> ApplyResult {
        let (mut upload, mut asset) = self.require_open_upload(id)?;
        self.require_registered_node(node)?;

        // Another node can continue only if the original is stored and the lease has run out. Until
        // it is stored, only the upload's own node has the bytes.
        if node != upload.node {
            if !matches!(upload.phase, UploadPhase::Stored { .. }) {
                return reject(Reason::UploadOnOtherNode { node: upload.node });
            }
            if upload.lease_until > self.now {
                return reject(Reason::UploadInProgress { node: upload.node });
            }
        }

        // The higher ballot makes every later command of the old writer fail.
        asset.ballot = asset.ballot.next();
        upload.ballot = asset.ballot;
        upload.node = node;
        upload.lease_until = self.now.plus_ms(self.view().setting(SettingName::UploadLease)?);
        upload.last_active = self.now;

        self.txn.put::<Assets>(&asset.id, &asset);
        self.txn.put::<Uploads>(&id, &upload);
        self.event(EventKind::UploadTakenOver { upload: id, node })?;
        self.opened_response(&upload)
    }

    pub(crate) fn lease_renew(&mut self, id: UploadId, ballot: Ballot) -> ApplyResult {
        let (mut upload, _) = self.require_upload_writer(id, ballot)?;
        upload.lease_until = self.now.plus_ms(self.view().setting(SettingName::UploadLease)?);
        upload.last_active = self.now;
        self.txn.put::<Uploads>(&id, &upload);
        Ok(Response::Done)
    }

    pub(crate) fn upload_fail(
        &mut self,
        id: UploadId,
        ballot: Ballot,
        code: &str,
        reason: &str,
    ) -> ApplyResult {
        if code.parse::<ErrorCode>().is_err() {
            return reject(Reason::UnknownErrorCode);
        }
        check_text(Subject::FailureReason, reason, REASON_CHARS_MAX)?;
        let end =
            UploadEnd::Failed { code: code.to_owned(), reason: Reason::Text(reason.to_owned()) };

        if self.has_ended_as(id, &end)? {
            return Ok(Response::Done);
        }
        let (upload, asset) = self.require_upload_writer(id, ballot)?;
        self.discard_upload(upload, asset, end)
    }

    pub(crate) fn upload_abort(&mut self, id: UploadId) -> ApplyResult {
        if self.has_ended_as(id, &UploadEnd::Aborted)? {
            return Ok(Response::Done);
        }
        let (upload, asset) = self.require_open_upload(id)?;
        self.discard_upload(upload, asset, UploadEnd::Aborted)
    }

    /// Whether the upload has already ended in this way, so that the command is a retry.
    fn has_ended_as(&self, id: UploadId, end: &UploadEnd) -> Result<bool, ApplyError> {
        let upload = self.view().upload(id)?;
        Ok(upload.is_some_and(
            |upload| matches!(&upload.phase, UploadPhase::Ended(known) if known == end),
        ))
    }

    /// Ends an upload and deletes its asset.
    pub(crate) fn discard_upload(
        &mut self,
        upload: UploadRecord,
        asset: AssetRecord,
        end: UploadEnd,
    ) -> ApplyResult {
        if asset.state != AssetState::Open {
            return reject(Reason::UploadStored { video: upload.video });
        }
        self.end_upload(upload, end)?;
        self.delete_asset(asset)?;
        Ok(Response::Done)
    }

    /// An upload that has not ended, and its asset.
    pub(crate) fn require_open_upload(
        &self,
        id: UploadId,
    ) -> Result<(UploadRecord, AssetRecord), ApplyError> {
        let Some(upload) = self.view().upload(id)? else {
            return reject(Reason::NoUpload { upload: id });
        };
        if let UploadPhase::Ended(_) = upload.phase {
            return reject(Reason::UploadEnded);
        }
        match self.view().asset(upload.asset)? {
            Some(asset) if asset.state != AssetState::Dead => Ok((upload, asset)),
            _ => reject(Reason::AssetDead { asset: upload.asset }),
        }
    }

    /// An open upload and its asset, if `ballot` is that of its current writer.
    pub(crate) fn require_upload_writer(
        &self,
        id: UploadId,
        ballot: Ballot,
    ) -> Result<(UploadRecord, AssetRecord), ApplyError> {
        let (upload, asset) = self.require_open_upload(id)?;
        check_ballot(&asset, ballot)?;
        Ok((upload, asset))
    }

    /// The earlier response, if the writer that ended the upload repeats its command.
    pub(crate) fn repeated_response(
        &self,
        id: UploadId,
        ballot: Ballot,
    ) -> Result<Option<Response>, ApplyError> {
        let upload = self.view().upload(id)?.filter(|upload| upload.ballot == ballot);
        Ok(upload.and_then(|upload| match &upload.phase {
            UploadPhase::Ended(end) => Some(ended_upload_response(&upload, end)),
            _ => None,
        }))
    }
}

/// Rejects every ballot except the highest that was granted.
pub(crate) fn check_ballot(asset: &AssetRecord, ballot: Ballot) -> Result<(), ApplyError> {
    match ballot.cmp(&asset.ballot) {
        std::cmp::Ordering::Less => reject(Reason::WriterReplaced { ballot: asset.ballot }),
        std::cmp::Ordering::Equal => Ok(()),
        std::cmp::Ordering::Greater => reject(Reason::UnknownBallot { ballot }),
    }
}

fn check_begin(begin: &UploadBegin) -> Result<(), ApplyError> {
    check_text(Subject::FileName, &begin.file_name, FILE_NAME_CHARS_MAX)?;
    check_title(&begin.title)?;
    check_text(Subject::Description, &begin.description, DESCRIPTION_CHARS_MAX)?;
    check_tags(&begin.tags)?;
    check_text(Subject::TusMetadata, &begin.tus_metadata, TUS_METADATA_CHARS_MAX)?;
    check_options(&begin.options)?;
    check_redundancy(begin.redundancy)
}

pub(crate) fn check_redundancy(redundancy: Redundancy) -> Result<(), ApplyError> {
    match redundancy {
        Redundancy::Replicate(n) if n == 0 || usize::from(n) > SLOT_NODES_MAX => {
            reject(Reason::UnsupportedCopies { copies: n, max: SLOT_NODES_MAX })
        }
        Redundancy::NarrowErasure { data, parity } => {
            check_scheme(Scheme::Erasure { data, parity })
        }
        _ => Ok(()),
    }
}

pub(super) fn check_options(options: &TrackOptions) -> Result<(), ApplyError> {
    check_count(Subject::Renditions, options.renditions.len(), RENDITIONS_MAX)?;
    for name in &options.renditions {
        check_text(Subject::RenditionName, name, RENDITION_CHARS_MAX)?;
    }
    Ok(())
}

pub(super) fn check_facts(facts: &VideoFacts) -> Result<(), ApplyError> {
    if let Some(folder) = &facts.source_folder {
        check_text(Subject::Folder, folder.as_str(), TAG_CHARS_MAX)?;
    }
    check_text(Subject::Series, facts.series.as_deref().unwrap_or_default(), TITLE_CHARS_MAX)
}

pub(crate) fn check_title(title: &str) -> Result<(), ApplyError> {
    if title.trim().is_empty() {
        return reject(Reason::Empty { what: Subject::Title });
    }
    check_text(Subject::Title, title, TITLE_CHARS_MAX)
}

pub(crate) fn check_tags(tags: &BTreeMap<String, String>) -> Result<(), ApplyError> {
    check_count(Subject::Tags, tags.len(), TAGS_MAX)?;
    for (key, value) in tags {
        if key.is_empty() {
            return reject(Reason::Empty { what: Subject::TagName });
        }
        check_text(Subject::TagName, key, TAG_CHARS_MAX)?;
        check_text(Subject::TagValue, value, TAG_CHARS_MAX)?;
    }
    Ok(())
}
