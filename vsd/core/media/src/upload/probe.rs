//! What ffprobe says of a file, as JSON. Every value in it comes from the file and is not trusted.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use vs_core::{
    limit::CHAPTERS_MAX,
    media::details::{Chapter, TrackDetails, TrackFlag, caption},
};
use vsd_core_state::meta::table::SourceStream;

use crate::codec::{
    camera::{Camera, DATE_TAG, MAKE_TAG, MODEL_TAG, PLACE_TAG},
    dated_frames::DatedFrames,
};

/// The arguments that make ffprobe print a [`Probe`].
pub const PROBE_ARGS: [&str; 5] =
    ["-print_format", "json", "-show_format", "-show_streams", "-show_chapters"];

/// A week. Longer durations in a header are ignored.
const DURATION_S_MAX: f64 = 7.0 * 86_400.0;
/// The codecs of still pictures.
pub(super) const IMAGE_CODECS: &[&str] = &["mjpeg", "png"];
/// Tags with the time of the recording. Apple's is first, because it outlasts editing and export.
/// The last two are those of MXF and AVI.
const DATE_TAGS: [&str; 4] = [DATE_TAG, "creation_time", "modification_date", "date"];
const MAKE_TAGS: [&str; 3] = [MAKE_TAG, "com.android.manufacturer", "make"];
const MODEL_TAGS: [&str; 3] = [MODEL_TAG, "com.android.model", "model"];
const PLACE_TAGS: [&str; 2] = [PLACE_TAG, "location"];
const UTC_OFFSET_TAG: &str = "com.samsung.android.utc_offset";
const TIMECODE_TAG: &str = "timecode";

/// The tags that people write about a file.
const NOTE_TAGS: [&str; 6] = [
    "comment",
    "description",
    "copyright",
    "com.apple.quicktime.comment",
    "com.apple.quicktime.description",
    "com.apple.quicktime.copyright",
];

/// Returns the comment, description and copyright in a report of ffprobe, each with the name of its tag.
///
/// # Errors
/// When the report is not the JSON that ffprobe prints.
pub fn notes_in(report: &[u8]) -> Result<Vec<(String, String)>, serde_json::Error> {
    let tags = serde_json::from_slice::<Probe>(report)?.format.tags;
    let note = |name: &&str| Some(((*name).to_owned(), tags.get(name)?.to_owned()));
    Ok(NOTE_TAGS.iter().filter_map(note).collect())
}

/// Whether a plan depends on the tag of a file with this name.
pub(super) fn is_used_tag(name: &str) -> bool {
    let used =
        [&DATE_TAGS[..], &MAKE_TAGS, &MODEL_TAGS, &PLACE_TAGS, &[UTC_OFFSET_TAG, TIMECODE_TAG]];
    used.into_iter().flatten().any(|used| used.eq_ignore_ascii_case(name))
}

