//! What an index keeps of one video.

use vs_core::{
    id::VideoId,
    subtitles::webvtt,
    words::{BOUNDARY, searchable_words},
};
use vsd_core_state::meta::table::{AssetRecord, VideoRecord, chats::MessageRecord};

use super::query::Field;

/// Further cues of a video are not searched. Two hours take about 100 KB in each language.
pub const PASSAGES_BYTES_MAX: usize = 4 << 20;

/// The three fields are [searchable words](vs_core::words).
#[derive(Clone, Debug)]
pub struct Document {
    pub id: VideoId,
    details: String,
    chapters: String,
    everything: String,
    /// The chapters and cues as people read them, one on each line, as [`Passage`] parses them.
    pub passages: String,
    /// Whether all its subtitles could be read.
    pub is_complete: bool,
}

impl Document {
    /// One without subtitles so far.
    #[must_use]
    pub fn new(video: &VideoRecord, asset: &AssetRecord) -> Self {
        let details = details_of(video);
        let mut document = Self {
            id: video.id,
            everything: details.clone(),
            details,
            chapters: String::new(),
            passages: String::new(),
            is_complete: true,
        };

        for chapter in video.chapters(asset.chapters()) {
            document.chapters.extend([BOUNDARY, &searchable_words(&chapter.title)]);
            document.add(Passage {
                track: "",
                start_ms: chapter.start_us / 1_000,
                text: &chapter.title,
            });
        }
        document
    }

    pub fn add_subtitles(&mut self, track: &str, webvtt: &str) {
        for (start_us, text) in webvtt::plain_cues(webvtt) {
            self.add(Passage { track, start_ms: start_us / 1_000, text: &text });
        }
    }

    pub fn add_message(&mut self, message: &MessageRecord) {
        self.add(Passage { track: "chat", start_ms: message.position_ms, text: &message.text });
    }

    #[must_use]
    pub fn words(&self, field: Field) -> &str {
        match field {
            Field::Details => &self.details,
            Field::Chapters => &self.chapters,
            Field::Everything => &self.everything,
        }
    }

    fn add(&mut self, Passage { track, start_ms, text }: Passage<'_>) {
        let line = format!("{track}\t{start_ms}\t{text}\n");
        if !text.is_empty() && self.passages.len() + line.len() <= PASSAGES_BYTES_MAX {
            self.passages += &line;
            self.everything.extend([BOUNDARY, &searchable_words(text)]);
        }
    }
}

/// The searchable words of a video's names, description and tags, and of what is known about it.
fn details_of(video: &VideoRecord) -> String {
    let naming = video.naming();
    let year = naming.year.map(|year| year.to_string());

    let mut texts = vec![&naming.title, &video.title, &video.file_name, &video.description];
    texts.dedup();
    texts.extend(naming.series.iter().chain(&year));
    texts.extend(video.tags.iter().flat_map(|(key, value)| [key, value]));
    texts.extend(video.facts.all_about().flat_map(|about| about.names().chain(&about.plot)));
    Vec::from_iter(texts.into_iter().map(|text| searchable_words(text))).join(BOUNDARY)
}

/// A cue or a chapter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passage<'a> {
    /// Empty for a chapter.
    pub track: &'a str,
    pub start_ms: u64,
    /// One line.
    pub text: &'a str,
}

impl<'a> Passage<'a> {
    pub(super) fn parse(line: &'a str) -> Option<Self> {
        let (track, rest) = line.split_once('\t')?;
        let (start_ms, text) = rest.split_once('\t')?;
        Some(Self { track, start_ms: start_ms.parse().ok()?, text })
    }
}
