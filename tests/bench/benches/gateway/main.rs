//! HLS from one node: its pieces beside nginx with the same bytes as files, and players that watch
//! in real time. The part `crowd` has three nodes.

#[path = "../common/mod.rs"]
mod common;
mod crowd;
mod pieces;
mod traces;
mod viewer;

use std::{
    path::Path,
    process::ExitCode,
    thread,
    time::{Duration, Instant},
};

use crate::common::{
    BenchResult, Options,
    http::{Connection, load},
    nginx,
    server::{Server, cpu_time_ms, metric, resident_mb},
    table::{Row, Samples, Table, Target, run_alternating},
    tools::{Tools, make_video},
};
use crate::pieces::{Piece, list_pieces, save};

const MBIT_S: u32 = 5;
const PLAYERS: usize = 100;
const IN_FLIGHT: usize = 16;
/// How far a player fetches ahead.
const BUFFER_S: f64 = 12.0;

/// A size of the cache, and the least throughput with it, as a ratio to nginx.
struct Part {
    name: &'static str,
    cache: &'static str,
    target: f64,
}

const PARTS: [Part; 2] = [
    // The whole video fits.
    Part { name: "cached", cache: "256MiB", target: 0.9 },
    // A twelfth of it fits, which is less than the chunks that the clients are reading.
    Part { name: "uncached", cache: "16MiB", target: 0.6 },
];

fn main() -> ExitCode {
    let mut names = PARTS.map(|part| part.name).to_vec();
    names.extend(["traces", "crowd"]);
    common::exit(Options::parse(&common::args(), &names).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    let root = common::scratch()?;
    let mut table = Table::new(options.is_quick);
    let (video_s, watched_s, rounds) = if options.is_quick { (30, 5.0, 1) } else { (240, 30.0, 7) };

    for part in PARTS.iter().filter(|part| options.wants(part.name)) {
        let video = make_video(root.path(), MBIT_S, video_s)?;
        let dir = root.path().join(part.name);
        let cache = part.cache;
        let mut vsd =
            Server::vsd(&dir, &["--bootstrap", "--set", &format!("gateway.cache={cache}")])?;
        vsd.start()?;
        vsd.await_ready()?;
        let id = Tools::new(&dir.join("home"), vsd.addr.to_string())?.upload(&video, "auto")?;
        let pieces = list_pieces(vsd.addr, &format!("/videos/{id}"))?;
        beside_nginx(&mut table, part, &dir, &vsd, &pieces, rounds)?;
        if !options.is_headline {
            players(&mut table, &vsd, &pieces, watched_s)?;
        }
    }
    if options.wants("traces") {
        traces::measure(&mut table, root.path(), rounds)?;
    }
    if options.wants("crowd") {
        crowd::measure(&mut table, root.path(), options.is_quick)?;
    }
    table.close(options.json.as_deref())
}

fn beside_nginx(
    table: &mut Table,
    part: &Part,
    dir: &Path,
    vsd: &Server,
    pieces: &[Piece],
    rounds: usize,
) -> BenchResult<()> {
    let paths = pieces.iter().map(|(_, path)| path.clone()).collect::<Vec<_>>();
    let files = dir.join("files");
    save(vsd.addr, &paths, &files)?;
    let nginx = nginx::start(dir, &files)?;
    let mut own_cost = Samples::default();
    let mut peer_cost = Samples::default();
    let run = |server: &Server, cost: &mut Samples| {
        load(server.addr, server.pid(), &paths, IN_FLIGHT, 1.5, cost)
    };
    let read_and_sent = || -> BenchResult<(f64, f64)> {
        let total = |name: &str| metric(vsd.addr, &format!("vsd_gateway_{name}_bytes_total"));
        Ok((total("fetched")?, total("served")?))
    };

    let (read_before, sent_before) = read_and_sent()?;
    let (ours, peer) =
        run_alternating(rounds, |_| run(vsd, &mut own_cost), |_| run(&nginx, &mut peer_cost))?;
    let (read, sent) = read_and_sent()?;

    for (what, unit, ours, peer, target) in [
        (
            &*format!("{} pieces, {IN_FLIGHT} in flight", part.name),
            "MB/s",
            &ours,
            &peer,
            Target::AtLeast(part.target),
        ),
        (
            "  … processor time of the server",
            "core-ms a piece",
            &own_cost,
            &peer_cost,
            Target::AtMost(2.0),
        ),
    ] {
        table.row(&Row {
            what,
            unit,
            ours,
            peer: Some(("nginx, sendfile", peer)),
            target: Some(target),
        });
    }

    table.row(&Row {
        what: "  … read from the disk per byte sent",
        unit: "bytes",
        ours: &Samples::from_iter([(read - read_before) / (sent - sent_before)]),
        peer: None,
        target: None,
    });
    Ok(())
}

/// All start at once, each at another place of the video.
fn players(table: &mut Table, vsd: &Server, pieces: &[Piece], watched_s: f64) -> BenchResult<()> {
    let addr = vsd.addr;
    let spent_ms = cpu_time_ms(&[vsd.pid()])?;
    let began = Instant::now();
    let last_start = pieces
        .partition_point(|(at_s, _)| at_s + watched_s + BUFFER_S < pieces[pieces.len() - 1].0);

    let watch = move |pieces: &[Piece]| -> BenchResult<(f64, f64)> {
        let mut connection = Connection::open(addr)?;
        pieces[..2].iter().try_for_each(|(_, path)| connection.get(path).map(drop))?;
        let startup_ms = began.elapsed().as_secs_f64() * 1e3;
        let playing = Instant::now();
        let mut stalls = 0.0;
        for (due_s, path) in pieces[2..].iter().map(|(at_s, path)| (at_s - pieces[0].0, path)) {
            if due_s > watched_s + BUFFER_S {
                break;
            }
            thread::sleep(Duration::from_secs_f64(
                (due_s - BUFFER_S - playing.elapsed().as_secs_f64()).max(0.0),
            ));
            connection.get(path)?;
            stalls += f64::from(playing.elapsed().as_secs_f64() > due_s);
        }
        Ok((startup_ms, stalls))
    };

    let watched = thread::scope(|scope| {
        let players: Vec<_> = (0..PLAYERS)
            .map(|nth| scope.spawn(move || watch(&pieces[nth * last_start / PLAYERS..])))
            .collect();
        players
            .into_iter()
            .map(|player| player.join().unwrap_or(Err("panicked".into())))
            .collect::<BenchResult<Vec<_>>>()
    })?;

    let percent = (cpu_time_ms(&[vsd.pid()])? - spent_ms) / began.elapsed().as_secs_f64() / 10.0;
    let (startup_ms, stalls): (Vec<_>, Vec<_>) = watched.into_iter().unzip();
    for (what, unit, figures, target) in [
        (
            &*format!("{PLAYERS} players at {MBIT_S} Mbit/s"),
            "stalls",
            vec![stalls.iter().sum()],
            Some(Target::OursAtMost(0.0)),
        ),
        ("  … to their first pieces", "ms", startup_ms, None),
        ("  … processor time of the server", "% of a core", vec![percent], None),
        ("  … its memory", "MB", vec![resident_mb(vsd.pid())?], None),
    ] {
        table.row(&Row { what, unit, ours: &figures.into_iter().collect(), peer: None, target });
    }
    Ok(())
}
