//! Whether the words on the screen of a video can be read.

use vs_core::{
    error::{ErrorCode, Failure},
    media::screen_text::SCREEN_TEXT,
};
use vsd_core_state::meta::table::AssetRecord;

use super::service::Library;

pub const HOW_TO_GET_TESSERACT: &str =
    "install Tesseract on a worker: apt-get install tesseract-ocr";

impl Library {
    /// Whether a node that is up reads screen text.
    pub fn has_screen_reader(&self) -> bool {
        let nodes = self.meta.cluster_state().nodes;
        let up = nodes.into_iter().filter(|node| node.status().is_up());
        up.filter_map(|node| node.report).any(|report| report.reads_screens)
    }

    /// The track to make for `screen-text`. `None` if the video has it.
    pub(super) fn missing_screen_text(
        &self,
        asset: &AssetRecord,
    ) -> Result<Option<String>, Failure> {
        if asset.track(SCREEN_TEXT).is_some() {
            return Ok(None);
        }
        if asset.video_track().is_none() {
            return Err(Failure::new(ErrorCode::Conflict, "the video has no picture to read"));
        }
        if !self.has_screen_reader() {
            let failure =
                Failure::new(ErrorCode::Conflict, "no running worker can read screen text");
            return Err(failure.hint(HOW_TO_GET_TESSERACT));
        }
        Ok(Some(SCREEN_TEXT.to_owned()))
    }
}
