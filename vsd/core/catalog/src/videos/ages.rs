//! Derives the age ratings that videos get from other videos: from their film, from the source of
//! a cut, from an equal file, and from the series in whose folder they are.
//!
//! All of this includes the trash, and ignores who sees what.
//!
//! Invariant: a stored age goes down only after a person has changed a rating. What it came from may have been purged or renamed.

use std::collections::{BTreeSet, HashMap};

use vs_core::{hash::Hash, id::VideoId, text::fold};
use vs_library::{
    folder::FolderPath,
    naming::{VideoKind, season_of_folder},
};
use vsd_core_state::meta::table::{VideoRecord, age_rating::MinimumAge};

use super::{related::Relation, store::Catalog, video::VideoSummary};

/// A cut follows at most so many sources, which also ends a cycle of them.
const SOURCES_MAX: usize = 8;

/// What has happened, and so which ages may be out of date.
#[derive(Clone, Copy, Debug)]
pub enum AgeCause<'a> {
    /// Nothing is known, so all videos are checked.
    Anything,
    /// These videos were moved, renamed or edited.
    Changed(&'a [VideoId]),
    /// The video was just listed, with the age of [`Catalog::age_for_new`].
    Listed(VideoId),
    /// A person has changed the rating of the video, or of its series.
    Rated(VideoId),
}

/// The ages that are out of date, each with the right value.
#[derive(Debug, Default)]
pub struct OutdatedAges {
    pub of_films: Vec<(VideoId, Option<u8>)>,
    pub inherited: Vec<(VideoId, Option<u8>)>,
    /// The videos that need a rating of their own: cuts whose source is rated more strictly than they are, and videos whose
    /// inherited age has lost its source.
    pub own: Vec<(VideoId, u8)>,
}

/// The strictest rating of the series in each folder that is one's own.
#[derive(Debug)]
struct SeriesFolders<'a>(&'a HashMap<String, u8>);

impl<'a> SeriesFolders<'a> {
    fn of(catalog: &'a Catalog) -> Self {
        Self(catalog.titles.series_folder_ages.0.get_or_init(|| Self::collect(catalog)))
    }

    fn collect(catalog: &Catalog) -> HashMap<String, u8> {
        let mut folders = HashMap::new();
        let mut previous = None;
        for key in &catalog.titles.rated_by_series {
            let Some(episode) = catalog.video_at(key) else { continue };
            let Some(age) = episode.ages.of_series else { continue };
            let series = episode.series();

            // Most episodes are like the one before.
            let place = Some((&episode.folder, series, age));
            if std::mem::replace(&mut previous, place) == place {
                continue;
            }
            if let Some(folder) = folder_of_series(&episode.folder, series) {
                let strictest = folders.entry(folder.as_str().to_owned()).or_insert(age);
                *strictest = age.max(*strictest);
            }
        }
        folders
    }

    /// Returns the rating of the nearest series whose folder contains this one.
    fn age_in(&self, folder: &FolderPath) -> Option<u8> {
        if self.0.is_empty() {
            return None;
        }
        let path = folder.as_str();
        let around = path.rmatch_indices('/').map(|(end, _)| &path[..end]);
        std::iter::once(path).chain(around).find_map(|path| self.0.get(path).copied())
    }
}

/// Lists a folder and those around it, the nearest first and without the top.
fn enclosing(folder: &FolderPath) -> impl Iterator<Item = FolderPath> {
    std::iter::successors(Some(folder.clone()), |folder| Some(folder.parent()))
        .take_while(|folder| !folder.is_top())
}

/// Returns the folder around an episode that is named after its series, or else the one that has
/// its season. Any other folder is likely to have unrelated videos.
fn folder_of_series(of_episode: &FolderPath, series: Option<&str>) -> Option<FolderPath> {
    let without_year = |name: &str| fold(name.split(['(', '[', '{']).next().unwrap_or(name).trim());
    if let Some(wanted) = series.map(without_year)
        && let Some(named) =
            enclosing(of_episode).find(|folder| without_year(folder.name()) == wanted)
    {
        return Some(named);
    }

    let season = enclosing(of_episode).find(|folder| season_of_folder(folder.name()).is_some())?;
    let parent = season.parent();
    Some(if parent.is_top() { season } else { parent })
}

