//! The cards of films, series, clips, folders and playlists, and how a list of them is laid out.

use maud::{Html, html};
use vs_core::{id::PlaylistId, text::counted, unit::format_length};
use vs_library::{
    artwork::PictureRole,
    camera_names::is_camera_name,
    folder::FolderPath,
    naming::{TitleParts, VideoKind},
    watching::is_begun,
};
use vs_wire::v1::{self, VideoStatus, entry::Item};
use vsd_base::call::Call;

use super::{
    titles::{dotted, season_name, short_title, spoken_date, when_made},
    urls::{self, ClipList},
    words::{DAY, date},
};

pub(crate) const PAGE_CARDS: u32 = 48;
/// How many moments of a video are shown at once. Further ones are folded away.
const OPEN_MOMENTS: usize = 2;

/// What a list is for, which decides what its cards say and where they lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// A film is its poster, and leads to its page.
    Browsing,
    /// Every video is a still, and plays.
    Playing,
    /// Cards are stills that play their video among the clips of the timeline.
    Timeline,
    /// Cards are stills that play their video, on the page of a film or a series, whose name they do not repeat.
    PartOfTitle,
    /// Every video is a still, and is followed by the next one of this playlist.
    Playlist(PlaylistId),
}

/// Draws the cards of one caller.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cards<'a> {
    pub(crate) call: &'a Call,
    pub(crate) purpose: Purpose,
}

