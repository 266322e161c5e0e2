//! `vsctl chunk …`: the chunks that one node holds, where they are on its disks, and whether they
//! are intact.

use std::collections::HashSet;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use serde_json::Value;
use vs_client::{cli::OutputFormat, read::video::TrackChunk};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    hash::Hash,
    id::{AssetId, NodeId},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1::{self, ChunkState};
use vsctl_base::text::hash_text;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, number, text},
        style::Style,
    },
};

use super::node::find::{NodeArgs, NodeConnection};
use crate::{
    completion,
    tables::chunk::{CHUNKS, ChunkRow, VIDEO_CHUNKS, VideoChunkRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl chunk ls @last
  vsctl chunk verify --all";
const LS_AFTER_HELP: &str = "\
Examples:
  vsctl chunk ls 8f3c2a1e --node n2
  vsctl chunk ls --damaged -o json";
const SHOW_AFTER_HELP: &str = "\
Examples:
  vsctl chunk show 2c26b46b68ff
  vsctl chunk show 2c26b46b68ff --node n2 -o json";
const VERIFY_AFTER_HELP: &str = "\
Examples:
  vsctl chunk verify @last
  vsctl chunk verify --all --node n2

Eight hex digits are looked up as a chunk hash first, then as a video id.
Exits 8 when a chunk is damaged or missing.";

/// Fewest digits of a hash that name a chunk.
pub(crate) const PREFIX_MIN: usize = 8;
/// Chunks to verify with one call.
const VERIFY_CHUNKS: usize = 500;
/// Most bad chunks to list in an error.
const NAMED_MAX: usize = 5;

/// List, show and verify the chunks that a node holds
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum ChunkCommand {
    #[command(alias = "list")]
    Ls(LsArgs),
    #[command(aliases = ["get", "describe"])]
    Show(ShowArgs),
    Verify(VerifyArgs),
}

/// List a node's chunks, or a video's chunks in playback order
#[derive(Args, Debug)]
#[command(after_help = LS_AFTER_HELP)]
pub(crate) struct LsArgs {
    /// List this video's chunks, and their state on the node
    #[arg(value_name = "VIDEO", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) video: Option<String>,
    #[command(flatten)]
    node: NodeArgs,
    /// List only chunks of this asset
    #[arg(long, value_name = "A", conflicts_with = "video")]
    asset: Option<AssetId>,
    /// List only damaged chunks that are not yet repaired
    #[arg(long)]
    damaged: bool,
    /// List at most this many [default: 100; in a pipe all, unless it is JSON or YAML]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    limit: Option<u32>,
    /// Continue from the previous page's `next` token
    #[arg(long, value_name = "TOKEN")]
    page_token: Option<String>,
}

/// Show where a node keeps one chunk
#[derive(Args, Debug)]
#[command(after_help = SHOW_AFTER_HELP)]
pub(crate) struct ShowArgs {
    /// The chunk's hash, or a prefix of at least 8 digits
    #[arg(value_name = "HASH", value_parser = hash_prefix)]
    hash: String,
    /// Select the asset, if several contain this chunk
    #[arg(long, value_name = "A")]
    asset: Option<AssetId>,
    #[command(flatten)]
    node: NodeArgs,
}

/// Read chunks from a node's disks and check every byte
#[derive(Args, Debug)]
#[command(after_help = VERIFY_AFTER_HELP)]
pub(crate) struct VerifyArgs {
    /// Chunk hashes, or videos whose chunks to verify
    #[arg(value_name = "HASH|VIDEO", required_unless_present = "all")]
    #[arg(add = ArgValueCompleter::new(completion::videos))]
    pub(crate) what: Vec<String>,
    /// Verify all chunks on the node
    #[arg(long, conflicts_with = "what")]
    all: bool,
    #[command(flatten)]
    node: NodeArgs,
}

fn hash_prefix(text: &str) -> Result<String, String> {
    if is_hash_prefix(text) {
        Ok(text.to_ascii_lowercase())
    } else {
        Err(format!("expected {PREFIX_MIN} to 64 hexadecimal digits"))
    }
}

/// Whether the text can be the start of a chunk's hash.
pub(crate) fn is_hash_prefix(text: &str) -> bool {
    (PREFIX_MIN..=64).contains(&text.len()) && text.bytes().all(|digit| digit.is_ascii_hexdigit())
}

/// Runs a subcommand of `vsctl chunk`.
pub(crate) async fn run(command: ChunkCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        ChunkCommand::Ls(args) => match &args.video {
            Some(video) => ls_of_video(video, &args, app).await,
            None => ls(&args, app).await,
        },
        ChunkCommand::Show(args) => show(args, app).await,
        ChunkCommand::Verify(args) => verify(args, app).await,
    }
}

async fn ls(args: &LsArgs, app: &App) -> anyhow::Result<Exit> {
    CHUNKS.check(&app.style)?;
    let at = NodeConnection::open(&args.node, app).await?;

    let limit = app.list_limit(args.limit);
    let mut items = Vec::new();
    let mut page_token = args.page_token.clone().unwrap_or_default();
    // The server may return a short page, because it scans a limited number of chunks at a time.
    loop {
        let left = limit.saturating_sub(u32::try_from(items.len()).unwrap_or(u32::MAX));
        if left == 0 {
            break;
        }
        let request = v1::ListChunksRequest {
            prefix: String::new(),
            asset: args.asset.map(|asset| asset.0),
            damaged: args.damaged,
            limit: left.min(PAGE_ITEMS_MAX),
            page_token,
        };
        let page = app.call_node("ListChunks", at.client.admin().list_chunks(request)).await?;
        items.extend(page.items.iter().map(|chunk| ChunkRow::new(chunk, at.node)));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }

    let next = Some(page_token).filter(|token| !token.is_empty());
    output::list(&app.style, &CHUNKS, &items, next.as_deref())?;
    app.print_next_page(next.as_deref());
    if items.is_empty() && app.style.format == OutputFormat::Table {
        let what = if args.damaged { "no known damaged chunks" } else { "no chunks" };
        let repaired = if args.damaged { "; repaired ones are not listed" } else { "" };
        app.ui.message(&format!("{what} on {}{repaired}", at.node));
    }
    Ok(Exit::Ok)
}

async fn ls_of_video(video: &str, args: &LsArgs, app: &App) -> anyhow::Result<Exit> {
    VIDEO_CHUNKS.check(&app.style)?;

    // The page token is the index of the next chunk in play order.
    let token = args.page_token.as_deref().unwrap_or("0");
    let invalid = || {
        Failure::new(ErrorCode::Invalid, format!("invalid page token `{token}`"))
            .hint("use the `next` token from the previous page: `vsctl chunk ls VIDEO --json`")
    };
    let from: usize = token.parse().map_err(|_| invalid())?;
    let limit = usize::try_from(app.list_limit(args.limit)).unwrap_or(usize::MAX);

    let (asset, chunks) = chunks_of(video, app).await?;
    let at = NodeConnection::open(&args.node, app).await?;
    let mut items = Vec::new();
    let mut next = None;
    let mut checked = from;
    for some in chunks.get(from..).unwrap_or_default().chunks(limit.clamp(1, VERIFY_CHUNKS)) {
        let names = some.iter().map(|chunk| name(asset, chunk.chunk.hash)).collect();
        let request = v1::GetChunksRequest { chunks: names };
        let found = app.call_node("GetChunks", at.client.admin().get_chunks(request)).await?.items;
        for (chunk, info) in some.iter().zip(&found) {
            if items.len() == limit {
                next = Some(checked.to_string());
                break;
            }
            checked += 1;
            if !args.damaged || info.state() == ChunkState::Damaged {
                items.push(VideoChunkRow::new(chunk, info, at.node));
            }
        }
        if next.is_some() {
            break;
        }
    }

    output::list(&app.style, &VIDEO_CHUNKS, &items, next.as_deref())?;
    app.print_next_page(next.as_deref());
    Ok(Exit::Ok)
}

fn name(asset: AssetId, hash: Hash) -> v1::ChunkName {
    v1::ChunkName { asset: asset.0, hash: hash.0.to_vec() }
}

/// All stored chunks of a video in play order, track by track.
async fn chunks_of(video: &str, app: &App) -> Result<(AssetId, Vec<TrackChunk>), Failure> {
    let name = app.resolve_video(video).await?;
    let manifest = app.load_manifest(&name).await?;
    Ok((manifest.asset, manifest.chunks().await?))
}

/// The chunks of a node whose hash starts with `prefix`.
pub(crate) async fn find_by_prefix(
    prefix: &str,
    asset: Option<AssetId>,
    at: &NodeConnection,
    app: &App,
) -> Result<Vec<v1::ChunkInfo>, Failure> {
    let mut found = Vec::new();
    let mut page_token = String::new();
    loop {
        let prefix = prefix.to_ascii_lowercase();
        let asset = asset.map(|asset| asset.0);
        let request = v1::ListChunksRequest {
            prefix,
            asset,
            damaged: false,
            limit: PAGE_ITEMS_MAX,
            page_token,
        };
        let page = app.call_node("ListChunks", at.client.admin().list_chunks(request)).await?;
        found.extend(page.items);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(found);
        }
    }
}