impl Catalog {
    /// Compares the stored ages of the videos that `cause` may affect with the derived ones.
    #[must_use]
    pub fn outdated_ages(&self, cause: AgeCause<'_>) -> OutdatedAges {
        let affected = match cause {
            AgeCause::Anything => self.videos().collect(),
            AgeCause::Changed(ids) => self.affected_by(ids, cause),
            AgeCause::Listed(id) | AgeCause::Rated(id) => self.affected_by(&[id], cause),
        };

        let series = SeriesFolders::of(self);
        let mut outdated = OutdatedAges::default();
        for video in affected {
            let of_film = self.film_age_for(video);
            if of_film != video.ages.of_film {
                outdated.of_films.push((video.id, of_film));
            }

            let may_lower = match cause {
                AgeCause::Rated(_) => true,
                AgeCause::Listed(id) => id == video.id,
                AgeCause::Anything | AgeCause::Changed(_) => false,
            };
            let derived = self.inherited_age_for(video, &series, SOURCES_MAX);
            let mut inherited = derived;
            if !may_lower {
                let of_lost_film =
                    if of_film < video.ages.of_film { video.ages.of_film } else { None };
                inherited = inherited.max(video.ages.inherited).max(of_lost_film);
            }
            if inherited != video.ages.inherited {
                outdated.inherited.push((video.id, inherited));
            }

            // Another new video may still have the cautious age that it was listed with.
            let is_kept = inherited > derived.max(of_film) && !matches!(cause, AgeCause::Listed(_));
            let of_source = video.cut_from.and_then(|source| self.rated_age(source));
            let own = if is_kept { of_source.max(inherited) } else { of_source };
            if own > video.ages.stated.years() {
                outdated.own.extend(own.map(|age| (video.id, age)));
            }
        }
        outdated
    }

    /// Lists the videos that may have their age from this one.
    #[must_use]
    pub fn heirs_of_age(&self, id: VideoId) -> Vec<VideoId> {
        self.affected_by(&[id], AgeCause::Changed(&[id])).iter().map(|video| video.id).collect()
    }

    /// Lists these videos, the others of their films and series, and the equal files and cuts of all those.
    fn affected_by(&self, ids: &[VideoId], cause: AgeCause<'_>) -> Vec<&VideoSummary> {
        let mut affected = BTreeSet::new();
        let mut series_folders = BTreeSet::new();
        for video in ids.iter().filter_map(|id| self.video(*id)) {
            affected.insert(video.id);
            let has_age = video.ages.stated.years().is_some();
            let is_rated = matches!(cause, AgeCause::Rated(_));

            // An extra does not rate its film, but any new file of a film may leave that unrated.
            if video.kind != VideoKind::Extra {
                let works = self.works_named_by(video).into_iter();
                affected.extend(works.chain(self.extras_of(video)).map(|other| other.id));
            }
            if video.kind == VideoKind::Episode {
                affected
                    .extend(self.named(&self.titles.extras, &video.name_key).map(|extra| extra.id));
            }
            if (has_age && video.ages.of_series.is_some()) || is_rated {
                series_folders.extend(folder_of_series(&video.folder, video.series()));
            }
        }
        for folder in &series_folders {
            affected.extend(
                self.by_folder(folder).flat_map(|(_, videos)| videos).map(|video| video.id),
            );
        }

        let mut unvisited = Vec::from_iter(affected.iter().copied());
        while let Some(video) = unvisited.pop().and_then(|id| self.video(id)) {
            let equals = self.equal_files(video).map(|equal| equal.id);
            unvisited.extend(
                equals.chain(self.cut_index.all_with(video.id)).filter(|id| affected.insert(*id)),
            );
        }
        affected.into_iter().filter_map(|id| self.video(id)).collect()
    }

