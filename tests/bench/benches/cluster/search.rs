//! `GET /search` in a large library with subtitles. The same node answers with the embedded engine,
//! and then with OpenSearch. Each builds its index from nothing.

use std::{fs, path::Path, time::Instant};

use serde_json::Value;
use vs_core::id::NodeId;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        http::Connection,
        lone_node::WITHOUT_WORKER,
        outside::OutsideServer,
        server::{Server, peak_mb},
        table::{Row, Samples, Target, print_line},
        tools::{Tools, wait_until},
    },
    dialogue::{self, COMMON_WORD, CUES_PER_VIDEO, cues, word},
    library::{await_index, fill},
    videos::{Content, Upload, VideoLibrary},
    vsd::cluster_id,
};

const QUERIES_PER_ROUND: usize = 20;
const ANSWER_MS_MAX: f64 = 50.0;
const FOUND_S_MAX: f64 = 2.0;
const SIZE_RATIO_MAX: f64 = 2.0;
const RESIDENT_MB_MAX: f64 = 400.0;

/// Makes the query with this number. Each has a match.
type QueryMaker = fn(usize) -> String;

const QUERIES: [(&str, QueryMaker); 10] = [
    ("a word in half of all cues", |_| COMMON_WORD.to_owned()),
    ("a frequent word", |nth| word(nth + 1)),
    ("a rare word", |nth| said(nth, 7).into_iter().max_by_key(String::len).unwrap_or_default()),
    ("half of a word", |nth| word(100 + nth)[..3].to_owned()),
    ("two words", |nth| said(nth, 2).join("+")),
    ("five words", |nth| said(nth, 5).join("+")),
    ("a phrase of four", |nth| format!("%22{}%22", said(nth, 4).join("+"))),
    ("a title", |nth| format!("video+{:06}", 2 * nth + 1)),
    ("a title with a typo", |nth| format!("vidoe+{:06}", 2 * nth + 1)),
    ("an episode", |nth| format!("show+{}+episode+{}", nth / 10, nth % 10 + 1)),
];

/// The first words of a video. The third is the common one.
fn said(video: usize, count: usize) -> Vec<String> {
    cues(video as u64)[0].split(' ').take(count).map(str::to_owned).collect()
}

struct Figure {
    what: String,
    unit: &'static str,
    value: Samples,
    limit: Option<f64>,
}

impl Figure {
    fn new(what: &str, unit: &'static str, value: f64, limit: Option<f64>) -> Self {
        Self { what: what.to_owned(), unit, value: Samples::from_iter([value]), limit }
    }
}

pub(crate) fn measure(lab: &mut BenchContext<'_>, videos: u64) -> BenchResult<()> {
    let dir = lab.root.join(format!("search-{videos}"));
    fill(lab, &dir, videos, Content::Subtitles)?;
    fs::remove_dir_all(dir.join("data/search"))?;
    let text_bytes = (0..videos).flat_map(cues).map(|cue| cue.len() as f64).sum();
    print_line(&format!(
        "{} cues with {:.0} MB of text",
        videos * CUES_PER_VIDEO,
        text_bytes / 1e6
    ));

    let embedded = measure_engine(lab, &dir, None, text_bytes)?;
    let outside = match OutsideServer::start("opensearch") {
        Ok(server) => measure_engine(lab, &dir, Some(&server), text_bytes)?,
        Err(why) => {
            print_line(&format!("OpenSearch is not available for comparison: {why}"));
            Vec::new()
        }
    };

    for (at, Figure { what, unit, value, limit }) in embedded.iter().enumerate() {
        let peer = outside.get(at).map(|figure| ("OpenSearch", &figure.value));
        lab.table.row(&Row {
            what,
            unit,
            ours: value,
            peer,
            target: limit.map(Target::OursAtMost),
        });
    }
    Ok(())
}

fn measure_engine(
    lab: &BenchContext<'_>,
    dir: &Path,
    outside: Option<&OutsideServer>,
    text_bytes: f64,
) -> BenchResult<Vec<Figure>> {
    let url = outside.map(|server| format!("http://{}", server.addr)).unwrap_or_default();
    let mut server =
        Server::vsd(dir, &["--set", WITHOUT_WORKER, "--set", &format!("search.url={url}")])?;
    server.start()?;
    server.await_ready()?;
    let mut figures =
        vec![Figure::new("building the index", "s", await_index(lab, &server)?, None)];

    let mut connection = Connection::open(server.addr)?;
    for (what, query) in QUERIES {
        let mut took_ms = Samples::default();
        for words in (0..lab.effort.rounds * QUERIES_PER_ROUND).map(query) {
            let began = Instant::now();
            if !has_match(&mut connection, &words)? {
                return Err(format!("nothing is found for {words}").into());
            }
            took_ms.push(began.elapsed().as_secs_f64() * 1e3);
        }
        figures.push(Figure::new(
            &format!("p95, {what}"),
            "ms",
            took_ms.percentile(95),
            Some(ANSWER_MS_MAX),
        ));
    }

    let found_s = slowest_new_video_s(lab, &server)?;
    let tools = Tools::new(&lab.root.join("operator"), server.addr.to_string())?;
    let bytes =
        tools.vsctl(&["search-index", "status"])?["items"][0]["bytes"].as_f64().ok_or("no size")?;
    let memory_mb =
        peak_mb(server.pid())? + outside.map_or(Ok(0.0), |server| peak_mb(server.pid()))?;
    figures.extend([
        Figure::new("a new video is found, at worst", "s", found_s, Some(FOUND_S_MAX)),
        Figure::new(
            "the index, against the text of the cues",
            "x",
            bytes / text_bytes,
            Some(SIZE_RATIO_MAX),
        ),
        Figure::new("peak memory of daemon and engine", "MB", memory_mb, Some(RESIDENT_MB_MAX)),
    ]);
    Ok(figures)
}

fn has_match(connection: &mut Connection, words: &str) -> BenchResult<bool> {
    let page: Value =
        serde_json::from_slice(connection.get(&format!("/search?limit=20&q={words}"))?)?;
    match page["notice"].as_str() {
        Some(notice) => Err(notice.into()),
        None => Ok(page["items"][0].is_object()),
    }
}

/// From the commit until a word of its subtitles is found.
fn slowest_new_video_s(lab: &BenchContext<'_>, server: &Server) -> BenchResult<f64> {
    let mut connection = Connection::open(server.addr)?;
    let mut slowest_s = 0.0_f64;
    for _ in 0..lab.effort.rounds {
        let unique = [format!("new{}", rand::random::<u32>())];
        lab.runtime.block_on(async {
            let library = VideoLibrary::new(cluster_id(server).await?, NodeId(1), server.addr);
            Upload::begin(&library, 1)
                .await?
                .finish_with_subtitles(dialogue::webvtt(&unique).into())
                .await
        })?;
        slowest_s =
            slowest_s.max(wait_until("a new video", || has_match(&mut connection, &unique[0]))?);
    }
    Ok(slowest_s)
}
