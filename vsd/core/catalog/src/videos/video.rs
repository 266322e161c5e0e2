//! What the catalog keeps of one video.

use std::hash::{DefaultHasher, Hash, Hasher};

use vs_core::{
    id::{AssetId, VideoId},
    natural::NaturalKey,
    text::fold,
    words::searchable_words,
};
use vs_library::{
    LIVE_PHOTO_TAG, SOURCE_ID_TAG, SOURCE_TAG,
    age::lowest_age,
    camera_names::sort_name,
    dates::date::LocalDate,
    folder::FolderPath,
    naming::{Naming, VideoKind, episode_label, named_lines, stem_of, trailing_count, year_in},
};
use vsd_core_state::{
    meta::table::{
        ClusterTime, Footage, Placed, VideoAccess, VideoRecord,
        age_rating::{AgeRating, LazyRating, MinimumAge},
    },
    recorded::VideoDates,
};

use super::{cached::Cached, searchable::Searchable};

/// The place of a video among all, newest first: `ListPosition::key`.
pub(super) type ListKey = (u64, u64, VideoId);

/// Enough of a video to find it, to sort it, and to tell who sees it.
#[derive(Debug, PartialEq, Eq)]
pub struct VideoSummary {
    pub id: VideoId,
    pub asset: AssetId,
    pub trashed_at: Option<ClusterTime>,
    pub folder: FolderPath,
    pub access: VideoAccess,
    /// The video's file name without an extension: its title if a user has set one, otherwise the
    /// name that it was uploaded with.
    pub file_stem: Box<str>,
    pub created_ms: u64,
    /// When its file was last modified, or uploaded if that is unknown.
    pub file_modified_ms: u64,
    pub(super) views: u64,
    /// When the video was last viewed, or uploaded if it has no views.
    pub(super) used_ms: u64,
    pub(super) dates: VideoDates,
    /// The timeline needs this of every clip for each page. A node has only one time zone.
    pub(super) local_date: Cached<Option<LocalDate>>,
    pub(super) kind: VideoKind,
    pub(super) ages: Ages,
    pub(super) cut_from: Option<VideoId>,
    /// Present if its asset has an original.
    pub(super) content: Option<ContentKey>,
    pub(super) film: Option<Box<Film>>,
    /// The details of the film, or of the series if the video is an episode.
    pub(super) details: Option<Box<Details>>,
    pub(super) is_live_photo: bool,
    /// Present for a film, an episode with a number, or a download with the id of its source.
    pub(super) work: Option<WorkKey>,
    /// The height of the picture that the name of its file claims, or 0.
    pub(super) named_lines: u32,
    /// By the name of its series or film if it has one, and otherwise by its title.
    pub(super) name_key: NaturalKey,
    pub(super) sequence: Option<Box<Sequence>>,
    /// Titles, description, file name and tags, folded. This is what `vsctl find` searches.
    pub(super) text: Searchable,
    /// Whether the shown title is the last line of `text`, rather than the first.
    has_derived_title: bool,
    /// The searchable words of its title, folder, series and episode, each on a line.
    pub(super) names: Searchable,
}

/// The age rating of a video, and what it is derived from.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Ages {
    pub(super) rating: AgeRating,
    pub(super) stated: MinimumAge,
    /// The age that the details of its series state.
    pub(super) of_series: Option<u8>,
    /// The stored `film_age`, which may be out of date.
    pub(super) of_film: Option<u8>,
    /// The stored `inherited_age`, which may be out of date.
    pub(super) inherited: Option<u8>,
}

impl Ages {
    fn of(record: &VideoRecord, kind: VideoKind) -> Self {
        let series = record.facts.about_series.as_ref();
        Self {
            rating: AgeRating::of(record, kind),
            stated: MinimumAge::stated_by(record),
            of_series: series.and_then(|about| lowest_age(about.age_rating.as_ref()?)),
            of_film: record.film_age,
            inherited: record.inherited_age,
        }
    }
}

/// What a search finds of how a video was recorded.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct FootageWords {
    /// [Searchable words](vs_core::words). A rate is written as `30fps` and `29.97fps`, since a bare number may mean anything.
    pub(super) words: Box<str>,
    pub(super) timecode: Option<Box<str>>,
}

impl FootageWords {
    pub(super) fn of(Footage { camera, timecode, codec, fps_milli }: Footage<'_>) -> Self {
        let fps = f64::from(fps_milli) / 1e3;
        let rate = (fps_milli > 0).then(|| format!("{fps:.0}fps {fps}fps"));
        let texts = Vec::from_iter([camera, codec, rate.as_deref()].into_iter().flatten());
        Self {
            words: searchable_words(&texts.join(" ")).into(),
            timecode: timecode.map(|timecode| searchable_words(timecode).into()),
        }
    }
}

