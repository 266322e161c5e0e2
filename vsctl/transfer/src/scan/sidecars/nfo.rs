//! Reads the `.nfo` files that Kodi and its relatives keep beside videos.

use std::path::Path;

use roxmltree::{Document, Node};
use vs_client::sidecar::text::read_with;
use vs_core::limit::{DESCRIPTION_CHARS_MAX, TITLE_CHARS_MAX};
use vs_library::{
    about::{About, Actor, NAME_CHARS_MAX, NAMES_MAX, RATING_TENTHS_MAX},
    naming::{DATABASES, NUMBER_MAX},
};

use super::text::one_line;

const FILE_MIB_MAX: u64 = 1;
const EPISODES_MAX: usize = 10;
const ROOTS: [&str; 4] = ["movie", "episodedetails", "musicvideo", "tvshow"];

/// What one file says.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Nfo {
    /// Whether it calls itself that of a film. Media centres do so for home videos too.
    pub(crate) is_movie: bool,
    pub title: Option<String>,
    pub(crate) plot: Option<String>,
    pub(crate) year: Option<u32>,
    pub(crate) edition: Option<String>,
    pub(crate) series: Option<String>,
    pub season: Option<u32>,
    pub(crate) episode: Option<u32>,
    /// Without plot and year.
    pub about: About,
    /// The databases that know it, each with its id there.
    pub ids: Vec<(&'static str, String)>,
    pub is_watched: bool,
}

/// The error is a warning for the user.
pub(crate) fn read_nfo(path: &Path) -> Result<Nfo, String> {
    read_with(path, FILE_MIB_MAX, parse)
}

/// Other programs call plain notes `.nfo` too. Those say nothing, and are no error.
fn parse(text: &str) -> Result<Nfo, String> {
    // A URL or a second episode may follow, and a DTD before it is not to be read.
    let starts = ROOTS.iter().filter_map(|root| Some((text.find(&format!("<{root}"))?, root)));
    let Some((start, root)) = starts.min() else { return Ok(Nfo::default()) };
    let end_tag = format!("</{root}>");
    let mut blocks = text[start..].split_inclusive(&end_tag);
    let mut nfo = parse_block(blocks.next().unwrap_or_default())?;
    if *root != "episodedetails" {
        return Ok(nfo);
    }

    // A file with several episodes has a block for each.
    let further = blocks.take(EPISODES_MAX - 1);
    for next in further.map_while(|block| parse_block(block.trim_start()).ok()) {
        nfo.title = joined(nfo.title, " / ", next.title, TITLE_CHARS_MAX);
        nfo.plot = joined(nfo.plot, "\n\n", next.plot, DESCRIPTION_CHARS_MAX);
    }
    Ok(nfo)
}

fn joined(
    first: Option<String>,
    between: &str,
    second: Option<String>,
    chars_max: usize,
) -> Option<String> {
    let both = first.into_iter().chain(second).reduce(|first, second| first + between + &second);
    both.map(|text| text.chars().take(chars_max).collect())
}

fn parse_block(xml: &str) -> Result<Nfo, String> {
    // Files that were written by hand often have a bare ampersand.
    let escaped = xml.replace("& ", "&amp; ");
    let document = Document::parse(xml).or_else(|_| Document::parse(&escaped));
    let document = document.map_err(|error| format!("it is not valid XML: {error}"))?;

    let root = document.root_element();
    let line = |name| line_of(root, name, TITLE_CHARS_MAX);
    let number = |name| line(name)?.split('-').next()?.parse().ok().filter(|n| *n <= NUMBER_MAX);
    let plot = |name| {
        let text = children(root, name).next()?.text()?.trim().replace("\r\n", "\n");
        (!text.is_empty()).then(|| text.chars().take(DESCRIPTION_CHARS_MAX).collect())
    };
    Ok(Nfo {
        is_movie: root.has_tag_name("movie"),
        title: line("title"),
        plot: plot("plot").or_else(|| plot("outline")),
        year: ["year", "premiered", "aired"].into_iter().filter_map(number).find(|year| *year > 0),
        edition: line("edition").filter(|name| !name.eq_ignore_ascii_case("none")),
        series: line("showtitle"),
        season: number("season"),
        episode: number("episode"),
        about: about_of(root),
        ids: DATABASES.into_iter().filter_map(|name| Some((name, id_in(root, name)?))).collect(),
        is_watched: line("watched").is_some_and(|word| word.eq_ignore_ascii_case("true"))
            || number("playcount") > Some(0),
    })
}

fn about_of(root: Node<'_, '_>) -> About {
    // Older programs write all of them into one element.
    let names = |name| {
        let all =
            children(root, name).filter_map(|node| node.text()).flat_map(|it| it.split(" / "));
        all.filter_map(|name| one_line(name, NAME_CHARS_MAX)).take(NAMES_MAX).collect()
    };
    let short = |parent, name| line_of(parent, name, NAME_CHARS_MAX);
    let actor = |node| {
        Some(Actor { name: short(node, "name")?, role: short(node, "role").unwrap_or_default() })
    };
    let named_set = children(root, "set").find_map(|set| short(set, "name"));

    About {
        genres: names("genre"),
        directors: names("director"),
        cast: children(root, "actor").filter_map(actor).take(NAMES_MAX).collect(),
        rating_tenths: rating_tenths(root),
        age_rating: short(root, "mpaa").or_else(|| short(root, "certification")),
        set: named_set.or_else(|| short(root, "set")),
        ..About::default()
    }
}

