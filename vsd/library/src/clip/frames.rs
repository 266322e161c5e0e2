//! Chooses where the frames of a clip come from.
//!
//! The stored tracks are used if they have all that the file has. Otherwise the original is cut, if it is
//! an MP4 or MOV that allows it. The stored tracks are the last resort, with a list of what is lost.

use std::ops::Range;

use bytes::Bytes;
use vs_core::{error::Failure, manifest::Track};
use vs_wire::v1;
use vsd_core_media::{
    clip::{
        losses::Uncut,
        movie::Brand,
        origin::OriginTags,
        original::{CUT_INDEX_BYTES_MAX, CutError, CutRequest},
        plan::{ClipPlan, clipped_streams, marks_us, no_keyframe},
    },
    upload::{
        host::{MediaHost, find_moov},
        track_plan::MediaPlan,
    },
};
use vsd_core_state::meta::table::AssetRecord;

use super::service::{Clipper, FrameSource};
use crate::videos::media::Media;

/// The video to cut, as far as its frames are concerned.
#[derive(Debug)]
pub(super) struct Footage<'a> {
    pub(super) asset: &'a AssetRecord,
    pub(super) media: &'a Media,
    /// What ffprobe says of the original, if there is one and it could be read.
    pub(super) probed: Option<&'a MediaPlan>,
    pub(super) origin: OriginTags,
}

/// What came of the attempt to cut an original.
enum Attempt {
    Cut { frames: FrameSource, losses: Vec<String> },
    Impossible(CutError),
}

impl Clipper {
    /// Returns the source of the frames, and what the clip then loses of the uploaded file.
    pub(super) async fn choose_frames(
        &self,
        footage: Footage<'_>,
        request: &v1::MakeClipRequest,
    ) -> Result<(FrameSource, Vec<String>), Failure> {
        let Footage { asset, media, probed, origin } = footage;
        let presentation = media.playable()?;
        let in_us = |ms: u64| ms.saturating_mul(1_000).min(u64::MAX / 2);
        let from_us = in_us(request.from_ms);
        let marks_us = marks_us(presentation.duration_us(), from_us, request.to_ms.map(in_us))?;

        // A video without its file has nothing but its tracks to lose.
        let mut losses = Vec::new();
        if let Some(source) = asset.original().and(asset.source.as_ref()) {
            let uncut =
                Uncut { source, tracks: &media.tracks, probed, is_replaced: request.replace };
            let stored: Vec<&Track> = clipped_streams(presentation).map(|it| &it.track).collect();
            losses = uncut.losses_of_stored(&stored);

            if !losses.is_empty() {
                match self.cut_original(asset, uncut, &marks_us, &origin, request).await? {
                    Attempt::Cut { frames, losses } => return Ok((frames, losses)),
                    Attempt::Impossible(CutError::NoKeyframe(keys_us)) => {
                        return Err(no_keyframe(&keys_us, from_us));
                    }
                    Attempt::Impossible(CutError::Uncuttable(why)) => {
                        losses.push(format!("the original file cannot be cut, because {why}"));
                    }
                }
            }
        }

        let plan = ClipPlan::new(presentation, from_us, Some(marks_us.end))?;
        Ok((FrameSource::Stored { plan, origin }, losses))
    }

    /// An error may be transient, and so is no reason to make do with the stored tracks.
    async fn cut_original(
        &self,
        asset: &AssetRecord,
        uncut: Uncut<'_>,
        marks_us: &Range<u64>,
        origin: &OriginTags,
        request: &v1::MakeClipRequest,
    ) -> Result<Attempt, Failure> {
        let uncuttable = |why: &str| Ok(Attempt::Impossible(CutError::Uncuttable(why.to_owned())));
        if !uncut.source.container.split(',').any(|name| name == "mov") {
            return uncuttable("it is not an MP4 or MOV");
        }
        let Some(probed) = uncut.probed else { return uncuttable("it cannot be read") };

        let _turn = self.index_turns.acquire().await;
        let Some((brand, index)) = self.read_index(asset).await? else {
            return uncuttable("its index is missing or too long");
        };

        let request = CutRequest {
            index,
            file_bytes: asset.bytes,
            brand,
            marks_us: marks_us.clone(),
            streams: uncut.wanted_streams(probed),
            keeps_data: request.replace,
            origin: origin.clone(),
            mark: request.upload.clone().into(),
        };
        Ok(match self.uploader.ffmpeg().cut_original(&request).await? {
            Ok(cut) => Attempt::Cut {
                losses: uncut.losses_of_original(&request.streams, &cut),
                frames: FrameSource::Original { audio: uncut.audio_in(probed, &cut), cut },
            },
            Err(why) => Attempt::Impossible(why),
        })
    }

    /// Returns the brand of an original, and the content of its `moov` box.
    async fn read_index(&self, asset: &AssetRecord) -> Result<Option<(Brand, Bytes)>, Failure> {
        let original = self.open_original(asset).await?;

        // QuickTime's older files name no brand.
        let head = original.read_file(0, asset.bytes.min(12) as usize).await?;
        let is_mp4 = head.get(4..8) == Some(b"ftyp") && !head.ends_with(b"qt  ");
        let brand = if is_mp4 { Brand::Mp4 } else { Brand::QuickTime };

        let Some(index) = find_moov(&original, asset.bytes).await? else {
            return Ok(None);
        };
        match usize::try_from(index.end - index.start) {
            Ok(bytes @ ..=CUT_INDEX_BYTES_MAX) => {
                Ok(Some((brand, original.read_file(index.start, bytes).await?)))
            }
            _ => Ok(None),
        }
    }
}