async fn show(args: ShowArgs, app: &App) -> anyhow::Result<Exit> {
    CHUNKS.check(&app.style)?;
    let at = NodeConnection::open(&args.node, app).await?;
    let found = find_by_prefix(&args.hash, args.asset, &at, app).await?;

    let chunk = match found.as_slice() {
        [] => {
            return Err(Failure::new(
                ErrorCode::NotFound,
                format!("chunk `{}` not found on {}", args.hash, at.node),
            )
            .hint(format!("list its chunks: `vsctl chunk ls --node {}`", at.node))
            .into());
        }
        [chunk] => chunk,
        several => {
            let mut failure = Failure::new(
                ErrorCode::Ambiguous,
                format!("`{}` matches {} chunks", args.hash, several.len()),
            );
            let line = |chunk: &v1::ChunkInfo| {
                format!("{}  {}", hash_text(&chunk.hash), AssetId(chunk.asset))
            };
            failure.why.extend(several.iter().take(NAMED_MAX).map(line));
            return Err(failure
                .hint("use a longer prefix, or specify the asset: `--asset A`")
                .into());
        }
    };

    output::item(&app.style, &CHUNKS, &ChunkRow::new(chunk, at.node), render_text)?;
    Ok(Exit::Ok)
}

fn render_text(chunk: &Value, style: &Style) -> String {
    let why =
        chunk["why"].as_str().map_or_else(String::new, |_| format!(": {}", text(chunk, "why")));
    let lines = [
        format!("{}  {}{why}", text(chunk, "hash"), text(chunk, "state")),
        format!("  asset       {}", text(chunk, "asset")),
        format!("  size        {}", human::bytes(style, number(chunk, "bytes"))),
        format!("  node        {}, directory {}", text(chunk, "node"), text(chunk, "dir")),
        format!("  superblock  {}, record at {}", text(chunk, "superblock"), text(chunk, "offset")),
        format!("  sequence    {}", text(chunk, "sequence")),
    ];
    lines.join("\n") + "\n"
}

