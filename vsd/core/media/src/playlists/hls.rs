//! HLS playlists (RFC 8216). Their URLs are relative. The only text from a file is in the labels
//! of tracks, which fit into a quoted string.

use vs_core::{
    manifest::{Track, TrackKind},
    media::{
        details::TrackFlag,
        menu::labels,
        picture::{Hdr, dolby_vision_5_level},
    },
    subtitles::webvtt,
};

use super::{
    pieces::{mean_bps, peak_bps},
    presentation::{Audience, Presentation, Stream, Unfinished, language_of},
};

const HEAD: &str = "#EXTM3U\n#EXT-X-VERSION:7\n";
const SUBTITLE_GROUP: &str = "subtitles";
const INDEPENDENT: &str = "#EXT-X-INDEPENDENT-SEGMENTS\n";
const FOR_HARD_OF_HEARING: &str = ",CHARACTERISTICS=\"\
    public.accessibility.transcribes-spoken-dialog,public.accessibility.describes-music-and-sound\"";
const DESCRIBES_VIDEO: &str = ",CHARACTERISTICS=\"public.accessibility.describes-video\"";

/// The audio tracks of one codec. A player that cannot decode it leaves out the variants of this
/// group, and plays the others.
struct AudioGroup<'a> {
    id: String,
    streams: Vec<&'a Stream>,
}

/// `master.m3u8`: the qualities, audio tracks and subtitles that this audience is offered.
#[must_use]
pub fn master_playlist(presentation: &Presentation, audience: Audience) -> String {
    let mut variants = presentation.video(audience);
    let mut audio = presentation.audio(audience);
    // Without a video track, the first audio track is the only variant.
    if variants.is_empty() {
        audio.clear();
        let with_one_codec = if audience == Audience::All { Audience::Browsers } else { audience };
        variants.extend(presentation.audio(with_one_codec).first());
    }

    let mut text = HEAD.to_owned();
    if variants.iter().all(|stream| stream.is_independent) {
        text += INDEPENDENT;
    }

    let groups = audio_groups(&audio);
    let audio_labels = presentation.audio_labels(&audio);
    for group in &groups {
        let is_member =
            |(stream, _): &(&&Stream, &String)| stream.codec.name == group.streams[0].codec.name;
        for (at, (stream, label)) in audio.iter().zip(&audio_labels).filter(is_member).enumerate() {
            text += &media_line(presentation, "AUDIO", &group.id, &stream.track, label, at == 0);
        }
    }

    // A group has at most one default, even if the file marks several.
    let subtitles = &presentation.subtitles;
    let default_at = subtitles.iter().position(|track| track.has_flag(TrackFlag::Default));
    for (at, (track, label)) in subtitles.iter().zip(labels(subtitles)).enumerate() {
        text += &media_line(
            presentation,
            "SUBTITLES",
            SUBTITLE_GROUP,
            track,
            &label,
            Some(at) == default_at,
        );
    }

    if groups.is_empty() {
        text.extend(
            variants.iter().map(|variant| variant_lines(presentation, audience, variant, None)),
        );
    }
    for group in &groups {
        text.extend(
            variants
                .iter()
                .map(|variant| variant_lines(presentation, audience, variant, Some(group))),
        );
    }
    text
}

/// Groups audio tracks by codec. The group of the default track comes first.
fn audio_groups<'a>(audio: &[&'a Stream]) -> Vec<AudioGroup<'a>> {
    let mut groups: Vec<AudioGroup<'_>> = Vec::new();
    for &stream in audio {
        match groups.iter().position(|group| group.streams[0].codec.name == stream.codec.name) {
            Some(at) => groups[at].streams.push(stream),
            None if groups.is_empty() => {
                groups.push(AudioGroup { id: "audio".to_owned(), streams: vec![stream] })
            }
            None => groups.push(AudioGroup {
                id: format!("audio-{}", stream.codec.name),
                streams: vec![stream],
            }),
        }
    }
    groups
}

/// The entry of one quality together with one group of audio tracks.
fn variant_lines(
    presentation: &Presentation,
    audience: Audience,
    variant: &Stream,
    audio: Option<&AudioGroup<'_>>,
) -> String {
    let target_s = presentation.target_duration_s();
    let audio_streams = audio.map_or(&[][..], |group| &group.streams);
    let with_audio = |bps: &dyn Fn(&Stream) -> u64| {
        bps(variant) + audio_streams.iter().copied().map(bps).max().unwrap_or(0)
    };
    let peak = with_audio(&|stream| peak_bps(&stream.pieces, target_s));
    let mean = with_audio(&|stream| mean_bps(&stream.pieces));

    let mut codecs = variant.codec.name.clone();
    let mut groups = String::new();
    if let Some(group) = audio {
        codecs += &format!(",{}", group.streams[0].codec.name);
        groups += &format!(",AUDIO=\"{}\"", group.id);
    }
    if !presentation.subtitles.is_empty() {
        groups += &format!(",SUBTITLES=\"{SUBTITLE_GROUP}\"");
    }
    let choice =
        if audience == Audience::All { attributes_to_choose_by(variant) } else { String::new() };

    format!(
        "#EXT-X-STREAM-INF:BANDWIDTH={peak},AVERAGE-BANDWIDTH={mean},CODECS=\"{codecs}\"\
         {}{choice}{groups}\n{}/index.m3u8\n",
        picture_attributes(&variant.track),
        variant.path(),
    )
}

