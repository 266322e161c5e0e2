//! What somebody who uploads or watches a video has to know about its streams and its copies.

use vs_core::{
    layout::Layout,
    manifest::TrackKind,
    media::{
        language::LanguageTag,
        picture::dolby_vision_5_level,
        spatial::{Projection, StereoLayout},
    },
    text::counted,
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, SourceStream},
};

use super::{
    probe::IMAGE_CODECS,
    track_plan::{BEYOND_LIMIT, BITMAP_SUBTITLE_CODECS, DAMAGED, OUT_OF_SYNC},
};

const DOLBY_VISION_5: &str = "the video is in Dolby Vision profile 5, which looks green and purple in \
                              most browsers, in a terminal and in renditions; play it on a device with \
                              Dolby Vision, or with `mpv --vo=gpu-next`";

/// A sentence for each audio, video or text stream that is damaged or has no track, and one for all
/// bitmap subtitles, for pictures that most players get wrong, and for added tracks that were lost.
#[must_use]
pub fn source_warnings(asset: &AssetRecord) -> Vec<String> {
    let streams = asset.source.as_ref().map_or(&[][..], |source| &source.streams);
    let mut warnings: Vec<_> = streams.iter().enumerate().filter_map(stream_warning).collect();
    warnings.extend(bitmap_warning(streams, asset.original().is_some()));
    if asset.tracks.iter().any(|track| dolby_vision_5_level(&track.init).is_some()) {
        warnings.push(DOLBY_VISION_5.to_owned());
    }
    warnings.extend(spatial_warning(asset));
    warnings.extend(mismatch_warnings(asset));
    if !asset.lost_tracks.is_empty() {
        warnings.push(format!(
            "{} with subtitles or a poster could not be read when the video was repaired; add the \
             files again, or run `vsctl backup restore DIR`",
            counted(asset.lost_tracks.len(), "track")
        ));
    }
    warnings
}

/// A sentence for each stream that was transcoded because a copy would not play as the file does.
#[must_use]
pub fn correction_notices(asset: &AssetRecord) -> Vec<String> {
    let streams = asset.source.iter().flat_map(|source| &source.streams).enumerate();

    let notice = |(at, stream): (usize, &SourceStream)| {
        let reason = stream.corrected?.reason();
        Some(format!(
            "{} stream {at} was transcoded, because {reason}; the original is kept",
            stream.kind
        ))
    };
    streams.filter_map(notice).collect()
}

/// A sentence for each stored track that has failed the background check.
fn mismatch_warnings(asset: &AssetRecord) -> impl Iterator<Item = String> {
    let remedy = if asset.original().is_some() {
        "`vsctl video reprocess` makes it again from the original"
    } else {
        "the original was not kept, so upload the file again without `--keep-original=false`, which makes a second video"
    };

    asset.tracks.iter().filter_map(move |track| {
        let reason = asset.mismatch_of(track)?.reason();
        Some(format!("track {} may not play correctly, because {reason}; {remedy}", track.name))
    })
}

fn stream_warning(
    (at, stream @ SourceStream { kind, codec, note, .. }): (usize, &SourceStream),
) -> Option<String> {
    if let Some(note) = note.as_ref().filter(|note| note.ends_with(BEYOND_LIMIT)) {
        return Some(format!("some streams are {note}"));
    }

    let is_played = match TrackKind::from_name(kind)? {
        TrackKind::Video => !IMAGE_CODECS.contains(&codec.as_str()),
        TrackKind::Subtitle => !BITMAP_SUBTITLE_CODECS.contains(&codec.as_str()),
        _ => true,
    };
    match note.as_deref()? {
        note @ (DAMAGED | OUT_OF_SYNC) => Some(note.to_owned()),
        note => {
            (is_played && stream.is_left_out()).then(|| format!("{kind} stream {at} is {note}"))
        }
    }
}

fn spatial_warning(asset: &AssetRecord) -> Option<String> {
    let init = &asset.video_track()?.init;
    let sphere = Projection::of_init(init).map(|it| format!("360-degree ({})", it.as_str()));
    let stereo = StereoLayout::of_init(init).map(|it| format!("3D ({})", it.as_str()));

    let marks = Vec::from_iter(sphere.into_iter().chain(stereo));
    (!marks.is_empty()).then(|| {
        let marks = marks.join(" and ");
        format!("the video is {marks}, but is shown flat here; download it for a player that supports this")
    })
}

fn bitmap_warning(streams: &[SourceStream], has_original: bool) -> Option<String> {
    let is_bitmap =
        |stream: &&SourceStream| BITMAP_SUBTITLE_CODECS.contains(&stream.codec.as_str());
    streams.iter().find(is_bitmap)?;

    let language_of =
        |stream: &SourceStream| Some(LanguageTag::parse(stream.language.as_ref()?)?.name());
    let mut languages: Vec<_> = streams.iter().filter(is_bitmap).filter_map(language_of).collect();
    languages.sort();
    languages.dedup();
    let languages =
        if languages.is_empty() { String::new() } else { format!(" ({})", languages.join(", ")) };

    Some(if has_original {
        format!(
            "the video has bitmap subtitles{languages}, which browsers and vsplay do not show; mpv \
             shows them from the original"
        )
    } else {
        format!(
            "the file had bitmap subtitles{languages}, which are kept only if the original file is stored"
        )
    })
}

/// The warning that what was just written to an asset is on one node, although the cluster has more.
///
/// # Errors
/// When the tables cannot be read.
pub fn single_copy_warning(
    view: &View<'_>,
    asset: &AssetRecord,
) -> Result<Option<String>, TableError> {
    if asset.scheme.width() < 2 || asset.tier().is_some() || view.storage_node_count()? < 2 {
        return Ok(None);
    }

    let narrowest =
        view.layouts_since(asset.placement_epoch, u32::MAX)?.iter().map(Layout::width).min();
    let warning = "only one copy is stored; more are added when the other storage nodes are back";
    Ok((narrowest == Some(1)).then(|| warning.to_owned()))
}
