//! The walls of posters of all films and of all series, with their orders and filters.

use std::{collections::BTreeSet, fmt};

use maud::{Html, html};
use vs_core::{error::Failure, text::fold};
use vs_wire::v1::{self, Order, Shelf};
use vsd_base::{
    call::Call,
    http::problem::{Reply, invalid},
};

use super::read::read_list;
use crate::{
    state::Gateway,
    web::parts::{
        cards::{Cards, Purpose, more_button},
        frame::Frame,
        selection_bar::selection_bar,
        urls::with_query,
    },
};

/// Posters per page. The number fills whole rows of two to six posters, and of eight.
const PAGE_POSTERS: u32 = 120;
/// With more years than this, the menu offers decades.
const LISTED_YEARS_MAX: usize = 12;
/// Each order with its name in the URL and its label.
pub(super) const ORDERS: [(Order, &str, &str); 6] = [
    (Order::Name, "name", "A to Z"),
    (Order::Added, "added", "Recently added"),
    (Order::Newest, "newest", "Newest"),
    (Order::Oldest, "oldest", "Oldest"),
    (Order::Rating, "rating", "Best rated"),
    (Order::Longest, "longest", "Longest"),
];

#[derive(Clone, Copy, Debug)]
pub(super) struct Wall {
    shelf: Shelf,
    title: &'static str,
    path: &'static str,
    /// What is said while the library has none.
    how_to_fill: &'static str,
}

/// How a wall is sorted and filtered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct WallView {
    /// The index of the sort order in [`ORDERS`].
    order: usize,
    genre: Option<String>,
    years: Option<Years>,
    is_unwatched: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Years {
    One(u32),
    /// With its first year.
    Decade(u32),
}

impl Years {
    fn parse(text: &str) -> Option<Self> {
        let number = |digits: &str| digits.parse::<u16>().ok().map(u32::from);
        match text.strip_suffix('s') {
            Some(first) => number(first).map(Self::Decade),
            None => number(text).map(Self::One),
        }
    }

    fn first_and_last(self) -> (u32, u32) {
        match self {
            Self::One(year) => (year, year),
            Self::Decade(first) => (first, first + 9),
        }
    }
}

impl fmt::Display for Years {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::One(year) => write!(f, "{year}"),
            Self::Decade(first) => write!(f, "{first}s"),
        }
    }
}

impl WallView {
    /// Reads the values of a query string, in which an empty one chooses nothing.
    pub(super) fn parse(
        sort: &str,
        genre: &str,
        year: &str,
        is_unwatched: bool,
    ) -> Result<Self, Failure> {
        let sort = if sort.is_empty() { "name" } else { sort };
        let order = ORDERS.iter().position(|(_, name, _)| *name == sort);
        let order = order.ok_or_else(|| invalid("invalid sort order"))?;
        let years = Years::parse(year);
        if years.is_none() && !year.is_empty() {
            return Err(invalid("invalid year: expected a value such as 1994 or 1990s"));
        }

        let genre = Some(genre.to_owned()).filter(|genre| !genre.is_empty());
        Ok(Self { order, genre, years, is_unwatched })
    }

    pub(super) fn of_genre(genre: &str) -> Self {
        Self { genre: Some(genre.to_owned()), ..Self::default() }
    }

    fn filter(&self) -> v1::TitleFilter {
        let (year_min, year_max) = self.years.map(Years::first_and_last).unzip();
        let genre = self.genre.clone().unwrap_or_default();
        v1::TitleFilter { genre, year_min, year_max, unwatched: self.is_unwatched }
    }
}

impl Wall {
    pub(super) const FILMS: Self = Self {
        shelf: Shelf::Films,
        title: "Films",
        path: "/browse/films",
        how_to_fill: "No films yet. A video counts as one if its name has a year, as in “Heat (1995)”.",
    };
    pub(super) const SERIES: Self = Self {
        shelf: Shelf::AllSeries,
        title: "Series",
        path: "/browse/series",
        how_to_fill: "No series yet. A video counts as an episode if it is named like “Coast S01E02”.",
    };

