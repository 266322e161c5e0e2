//! Makes a subtitle track of the words on the screen of a stored video.

use bytes::Bytes;
use futures::stream::{self, BoxStream};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
    media::{
        details::{TrackDetails, TrackFlag},
        screen_text::SCREEN_TEXT,
    },
};
use vsd_core_cluster::cluster::NodeHost;
use vsd_core_state::meta::table::JobRecord;

use super::{encoder::invalid, new_track::NewTrack};
use crate::upload::writer::ChunkedSegment;

/// A program that finds words in pictures.
pub trait ScreenReader: Sync {
    fn is_installed(&self) -> bool;

    /// Returns the words in a video track, whose bytes are `chunks`, as WebVTT.
    ///
    /// # Errors
    /// When the track cannot be read or decoded, or the program fails.
    fn read(
        &self,
        video: &Track,
        chunks: BoxStream<'_, Result<Bytes, Failure>>,
    ) -> impl Future<Output = Result<String, Failure>> + Send;
}

pub(super) fn is_screen_text_job(job: &JobRecord) -> bool {
    job.renditions == [SCREEN_TEXT]
}

/// Writes the track. It has no cues if the video shows no words.
pub(super) async fn read_screen<N: NodeHost>(
    new: &NewTrack<'_, N>,
    reader: &impl ScreenReader,
) -> Result<Track, Failure> {
    let video = new.asset.video_track().ok_or_else(|| invalid("there is no video track"))?;
    let webvtt = reader.read(video, new.read_source(video)).await?;

    // It is made from the file, so all videos of the asset show it, and nothing takes it for one that a person has added.
    let track = Track {
        transcoded_from: Some(video.codec.clone()),
        details: TrackDetails::new("Screen text", None, [TrackFlag::Generated].into()),
        ..Track::new(SCREEN_TEXT, TrackKind::Subtitle, "webvtt")
    };
    let whole = ChunkedSegment::untimed(new.writer.chunks(webvtt.into()));
    new.writer.write(track, stream::iter([whole]), |_, _| {}).await
}
