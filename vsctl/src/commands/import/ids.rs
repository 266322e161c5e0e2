//! Gives ids to the videos of plain pages and feeds.
//!
//! yt-dlp calls those `video` or `1`, as on other sites too, and such ids shift when a page gets another video. So the
//! address of the video becomes a part of its id. Its query may tell videos apart, or may be a signature that changes from
//! day to day. In doubt it is kept, since a video that is fetched twice is known by its bytes, while two that share an id lose
//! one.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

const MEDIA_ENDINGS: [&str; 10] =
    ["mp3", "mp4", "mpd", "m4a", "m4v", "mkv", "mov", "ogv", "webm", "m3u8"];
/// The parameters that are kept behind the name of a media file, even if its list has no other such file.
const ID_PARAMETERS: [&str; 8] =
    ["id", "v", "vid", "video", "video_id", "videoid", "file", "episode"];
/// The parameters that are cut from any other address.
const SIGNATURE_PARAMETERS: [&str; 15] = [
    "sig",
    "sign",
    "signature",
    "token",
    "expire",
    "expires",
    "exp",
    "hmac",
    "policy",
    "key-pair-id",
    "x-amz-signature",
    "x-amz-date",
    "x-amz-credential",
    "x-amz-expires",
    "x-amz-security-token",
];

/// A date has eight digits, and a time of expiry has ten.
const COUNTER_DIGITS_MAX: usize = 8;
/// A new part of the id has every file with that parameter fetched once more, and daily if it is a signature. That is too
/// much for more files.
pub(super) const REFETCHED_FILES_MAX: usize = 3;

const ADDRESS_IN_ID: [&str; 2] = [
    "--parse-metadata=after_filter:%(extractor_key)s %(id)s@%(webpage_url)s:^Generic (?P<id>.+)$",
    "--parse-metadata=after_filter:%(extractor_key)s %(formats.0.url,url)s:^HTML5MediaEmbed (?P<id>.+)$",
];

/// Gives the video of a page the field `file_url`. If its id is that of the page, it also gets `file_id`, which loses its
/// signature as an id does. A list's link to a file gets neither, since it may be redirected to another name each time.
const FILE_OF_PAGE: [&str; 2] = [
    "--parse-metadata=after_filter:%(extractor_key)s %(direct|)s%(playlist_id&InList|)s \
     %(formats.0.manifest_url,formats.0.url,url)s:^Generic (?!TrueInList)[A-Za-z]* (?P<file_url>(?P<file_id>.+))$",
    "--parse-metadata=after_filter:%(extractor_key)s %(formats.0.url,url)s:^HTML5MediaEmbed (?P<file_url>.+)$",
];

/// Leaves alone the guid of a feed, which comes before the address and may have a query too.
const LAST_QUERY: &str = "(?!.*@https?://)";

/// The value of a parameter, also of one before the address.
const VALUE: &str = "(?:(?!@https?://)[^&])*";

pub(super) type Query<'a> = BTreeMap<String, &'a str>;

/// What the ids of one list need beyond the usual. The rules only grow, so that no id changes when the list shrinks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct IdRules {
    /// The parameters of queries that have told its videos apart.
    pub(super) kept_parameters: BTreeSet<String>,
    /// The ids of pages that have stood for several files. The address of each file takes their place.
    pub(super) shared_ids: BTreeSet<String>,
}

/// Returns the options with which yt-dlp makes these ids.
pub(super) fn options(rules: &IdRules) -> Vec<String> {
    let media = format!(r"\.(?:{})\?", MEDIA_ENDINGS.join("|"));
    let kept = rules.kept_parameters.iter().map(String::as_str).chain(ID_PARAMETERS);
    let kept = Vec::from_iter(kept.map(pattern_of)).join("|");
    let signatures =
        Vec::from_iter(SIGNATURE_PARAMETERS.into_iter().filter(|name| *name != "token")).join("|");

    // A password and yt-dlp's own notes are in no id.
    let mut options =
        Vec::from_iter(ADDRESS_IN_ID.into_iter().chain(FILE_OF_PAGE).map(str::to_owned));
    options.extend(replace("(?<=://)[^/@]*@|#__youtubedl_smuggle=.*", ""));
    options.push("--parse-metadata=after_filter:%(id)s:(?P<id_with_query>.+)".to_owned());

    // A tab at its end marks the address of a media file, until its query is filtered.
    options.extend(replace(&format!("({media}.*?)(?:@https?://.*)?$"), r"\1\t"));
    options.extend(replace(&format!(r"(?i)(?<=[?&])(?!{kept}){LAST_QUERY}[^&\t]*&?(?=.*\t$)"), ""));
    options.extend(replace(&format!("(?i)(?<=[?&])(?!{kept})(?:{signatures})={VALUE}&?"), ""));

    // A token that stands alone may be all that names the video.
    options.extend(replace(
        &format!(r"(?i)&(?!{kept})token={VALUE}|(?<=\?)(?!{kept})token={VALUE}&(?=\w)"),
        "",
    ));
    options.extend(replace(r"[?&]?\t?$", ""));

    options.extend(rules.shared_ids.iter().map(|id| {
        format!("--parse-metadata=after_filter:%(id)s %(file_id|)s:^{} (?P<id>.+)$", escape(id))
    }));
    options
}

