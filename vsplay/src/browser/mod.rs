//! The library in the terminal. The cluster sorts and searches, and only the rows around the screen
//! are fetched, so the size of the library hardly matters here.
//!
//! Invariant: a key that acts on a row sees the rows that all earlier keys have led to, however
//! fast one types.

mod change;
mod details;
mod draw;
mod listing;
mod load;
mod state;

use std::{collections::HashMap, time::Duration};

use futures::{
    FutureExt,
    future::{BoxFuture, OptionFuture},
};
use vs_core::error::{ErrorCode, Exit, Failure};
use vsplay_core::picture::{Frame, Palette};

use crate::{
    playback::open::Library,
    ui::dashboard::{Dashboard, Input},
};
use listing::{Place, Rows};
use state::{Request, State, needs_rows};

/// Posters that are kept; beyond that, all are forgotten.
const POSTERS_MAX: usize = 500;

/// The id of a video, and the width of its poster.
type PosterKey = (String, u16);

/// How the user has left the library.
#[derive(Debug)]
pub(crate) enum Choice {
    Play { video: String, moment: Option<Duration> },
    Exit(Exit),
}

/// It lasts while videos play, so that one comes back to the same place.
pub(crate) struct Browser {
    library: Library,
    state: State,
    loading_rows: Option<(Place, BoxFuture<'static, Result<Rows, Failure>>)>,
    /// Loading has failed, and is tried again at the next key.
    has_failed: bool,
    posters: HashMap<PosterKey, Option<Frame>>,
    loading_poster: Option<(PosterKey, BoxFuture<'static, Option<Frame>>)>,
}

impl Browser {
    /// Loads the first screen, or the matches of a search. It fails before the terminal is touched.
    pub(crate) async fn open(library: Library, search: Option<String>) -> Result<Self, Failure> {
        let mut state = State::new(search);
        let first_rows = state.listing.missing_rows(0).unwrap_or_default();
        state
            .listing
            .take(load::rows(library.clone(), state.listing.place.clone(), first_rows).await?);

        Ok(Self {
            library,
            state,
            loading_rows: None,
            has_failed: false,
            posters: HashMap::new(),
            loading_poster: None,
        })
    }

    /// Shows the library until the user picks a video or quits.
    pub(crate) async fn choose(&mut self, terminal: &mut Dashboard) -> Choice {
        loop {
            let height = draw::list_height(terminal.screen());
            self.state.listing.move_by(0, height);
            self.request_rows(height);
            self.show(terminal);

            let rows = OptionFuture::from(self.loading_rows.as_mut().map(|(_, rows)| rows));
            let poster = OptionFuture::from(self.loading_poster.as_mut().map(|(_, poster)| poster));
            let input = tokio::select! {
                biased;
                input = terminal.next_input() => input,
                Some(rows) = rows => { self.take_rows(rows); continue; }
                Some(poster) = poster => { self.take_poster(poster); continue; }
            };
            let key = match input {
                Input::Key(key) => key,
                Input::Resized => continue,
                Input::Gone => return Choice::Exit(Exit::Ok),
            };

            self.has_failed = false;
            if needs_rows(key) && !self.wait_for_rows(height).await {
                continue;
            }
            match self.state.press(key, height) {
                Some(Request::Play { video, moment }) => {
                    self.state.listing.is_outdated = true;
                    return Choice::Play { video, moment };
                }
                Some(Request::Change(change)) => {
                    match Box::pin(change.apply(&self.library)).await {
                        Ok(done) => self.state.message = Some(done),
                        Err(failure) => self.report(&failure),
                    }
                    self.state.listing.is_outdated = true;
                }
                Some(Request::Exit(exit)) => return Choice::Exit(exit),
                None => {}
            }
        }
    }

    /// Shows a failure until the next key.
    pub(crate) fn report(&mut self, failure: &Failure) {
        let hint = failure.hint.as_ref().map(|hint| format!(" ({hint})")).unwrap_or_default();
        self.state.message = Some(format!("{failure}{hint}"));
    }

    fn show(&mut self, terminal: &Dashboard) {
        let width = draw::details_width(terminal.screen());
        let cover = self.state.listing.marked_item().and_then(details::cover_of);
        let cover = cover.filter(|_| width > 0 && terminal.palette() != Palette::None);
        let wanted = cover.map(|video| (video.to_owned(), width));

        let missing = wanted.clone().filter(|key| !self.posters.contains_key(key));
        if missing.as_ref() != self.loading_poster.as_ref().map(|(key, _)| key) {
            self.loading_poster = missing.map(|(video, width)| {
                let poster = load::poster(self.library.clone(), video.clone(), width);
                ((video, width), poster.boxed())
            });
        }

        let poster = wanted.and_then(|key| self.posters.get(&key)?.as_ref());
        terminal.show_page(draw::draw(&self.state, poster, terminal.screen(), terminal.palette()));
    }

    fn take_poster(&mut self, poster: Option<Frame>) {
        if self.posters.len() >= POSTERS_MAX {
            self.posters.clear();
        }
        if let Some((key, _)) = self.loading_poster.take() {
            self.posters.insert(key, poster);
        }
    }

    fn request_rows(&mut self, height: usize) {
        let listing = &self.state.listing;
        self.loading_rows.take_if(|(place, _)| *place != listing.place);

        if self.loading_rows.is_none()
            && !self.has_failed
            && let Some(wanted) = listing.missing_rows(height)
        {
            let rows = load::rows(self.library.clone(), listing.place.clone(), wanted);
            self.loading_rows = Some((listing.place.clone(), rows.boxed()));
        }
    }

    /// Returns whether the rows on the screen are current.
    async fn wait_for_rows(&mut self, height: usize) -> bool {
        self.request_rows(height);
        let Some((_, loading)) = &mut self.loading_rows else { return true };

        let rows = loading.await;
        let is_loaded = rows.is_ok();
        self.take_rows(rows);
        is_loaded
    }

    fn take_rows(&mut self, rows: Result<Rows, Failure>) {
        self.loading_rows = None;
        match rows {
            Ok(rows) => self.state.listing.take(rows),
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
