//! What keys do to the library's screen.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use ratatui::layout::Rect;
use vs_core::error::Exit;
use vs_wire::v1::{self, Order, Shelf};

use super::{
    change::{Change, Edit},
    home::Section,
    listing::Rows,
    playlists::Membership,
    row::{Place, Row},
    state::{Request, State},
};

const SMALL: Rect = Rect::new(0, 0, 80, 24);
const LARGE: Rect = Rect::new(0, 0, 200, 50);

fn films(ids: impl IntoIterator<Item = usize>) -> Vec<Row> {
    let film = |id: usize| v1::Video {
        id: id.to_string(),
        title: format!("Film {id}"),
        kind: Some(v1::VideoKind::Film.into()),
        ..Default::default()
    };
    ids.into_iter().map(|id| Row::Video(Box::new(film(id)))).collect()
}

/// The first screen, with lists of so many films.
fn home(screen: Rect, draws_pictures: bool, lengths: &[usize]) -> State {
    let shelves = [Shelf::Films, Shelf::NewTitles, Shelf::Continue];
    let section =
        |(shelf, length): (Shelf, &usize)| Section { shelf, total: None, rows: films(0..*length) };
    let sections = shelves.into_iter().zip(lengths).map(section).collect();

    let mut state = State::new(None);
    state.listing.take(Rows { start: 1, sections, ..Rows::default() });
    state.fit(screen, draws_pictures);
    state
}

fn load(state: &mut State, rows: Vec<Row>) {
    state.listing.take(Rows { total: rows.len(), rows, ..Rows::default() });
}

/// Presses keys, with `^` before one with ctrl. Returns what they ask for.
fn press(state: &mut State, keys: &str) -> Vec<Request> {
    let mut requests = Vec::new();
    let mut letters = keys.chars();
    while let Some(letter) = letters.next() {
        requests.extend(state.press(match letter {
            '^' => KeyEvent::new(KeyCode::Char(letters.next().unwrap()), KeyModifiers::CONTROL),
            '\x1b' => KeyCode::Esc.into(),
            '\n' => KeyCode::Enter.into(),
            '\t' => KeyCode::Tab.into(),
            '↑' => KeyCode::Up.into(),
            '↓' => KeyCode::Down.into(),
            '←' => KeyCode::Left.into(),
            '→' => KeyCode::Right.into(),
            '⇟' => KeyCode::PageDown.into(),
            '⇞' => KeyCode::PageUp.into(),
            _ => KeyCode::Char(letter).into(),
        }));
    }
    requests
}

fn marked(state: &State) -> &str {
    state.listing.marked_video().map_or("", |video| &video.id)
}

#[test]
fn typing_and_escaping_neither_quit_nor_change_anything() {
    let mut state = home(SMALL, false, &[3]);
    assert_eq!(press(&mut state, "^wquiet place  ^d^w"), []);
    assert_eq!(state.listing.place.search(), Some("quiet "));

    assert_eq!(press(&mut state, "^w^w^w\x1b\x1b\x1b"), []);
    assert_eq!(state.listing.place, Place::Home);
    assert_eq!(press(&mut state, "^q"), [Request::Exit(Exit::Ok)]);
}

#[test]
fn a_change_is_for_the_selected_videos_or_else_for_the_marked_one() {
    let mut state = home(SMALL, false, &[4]);
    let ids = |ids: &[&str]| ids.iter().map(|id| (*id).to_owned()).collect();

    let moved = Change::Move {
        videos: ids(&["0", "2"]),
        folder: "Old/B".to_owned(),
        may_widen: false,
        with_related: true,
    };
    assert_eq!(press(&mut state, "\t↓\t^fOld/A^wB\n"), [Request::Change(moved)]);
    assert_eq!(press(&mut state, "^r"), []);
    assert_eq!(
        press(&mut state, "\x1b^x"),
        [Request::Change(Change::Each(ids(&["3"]), Edit::Trash))]
    );
}

