//! HLS playlists (RFC 8216). Their URLs are relative. The only text from a file is in the labels
//! of tracks, which fit into a quoted string.

use std::collections::BTreeSet;

use vs_core::{
    manifest::{Track, TrackKind},
    media::{
        captions::is_captions,
        choice::is_only_on_request,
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
/// The page takes each audio track from the group of its own codec, and skips those with this.
const STAND_IN: &str = ",X-STAND-IN=YES";
const FOR_HARD_OF_HEARING: &str = ",CHARACTERISTICS=\"\
    public.accessibility.transcribes-spoken-dialog,public.accessibility.describes-music-and-sound\"";
const DESCRIBES_VIDEO: &str = ",CHARACTERISTICS=\"public.accessibility.describes-video\"";

/// The audio tracks of one codec. A player that cannot decode it leaves out the variants of this
/// group, and plays the others.
struct AudioGroup<'a> {
    id: String,
    codec: &'a str,
    members: Vec<Member<'a>>,
}

#[derive(Clone, Copy)]
struct Member<'a> {
    stream: &'a Stream,
    label: &'a str,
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
    playlist_of(presentation, audience, &variants, &audio)
}

/// `small.m3u8`: like `all.m3u8`, for a presentation whose only video tracks are renditions.
#[must_use]
pub fn renditions_playlist(presentation: &Presentation) -> String {
    let audio = presentation.audio(Audience::All);
    playlist_of(presentation, Audience::All, &presentation.video_renditions(), &audio)
}

/// A master playlist with only these streams, for a player that leaves the choice to the server.
#[must_use]
pub fn chosen_playlist(
    presentation: &Presentation,
    video: &[&Stream],
    audio: Option<&Stream>,
) -> String {
    match video {
        [] => playlist_of(presentation, Audience::Source, audio.as_slice(), &[]),
        _ => playlist_of(presentation, Audience::Source, video, audio.as_slice()),
    }
}

fn playlist_of(
    presentation: &Presentation,
    audience: Audience,
    variants: &[&Stream],
    audio: &[&Stream],
) -> String {
    let mut text = HEAD.to_owned();
    if variants.iter().all(|stream| stream.is_independent) {
        text += INDEPENDENT;
    }

    let audio_labels = presentation.audio_labels(audio);
    let members = audio.iter().zip(&audio_labels).map(|(stream, label)| Member { stream, label });
    let groups = audio_groups(&Vec::from_iter(members), audience);
    for group in &groups {
        for (at, Member { stream, label }) in group.members.iter().enumerate() {
            let line = media_line(presentation, "AUDIO", &group.id, &stream.track, label, at == 0);
            let mark = if stream.codec.name == group.codec { "" } else { STAND_IN };
            text.extend([&line, mark, "\n"]);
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
        text += "\n";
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
///
/// A device stays in one group, so among all tracks each group needs every language (RFC 8216,
/// 4.3.4.1.1). AAC, which every device decodes, stands in for one that the group's codec lacks.
fn audio_groups<'a>(all: &[Member<'a>], audience: Audience) -> Vec<AudioGroup<'a>> {
    let mut groups: Vec<AudioGroup<'_>> = Vec::new();
    for codec in all.iter().map(|member| member.stream.codec.name.as_str()) {
        if groups.iter().any(|group| group.codec == codec) {
            continue;
        }

        let member_for = |same_track: &[Member<'a>]| {
            let own = same_track.iter().find(|member| member.stream.codec.name == codec);
            let aac = same_track.iter().find(|member| member.stream.track.codec == "aac");
            if audience == Audience::All { own.or(aac).copied() } else { own.copied() }
        };
        let members = all.chunk_by(|a, b| a.label == b.label).filter_map(member_for).collect();
        let id = if groups.is_empty() { "audio".to_owned() } else { format!("audio-{codec}") };
        groups.push(AudioGroup { id, codec, members });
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
    let members = audio.map_or(&[][..], |group| &group.members);
    let with_audio = |bps: &dyn Fn(&Stream) -> u64| {
        bps(variant) + members.iter().map(|member| bps(member.stream)).max().unwrap_or(0)
    };
    let peak = with_audio(&|stream| peak_bps(&stream.pieces, target_s));
    let mean = with_audio(&|stream| mean_bps(&stream.pieces));

    let mut codecs = variant.codec.name.clone();
    let mut groups = String::new();
    if let Some(group) = audio {
        let names = members.iter().map(|member| member.stream.codec.name.as_str());
        let of_stand_ins: BTreeSet<_> = names.filter(|name| *name != group.codec).collect();
        codecs.extend([group.codec].into_iter().chain(of_stand_ins).flat_map(|name| [",", name]));
        groups += &format!(",AUDIO=\"{}\"", group.id);
    }
    if !presentation.subtitles.is_empty() {
        groups += &format!(",SUBTITLES=\"{SUBTITLE_GROUP}\"");
    }
    // Otherwise players would offer the captions a second time, from the pictures.
    if presentation.subtitles.iter().any(is_captions) {
        groups += ",CLOSED-CAPTIONS=NONE";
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

/// The `EXT-X-MEDIA` line of a track, without its line break.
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
    let autoselect = yes_or_no(is_default || !is_only_on_request(track));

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
         DEFAULT={default},AUTOSELECT={autoselect}{attributes},URI=\"{}/index.m3u8\"",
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
