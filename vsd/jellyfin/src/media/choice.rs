//! Chooses between the uploaded file and HLS, and the tracks for HLS.

use vs_core::{error::Failure, media::rendition::Rendition};
use vs_library::watching::Languages;
use vsd_core_media::packaging::presentation::{Audience, Presentation, Stream};

use super::{
    file::{File, StreamKind},
    format::Format,
    profile::DeviceProfile,
};
use crate::protocol::params::Params;

/// What an app wants of one playback.
#[derive(Debug)]
pub(crate) struct PlaybackOptions {
    pub(crate) profile: DeviceProfile,
    /// The indexes of the streams to play.
    pub(crate) audio: Option<usize>,
    pub(crate) subtitles: Option<usize>,
    bps_max: u64,
    channels_max: u32,
    /// An app whose player has failed first refuses the file, and then also copies of its tracks.
    allows_file: bool,
    allows_video_copy: bool,
    allows_audio_copy: bool,
}

/// The tracks of one master playlist, by their names.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct HlsTracks {
    pub(crate) video: Vec<String>,
    pub(crate) audio: Option<String>,
    /// Most apps fetch subtitles as files, and would show those of the playlist twice.
    pub(crate) has_subtitles: bool,
}

/// The tracks that HLS can have.
#[derive(Debug)]
pub(crate) struct Available {
    /// What browsers are offered too. It comes first, since it is made in any case.
    pub(crate) usual: Presentation,
    /// That, and what would be encoded only for an app.
    pub(crate) all: Presentation,
}

impl PlaybackOptions {
    /// Returns the default options, for an app that has sent none yet.
    pub(crate) fn usual(file: &File<'_>, languages: &Languages) -> Self {
        let audio = file.preferred_audio(languages);
        Self {
            profile: DeviceProfile::default(),
            audio,
            subtitles: file.preferred_subtitles(languages, audio),
            bps_max: u64::MAX,
            channels_max: u32::MAX,
            allows_file: true,
            allows_video_copy: true,
            allows_audio_copy: true,
        }
    }

    /// The viewer's languages decide where the parameters do not.
    pub(crate) fn parse(
        params: &Params,
        file: &File<'_>,
        languages: &Languages,
    ) -> Result<Self, Failure> {
        let existing = |index: i64, kind| {
            usize::try_from(index).ok().filter(|it| file.stream(*it, kind).is_some())
        };
        let audio =
            params.parsed("AudioStreamIndex")?.and_then(|index| existing(index, StreamKind::Audio));
        let audio = audio.or_else(|| file.preferred_audio(languages));
        let subtitles = match params.parsed("SubtitleStreamIndex")? {
            Some(index) => existing(index, StreamKind::Subtitle),
            None => file.preferred_subtitles(languages, audio),
        };

        let profile: DeviceProfile =
            params.object("DeviceProfile")?.unwrap_or_else(|| DeviceProfile::of_query(params));
        let bps_max = params.parsed("MaxStreamingBitrate")?.or(profile.bps_max());
        let allows = |name| params.flag(name) != Some(false);
        Ok(Self {
            profile,
            audio,
            subtitles,
            bps_max: bps_max.filter(|bps| *bps > 0).unwrap_or(u64::MAX),
            channels_max: params.parsed("MaxAudioChannels")?.unwrap_or(u32::MAX),
            allows_file: allows("EnableDirectPlay"),
            allows_video_copy: allows("EnableDirectStream") && allows("AllowVideoStreamCopy"),
            allows_audio_copy: allows("EnableDirectStream") && allows("AllowAudioStreamCopy"),
        })
    }

    pub(crate) fn are_met_by(&self, file: &File<'_>) -> bool {
        let video = file.video().map(|stream| &stream.format);
        let audio = self.audio.map(|index| &file.streams[index].format);
        self.allows_file
            && file.bytes.is_some()
            && u64::from(file.bps) <= self.bps_max
            && audio.is_none_or(|audio| audio.channels <= self.channels_max)
            && self.profile.plays_file(&file.container, video, audio)
    }

