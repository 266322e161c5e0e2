//! Brings the channels of any audio into a layout that has a number in AAC: mono, stereo or
//! 5.1. Browsers refuse a layout that the stream describes itself, and the number that ffmpeg 9
//! writes for 7.1.

/// ffmpeg guesses a layout for at most this many channels that have none.
const GUESSED_CHANNELS_MAX: u32 = 8;

/// What becomes of the channels of a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AudioMix {
    /// ffmpeg knows where each channel is, and maps them to this many.
    Standard { channels: u32 },
    /// ffmpeg does not know the channel layout, so this many channels are mixed by their position.
    ByPosition { channels: u32 },
    /// The stream is the left channel, and another one is the right.
    Pair { right_stream: usize, is_right_longer: bool },
}

impl AudioMix {
    /// `layout` is ffprobe's name for it: `5.1(side)`, `2 channels (FC+LFE)`, or none.
    pub(crate) fn of(channels: u32, layout: &str) -> Self {
        let is_mappable = match layout {
            // For three it guesses 2.1, and players would drop the centre as the bass.
            "" | "unknown" => channels <= GUESSED_CHANNELS_MAX && channels != 3,
            _ => !layout.contains("channels") && !layout.starts_with("ambisonic"),
        };
        if !is_mappable {
            return Self::ByPosition { channels };
        }

        let channels = match channels {
            1 | 2 => channels,
            3 if layout == "2.1" => 2,
            _ => 6,
        };
        Self::Standard { channels }
    }

    /// Chooses the mix for a rendition, which is at most stereo, from the source's channel count.
    pub(crate) fn for_rendition(channels: u32) -> Self {
        if channels <= GUESSED_CHANNELS_MAX {
            Self::Standard { channels: channels.min(2) }
        } else {
            Self::ByPosition { channels }
        }
    }

    /// How many channels the track has.
    pub(crate) fn channels(self) -> u32 {
        match self {
            Self::Standard { channels } => channels,
            Self::ByPosition { channels } => channels.min(2),
            Self::Pair { .. } => 2,
        }
    }

    /// The filter of ffmpeg. That of a pair has two inputs.
    pub(crate) fn filter(self) -> String {
        match self {
            Self::Standard { channels } => {
                let layout = match channels {
                    1 => "mono",
                    2 => "stereo",
                    _ => "5.1",
                };
                format!("aformat=channel_layouts={layout}")
            }
            Self::ByPosition { channels: 1 } => "pan=mono|c0=c0".to_owned(),
            Self::ByPosition { channels } => {
                // Any further channel may be the centre, so each is heard on both sides.
                let others: String = (2..channels).map(|channel| format!("+c{channel}")).collect();
                format!("pan=stereo|c0<c0{others}|c1<c1{others}")
            }
            Self::Pair { .. } => "join=inputs=2:channel_layout=stereo:map=0.0-FL|1.0-FR".to_owned(),
        }
    }
}