    /// Returns an age that is at least what a video with this file will inherit once it is listed. Only then is it known
    /// which other files of its film are its copies.
    #[must_use]
    pub fn age_for_new(&self, video: &VideoRecord, sha256: Hash) -> Option<u8> {
        let summary = VideoSummary::new(video, None);
        let mut related = self.works_named_by(&summary);
        if summary.ages.stated == MinimumAge::Unrated {
            related.extend(self.videos_of_file(sha256));
        }

        let of_related = related.into_iter().filter_map(|other| self.age_with_film(other)).max();
        of_related.max(self.inherited_age_for(&summary, &SeriesFolders::of(self), SOURCES_MAX))
    }

    /// Returns the strictest age that a video or its film states, or else an equal file. Unlike the stored
    /// ages, this is also right while no account has an age limit.
    #[must_use]
    pub fn rated_age(&self, id: VideoId) -> Option<u8> {
        let video = self.video(id)?;
        self.age_with_film(video).or_else(|| self.age_of_equal_files(video))
    }

    fn age_of_equal_files(&self, video: &VideoSummary) -> Option<u8> {
        self.equal_files(video).filter_map(|equal| self.age_with_film(equal)).max()
    }

    fn strictest_age(
        &self,
        video: &VideoSummary,
        series: &SeriesFolders<'_>,
        sources_left: usize,
    ) -> Option<u8> {
        self.age_with_film(video).max(self.inherited_age_for(video, series, sources_left))
    }

    fn inherited_age_for(
        &self,
        video: &VideoSummary,
        series: &SeriesFolders<'_>,
        sources_left: usize,
    ) -> Option<u8> {
        let mut strictest = None;
        if let Some(source) = video.cut_from.and_then(|id| self.video(id))
            && sources_left > 0
        {
            strictest = self.strictest_age(source, series, sources_left - 1);
        }

        // An extra has no `film_age` while one edition of its film is unrated.
        if video.kind == VideoKind::Extra {
            for work in self.works_named_by(video) {
                strictest = strictest.max(self.age_with_film(work));
            }
        }

        if video.ages.stated == MinimumAge::Unrated {
            strictest =
                strictest.max(series.age_in(&video.folder)).max(self.age_of_equal_files(video));
        }
        strictest
    }

    fn age_with_film(&self, video: &VideoSummary) -> Option<u8> {
        video.ages.stated.years().max(self.film_age_for(video))
    }

    fn film_age_for(&self, video: &VideoSummary) -> Option<u8> {
        match video.kind {
            VideoKind::Clip => None,
            // An extra gets an age only if all that it may belong to has one.
            VideoKind::Extra => {
                let mut strictest = None;
                for work in self.works_named_by(video) {
                    strictest = strictest.max(Some(self.age_with_film(work)?));
                }
                strictest
            }
            // Another edition may have another rating.
            VideoKind::Film | VideoKind::Episode => {
                let mut same_edition = self.related(video);
                same_edition
                    .retain(|(relation, _)| matches!(relation, Relation::Copy | Relation::Part));
                let strictest =
                    same_edition.iter().filter_map(|(_, other)| other.ages.stated.years()).max();
                if strictest > video.ages.stated.years() { strictest } else { None }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder(of_episode: &str) -> Option<String> {
        folder_of_series(&FolderPath::of_tag(of_episode), Some("Morgue (2019)"))
            .map(|folder| folder.as_str().to_owned())
    }

    #[test]
    fn a_series_has_the_folder_with_its_name() {
        assert_eq!(folder("TV/morgue {tvdb-7}/Disc 1").as_deref(), Some("TV/morgue {tvdb-7}"));
    }

    #[test]
    fn a_series_has_the_folder_around_its_season() {
        assert_eq!(folder("TV/Leichenhalle/Season 1").as_deref(), Some("TV/Leichenhalle"));
    }

    #[test]
    fn an_episode_among_other_videos_rates_no_folder() {
        assert_eq!(folder("Family/Downloads"), None);
    }
}
