//! What the library's screen shows, and what each key does to it. It does no I/O.
//!
//! Every letter starts a search, so all else is on keys with ctrl.

use std::time::Duration;

use crossterm::event::{KeyCode, KeyEvent};
use ratatui::layout::Rect;
use vs_core::{error::Exit, limit::PAGE_ITEMS_MAX};
use vs_wire::v1::{self, Order, PlaylistKind, Shelf, create_token_request::Grant};

use super::{
    arrangement::{Direction, Viewport},
    change::{Change, Edit},
    listing::Listing,
    playlists::Membership,
    related::RelatedChoice,
    row::{Place, Row},
    row_text::name_of,
    typing::{is_typing, type_into, with_control},
};

/// All keys, as the help shows them.
pub(super) const HELP: &[(&str, &str)] = &[
    ("a-z 0-9 /", "search; part of a title is enough"),
    ("ctrl-w ctrl-u", "delete a word, or the whole line"),
    ("ctrl-v ctrl-n", "search pictures or words; go to a video's next match"),
    ("arrows", "move; also page up, page down, home, end"),
    ("enter", "play a video, or open a list"),
    ("esc", "clear the selection, or go back"),
    ("ctrl-e", "list the editions and extras of a film or a series"),
    ("ctrl-o", "change the sort order"),
    ("ctrl-g", "toggle posters or list"),
    ("tab", "select a video, to change several at once"),
    ("ctrl-k", "mark as watched, or as not watched"),
    ("ctrl-y ctrl-a", "toggle favourite; add to Watch later"),
    ("ctrl-p", "add to a playlist, or remove from it"),
    ("ctrl-r ctrl-t", "rename; add or remove a tag"),
    ("ctrl-f", "move to another folder"),
    ("ctrl-s", "share videos, a folder or a playlist by link"),
    ("ctrl-x", "move to the trash"),
    ("ctrl-z", "undo the last change; repeat to undo more"),
    ("ctrl-l", "reload the list and its pictures"),
    ("ctrl-q ctrl-d", "quit"),
];
/// As many as can be moved together.
const SELECTED_MAX: usize = PAGE_ITEMS_MAX as usize;

/// What a key asks for beyond the screen.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Request {
    Play {
        video: String,
        moment: Option<Duration>,
    },
    PlayFrom {
        playlist: String,
        video: String,
    },
    Change(Change),
    /// A change of which the user has said whether it is for related videos too.
    Decided(Change),
    Undo,
    Reload,
    Exit(Exit),
}

/// Where typed letters go.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Mode {
    Browsing,
    Searching,
    Editing {
        field: Field,
        videos: Vec<String>,
        text: String,
    },
    /// `y` makes the change, and any other key drops it.
    Confirming {
        question: String,
        change: Change,
    },
    /// Lists related videos. `a` changes them too, `o` only the chosen ones, and any other key nothing.
    Choosing(Box<RelatedChoice>),
    Help,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Field {
    Title,
    Tag,
    Folder,
    Playlist,
}

/// What a key can do to videos.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Mark,
    Rename,
    Move,
    Tag,
    Share,
    Trash,
    Favourite,
    WatchLater,
    Playlist,
}

impl Action {
    /// The action of a letter that was pressed with ctrl.
    fn of_letter(letter: char) -> Option<Self> {
        Some(match letter {
            'k' => Self::Mark,
            'r' => Self::Rename,
            'f' => Self::Move,
            't' => Self::Tag,
            's' => Self::Share,
            'x' => Self::Trash,
            'y' => Self::Favourite,
            'a' => Self::WatchLater,
            'p' => Self::Playlist,
            _ => return None,
        })
    }
}

/// All that the screen shows but pictures and previews.
#[derive(Debug)]
pub(super) struct State {
    pub(super) listing: Listing,
    /// The lists that have led here, the first screen first.
    trail: Vec<Listing>,
    pub(super) mode: Mode,
    /// Shown until the next key.
    pub(super) message: Option<String>,
    /// The library's most urgent problem, or nothing.
    pub(super) banner: String,
    /// In the order in which they were selected, from any lists.
    pub(super) selected: Vec<v1::Video>,
    /// Whether the user prefers pictures to lines, once they have chosen.
    prefers_wall: Option<bool>,
    /// Whether the screen and the terminal allow posters.
    allows_wall: bool,
}

impl State {
    pub(super) fn new(search: Option<String>) -> Self {
        let mut state = Self {
            listing: Listing::new(Place::Home),
            trail: Vec::new(),
            mode: Mode::Browsing,
            message: None,
            banner: String::new(),
            selected: Vec::new(),
            prefers_wall: None,
            allows_wall: false,
        };
        if let Some(words) = search {
            state.open(Place::Shelf(Shelf::Search, words));
        }
        state
    }

