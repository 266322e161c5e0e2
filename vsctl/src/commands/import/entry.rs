//! What yt-dlp says of one video, and what follows from that: its source, its folder and its playlist.

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use vs_core::{
    hash::Hash,
    limit::{PLAYLIST_NAME_CHARS_MAX, TAG_CHARS_MAX},
};
use vs_library::{folder::FolderPath, is_plain_site};
use vsctl_transfer::scan::sidecars::text::one_line;

use super::{availability::Unavailable, ids::former_id};

/// The fields that [`Entry`] needs, as a template of yt-dlp.
pub(super) const FIELDS: &str = "%(.{id,extractor_key,ie_key,title,filepath,channel,channel_id,uploader,uploader_id,\
                                 playlist_id,playlist_title,playlist_channel_id,playlist_uploader_id,playlist_index,\
                                 url,webpage_url,file_url,file_id,id_with_query,live_status,availability,filename})j";
const FOLDER_NAME_CHARS_MAX: usize = 100;
const HASHED: &str = "sha256:";

/// A field that a site does not have is empty.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Entry {
    id: Text,
    extractor_key: Text,
    /// The extractor of an entry that a playlist only points to.
    ie_key: Text,
    pub(super) title: Text,
    /// Once it is complete.
    pub(super) filepath: Text,
    channel: Text,
    channel_id: Text,
    uploader: Text,
    uploader_id: Text,
    playlist_id: Text,
    playlist_title: Text,
    playlist_channel_id: Text,
    playlist_uploader_id: Text,
    playlist_index: Text,
    pub(super) url: Text,
    webpage_url: Text,
    /// The address of its media, if that is embedded in a plain page.
    file_url: Text,
    /// That address without its signature, unless it is the id already.
    pub(super) file_id: Text,
    /// Its id before a signature was cut from it. An entry has this once its id is final.
    id_with_query: Text,
    live_status: Text,
    availability: Text,
    /// Where it would be downloaded to.
    pub(super) filename: Text,
}

/// A text for which some sites give a number, or null.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct Text(pub(super) String);

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(match Value::deserialize(deserializer)? {
            Value::String(text) => text,
            Value::Number(number) => number.to_string(),
            _ => String::new(),
        }))
    }
}

impl Text {
    fn get(&self) -> Option<&str> {
        Some(self.0.as_str()).filter(|text| !text.is_empty())
    }
}

/// A site, and the id of a video there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Source {
    pub(super) site: String,
    pub(super) id: String,
}

impl Source {
    /// The value of the tag `source-id`. An id that does not fit, or has a query that may be a secret, is hashed.
    pub(super) fn stored_id(&self) -> String {
        let id = &self.id;
        let fits_tag = id.chars().count() <= TAG_CHARS_MAX
            && id.trim() == id
            && !id.contains(|c: char| c.is_control() || c == '?');
        if fits_tag { id.clone() } else { format!("{HASHED}{}", Hash::of(id.as_bytes())) }
    }

    /// As the library lists it.
    pub(super) fn line(&self) -> String {
        format!("{} {}", self.site, self.stored_id())
    }

    /// As an archive file of yt-dlp has it.
    pub(super) fn archive_line(&self) -> String {
        format!("{} {}", self.site, self.id)
    }
}

/// Whether a line of the library names one video. `vsctl upload` stores ids such as `video` as they are.
pub(super) fn is_unique(line: &str) -> bool {
    line.split_once(' ').is_some_and(|(site, id)| {
        !is_plain_site(site) || id.contains("://") || id.starts_with(HASHED)
    })
}

/// A playlist of a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct WebPlaylist {
    pub(super) name: String,
    /// What the library finds it again by. It is a hash, since the address of a feed may hold a secret.
    pub(super) source: String,
}

impl Entry {
    /// `None` for an entry of a feed, whose id is known only once yt-dlp has opened it.
    pub(super) fn source(&self) -> Option<Source> {
        let site = self.ie_key.get().or(self.extractor_key.get())?.to_lowercase();
        Some(Source { site, id: self.id.get()?.to_owned() })
    }

    /// Returns its source, unless its id will still change when yt-dlp opens it.
    pub(super) fn final_source(&self) -> Option<Source> {
        self.source().filter(|source| is_unique(&source.line()))
    }

    /// The source that earlier releases gave it, if that is another. Several videos may have shared that.
    pub(super) fn former_source(&self) -> Option<Source> {
        let source = self.source()?;
        let id = former_id(self.id_with_query.get()?).to_owned();
        (id != source.id).then_some(Source { id, ..source })
    }

    /// Returns its id and its file, if the id is that of its page.
    pub(super) fn page_id_and_file(&self) -> Option<(&str, &str)> {
        self.id.get().zip(self.file_id.get()).filter(|(id, file)| id != file)
    }

    pub(super) fn is_embedded(&self) -> bool {
        self.file_url.get().is_some()
    }

    /// The address of its media, or else the one that its list has for it.
    pub(super) fn media_url(&self) -> &str {
        self.file_url.get().unwrap_or(&self.url.0)
    }

    /// The page that a list points to, as [`Self::page`] has it once that is opened.
    pub(super) fn linked_page(&self) -> &str {
        without_fragment(&self.url.0)
    }

    /// The page on which it was found.
    pub(super) fn page(&self) -> Option<&str> {
        self.webpage_url.get().map(without_fragment)
    }

