//! Conversions for folders, playlists, the facts of videos and the preferences of viewers.

use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    text::counted,
};
use vs_library::{
    about::{About, Actor},
    dates::date::{DateSource, RecordedDate},
    field::Field,
    folder::{FOLDER_TAG, FolderPath},
    marks::{Mark, MarkKind, Skips},
    name_pattern::{MatchKind, NamePattern, VideoNames},
    naming::{TitleParts, VideoFacts, VideoKind},
    patch::VideoPatch,
    watching::Languages,
};

use crate::v1::{self, change_playlist_request::Change, entry::Item};

impl v1::Stream {
    /// # Errors
    /// If the message has no valid id.
    pub fn video_id(&self) -> Result<VideoId, Failure> {
        parse_video_id(&self.video)
    }
}

fn parse_video_id(text: &str) -> Result<VideoId, Failure> {
    text.parse()
        .map_err(|_| Failure::new(ErrorCode::Internal, format!("invalid video id `{text}`")))
}

impl v1::Video {
    /// # Errors
    /// If the message has no valid id.
    pub fn video_id(&self) -> Result<VideoId, Failure> {
        parse_video_id(&self.id)
    }

    #[must_use]
    pub fn folder(&self) -> FolderPath {
        let tag = self.tags.iter().find(|tag| tag.key == FOLDER_TAG);
        tag.map(|tag| FolderPath::of_tag(&tag.value)).unwrap_or_default()
    }

    /// Returns how a loosely typed name matches this video, if it does.
    #[must_use]
    pub fn match_kind(&self, pattern: &NamePattern) -> Option<MatchKind> {
        pattern.match_kind(VideoNames {
            title: &self.title,
            file_name: &self.file_name,
            folder: &self.folder(),
        })
    }

    #[must_use]
    pub fn video_kind(&self) -> VideoKind {
        self.kind().into()
    }

    /// Returns the parts of the title, and works them out for a video that has none.
    #[must_use]
    pub fn parts(&self) -> TitleParts<'_> {
        if let Some(v1::TitleParts { label, name, cut }) = &self.title_parts {
            return TitleParts { label, name, cut };
        }
        let whole = if self.series.is_empty() { &self.extra_of } else { &self.series };
        TitleParts::of(&self.title, self.video_kind(), whole, self.year)
    }

    /// What a search has found in it, the best first.
    pub fn moments(&self) -> impl Iterator<Item = &v1::Moment> {
        self.best_moment.as_deref().into_iter().chain(&self.further_moments)
    }
}

impl v1::Series {
    /// Returns the size of the series in words, such as `2 seasons · 20 episodes`.
    #[must_use]
    pub fn counts(&self) -> String {
        let episodes = counted(self.episodes, "episode");
        if self.seasons > 1 { format!("{} seasons · {episodes}", self.seasons) } else { episodes }
    }
}

impl v1::PlaylistKind {
    /// As JSON has it. Those of the two personal kinds also name the caller's playlist of that kind.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Named => "named",
            Self::Favourites => "favourites",
            Self::WatchLater => "watch-later",
        }
    }
}

impl v1::ChangePlaylistRequest {
    #[must_use]
    pub fn of(playlist: &str, change: Change) -> Self {
        Self { playlist: playlist.to_owned(), change: Some(change), dry_run: false }
    }

    /// Adds videos at the end of a playlist, or takes them out of it.
    #[must_use]
    pub fn setting(playlist: &str, videos: Vec<String>, is_in: bool) -> Self {
        let change = if is_in {
            Change::Add(v1::PlaceVideos { videos, ..Default::default() })
        } else {
            Change::Remove(v1::RemoveVideos { videos })
        };
        Self::of(playlist, change)
    }
}

impl v1::About {
    /// Formats the rating, if there is one, as in `★ 7.4`.
    #[must_use]
    pub fn rating(&self) -> Option<String> {
        self.rating_tenths.map(|tenths| format!("★ {}.{}", tenths / 10, tenths % 10))
    }
}

impl v1::BrowseRequest {
    /// Asks for the start of a list.
    #[must_use]
    pub fn of(shelf: v1::Shelf, name: &str, limit: u32) -> Self {
        Self { shelf: shelf.into(), name: name.to_owned(), limit, ..Self::default() }
    }
}

impl v1::BrowseResponse {
    /// Returns the listed items, skipping those of a kind that this build does not know.
    pub fn items(&self) -> impl Iterator<Item = &Item> {
        self.entries.iter().filter_map(|entry| entry.item.as_ref())
    }

    pub fn videos(&self) -> impl Iterator<Item = &v1::Video> {
        self.items().filter_map(|item| match item {
            Item::Video(video) => Some(video),
            _ => None,
        })
    }

    pub fn folders(&self) -> impl Iterator<Item = &v1::Folder> {
        self.items().filter_map(|item| match item {
            Item::Folder(folder) => Some(folder),
            _ => None,
        })
    }