/// The default one among `ratings`, on whichever scale it is, or else `rating`. 0 stands for none.
fn rating_tenths(root: Node<'_, '_>) -> Option<u32> {
    let number = |text: &str| text.trim().replace(',', ".").parse::<f64>().ok();
    let listed = || children(root, "ratings").flat_map(|all| children(all, "rating"));
    let chosen =
        listed().find(|it| it.attribute("default") == Some("true")).or_else(|| listed().next());

    let of_ten = |rating: Node<'_, '_>| {
        let best = rating.attribute("max").and_then(number).unwrap_or(10.0);
        Some(number(children(rating, "value").next()?.text()?)? * 10.0 / best)
    };
    let rating =
        chosen.and_then(of_ten).or_else(|| number(children(root, "rating").next()?.text()?))?;
    (1..=RATING_TENTHS_MAX).find(|tenths| (f64::from(*tenths) - rating * 10.0).abs() <= 0.5)
}

fn id_in(root: Node<'_, '_>, database: &str) -> Option<String> {
    let unique = children(root, "uniqueid").find(|id| id.attribute("type") == Some(database));
    let unique = unique.and_then(|id| one_line(id.text()?, NAME_CHARS_MAX));
    unique.or_else(|| line_of(root, &format!("{database}id"), NAME_CHARS_MAX))
}

fn children<'a, 'x>(parent: Node<'a, 'x>, name: &str) -> impl Iterator<Item = Node<'a, 'x>> {
    parent.children().filter(move |child| child.has_tag_name(name))
}

fn line_of(parent: Node<'_, '_>, name: &str, chars_max: usize) -> Option<String> {
    one_line(children(parent, name).next()?.text()?, chars_max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_details_of_a_film_are_kept_in_old_and_new_forms() {
        let new = r#"<movie><genre>Drama</genre><genre>Crime</genre><director>Ida Roe</director>
            <actor><name>Al Poe</name><role>Keeper</role></actor><actor><role>nobody</role></actor>
            <ratings><rating max="5"><value>1</value></rating>
            <rating max="100" default="true"><value>74</value></rating></ratings>
            <mpaa>PG</mpaa><set><name>Tides</name></set><uniqueid type="tmdb">9</uniqueid>
            <playcount>2</playcount></movie>"#;
        let old = "<movie><genre>Drama / Crime</genre><director>Ida Roe</director><rating>7,4</rating>\
            <actor><name>Al Poe</name><role>Keeper</role></actor><certification>PG</certification>\
            <set>Tides</set><tmdbid>9</tmdbid><watched>True</watched></movie>";
        let about = About {
            genres: vec!["Drama".to_owned(), "Crime".to_owned()],
            directors: vec!["Ida Roe".to_owned()],
            cast: vec![Actor { name: "Al Poe".to_owned(), role: "Keeper".to_owned() }],
            rating_tenths: Some(74),
            age_rating: Some("PG".to_owned()),
            set: Some("Tides".to_owned()),
            ..About::default()
        };
        let ids = vec![("tmdb", "9".to_owned())];
        let expected = Nfo { is_movie: true, about, ids, is_watched: true, ..Nfo::default() };
        assert_eq!(parse(new), Ok(expected.clone()));
        assert_eq!(parse(old), Ok(expected));
    }

    #[test]
    fn a_file_of_two_episodes_has_both_names() {
        let block = |name| format!("<episodedetails><title>{name}</title></episodedetails>\n");
        let nfo = parse(&(block("Fog") + &block("Walrus"))).unwrap();
        assert_eq!(nfo.title.as_deref(), Some("Fog / Walrus"));
    }

    #[test]
    fn what_is_too_much_for_the_library_is_cut() {
        let actor = format!("<actor><name>{}</name></actor>", "n".repeat(300));
        let text = format!("<movie><rating>NaN</rating>{}</movie>", actor.repeat(200));
        let about = parse(&text).unwrap().about;
        assert_eq!(
            (about.cast.len(), about.rating_tenths, about.check()),
            (NAMES_MAX, None, Ok(()))
        );
    }

    #[test]
    fn files_are_read_as_programs_and_people_write_them() {
        let two_episodes = "<?xml version=\"1.0\"?>\n<episodedetails><title>Ebb & Flow</title>\
            <aired>2019-05-01</aired><season>-1</season><episode>3</episode>\
            <plot><![CDATA[a<b]]></plot></episodedetails><episodedetails/>\nhttps://example.org/1";
        let expected = Nfo {
            title: Some("Ebb & Flow".to_owned()),
            plot: Some("a<b".to_owned()),
            year: Some(2019),
            episode: Some(3),
            ..Nfo::default()
        };
        assert_eq!(parse(two_episodes), Ok(expected));
        assert_eq!(parse("notes about a release"), Ok(Nfo::default()));

        let with_entity = "<!DOCTYPE movie [<!ENTITY a \"b\">]><movie><title>&a;</title></movie>";
        for refused in [with_entity, "<movie><title>cut", &"<movie>".repeat(100_000)] {
            assert!(parse(refused).is_err());
        }
    }
}