/// What one card stands for.
#[derive(Clone, Copy, Debug)]
enum Subject<'a> {
    Video(&'a v1::Video),
    Film(&'a v1::Video),
    /// With the folder that it stands for, if any.
    Series(&'a v1::Series, Option<&'a v1::Folder>),
    Folder(&'a v1::Folder),
    Playlist(&'a v1::Playlist),
    Group(&'a v1::ClipGroup),
}

/// The shape of a picture. The policy allows no styles in the markup, so each has a class.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shape {
    Tall,
    Upright,
    Square,
    Classic,
    Wide,
}

/// What a card shows.
struct Card {
    url: String,
    title: String,
    second_line: String,
    picture: Option<String>,
    /// What lies over the picture.
    overlay: Html,
    is_watched: bool,
}

impl Subject<'_> {
    fn shape(self) -> Shape {
        match self {
            Self::Film(_) | Self::Series(..) => Shape::Upright,
            Self::Video(video) if video.video_kind() == VideoKind::Clip => {
                match (u64::from(video.width) * 100).checked_div(video.height.into()) {
                    Some(..62) => Shape::Tall,
                    Some(62..88) => Shape::Upright,
                    Some(88..115) => Shape::Square,
                    Some(115..155) => Shape::Classic,
                    Some(155..) | None => Shape::Wide,
                }
            }
            Self::Video(_) | Self::Folder(_) | Self::Playlist(_) | Self::Group(_) => Shape::Wide,
        }
    }

    /// False for a series, whose episodes may differ, and for a personal playlist, which needs no reminder.
    fn is_marked_private(self) -> bool {
        match self {
            Self::Video(video) | Self::Film(video) => video.private,
            Self::Folder(folder) | Self::Series(_, Some(folder)) => folder.viewers.is_some(),
            Self::Playlist(playlist) => {
                playlist.kind() == v1::PlaylistKind::Named && playlist.viewers.is_some()
            }
            Self::Series(_, None) | Self::Group(_) => false,
        }
    }
}

impl Shape {
    fn class(self) -> &'static str {
        match self {
            Self::Tall => "tall",
            Self::Upright => "upright",
            Self::Square => "square",
            Self::Classic => "classic",
            Self::Wide => "wide",
        }
    }
}

impl<'a> Cards<'a> {
    pub(crate) fn new(call: &'a Call, purpose: Purpose) -> Self {
        Self { call, purpose }
    }

    /// The entries of a list, over the width of the page.
    pub(crate) fn of_list(self, listed: &'a v1::BrowseResponse) -> Html {
        self.grid(&Vec::from_iter(listed.items().map(|item| self.subject_of(item))))
    }

    pub(crate) fn of_videos(self, videos: impl IntoIterator<Item = &'a v1::Video>) -> Html {
        self.grid(&Vec::from_iter(videos.into_iter().map(|video| self.subject_of_video(video))))
    }

    /// The start of a list, in one row that scrolls. Its last card leads to the rest, if there is any.
    pub(crate) fn shelf(self, listed: &'a v1::BrowseResponse, label: &str, all: &str) -> Html {
        let subjects = Vec::from_iter(listed.items().map(|item| self.subject_of(item)));
        let has_posters =
            subjects.iter().any(|it| matches!(it, Subject::Film(_) | Subject::Series(..)));
        html! {
            ul.cards.shelf.high[has_posters] aria-label=(label) {
                (self.items(&subjects))
                @if listed.next_offset(0).is_some() {
                    li.upright { a.rest href=(all) { "See all " (listed.total) } }
                }
            }
        }
    }

    fn grid(self, subjects: &[Subject<'_>]) -> Html {
        let are_all = |shape| subjects.iter().all(|subject| subject.shape() == shape);
        let layout = match (are_all(Shape::Wide), are_all(Shape::Upright)) {
            _ if self.purpose == Purpose::Timeline => "gallery",
            (true, _) => "grid",
            (_, true) => "wall",
            _ => "mosaic",
        };
        html! { ul class={ "cards " (layout) } { (self.items(subjects)) } }
    }

    fn subject_of(self, item: &'a Item) -> Subject<'a> {
        match item {
            Item::Video(video) => self.subject_of_video(video),
            Item::Series(series) => Subject::Series(series, None),
            Item::Playlist(playlist) => Subject::Playlist(playlist),
            Item::Group(group) => Subject::Group(group),
            // A visitor has no page of a film or a series, and would miss what else the folder has.
            Item::Folder(folder) if self.call.link.is_some() => Subject::Folder(folder),
            Item::Folder(folder) => match (&folder.film, &folder.series) {
                (Some(film), _) => Subject::Film(film),
                (_, Some(series)) => Subject::Series(series, Some(folder)),
                _ => Subject::Folder(folder),
            },
        }
    }

    fn subject_of_video(self, video: &'a v1::Video) -> Subject<'a> {
        let is_poster = self.purpose == Purpose::Browsing
            && video.video_kind() == VideoKind::Film
            && video.status() == VideoStatus::Ready
            && video.moments().next().is_none();
        if is_poster { Subject::Film(video) } else { Subject::Video(video) }
    }

    fn items(self, subjects: &[Subject<'_>]) -> Html {
        html! { @for subject in subjects { (self.item(*subject)) } }
    }

    fn item(self, subject: Subject<'_>) -> Html {
        let card = match subject {
            Subject::Video(video) => self.video_card(video),
            Subject::Film(film) => self.film_card(film),
            Subject::Series(series, _) => self.series_card(series),
            Subject::Folder(folder) => self.folder_card(folder),
            Subject::Playlist(playlist) => self.playlist_card(playlist),
            Subject::Group(group) => self.group_card(group),
        };

        let is_untitled = self.purpose == Purpose::Timeline && is_camera_name(&card.title);
        let name = match subject {
            Subject::Video(video) if is_untitled => spoken_date(video),
            _ => card.title,
        };

        // The text comes first, so that the name of the link begins with the title.
        html! {
            li class=(subject.shape().class()) {
                a href=(card.url) {
                    strong.unseen[is_untitled] dir="auto" { (name) }
                    span.muted dir="auto" aria-hidden=[is_untitled.then_some("true")] { (card.second_line) }
                    .poster.stack[matches!(subject, Subject::Folder(_) | Subject::Playlist(_) | Subject::Group(_))] {
                        @if let Some(picture) = card.picture { img src=(picture) alt="" loading="lazy"; }
                        .marks {
                            @if card.is_watched { span.watched { "Watched" } }
                            @if subject.is_marked_private() && self.call.link.is_none() { span { "Private" } }
                        }
                        (card.overlay)
                    }
                }
                @if let Subject::Video(video) | Subject::Film(video) = subject {
                    (moments(self.call, video))
                    @if self.call.link.is_none() {
                        label.pick {
                            input type="checkbox" name="video" value=(video.id) form="selection"
                                aria-label={ "Select " (if is_untitled { &name } else { &video.title }) };
                        }
                    }
                }
            }
        }
    }

    fn video_card(self, video: &v1::Video) -> Card {
        let list = match self.purpose {
            Purpose::Playlist(id) => ClipList { playlist: Some(id), ..ClipList::default() },
            purpose => ClipList { timeline: purpose == Purpose::Timeline, ..ClipList::default() },
        };
        let url = match &video.best_moment {
            Some(moment) => urls::watch_page_at(self.call, &video.id, moment.start_ms),
            None => urls::play(self.call, &video.id, list),
        };
        let (title, second_line) = self.texts_of(video);
        let has_picture = matches!(video.status(), VideoStatus::Ready | VideoStatus::Trashed);

        // A moment without words was found by its picture.
        let picture = match &video.best_moment {
            _ if !has_picture => None,
            Some(moment) if moment.excerpt.is_empty() => {
                Some(urls::frame(self.call, &video.id, moment.start_ms))
            }
            _ => self.picture(&video.id, PictureRole::Still),
        };

        Card {
            url,
            title,
            second_line,
            picture,
            overlay: html! { span.corner { (state_of(video)) } (progress_in(video)) },
            is_watched: video.watched,
        }
    }

    /// The title and the second line.
    fn texts_of(self, video: &v1::Video) -> (String, String) {
        if video.status() == VideoStatus::Trashed {
            let until = date(video.purge_at_ms, DAY).unwrap_or_default();
            return (video.title.clone(), format!("Kept until {until}"));
        }

        let TitleParts { name: film, cut, .. } = video.parts();
        match (video.video_kind(), self.purpose) {
            (VideoKind::Extra, Purpose::PartOfTitle) => {
                (video.parts().name.to_owned(), String::new())
            }
            (VideoKind::Film, Purpose::PartOfTitle) if !cut.is_empty() => {
                (cut.to_owned(), String::new())
            }
            (VideoKind::Film, _) => (film.to_owned(), dotted([&when_made(video), cut])),
            (_, Purpose::PartOfTitle) => (short_title(video), first_line(&video.description)),
            _ if video.series.is_empty() => (short_title(video), when_made(video)),
            _ => (short_title(video), dotted([&video.series, &season_name(video.season)])),
        }
    }

    fn film_card(self, film: &v1::Video) -> Card {
        let TitleParts { name, cut, .. } = film.parts();
        let year = film.year.map(|year| year.to_string()).unwrap_or_default();
        let url = match self.call.link {
            Some(_) => urls::play(self.call, &film.id, ClipList::default()),
            None => urls::film_page(&film.id),
        };

        Card {
            url,
            title: name.to_owned(),
            second_line: dotted([&year, cut]),
            picture: self.picture(&film.id, PictureRole::Poster),
            overlay: html! { @if film.damaged { span.corner { "Damaged" } } (progress_in(film)) },
            is_watched: film.watched,
        }
    }

    fn series_card(self, series: &v1::Series) -> Card {
        let is_watched = series.watched == series.episodes;
        Card {
            url: urls::series_page(&series.name),
            title: series.name.clone(),
            second_line: series.counts(),
            picture: self.picture(&series.cover, PictureRole::Poster),
            overlay: html! {
                @if series.watched > 0 && !is_watched { (progress(series.watched, series.episodes)) }
            },
            is_watched,
        }
    }

    fn folder_card(self, folder: &v1::Folder) -> Card {
        let path = FolderPath::of_tag(&folder.path);
        Card {
            url: urls::folder_page_for(self.call, &path),
            title: path.name().to_owned(),
            second_line: format!("Folder · {}", folder.counts()),
            picture: self.picture(&folder.cover, PictureRole::Still),
            overlay: Html::default(),
            is_watched: false,
        }
    }

    fn playlist_card(self, playlist: &v1::Playlist) -> Card {
        let owner = if playlist.is_own { "" } else { &playlist.owner };
        Card {
            url: urls::playlist_page(self.call, &playlist.id),
            title: playlist.name.clone(),
            second_line: dotted([&counted(playlist.videos, "video"), owner]),
            picture: self.picture(&playlist.cover, PictureRole::Still),
            overlay: Html::default(),
            is_watched: false,
        }
    }

    fn group_card(self, group: &v1::ClipGroup) -> Card {
        let path =
            if group.shelf() == v1::Shelf::Batch { "/browse/batch" } else { "/browse/period" };
        Card {
            url: urls::with_query(path, &[("name", &group.name)]),
            title: group.title.clone(),
            second_line: counted(group.videos, "clip"),
            picture: self.picture(&group.cover, PictureRole::Still),
            overlay: Html::default(),
            is_watched: false,
        }
    }

    fn picture(self, video: &str, role: PictureRole) -> Option<String> {
        (!video.is_empty()).then(|| urls::picture(self.call, video, role))
    }
}

/// Returns a card's status text: the video's duration, the time left, or a state such as "Live" or "Damaged".
fn state_of(video: &v1::Video) -> String {
    match video.status() {
        _ if video.stream() == v1::StreamState::Live => "Live".to_owned(),
        _ if video.stream().is_open() => "Scheduled".to_owned(),
        VideoStatus::Failed => "Cannot be played".to_owned(),
        _ if video.damaged => "Damaged".to_owned(),
        VideoStatus::Ready if is_begun(video.position_ms, video.duration_ms) => {
            format!("{} left", format_length(video.duration_ms.saturating_sub(video.position_ms)))
        }
        VideoStatus::Ready | VideoStatus::Trashed => format_length(video.duration_ms),
        _ => "Processing".to_owned(),
    }
}

/// As much of a plot as a card can show.
fn first_line(plot: &str) -> String {
    const CHARS_MAX: usize = 200;
    plot.lines().next().unwrap_or_default().chars().take(CHARS_MAX).collect()
}

/// What a search has found in a video, as links that play from there.
fn moments(call: &Call, video: &v1::Video) -> Html {
    let link = |moment: &v1::Moment| {
        html! {
            a.moment href=(urls::watch_page_at(call, &video.id, moment.start_ms)) {
                b { (format_length(moment.start_ms)) } " " span dir="auto" { (moment.excerpt) }
            }
        }
    };
    let folded: Vec<_> = video.moments().skip(OPEN_MOMENTS).collect();

    html! {
        @for moment in video.moments().take(OPEN_MOMENTS) { (link(moment)) }
        @if !folded.is_empty() {
            details {
                summary.muted { (counted(folded.len(), "more moment")) }
                @for moment in folded { (link(moment)) }
            }
        }
    }
}

fn progress_in(video: &v1::Video) -> Html {
    let &v1::Video { position_ms, duration_ms, .. } = video;
    html! { @if is_begun(position_ms, duration_ms) { (progress(position_ms, duration_ms)) } }
}

fn progress(done: u64, all: u64) -> Html {
    html! { progress value=(done) max=(all) aria-hidden="true" {} }
}

pub(crate) fn more_button(url: Option<String>) -> Html {
    html! { @if let Some(url) = url { .empty { a.button rel="next" href=(url) { "Show more" } } } }
}

/// The button that plays the clips of a list in turn, if it has several.
pub(crate) fn play_all_button(call: &Call, listed: &v1::BrowseResponse, timeline: bool) -> Html {
    let is_clip = |video: &&v1::Video| {
        video.video_kind() == VideoKind::Clip && video.status() == VideoStatus::Ready
    };
    let clips: Vec<_> = listed.videos().filter(is_clip).collect();

    html! {
        @if let [first, _, ..] = clips[..] {
            a.button.primary href=(urls::play(call, &first.id, ClipList { timeline, all: true, playlist: None })) {
                "Play all"
            }
        }
    }
}
