//! The library's indexes on the server. Searches use the alias `vstack-CLUSTER`, and a new index
//! takes that over in one step once it is complete.

use std::{collections::BTreeMap, sync::Mutex};

use base64::{Engine as _, prelude::BASE64_STANDARD};
use hyper::{Method, StatusCode};
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use tokio::task::block_in_place;
use vs_core::{
    error::Failure,
    id::{ClusterId, VideoId},
    sync::lock,
};
use vsd_base::{config::SearchConfig, system::wall_ms};
use vsd_core_catalog::search::query::Clause;

use super::{
    bodies::{
        self, BulkAnswer, CHECKPOINT_ID, Count, Hit, IndexAliases, SearchAnswer, StoredDocument,
        StoredDocuments, WINDOW,
    },
    client::{Client, failed},
};
use crate::engine::{
    Batch, Candidates, Checkpoint, Engine, Generation, IndexSize, no_index, unpack,
};

#[derive(Debug)]
pub(crate) struct OpenSearchEngine {
    client: Client,
    config: SearchConfig,
    alias: String,
    /// The name of the index that this node has begun last.
    next_index: Mutex<String>,
}

impl OpenSearchEngine {
    pub(crate) fn new(config: &SearchConfig, cluster: ClusterId) -> Result<Self, Failure> {
        Ok(Self {
            client: Client::new(config)?,
            config: config.clone(),
            alias: format!("vstack-{cluster}"),
            next_index: Mutex::default(),
        })
    }

    /// Writes go to aliases only. A write to a deleted index would make a new one without our schema.
    fn alias_of(&self, generation: Generation) -> String {
        match generation {
            Generation::Live => self.alias.clone(),
            Generation::Next => format!("{}-writer", lock(&self.next_index)),
        }
    }

    /// The names of this library's indexes that are of this generation.
    async fn indexes(&self, generation: Generation) -> Result<Vec<String>, Failure> {
        let all: BTreeMap<String, IndexAliases> =
            self.client.read(&format!("{}*/_alias", self.alias), String::new()).await?;

        // `require_alias` does not cover deletes. One that comes after the alias has gone makes an
        // index with its name, which has to make way like any live one.
        let is_meant = |(name, index): &(String, IndexAliases)| {
            let is_live = *name == self.alias || index.aliases.contains_key(&self.alias);
            is_live == (generation == Generation::Live)
        };
        Ok(all.into_iter().filter(is_meant).map(|(name, _)| name).collect())
    }

    async fn change(&self, method: Method, path: &str, body: String) -> Result<(), Failure> {
        self.client.change::<IgnoredAny>(method, path, body).await.map(drop)
    }

    async fn bulk(&self, generation: Generation, lines: String) -> Result<(), Failure> {
        if lines.is_empty() {
            return Ok(());
        }
        let path = format!("{}/_bulk?require_alias=true", self.alias_of(generation));
        let answer: BulkAnswer = self.client.change(Method::POST, &path, lines).await?;

        // A conflict means that the index has something newer.
        let items = answer.items.into_iter().flat_map(BTreeMap::into_values);
        let error =
            items.filter(|item| item.status != StatusCode::CONFLICT).find_map(|item| item.error);
        error.map_or(Ok(()), |error| Err(failed(error)))
    }

    async fn search(&self, body: Value) -> Result<Vec<Hit>, Failure> {
        // Replicas may score differently, so all pages are asked of the same ones.
        let path =
            format!("{}/_search?preference=v-stack&allow_partial_search_results=false", self.alias);
        Ok(self.client.read::<SearchAnswer>(&path, body.to_string()).await?.hits.hits)
    }

    async fn count(&self, completeness: &[bool]) -> Result<u64, Failure> {
        let body = json!({ "query": bodies::with_completeness(completeness) });
        Ok(self
            .client
            .read::<Count>(&format!("{}/_count", self.alias), body.to_string())
            .await?
            .count)
    }
}

