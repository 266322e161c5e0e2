//! Which renditions a video gets.

use std::collections::BTreeSet;

use vs_core::media::{
    picture::{Picture, is_turned},
    rendition::{LADDER, Rendition},
};

use crate::packaging::presentation::{Audience, Presentation, Stream};

/// The lines of the smallest frame of 16:9, upright or not, that holds a picture: 1920x800 has
/// 1080.
pub(super) fn lines_of(Picture { width, height, .. }: Picture) -> u32 {
    width.min(height).max(width.max(height) * 9 / 16)
}

/// The track that a rendition is made of.
pub(crate) fn source_of<'a>(
    presentation: &'a Presentation,
    rendition: &Rendition,
) -> Option<&'a Stream> {
    match rendition {
        Rendition::Aac { source } => presentation.stream(source),
        // A video that was cropped by up to 2 % still gets its step of the ladder.
        Rendition::Quick { lines } | Rendition::H264 { lines } => presentation
            .picture()
            .filter(|video| lines - lines / 50 <= lines_of(video.track.picture())),
    }
}

/// The rendition that browsers get in place of a video track, if they cannot play that.
pub(super) fn full_size_for(source: &Stream) -> Option<Rendition> {
    (!source.plays_in_browsers()).then(|| full_size(source))
}

fn full_size(source: &Stream) -> Rendition {
    Rendition::H264 { lines: lines_of(source.track.picture()).min(LADDER[LADDER.len() - 1].0) }
}

/// The steps of the ladder that can help on a slow line. Players take the highest bit rate that they
/// can get, so a step above that of a playable source would be made for nothing.
pub(super) fn useful_steps(presentation: &Presentation) -> impl Iterator<Item = Rendition> {
    let playable = presentation.picture().filter(|source| source.plays_in_browsers());
    let source_kbps = playable.map_or(u64::MAX, |source| {
        source.track.bytes.saturating_mul(8_000) / source.track.duration_us.max(1)
    });
    let lower = LADDER.into_iter().filter(move |(_, kbps)| *kbps < source_kbps);
    lower.map(|(lines, _)| Rendition::H264 { lines })
}

/// The renditions that an app can have made for a device that does not play a track: every size of H.264, and stereo AAC.
pub(super) fn for_devices(presentation: &Presentation) -> Vec<String> {
    let mut wanted = Vec::new();
    if let Some(source) = presentation.picture() {
        wanted.push(full_size(source));

        // A finished rendition replaces a rotated source in browsers, so a small one would spoil it for them.
        if !is_turned(&source.track.init) {
            wanted.extend(LADDER.map(|(lines, _)| Rendition::H264 { lines }));
        }
    }

    for Stream { track, .. } in presentation.audio(Audience::Source) {
        if track.codec != "aac" || track.channels > 2 {
            wanted.push(Rendition::Aac { source: track.name.clone() });
        }
    }
    missing_renditions(presentation, wanted)
}

/// The names of the renditions that the video does not have yet: those of `wanted` that are not
/// larger than its source, and those that browsers need. The quickest to make is first.
#[must_use]
pub fn missing_renditions(presentation: &Presentation, wanted: Vec<Rendition>) -> Vec<String> {
    let mut all: BTreeSet<_> =
        wanted.into_iter().filter(|wanted| source_of(presentation, wanted).is_some()).collect();

    let unplayable_audio = presentation
        .audio(Audience::Source)
        .into_iter()
        .filter(|stream| !stream.plays_in_browsers());
    all.extend(unplayable_audio.map(|stream| Rendition::Aac { source: stream.track.name.clone() }));

    // If browsers can play no video track and none is wanted, one is made in the size of the
    // source, up to the top of the ladder. H.264 renditions sort last.
    if let [source] = presentation.video(Audience::Browsers)[..]
        && !matches!(all.last(), Some(Rendition::H264 { .. }))
    {
        all.extend(full_size_for(source));
    }

    all.iter()
        .map(Rendition::to_string)
        .filter(|name| presentation.stream(name).is_none())
        .collect()
}
