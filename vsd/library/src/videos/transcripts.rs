//! Whether a video can get subtitles from speech.

use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    media::{details::TrackFlag, transcript::Transcript},
};
use vsd_core_state::meta::table::AssetRecord;

use super::service::Library;

pub const HOW_TO_GET_WHISPER: &str = "install whisper.cpp (github.com/ggml-org/whisper.cpp) \
     on a worker, download a model such as ggml-base.bin as its README describes, \
     and set speech.model";

impl Library {
    /// Whether a node that is up makes transcripts.
    pub fn has_transcriber(&self) -> bool {
        let nodes = self.meta.cluster_state().nodes;
        let up = nodes.into_iter().filter(|node| node.status().is_up());
        up.filter_map(|node| node.report).any(|report| report.transcribes)
    }

    /// The track to make for `transcript` or `transcript-de`. `None` if the video has it.
    pub(super) fn missing_transcript(
        &self,
        asset: &AssetRecord,
        name: &str,
    ) -> Result<Option<String>, Failure> {
        let transcript = Transcript::from_name(name).ok_or_else(|| {
            Failure::new(ErrorCode::Invalid, "unknown transcript language")
                .hint("use a code such as `de`, or omit it to detect the language")
        })?;
        let track = transcript.to_string();

        // One from a backup is named like other subtitles.
        let language = transcript.language.as_ref().map(|tag| tag.three_letter_code());
        let is_same = |known: &Track| {
            known.has_flag(TrackFlag::Generated)
                && !Transcript::is_named(&known.name)
                && (language.is_none() || known.language.as_deref() == language)
        };
        if asset.track(&track).is_some() || asset.tracks.iter().any(is_same) {
            return Ok(None);
        }

        if asset.tracks.iter().all(|track| track.kind != TrackKind::Audio) {
            return Err(Failure::new(ErrorCode::Conflict, "the video has no audio to transcribe"));
        }
        if !self.has_transcriber() {
            return Err(Failure::new(ErrorCode::Conflict, "no running worker can transcribe")
                .hint(HOW_TO_GET_WHISPER));
        }
        Ok(Some(track))
    }
}
