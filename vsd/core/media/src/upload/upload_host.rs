//! What the processing of an upload needs from its node besides a [`MediaHost`]: above all the spool.
//!
//! Implementations make no decisions, and every future may be dropped at any time.

use bytes::Bytes;
use vs_core::error::Failure;
use vsd_core_cluster::derive::received::ReceivedFile;

use super::{head_start::HeadStart, host::MediaHost, sidecar::Sidecar};

/// Whether a node processes other uploads at the same time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sharing {
    #[default]
    Shared,
    /// The upload needs as much memory as it can get.
    Alone,
}

/// What the processing of one upload needs. Its file is in the spool.
pub trait UploadHost: MediaHost {
    /// Held while an upload is processed. A node processes few at a time.
    type UploadSlot: Send;
    /// Writes the file to the spool again.
    type SpoolWriter: Send;

    /// Waits until the node may process this upload.
    fn acquire_slot(&self, sharing: Sharing) -> impl Future<Output = Self::UploadSlot> + Send;

    /// Makes [`cancelled`](MediaHost::cancelled) complete.
    fn cancel(&self);

    /// Whether the whole file of this length is durable in the spool. Anything behind its end is
    /// cut off.
    ///
    /// # Errors
    /// When the spool cannot be used.
    fn is_spooled(&self, bytes: u64) -> Result<bool, Failure>;

    /// Whether the spool has room for this many more bytes.
    ///
    /// # Errors
    /// `NoSpace` if it has not.
    fn check_spool_space(&self, more: u64) -> Result<(), Failure>;

    /// What was found when the file was hashed, if this process has done that.
    fn received(&self) -> Option<ReceivedFile>;

    /// Whether this process has found the upload still receiving, so that nothing was written under
    /// its ballot. It returns `true` only once.
    fn claim_unused_ballot(&self) -> bool;

    /// Waits for the end of the upload's head start, if it has one, and takes its result.
    fn take_head_start(&self) -> impl Future<Output = Option<HeadStart>> + Send;

    /// What the client sent with the file.
    fn read_sidecars(&self) -> impl Future<Output = Result<Vec<Sidecar>, Failure>> + Send;

    /// Has the library decide anew who sees the video, since its film may have become private while the upload waited.
    fn review_audience(&self) -> impl Future<Output = Result<(), Failure>> + Send;

    /// Creates the file in the spool, and replaces an old one.
    fn create_spool(&self) -> impl Future<Output = Result<Self::SpoolWriter, Failure>> + Send;

    fn append_spool(
        &self,
        file: Self::SpoolWriter,
        bytes: Bytes,
    ) -> impl Future<Output = Result<Self::SpoolWriter, Failure>> + Send;

    /// Makes the complete file durable.
    fn sync_spool(
        &self,
        file: Self::SpoolWriter,
    ) -> impl Future<Output = Result<(), Failure>> + Send;
}
