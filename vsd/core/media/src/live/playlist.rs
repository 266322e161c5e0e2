//! The playlists of low-latency HLS (draft-pantos-hls-rfc8216bis), and the names of their files.

use std::fmt;

use vs_core::id::Ballot;

use super::{
    packager::LivePart,
    sequencer::{PART_US_MAX, SEGMENT_US_MIN},
    tracks::empty_tracks,
    window::{LiveSegment, Place, Window},
};
use crate::packaging::codec::Codec;

const HEAD: &str = "#EXTM3U\n#EXT-X-VERSION:9\n";
/// The least target durations for a keyframe every 2 s, and for the 250 frames that encoders leave by
/// default. A change of scene makes some segments longer than the interval, and some shorter.
const TARGET_S_MIN: u64 = 4;
const TARGET_S_MIN_FOR_RARE_KEYFRAMES: u64 = 12;
/// The standard allows to skip only what is this many target durations old.
const SKIP_TARGETS: u64 = 6;
/// A segment that ended longer ago than this is listed without its parts.
const PARTS_LISTED_US: u64 = 4_000_000;
/// The length of a lost segment that this gateway has never seen.
const UNKNOWN_GAP_US: u64 = 100_000;
const BANDWIDTH_SEGMENTS: usize = 10;

/// A file beside a media playlist.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LiveFile {
    Playlist,
    Init(Ballot),
    Segment(u64),
    Part(Place),
}

impl LiveFile {
    pub fn parse(name: &str) -> Option<Self> {
        let (stem, ending) = name.split_once('.')?;
        Some(match (stem.split_once('-'), ending) {
            (None, "m3u8") if stem == "index" => Self::Playlist,
            (Some(("init", ballot)), "mp4") => Self::Init(Ballot(ballot.parse().ok()?)),
            (None, "m4s") => Self::Segment(stem.parse().ok()?),
            (Some((sequence, part)), "m4s") => {
                Self::Part(Place { sequence: sequence.parse().ok()?, part: part.parse().ok()? })
            }
            _ => return None,
        })
    }
}

impl fmt::Display for LiveFile {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Playlist => to.write_str("index.m3u8"),
            Self::Init(ballot) => write!(to, "init-{}.mp4", ballot.0),
            Self::Segment(sequence) => write!(to, "{sequence}.m4s"),
            Self::Part(Place { sequence, part }) => write!(to, "{sequence}-{part}.m4s"),
        }
    }
}

/// The playlist that describes the stream and leads to `media_url`. `None` before the first take.
pub fn multivariant(window: &Window, media_url: &str) -> Option<String> {
    let format = &window.takes.last_key_value()?.1.format;
    let codecs =
        Vec::from_iter(empty_tracks(format).iter().filter_map(Codec::of).map(|codec| codec.name));

    let newest =
        window.segments.values().rev().filter(|it| it.is_complete).take(BANDWIDTH_SEGMENTS);
    let peak_bps = newest
        .map(|segment| segment.bytes() * 8_000_000 / segment.duration_us().max(1_000_000))
        .max()?;

    Some(format!(
        "{HEAD}#EXT-X-INDEPENDENT-SEGMENTS\n\
         #EXT-X-STREAM-INF:BANDWIDTH={peak_bps},CODECS=\"{}\",RESOLUTION={}x{}\n{media_url}\n",
        codecs.join(","),
        format.video.width,
        format.video.height,
    ))
}

/// The forms that a media playlist has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlaylistForm {
    /// With parts, for low latency.
    Whole,
    /// A delta update: the low-latency playlist without the older segments, which the player already has.
    Delta,
    /// Ordinary HLS. Apple's player ends at a part that is too long or too short, which a publisher
    /// makes whenever it drops frames.
    WithoutParts,
}

#[derive(Debug)]
pub struct MediaPlaylist<'a> {
    pub window: &'a Window,
    pub form: PlaylistForm,
    /// Writes a wall time as RFC 3339.
    pub date: fn(u64) -> String,
}

impl fmt::Display for MediaPlaylist<'_> {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        let window = self.window;
        let Some((&first, oldest)) = window.segments.first_key_value() else {
            return to.write_str(HEAD);
        };
        let target_s = target_duration_s(window);

        self.write_head(to, target_s)?;
        writeln!(to, "#EXT-X-MEDIA-SEQUENCE:{first}")?;
        if window.has_recording {
            writeln!(to, "#EXT-X-PLAYLIST-TYPE:EVENT")?;
        } else {
            writeln!(to, "#EXT-X-DISCONTINUITY-SEQUENCE:{}", oldest.ballot.0)?;
        }

        let last_skipped = self.last_skipped(target_s);
        let first_listed = last_skipped.map_or(first, |(sequence, _)| sequence + 1);
        if first_listed > first {
            writeln!(to, "#EXT-X-SKIP:SKIPPED-SEGMENTS={}", first_listed - first)?;
        }
        self.write_segments(to, first_listed, last_skipped.map(|(_, segment)| segment.ballot))?;

        if window.has_ended {
            return writeln!(to, "#EXT-X-ENDLIST");
        }
        if !self.has_parts() {
            return Ok(());
        }
        let next = LiveFile::Part(window.next_place());
        writeln!(to, "#EXT-X-PRELOAD-HINT:TYPE=PART,URI=\"{next}\"")
    }
}