    pub fn all_series(&self) -> impl Iterator<Item = &v1::Series> {
        self.items().filter_map(|item| match item {
            Item::Series(series) => Some(series),
            _ => None,
        })
    }

    pub fn playlists(&self) -> impl Iterator<Item = &v1::Playlist> {
        self.items().filter_map(|item| match item {
            Item::Playlist(playlist) => Some(playlist),
            _ => None,
        })
    }

    pub fn groups(&self) -> impl Iterator<Item = &v1::ClipGroup> {
        self.items().filter_map(|item| match item {
            Item::Group(group) => Some(group),
            _ => None,
        })
    }

    /// The offset of the page after the one that began at `offset`, if there is one.
    #[must_use]
    pub fn next_offset(&self, offset: u64) -> Option<u64> {
        let next = offset.saturating_add(self.entries.len() as u64);
        (next < self.total).then_some(next)
    }
}

impl From<v1::VideoFacts> for VideoFacts {
    fn from(facts: v1::VideoFacts) -> Self {
        Self {
            kind: facts.kind.map(|_| facts.kind().into()),
            source_folder: facts.source_folder.as_deref().map(FolderPath::of_tag),
            is_title_set: facts.title_is_set,
            series: facts.series,
            season: facts.season,
            episode: facts.episode,
            year: facts.year,
            recorded_ms: facts.recorded_at_ms,
            edition: facts.edition,
            extra_of: facts.extra_of,
            renamed_to: facts.renamed_to,
            about: facts.about.map(|about| Box::new((*about).into())),
            about_series: facts.about_series.map(|about| Box::new((*about).into())),
            chapters: facts.chapters.iter().map(Into::into).collect(),
            replaced_ms: facts.replaced_at_ms,
            marks: facts.marks.map(|marks| marks.items.iter().map(Into::into).collect()),
            peak_viewers: facts.peak_viewers,
            date: facts.date.map(Into::into),
            sidecar_date: facts.sidecar_date.map(Into::into),
            date_clues: facts.date_clues.map(Into::into),
            // A later release may know more fields.
            absent: facts.absent.iter().filter_map(|name| Field::parse(name).ok()).collect(),
            cut_from: facts.cut_from.parse().ok(),
            kept: facts.kept.map(|kept| Box::new((*kept).into())),
        }
    }
}

impl From<VideoFacts> for v1::VideoFacts {
    fn from(facts: VideoFacts) -> Self {
        Self {
            source_folder: facts.source_folder.map(|folder| folder.as_str().to_owned()),
            title_is_set: facts.is_title_set,
            series: facts.series,
            season: facts.season,
            episode: facts.episode,
            year: facts.year,
            recorded_at_ms: facts.recorded_ms,
            kind: facts.kind.map(|kind| v1::VideoKind::from(kind).into()),
            edition: facts.edition,
            extra_of: facts.extra_of,
            renamed_to: facts.renamed_to,
            about: facts.about.map(|about| Box::new((*about).into())),
            about_series: facts.about_series.map(|about| Box::new((*about).into())),
            chapters: facts.chapters.iter().map(Into::into).collect(),
            replaced_at_ms: facts.replaced_ms,
            marks: facts
                .marks
                .map(|marks| v1::Marks { items: marks.into_iter().map(Into::into).collect() }),
            peak_viewers: facts.peak_viewers,
            date: facts.date.map(Into::into),
            sidecar_date: facts.sidecar_date.map(Into::into),
            date_clues: facts.date_clues.map(Into::into),
            absent: facts.absent.iter().map(|field| field.name().to_owned()).collect(),
            cut_from: facts.cut_from.map(|id| id.to_string()).unwrap_or_default(),
            kept: facts.kept.map(|kept| Box::new((*kept).into())),
        }
    }
}

impl From<v1::VideoKind> for VideoKind {
    fn from(kind: v1::VideoKind) -> Self {
        match kind {
            v1::VideoKind::Clip => Self::Clip,
            v1::VideoKind::Film => Self::Film,
            v1::VideoKind::Episode => Self::Episode,
            v1::VideoKind::Extra => Self::Extra,
        }
    }
}

impl From<VideoKind> for v1::VideoKind {
    fn from(kind: VideoKind) -> Self {
        match kind {
            VideoKind::Clip => Self::Clip,
            VideoKind::Film => Self::Film,
            VideoKind::Episode => Self::Episode,
            VideoKind::Extra => Self::Extra,
        }
    }
}

impl From<v1::About> for About {
    fn from(about: v1::About) -> Self {
        let v1::About { plot, year, genres, directors, cast, rating_tenths, age_rating, set } =
            about;
        let cast = cast.into_iter().map(|v1::Actor { name, role }| Actor { name, role }).collect();
        Self { plot, year, genres, directors, cast, rating_tenths, age_rating, set }
    }
}

