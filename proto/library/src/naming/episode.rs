//! Recognises an episode by the name of its file and by its folders.
//!
//! Films and clips have numbers and dates in their names too. So anything less clear than `S01E02`
//! needs a further sign, such as the tags of a release or a folder with the name of the show.

use super::{
    folders::Folders,
    markers::{self, Date, Episodes, Marked, find, is_lettered},
    release::{has_source, is_tag},
    stored_title::{bare, is_year},
    words::{
        begins_like_clip, has_release_tag, is_camera_name, plain_name, plain_words, split_words,
        without_groups, year_in,
    },
};

/// How the episodes of a show are told apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Numbering {
    BySeason {
        season: u32,
        episodes: Episodes,
    },
    /// Episodes are numbered from the start of the series, without seasons.
    Absolute(Episodes),
    ByDate(Date),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Episode {
    pub(super) show: Option<String>,
    pub(super) numbering: Numbering,
    /// The episode's own title, which may be empty.
    pub(super) name: String,
}

impl Episode {
    /// `stem` is the name of the file without its extension.
    pub(super) fn read(stem: &str, folders: &Folders<'_>) -> Option<Self> {
        by_season(stem, folders)
            .or_else(|| dated(stem, folders))
            .or_else(|| absolute(stem, folders))
    }
}

impl Numbering {
    /// Returns the episode's label, such as `S01E02-E03`, `E07` or `2024-03-14`.
    pub(super) fn label(self) -> String {
        let (season, Episodes { first, last }) = match self {
            Self::BySeason { season, episodes } => (format!("S{season:02}"), episodes),
            Self::Absolute(episodes) => (String::new(), episodes),
            Self::ByDate(Date { year, month, day }) => {
                return format!("{year}-{month:02}-{day:02}");
            }
        };
        let further = if last > first { format!("-E{last:02}") } else { String::new() };
        format!("{season}E{first:02}{further}")
    }
}

fn by_season(stem: &str, folders: &Folders<'_>) -> Option<Episode> {
    let in_season_folder = || {
        let season = folders.season?;
        let is_leading = |number: &Marked<'_, Episodes>| {
            let is_last = folders.name.is_none() && plain_words(number.after).is_empty();
            is_last || plain_name(number.before).is_none_or(|show| folders.is_named(&show))
        };
        if is_camera_name(stem) {
            return None;
        }
        let Marked { before, marker, after } = find(stem, markers::bare_episodes)
            .filter(|number| is_leading(number) && find(stem, markers::date).is_none())
            .or_else(|| find(stem, markers::named_episodes))?;
        Some(Marked { before, marker: (season, marker), after })
    };
    let found = find(stem, markers::season_and_episodes)
        .or_else(|| find(stem, markers::season_and_later_episodes))
        .or_else(in_season_folder)?;

    let (season, episodes) = found.marker;
    Some(Episode {
        show: folders.show(found.before),
        numbering: Numbering::BySeason { season, episodes },
        name: plain_words(found.after),
    })
}

fn dated(stem: &str, folders: &Folders<'_>) -> Option<Episode> {
    let Marked { before, marker, after } = find(stem, markers::date)?;
    let own_show = plain_words(before);
    let name = plain_words(after);

    let has_time = name.trim_start_matches("at ").starts_with(|c: char| c.is_ascii_digit());
    if (has_time && !has_source(after)) || begins_like_clip(&own_show) {
        return None;
    }

    let is_named_like_episode = has_release_tag(after)
        || before.ends_with('.')
        || (before.ends_with(" - ") && after.starts_with(" - "))
        || folders.is_named(&own_show);
    let is_episode = folders.season.is_some() || (!own_show.is_empty() && is_named_like_episode);
    if !is_episode {
        return None;
    }
    let show = folders.show(before)?;
    Some(Episode { show: Some(show), numbering: Numbering::ByDate(marker), name })
}

/// An episode that is counted without seasons.
fn absolute(stem: &str, folders: &Folders<'_>) -> Option<Episode> {
    if is_camera_name(stem) || folders.is_among_films || find(stem, markers::date).is_some() {
        return None;
    }

    let candidate = |found| Candidate { stem, folders, found };
    // Numbers among the tags are sizes and rates.
    let numbers = || {
        let all = markers::find_all(stem, markers::bare_episodes);
        all.take_while(|found| !split_words(without_groups(found.before)).into_iter().any(is_tag))
            .map(candidate)
    };
    let Candidate { found, .. } = find(stem, markers::named_episodes)
        .map(candidate)
        .filter(Candidate::is_named_episode)
        .or_else(|| numbers().find(Candidate::is_episode_after_dash))
        .or_else(|| {
            if has_source(stem) {
                find(stem, markers::counted_episode).map(candidate)
            } else {
                None
            }
        })
        .or_else(|| numbers().find(Candidate::is_bare_episode))?;

    let show = folders.show(found.before)?;
    let name = plain_words(found.after);
    Some(Episode { show: Some(show), numbering: Numbering::Absolute(found.marker), name })
}

