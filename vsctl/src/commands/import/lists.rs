//! Reads the two files that users give to an import: their subscriptions, and an archive file of yt-dlp.

use std::{
    collections::HashSet,
    fs::File,
    io::{self, Read},
    path::Path,
};

use vs_client::sidecar::encoding::decode_without_notice;
use vs_core::error::{ErrorCode, Failure};
use vs_library::folder::FolderPath;

const FILE_MIB_MAX: u64 = 64;

/// An address to import from.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Subscription {
    pub(super) url: String,
    /// Without one, each video goes to the folder of its channel.
    pub(super) folder: Option<FolderPath>,
}

impl Subscription {
    /// Returns the URL without its user name and password, for messages and logs.
    pub(super) fn shown_url(&self) -> String {
        let Some((scheme, rest)) = self.url.split_once("://") else { return self.url.clone() };
        let login_bytes =
            rest.split('/').next().and_then(|host| host.rfind('@')).map_or(0, |at| at + 1);
        format!("{scheme}://{}", &rest[login_bytes..])
    }

    pub(super) fn host(&self) -> String {
        let url = self.shown_url().to_lowercase();
        let host = url
            .split_once("://")
            .map_or(url.as_str(), |(_, rest)| rest)
            .split('/')
            .next()
            .unwrap_or_default();
        match host.trim_start_matches("www.").trim_start_matches("m.") {
            "youtu.be" => "youtube.com",
            host => host,
        }
        .to_owned()
    }
}

/// The folders of the file are below `base`.
pub(super) fn read_subscriptions(
    path: &Path,
    base: Option<&FolderPath>,
) -> Result<Vec<Subscription>, Failure> {
    let text = read_text(path)?;
    let parse = |(number, line)| {
        parse_subscription(line, base).map_err(|failure| Failure {
            what: format!("{}, line {number}: {}", path.display(), failure.what),
            ..failure
        })
    };

    // YouTube's table has a head in the language of its user, and a spreadsheet may add rows without an address.
    let is_table = filled_lines(&text).any(|(_, line)| url_in_csv(line).is_some());
    filled_lines(&text).filter(|(_, line)| !is_table || line.contains("://")).map(parse).collect()
}

/// `URL`, or `URL FOLDER`. A comment may follow. It may also be a row of YouTube's `subscriptions.csv`.
fn parse_subscription(line: &str, base: Option<&FolderPath>) -> Result<Subscription, Failure> {
    if let Some(url) = url_in_csv(line) {
        return Ok(Subscription { url: url.to_owned(), folder: base.cloned() });
    }

    let (url, folder) = line.split_once(char::is_whitespace).unwrap_or((line, ""));

    let folder = match unquoted(without_comment(folder).trim())
        .replace('\\', "/")
        .replace('\t', " ")
        .as_str()
    {
        "" => base.cloned(),
        folder if folder.contains("://") || folder.starts_with('-') => {
            return Err(Failure::new(ErrorCode::Invalid, "expected a folder after the URL").hint(
                "put one URL on each line, and pass yt-dlp options after `--` on the command line",
            ));
        }
        folder => {
            Some(FolderPath::parse(&format!("{}/{folder}", base.map_or("", FolderPath::as_str)))?)
        }
    };
    Ok(Subscription { url: unquoted(url).to_owned(), folder })
}

fn unquoted(text: &str) -> &str {
    ['"', '\'']
        .into_iter()
        .find_map(|quote| text.strip_prefix(quote)?.strip_suffix(quote))
        .unwrap_or(text)
}

/// A comment begins with a `#` at the start of a word, unless that is in quotes or before a digit, as in `Season #2`.
fn without_comment(text: &str) -> &str {
    let text = text.trim_start();
    let quoted_bytes = ['"', '\'']
        .into_iter()
        .find_map(|quote| text.strip_prefix(quote)?.find(quote))
        .map_or(0, |at| at + 1);
    let start = text.match_indices('#').map(|(at, _)| at).find(|&at| {
        let begins_word = text[..at].chars().next_back().is_none_or(char::is_whitespace);
        at >= quoted_bytes
            && begins_word
            && !text[at + 1..].starts_with(|c: char| c.is_ascii_digit())
    });
    &text[..start.unwrap_or(text.len())]
}

/// Reads `CHANNEL ID,URL,TITLE`. A spreadsheet may have changed its commas.
fn url_in_csv(line: &str) -> Option<&str> {
    let mut cells = line.split([',', ';', '\t']).map(|cell| unquoted(cell.trim()));
    let is_id = !cells.next()?.contains(['/', ':', ' ']);
    cells.next().filter(|url| is_id && url.contains("://"))
}

