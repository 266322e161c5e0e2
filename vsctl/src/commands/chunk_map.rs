//! `vsctl where`: draws where the chunks of a video are.

use std::time::Duration;

use clap::Args;
use clap_complete::ArgValueCompleter;
use vs_client::cli::{self, OutputFormat};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::calls::fetch_nodes;
use vsctl_console::map::{census::ChunkMap, survival::Verdict};
use vsctl_terminal::{
    app::App,
    chunk_map::{source::MapSource, text::draw},
    output::{self, style::CLEAR},
};

use crate::{
    completion,
    tables::chunk_map::{MAP_DOCUMENT, MapDocument, PLACES, PlaceRow},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl where @last
  vsctl where 8f3c2a1e --watch

Queries every node but reads no chunks; `vsctl scrub start` finds new damage.
Exits 8 if a part is lost, and 7 if a node or disk that is down may have it.";

/// Show a video's chunk map and fault tolerance
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP)]
pub(crate) struct WhereArgs {
    /// An id, a unique prefix, an exact title or @last
    #[arg(value_name = "VIDEO", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) video: String,
    /// Follow a repair or a move until interrupted
    #[arg(short, long)]
    pub(crate) watch: bool,
}

/// Runs `vsctl where`.
pub(crate) async fn run(args: WhereArgs, app: &App) -> anyhow::Result<Exit> {
    PLACES.check(&app.style)?;
    if args.watch && app.style.is_document() {
        let failure =
            Failure::new(ErrorCode::Invalid, "`--watch` is not supported with this output format");
        return Err(failure.hint("use `-o jsonl`").into());
    }

    let mut source = MapSource::default();
    let (video, map) =
        match fetch_map(&args.video, app.connection.stale.value, &mut source, app).await {
            // The map matters most while nodes are down.
            Err(failure) if failure.code == ErrorCode::NoQuorum => {
                app.ui.message("! no quorum: this node's list of chunks may be out of date");
                fetch_map(&args.video, true, &mut source, app).await?
            }
            found => found?,
        };

    let is_redrawn = args.watch && app.style.is_on_screen();
    print(&video, &map, is_redrawn, app)?;
    if args.watch {
        return watch((video, map), source, app).await;
    }

    Ok(match map.survival.verdict() {
        Verdict::Readable => Exit::Ok,
        Verdict::Unavailable => Exit::Unavailable,
        Verdict::Lost => Exit::Integrity,
    })
}

async fn fetch_map(
    typed: &str,
    is_stale: bool,
    source: &mut MapSource,
    app: &App,
) -> Result<(v1::Video, ChunkMap), Failure> {
    let name = cli::resolve_video(app.cluster(), typed, is_stale, app.call_timeout()).await?;
    let nodes = fetch_nodes(app).await?;
    source.fetch(app.cluster(), &name, is_stale, &nodes, app.call_timeout()).await
}

/// Prints the map again whenever it changes. It goes on while nodes fail, and says if none answers.
async fn watch(
    mut shown: (v1::Video, ChunkMap),
    mut source: MapSource,
    app: &App,
) -> anyhow::Result<Exit> {
    const RETRY_INTERVAL: Duration = Duration::from_secs(1);

    let mut is_failing = false;
    loop {
        app.cluster().add_endpoints(source.node_addrs());
        tokio::time::sleep(if is_failing { RETRY_INTERVAL } else { source.interval() }).await;

        match fetch_map(&shown.0.id, true, &mut source, app).await {
            Ok(fresh) => {
                if is_failing || fresh.1 != shown.1 {
                    print(&fresh.0, &fresh.1, app.style.is_on_screen(), app)?;
                }
                shown = fresh;
                is_failing = false;
            }
            Err(failure) if !failure.code.is_retryable() => return Err(failure.into()),
            Err(failure) => {
                if !is_failing {
                    app.ui.message(&format!(
                        "! this map is out of date: {}",
                        sanitize(&failure.what)
                    ));
                }
                is_failing = true;
            }
        }
    }
}

fn print(video: &v1::Video, map: &ChunkMap, clears_screen: bool, app: &App) -> anyhow::Result<()> {
    if clears_screen {
        output::write(CLEAR)?;
    }
    if app.style.is_document() && app.style.columns.is_empty() {
        return output::item(&app.style, &MAP_DOCUMENT, &MapDocument::new(video, map), |_, _| {
            String::new()
        });
    }
    if !app.style.is_plain() {
        let rows: Vec<_> = map.rows.iter().map(|row| PlaceRow::new(row, map)).collect();
        output::list(&app.style, &PLACES, &rows, None)?;
        if app.style.format != OutputFormat::Name {
            app.ui.message(&map.survival.sentence());
        }
        return Ok(());
    }

    output::write(&format!(
        "{}backups: {}\n",
        draw(video, map, &app.style),
        video.backups_in_words()
    ))
}