/// Returns the id that earlier releases gave a video, which has nothing behind the name of a media file.
pub(super) fn former_id(id_with_query: &str) -> &str {
    let mut before_queries = id_with_query.match_indices('?').map(|(at, _)| &id_with_query[..at]);
    before_queries.find(|path| is_media(path)).unwrap_or(id_with_query)
}

/// Returns the parameters that a media file keeps if the user has named it, since no list shows which of them matter.
pub(super) fn parameters_of_named_file(url: &str) -> impl Iterator<Item = String> {
    let query =
        url.split_once('?').filter(|(path, _)| is_media(path)).map(|(_, query)| parse_query(query));
    query
        .unwrap_or_default()
        .into_keys()
        .filter(|name| !SIGNATURE_PARAMETERS.contains(&name.as_str()))
}

/// Splits the address of a media file without an explicit id into its path and the parameters of unknown meaning.
pub(super) fn unknown_parameters(url: &str) -> Option<(&str, Query<'_>)> {
    let (path, query) = url.split_once('?').unwrap_or((url, ""));
    let mut query = parse_query(query);
    query.retain(|name, value| !value.is_empty() && !SIGNATURE_PARAMETERS.contains(&name.as_str()));

    let has_guid = url.contains('#');
    let has_id = query.keys().any(|name| ID_PARAMETERS.contains(&name.as_str()));
    (is_media(path) && !has_guid && !has_id).then_some((path, query))
}

/// Splits the address of a file into what surely names it, and the rest, which may be a signature.
pub(super) fn split_name(file_id: &str) -> (String, String) {
    let (path, query) = file_id.split_once('?').unwrap_or((file_id, ""));
    let (folder, file_name) = path.rsplit_once('/').unwrap_or(("", path));

    // A media file has lost its other parameters already.
    let (naming, others): (Query<'_>, Query<'_>) = parse_query(query)
        .into_iter()
        .partition(|(name, _)| is_media(path) || ID_PARAMETERS.contains(&name.as_str()));
    (with_query(file_name, naming), with_query(folder, others))
}

/// Joins a path and its parameters into a text that is only compared. Its hash is stored, so it must not change.
pub(super) fn with_query(path: &str, query: Query<'_>) -> String {
    query.into_iter().fold(path.to_owned(), |url, (name, value)| format!("{url}&{name}={value}"))
}

/// Returns the last part of an address, without its query.
pub(super) fn file_name_of(url: &str) -> &str {
    let path = url.split_once('?').map_or(url, |(path, _)| path);
    path.rsplit_once('/').map_or(path, |(_, name)| name)
}

/// Adds the parameters to `kept` without which two of these addresses would get one id. Returns those that are taken for
/// signatures although they differ, each with the name of a file that has it.
pub(super) fn tell_apart<'a>(
    urls: impl Iterator<Item = &'a str>,
    kept: &mut BTreeSet<String>,
) -> BTreeMap<String, String> {
    // The fragment has the guid of a feed's entry, which is a part of its id.
    let mut alike = BTreeMap::<_, BTreeSet<Query<'_>>>::new();
    for url in urls {
        let (address, fragment) = url.split_once('#').unwrap_or((url, ""));
        let (path, query) = address.split_once('?').unwrap_or((address, ""));
        alike.entry((path, fragment)).or_default().insert(parse_query(query));
    }

    let mut doubtful = BTreeMap::new();
    for ((path, _), queries) in &alike {
        for name in likeliest_ids_first(queries) {
            let mut with_name = kept.clone();
            with_name.insert(name.clone());
            let tells_apart = count_ids(path, queries, &with_name) > count_ids(path, queries, kept);
            if !tells_apart || is_signature_of_file(path, name) {
                continue;
            }

            // One file that a list has twice must not have all the others fetched daily.
            let single_files = alike.values().filter(|others| {
                others.len() == 1 && others.iter().all(|query| query.contains_key(name))
            });
            let mut values = queries.iter().filter_map(|query| query.get(name));
            if single_files.count() > REFETCHED_FILES_MAX && !values.all(|value| is_counter(value))
            {
                doubtful.insert(name.clone(), file_name_of(path).to_owned());
            } else {
                *kept = with_name;
            }
        }
    }
    doubtful
}

