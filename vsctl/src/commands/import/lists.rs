//! Reads the two files that users give to an import: their subscriptions, and an archive file of yt-dlp.

use std::{
    collections::HashSet,
    fs::File,
    io::{self, Read},
    path::Path,
};

use vs_client::sidecar::encoding::decode;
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
    filled_lines(&text).map(parse).collect()
}

/// `URL`, or `URL FOLDER`. A comment may follow after ` # `.
fn parse_subscription(line: &str, base: Option<&FolderPath>) -> Result<Subscription, Failure> {
    let line = line.replace('\t', " ");
    let line = line.split_once(" # ").map_or(line.as_str(), |(before, _)| before);
    let (url, folder) = line.split_once(char::is_whitespace).unwrap_or((line, ""));

    let folder = match unquoted(folder.trim()) {
        "" => base.cloned(),
        folder if folder.contains("://") || folder.starts_with('-') => {
            return Err(Failure::new(ErrorCode::Invalid, "what follows the URL is no folder")
                .hint("write one URL on each line, and give options for yt-dlp after `--` on the command line"));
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

/// Reads a download archive of yt-dlp, in which each line is a site, a space and an id.
pub(super) fn read_archive(path: &Path) -> Result<HashSet<String>, Failure> {
    let text = read_text(path)?;
    let check = |(number, line): (usize, &str)| match line.split_once(char::is_whitespace) {
        Some((site, id)) if !site.contains('/') => {
            Ok(format!("{} {}", site.to_lowercase(), id.trim_start()))
        }
        _ => Err(Failure::new(
            ErrorCode::Invalid,
            format!("{} is no archive file of yt-dlp", path.display()),
        )
        .because(format!("line {number} is not a site, a space and an id"))
        .hint("name the file that you gave to `--download-archive`")),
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
        Ok(length) if length as u64 > bytes_max => {
            Err(unreadable(ErrorCode::Invalid)
                .because(format!("it is longer than {FILE_MIB_MAX} MiB")))
        }
        Ok(_) => Ok(decode(&bytes, None, None)
            .text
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
}