    pub(super) fn can_go_back(&self) -> bool {
        !self.trail.is_empty()
    }

    pub(super) fn is_selected(&self, video: &v1::Video) -> bool {
        self.selected.iter().any(|selected| selected.id == video.id)
    }

    /// Arranges the list for a screen.
    pub(super) fn fit(&mut self, screen: Rect, draws_pictures: bool) {
        self.allows_wall = draws_pictures && Viewport::fits_wall(screen);
        self.listing.fit(Viewport::new(screen, self.allows_wall && self.wants_wall()));
    }

    fn wants_wall(&self) -> bool {
        self.prefers_wall.unwrap_or_else(|| self.listing.place.suits_wall())
    }

    /// Whether a key acts on a row, and so has to wait for the rows of the keys before it.
    pub(super) fn needs_rows(&self, key: KeyEvent) -> bool {
        let is_about_list = matches!(self.mode, Mode::Browsing | Mode::Searching);
        let leaves = key.code == KeyCode::Esc
            || (key.code == KeyCode::Left && !self.listing.viewport().is_wall)
            || matches!(with_control(key), Some('c' | 'd' | 'q' | 'z' | 'o' | 'v'));
        is_about_list && !leaves && !is_typing(key)
    }

    pub(super) fn press(&mut self, key: KeyEvent) -> Option<Request> {
        self.message = None;
        let is_editing = matches!(self.mode, Mode::Editing { .. });
        let has_typed = self.mode == Mode::Searching && self.listing.place.search() != Some("");
        match with_control(key) {
            Some('c') => return Some(Request::Exit(Exit::Interrupted)),
            // As in a shell, ctrl-d quits only on an empty line.
            Some('d') if has_typed => return None,
            Some('d' | 'q') if !is_editing => return Some(Request::Exit(Exit::Ok)),
            _ => {}
        }

        match &self.mode {
            Mode::Help => self.mode = Mode::Browsing,
            Mode::Editing { .. } => return self.edit(key).map(Request::Change),
            Mode::Confirming { change, .. } => {
                let confirmed = (key == KeyCode::Char('y').into()).then(|| change.clone());
                self.message = confirmed.is_none().then(|| "nothing was changed".to_owned());
                self.mode = Mode::Browsing;
                return confirmed.map(Request::Change);
            }
            Mode::Choosing(choice) => {
                let answers = [('a', &choice.all), ('o', &choice.chosen_only)];
                let decided = answers
                    .into_iter()
                    .find(|(letter, _)| key == KeyCode::Char(*letter).into())
                    .map(|(_, change)| change.clone());
                self.message = decided.is_none().then(|| "nothing was changed".to_owned());
                self.mode = Mode::Browsing;
                return decided.map(Request::Decided);
            }
            Mode::Searching if is_typing(key) => self.search(key),
            Mode::Searching | Mode::Browsing => {
                return match with_control(key) {
                    Some(letter) => self.command(key, letter),
                    None => self.navigate(key),
                };
            }
        }
        None
    }

    fn navigate(&mut self, key: KeyEvent) -> Option<Request> {
        let listing = &mut self.listing;
        let is_search = listing.place.search().is_some();
        let page = listing.viewport().height();
        let is_wall = listing.viewport().is_wall;

        match key.code {
            KeyCode::Up => listing.move_vertically(Direction::Up, 1),
            KeyCode::Down => listing.move_vertically(Direction::Down, 1),
            KeyCode::PageUp => listing.move_vertically(Direction::Up, page),
            KeyCode::PageDown => listing.move_vertically(Direction::Down, page),
            KeyCode::Home => listing.move_to(0),
            KeyCode::End => listing.move_to(usize::MAX),
            KeyCode::Left if is_wall => listing.move_to(listing.cursor.saturating_sub(1)),
            KeyCode::Right if is_wall => listing.move_to(listing.cursor + 1),
            KeyCode::Enter | KeyCode::Right => return self.open_marked(),

            KeyCode::Backspace | KeyCode::Char(' ') if is_search => self.search(key),
            KeyCode::Char(' ') => {}
            KeyCode::Tab => self.toggle_selected(1),
            KeyCode::BackTab => self.toggle_selected(-1),
            KeyCode::Esc if !self.selected.is_empty() => self.selected.clear(),
            KeyCode::Esc if !self.can_go_back() => {
                self.tell("this is the first screen; ctrl-q quits")
            }
            KeyCode::Esc | KeyCode::Left | KeyCode::Backspace => self.go_back(),

            KeyCode::Char('?') => self.mode = Mode::Help,
            KeyCode::Char('/') => self.search_for(String::new()),
            KeyCode::Char(first) => self.search_for(first.into()),
            _ => {}
        }
        None
    }