/// A token may be all that names a video, even behind the name of a media file.
fn is_signature_of_file(path: &str, name: &str) -> bool {
    is_media(path) && name != "token" && SIGNATURE_PARAMETERS.contains(&name)
}

/// Whether a value is a short number or a date.
pub(super) fn is_counter(value: &str) -> bool {
    let digits = value.replace('-', "");
    digits.len() <= COUNTER_DIGITS_MAX && digits.parse::<u32>().is_ok()
}

/// A part without a name, as in `video.mp4?3`, gets the empty one.
fn parse_query(query: &str) -> Query<'_> {
    let pairs = query.split('&').map(|pair| pair.split_once('=').unwrap_or(("", pair)));
    pairs.map(|(name, value)| (name.to_ascii_lowercase(), value)).collect()
}

/// A signature is mostly longer than an id.
fn likeliest_ids_first<'a>(queries: &'a BTreeSet<Query<'_>>) -> Vec<&'a String> {
    let mut lengths = BTreeMap::<_, usize>::new();
    for (name, value) in queries.iter().flatten() {
        *lengths.entry(name).or_default() += value.len();
    }

    let mut names = Vec::from_iter(lengths.keys().copied());
    names.sort_by_key(|name| (SIGNATURE_PARAMETERS.contains(&name.as_str()), lengths[name]));
    names
}

/// How many different ids [`options`] makes of these addresses.
fn count_ids(path: &str, queries: &BTreeSet<Query<'_>>, kept: &BTreeSet<String>) -> usize {
    let ids = queries.iter().map(|query| {
        Vec::from_iter(query.iter().filter(|(name, _)| {
            let name = name.as_str();
            kept.contains(name)
                || ID_PARAMETERS.contains(&name)
                || !(is_media(path) || SIGNATURE_PARAMETERS.contains(&name))
        }))
    });
    BTreeSet::from_iter(ids).len()
}

fn is_media(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, ending)| MEDIA_ENDINGS.contains(&ending))
}

/// Returns the pattern for the start of a parameter.
fn pattern_of(name: &str) -> String {
    if name.is_empty() {
        return r"[^=&]*(?:&|$)".to_owned();
    }
    escape(name) + "="
}

/// Returns the pattern that matches just this text, which is from the site.
fn escape(text: &str) -> String {
    String::from_iter(text.chars().map(|c| {
        if c.is_ascii_alphanumeric() { c.to_string() } else { format!(r"\U{:08x}", u32::from(c)) }
    }))
}

fn replace(pattern: &str, by: &str) -> [String; 4] {
    ["--replace-in-metadata", "after_filter:id,file_id", pattern, by].map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_parameters_that_tell_videos_apart_are_kept() {
        for (urls, wanted) in [
            ("a.mp4?n=1&x=93af a.mp4?n=2&x=07bc", "n"),
            ("a.mp4?id=1&x=93af a.mp4?id=2&x=07bc", ""),
            ("a.mp4?x=93af b.mp4?x=07bc", ""),
            ("a.mp4?x=93af#1 a.mp4?x=07bc#2", ""),
            ("a.mp4?s=1&e=1 a.mp4?s=1&e=2 a.mp4?s=2&e=1", "e s"),
            ("get?token=1 get?token=2", "token"),
            ("a.mp4?expires=4 a.mp4?expires=5", ""),
        ] {
            let mut kept = BTreeSet::new();
            tell_apart(urls.split(' '), &mut kept);
            assert_eq!(Vec::from_iter(kept).join(" "), wanted, "{urls}");
        }
    }

    #[test]
    fn a_parameter_that_many_other_files_have_is_kept_only_as_a_counter() {
        for (first, second, is_kept) in [("93af", "07bc", false), ("1", "2", true)] {
            let others = "b.mp4?x=1 c.mp4?x=1 d.mp4?x=1 e.mp4?x=1";
            let urls = format!("a.mp4?x={first} a.mp4?x={second} {others}");

            let mut kept = BTreeSet::new();
            let doubtful = tell_apart(urls.split(' '), &mut kept);
            assert_eq!([kept.contains("x"), doubtful.contains_key("x")], [is_kept, !is_kept]);
        }
    }

    #[test]
    fn a_former_id_ends_with_the_name_of_its_file() {
        assert_eq!(former_id("/?p=1@http://a/b.mp4?id=3"), "/?p=1@http://a/b.mp4");
        assert_eq!(former_id("http://a/get?id=3"), "http://a/get?id=3");
    }
}
