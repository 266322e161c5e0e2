//! The library in the terminal. The cluster sorts and searches, and only the rows around the screen
//! are fetched, so the size of the library hardly matters here.
//!
//! Invariant: a key that acts on a row sees the rows that all earlier keys have led to, however
//! fast one types.

mod arrangement;
mod banner;
mod change;
mod details;
mod draw;
mod filmstrip;
mod home;
mod listing;
mod load;
mod playlists;
mod posters;
mod related;
mod row;
mod row_text;
mod shorten;
mod state;
#[cfg(test)]
mod tests;
mod tiles;
mod typing;
mod undo;

use std::time::{Duration, Instant};

use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, OptionFuture},
};
use tokio::time::sleep_until;
use vs_client::cli::complete_hint;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::counted,
};
use vs_wire::v1::Order;

use crate::{
    playback::open::Library,
    ui::dashboard::{Dashboard, Input},
};
use change::Change;
use listing::{Listing, Rows};
use load::Preview;
use posters::Posters;
use related::RelatedChoice;
use row::{Place, Row, RowId};
use state::{Mode, Request, State};
use undo::History;

/// The list is loaded again this long after its last response. Positions are no events, so only this also
/// shows what was watched elsewhere.
const REFRESH_PAUSE_MIN: Duration = Duration::from_secs(2);
const REFRESH_PAUSE_MAX: Duration = Duration::from_secs(30);
/// A list that is slow to make is left alone for this many times as long.
const REFRESH_PAUSE_FACTOR: u32 = 100;

/// A refresh waits until no key was pressed for this long.
const KEYS_AT_REST: Duration = Duration::from_millis(700);
/// Keys that follow each other sooner than this are held down, and the rows on their way need no preview.
const KEY_REPEAT: Duration = Duration::from_millis(120);

/// How the user has left the library.
#[derive(Debug)]
pub(crate) enum Choice {
    Play {
        video: String,
        moment: Option<Duration>,
    },
    /// Plays a playlist from one of its videos on.
    PlayFrom {
        playlist: String,
        video: String,
    },
    Exit(Exit),
}

/// Why rows are loaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Need {
    /// The screen is without them.
    Missing,
    /// The rows on screen may be stale. They are reloaded in the background, and any key cancels the request.
    Refresh,
}

/// A request for rows that is under way.
struct Loading {
    list: (Place, Order),
    began: Instant,
    need: Need,
    rows: BoxFuture<'static, Result<Rows, Failure>>,
}

/// The screen of the library. It lasts while videos play, so that one comes back to the same place.
pub(crate) struct Browser {
    library: Library,
    state: State,
    loading: Option<Loading>,
    /// Loading has failed, and is tried again at the next key or refresh.
    has_failed: bool,
    refresh_at: Instant,
    key_at: Instant,
    is_key_held: bool,
    posters: Posters,
    /// The preview of the selected row, or of a row that was selected earlier.
    preview: Option<(RowId, Preview)>,
    loading_preview: Option<(RowId, BoxFuture<'static, Preview>)>,
    history: History,
}

impl Browser {
    /// Loads the first screen, or the matches of a search. It fails before the terminal is touched.
    pub(crate) async fn open(library: Library, search: Option<String>) -> Result<Self, Failure> {
        let mut state = State::new(search);
        let first = fetch_rows(&library, &state.listing).await?;
        state.listing.take(first);

        Ok(Self {
            posters: Posters::new(library.clone()),
            library,
            state,
            loading: None,
            has_failed: false,
            refresh_at: Instant::now() + REFRESH_PAUSE_MIN,
            key_at: Instant::now(),
            is_key_held: false,
            preview: None,
            loading_preview: None,
            history: History::default(),
        })
    }

