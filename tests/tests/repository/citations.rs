//! What the code, the guide and the READMEs cite exists: pages, headings, promises, files.

use std::collections::{BTreeMap, BTreeSet};

use vs_tests::repo;

const GUIDE: &str = "man/guide/";
const INDEX: &str = "man/guide/README.md";
/// The folders of the guide, with which comments and messages begin the name of a page.
const SECTIONS: [&str; 5] = ["start/", "use/", "operate/", "reference/", "internals/"];
/// Where each promise and each invariant has its text.
const PROMISES: &str = "man/guide/reference/guarantees.md";
/// Families of ids that comments cite: `DUR-1`.
const FAMILIES: &[&str] = &["DUR", "INT", "CON", "AVL", "DSK", "JRN", "REC", "SEC", "VER"];

/// A page's headings as a browser names them, and its text.
fn pages() -> BTreeMap<String, BTreeSet<String>> {
    let names = repo::files().into_iter().filter(|name| name.ends_with(".md"));
    names.map(|name| (name.clone(), anchors(&repo::text(&name).expect("pages are text")))).collect()
}

fn anchors(page: &str) -> BTreeSet<String> {
    let mut is_code = false;
    let headings = page.lines().filter(|line| {
        is_code ^= line.starts_with("```");
        !is_code && line.starts_with('#')
    });
    let anchor = |heading: &str| {
        let text = heading.trim_start_matches('#').trim().to_lowercase();
        let kept = text.chars().filter(|c| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_'));
        kept.map(|c| if c == ' ' { '-' } else { c }).collect::<String>()
    };
    headings.map(anchor).collect()
}

/// Targets of Markdown links: `](target)`.
fn links(text: &str) -> Vec<&str> {
    text.split("](").skip(1).filter_map(|rest| rest.split(')').next()).collect()
}

#[test]
fn links_lead_somewhere() {
    let pages = pages();
    let mut broken = Vec::new();
    for name in pages.keys() {
        let folder = name.rsplit_once('/').map_or("", |(folder, _)| folder);
        let text = repo::text(name).expect("pages are text");
        for link in links(&text).into_iter().filter(|link| !link.contains("://")) {
            let (file, anchor) =
                link.split_once('#').map_or((link, None), |(file, anchor)| (file, Some(anchor)));
            let target = if file.is_empty() { name.clone() } else { below(folder, file) };
            let is_there = match anchor {
                Some(anchor) => pages.get(&target).is_some_and(|anchors| anchors.contains(anchor)),
                None => repo::root().join(&target).exists(),
            };
            if !is_there {
                broken.push(format!("{name}: {link}"));
            }
        }
    }
    assert!(broken.is_empty(), "links to nothing: {broken:#?}");
}

#[test]
fn the_index_lists_every_page() {
    let index = repo::text(INDEX).expect("the guide has an index");
    let listed: BTreeSet<String> =
        links(&index).into_iter().map(|link| below(GUIDE, link)).collect();

    let mut missing = repo::files();
    missing.retain(|name| name.starts_with(GUIDE) && name.ends_with(".md"));
    missing.retain(|name| name != INDEX && !listed.contains(name));
    assert!(missing.is_empty(), "add these pages to {INDEX}: {missing:#?}");
}

/// Messages and configuration files name pages too, often without a heading.
#[test]
fn pages_named_outside_the_guide_exist() {
    let pages = pages();
    let mut missing = BTreeSet::new();
    for name in repo::files().iter().filter(|name| !name.ends_with(".md")) {
        let Some(text) = repo::text(name) else { continue };
        for word in text.split(|c: char| c.is_whitespace() || "()[]`\",;".contains(c)) {
            let Some((path, rest)) = word.split_once(".md") else { continue };
            let page = if path.starts_with(GUIDE) {
                format!("{path}.md")
            } else if SECTIONS.iter().any(|section| path.starts_with(section)) {
                format!("{GUIDE}{path}.md")
            } else {
                continue;
            };

            let is_there = match rest.trim_end_matches(['.', ':']).strip_prefix('#') {
                Some(anchor) => pages.get(&page).is_some_and(|anchors| anchors.contains(anchor)),
                None => pages.contains_key(&page),
            };
            if !is_there {
                missing.insert(format!("{name}: {word}"));
            }
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

/// `a/b` and `../c` are `a/c`.
fn below(folder: &str, file: &str) -> String {
    let mut parts: Vec<_> = folder.split('/').filter(|part| !part.is_empty()).collect();
    for part in file.split('/') {
        match part {
            "." | "" => {}
            ".." => drop(parts.pop()),
            name => parts.push(name),
        }
    }
    parts.join("/")
}

#[test]
fn what_comments_cite_exists() {
    let pages = pages();
    let promises = repo::text(PROMISES).expect("the guide has its promises");

    let mut missing = BTreeSet::new();
    for name in repo::files()
        .iter()
        .filter(|name| [".rs", ".proto", ".toml", ".sh"].iter().any(|end| name.ends_with(end)))
    {
        let text = repo::text(name).expect("sources are text");
        let sign = if name.ends_with(".rs") || name.ends_with(".proto") { "//" } else { "#" };
        let comments = text.lines().filter_map(|line| line.split_once(sign));
        for (_, comment) in comments {
            for word in comment.split(|c: char| c.is_whitespace() || "()[]`,;".contains(c)) {
                let word = word.trim_end_matches(['.', ':']);
                if let Some((page, anchor)) = word.split_once(".md#") {
                    let page = format!("{page}.md");
                    let page =
                        if pages.contains_key(&page) { page } else { format!("{GUIDE}{page}") };
                    if !pages.get(&page).is_some_and(|anchors| anchors.contains(anchor)) {
                        missing.insert(format!("{name}: {word}"));
                    }
                }
                if is_promise(word) && !promises.contains(word) {
                    missing.insert(format!("{name}: {word} is not in {PROMISES}"));
                }
            }

            if comment.contains(concat!("DESIGN", " §")) || comment.contains(concat!("CLI", " §"))
            {
                missing.insert(format!(
                    "{name}: cites a document that is not here: {}",
                    comment.trim()
                ));
            }
        }
    }

    assert!(missing.is_empty(), "{missing:#?}");
}

/// Whether a word is an id such as `DUR-1`.
fn is_promise(word: &str) -> bool {
    let Some((family, number)) = word.split_once('-') else { return false };
    FAMILIES.contains(&family) && !number.is_empty() && number.chars().all(|c| c.is_ascii_digit())
}

/// Files and folders of the repository that a page names between backticks.
#[test]
fn files_named_in_the_guide_exist() {
    let tops = [
        "vsd/",
        "vsctl/",
        "vsplay/",
        "proto/",
        "tests/",
        "config/",
        "man/",
        "completions/",
        ".dev/",
    ];

    let mut missing = BTreeSet::new();
    for name in pages().keys() {
        let text = repo::text(name).expect("pages are text");
        for word in text
            .split('`')
            .skip(1)
            .step_by(2)
            .filter(|word| tops.iter().any(|top| word.starts_with(top)))
        {
            let is_pattern = word.contains(['*', '{', '<', '…', ' ', ':', '$'])
                || word.contains("NAME")
                || word.contains("VERB");
            if !is_pattern && !repo::root().join(word).exists() {
                missing.insert(format!("{name}: {word}"));
            }
        }
    }

    assert!(missing.is_empty(), "{missing:#?}");
}

/// The readers find what they are there to find.
#[test]
fn the_readers_see() {
    assert_eq!(
        anchors("# A b: `c`\n```\n# no\n```\n## DUR-1: x, y"),
        ["a-b-c", "dur-1-x-y"].map(str::to_owned).into()
    );
    assert_eq!(links("[a](b.md#c) and [d](../e)"), ["b.md#c", "../e"]);
    assert_eq!(below("man/guide", "../../vsd/x"), "vsd/x");
    assert!(is_promise("DUR-1") && !is_promise("DUR-") && !is_promise("UTF-8"));
}