/// Returns the playlist's target duration. HLS forbids changing it, so the first segment sets it,
/// with headroom for longer ones. It rises only if a segment exceeds that.
fn target_duration_s(window: &Window) -> u64 {
    let rounded_s = |us: u64| (us + 500_000) / 1_000_000;
    let mut durations_us = window.segments.values().map(LiveSegment::duration_us);

    let first_us = durations_us.next().unwrap_or(0);
    let needed_s = rounded_s(first_us + SEGMENT_US_MIN);
    let planned_s = if needed_s <= TARGET_S_MIN {
        TARGET_S_MIN
    } else {
        needed_s.max(TARGET_S_MIN_FOR_RARE_KEYFRAMES)
    };
    durations_us.map(rounded_s).fold(planned_s, u64::max)
}

impl MediaPlaylist<'_> {
    fn has_parts(&self) -> bool {
        self.form != PlaylistForm::WithoutParts && !self.window.has_ended
    }

    /// The newest segment that a delta leaves out, with its number.
    fn last_skipped(&self, target_s: u64) -> Option<(&u64, &LiveSegment)> {
        if self.form != PlaylistForm::Delta || self.window.has_ended {
            return None;
        }

        let kept_us = SKIP_TARGETS * target_s * 1_000_000;
        let kept_from_us = self.window.end_us().saturating_sub(kept_us);
        self.window.segments.iter().rfind(|(_, segment)| segment.time_us.end < kept_from_us)
    }

    /// `take_before` is the take of the last segment that was skipped.
    fn write_segments(
        &self,
        to: &mut fmt::Formatter<'_>,
        first_listed: u64,
        mut take_before: Option<Ballot>,
    ) -> fmt::Result {
        let mut next_sequence = first_listed;

        let lists_last = self.has_parts() || self.window.has_ended;
        let segments = self.window.segments.range(first_listed..);
        for (&sequence, segment) in segments.filter(|(_, it)| it.is_complete || lists_last) {
            // Players count the segments, so a number that was left out needs its lines too.
            for lost in (next_sequence..sequence).map(LiveFile::Segment) {
                writeln!(to, "#EXT-X-GAP\n#EXTINF:{},\n{lost}", Seconds(UNKNOWN_GAP_US))?;
            }

            let begins_take = take_before != Some(segment.ballot);
            if begins_take && take_before.is_some() {
                writeln!(to, "#EXT-X-DISCONTINUITY")?;
            }
            if begins_take {
                writeln!(to, "#EXT-X-MAP:URI=\"{}\"", LiveFile::Init(segment.ballot))?;
            }
            if begins_take || sequence == first_listed {
                self.write_date(to, segment)?;
            }

            self.write_segment(to, sequence, segment)?;
            take_before = Some(segment.ballot);
            next_sequence = sequence + 1;
        }
        Ok(())
    }

    fn write_date(&self, to: &mut fmt::Formatter<'_>, segment: &LiveSegment) -> fmt::Result {
        let Some(take) = self.window.takes.get(&segment.ballot) else { return Ok(()) };
        let wall_ms = take.origin_ms + segment.time_us.start / 1_000;
        writeln!(to, "#EXT-X-PROGRAM-DATE-TIME:{}", (self.date)(wall_ms))
    }

    fn write_head(&self, to: &mut fmt::Formatter<'_>, target_s: u64) -> fmt::Result {
        writeln!(to, "{HEAD}#EXT-X-TARGETDURATION:{target_s}")?;
        if !self.has_parts() {
            return Ok(());
        }

        // A part is longer than it should be only if its frames come unevenly.
        let in_memory =
            self.window.segments.range(self.window.memory_from..).flat_map(|(_, it)| &it.parts);
        let part_us = in_memory.map(LivePart::duration_us).fold(PART_US_MAX, u64::max);
        let hold_back = Seconds(part_us * 5 / 2);
        let skip_s = SKIP_TARGETS * target_s;
        writeln!(
            to,
            "#EXT-X-SERVER-CONTROL:CAN-BLOCK-RELOAD=YES,PART-HOLD-BACK={hold_back},CAN-SKIP-UNTIL={skip_s}"
        )?;
        writeln!(to, "#EXT-X-PART-INF:PART-TARGET={}", Seconds(part_us))
    }

    fn write_segment(
        &self,
        to: &mut fmt::Formatter<'_>,
        sequence: u64,
        segment: &LiveSegment,
    ) -> fmt::Result {
        let has_ended = self.window.has_ended;
        let is_recent =
            self.has_parts() && segment.time_us.end + PARTS_LISTED_US > self.window.end_us();
        let listed_parts = if is_recent { &segment.parts[..] } else { &[] };
        for (part, content) in listed_parts.iter().enumerate() {
            let duration = Seconds(content.duration_us());
            let name = LiveFile::Part(Place { sequence, part });
            let independent = if content.starts_with_key { ",INDEPENDENT=YES" } else { "" };
            writeln!(to, "#EXT-X-PART:DURATION={duration},URI=\"{name}\"{independent}")?;
        }

        if segment.is_lost() {
            writeln!(to, "#EXT-X-GAP")?;
        }
        if segment.is_complete || has_ended {
            writeln!(
                to,
                "#EXTINF:{},\n{}",
                Seconds(segment.duration_us()),
                LiveFile::Segment(sequence)
            )?;
        }
        Ok(())
    }
}

/// Microseconds, written as seconds.
struct Seconds(u64);

impl fmt::Display for Seconds {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{}.{:06}", self.0 / 1_000_000, self.0 % 1_000_000)
    }
}
