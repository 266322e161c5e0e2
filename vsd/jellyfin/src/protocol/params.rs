//! The parameters of a request. Their names may be in any case, and apps put them into the query or
//! into a body of JSON as they like. Unknown ones are ignored.

use std::str::FromStr;

use serde::de::DeserializeOwned;
use serde_json::{Map, Value};
use vs_core::error::Failure;
use vsd_base::{http::problem::invalid, opaque_debug};

use super::values::Ticks;

/// The most values of one list, such as of ids or genres.
const LIST_ITEMS_MAX: usize = 1_000;

/// Names and values, in the order in which they came.
#[derive(Default)]
pub(crate) struct Params {
    pairs: Vec<(String, String)>,
    /// The objects in the body, with all their keys in lower case.
    objects: Map<String, Value>,
}

opaque_debug!(Params);

impl Params {
    pub(crate) fn of_query(query: Option<&str>) -> Self {
        let pairs = form_urlencoded::parse(query.unwrap_or_default().as_bytes());
        Self { pairs: pairs.into_owned().collect(), objects: Map::new() }
    }

    /// Adds the fields of a body. The query goes before them.
    pub(crate) fn add_body(&mut self, body: &[u8]) -> Result<(), Failure> {
        if body.trim_ascii().is_empty() {
            return Ok(());
        }
        let parsed = serde_json::from_slice(body)
            .map_err(|error| invalid("the body is not JSON").because(error))?;
        let Value::Object(fields) = normalised(parsed) else { return Ok(()) };

        for (name, value) in fields {
            match value {
                Value::String(text) => self.pairs.push((name, text)),
                other => drop(self.objects.insert(name, other)),
            }
        }
        Ok(())
    }

    /// An empty value counts as none.
    pub(crate) fn text(&self, name: &'static str) -> Option<&str> {
        self.values(name).next()
    }

    pub(crate) fn flag(&self, name: &'static str) -> Option<bool> {
        self.text(name)?.to_ascii_lowercase().parse().ok()
    }

    pub(crate) fn parsed<T: FromStr>(&self, name: &'static str) -> Result<Option<T>, Failure> {
        self.text(name).map(|text| parse(name, text)).transpose()
    }

    pub(crate) fn required<T: FromStr>(&self, name: &'static str) -> Result<T, Failure> {
        self.parsed(name)?.ok_or_else(|| invalid(format!("the parameter {name} is missing")))
    }

    /// A time that is given in ticks.
    pub(crate) fn time_ms(&self, name: &'static str) -> Result<Option<u64>, Failure> {
        Ok(self.parsed(name)?.map(Ticks::as_ms))
    }

    /// A list, whose name is repeated or whose values have commas between them.
    pub(crate) fn list(&self, name: &'static str) -> impl Iterator<Item = &str> {
        self.split(name, ',')
    }

    pub(crate) fn parsed_list<T: FromStr>(&self, name: &'static str) -> Result<Vec<T>, Failure> {
        self.list(name).map(|text| parse(name, text)).collect()
    }

    /// Whether a list has a word, in any case.
    pub(crate) fn lists(&self, name: &'static str, word: &str) -> bool {
        self.list(name).any(|listed| listed.eq_ignore_ascii_case(word))
    }

    /// Whether the list parameter `name` is absent or contains `word`, ignoring case.
    pub(crate) fn admits(&self, name: &'static str, word: &str) -> bool {
        self.text(name).is_none() || self.lists(name, word)
    }

    /// A list with another separator.
    pub(crate) fn split(&self, name: &'static str, separator: char) -> impl Iterator<Item = &str> {
        let items = self.values(name).flat_map(move |value| value.split(separator));
        items.map(str::trim).filter(|item| !item.is_empty()).take(LIST_ITEMS_MAX)
    }

    /// An object of the body. `T` has to expect keys in lower case, and strings for all plain values.
    pub(crate) fn object<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, Failure> {
        let parsed = self.objects.get(&name.to_ascii_lowercase()).map(T::deserialize).transpose();
        parsed.map_err(|error| invalid(format!("{name} is not valid")).because(error))
    }

    fn values(&self, wanted: &'static str) -> impl Iterator<Item = &str> {
        let named = self.pairs.iter().filter(move |(name, _)| name.eq_ignore_ascii_case(wanted));
        named.map(|(_, value)| value.as_str()).filter(|value| !value.is_empty())
    }
}

fn parse<T: FromStr>(name: &str, text: &str) -> Result<T, Failure> {
    text.parse().map_err(|_| invalid(format!("the parameter {name} is not valid")))
}

/// Apps write `8` or `"8"`, and `null` or nothing. So numbers and flags become strings, nulls are
/// left out, and keys are put into lower case. serde_json has limited the depth.
fn normalised(value: Value) -> Value {
    match value {
        Value::Object(fields) => {
            let present = fields.into_iter().filter(|(_, value)| !value.is_null());
            present.map(|(name, value)| (name.to_ascii_lowercase(), normalised(value))).collect()
        }
        Value::Array(items) => items.into_iter().map(normalised).collect(),
        Value::Number(_) | Value::Bool(_) => value.to_string().into(),
        Value::String(_) | Value::Null => value,
    }
}
