//! What was said of a video, by a person or by a file beside it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::{CAPTION_CHARS_MAX, CHAPTERS_MAX, TITLE_CHARS_MAX},
    media::details::Chapter,
};

use crate::{
    about::About,
    dates::{clues::DateClues, date::RecordedDate},
    field::Field,
    folder::FolderPath,
    kept::KeptFiles,
    marks::{Mark, check_marks},
};

/// The greatest season, episode or year.
pub const NUMBER_MAX: u32 = 9_999;

/// What a video is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum VideoKind {
    Film,
    Episode,
    /// Anything else, such as a family's recording or a lecture.
    #[default]
    Clip,
    /// A trailer, a sample or the like, which belongs to a film or a series.
    Extra,
}

impl VideoKind {
    pub const ALL: [Self; 4] = [Self::Film, Self::Episode, Self::Clip, Self::Extra];

    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Film => "film",
            Self::Episode => "episode",
            Self::Clip => "clip",
            Self::Extra => "extra",
        }
    }

    /// # Errors
    /// When it is not the name of a kind.
    pub fn parse(name: &str) -> Result<Self, Failure> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == name).ok_or_else(|| {
            Failure::new(ErrorCode::Invalid, format!("unknown video kind `{name:.40}`"))
                .because("valid kinds are film, episode, clip and extra")
        })
    }
}

/// What was said of a video. It counts more than what its name suggests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct VideoFacts {
    /// The folder that the file came from, or that the video was first moved out of.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source_folder: Option<FolderPath>,
    /// The stored title was chosen, even though it may look like one from the path.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_title_set: bool,
    /// Empty for a video that only looks like an episode.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub series: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub season: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub episode: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub year: Option<u32>,
    /// Wall time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recorded_ms: Option<u64>,

    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<VideoKind>,
    /// Empty for a video that only looks like an edition.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edition: Option<String>,
    /// The name of the film or the series that an extra belongs to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub extra_of: Option<String>,
    /// The name that its file was given after the upload. It is read in place of the first one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renamed_to: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub about: Option<Box<About>>,
    /// Each episode has its own copy, so whoever sees an episode sees it, and nobody else.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub about_series: Option<Box<About>>,
    /// Fallback chapters, which are used if the video file has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub chapters: Vec<Chapter>,

    /// The wall time at which the video was last trimmed or got another file. It tells a restore which
    /// content a backup has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replaced_ms: Option<u64>,
    /// The most viewers that it has had at one time as a stream. It is set when that ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub peak_viewers: Option<u64>,

    /// Explicit skip marks, which override those derived from the chapters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub marks: Option<Vec<Mark>>,

    /// A date that was set, and that `recorded_ms` cannot express. That wins if both are set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub date: Option<RecordedDate>,
    /// The date in a file beside the video.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sidecar_date: Option<RecordedDate>,
    /// A video without these is dated by the rules of earlier command versions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub date_clues: Option<DateClues>,

    /// The fields that the video does not have, whatever its names or the facts above say. Only
    /// [`Field::OPTIONAL`] may be among them.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub absent: BTreeSet<Field>,
    /// The video that this one was cut from, and whose age rating it follows. Changing the rating
    /// of the cut removes this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cut_from: Option<VideoId>,
    /// The files that its original was uploaded as. No edit changes them. They need command version 26.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kept: Option<Box<KeptFiles>>,
}

impl VideoFacts {
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns a copy without the large fields, on which a video's name does not depend.
    #[must_use]
    pub fn for_naming(&self) -> Self {
        Self {
            kind: self.kind,
            edition: self.edition.clone(),
            extra_of: self.extra_of.clone(),
            renamed_to: self.renamed_to.clone(),
            replaced_ms: self.replaced_ms,
            peak_viewers: self.peak_viewers,
            date: self.date,
            absent: self.absent.clone(),
            source_folder: self.source_folder.clone(),
            is_title_set: self.is_title_set,
            series: self.series.clone(),
            season: self.season,
            episode: self.episode,
            year: self.year,
            recorded_ms: self.recorded_ms,
            ..Self::default()
        }
    }

    /// The details of the video, and those of its series.
    pub fn all_about(&self) -> impl Iterator<Item = &About> {
        self.about.as_deref().into_iter().chain(self.about_series.as_deref())
    }