#[derive(Debug, Deserialize)]
pub(super) struct Probe {
    #[serde(default)]
    pub(super) format: Format,
    #[serde(default)]
    pub(super) streams: Vec<Stream>,
    #[serde(default)]
    chapters: Vec<ProbedChapter>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Format {
    pub(super) format_name: String,
    start_time: Option<String>,
    pub(super) duration: Option<String>,
    tags: Tags,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Stream {
    pub(super) index: usize,
    pub(super) codec_type: String,
    pub(super) codec_name: String,
    pub(super) profile: String,
    codec_tag_string: String,
    pub(super) width: u32,
    pub(super) height: u32,
    pub(super) pix_fmt: Option<String>,
    pub(super) avg_frame_rate: String,
    pub(super) color_primaries: String,
    pub(super) color_transfer: String,
    pub(super) color_space: String,
    pub(super) color_range: String,
    pub(super) field_order: String,
    pub(super) sample_aspect_ratio: String,
    start_time: Option<String>,
    duration: Option<String>,
    nb_frames: String,
    pub(super) has_b_frames: u32,
    time_base: String,
    side_data_list: Vec<SideData>,
    sample_rate: Option<String>,
    pub(super) channels: u32,
    pub(super) channel_layout: String,
    tags: Tags,
    disposition: BTreeMap<String, u8>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct ProbedChapter {
    start_time: Option<String>,
    tags: Tags,
}

#[derive(Debug, Default, Deserialize)]
struct Tags(BTreeMap<String, String>);

impl Tags {
    /// Containers differ in the letter case of their keys.
    fn get(&self, key: &str) -> Option<&str> {
        self.0
            .iter()
            .find(|(own, _)| own.eq_ignore_ascii_case(key))
            .map(|(_, value)| value.as_str())
    }
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct SideData {
    /// In degrees.
    rotation: f64,
}

impl Probe {
    /// The duration by the header, or 0 if the container has no reliable one.
    pub(super) fn announced_us(&self) -> u64 {
        let start_us = duration_us(self.format.start_time.as_deref());
        let end_us = duration_us(self.format.duration.as_deref());
        match self.format.format_name.split(',').next() {
            Some("mov" | "matroska" | "mxf" | "flac") => end_us.saturating_sub(start_us),
            // Some writers give the file's length as its duration, others its end.
            Some("flv") => end_us.checked_sub(start_us).unwrap_or(end_us),
            // ffprobe shortens the duration to the length of the file, but not the number of
            // frames.
            Some("avi") => self
                .streams
                .iter()
                .find(|stream| stream.codec_type == "video")
                .and_then(Stream::frames_us)
                .unwrap_or(0),
            _ => 0,
        }
    }

    /// The chapters on the clock of the tracks, which begins where the file does.
    pub(super) fn chapters(&self) -> Vec<Chapter> {
        let file_start_us = duration_us(self.format.start_time.as_deref());
        let file_us = duration_us(self.format.duration.as_deref());
        let read = |chapter: &ProbedChapter| Chapter {
            title: caption(chapter.tags.get("title").unwrap_or_default()),
            start_us: duration_us(chapter.start_time.as_deref()).saturating_sub(file_start_us),
        };

        let mut chapters: Vec<_> = self.chapters.iter().map(read).collect();
        chapters.retain(|chapter| file_us == 0 || chapter.start_us < file_us);
        chapters.sort_by_key(|chapter| chapter.start_us);
        chapters.dedup_by_key(|chapter| chapter.start_us);
        chapters.truncate(CHAPTERS_MAX);

        for (number, chapter) in (1..).zip(&mut chapters) {
            if chapter.title.is_empty() {
                chapter.title = format!("Chapter {number}");
            }
        }
        chapters
    }

    /// What may be the time of the recording, the best first.
    pub(super) fn date_tags(&self) -> Vec<String> {
        DATE_TAGS.iter().filter_map(|key| self.format.tags.get(key)).map(str::to_owned).collect()
    }

    pub(super) fn camera(&self) -> Camera {
        let tag =
            |keys: &[&str]| keys.iter().find_map(|key| self.format.tags.get(key)).map(caption);
        let video = self.streams.iter().find(|stream| stream.codec_type == "video");
        let handler = video.and_then(|stream| stream.tags.get("handler_name")).unwrap_or_default();
        let mut all_tags =
            self.streams.iter().map(|stream| &stream.tags).chain([&self.format.tags]);

        Camera {
            make: tag(&MAKE_TAGS),
            model: tag(&MODEL_TAGS),
            place: tag(&PLACE_TAGS),
            utc_offset: tag(&[UTC_OFFSET_TAG]),
            writes_local_time: ["GoPro", "Ambarella"].iter().any(|maker| handler.contains(maker)),
            timecode: all_tags.find_map(|tags| tags.get(TIMECODE_TAG)).map(caption),
            implied_make: if self.format.tags.get("major_brand") == Some("XAVC") {
                Some("Sony")
            } else {
                ["GoPro", "DJI"].into_iter().find(|maker| handler.contains(maker))
            },
            dated_frames: video
                .and_then(|stream| DatedFrames::of(&stream.codec_name, &stream.codec_tag_string)),
        }
    }
}

impl Stream {
    pub(super) fn sample_rate(&self) -> u32 {
        self.sample_rate.as_deref().and_then(|rate| rate.parse().ok()).unwrap_or(0)
    }

    /// The duration of an AVI stream, which has a frame for each tick.
    fn frames_us(&self) -> Option<u64> {
        let (seconds, ticks) = fraction(&self.time_base)?;
        let frames: u64 = self.nb_frames.parse().ok()?;
        let us = frames.checked_mul(seconds)?.checked_mul(1_000_000)?.checked_div(ticks)?;
        // A file that was written to a pipe has a placeholder for the number of frames.
        (us as f64 <= DURATION_S_MAX * 1e6).then_some(us)
    }

    /// How long the header says that the stream is, or 0.
    pub(super) fn length_us(&self) -> u64 {
        // Matroska has only a tag, such as `01:30:00.040000000`.
        let clock = self.duration.as_deref().or(self.tags.get("DURATION")).unwrap_or_default();
        clock.splitn(3, ':').fold(0, |sum, part| sum * 60 + duration_us(Some(part)))
    }

    /// Whether a video stream of MP4 has more frames than fit into the time that it is shown for.
    pub(super) fn may_hide_frames(&self) -> bool {
        let (Ok(frames), Some((rate_frames, rate_seconds))) =
            (self.nb_frames.parse::<u32>(), fraction(&self.avg_frame_rate))
        else {
            return false;
        };
        let shown_frames = self.length_us() as f64 / 1e6 * rate_frames as f64 / rate_seconds as f64;
        shown_frames > 0.0 && f64::from(frames) > shown_frames + 0.5
    }

    /// Whether a video stream is a single picture, such as cover art.
    pub(super) fn is_one_picture(&self) -> bool {
        let is_short = |end_s| {
            let length_us =
                duration_us(Some(end_s)).saturating_sub(duration_us(self.start_time.as_deref()));
            // It lasts less than one and a half frames.
            length_us * u64::from(fps_milli(&self.avg_frame_rate).max(1_000)) < 1_500_000_000
        };
        // Matroska says when a stream ends, as `01:30:00.040000000`.
        let end = self.tags.get("DURATION").unwrap_or_default();
        let has_length = !self.nb_frames.is_empty() || !end.is_empty();
        self.is_cover_art()
            || self.nb_frames == "1"
            || end.strip_prefix("00:00:").is_some_and(is_short)
            || (!has_length && IMAGE_CODECS.contains(&self.codec_name.as_str()))
    }

    /// Width and height after its rotation.
    pub(super) fn size(&self) -> (u32, u32) {
        let is_turned = self
            .side_data_list
            .iter()
            .any(|data| (data.rotation.rem_euclid(180.0) - 90.0).abs() < 1.0);
        if is_turned { (self.height, self.width) } else { (self.width, self.height) }
    }

    pub(super) fn language(&self) -> Option<String> {
        language_code(self.tags.get("language")?)
    }

    pub(super) fn describe(&self) -> SourceStream {
        let (width, height) = self.size();
        SourceStream {
            kind: self.codec_type.chars().take(20).collect(),
            codec: self.codec_name.chars().take(40).collect(),
            language: self.language(),
            width,
            height,
            fps_milli: fps_milli(&self.avg_frame_rate),
            channels: self.channels,
            sample_rate: self.sample_rate(),
            note: None,
            corrected: None,
        }
    }

    pub(super) fn is_cover_art(&self) -> bool {
        self.has_disposition("attached_pic")
    }

    pub(super) fn is_default(&self) -> bool {
        self.has_disposition("default")
    }

    fn has_disposition(&self, name: &str) -> bool {
        self.disposition.get(name).is_some_and(|value| *value != 0)
    }

    /// The title and the flags of an audio or subtitle stream.
    pub(super) fn details(&self) -> TrackDetails {
        let title = self.tags.get("title").unwrap_or_default();
        let dispositions = [
            ("default", TrackFlag::Default),
            ("forced", TrackFlag::Forced),
            ("hearing_impaired", TrackFlag::HearingImpaired),
            ("comment", TrackFlag::Commentary),
            ("visual_impaired", TrackFlag::AudioDescription),
            ("descriptions", TrackFlag::AudioDescription),
        ];

        let mut flags = flags_in_title(title);
        for (name, flag) in dispositions {
            if self.has_disposition(name) {
                flags.insert(flag);
            }
        }
        if self.codec_name == "mov_text" {
            // MP4 says only whether a track is enabled, and muxers enable the first one unasked.
            flags.remove(&TrackFlag::Default);
        }
        TrackDetails::new(title, None, flags)
    }
}

/// Many files say only in the title of a track what it is for.
fn flags_in_title(title: &str) -> BTreeSet<TrackFlag> {
    let title = title.to_lowercase();
    let words: Vec<_> = title.split(|c: char| !c.is_alphanumeric()).collect();

    // "Non-forced" and "full and forced" are not forced.
    if words.iter().any(|word| ["no", "non", "not", "without", "full"].contains(word)) {
        return BTreeSet::new();
    }
    let flag_of = |word: &str| match word {
        "forced" => Some(TrackFlag::Forced),
        "sdh" => Some(TrackFlag::HearingImpaired),
        "commentary" => Some(TrackFlag::Commentary),
        _ => None,
    };
    words.into_iter().filter_map(flag_of).collect()
}

/// A language code in lower case, if the text can be one.
pub(crate) fn language_code(text: &str) -> Option<String> {
    let is_code = (2..=16).contains(&text.len())
        && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
    (is_code && text != "und").then(|| text.to_ascii_lowercase())
}

/// Seconds as ffprobe prints them, in microseconds; 0 if they are absent or out of range.
#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "bounded just before")]
pub(super) fn duration_us(seconds: Option<&str>) -> u64 {
    let seconds = seconds
        .and_then(|text| text.parse::<f64>().ok())
        .filter(|s| (0.0..=DURATION_S_MAX).contains(s));
    (seconds.unwrap_or(0.0) * 1e6) as u64
}

fn fraction(text: &str) -> Option<(u64, u64)> {
    let (numerator, denominator) = text.split_once('/')?;
    Some((numerator.parse().ok()?, denominator.parse().ok()?))
}

/// `30000/1001` as thousandths of a frame per second.
pub(super) fn fps_milli(rate: &str) -> u32 {
    let milli = fraction(rate).and_then(|(n, d)| n.checked_mul(1000)?.checked_div(d)).unwrap_or(0);
    u32::try_from(milli).ok().filter(|milli| *milli <= 1_000_000).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn absurd_durations_and_rates_are_ignored() {
        assert_eq!(duration_us(Some("4294967.29")), 0);
        assert_eq!(duration_us(Some("NaN")), 0);
        assert_eq!(fps_milli("1/0"), 0);
    }
}