/// The first bytes of the SHA-256 of a video's original. [Equal files](super::equal_files) share it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct ContentKey([u8; 12]);

impl ContentKey {
    pub(super) fn of(sha256: vs_core::hash::Hash) -> Self {
        Self(std::array::from_fn(|at| sha256.0[at]))
    }
}

/// A hash of what makes a video one episode or one cut of a film. [Copies](super::copies) share it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct WorkKey(u64);

impl WorkKey {
    /// A film has to be in the same folder, since any two recordings may be called `Holiday (2019)`.
    fn of(record: &VideoRecord, naming: &Naming, name_key: &NaturalKey) -> Option<Self> {
        let mut hasher = DefaultHasher::new();
        (&naming.edition, naming.part).hash(&mut hasher);
        match (naming.kind, &naming.series, &naming.label) {
            (VideoKind::Episode, Some(_), Some(label)) => (name_key, label).hash(&mut hasher),
            (VideoKind::Film, ..) => {
                let count = trailing_count(stem_of(&record.file_name));
                (fold(&naming.title), record.folder(), count).hash(&mut hasher);
            }
            _ => (record.tags.get(SOURCE_TAG)?, record.tags.get(SOURCE_ID_TAG)?).hash(&mut hasher),
        }
        Some(Self(hasher.finish()))
    }
}

/// Which film a video is of, and which edition and part.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Film {
    /// By its path if that names it, so that a new title does not part an edition from the others.
    pub(super) key: NaturalKey,
    pub(super) title_key: NaturalKey,
    pub(super) cut: Cut,
}

/// The plain edition and the first part sort first.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cut {
    pub(super) edition: Option<NaturalKey>,
    part: Option<u32>,
}

impl Film {
    fn of(naming: &Naming) -> Option<Self> {
        (naming.kind == VideoKind::Film).then(|| Self {
            key: NaturalKey::of(naming.film.as_deref().unwrap_or(naming.film_title())),
            title_key: NaturalKey::of(naming.film_title()),
            cut: Cut { edition: naming.edition.as_deref().map(NaturalKey::of), part: naming.part },
        })
    }
}

/// What films and series are filtered and sorted by.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Details {
    year: Option<u32>,
    rating_tenths: Option<u32>,
    /// Each on a line. Every episode has a copy, so they take one allocation.
    genres: Box<str>,
}

impl Details {
    /// `None` for an episode without details of its series, and for what is neither.
    fn of(record: &VideoRecord, naming: &Naming) -> Option<Self> {
        let (about, year) = match (naming.kind, &record.facts.about_series) {
            (VideoKind::Film, _) => (record.facts.about.as_deref(), naming.year),
            (VideoKind::Episode, Some(about)) => (Some(&**about), about.year),
            _ => return None,
        };
        Some(Self {
            year,
            rating_tenths: about.and_then(|about| about.rating_tenths),
            genres: about.map(|about| about.genres.join("\n")).unwrap_or_default().into(),
        })
    }
}

/// The place of a video among others that are watched in turn.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Sequence {
    /// `None` for a part of a film.
    pub(super) series: Option<String>,
    pub(super) step: Step,
    /// The sort key of the video's own title. It orders unnumbered episodes, and breaks ties between equal numbers.
    pub(super) title_key: NaturalKey,
}

/// Sorts in the order of watching.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Step {
    /// Specials are season 0, and come last.
    pub(super) is_special: bool,
    pub(super) season: Option<u32>,
    pub(super) episode: Option<u32>,
    pub(super) part: Option<u32>,
}