    /// Shows the library until the user picks a video or quits.
    pub(crate) async fn choose(&mut self, terminal: &mut Dashboard) -> Choice {
        let mut banners = banner::watch(self.library.clone());
        loop {
            self.state.fit(terminal.screen(), terminal.still_mode().is_some());
            self.request_missing_rows();
            self.request_preview();
            self.show(terminal);

            let is_idle = self.loading.is_none();
            let refresh_at = self.refresh_at.max(self.key_at + KEYS_AT_REST);
            let rows = OptionFuture::from(self.loading.as_mut().map(|loading| &mut loading.rows));
            let preview =
                OptionFuture::from(self.loading_preview.as_mut().map(|(_, preview)| preview));
            tokio::select! {
                biased;
                input = terminal.next_input() => {
                    if let Some(choice) = self.handle(input, terminal).await {
                        return choice;
                    }
                }
                Some(rows) = rows => self.take_rows(rows),
                Some(preview) = preview => {
                    self.preview = self.loading_preview.take().map(|(row, _)| (row, preview));
                }
                () = self.posters.next_loaded() => {}
                Some(banner) = banners.next() => self.state.banner = banner,
                () = sleep_until(refresh_at.into()), if is_idle => self.load_rows(Need::Refresh),
            }
        }
    }

    /// Shows a failure until the next key.
    pub(crate) fn report(&mut self, failure: &Failure) {
        let hint = failure.hint.as_ref().map(|hint| format!(" ({hint})")).unwrap_or_default();
        self.state.message = Some(complete_hint(&format!("{failure}{hint}")));
    }

    async fn handle(&mut self, input: Input, terminal: &mut Dashboard) -> Option<Choice> {
        let key = match input {
            Input::Key(key) => key,
            Input::Resized => return None,
            Input::Gone => return Some(Choice::Exit(Exit::Ok)),
        };

        self.has_failed = false;
        self.is_key_held = self.key_at.elapsed() < KEY_REPEAT;
        self.key_at = Instant::now();
        self.loading.take_if(|loading| loading.need == Need::Refresh);
        if self.state.needs_rows(key) && !self.wait_for_rows().await {
            return None;
        }

        // A node that is down takes seconds to fail, and no key is read meanwhile.
        let request = self.state.press(key)?;
        if matches!(request, Request::Change(_) | Request::Decided(_) | Request::Undo) {
            self.state.message = Some("waiting for the library…".to_owned());
            self.show(terminal);
            self.state.message = None;
        }

        let mut choice = None;
        match request {
            Request::Exit(exit) => choice = Some(Choice::Exit(exit)),
            Request::Play { video, moment } => choice = Some(Choice::Play { video, moment }),
            Request::PlayFrom { playlist, video } => {
                choice = Some(Choice::PlayFrom { playlist, video })
            }
            Request::Change(change) => {
                match Box::pin(RelatedChoice::before(&change, &self.library)).await {
                    Ok(Some(choice)) => self.state.mode = Mode::Choosing(Box::new(choice)),
                    Ok(None) => Box::pin(self.make(change)).await,
                    Err(failure) => self.report(&failure),
                }
            }
            Request::Decided(change) => Box::pin(self.make(change)).await,
            Request::Undo => match Box::pin(self.history.undo(&self.library)).await {
                Ok(undone) => self.state.message = Some(undone),
                Err(failure) => self.report(&failure),
            },
            Request::Reload => self.posters.forget(),
        }

        // What is on its way may be older than the change.
        self.loading = None;
        self.preview = None;
        self.loading_preview = None;
        self.state.listing.mark_outdated();
        choice
    }

    async fn make(&mut self, change: Change) {
        let mut undo = Vec::new();
        let outcome = change.apply(&self.library, &mut undo).await;
        let hint = if undo.is_empty() { "" } else { "  (ctrl-z to undo)" };

        match (outcome, change) {
            (Ok(done), _) => {
                self.history.push(&done, undo);
                self.state.selected.clear();
                self.state.message = Some(done + hint);
            }
            (Err(refusal), Change::Move { videos, folder, .. })
                if refusal.code == ErrorCode::NotConfirmed =>
            {
                let change = Change::Move { videos, folder, may_widen: true, with_related: false };
                self.state.mode = Mode::Confirming { question: refusal.what, change };
            }
            (Err(refusal), Change::Keep(mut membership))
                if refusal.code == ErrorCode::NotConfirmed =>
            {
                membership.may_widen = true;
                self.state.mode =
                    Mode::Confirming { question: refusal.what, change: Change::Keep(membership) };
            }
            (Err(failure), _) if undo.is_empty() => self.report(&failure),
            (Err(failure), _) => {
                let changed = counted(undo.len(), "video");
                self.state.message = Some(format!("stopped after {changed}: {failure}{hint}"));
                self.history.push(&format!("changed {changed}"), undo);
            }
        }
    }

