//! What the catalog keeps of one video.

use vs_core::{
    id::{AssetId, VideoId},
    library::{
        folder::FolderPath,
        naming::{Naming, episode_label, stem_of},
    },
    natural::NaturalKey,
    text::fold,
    words::searchable_words,
};
use vsd_core_state::{
    meta::table::{ClusterTime, Placed, VideoAccess, VideoRecord},
    recorded::RecordingDates,
};

use super::searchable::Searchable;

/// The place of a video among all, newest first: `ListPosition::key`.
pub(super) type AgeKey = (u64, u64, VideoId);

/// Enough of a video to find it, to sort it, and to tell who sees it.
#[derive(Debug, PartialEq, Eq)]
pub struct VideoSummary {
    pub id: VideoId,
    pub asset: AssetId,
    pub trashed_at: Option<ClusterTime>,
    pub folder: FolderPath,
    pub access: VideoAccess,
    /// What it is called as a file, without an extension: its title if somebody has set one, and
    /// otherwise the name that it was uploaded with.
    pub file_stem: Box<str>,
    pub(super) created_ms: u64,
    pub(super) views: u64,
    /// Its last view, or else its upload.
    pub(super) used_ms: u64,
    pub(super) dates: RecordingDates,
    /// By the name of its series or film if it has one, and otherwise by its title.
    pub(super) name_key: NaturalKey,
    pub(super) sequence: Option<Box<Sequence>>,
    /// Titles, description, file name and tags, folded. This is what `vsctl find` searches.
    pub(super) text: Searchable,
    /// The searchable words of its title, folder, series and episode, each on a line.
    pub(super) names: Searchable,
}

/// The place of a video among others that are watched in turn.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Sequence {
    /// `None` for a part of a film.
    pub(super) series: Option<String>,
    pub(super) step: Step,
    /// Orders episodes that have no numbers.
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
    pub(super) fn new(record: &VideoRecord) -> Self {
        let naming = record.naming();
        let folder = record.folder();

        let mut text = format!("{}\n{}\n{}", record.title, record.description, record.file_name);
        text.extend(record.tags.iter().flat_map(|(key, value)| ["\n", key, "=", value]));
        if naming.title != record.title {
            text.extend(["\n", &naming.title]);
        }

        let Naming { title, series, season, episode, film, part, .. } = &naming;
        let whole = series.as_ref().or(film.as_ref());
        let step = Step {
            is_special: *season == Some(0),
            season: *season,
            episode: *episode,
            part: *part,
        };
        let sequence = whole.map(|_| Sequence {
            series: series.clone(),
            step,
            title_key: NaturalKey::of(if episode.is_none() { title } else { "" }),
        });

        Self {
            id: record.id,
            asset: record.asset,
            trashed_at: record.trashed.map(|trashed| trashed.at),
            access: record.access.clone(),
            file_stem: if naming.is_title_set { title } else { stem_of(&record.file_name) }.into(),
            views: record.views,
            used_ms: record.viewed_ms.unwrap_or(0).max(record.created_ms),
            dates: RecordingDates::of(record),
            name_key: NaturalKey::of(whole.unwrap_or(title)),
            created_ms: record.created_ms,
            sequence: sequence.map(Box::new),
            text: Searchable::new(fold(&text)),
            names: Searchable::new(names_of(&naming, &folder)),
            folder,
        }
    }

    #[must_use]
    pub fn placed(&self) -> Placed<'_> {
        let is_trashed = self.trashed_at.is_some();
        Placed { id: self.id, folder: &self.folder, access: &self.access, is_trashed }
    }

    pub(super) fn title_words(&self) -> &str {
        self.names.as_str().split('\n').next().unwrap_or_default()
    }

    pub(super) fn series(&self) -> Option<&str> {
        self.sequence.as_ref()?.series.as_deref()
    }

    pub(super) fn step(&self) -> Step {
        self.sequence.as_ref().map(|sequence| sequence.step).unwrap_or_default()
    }

    /// Natural order, with the episodes of a series together and in turn.
    pub(super) fn cmp_by_name(&self, other: &Self) -> std::cmp::Ordering {
        self.name_key.cmp(&other.name_key).then_with(|| self.place().cmp(&other.place()))
    }

    fn place(&self) -> (Option<(Step, &NaturalKey)>, VideoId) {
        (self.sequence.as_ref().map(|sequence| (sequence.step, &sequence.title_key)), self.id)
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
