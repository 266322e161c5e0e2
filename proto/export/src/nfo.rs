//! Writes the `.nfo` files that Kodi and Jellyfin read, and that `vsctl upload` reads back.

use std::{
    fs,
    io::{self, ErrorKind},
    path::{Path, PathBuf},
};

use vs_client::cli::local_files::replace_file;
use vs_core::{error::Failure, hash::Hash, subtitles::escape};
use vs_library::{
    artwork::series_folder,
    naming::{DATABASES, SERIES_TAG_PREFIX, VideoKind},
};
use vs_wire::v1;

use crate::written_files::file_error;

/// How our own files begin. It tells them from those of people, of other programs and of other videos.
fn head_for(subject: &str) -> String {
    let mark = Hash::of(subject.as_bytes()).short();
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<!-- written by V-Stack for {mark} -->\n")
}

/// One file and its text.
#[derive(Debug)]
pub struct NfoFile {
    pub path: PathBuf,
    head: String,
    pub text: String,
}

impl NfoFile {
    /// Returns the NFO file for a video, or `None` if the video's file name already says all that is known about it.
    pub fn of_video(detail: &v1::VideoDetail, video_file: &Path) -> Option<Self> {
        if !is_needed(detail) {
            return None;
        }
        let video = detail.video.as_ref()?;
        let is_episode = video.video_kind() == VideoKind::Episode;

        let mut elements = Elements::default();
        elements.add("title", Some(own_name(video)));
        elements.add("showtitle", Some(&video.series));
        elements.add("season", video.season);
        elements.add("episode", video.episode);
        if video.video_kind() != VideoKind::Clip {
            elements.add("year", video.year);
        }
        elements.add("edition", Some(&video.edition));
        elements.add("plot", Some(&video.description));
        elements.add_about(detail.about.as_ref());
        elements.add_ids(video, "");
        elements.add("watched", video.watched.then_some(true));
        elements.add("playcount", video.watched.then_some(1));

        let root = if is_episode { "episodedetails" } else { "movie" };
        Some(Self::new(video_file.with_extension("nfo"), &video.id, root, &elements))
    }

    /// `tvshow.nfo`, if anything is known of the series. It is never above `root`.
    pub fn of_series(detail: &v1::VideoDetail, root: &Path, video_file: &Path) -> Option<Self> {
        let video = detail.video.as_ref().filter(|video| !video.series.is_empty())?;
        let about = detail.about_series.as_ref()?;

        let mut elements = Elements::default();
        elements.add("title", Some(&video.series));
        elements.add_about(Some(about));
        elements.add_ids(video, SERIES_TAG_PREFIX);
        let path = series_folder(root, video_file).join("tvshow.nfo");
        Some(Self::new(path, &video.series, "tvshow", &elements))
    }

    /// `subject` is the id of its video, or the name of its series.
    fn new(path: PathBuf, subject: &str, root: &str, Elements(lines): &Elements) -> Self {
        let head = head_for(subject);
        Self { path, text: format!("{head}<{root}>\n{lines}</{root}>\n"), head }
    }

    /// Writes the file unless there is one. Returns whether it now has this text.
    pub fn write_new(&self) -> Result<bool, Failure> {
        self.write_unless(|_| true)
    }

    /// Writes the file, replacing an existing one only if V-Stack wrote that. Returns whether the file now has this text.
    pub fn write_or_update(&self) -> Result<bool, Failure> {
        self.write_unless(|old| !old.starts_with(self.head.as_bytes()))
    }

    fn write_unless(&self, keeps: impl Fn(&[u8]) -> bool) -> Result<bool, Failure> {
        let written = match fs::read(&self.path) {
            Ok(old) if old == self.text.as_bytes() => Ok(true),
            Ok(old) if keeps(&old) => Ok(false),
            Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
            _ => self.replace().map(|()| true),
        };
        written.map_err(|error| file_error(&self.path, "write", &error))
    }

    /// Half a file would count as somebody else's, and stay for ever.
    fn replace(&self) -> io::Result<()> {
        replace_file(&self.path, self.text.as_bytes(), 0o666)
    }
}

/// Deletes the `.nfo` beside a video's file, if it was written for the video with this id.
pub fn remove_own_nfo(video_file: &Path, id: &str) -> Result<(), Failure> {
    let path = video_file.with_extension("nfo");
    if fs::read(&path).is_ok_and(|text| text.starts_with(head_for(id).as_bytes())) {
        fs::remove_file(&path).map_err(|error| file_error(&path, "remove", &error))?;
    }
    Ok(())
}

/// Whether a video gets a `.nfo`.
pub fn is_needed(detail: &v1::VideoDetail) -> bool {
    let Some(video) = &detail.video else { return false };
    let has_id = video.tags.iter().any(|tag| DATABASES.contains(&tag.key.as_str()));
    let is_series_unsaid = !video.title.starts_with(&video.series);
    let is_marked =
        video.watched && matches!(video.video_kind(), VideoKind::Film | VideoKind::Episode);
    detail.about.is_some()
        || detail.about_series.is_some()
        || !video.description.is_empty()
        || has_id
        || is_series_unsaid
        || is_marked
}