#[derive(Default)]
struct VerifyResult {
    /// All chunks, for formats other than tables.
    rows: Vec<ChunkRow>,
    bad: Vec<ChunkRow>,
    intact: u64,
    intact_bytes: u64,
    damaged: u64,
    missing: u64,
    unreadable: u64,
}

async fn verify(args: VerifyArgs, app: &App) -> anyhow::Result<Exit> {
    CHUNKS.check(&app.style)?;
    let at = NodeConnection::open(&args.node, app).await?;

    let mut names = Vec::new();
    for what in &args.what {
        names.extend(resolve_chunks(what, &at, app).await?);
    }
    let mut known = HashSet::new();
    names.retain(|name| known.insert((name.asset, name.hash.clone())));

    let reporter = app.ui.progress_reporter();
    let mut verified = VerifyResult::default();
    {
        let task = reporter.task(&at.node.to_string());
        let total = if args.all { at.chunk_count(app).await? } else { names.len() as u64 };
        task.start_stage("verifying", &at.node.to_string(), 0, total, "chunks");
        let mut done = 0;
        let mut on_each = |damaged: bool| {
            done += 1;
            task.set(done, total.max(done));
            if damaged {
                task.note("some are damaged");
            }
        };
        if args.all {
            verify_all(&at, &mut verified, app, &mut on_each).await?;
        } else {
            for some in names.chunks(VERIFY_CHUNKS) {
                verify_some(some.to_vec(), &at, &mut verified, app, &mut on_each).await?;
            }
        }
    }
    drop(reporter);

    if !app.style.is_for_people() {
        output::list(&app.style, &CHUNKS, &verified.rows, None)?;
    } else if verified.bad.is_empty() {
        let size = human::bytes(&app.style, verified.intact_bytes);
        output::write(&format!("✓ {} chunks intact on {}  {size}\n", verified.intact, at.node))?;
    } else {
        output::list(&app.style, &CHUNKS, &verified.bad, None)?;
    }
    verified.check(at.node)?;
    Ok(Exit::Ok)
}

