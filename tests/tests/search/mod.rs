//! Ranked search on both engines, and subtitles from speech.
//!
//! The rules of ranking and indexing are tested without processes in `vsd/search/src/tests`.

mod cases;
#[path = "../../../vsd/search/src/tests/corpus.rs"]
mod corpus;
mod embedded;
mod opensearch;
pub(crate) mod shelf;
mod speech;