/// Players ignore attributes that they do not know, and the page avoids waiting by those with `X-`.
fn attributes_to_choose_by(variant: &Stream) -> String {
    let mut text = String::new();
    if variant.track.kind == TrackKind::Video && video_range(&variant.track).is_none() {
        text += ",VIDEO-RANGE=SDR";
    }
    if let Some(Unfinished { speed_percent, made_until_us }) = variant.unfinished {
        text += &format!(",X-MADE-UNTIL={}", made_until_us / 1_000_000);
        text.extend(speed_percent.map(|percent| format!(",X-SPEED-PERCENT={percent}")));
    }
    text
}

/// The `EXT-X-MEDIA` line of a track.
fn media_line(
    presentation: &Presentation,
    kind: &str,
    group: &str,
    track: &Track,
    label: &str,
    is_default: bool,
) -> String {
    let yes_or_no = |is_set| if is_set { "YES" } else { "NO" };
    let default = yes_or_no(is_default);
    let autoselect = yes_or_no(is_default || !track.has_flag(TrackFlag::Commentary));

    let mut attributes = String::new();
    if track.channels > 0 {
        attributes += &format!(",CHANNELS=\"{}\"", track.channels);
    }
    for flag in &track.details.flags {
        attributes += match (flag, track.kind) {
            (TrackFlag::Forced, TrackKind::Subtitle) => ",FORCED=YES",
            (TrackFlag::HearingImpaired, TrackKind::Subtitle) => FOR_HARD_OF_HEARING,
            (TrackFlag::AudioDescription, TrackKind::Audio) => DESCRIBES_VIDEO,
            _ => "",
        };
    }

    format!(
        "#EXT-X-MEDIA:TYPE={kind},GROUP-ID=\"{group}\",NAME=\"{label}\",LANGUAGE=\"{}\",\
         DEFAULT={default},AUTOSELECT={autoselect}{attributes},URI=\"{}/index.m3u8\"\n",
        language_of(track),
        presentation.path_of(track),
    )
}

/// `None` for the standard range. Dolby Vision 5 has the range of PQ, without saying so in its colours.
fn video_range(track: &Track) -> Option<Hdr> {
    track.picture().hdr.or(dolby_vision_5_level(&track.init).map(|_| Hdr::Pq))
}

fn picture_attributes(track: &Track) -> String {
    let picture = track.picture();
    let fps = track.fps_milli;

    let mut text = String::new();
    if picture.width > 0 {
        text += &format!(",RESOLUTION={}x{}", picture.width, picture.height);
    }
    if fps > 0 {
        text += &format!(",FRAME-RATE={}.{:03}", fps / 1_000, fps % 1_000);
    }
    if let Some(hdr) = video_range(track) {
        text += &format!(",VIDEO-RANGE={}", hdr.as_str());
    }
    text
}

/// A track's `index.m3u8`, which lists the pieces of `stream`. Without a stream it lists those of
/// subtitles, which are the same for all subtitle tracks.
#[must_use]
pub fn media_playlist(presentation: &Presentation, stream: Option<&Stream>) -> String {
    let mut text = format!(
        "{HEAD}#EXT-X-TARGETDURATION:{}\n#EXT-X-PLAYLIST-TYPE:VOD\n",
        presentation.target_duration_s()
    );
    let entry = |no: u64, us: u64, ending| {
        format!("#EXTINF:{}.{:06},\n{no}.{ending}\n", us / 1_000_000, us % 1_000_000)
    };

    if let Some(stream) = stream {
        if stream.is_independent {
            text += INDEPENDENT;
        }
        text += "#EXT-X-MAP:URI=\"init.mp4\"\n";
        for (no, piece) in (0..).zip(&stream.pieces) {
            text += &entry(no, piece.duration_us, "m4s");
        }
    } else {
        let end_us = presentation.duration_us();
        let step_us = webvtt::PIECE_US;
        for no in 0..end_us.div_ceil(step_us) {
            text += &entry(no, step_us.min(end_us - no * step_us), "vtt");
        }
    }
    text + "#EXT-X-ENDLIST\n"
}
