//! Finds the video that an id, the beginning of an id, a title or the name of a file means.

use vs_core::{
    id::VideoId,
    limit::{ID_PREFIX_MIN, PAGE_ITEMS_MAX},
    text::fold,
};
use vs_library::naming::episode_label_in;

use super::{
    table::videos::{self, ByFileName, ByTitle, VideoRecord, Videos},
    table_def::{self, TableDef},
    view::{Read, View},
};

/// Most candidates named when an id or title is ambiguous.
const CANDIDATES_MAX: usize = 10;

/// The video that an id, a prefix of one or a title names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VideoMatch {
    One(Box<VideoRecord>),
    /// Up to ten candidates.
    Ambiguous(Vec<VideoRecord>),
    None,
}

impl View<'_> {
    /// The video that `text` names. These are tried in order, until one matches:
    ///
    /// 1. A whole id.
    /// 2. An exact title, or a prefix of an id that is longer than [`ID_PREFIX_MIN`].
    /// 3. A file name, or a prefix of just that length. Such a short prefix comes after titles,
    ///    because words such as "300" and "Ace" look like one.
    /// 4. The title that is shown or once was, or any name in another case or Unicode form.
    ///
    /// A film may be shown under the title with which its trailer is stored. The film then counts.
    pub fn resolve(&self, text: &str) -> Read<VideoMatch> {
        self.resolve_among(text, |_| true, None)
    }

    /// Like [`Self::resolve`], but considers only the videos for which `is_visible` holds. The last
    /// step reads all videos, unless the caller knows `alike`: all that could match in it.
    pub fn resolve_among(
        &self,
        text: &str,
        is_visible: impl Fn(&VideoRecord) -> bool,
        alike: Option<&[VideoId]>,
    ) -> Read<VideoMatch> {
        // A search stops once it has too many candidates, so it may have missed visible videos. A
        // single match is then still ambiguous.
        let mut may_be_more = false;
        let mut visible = |mut videos: Vec<VideoRecord>| {
            may_be_more = videos.len() > CANDIDATES_MAX;
            videos.retain(&is_visible);
            videos
        };

        if let Ok(id) = text.parse()
            && let Some(video) = self.video(id)?.filter(&is_visible)
        {
            return Ok(VideoMatch::One(Box::new(video)));
        }

        let mut found = visible(self.videos_with_id_or_title(text)?);
        if found.iter().any(|video| video.is_only_stored_as(text)) {
            let mut shown = found.clone();
            shown.retain(|video| !video.is_only_stored_as(text));
            if shown.is_empty() {
                shown = visible(self.videos_with_folded_name(text, alike)?);
                shown.retain(|video| video.naming().title == text);
            }
            if !shown.is_empty() {
                found = shown;
            }
        }
        if found.is_empty() {
            found = visible(
                [self.videos_with_prefix(text, ID_PREFIX_MIN)?, self.videos_with_file_name(text)?]
                    .concat(),
            );
        }
        if found.is_empty() && text.parse::<VideoId>().is_err() {
            found = visible(self.videos_with_folded_name(text, alike)?);
        }

        found.sort_by_key(|video| video.id);
        found.dedup_by_key(|video| video.id);
        if found.len() > 1 || (may_be_more && !found.is_empty()) {
            found.truncate(CANDIDATES_MAX);
            return Ok(VideoMatch::Ambiguous(found));
        }
        Ok(found.pop().map_or(VideoMatch::None, |video| VideoMatch::One(Box::new(video))))
    }

    /// The videos with exactly this title, or whose id has this prefix of more than the shortest
    /// length. [`Self::resolve`] prefers them to all other matches by name.
    pub fn videos_with_id_or_title(&self, text: &str) -> Read<Vec<VideoRecord>> {
        Ok([
            self.videos_with_prefix(text, ID_PREFIX_MIN + 1)?,
            videos::named::<ByTitle>(self.tables, text, CANDIDATES_MAX + 1)?,
        ]
        .concat())
    }

    fn videos_with_prefix(&self, text: &str, digits_min: usize) -> Read<Vec<VideoRecord>> {
        let Some((from, to)) = prefix_range(text, digits_min) else { return Ok(Vec::new()) };
        let found = table_def::range::<Videos>(self.tables, &from, &to, CANDIDATES_MAX + 1)?;
        Ok(found.into_iter().map(|(_, video)| video).collect())
    }

    /// The videos with this file name.
    pub fn videos_with_file_name(&self, name: &str) -> Read<Vec<VideoRecord>> {
        videos::named::<ByFileName>(self.tables, name, CANDIDATES_MAX + 1)
    }

    /// The videos with this title or file name in any case or Unicode form; titles are preferred.
    /// The state has no index of folded names, since that would differ between builds with different
    /// Unicode tables.
    fn videos_with_folded_name(
        &self,
        name: &str,
        alike: Option<&[VideoId]>,
    ) -> Read<Vec<VideoRecord>> {
        let name = fold(name);
        let has_label = episode_label_in(&name).is_some();
        let has_title =
            |video: &VideoRecord| fold(&video.title) == name || fold(&video.naming().title) == name;
        let has_name = |video: &VideoRecord| {
            has_title(video)
                || video.file_names().any(|known| fold(known) == name)
                || (has_label && video.has_former_title(&name))
        };

        let mut found = match alike {
            Some(ids) => self.videos_among(ids, has_name)?,
            None => self.scan_videos(has_name)?,
        };
        if found.len() <= CANDIDATES_MAX && found.iter().any(has_title) {
            found.retain(has_title);
        }
        Ok(found)
    }

    fn videos_among(
        &self,
        ids: &[VideoId],
        matches: impl Fn(&VideoRecord) -> bool,
    ) -> Read<Vec<VideoRecord>> {
        let mut found = Vec::new();
        for id in ids {
            found.extend(self.video(*id)?.filter(&matches));
            if found.len() > CANDIDATES_MAX {
                break;
            }
        }
        Ok(found)
    }

    fn scan_videos(&self, matches: impl Fn(&VideoRecord) -> bool) -> Read<Vec<VideoRecord>> {
        let mut found = Vec::new();
        let mut after = None;
        while found.len() <= CANDIDATES_MAX {
            let page = self.videos(after, PAGE_ITEMS_MAX)?;
            let Some(last) = page.last() else { break };
            after = Some(last.id);
            found.extend(page.into_iter().filter(&matches));
        }
        Ok(found)
    }
}

/// The keys of all videos whose id begins with `text`, if it can be the prefix of one. Hyphens are
/// ignored.
fn prefix_range(text: &str, digits_min: usize) -> Option<(Vec<u8>, Vec<u8>)> {
    let nibbles: Option<Vec<u8>> = text.chars().filter(|c| *c != '-').map(nibble).collect();
    let nibbles = nibbles.filter(|nibbles| (digits_min..=32).contains(&nibbles.len()))?;

    let bytes = |filler: u8| {
        let padded: Vec<u8> =
            nibbles.iter().copied().chain(std::iter::repeat(filler)).take(32).collect();
        let (pairs, _) = padded.as_chunks();
        pairs.iter().map(|[high, low]| (high << 4) | low).collect::<Vec<u8>>()
    };
    let from = [vec![Videos::TAG], bytes(0)].concat();
    // The end is one byte longer than any id, so that the range includes the last id.
    let to = [vec![Videos::TAG], bytes(0xf), vec![0]].concat();
    Some((from, to))
}

fn nibble(digit: char) -> Option<u8> {
    digit.to_digit(16).and_then(|value| u8::try_from(value).ok())
}
