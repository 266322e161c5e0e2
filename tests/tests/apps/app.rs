//! A client of the port for Jellyfin's apps. It checks the fields of every response that it gets.

use serde_json::{Value, json};
use vs_tests::{
    Tools,
    claim::free_port,
    http::{self, Answer},
    line::{must, text},
    secured::PASSWORD,
};

use super::fields::assert_complete;

#[derive(Clone, Debug)]
pub(crate) struct App {
    pub(crate) addr: String,
    /// Empty before it has logged in.
    pub(crate) token: String,
}

impl App {
    /// One for a port that is free. Its address is its own too, since the UDP port is fixed.
    pub(crate) fn at_new_port() -> Self {
        let port = free_port();
        let [high, low] = port.to_be_bytes();
        Self { addr: format!("127.96.{high}.{low}:{port}"), token: String::new() }
    }

    /// Makes a node serve its port.
    pub(crate) fn setting(&self) -> String {
        format!("gateway.jellyfin_listen={}", self.addr)
    }

    pub(crate) fn with_token(&self, token: &str) -> Self {
        Self { addr: self.addr.clone(), token: token.to_owned() }
    }

    #[track_caller]
    pub(crate) fn log_in(&self, name: &str) -> Self {
        let body = json!({ "Username": name, "Pw": PASSWORD });
        self.with_token(text(&self.post("/Users/AuthenticateByName", &body)["AccessToken"]))
    }

    #[track_caller]
    pub(crate) fn quick_connect(&self, admin: &Tools, name: &str) -> Self {
        let begun = self.post("/QuickConnect/Initiate", &Value::Null);
        must(
            admin,
            &format!("login approve {} --user {name} --rights all --yes", text(&begun["Code"])),
        );
        self.with_token(text(
            &self.post("/Users/AuthenticateWithQuickConnect", &begun)["AccessToken"],
        ))
    }

    #[track_caller]
    pub(crate) fn ask(&self, method: &str, path: &str, body: &Value) -> Answer {
        let header =
            format!(r#"MediaBrowser Client="Tester", Device="Sofa", Token="{}""#, self.token);
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.send(method, path, &[("authorization", &header)], &body)
    }

    /// A request with only these headers.
    #[track_caller]
    pub(crate) fn send(
        &self,
        method: &str,
        path: &str,
        headers: &[(&str, &str)],
        body: &str,
    ) -> Answer {
        let answer =
            http::ask(&self.addr, method, path, headers, body.as_bytes()).expect("it answers");
        if answer.status == 200 && answer.header("content-type") == Some("application/json") {
            assert_complete(path, &answer.json());
        }
        answer
    }

    /// A `GET` as a player makes it, without the token.
    #[track_caller]
    pub(crate) fn fetch(&self, path: &str) -> Answer {
        self.send("GET", path, &[], "")
    }

    #[track_caller]
    pub(crate) fn status(&self, path: &str) -> u16 {
        self.ask("GET", path, &Value::Null).status
    }

    #[track_caller]
    pub(crate) fn get(&self, path: &str) -> Value {
        successful(path, &self.ask("GET", path, &Value::Null))
    }

    #[track_caller]
    pub(crate) fn post(&self, path: &str, body: &Value) -> Value {
        successful(path, &self.ask("POST", path, body))
    }

    /// The names in a list, with commas between them.
    #[track_caller]
    pub(crate) fn names(&self, path: &str) -> String {
        pick(&self.get(path), "/Items/*/Name")
    }

    /// The id of the item with this name in a list.
    #[track_caller]
    pub(crate) fn id_in(&self, path: &str, name: &str) -> String {
        let list = self.get(path);
        let item = list["Items"].as_array().into_iter().flatten().find(|item| item["Name"] == name);
        text(&item.unwrap_or_else(|| panic!("no {name} in {list}"))["Id"]).to_owned()
    }

    /// Returns the id of the video or series with this name.
    #[track_caller]
    pub(crate) fn id_of(&self, name: &str) -> String {
        self.id_in("/Items?recursive=true", name)
    }
}

#[track_caller]
fn successful(path: &str, answer: &Answer) -> Value {
    assert!(matches!(answer.status, 200 | 204), "{path}: {}", answer.text());
    if answer.body.is_empty() { Value::Null } else { answer.json() }
}

/// What a JSON pointer leads to, as text. `*` takes all of an array, and what is missing is `-`.
pub(crate) fn pick(value: &Value, pointer: &str) -> String {
    let Some((to_array, rest)) = pointer.split_once("/*") else {
        return match value.pointer(pointer) {
            Some(Value::String(text)) => text.clone(),
            Some(other) => other.to_string(),
            None => "-".to_owned(),
        };
    };

    let items = value.pointer(to_array).and_then(Value::as_array);
    let items = items.unwrap_or_else(|| panic!("no array at {to_array} of {value}"));
    Vec::from_iter(items.iter().map(|item| pick(item, rest))).join(", ")
}
