//! Reads the `.nfo` files that Kodi and its relatives keep beside videos.

use std::{
    fs::File,
    io::Read,
    path::{Path, PathBuf},
};

use roxmltree::{Document, Node};
use vs_client::sidecar::encoding::decode;
use vs_core::{
    library::naming::NUMBER_MAX,
    limit::{DESCRIPTION_CHARS_MAX, TITLE_CHARS_MAX},
};

use crate::commands::upload::content::{is_media_extension, lowercase_extension};

const FILE_BYTES_MAX: u64 = 1 << 20;
const ROOTS: [&str; 4] = ["movie", "episodedetails", "musicvideo", "tvshow"];

/// What one file says.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Nfo {
    pub(crate) title: Option<String>,
    pub(crate) plot: Option<String>,
    pub(crate) year: Option<u32>,
    pub(crate) series: Option<String>,
    pub(crate) season: Option<u32>,
    pub(crate) episode: Option<u32>,
}

/// `NAME.nfo`, or else `movie.nfo` if the video is the only one in its folder.
pub(crate) fn find_nfo(video: &Path) -> Option<PathBuf> {
    let mut own = ["nfo", "NFO"].into_iter().map(|extension| video.with_extension(extension));
    own.find(|path| path.is_file()).or_else(|| {
        let shared = Some(video.with_file_name("movie.nfo")).filter(|path| path.is_file())?;
        let entries = std::path::absolute(video).ok()?.parent()?.read_dir().ok()?.flatten();
        let videos =
            entries.filter(|entry| is_media_extension(&lowercase_extension(&entry.path())));
        (videos.count() <= 1).then_some(shared)
    })
}

/// The error is a warning for the user.
pub(crate) fn read_nfo(path: &Path) -> Result<Nfo, String> {
    let mut bytes = Vec::new();
    let read =
        File::open(path).and_then(|file| file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes));
    let parsed = match read {
        Err(error) => Err(error.to_string()),
        Ok(length) if length as u64 > FILE_BYTES_MAX => Err("it is longer than 1 MiB".to_owned()),
        Ok(_) => parse(&decode(&bytes, None, None).text),
    };
    parsed.map_err(|why| format!("{} was not read: {why}", path.display()))
}

/// Other programs call plain notes `.nfo` too. Those say nothing, and are no error.
fn parse(text: &str) -> Result<Nfo, String> {
    // A URL or a second episode may follow, and a DTD before it is not to be read.
    let starts = ROOTS.iter().filter_map(|root| Some((text.find(&format!("<{root}"))?, root)));
    let Some((start, root)) = starts.min() else { return Ok(Nfo::default()) };
    let end_tag = format!("</{root}>");
    let xml = text[start..].split_inclusive(&end_tag).next().unwrap_or_default();

    // Files that were written by hand often have a bare ampersand.
    let escaped = xml.replace("& ", "&amp; ");
    let document = Document::parse(xml).or_else(|_| Document::parse(&escaped));
    let document = document.map_err(|error| format!("it is not valid XML: {error}"))?;

    let root = document.root_element();
    let line = |name| {
        Some(text_of(root, name, TITLE_CHARS_MAX)?.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    let number = |name| line(name)?.split('-').next()?.parse().ok().filter(|n| *n <= NUMBER_MAX);
    Ok(Nfo {
        title: line("title"),
        plot: ["plot", "outline"]
            .into_iter()
            .find_map(|name| text_of(root, name, DESCRIPTION_CHARS_MAX)),
        year: ["year", "premiered", "aired"].into_iter().filter_map(number).find(|year| *year > 0),
        series: line("showtitle"),
        season: number("season"),
        episode: number("episode"),
    })
}

fn text_of(parent: Node<'_, '_>, name: &str, chars_max: usize) -> Option<String> {
    let text = parent.children().find(|child| child.has_tag_name(name))?.text()?.trim();
    (!text.is_empty()).then(|| text.chars().take(chars_max).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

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
