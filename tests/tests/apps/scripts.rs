//! Repeats the requests that three apps make from their start to playing. `fixtures/apps/README.md`
//! describes the scripts.

use std::{collections::BTreeMap, fs};

use vs_tests::{http::Answer, line::must, repo, secured::PASSWORD};

use super::{app::pick, household::Household};

/// One run through a script.
struct Replay<'a> {
    household: &'a Household,
    variables: BTreeMap<String, String>,
    answer: Option<Answer>,
}

impl Replay<'_> {
    fn run_line(&mut self, line: &str) {
        let line = self.variables.iter().fold(line.to_owned(), |line, (name, value)| {
            line.replace(&format!("<{name}>"), value)
                .replace(&format!("<{name}-dashed>"), &dashed(value))
        });
        let (verb, rest) = line.trim().split_once(' ').expect("a line has a verb");
        let (first, second) = rest.split_once(' ').unwrap_or((rest, ""));
        let app = &self.household.app;

        match verb {
            "set" => drop(self.variables.insert(first.to_owned(), second.to_owned())),
            "vsctl" => must(self.household.library.admin(), rest),
            "GET" | "POST" | "DELETE" => {
                let headers = [("authorization", self.variables["authorization"].as_str())];
                self.answer = Some(app.send(verb, &with_repeated_keys(first), &headers, second));
            }
            "FETCH" => {
                self.answer =
                    Some(app.fetch(rest.trim_start_matches(&format!("http://{}", app.addr))))
            }
            "keep" => {
                let value = pick(&self.answer().json(), second);
                assert_ne!(value, "-", "{line}\n{}", self.answer().text());
                self.variables.insert(first.to_owned(), value);
            }
            "expect" => {
                assert_eq!(self.observed(first), second, "{line}\n{:.3000}", self.answer().text())
            }
            "contains" => {
                assert!(self.answer().text().contains(rest), "{line}\n{}", self.answer().text())
            }
            _ => panic!("{line}"),
        }

        if let Some(answer) = &self.answer {
            assert!(matches!(answer.status, 200 | 204), "{line}\n{}", answer.text());
        }
    }

    fn observed(&self, what: &str) -> String {
        let body = &self.answer().body;
        match what {
            "body" if body.starts_with(b"\xff\xd8") => "JPEG".to_owned(),
            "body" if *body == fs::read(&self.household.film).expect("it is read") => {
                "original".to_owned()
            }
            "body" => format!("{} bytes", body.len()),
            pointer => pick(&self.answer().json(), pointer),
        }
    }

    fn answer(&self) -> &Answer {
        self.answer.as_ref().expect("a request comes first")
    }
}

/// An id as the Kotlin SDK sends it back.
fn dashed(id: &str) -> String {
    [0..8, 8..12, 12..16, 16..20, 20..32].map(|digits| id.get(digits).unwrap_or_default()).join("-")
}

/// Writes `key=[a,b]` as `key=a&key=b`.
fn with_repeated_keys(url: &str) -> String {
    let Some((path, query)) = url.split_once('?') else { return url.to_owned() };
    let pairs = query.split('&').map(|pair| {
        match pair.strip_suffix(']').and_then(|it| it.split_once('[')) {
            Some((key, values)) => format!("{key}{}", values.replace(',', &format!("&{key}"))),
            None => pair.to_owned(),
        }
    });
    format!("{path}?{}", Vec::from_iter(pairs).join("&"))
}

#[test]
fn android_tv_findroid_and_swiftfin_get_from_their_start_to_playing() {
    let household = Household::start();
    for name in ["android-tv", "findroid", "swiftfin"] {
        let fixture = |ending| {
            repo::text(&format!("tests/fixtures/apps/{name}.{ending}")).expect("it exists")
        };
        let _ = household.library.add_user(name, "viewer");

        let variables = [("name", name), ("password", PASSWORD), ("profile", &fixture("json"))];
        let variables = variables.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        let mut replay = Replay { household: &household, variables, answer: None };
        for line in fixture("txt").replace("\\\n    ", "").lines() {
            if !line.is_empty() && !line.starts_with('#') {
                replay.run_line(line);
            }
        }
    }
}