/// The chunks whose hash starts with `what`, or those of the video with that name.
async fn resolve_chunks(
    what: &str,
    at: &NodeConnection,
    app: &App,
) -> Result<Vec<v1::ChunkName>, Failure> {
    if is_hash_prefix(what) {
        let found = find_by_prefix(what, None, at, app).await?;
        if !found.is_empty() {
            return Ok(found
                .into_iter()
                .map(|chunk| v1::ChunkName { asset: chunk.asset, hash: chunk.hash })
                .collect());
        }
        // Only a prefix of the shortest length may also be the id of a video.
        if what.len() > PREFIX_MIN {
            return Err(Failure::new(
                ErrorCode::NotFound,
                format!("chunk `{what}` not found on {}", at.node),
            )
            .hint(format!("list its chunks: `vsctl chunk ls --node {}`", at.node)));
        }
    }

    // The node is not asked for the chunks that belong on other nodes.
    let manifest = app.load_manifest(&app.resolve_video(what).await?).await?;
    let chunks = manifest.chunks_on(at.node).await?;
    if chunks.is_empty() {
        let id = manifest.id.short();
        return Err(Failure::new(
            ErrorCode::NotFound,
            format!("{} holds no chunks of {id}", at.node),
        )
        .hint(format!("see where they are: `vsctl where {id}`")));
    }
    Ok(chunks.iter().map(|chunk| name(manifest.asset, chunk.hash)).collect())
}

async fn verify_all(
    at: &NodeConnection,
    verified: &mut VerifyResult,
    app: &App,
    on_each: &mut impl FnMut(bool),
) -> anyhow::Result<()> {
    let mut page_token = String::new();
    loop {
        let request =
            v1::ListChunksRequest { limit: PAGE_ITEMS_MAX, page_token, ..Default::default() };
        let page = app.call_node("ListChunks", at.client.admin().list_chunks(request)).await?;
        let names: Vec<_> = page
            .items
            .into_iter()
            .map(|chunk| v1::ChunkName { asset: chunk.asset, hash: chunk.hash })
            .collect();
        for some in names.chunks(VERIFY_CHUNKS) {
            verify_some(some.to_vec(), at, verified, app, on_each).await?;
        }
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(());
        }
    }
}

async fn verify_some(
    chunks: Vec<v1::ChunkName>,
    at: &NodeConnection,
    verified: &mut VerifyResult,
    app: &App,
    on_each: &mut impl FnMut(bool),
) -> anyhow::Result<()> {
    let request = v1::VerifyChunksRequest { chunks };
    let mut answers =
        app.call_node("VerifyChunks", at.client.admin().verify_chunks(request)).await?;
    let keep = !app.style.is_for_people();

    loop {
        let message = tokio::time::timeout(app.call_timeout(), answers.message()).await;
        let slow = |_| Failure::new(ErrorCode::Timeout, format!("{} stopped responding", at.node));
        let Some(chunk) =
            message.map_err(slow)?.map_err(|status| vs_wire::failure_from_status(&status))?
        else {
            return Ok(());
        };
        on_each(verified.add(&chunk, at.node, keep));
    }
}

impl VerifyResult {
    /// Counts a chunk, and returns whether it is bad.
    fn add(&mut self, chunk: &v1::ChunkInfo, node: NodeId, keep: bool) -> bool {
        let row = ChunkRow::new(chunk, node);
        match chunk.state() {
            ChunkState::Intact => {
                self.intact += 1;
                self.intact_bytes += u64::from(chunk.bytes);
            }
            ChunkState::Missing => self.missing += 1,
            ChunkState::Unreadable => self.unreadable += 1,
            _ => self.damaged += 1,
        }

        let is_bad = chunk.state() != ChunkState::Intact;
        if is_bad {
            self.bad.push(row.clone());
        }
        if keep {
            self.rows.push(row);
        }
        is_bad
    }

    /// Fails with `Integrity` unless all chunks are intact.
    fn check(&self, node: NodeId) -> Result<(), Failure> {
        let all = self.intact + self.damaged + self.missing + self.unreadable;
        if self.intact == all {
            return Ok(());
        }

        let counts =
            [(self.damaged, "damaged"), (self.missing, "missing"), (self.unreadable, "unreadable")];
        let counts = counts
            .into_iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("{count} {what}"));
        let what = format!("{} of {all} chunks on {node}", counts.collect::<Vec<_>>().join(", "));

        let mut failure = Failure::new(ErrorCode::Integrity, what);
        let line = |row: &ChunkRow| format!("{}  {}  {}", row.hash, row.asset, row.state);
        failure.why.extend(self.bad.iter().take(NAMED_MAX).map(line));
        if self.bad.len() > NAMED_MAX {
            failure.why.push(format!("and {} more", self.bad.len() - NAMED_MAX));
        }
        failure.why.extend(self.bad.iter().find_map(|row| row.why.clone()));
        Err(failure.hint(if self.damaged > 0 {
            format!(
                "repair restores chunks from other nodes where possible, and the rest require a backup; \
                 list them: `vsctl chunk ls --damaged --node {node}`"
            )
        } else {
            "other nodes may have them; repeat the command with `--node N`".to_owned()
        }))
    }
}