impl VideoSummary {
    pub(super) fn new(record: &VideoRecord, content: Option<ContentKey>) -> Self {
        let naming = record.naming();
        let folder = record.folder();

        let mut text = format!("{}\n{}\n{}", record.title, record.description, record.file_name);
        text.extend(record.tags.iter().flat_map(|(key, value)| ["\n", key, "=", value]));
        if naming.title != record.title {
            text.extend(["\n", &naming.title]);
        }

        let Naming { title, series, season, episode, film, edition, part, extra_of, .. } = &naming;
        let cut = match (film, part, edition) {
            (Some(film), Some(_), Some(edition)) => Some(format!("{film} - {edition}")),
            (Some(film), Some(_), None) => Some(film.clone()),
            _ => None,
        };
        let whole = series.as_ref().or(cut.as_ref());
        let name_key = NaturalKey::of(&sort_name(whole.or(extra_of.as_ref()).unwrap_or(title)));
        let step = Step {
            is_special: *season == Some(0),
            season: *season,
            episode: *episode,
            part: *part,
        };
        let sequence = whole.map(|_| Sequence {
            series: series.clone(),
            step,
            title_key: NaturalKey::of(if naming.series.is_some() {
                naming.title_parts().name
            } else {
                &naming.title
            }),
        });

        Self {
            id: record.id,
            asset: record.asset,
            trashed_at: record.trashed.map(|trashed| trashed.at),
            access: record.access.clone(),
            file_stem: if naming.is_title_set { title } else { stem_of(&record.file_name) }.into(),
            views: record.views,
            used_ms: record.viewed_ms.unwrap_or(0).max(record.created_ms),
            dates: VideoDates::of(record),
            local_date: Cached::default(),
            kind: naming.kind,
            ages: Ages::of(record, naming.kind),
            cut_from: record.facts.cut_from,
            content,
            film: Film::of(&naming).map(Box::new),
            details: Details::of(record, &naming).map(Box::new),
            is_live_photo: record.tags.contains_key(LIVE_PHOTO_TAG),
            work: WorkKey::of(record, &naming, &name_key),
            named_lines: named_lines(&record.file_name).unwrap_or(0),
            name_key,
            created_ms: record.created_ms,
            file_modified_ms: record.file_modified_ms.unwrap_or(record.created_ms),
            sequence: sequence.map(Box::new),
            text: Searchable::new(fold(&text)),
            has_derived_title: naming.title != record.title,
            names: Searchable::new(names_of(&naming, &folder)),
            folder,
        }
    }

    /// Whether the shown title begins with a folded text.
    #[must_use]
    pub fn title_starts_with(&self, prefix: &str) -> bool {
        let text = self.text.as_str();
        let title = if self.has_derived_title { text.rsplit('\n').next() } else { Some(text) };
        title.is_some_and(|title| title.starts_with(prefix))
    }

    /// Whether the id, as it is printed, begins with this text.
    #[must_use]
    pub fn id_starts_with(&self, prefix: &str) -> bool {
        self.id.0.hyphenated().encode_lower(&mut uuid::Uuid::encode_buffer()).starts_with(prefix)
    }

    #[must_use]
    pub fn placed(&self) -> Placed<'_> {
        let is_trashed = self.trashed_at.is_some();
        let rating = LazyRating::Known(self.ages.rating);
        Placed { id: self.id, folder: &self.folder, access: &self.access, is_trashed, rating }
    }

    pub(super) fn title_words(&self) -> &str {
        self.names.as_str().split('\n').next().unwrap_or_default()
    }

    pub(super) fn series(&self) -> Option<&str> {
        self.sequence.as_ref()?.series.as_deref()
    }

    /// The year of its film or of its series.
    pub(super) fn year(&self) -> Option<u32> {
        let known = self.details.as_ref().and_then(|details| details.year);
        known.or_else(|| year_in(self.series()?))
    }

    pub(super) fn genres(&self) -> impl Iterator<Item = &str> {
        self.details.iter().flat_map(|details| details.genres.lines())
    }

    pub(super) fn rating_tenths(&self) -> Option<u32> {
        self.details.as_ref()?.rating_tenths
    }

    /// Episodes that are counted without seasons are in the first.
    pub(super) fn season_number(&self) -> u32 {
        self.step().season.unwrap_or(1)
    }

    pub(super) fn step(&self) -> Step {
        self.sequence.as_ref().map(|sequence| sequence.step).unwrap_or_default()
    }

    /// Natural order, with the episodes of a series together and in turn, and extras behind what they
    /// belong to.
    pub(super) fn cmp_by_name(&self, other: &Self) -> std::cmp::Ordering {
        self.name_key.cmp(&other.name_key).then_with(|| self.place().cmp(&other.place()))
    }

    fn place(&self) -> (Option<&str>, Option<(Step, &NaturalKey)>, VideoId) {
        let in_sequence =
            self.sequence.as_ref().map(|sequence| (sequence.step, &sequence.title_key));
        ((self.kind == VideoKind::Extra).then(|| self.title_words()), in_sequence, self.id)
    }
}

/// An episode is there in all the ways in which people type it.
fn names_of(naming: &Naming, folder: &FolderPath) -> String {
    let mut names =
        format!("{}\n{}", searchable_words(&naming.title), searchable_words(folder.as_str()));
    if let Some(series) = naming.series.as_ref().filter(|series| !naming.title.contains(*series)) {
        names.extend(["\n", &searchable_words(series)]);
    }
    if let Some(episode) = naming.episode {
        let season = naming.season.unwrap_or(1);
        names +=
            &format!("\n {} s{season}e{episode} ", episode_label(season, episode).to_lowercase());
    }
    names
}
