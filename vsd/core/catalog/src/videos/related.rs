//! The videos that are shown as one: the copies of a film or an episode, and the parts, editions and extras of a film.
//!
//! All of this includes the trash, and ignores who sees what.

use std::collections::BTreeSet;

use vs_core::natural::NaturalKey;
use vs_library::naming::VideoKind;
use vsd_core_state::meta::table::VideoRecord;

use super::{store::Catalog, title_index::ByName, video::VideoSummary};

/// What a video is to another one. They sort in the order of watching.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Relation {
    Part,
    Edition,
    Extra,
    Copy,
}

impl Catalog {
    /// Lists the videos of the same owner that are shown together with this one. An extra has none.
    #[must_use]
    pub fn related<'a>(&'a self, video: &'a VideoSummary) -> Vec<(Relation, &'a VideoSummary)> {
        let mut related = Vec::from_iter(self.copies(video).map(|copy| (Relation::Copy, copy)));

        if let Some(film) = &video.film {
            for other in self.named(&self.titles.films, &film.key) {
                // A video of the same cut that is no copy is another film with this name.
                let Some(cut) =
                    other.film.as_ref().map(|it| &it.cut).filter(|cut| **cut != film.cut)
                else {
                    continue;
                };
                related.push((
                    if cut.edition == film.cut.edition {
                        Relation::Part
                    } else {
                        Relation::Edition
                    },
                    other,
                ));
            }
            related.extend(self.extras_of(video).map(|extra| (Relation::Extra, extra)));
        }

        related.retain(|(_, other)| other.access.owner == video.access.owner);
        related.sort_by(|(a, one), (b, other)| a.cmp(b).then_with(|| one.cmp_by_name(other)));
        related
    }

    /// Lists the videos of any owner that a video may be a copy, a part or an extra of. It goes by names alone, so the video
    /// need not be in the catalog.
    #[must_use]
    pub fn works_of(&self, video: &VideoRecord) -> Vec<&VideoSummary> {
        self.works_named_by(&VideoSummary::new(video, None))
    }

    /// Lists the extras of a film, of any owner.
    pub fn extras_of<'a>(
        &'a self,
        video: &'a VideoSummary,
    ) -> impl Iterator<Item = &'a VideoSummary> {
        let names = video.film.iter().flat_map(|film| BTreeSet::from([&film.key, &film.title_key]));
        names.flat_map(|name| self.named(&self.titles.extras, name))
    }

    pub(super) fn works_named_by(&self, video: &VideoSummary) -> Vec<&VideoSummary> {
        let titles = &self.titles;
        let mut works: Vec<_> = match (&video.film, video.kind) {
            (Some(film), _) => self.named(&titles.films, &film.key).collect(),
            (None, VideoKind::Extra) => [&titles.films, &titles.retitled, &titles.series]
                .into_iter()
                .flat_map(|index| self.named(index, &video.name_key))
                .collect(),
            (None, _) => video
                .work
                .into_iter()
                .flat_map(|work| self.copy_index.all_with(work))
                .filter_map(|id| self.video(id))
                .collect(),
        };
        works.retain(|work| work.id != video.id && work.kind != VideoKind::Extra);
        works
    }

    pub(super) fn named<'a>(
        &'a self,
        index: &'a ByName,
        name: &NaturalKey,
    ) -> impl Iterator<Item = &'a VideoSummary> + use<'a> {
        index.get(name).into_iter().flatten().filter_map(|list_key| self.video_at(list_key))
    }
}