#[tonic::async_trait]
impl Engine for OpenSearchEngine {
    fn name(&self) -> &'static str {
        "opensearch"
    }

    fn is_shared(&self) -> bool {
        true
    }

    async fn checkpoint(&self) -> Result<Option<Checkpoint>, Failure> {
        let path = format!("{}/_doc/{CHECKPOINT_ID}", self.alias);
        match self.client.read::<StoredDocument>(&path, String::new()).await {
            Err(failure) if failure == no_index() => Ok(None),
            stored => Ok(serde_json::from_value(stored?.source.checkpoint).ok()),
        }
    }

    async fn delete_live(&self) -> Result<(), Failure> {
        for index in self.indexes(Generation::Live).await? {
            self.change(Method::DELETE, &index, String::new()).await?;
        }
        Ok(())
    }

    async fn begin_next(&self) -> Result<(), Failure> {
        let unfinished = self.indexes(Generation::Next).await.map_err(|failure| {
            if failure == no_index() {
                failed("it returned 404, so it may not be a search engine")
            } else {
                failure
            }
        })?;
        for index in unfinished {
            self.change(Method::DELETE, &index, String::new()).await?;
        }

        let index = format!("{}-{}", self.alias, wall_ms());
        lock(&self.next_index).clone_from(&index);
        let body = bodies::new_index(&self.config, &self.alias_of(Generation::Next));
        self.change(Method::PUT, &index, body.to_string()).await
    }

    async fn write(&self, generation: Generation, batch: Batch) -> Result<(), Failure> {
        self.bulk(generation, block_in_place(|| bodies::bulk_of_videos(&batch))).await?;

        // A bulk request is no transaction, so the checkpoint follows once all of it has succeeded.
        let Some(checkpoint) = &batch.checkpoint else { return Ok(()) };
        self.bulk(generation, bodies::bulk_of_checkpoint(checkpoint)).await
    }

    async fn promote_next(&self) -> Result<(), Failure> {
        let index = lock(&self.next_index).clone();
        self.change(Method::POST, &format!("{index}/_refresh"), String::new()).await?;

        let old = self.indexes(Generation::Live).await?;
        let mut actions = vec![json!({ "add": { "index": index, "alias": self.alias } })];
        actions.extend(old.iter().map(|old| json!({ "remove_index": { "index": old } })));
        self.change(Method::POST, "_aliases", json!({ "actions": actions }).to_string()).await
    }

    async fn find(&self, clause: &Clause, cursor: Option<String>) -> Result<Candidates, Failure> {
        let after = cursor.map(|sort| sort.parse().expect("this engine has made the cursor"));
        let hits = self.search(bodies::search(clause, after)).await?;
        let next_cursor = hits.get(WINDOW - 1).map(|last| json!(last.sort).to_string());
        Ok(Candidates { ids: hits.iter().map(|hit| hit.sort.1).collect(), next_cursor })
    }

    async fn passages(&self, ids: &[VideoId]) -> Result<Vec<String>, Failure> {
        let path = format!("{}/_mget", self.alias);
        let stored: StoredDocuments =
            self.client.read(&path, json!({ "ids": ids }).to_string()).await?;

        let unpacked = |document: &StoredDocument| {
            unpack(&BASE64_STANDARD.decode(&document.source.passages).ok()?)
        };
        let all: Option<_> = block_in_place(|| stored.docs.iter().map(unpacked).collect());
        all.ok_or_else(|| failed("a document is corrupt").hint("vsctl search-index rebuild"))
    }

    async fn incomplete(&self, count: usize) -> Result<Vec<VideoId>, Failure> {
        Ok(self
            .search(bodies::incomplete_at_random(count))
            .await?
            .iter()
            .map(|hit| hit.sort.1)
            .collect())
    }

    async fn size(&self) -> Result<IndexSize, Failure> {
        let stats: Value =
            self.client.read(&format!("{}/_stats/store", self.alias), String::new()).await?;
        let bytes = stats.pointer("/_all/primaries/store/size_in_bytes").and_then(Value::as_u64);
        Ok(IndexSize {
            videos: self.count(&[true, false]).await?,
            incomplete: self.count(&[false]).await?,
            bytes: bytes.ok_or_else(|| failed("it did not report the index size"))?,
        })
    }
}