impl From<About> for v1::About {
    fn from(about: About) -> Self {
        let About { plot, year, genres, directors, cast, rating_tenths, age_rating, set } = about;
        let cast = cast.into_iter().map(|Actor { name, role }| v1::Actor { name, role }).collect();
        Self { plot, year, genres, directors, cast, rating_tenths, age_rating, set }
    }
}

impl v1::VideoSettings {
    /// What was said of the video.
    #[must_use]
    pub fn video_facts(&self) -> VideoFacts {
        self.facts.as_deref().cloned().unwrap_or_default().into()
    }
}

impl From<v1::Languages> for Languages {
    fn from(v1::Languages { audio, subtitles }: v1::Languages) -> Self {
        Self { audio, subtitles }
    }
}

impl From<Languages> for v1::Languages {
    fn from(Languages { audio, subtitles }: Languages) -> Self {
        Self { audio, subtitles }
    }
}

impl From<v1::MarkKind> for MarkKind {
    fn from(kind: v1::MarkKind) -> Self {
        match kind {
            v1::MarkKind::Intro => Self::Intro,
            v1::MarkKind::Recap => Self::Recap,
            v1::MarkKind::Credits => Self::Credits,
            v1::MarkKind::Sponsor => Self::Sponsor,
        }
    }
}

impl From<MarkKind> for v1::MarkKind {
    fn from(kind: MarkKind) -> Self {
        match kind {
            MarkKind::Intro => Self::Intro,
            MarkKind::Recap => Self::Recap,
            MarkKind::Credits => Self::Credits,
            MarkKind::Sponsor => Self::Sponsor,
        }
    }
}

impl From<&v1::Mark> for Mark {
    fn from(mark: &v1::Mark) -> Self {
        Self { kind: mark.kind().into(), start_ms: mark.start_ms, end_ms: mark.end_ms }
    }
}

impl From<Mark> for v1::Mark {
    fn from(Mark { kind, start_ms, end_ms }: Mark) -> Self {
        Self { kind: v1::MarkKind::from(kind).into(), start_ms, end_ms }
    }
}

impl From<v1::Skips> for Skips {
    fn from(skips: v1::Skips) -> Self {
        skips.kinds().map(Into::into).collect()
    }
}

impl From<Skips> for v1::Skips {
    fn from(skips: Skips) -> Self {
        Self { kinds: skips.into_iter().map(|kind| v1::MarkKind::from(kind).into()).collect() }
    }
}

impl From<TitleParts<'_>> for v1::TitleParts {
    fn from(TitleParts { label, name, cut }: TitleParts<'_>) -> Self {
        Self { label: label.to_owned(), name: name.to_owned(), cut: cut.to_owned() }
    }
}

impl v1::EditVideoRequest {
    /// Returns a request that applies the patch, and changes nothing else.
    #[must_use]
    pub fn of_patch(patch: &VideoPatch) -> Self {
        let mut facts = patch.to_facts(&VideoFacts::default());
        Self {
            is_new_edit: true,
            about: facts.about.take().map(|about| (*about).into()),
            facts: (!facts.is_empty()).then(|| facts.into()),
            clear: patch.clear.iter().map(|field| field.name().to_owned()).collect(),
            ..Self::default()
        }
    }

    /// Returns the part of the request that is judged as a new edit.
    ///
    /// # Errors
    /// If it clears an unknown field.
    pub fn patch(&self) -> Result<VideoPatch, Failure> {
        let facts = match &self.facts {
            Some(facts) if self.is_new_edit => facts.clone().into(),
            _ => v1::VideoFacts::default().into(),
        };
        let VideoFacts {
            kind,
            edition,
            extra_of,
            series,
            season,
            episode,
            year,
            recorded_ms,
            date,
            absent,
            ..
        } = facts;
        let About { genres, directors, cast, rating_tenths, age_rating, set, .. } =
            self.about.clone().unwrap_or_default().into();
        let clear = self.clear.iter().map(|name| Field::parse(name)).collect::<Result<_, _>>()?;
        Ok(VideoPatch {
            kind,
            edition,
            extra_of,
            series,
            season,
            episode,
            year,
            recorded: recorded_ms
                .map(|ms| RecordedDate::of_unsigned(ms, None, DateSource::Set))
                .or(date),
            genres,
            directors,
            cast,
            rating_tenths,
            age_rating,
            set,
            clear,
            absent,
        })
    }
}

impl v1::RelatedVideo {
    /// Such as `copy: Films/Heat - 720p.mp4`.
    #[must_use]
    pub fn label(&self) -> String {
        let remark = if self.is_narrower { " (more private)" } else { "" };
        format!("{}: {}{remark}", self.relation, self.path)
    }

    /// Whether a link to the film should have this video too. With a copy or an edition, a guest would see the film twice.
    #[must_use]
    pub fn is_shared_along(&self) -> bool {
        !self.is_narrower && matches!(self.relation.as_str(), "part" | "extra")
    }
}
