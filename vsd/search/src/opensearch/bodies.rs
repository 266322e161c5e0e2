//! The requests that the server gets, and the parts of its responses that are read.

use std::collections::BTreeMap;

use base64::{Engine, prelude::BASE64_STANDARD};
use serde::{Deserialize, de::IgnoredAny};
use serde_json::{Value, json};
use vs_core::id::VideoId;
use vsd_base::config::SearchConfig;
use vsd_core_catalog::search::query::{Clause, Field, NEAR_WORDS, Term};

use crate::engine::{Batch, Checkpoint, pack};

/// The id of the one document that is no video.
pub(super) const CHECKPOINT_ID: &str = "checkpoint";
/// Hits in one answer.
pub(super) const WINDOW: usize = 100;

pub(super) fn new_index(config: &SearchConfig, alias: &str) -> Value {
    let mut properties =
        json!({ "id": { "type": "keyword" }, "is_complete": { "type": "boolean" } });
    for field in Field::ALL {
        properties[field.name()] = json!({ "type": "text", "analyzer": "whitespace" });
    }

    json!({
        "aliases": { alias: {} },
        "settings": {
            "number_of_shards": config.shards,
            "number_of_replicas": config.replicas,
            "refresh_interval": format!("{}ms", config.refresh_interval.0.as_millis()),
        },
        "mappings": {
            "dynamic": false,
            "_source": { "includes": ["passages", "checkpoint"] },
            "properties": properties,
        },
    })
}

/// The lines of a bulk request for the videos of a batch.
pub(super) fn bulk_of_videos(batch: &Batch) -> String {
    let mut lines = String::new();
    for id in &batch.removed {
        lines += &action("delete", &id.to_string(), batch.as_of);
    }
    for document in &batch.documents {
        let passages = BASE64_STANDARD.encode(pack(&document.passages));
        let mut source =
            json!({ "id": document.id, "is_complete": document.is_complete, "passages": passages });
        for field in Field::ALL {
            source[field.name()] = document.words(field).into();
        }
        lines += &format!("{}{source}\n", action("index", &document.id.to_string(), batch.as_of));
    }
    lines
}

pub(super) fn bulk_of_checkpoint(checkpoint: &Checkpoint) -> String {
    let source = json!({ "checkpoint": checkpoint });
    format!("{}{source}\n", action("index", CHECKPOINT_ID, checkpoint.position.id))
}

/// With the id of an event as the version, a replaced leader cannot overwrite what is newer.
fn action(verb: &str, id: &str, version: u64) -> String {
    format!(
        "{}\n",
        json!({ verb: { "_id": id, "version": version, "version_type": "external_gte" } })
    )
}

/// Builds the search request for a clause, using only query types that parse no syntax.
pub(super) fn search(clause: &Clause, after: Option<Value>) -> Value {
    let field = clause.field.name();
    let query = if clause.must_be_near {
        all_near(field, &clause.terms)
    } else {
        all_anywhere(field, &clause.terms)
    };

    let mut body = ids_of(&query, WINDOW);
    if let Some(after) = after {
        body["search_after"] = after;
    }
    body
}

fn all_near(field: &str, terms: &[Term]) -> Value {
    let phrase =
        |term: &Term| json!({ "match": { "query": term.words, "ordered": true, "max_gaps": 0 } });
    let intervals = Vec::from_iter(terms.iter().map(phrase));
    let all_of = json!({ "intervals": intervals, "max_gaps": NEAR_WORDS });
    json!({ "intervals": { field: { "all_of": all_of } } })
}

fn all_anywhere(field: &str, terms: &[Term]) -> Value {
    let mut required = Vec::new();
    let mut scoring = Vec::new();
    for Term { words, is_prefix } in terms {
        let whole = json!({ "match_phrase": { field: words } });
        if *is_prefix {
            let kind = if words.contains(' ') { "match_phrase_prefix" } else { "prefix" };
            required.push(json!({ kind: { field: words } }));
            // A prefix has no score, so its whole word gives one.
            scoring.push(whole);
        } else {
            required.push(whole);
        }
    }
    json!({ "bool": { "must": required, "should": scoring } })
}

pub(super) fn incomplete_at_random(count: usize) -> Value {
    ids_of(
        &json!({ "function_score": { "query": with_completeness(&[false]), "random_score": {} } }),
        count,
    )
}

pub(super) fn with_completeness(values: &[bool]) -> Value {
    json!({ "terms": { "is_complete": values } })
}

/// The ids come as sort values, so the server reads no stored document.
fn ids_of(query: &Value, count: usize) -> Value {
    json!({
        "query": query,
        "size": count,
        "sort": ["_score", "id"],
        "stored_fields": "_none_",
        "track_total_hits": false,
    })
}

#[derive(Deserialize)]
pub(super) struct SearchAnswer {
    pub(super) hits: Hits,
}

#[derive(Deserialize)]
pub(super) struct Hits {
    pub(super) hits: Vec<Hit>,
}

#[derive(Deserialize)]
pub(super) struct Hit {
    pub(super) sort: (f64, VideoId),
}

#[derive(Deserialize)]
pub(super) struct StoredDocuments {
    pub(super) docs: Vec<StoredDocument>,
}

#[derive(Deserialize)]
pub(super) struct StoredDocument {
    #[serde(default, rename = "_source")]
    pub(super) source: Source,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Source {
    pub(super) passages: String,
    /// The checkpoint as raw JSON, since another release may have written it in another format.
    pub(super) checkpoint: Value,
}

#[derive(Deserialize)]
pub(super) struct BulkAnswer {
    /// Each has one key, which is its verb.
    pub(super) items: Vec<BTreeMap<String, BulkItem>>,
}

#[derive(Deserialize)]
pub(super) struct BulkItem {
    pub(super) status: u16,
    pub(super) error: Option<Value>,
}

#[derive(Deserialize)]
pub(super) struct IndexAliases {
    pub(super) aliases: BTreeMap<String, IgnoredAny>,
}

#[derive(Deserialize)]
pub(super) struct Count {
    pub(super) count: u64,
}