/// Reads a download archive of yt-dlp, in which each line is a site, a space and an id.
pub(super) fn read_archive(path: &Path) -> Result<HashSet<String>, Failure> {
    let text = read_text(path)?;
    let check = |(number, line): (usize, &str)| match line.split_once(char::is_whitespace) {
        Some((site, id)) if !site.contains('/') => {
            Ok(format!("{} {}", site.to_lowercase(), id.trim_start()))
        }
        _ => Err(Failure::new(
            ErrorCode::Invalid,
            format!("{} is not a yt-dlp archive file", path.display()),
        )
        .because(format!("line {number}: expected a site and an id, separated by a space"))
        .hint("specify the file that you passed to `--download-archive`")),
    };
    filled_lines(&text).map(check).collect()
}

/// Each line with its number, without empty ones and comments.
fn filled_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines().map(str::trim))
        .filter(|(_, line)| !line.is_empty() && !line.starts_with(['#', ';']))
}

fn read_text(path: &Path) -> Result<String, Failure> {
    let unreadable = |code| Failure::new(code, format!("cannot read {}", path.display()));
    let bytes_max = FILE_MIB_MAX << 20;

    let mut bytes = Vec::new();
    match File::open(path).and_then(|file| file.take(bytes_max + 1).read_to_end(&mut bytes)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            Err(unreadable(ErrorCode::NotFound).because(error))
        }
        Err(error) => Err(unreadable(ErrorCode::LocalFile).because(error)),
        Ok(length) if length as u64 > bytes_max => Err(unreadable(ErrorCode::Invalid)
            .because(format!("the file exceeds the maximum of {FILE_MIB_MAX} MiB"))),
        Ok(_) => Ok(decode_without_notice(&bytes)
            .map_err(|why| unreadable(ErrorCode::Invalid).because(why))?
            .trim_start_matches('\u{feff}')
            .replace("\r\n", "\n")
            .replace('\r', "\n")),
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use proptest::prelude::*;

    use super::*;

    fn file(bytes: &[u8]) -> tempfile::NamedTempFile {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        file.write_all(bytes).unwrap();
        file
    }

    #[test]
    fn a_line_has_an_address_and_may_have_a_folder() {
        let text = "\u{feff}# mine\r\nhttp://a.test/#top\r\n\r\n  \
                    http://b.test\tC# course/Week #1  # on Mondays\r\n'http://c.test' \"A b\"";
        let read =
            read_subscriptions(file(text.as_bytes()).path(), Some(&FolderPath::of_tag("Web")))
                .unwrap();

        let shown: Vec<_> = read
            .iter()
            .map(|line| (line.url.as_str(), line.folder.as_ref().unwrap().as_str()))
            .collect();
        assert_eq!(
            shown,
            [
                ("http://a.test/#top", "Web"),
                ("http://b.test", "Web/C# course/Week #1"),
                ("http://c.test", "Web/A b")
            ]
        );
    }

    #[test]
    fn a_wrong_line_is_named() {
        for wrong in
            ["http://b.test ../up", "http://b.test http://c.test", "http://b.test --no-playlist"]
        {
            let failure =
                read_subscriptions(file(format!("http://a.test\n{wrong}").as_bytes()).path(), None)
                    .unwrap_err();
            assert!(failure.what.contains("line 2"), "{failure}");
        }
        assert!(read_archive(file(b"youtube a1\nhttp://a.test Lectures\n").path()).is_err());
    }

    proptest! {
        #[test]
        fn any_bytes_give_an_answer_with_valid_folders(bytes in prop::collection::vec(any::<u8>(), 0..200)) {
            let file = file(&bytes);
            drop(read_archive(file.path()));
            for folder in read_subscriptions(file.path(), None).into_iter().flatten().filter_map(|line| line.folder) {
                prop_assert!(FolderPath::parse(folder.as_str()).is_ok());
            }
        }
    }

    #[test]
    fn lines_are_read_as_people_type_them() {
        for (line, folder) in [
            ("http://a/b #ask first", None),
            (r"http://a/b Talks\Clay #new", Some("Talks/Clay")),
            ("http://a/b Season #2", Some("Season #2")),
            ("http://a/b '#shorts' # old", Some("#shorts")),
            ("UC123,http://a/b,\"Clay, daily\"", None),
        ] {
            let wanted = Subscription {
                url: "http://a/b".to_owned(),
                folder: folder.map(FolderPath::of_tag),
            };
            assert_eq!(parse_subscription(line, None).expect("it is valid"), wanted, "{line}");
        }
    }
}
