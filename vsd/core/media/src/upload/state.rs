//! What a client is told of its upload. The daemon and the simulator both answer with this.
//!
//! Invariant (DUR-1): a state counts as stored only if the log says so. What a node is doing at the
//! moment chooses only among the states that promise nothing.

use vsd_core_state::meta::{
    TableError, View,
    table::{IngestStatus, UploadEnd, UploadPhase, UploadRecord},
};

use super::host::ProcessingStage;

/// How far an upload has come, or how it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UploadState {
    Receiving,
    /// All bytes are in the spool of one node.
    Probing,
    /// The first chunks are written: those of the original, or those of the tracks if the original
    /// is derived or not kept.
    Storing,
    /// The video is stored and listed, and its tracks are being made.
    Processing,
    Ready,
    /// The original is stored, but no tracks could be made of it.
    Unplayable,
    Rejected,
    /// The upload was cancelled, or has expired.
    Aborted,
    /// The upload's node was removed before anything was stored.
    Lost,
}

impl UploadState {
    /// The state of an upload. `stage` is what the answering node is doing with it, if anything.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn of(
        view: &View<'_>,
        record: &UploadRecord,
        stage: Option<ProcessingStage>,
    ) -> Result<Self, TableError> {
        if view.is_lost(record)? {
            return Ok(Self::Lost);
        }

        Ok(match &record.phase {
            UploadPhase::Receiving => Self::Receiving,
            UploadPhase::Received { .. } => match stage {
                None | Some(ProcessingStage::Probing) => Self::Probing,
                Some(ProcessingStage::Storing { .. } | ProcessingStage::Segmenting { .. }) => {
                    Self::Storing
                }
            },
            UploadPhase::Stored { .. } => Self::Processing,
            UploadPhase::Ended(UploadEnd::Ready) => Self::Ready,
            UploadPhase::Ended(UploadEnd::Duplicate { .. }) => {
                // The upload that brought these bytes first may still be making their tracks.
                let status = view.asset(record.asset)?.map(|asset| asset.status);
                if status == Some(IngestStatus::Processing) {
                    Self::Processing
                } else {
                    Self::Ready
                }
            }
            UploadPhase::Ended(UploadEnd::Unplayable { .. }) => Self::Unplayable,
            UploadPhase::Ended(UploadEnd::Failed { .. }) => Self::Rejected,
            UploadPhase::Ended(UploadEnd::Aborted | UploadEnd::Expired) => Self::Aborted,
        })
    }

    /// Returns the state that a client may be told. An upload is not reported as stored before the
    /// metadata journal has it (JRN-1).
    #[must_use]
    pub fn as_reported(self, is_journaled: bool) -> Self {
        if self.is_stored() && !is_journaled { Self::Storing } else { self }
    }

    /// Whether the video survives the loss of a node, so that the client may delete its own file.
    #[must_use]
    pub fn is_stored(self) -> bool {
        matches!(self, Self::Processing | Self::Ready | Self::Unplayable)
    }
}