#[test]
fn a_playlist_plays_from_the_marked_video_and_its_key_takes_that_out() {
    let mut state = home(SMALL, false, &[3]);
    let keep = |playlist, video: &str, is_in| {
        Request::Change(Change::Keep(Membership::new(playlist, vec![video.to_owned()], is_in)))
    };
    assert_eq!(
        press(&mut state, "^y^pTrips\n"),
        [keep("favourites", "0", true), keep("Trips", "0", true)]
    );

    press(&mut state, "↑\n");
    load(
        &mut state,
        vec![Row::Playlist(v1::Playlist { id: "p".to_owned(), ..Default::default() })],
    );
    press(&mut state, "\n");
    load(&mut state, films([4, 5]));

    let play = Request::PlayFrom { playlist: "p".to_owned(), video: "5".to_owned() };
    assert_eq!(press(&mut state, "↓\n^p"), [play, keep("p", "5", false)]);
}

#[test]
fn the_cursor_stays_on_its_video_while_the_list_changes_but_not_in_another_order() {
    let mut state = home(SMALL, false, &[3]);
    press(&mut state, "↑\n");
    state.fit(SMALL, false);
    load(&mut state, films([1, 2, 3]));
    press(&mut state, "↓");

    load(&mut state, films([8, 9, 1, 2, 3]));
    assert_eq!(marked(&state), "2");

    press(&mut state, "^o");
    load(&mut state, films([3, 2, 1]));
    assert_eq!((state.listing.order, marked(&state)), (Order::Added, "3"));
}

#[test]
fn the_cursor_stays_in_its_section_when_its_video_leaves_that() {
    let mut state = home(SMALL, false, &[2, 3]);
    let section = |shelf, rows| Section { shelf, total: None, rows };
    let sections = vec![section(Shelf::Films, films([1])), section(Shelf::NewTitles, films(0..3))];

    state.listing.take(Rows { sections, ..Rows::default() });
    assert_eq!((state.listing.cursor, marked(&state)), (1, "1"));
}

#[test]
fn the_first_screen_is_filled_with_lines_or_with_posters() {
    for (draws_pictures, lengths) in [(false, &[45, 2][..]), (true, &[45]), (true, &[45, 45, 45])] {
        let state = home(LARGE, draws_pictures, lengths);
        let listing = &state.listing;
        let list = listing.viewport().list;

        let bands = listing.arrangement.bands_on_screen(listing.top, listing.total(), list);
        let (top, last) = bands.last().unwrap();
        assert!(top + last.height() >= list.bottom(), "{lengths:?}");
        assert_eq!(listing.is_on_tile(), draws_pictures);
    }
}

#[test]
fn arrows_move_between_posters() {
    let mut state = home(LARGE, true, &[3]);
    press(&mut state, "↑\n");
    state.fit(LARGE, true);
    load(&mut state, films(0..20));

    for (keys, film) in
        [("→→", "2"), ("↓", "10"), ("←", "9"), ("→→→→↓", "19"), ("↓", "19"), ("↑", "11")]
    {
        press(&mut state, keys);
        assert_eq!(marked(&state), film, "{keys}");
    }
}

#[test]
fn the_marked_row_is_always_whole_on_the_screen() {
    for seed in 0..300 {
        let mut random = StdRng::seed_from_u64(seed);
        let lengths = [0; 3].map(|_| random.random_range(1..45));
        let mut state = home(SMALL, true, &lengths);

        for _ in 0..40 {
            let screen = Rect::new(0, 0, random.random_range(1..250), random.random_range(5..70));
            state.fit(screen, true);
            press(&mut state, &['↑', '↓', '↓', '⇟', '⇞'][random.random_range(0..5)].to_string());

            let listing = &state.listing;
            let list = listing.viewport().list;
            let bands = listing.arrangement.bands_on_screen(listing.top, listing.total(), list);
            let own = bands.iter().find(|(_, band)| band.positions.contains(&listing.cursor));
            assert!(
                own.is_some_and(|(top, band)| top + band.height() <= list.bottom()),
                "seed {seed}"
            );
        }
    }
}