    /// # Errors
    /// When a number, a text or a list is above its limit, or the name of the series is only spaces.
    pub fn check(&self) -> Result<(), Failure> {
        self.all_about().try_for_each(About::check)?;
        self.kept.as_deref().map_or(Ok(()), KeptFiles::check)?;
        let DateClues { in_path, in_file } = self.date_clues.unwrap_or_default();
        [self.date, self.sidecar_date, in_path, in_file]
            .iter()
            .flatten()
            .try_for_each(RecordedDate::check)?;
        check_marks(self.marks.as_deref().unwrap_or_default())?;

        let is_longer = |text: &String, chars_max| text.chars().nth(chars_max).is_some();
        let mut names = [&self.edition, &self.extra_of, &self.renamed_to].into_iter().flatten();
        let what = if self.season.max(self.episode).max(self.year) > Some(NUMBER_MAX) {
            format!("a season, episode or year must be at most {NUMBER_MAX}")
        } else if !self.absent.iter().all(|field| Field::OPTIONAL.contains(field)) {
            format!(
                "only these fields can be absent: {}",
                Field::OPTIONAL.map(Field::name).join(", ")
            )
        } else if self.series.iter().any(|name| !name.is_empty() && name.trim().is_empty()) {
            "the series name is blank".to_owned()
        } else if names.any(|name| is_longer(name, TITLE_CHARS_MAX)) {
            format!("an edition or name must be at most {TITLE_CHARS_MAX} characters")
        } else if self.chapters.len() > CHAPTERS_MAX
            || self.chapters.iter().any(|chapter| is_longer(&chapter.title, CAPTION_CHARS_MAX))
        {
            format!(
                "a video can have at most {CHAPTERS_MAX} chapters, with titles of up to {CAPTION_CHARS_MAX} characters"
            )
        } else if !self.chapters.is_sorted_by(|a, b| a.start_us < b.start_us) {
            "the chapters are not sorted by start time".to_owned()
        } else {
            return Ok(());
        };
        Err(Failure::new(ErrorCode::Invalid, what))
    }

    /// Returns the fields that `self` gives a value although `stored` declares them absent. They have
    /// to be cleared, or that value would not count.
    pub fn revived_in<'a>(&'a self, stored: &'a Self) -> impl Iterator<Item = Field> {
        stored.absent.difference(&self.absent).copied().filter(|field| field.has_value_in(self))
    }

    /// Keeps a video a clip that gets its first file name, which might look like that of an episode or
    /// a film.
    pub fn ignore_new_file_name(&mut self) {
        let is_episode = self.series.is_some() || self.season.or(self.episode).is_some();
        if !is_episode {
            self.kind.get_or_insert(VideoKind::Clip);
        }
    }

    /// Notes the folder that a video leaves, which may have told its show.
    pub fn remember_folder(&mut self, left: FolderPath) {
        if !left.is_top() {
            self.source_folder.get_or_insert(left);
        }
    }

    /// Fills in the unset facts from `others`.
    #[must_use]
    pub fn or(self, others: Self) -> Self {
        Self {
            source_folder: self.source_folder.or(others.source_folder),
            is_title_set: self.is_title_set || others.is_title_set,
            series: self.series.or(others.series),
            season: self.season.or(others.season),
            episode: self.episode.or(others.episode),
            year: self.year.or(others.year),
            recorded_ms: self.recorded_ms.or(others.recorded_ms),
            kind: self.kind.or(others.kind),
            edition: self.edition.or(others.edition),
            extra_of: self.extra_of.or(others.extra_of),
            renamed_to: self.renamed_to.or(others.renamed_to),
            about: self.about.or(others.about),
            about_series: self.about_series.or(others.about_series),
            chapters: if self.chapters.is_empty() { others.chapters } else { self.chapters },
            replaced_ms: self.replaced_ms.or(others.replaced_ms),
            peak_viewers: self.peak_viewers.or(others.peak_viewers),
            marks: self.marks.or(others.marks),
            date: self.date.or(others.date),
            sidecar_date: self.sidecar_date.or(others.sidecar_date),
            date_clues: self.date_clues.or(others.date_clues),
            absent: &self.absent | &others.absent,
            cut_from: self.cut_from.or(others.cut_from),
            kept: self.kept.or(others.kept),
        }
    }
}
