//! Ranked search on both engines, and subtitles from speech.

mod cases;
mod embedded;
mod opensearch;
mod shelf;
mod speech;