    fn tell(&mut self, text: &str) {
        self.message = Some(text.to_owned());
    }

    fn open_marked(&mut self) -> Option<Request> {
        let place = match self.listing.marked()? {
            Row::Heading(shelf, _) => Place::Shelf(*shelf, String::new()),
            Row::Group(group) => Place::Shelf(group.shelf(), group.name.clone()),
            Row::Folder(folder) => Place::Shelf(Shelf::Folder, folder.path.clone()),
            Row::Series(series) => Place::Shelf(Shelf::Series, series.name.clone()),
            Row::Playlist(playlist) => {
                Place::Playlist { id: playlist.id.clone(), name: playlist.name.clone() }
            }
            Row::Video(video) if let Place::Playlist { id, .. } = &self.listing.place => {
                return Some(Request::PlayFrom { playlist: id.clone(), video: video.id.clone() });
            }
            Row::Video(video) => {
                let moment =
                    self.listing.marked_moment().map(|it| Duration::from_millis(it.start_ms));
                self.mode = Mode::Browsing;
                return Some(Request::Play { video: video.id.clone(), moment });
            }
        };
        self.open(place);
        None
    }

    fn open(&mut self, place: Place) {
        self.mode = Mode::Browsing;
        self.trail.push(std::mem::replace(&mut self.listing, Listing::new(place)));
    }

    pub(super) fn go_back(&mut self) {
        self.mode = Mode::Browsing;
        if let Some(before) = self.trail.pop() {
            self.listing = before;
            self.listing.mark_outdated();
        }
    }

    fn search(&mut self, key: KeyEvent) {
        let mut words = self.listing.place.search().unwrap_or_default().to_owned();
        if words.is_empty() && key.code == KeyCode::Backspace {
            return self.go_back();
        }
        type_into(&mut words, key);
        self.search_for(words);
    }

    fn search_for(&mut self, words: String) {
        match self.listing.place {
            Place::Seen(_) => self.show_search(Place::Seen(words)),
            _ => self.show_search(Place::Shelf(Shelf::Search, words)),
        }
    }

    /// Changes between a search of words and one of pictures, and keeps what was typed.
    fn toggle_seen(&mut self) {
        let words = self.listing.place.search().unwrap_or_default().to_owned();
        match self.listing.place {
            Place::Seen(_) => self.show_search(Place::Shelf(Shelf::Search, words)),
            _ => self.show_search(Place::Seen(words)),
        }
    }

    fn show_search(&mut self, place: Place) {
        if self.listing.place.search().is_some() {
            self.listing.become_other(place, Order::Usual);
        } else {
            self.open(place);
        }
        self.mode = Mode::Searching;
    }

    /// Selects the marked video or drops it, and moves on, as in fzf.
    fn toggle_selected(&mut self, step: isize) {
        match self.listing.marked_video() {
            Some(video) if self.is_selected(video) => self.selected.retain(|it| it.id != video.id),
            Some(_) if self.selected.len() >= SELECTED_MAX => {
                return self.tell(&format!("at most {SELECTED_MAX} videos can be selected"));
            }
            Some(video) => self.selected.push(video.clone()),
            None => self.tell("only videos can be selected"),
        }
        self.listing.move_to(self.listing.cursor.saturating_add_signed(step));
    }

    /// A letter that was pressed with ctrl.
    fn command(&mut self, key: KeyEvent, letter: char) -> Option<Request> {
        if let Some(action) = Action::of_letter(letter) {
            return self.act(action).map(Request::Change);
        }

        match letter {
            'l' => return Some(Request::Reload),
            'z' => return Some(Request::Undo),
            'u' | 'w' if self.listing.place.search().is_some() => self.search(key),
            'w' => self.tell("ctrl-k marks a video as watched"),
            'n' => self.listing.moments_skipped += 1,
            'v' => self.toggle_seen(),
            'e' => self.open_related(),
            'o' => self.sort(),
            'g' if self.allows_wall => self.prefers_wall = Some(!self.wants_wall()),
            'g' => self.tell("the poster view requires colour and a 120×34 terminal"),
            _ => {}
        }
        None
    }

    fn open_related(&mut self) {
        let (video, name) = match self.listing.marked() {
            Some(Row::Series(series)) => (&series.cover, &series.name),
            Some(Row::Video(episode)) if !episode.series.is_empty() => {
                (&episode.id, &episode.series)
            }
            Some(row @ Row::Video(film)) if row.is_title() => (&film.id, &film.title),
            _ => return self.tell("highlight a film or series first"),
        };
        self.open(Place::Related { video: video.clone(), name: name.clone() });
    }