    fn show(&mut self, terminal: &mut Dashboard) {
        let marked = self.state.listing.marked().map(Row::id);
        let preview = self.preview.as_ref().filter(|(row, _)| Some(row) == marked.as_ref());

        let mut pictures = self.posters.for_screen(terminal.still_mode(), terminal.palette());
        let preview = preview.map(|(_, preview)| preview);
        let cells = draw::draw(&self.state, preview, &mut pictures, terminal.palette());
        terminal.show_page(cells, pictures.finish());
    }

    fn request_preview(&mut self) {
        let id = self.state.listing.row_in_details().map(Row::id);

        self.loading_preview.take_if(|(row, _)| Some(&*row) != id.as_ref());
        if self.loading_preview.is_none()
            && self.preview.as_ref().map(|(row, _)| row) != id.as_ref()
        {
            self.load_preview();
        }
    }

    fn load_preview(&mut self) {
        let delay = if self.is_key_held { KEY_REPEAT } else { Duration::ZERO };
        let load =
            |row: &Row| (row.id(), load::preview(self.library.clone(), row.clone(), delay).boxed());
        self.loading_preview = self.state.listing.row_in_details().map(load);
    }

    fn request_missing_rows(&mut self) {
        let listing = &self.state.listing;
        self.loading.take_if(|loading| loading.list != (listing.place.clone(), listing.order));

        if self.loading.is_none() && !self.has_failed && !listing.is_complete() {
            self.load_rows(Need::Missing);
        }
    }

    fn load_rows(&mut self, need: Need) {
        let listing = &self.state.listing;
        self.loading = Some(Loading {
            list: (listing.place.clone(), listing.order),
            began: Instant::now(),
            need,
            rows: fetch_rows(&self.library, listing),
        });
    }

    /// Returns whether the rows on the screen are current.
    async fn wait_for_rows(&mut self) -> bool {
        self.request_missing_rows();
        let Some(loading) = &mut self.loading else { return true };

        let rows = (&mut loading.rows).await;
        let is_loaded = rows.is_ok();
        self.take_rows(rows);
        is_loaded
    }

    fn take_rows(&mut self, rows: Result<Rows, Failure>) {
        let Some(Loading { began, need, .. }) = self.loading.take() else { return };
        let is_refresh = need == Need::Refresh;
        let pause = began.elapsed() * REFRESH_PAUSE_FACTOR;
        self.refresh_at = Instant::now() + pause.clamp(REFRESH_PAUSE_MIN, REFRESH_PAUSE_MAX);

        match rows {
            Ok(rows) => {
                if std::mem::take(&mut self.has_failed) {
                    self.state.message = None;
                }
                let marked = self.state.listing.marked().map(Row::id);
                self.state.listing.take(rows);
                if is_refresh {
                    self.load_preview();
                    if marked.is_some() && marked != self.state.listing.marked().map(Row::id) {
                        self.state
                            .message
                            .get_or_insert("that item is no longer listed".to_owned());
                    }
                }
            }
            // A refresh must not take away what is being typed, or a link that is being read.
            Err(_)
                if is_refresh
                    && (self.state.message.is_some() || self.state.mode != Mode::Browsing) => {}
            // The last video has left this folder or series.
            Err(failure) if failure.code == ErrorCode::NotFound && self.state.can_go_back() => {
                self.state.go_back()
            }
            Err(failure) => {
                self.has_failed = true;
                self.report(&failure);
            }
        }
    }
}

/// The rows that a list wants now.
fn fetch_rows(library: &Library, listing: &Listing) -> BoxFuture<'static, Result<Rows, Failure>> {
    load::rows(library.clone(), listing.place.clone(), listing.order, listing.wanted_rows()).boxed()
}