    /// `None` if the device decodes no video track, and none can be encoded.
    pub(crate) fn hls_tracks(&self, file: &File<'_>, available: &Available) -> Option<HlsTracks> {
        let audio = self.hls_audio(file, &available.all);
        let bps_left = self.bps_max.saturating_sub(audio.map_or(0, Stream::mean_bps));
        let video = match available.all.picture() {
            Some(source) => self.hls_video(source, available, bps_left)?,
            None => Vec::new(),
        };

        let takes_files =
            ["subrip", "webvtt"].iter().any(|it| self.profile.takes_subtitles(it, "External"));
        Some(HlsTracks {
            video: video.iter().map(|stream| stream.track.name.clone()).collect(),
            audio: audio.map(|stream| stream.track.name.clone()),
            has_subtitles: !takes_files && self.profile.takes_subtitles("webvtt", "Hls"),
        })
    }

    fn hls_video<'a>(
        &self,
        source: &'a Stream,
        available: &'a Available,
        bps_max: u64,
    ) -> Option<Vec<&'a Stream>> {
        let is_wanted = |stream: &Stream| self.profile.wants_video_in_hls(&Format::in_hls(stream));
        let fits = |stream: &Stream| stream.mean_bps() <= bps_max;

        // The source stands alone, or a player that begins with a small size would have that encoded.
        if self.allows_video_copy && is_wanted(source) && fits(source) {
            return Some(vec![source]);
        }

        let mut usual = available.usual.video(Audience::Browsers);
        usual.retain(|stream| stream.rendition().is_some() && is_wanted(stream) && fits(stream));
        if !usual.is_empty() {
            return Some(usual);
        }
        if self.allows_video_copy && self.profile.decodes(&Format::in_hls(source)) && fits(source) {
            return Some(vec![source]);
        }

        // One size stands alone, so that only one is encoded.
        let renditions = available.all.video_renditions();
        if let Some(best) = renditions.iter().find(|stream| is_wanted(stream) && fits(stream)) {
            return Some(vec![best]);
        }

        // Too high a bit rate is better than no video, and nearly every device plays the smallest H.264.
        let playable = renditions.iter().copied().chain([source]).filter(|stream| {
            let at_any_rate = Format { bps: 1, ..Format::in_hls(stream) };
            self.profile.wants_video_in_hls(&at_any_rate) || self.profile.decodes(&at_any_rate)
        });
        let lightest = playable.min_by_key(|stream| stream.mean_bps());
        Some(vec![
            lightest.or_else(|| renditions.into_iter().min_by_key(|stream| stream.mean_bps()))?,
        ])
    }

    /// The chosen audio as it is, or else as AAC if there is such a rendition.
    fn hls_audio<'a>(&self, file: &File<'_>, offered: &'a Presentation) -> Option<&'a Stream> {
        let chosen = self.audio.and_then(|index| offered.stream(&file.streams[index].track?.name));
        let source = chosen.or_else(|| offered.audio(Audience::Source).first().copied())?;

        let is_wanted = self.allows_audio_copy
            && source.track.channels <= self.channels_max
            && self.profile.wants_audio_in_hls(&Format::in_hls(source));
        let aac = offered.stream(&Rendition::Aac { source: source.track.name.clone() }.to_string());
        Some(if is_wanted { source } else { aac.unwrap_or(source) })
    }
}

impl HlsTracks {
    /// The query of the master playlist. Any gateway answers it, since none keeps a playback's state.
    pub(crate) fn to_query(&self) -> String {
        form_urlencoded::Serializer::new(String::new())
            .extend_pairs(self.video.iter().map(|name| ("video", name)))
            .extend_pairs(self.audio.iter().map(|name| ("audio", name)))
            .append_pair("subtitles", &self.has_subtitles.to_string())
            .finish()
    }

    pub(crate) fn of_query(params: &Params) -> Self {
        Self {
            video: params.list("video").map(str::to_owned).collect(),
            audio: params.text("audio").map(str::to_owned),
            has_subtitles: params.flag("subtitles") == Some(true),
        }
    }
}