/// The title without what other elements say.
fn own_name(video: &v1::Video) -> String {
    let parts = video.parts();
    let is_rest_said = match video.video_kind() {
        VideoKind::Episode => video.episode.is_some(),
        VideoKind::Film => parts.cut.is_empty() || parts.cut == video.edition,
        VideoKind::Clip | VideoKind::Extra => false,
    };
    if is_rest_said { parts.name } else { &video.title }.to_owned()
}

/// The lines inside the root of a document.
#[derive(Debug, Default)]
struct Elements(String);

impl Elements {
    fn add(&mut self, name: &str, value: Option<impl ToString>) {
        self.0.extend(element(name, value).map(|element| format!("  {element}\n")));
    }

    fn add_about(&mut self, about: Option<&v1::About>) {
        let Some(about) = about else { return };
        self.add("plot", about.plot.as_ref());
        self.add("year", about.year);
        about.genres.iter().for_each(|genre| self.add("genre", Some(genre)));
        about.directors.iter().for_each(|name| self.add("director", Some(name)));
        self.add(
            "rating",
            about.rating_tenths.map(|tenths| format!("{}.{}", tenths / 10, tenths % 10)),
        );
        self.add("mpaa", about.age_rating.as_ref());

        self.0.extend(
            element("name", about.set.as_ref()).map(|name| format!("  <set>{name}</set>\n")),
        );
        for actor in &about.cast {
            let inner = [element("name", Some(&actor.name)), element("role", Some(&actor.role))];
            self.0 +=
                &format!("  <actor>{}</actor>\n", String::from_iter(inner.into_iter().flatten()));
        }
    }

    fn add_ids(&mut self, video: &v1::Video, tag_prefix: &str) {
        for database in DATABASES {
            if let Some(tag) =
                video.tags.iter().find(|tag| tag.key == format!("{tag_prefix}{database}"))
            {
                self.0 += &format!(
                    "  <uniqueid type=\"{database}\">{}</uniqueid>\n",
                    xml_text(&tag.value)
                );
            }
        }
    }
}

/// `None` for a value that is missing or empty.
fn element(name: &str, value: Option<impl ToString>) -> Option<String> {
    let text = xml_text(&value?.to_string());
    (!text.is_empty()).then(|| format!("<{name}>{text}</{name}>"))
}

/// XML has no way to write most control characters.
fn xml_text(text: &str) -> String {
    let is_forbidden = |c: char| {
        (c.is_control() && c != '\n' && c != '\t') || matches!(c, '\u{fffe}' | '\u{ffff}')
    };
    escape(&text.replace(is_forbidden, ""))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn described(description: &str) -> v1::VideoDetail {
        let video = v1::Video {
            title: "Gate".to_owned(),
            description: description.to_owned(),
            ..Default::default()
        };
        v1::VideoDetail { video: Some(video), ..Default::default() }
    }

    #[test]
    fn text_stays_text() {
        let file =
            NfoFile::of_video(&described("</plot>\u{1b} & <b>"), Path::new("Gate.mp4")).unwrap();
        let document = roxmltree::Document::parse(&file.text).unwrap();
        let plot = document.descendants().find(|node| node.has_tag_name("plot")).unwrap();
        assert_eq!(plot.text(), Some("</plot> & <b>"));
        assert!(NfoFile::of_video(&described(""), Path::new("Gate.mp4")).is_none());
    }

    #[test]
    fn the_title_of_an_episode_is_its_own_name() {
        for (title, own) in [
            ("Coast S01E01-E02 Ebb", "Ebb"),
            ("Coast 2024-03-14", ""),
            ("Coast at night", "Coast at night"),
        ] {
            let (title, series) = (title.to_owned(), "Coast".to_owned());
            let kind = Some(v1::VideoKind::Episode.into());
            assert_eq!(
                own_name(&v1::Video {
                    title,
                    series,
                    kind,
                    episode: Some(1),
                    ..Default::default()
                }),
                own
            );
        }
    }

    #[test]
    fn only_a_file_of_our_own_is_ever_replaced_or_removed() {
        let dir = tempfile::tempdir().unwrap();
        let video_file = dir.path().join("Gate.mp4");
        let [first, second] =
            ["old", "new"].map(|it| NfoFile::of_video(&described(it), &video_file).unwrap());
        assert_eq!(
            [first.write_new(), second.write_new(), second.write_or_update()],
            [Ok(true), Ok(false), Ok(true)]
        );

        remove_own_nfo(&video_file, "another video").unwrap();
        assert!(first.path.exists());

        fs::write(&first.path, "my notes").unwrap();
        assert_eq!(first.write_or_update(), Ok(false));
        remove_own_nfo(&video_file, "").unwrap();
        assert_eq!(fs::read(&first.path).unwrap(), b"my notes");
    }
}
