//! The tables of `vsctl lab netem` and `vsctl lab redundancy`, which need no cluster.

use std::time::Duration;

use clap::Args;
use vs_core::{error::Exit, layout::Scheme, unit::parse_bytes};
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};
use vsplay_core::{
    lab::network::{PROFILES, Profile},
    report::rounded,
};

use crate::{cluster::Cluster, video_life};

const DEFAULT_LIBRARY_BYTES: u64 = 1 << 40;
const DEFAULT_DOWNTIME_PERCENT: f64 = 1.0;
/// How long `vsctl lab redundancy` looks for a cluster.
const FIND_TIMEOUT: Duration = Duration::from_secs(5);

const NETEM_AFTER_HELP: &str = "\
Examples:
  vsctl lab netem
  vsctl lab netem -o json

Packet loss limits the throughput of a TCP connection. To watch a video with a
profile: `vsplay @last --netem degraded`.";
const REDUNDANCY_AFTER_HELP: &str = "\
Examples:
  vsctl lab redundancy
  vsctl lab redundancy --size 4TB --downtime 5

On a cluster of `vsd dev --nodes 3` or more, it shows the life of a test video.
Without one, or with --size, --downtime or -o, it prints a table of schemes.

REPAIR is the number of bytes read to rebuild one byte. UNREADABLE is the share
of time that a chunk is unavailable, assuming that nodes fail independently.";

/// List the network profiles of the labs
#[derive(Args, Debug)]
#[command(after_help = NETEM_AFTER_HELP)]
pub struct NetemArgs {}

/// Show a video being erasure-coded, or compare the schemes
#[derive(Args, Debug)]
#[command(after_help = REDUNDANCY_AFTER_HELP)]
pub struct RedundancyArgs {
    /// Size of the library [default: 1TiB]
    #[arg(long, value_name = "SIZE", value_parser = parse_bytes)]
    size: Option<u64>,
    /// Share of time that each node is down [default: 1]
    #[arg(long, value_name = "PERCENT", value_parser = percent)]
    downtime: Option<f64>,
}

fn percent(text: &str) -> Result<f64, &'static str> {
    text.trim_end_matches('%')
        .parse()
        .ok()
        .filter(|percent| (0.0..=100.0).contains(percent))
        .ok_or("must be from 0 to 100")
}

row! {
    struct ProfileRow(profile: Profile) {
        name: &'static str = profile.name,
        latency_ms: f64 = profile.latency_ms,
        jitter_ms: f64 = profile.jitter_ms,
        bandwidth_mbps: f64 = profile.bandwidth_mbps,
        loss: f64 = profile.loss,
        connection_mbps: f64 = rounded(profile.bandwidth_mbps.min(profile.connection_bps() / 1e6)),
    }
}

static PROFILE_ROWS: Schema = Schema {
    id: "name",
    keys: keys::<ProfileRow>,
    columns: &[
        Column::text("name", "PROFILE"),
        Column::number("latency_ms", "LATENCY_MS"),
        Column::number("jitter_ms", "JITTER_MS"),
        Column::number("bandwidth_mbps", "MBIT/S"),
        Column::number("loss", "LOSS"),
        Column::number("connection_mbps", "ONE_CONNECTION"),
    ],
};

row! {
    struct SchemeRow(scheme: Scheme, args: &RedundancyArgs) {
        scheme: String = scheme.to_string(),
        nodes: usize = scheme.width(),
        survives: usize = scheme.losses_tolerated(),
        overhead: f64 = rounded(scheme.width() as f64 / scheme.data_count() as f64),
        physical_bytes: u64 =
            args.size.unwrap_or(DEFAULT_LIBRARY_BYTES).saturating_mul(scheme.width() as u64) / scheme.data_count() as u64,
        repair_reads: usize = if scheme.width() > 1 { scheme.data_count() } else { 0 },
        unreadable: f64 = unreadable(scheme, args.downtime.unwrap_or(DEFAULT_DOWNTIME_PERCENT) / 100.0),
    }
}

static SCHEMES: Schema = Schema {
    id: "scheme",
    keys: keys::<SchemeRow>,
    columns: &[
        Column::text("scheme", "SCHEME"),
        Column::number("nodes", "NODES"),
        Column::number("survives", "MAY_FAIL"),
        Column::number("overhead", "FACTOR"),
        Column::bytes("physical_bytes", "ON_DISKS"),
        Column::number("repair_reads", "REPAIR"),
        Column::custom("unreadable", "UNREADABLE", |row, _| {
            format!("{:.1e}", row["unreadable"].as_f64().unwrap_or(0.0))
        })
        .right(),
    ],
};

/// The chance that a chunk cannot be read, if each node is down with the chance `down`.
///
/// It sums over the sets of nodes that are up, in which the chunk's own node is missing and the
/// others are too few to rebuild it. A set is a bit mask, and bit 0 is the chunk's own node.
fn unreadable(scheme: Scheme, down: f64) -> f64 {
    let chance = |up: u32| {
        (0..scheme.width())
            .map(|node| if (up >> node) & 1 == 1 { 1.0 - down } else { down })
            .product::<f64>()
    };
    (0..1 << scheme.width())
        .filter(|up: &u32| up & 1 == 0 && (up.count_ones() as usize) < scheme.data_count())
        .map(chance)
        .sum()
}

/// Runs `vsctl lab netem`.
pub(crate) fn list_profiles(app: &App) -> anyhow::Result<Exit> {
    output::list(&app.style, &PROFILE_ROWS, &PROFILES.map(ProfileRow::new), None).map(|()| Exit::Ok)
}

/// Runs `vsctl lab redundancy`.
pub(crate) async fn show_redundancy(args: &RedundancyArgs, app: &App) -> anyhow::Result<Exit> {
    // Programs and questions about a library of one's own get the table, and kill no node.
    if args.size.is_some() || args.downtime.is_some() || !app.style.is_plain() {
        return list_schemes(args, app);
    }

    match tokio::time::timeout(FIND_TIMEOUT, Cluster::find(app, false)).await {
        Ok(Ok(cluster)) if cluster.check_size().is_ok() => {
            video_life::run(&cluster, app).await.map(|()| Exit::Ok)
        }
        _ => {
            app.ui.message("to watch a video being erasure-coded, first start a cluster with `vsd dev --nodes 3`");
            list_schemes(args, app)
        }
    }
}

fn list_schemes(args: &RedundancyArgs, app: &App) -> anyhow::Result<Exit> {
    let schemes =
        [Scheme::Replicate(1), Scheme::Replicate(2), Scheme::REPLICATED, Scheme::ERASURE_CODED];
    output::list(&app.style, &SCHEMES, &schemes.map(|scheme| SchemeRow::new(scheme, args)), None)
        .map(|()| Exit::Ok)
}