    pub(super) async fn page(
        self,
        gateway: &Gateway,
        call: &Call,
        view: &WallView,
        from: u64,
    ) -> Reply {
        let request = v1::BrowseRequest {
            offset: from,
            order: ORDERS[view.order].0.into(),
            filter: Some(view.filter()),
            ..v1::BrowseRequest::of(self.shelf, "", PAGE_POSTERS)
        };
        let mut listed = read_list(gateway, call, request).await?;
        let choices = listed.choices.take().unwrap_or_default();
        let is_filtered = view.filter() != v1::TitleFilter::default();

        let content = html! {
            .heading {
                h1 { (self.title) }
                @if listed.total > 0 || is_filtered { (self.menus(view, &choices)) }
                @if listed.videos().next().is_some() { (selection_bar(call, &self.url(view, from), false)) }
            }
            (Cards::new(call, Purpose::Browsing).of_list(&listed))
            @if listed.total == 0 {
                .empty {
                    @if is_filtered {
                        p { "Nothing matches these filters." }
                        a.button href=(self.path) { "Show all" }
                    } @else {
                        p { (self.how_to_fill) }
                    }
                }
            }
            (more_button(listed.next_offset(from).map(|from| self.url(view, from))))
        };
        Ok(Frame::titled(self.title).around(call, content))
    }

    pub(super) fn url(self, view: &WallView, from: u64) -> String {
        let values = [
            ("sort", (view.order > 0).then(|| ORDERS[view.order].1.to_owned())),
            ("genre", view.genre.clone()),
            ("year", view.years.map(|years| years.to_string())),
            ("unwatched", view.is_unwatched.then(|| "true".to_owned())),
            ("from", (from > 0).then(|| from.to_string())),
        ];
        let pairs = values.iter().filter_map(|(key, value)| Some((*key, value.as_deref()?)));
        with_query(self.path, &Vec::from_iter(pairs))
    }

    /// Renders the sort and filter menus as links, so that they work without JavaScript and with a remote's arrow keys.
    fn menus(self, view: &WallView, choices: &v1::TitleChoices) -> Html {
        let orders = ORDERS.iter().enumerate();
        let orders = orders
            .map(|(order, (.., label))| ((*label).to_owned(), WallView { order, ..view.clone() }));

        let with_genre = |genre: Option<&String>| {
            let label = genre.map_or("All genres".to_owned(), String::clone);
            (label, WallView { genre: genre.cloned(), ..view.clone() })
        };
        let genres = [None].into_iter().chain(choices.genres.iter().map(Some)).map(with_genre);

        let with_years = |years: Option<Years>| {
            let label = years.map_or("All years".to_owned(), |years| years.to_string());
            (label, WallView { years, ..view.clone() })
        };
        let years =
            [None].into_iter().chain(offered_years(&choices.years).map(Some)).map(with_years);

        let toggled = WallView { is_unwatched: !view.is_unwatched, ..view.clone() };
        html! {
            .row.filters {
                (self.menu("Order", ORDERS[view.order].2, orders))
                @if !choices.genres.is_empty() || view.genre.is_some() {
                    (self.menu("Genre", &with_genre(view.genre.as_ref()).0, genres))
                }
                @if !choices.years.is_empty() || view.years.is_some() {
                    (self.menu("Year", &with_years(view.years).0, years))
                }
                a.button href=(self.url(&toggled, 0)) aria-current=[view.is_unwatched.then_some("true")] {
                    "Unwatched"
                }
            }
        }
    }

    fn menu(
        self,
        name: &str,
        chosen: &str,
        options: impl Iterator<Item = (String, WallView)>,
    ) -> Html {
        html! {
            details.menu {
                summary dir="auto" { (chosen) }
                nav aria-label=(name) {
                    @for (label, view) in options {
                        @let is_chosen = fold(&label) == fold(chosen);
                        a href=(self.url(&view, 0)) aria-current=[is_chosen.then_some("true")] dir="auto" {
                            (label)
                        }
                    }
                }
            }
        }
    }
}

/// The latest first.
fn offered_years(years: &[u32]) -> impl Iterator<Item = Years> {
    let are_many = years.len() > LISTED_YEARS_MAX;
    let offered =
        |year: &u32| if are_many { Years::Decade(year / 10 * 10) } else { Years::One(*year) };
    BTreeSet::from_iter(years.iter().map(offered)).into_iter().rev()
}