/// A number in a name that may be that of an episode.
struct Candidate<'a> {
    stem: &'a str,
    folders: &'a Folders<'a>,
    found: Marked<'a, Episodes>,
}

impl Candidate<'_> {
    /// `Episode 12` or `E07`, but not `Episode 4 (1977)` or the car `E46`.
    fn is_named_episode(&self) -> bool {
        if is_lettered(self.found.text(self.stem)) {
            let has_sign = self.is_release() || self.is_in_own_folder();
            self.has_leading_zero() || (self.digits().len() > 1 && has_sign)
        } else {
            self.digits().len() > 1 || !has_year(self.found.after)
        }
    }

    /// `Coast - 07`.
    fn is_episode_after_dash(&self) -> bool {
        let before = self.found.before.trim_end_matches([' ', '.', '_']);
        if before == self.found.before {
            return false;
        }
        let Some(show) = before.strip_suffix('-') else {
            return false;
        };

        // After a year, the number is that of a film's part or of its size. Before one, it counts
        // the films of a set.
        let is_film = plain_name(show).is_some_and(|name| year_in(&name).is_some())
            || (year_in(self.found.after).is_some() && !self.has_group());
        let has_name = self.found.after.trim_start_matches([' ', '.', '_']).starts_with('-');
        let is_set_apart = self.has_leading_zero() || has_name || self.is_last();

        // `Wedding/Wedding - 01` is how people number their own clips.
        let is_like_clip = !has_name && self.found.marker.first < 100;
        let by_folder = is_set_apart
            && (self.folders.is_among_shows || (self.is_in_own_folder() && !is_like_clip));
        let by_release = self.is_release() && (is_set_apart || !has_year(self.found.after));
        self.is_whole_number() && (by_folder || by_release) && !is_film
    }

    /// `[Group] Coast 13`, `Coast.07.HDTV` or `Shows/Coast/Coast 13`.
    fn is_bare_episode(&self) -> bool {
        let has_show = plain_name(self.found.before).is_some();
        let by_release = if self.has_leading_zero() {
            has_source(self.stem) || self.has_group()
        } else {
            self.has_group() && self.is_last()
        };
        let by_folder = self.folders.is_among_shows && (!has_show || self.is_in_own_folder());
        self.is_whole_number() && ((by_release && has_show && !has_year(self.stem)) || by_folder)
    }

    fn digits(&self) -> &str {
        let mut runs = self.found.text(self.stem).split(|c: char| !c.is_ascii_digit());
        runs.find(|run| !run.is_empty()).unwrap_or_default()
    }

    fn has_leading_zero(&self) -> bool {
        self.digits().len() > 1 && self.digits().starts_with('0')
    }

    /// Whether it has two digits or more, and is no part of a date such as `14.07.2024`.
    fn is_whole_number(&self) -> bool {
        let is_digit = |c: char| c.is_ascii_digit();
        let before = self.found.before.strip_suffix(['.', '-', ':']).unwrap_or_default();
        let after = self.found.after.strip_prefix(['.', '-', ':']).unwrap_or_default();
        let goes_on = after.starts_with(is_digit) && !self.is_last();
        self.digits().len() > 1 && !before.ends_with(is_digit) && !goes_on
    }

    /// Whether only tags and brackets follow.
    fn is_last(&self) -> bool {
        let after = self.found.after.trim_start_matches([' ', '.', '_']);
        after.starts_with(['[', ']', '(']) || plain_words(after).is_empty()
    }

    /// Releases of anime begin with the name of their group.
    fn has_group(&self) -> bool {
        self.stem.starts_with('[') && self.found.before.contains(']')
    }

    fn is_release(&self) -> bool {
        let mut bracketed = self.found.after.split(['[', '(']).skip(1);
        self.has_group()
            || has_source(self.stem)
            || bracketed.any(|inside| inside.split([' ', '.', '_']).any(is_tag))
    }

    fn is_in_own_folder(&self) -> bool {
        plain_name(self.found.before).is_some_and(|show| self.folders.is_named(&show))
    }
}

fn has_year(text: &str) -> bool {
    text.split([' ', '.', '_']).any(|word| is_year(bare(word)))
}
