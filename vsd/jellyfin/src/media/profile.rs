//! The profile in which an app says what its device plays. All its values have become strings, and
//! its keys are in lower case (`protocol/params.rs`).

use serde::Deserialize;

use super::format::Format;
use crate::protocol::params::Params;

/// The names for our HLS in the conditions of a profile.
const HLS_CONTAINER: &[&str] = &["hls", "mp4"];

/// The default is that of an app which has sent none.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct DeviceProfile {
    #[serde(rename = "maxstreamingbitrate")]
    bps_max: String,
    #[serde(rename = "directplayprofiles")]
    files: Vec<Playable>,
    #[serde(rename = "transcodingprofiles")]
    conversions: Vec<Playable>,
    #[serde(rename = "codecprofiles")]
    limits: Vec<CodecLimits>,
    #[serde(rename = "subtitleprofiles")]
    subtitles: Vec<SubtitleFormat>,
}

/// Containers and codecs that play together.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Playable {
    r#type: String,
    container: Names,
    #[serde(rename = "videocodec")]
    video: Names,
    #[serde(rename = "audiocodec")]
    audio: Names,
    #[serde(rename = "maxaudiochannels")]
    channels_max: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct CodecLimits {
    /// `Video`, or `VideoAudio` for the audio of a video.
    r#type: String,
    codec: Names,
    container: Names,
    /// The limits count only for a stream that meets all of these.
    #[serde(rename = "applyconditions")]
    preconditions: Vec<Condition>,
    conditions: Vec<Condition>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Condition {
    property: String,
    #[serde(rename = "condition")]
    comparison: String,
    value: String,
    /// Whether a stream fails it if the property is not known.
    #[serde(rename = "isrequired")]
    is_required: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct SubtitleFormat {
    format: String,
    method: String,
}

/// Names with commas between them. None stands for all, and a leading `-` for all others.
#[derive(Debug, Default, Deserialize)]
struct Names(String);

impl Names {
    fn has_any(&self, wanted: &[&str]) -> bool {
        let is_listed = |list: &str| list.split(',').any(|name| is_among(name.trim(), wanted));
        match self.0.strip_prefix('-') {
            Some(excluded) => !is_listed(excluded),
            None => self.0.is_empty() || is_listed(&self.0),
        }
    }

    fn has_codec_of(&self, format: &Format) -> bool {
        self.has_any(&codec_names(&format.codec))
    }
}

impl DeviceProfile {
    /// Reads the codecs and the limits in the URL of a playlist that an app has built itself.
    pub(crate) fn of_query(params: &Params) -> Self {
        let Some(video) = params.text("VideoCodec") else { return Self::default() };
        let conversion = Playable {
            r#type: "Video".to_owned(),
            container: Names::default(),
            video: Names(video.to_owned()),
            audio: Names(params.text("AudioCodec").unwrap_or_default().to_owned()),
            channels_max: params.text("TranscodingMaxAudioChannels").unwrap_or_default().to_owned(),
        };

        let mut limits = CodecLimits { r#type: "Video".to_owned(), ..CodecLimits::default() };
        for (name, property) in [
            ("VideoBitrate", "VideoBitrate"),
            ("MaxWidth", "Width"),
            ("MaxHeight", "Height"),
            ("MaxVideoBitDepth", "VideoBitDepth"),
        ] {
            limits.conditions.extend(params.text(name).map(|value| Condition {
                property: property.to_owned(),
                comparison: "LessThanEqual".to_owned(),
                value: value.to_owned(),
                is_required: String::new(),
            }));
        }

        // Such an app has no key with which it could fetch subtitles as files.
        let subtitles = vec![SubtitleFormat { format: "vtt".to_owned(), method: "Hls".to_owned() }];
        Self { conversions: vec![conversion], limits: vec![limits], subtitles, ..Self::default() }
    }

    pub(crate) fn embeds_subtitles(&self) -> bool {
        self.subtitles.iter().any(|format| format.method.eq_ignore_ascii_case("Embed"))
    }

    pub(crate) fn bps_max(&self) -> Option<u64> {
        self.bps_max.parse().ok()
    }

    /// A profile that lists nothing is Findroid's way to say that it plays everything.
    pub(crate) fn plays_everything(&self) -> bool {
        self.files.is_empty() && self.conversions.is_empty()
    }

    pub(crate) fn plays_file(
        &self,
        container: &[&str],
        video: Option<&Format>,
        audio: Option<&Format>,
    ) -> bool {
        let is_listed = for_videos(&self.files).any(|playable| {
            playable.container.has_any(container)
                && video.is_none_or(|video| playable.video.has_codec_of(video))
                && audio.is_none_or(|audio| playable.audio.has_codec_of(audio))
        });
        (is_listed || self.plays_everything())
            && video.is_none_or(|video| self.is_within_limits("Video", container, video))
            && audio.is_none_or(|audio| self.is_within_limits("VideoAudio", container, audio))
    }

    /// Whether the app names this video for HLS. The container of the pieces is not compared, since
    /// Android TV lists only MPEG-TS although its player also reads MP4.
    pub(crate) fn wants_video_in_hls(&self, video: &Format) -> bool {
        let is_listed = for_videos(&self.conversions).any(|it| it.video.has_codec_of(video));
        (is_listed || self.plays_everything())
            && self.is_within_limits("Video", HLS_CONTAINER, video)
    }

    pub(crate) fn wants_audio_in_hls(&self, audio: &Format) -> bool {
        let is_listed = for_videos(&self.conversions).any(|playable| {
            playable.audio.has_codec_of(audio)
                && audio.channels <= playable.channels_max.parse().unwrap_or(u32::MAX)
        });
        (is_listed || self.plays_everything())
            && self.is_within_limits("VideoAudio", HLS_CONTAINER, audio)
    }

    /// Whether the device decodes this video in some container.
    pub(crate) fn decodes(&self, video: &Format) -> bool {
        let is_listed = for_videos(&self.files).any(|playable| playable.video.has_codec_of(video));
        is_listed && self.is_within_limits("Video", HLS_CONTAINER, video)
    }

    /// `method` is `Embed`, `External` or `Hls`.
    pub(crate) fn takes_subtitles(&self, codec: &str, method: &str) -> bool {
        let names = codec_names(codec);
        self.subtitles
            .iter()
            .any(|it| it.method.eq_ignore_ascii_case(method) && is_among(&it.format, &names))
    }

    fn is_within_limits(&self, kind: &str, container: &[&str], format: &Format) -> bool {
        let applying = self.limits.iter().filter(|limits| {
            limits.r#type.eq_ignore_ascii_case(kind)
                && limits.codec.has_codec_of(format)
                && limits.container.has_any(container)
                && limits.preconditions.iter().all(|it| it.holds_for(format) == Some(true))
        });
        let mut conditions = applying.flat_map(|limits| &limits.conditions);
        conditions
            .all(|it| it.holds_for(format).unwrap_or(!it.is_required.eq_ignore_ascii_case("true")))
    }
}

impl Condition {
    /// `None` if that is not known.
    fn holds_for(&self, format: &Format) -> Option<bool> {
        let actual = property_of(format, &self.property)?;
        let is_named = self.value.split('|').any(|value| value.eq_ignore_ascii_case(&actual));
        let order = || actual.parse::<f64>().ok()?.partial_cmp(&self.value.parse().ok()?);

        match self.comparison.to_ascii_lowercase().as_str() {
            "equals" | "equalsany" => Some(is_named),
            "notequals" => Some(!is_named),
            "lessthanequal" => Some(order()?.is_le()),
            "greaterthanequal" => Some(order()?.is_ge()),
            _ => None,
        }
    }
}

fn property_of(format: &Format, property: &str) -> Option<String> {
    let known = |number: u32| (number > 0).then(|| number.to_string());
    match property.to_ascii_lowercase().as_str() {
        // Android TV refuses a codec by demanding the profile `none`, so there always has to be one.
        "videoprofile" => Some(format.coding.map_or("unknown", |coding| coding.profile).to_owned()),
        "audioprofile" => Some(format.coding?.profile.to_owned()),
        "videolevel" => known(format.coding?.level),
        "videobitdepth" => known(format.coding?.bit_depth),
        "videorangetype" => Some(format.range.name().to_owned()),
        "videocodectag" => format.tag.clone(),
        // Phones record a little faster than they say, such as 60.02 frames a second.
        "videoframerate" => known(format.fps_milli / 1_000),
        "videobitrate" | "audiobitrate" => known(format.bps),
        "isinterlaced" => Some(format.is_interlaced.to_string()),
        "width" => known(format.width),
        "height" => known(format.height),
        "audiochannels" => known(format.channels),
        "audiosamplerate" => known(format.sample_rate),
        _ => None,
    }
}

/// The names that apps have for one of ffmpeg's codecs, Jellyfin's own first.
pub(super) fn codec_names(codec: &str) -> Vec<&str> {
    match codec {
        "hevc" => vec![codec, "h265"],
        "dts" => vec![codec, "dca"],
        "subrip" => vec![codec, "srt"],
        "webvtt" => vec![codec, "vtt"],
        "hdmv_pgs_subtitle" => vec!["PGSSUB", "pgs"],
        "dvd_subtitle" => vec!["DVDSUB"],
        "dvb_subtitle" => vec!["DVBSUB"],
        _ => vec![codec],
    }
}

fn for_videos(all: &[Playable]) -> impl Iterator<Item = &Playable> {
    all.iter().filter(|playable| playable.r#type.eq_ignore_ascii_case("Video"))
}

fn is_among(name: &str, names: &[&str]) -> bool {
    names.iter().any(|other| other.eq_ignore_ascii_case(name))
}