    fn sort(&mut self) {
        let Listing { place, order, .. } = &self.listing;
        let mut later = place.orders().iter().cycle().skip_while(|other| *other != order).skip(1);
        match later.next().filter(|next| *next != order) {
            Some(next) => self.listing.become_other(place.clone(), *next),
            None => self.tell("this screen cannot be sorted; open a list to sort it"),
        }
    }

    /// The selected videos, or else the marked one.
    fn meant_videos(&self) -> Vec<v1::Video> {
        match self.listing.marked_video() {
            Some(marked) if self.selected.is_empty() => vec![marked.clone()],
            _ => self.selected.clone(),
        }
    }

    /// Returns the change, unless something has to be typed or confirmed first.
    fn act(&mut self, action: Action) -> Option<Change> {
        let meant = self.meant_videos();
        let videos: Vec<_> = meant.iter().map(|video| video.id.clone()).collect();
        let editing = |field, text: &str| Mode::Editing {
            field,
            videos: videos.clone(),
            text: text.to_owned(),
        };

        match (action, &meant[..]) {
            (Action::Share, []) if let Some(Row::Folder(folder)) = self.listing.marked() => {
                let grant = v1::FolderLinkGrant { folder: folder.path.clone(), download: false };
                return Some(Change::Share(Grant::FolderLink(grant)));
            }
            (Action::Share, []) if let Some(Row::Playlist(playlist)) = self.listing.marked() => {
                let grant =
                    v1::PlaylistLinkGrant { playlist: playlist.id.clone(), download: false };
                return Some(Change::Share(Grant::PlaylistLink(grant)));
            }
            (_, []) => self.tell("highlight a video first"),
            (Action::Share, [only]) => {
                let grant = v1::LinkGrant { video: only.id.clone(), download: false };
                return Some(Change::Share(Grant::Link(grant)));
            }
            (Action::Rename, [only]) => self.mode = editing(Field::Title, &only.title),
            (Action::Rename, _) => self.tell("cannot rename several videos at once"),
            (Action::Share, _) => {
                let grant = v1::VideosLinkGrant { videos, ..Default::default() };
                return Some(Change::Share(Grant::VideosLink(grant)));
            }
            (Action::Move, [first, ..]) => {
                self.mode = editing(Field::Folder, first.folder().as_str())
            }
            (Action::Tag, _) => self.mode = editing(Field::Tag, ""),
            (Action::Trash, _) => return Some(Change::Each(videos, Edit::Trash)),
            (Action::Mark, _) => return self.mark(&meant),
            (Action::Favourite, _) => {
                let is_in = !meant.iter().all(|video| video.is_favourite);
                return Some(Change::Keep(Membership::new(
                    PlaylistKind::Favourites.name(),
                    videos,
                    is_in,
                )));
            }
            (Action::WatchLater, _) => {
                return Some(Change::Keep(Membership::new(
                    PlaylistKind::WatchLater.name(),
                    videos,
                    true,
                )));
            }
            (Action::Playlist, _) => match &self.listing.place {
                Place::Playlist { id, .. } => {
                    return Some(Change::Keep(Membership::new(id, videos, false)));
                }
                _ => self.mode = editing(Field::Playlist, ""),
            },
        }
        None
    }

    /// A shell has its own use for this key, so it asks first while one types.
    fn mark(&mut self, videos: &[v1::Video]) -> Option<Change> {
        let is_watched = !videos.iter().all(|video| video.watched);
        let ids = videos.iter().map(|video| video.id.clone()).collect();
        let change = Change::Each(ids, Edit::Mark { is_watched });
        if self.mode != Mode::Searching {
            return Some(change);
        }

        let not = if is_watched { "" } else { "not " };
        let question = format!("this marks {} as {not}watched", name_of(videos));
        self.mode = Mode::Confirming { question, change };
        None
    }

    fn edit(&mut self, key: KeyEvent) -> Option<Change> {
        let Mode::Editing { field, videos, text } = &mut self.mode else { return None };
        if !matches!(key.code, KeyCode::Enter | KeyCode::Esc) {
            type_into(text, key);
            return None;
        }

        let videos = std::mem::take(videos);
        let text = text.trim().to_owned();
        let is_meant = key.code == KeyCode::Enter && !text.is_empty();
        let change = match field {
            Field::Title => Change::Each(videos, Edit::Rename(text)),
            Field::Tag => Change::Each(videos, Edit::Tag(text)),
            Field::Playlist => Change::Keep(Membership::new(&text, videos, true)),
            Field::Folder => {
                Change::Move { videos, folder: text, may_widen: false, with_related: true }
            }
        };
        self.mode = Mode::Browsing;
        if !is_meant {
            self.tell("nothing was changed");
        }
        is_meant.then_some(change)
    }
}
