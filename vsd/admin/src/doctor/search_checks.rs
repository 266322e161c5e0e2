//! The checks of one node for its search index, for transcripts and for screen text. They only warn, since no video
//! depends on those.

use vs_core::{text::counted, unit::human_bytes};
use vs_wire::v1::{self, IndexState};
use vsd_base::config::Config;
use vsd_core_state::meta::table::SettingName;
use vsd_library::{
    encode::whisper::Whisper,
    videos::{screen_text::HOW_TO_GET_TESSERACT, transcripts::HOW_TO_GET_WHISPER},
};
use vsd_store::storage::key_file::key_file;

use super::check::Check;
use crate::node::Node;

const LAG_MAX: u64 = 1_000;

pub(crate) async fn run(config: &Config, node: &Node) -> Vec<Check> {
    let index = node.search.index().await;
    let mut checks =
        vec![state_of(&index), privacy(config, node, &index), transcripts(config, node)];
    checks.extend(screen_text(node));
    checks
}

/// Checked only while `screen_text.auto` is on, whose jobs would otherwise wait for ever.
fn screen_text(node: &Node) -> Option<Check> {
    let is_automatic = node.meta.local().view().setting(SettingName::ScreenTextAuto) == Ok(1);
    let is_missing = !node.library.has_screen_reader();
    let detail = if is_missing { "no running worker has Tesseract" } else { "read with Tesseract" };
    is_automatic
        .then(|| Check::new("screen-text", detail).warn_if(is_missing, HOW_TO_GET_TESSERACT))
}

fn state_of(index: &v1::SearchIndex) -> Check {
    let check = |detail: &str| Check::new("search-index", detail);
    let status = "vsctl search-index status";
    match index.state() {
        IndexState::Off => check("disabled on this node"),
        IndexState::Building => check("being built").unknown_if(true, "being built"),
        IndexState::Failing => check(&index.error).warn_if(
            true,
            "title search still works; check the disk, or search.url, its account and its ca_file",
        ),
        IndexState::Ready if index.incomplete > 0 => check(&format!(
            "the subtitles of {} could not be read yet",
            counted(index.incomplete, "video")
        ))
        .warn_if(true, "vsctl repair status"),
        IndexState::Ready if index.lag > LAG_MAX => {
            check(&format!("{} events behind", index.lag)).warn_if(true, status)
        }
        IndexState::Ready => check(&format!(
            "{} has {} in {}",
            index.engine,
            counted(index.videos, "video"),
            human_bytes(index.bytes)
        )),
    }
}

/// Checks whether the index gives away the text of subtitles. A gateway needs no key of its own,
/// and would still hold what the storage nodes encrypt.
fn privacy(config: &Config, node: &Node, index: &v1::SearchIndex) -> Check {
    if !config.search.subtitles || index.state() == IndexState::Off {
        return Check::new("search-privacy", "no subtitles are indexed");
    }

    let nodes = node.meta.cluster_state().nodes;
    let is_encrypted = key_file(&config.storage).is_some()
        || nodes.iter().filter_map(|node| node.report.as_ref()).any(|report| report.encrypts);
    Check::new("search-privacy", "subtitles are readable in the search index").warn_if(
        is_encrypted,
        "encryption at rest does not cover it: set search.subtitles = false, or encrypt its disk",
    )
}

fn transcripts(config: &Config, node: &Node) -> Check {
    let Some(missing) = Whisper::new(config).what_is_missing() else {
        return Check::new(
            "transcripts",
            format!("generated with {}", config.speech.model.display()),
        );
    };

    let is_automatic = node.meta.local().view().setting(SettingName::TranscriptsAuto) == Ok(1);
    let is_needed = is_automatic && !node.library.has_transcriber();
    if is_needed || !config.speech.model.as_os_str().is_empty() {
        Check::new("transcripts", missing).warn_if(true, HOW_TO_GET_WHISPER)
    } else {
        Check::new(
            "transcripts",
            format!("not generated on this node; to enable them, {HOW_TO_GET_WHISPER}"),
        )
    }
}