    /// Its list and its number there. A single address has neither.
    pub(super) fn position(&self) -> (String, String) {
        (self.playlist_id.0.clone(), self.playlist_index.0.clone())
    }

    /// Whether this listed entry is the one that yt-dlp has opened, as far as that can be told.
    pub(super) fn may_be(&self, opened: &Self) -> bool {
        match self.final_source() {
            Some(source) => Some(source) == opened.source(),
            None => self.position() == opened.position(),
        }
    }

    pub(super) fn is_in_list(&self) -> bool {
        self.playlist_id.get().is_some()
    }

    /// Whether it is no video, but points to a list such as one of a channel's playlists.
    pub(super) fn is_list(&self) -> bool {
        self.url.get().is_some()
            && ["Tab", "Playlist"].iter().any(|ending| self.ie_key.0.ends_with(ending))
    }

    /// A single address is asked for in any case, and fails if it is not available.
    pub(super) fn unavailable(&self) -> Option<Unavailable> {
        if self.is_in_list() {
            Unavailable::of_entry(&self.live_status.0, &self.availability.0, &self.title.0)
        } else {
            None
        }
    }

    /// Whether an error of yt-dlp, such as `[youtube] ID: Private video`, is about this entry.
    pub(super) fn is_named_in(&self, error: &str) -> bool {
        self.id.get().is_some_and(|id| error.contains(&format!("] {id}: ")))
    }

    /// The id of its channel, if `url` is all of that and not one of its tabs.
    pub(super) fn whole_channel(&self, url: &str) -> Option<&str> {
        let last = url.trim_end_matches('/').rsplit('/').next()?;
        self.playlist_channel_id.get().filter(|id| last.starts_with('@') || last == *id)
    }

    /// The playlist through which it was found, unless that is all of its channel. `url` is what was imported.
    pub(super) fn playlist(&self, url: &str) -> Option<WebPlaylist> {
        let id = self.playlist_id.get()?;
        let channels = [
            &self.playlist_channel_id,
            &self.playlist_uploader_id,
            &self.channel_id,
            &self.uploader_id,
        ];
        if channels.contains(&&self.playlist_id) {
            return None;
        }

        // The playlist of a plain page has the name of its file for an id.
        let site = self.source().map(|source| source.site).filter(|site| !is_plain_site(site));
        let key = site.map_or_else(|| url.to_owned(), |site| format!("{site} {id}"));

        let name =
            self.playlist_title.get().and_then(|title| one_line(title, PLAYLIST_NAME_CHARS_MAX));
        Some(WebPlaylist {
            name: name.unwrap_or_else(|| "Imported".to_owned()),
            source: format!("web {}", Hash::of(key.as_bytes())),
        })
    }

    /// The value of the tag `channel-id`. A feed or a page stands in for a channel that is not named.
    pub(super) fn channel_id(&self, url: &str) -> Option<String> {
        let has_name = self.channel.get().or(self.uploader.get()).is_some();
        let of_site = self.channel_id.get().and_then(|id| one_line(id, TAG_CHARS_MAX));
        if of_site.is_some() || has_name {
            return of_site;
        }
        Some(self.playlist(url)?.source)
    }

    /// The folder that is named after its channel, or else after its playlist.
    pub(super) fn usual_folder(&self) -> FolderPath {
        let folder_of = |name: &Text| {
            FolderPath::parse(&one_line(&name.0.replace('/', "-"), FOLDER_NAME_CHARS_MAX)?).ok()
        };
        [&self.channel, &self.uploader, &self.playlist_title]
            .into_iter()
            .find_map(folder_of)
            .unwrap_or_default()
    }
}

/// yt-dlp keeps notes of its own in the fragment.
fn without_fragment(url: &str) -> &str {
    url.split('#').next().unwrap_or(url)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn entry(fields: Value) -> Entry {
        serde_json::from_value(fields).unwrap()
    }

    #[test]
    fn the_videos_of_a_channel_are_no_playlist() {
        let of_channel = entry(
            json!({"playlist_id": "UC1", "playlist_title": "Physics - Videos", "playlist_channel_id": "UC1"}),
        );
        let of_playlist = entry(
            json!({"playlist_id": "PL7", "playlist_title": "Waves\n1", "playlist_channel_id": "UC1"}),
        );

        assert_eq!(of_channel.playlist(""), None);
        assert_eq!(of_playlist.playlist("").unwrap().name, "Waves 1");
        assert_eq!(entry(json!({"id": "a"})).playlist(""), None);
    }

    #[test]
    fn a_name_from_the_web_is_one_folder() {
        let folder = |fields| entry(fields).usual_folder().as_str().to_owned();
        assert_eq!(folder(json!({"channel": "AC/DC\u{1b}[2J"})), "AC-DC [2J");
        assert_eq!(
            folder(json!({"channel": "..", "uploader": null, "playlist_title": 1999})),
            "1999"
        );
        assert_eq!(folder(json!({})), "");
    }

    #[test]
    fn long_ids_stay_apart() {
        let source = |end: &str| {
            entry(json!({"extractor_key": "Generic", "id": "x".repeat(300) + end}))
                .source()
                .unwrap()
        };
        assert_ne!(source("a").line(), source("b").line());
        assert!(source("a").stored_id().len() <= TAG_CHARS_MAX);
        assert_eq!(
            entry(json!({"ie_key": "Youtube", "id": 77})).source().unwrap().line(),
            "youtube 77"
        );
    }
}
