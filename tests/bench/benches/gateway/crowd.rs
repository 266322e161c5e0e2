//! 10,000 viewers of one link at three servers, of which one is killed halfway.

use std::{
    collections::BTreeSet,
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
    process::Command,
    sync::Arc,
    thread::sleep,
    time::Duration,
};

use futures::future::try_join_all;
use nix::{
    sys::{
        resource::{Resource, getrlimit, setrlimit},
        signal::{Signal, kill},
    },
    unistd::Pid,
};
use rand::{SeedableRng, rngs::StdRng, seq::SliceRandom};
use tokio::time::Instant;

use crate::{
    common::{
        BenchResult, nginx,
        server::{Server, cpu_time_ms, free_addr, resident_mb},
        table::{Row, Samples, Table, Target},
        tools::{Tools, output_of, wait_until},
    },
    pieces::{list_pieces, save},
    viewer::{Experience, Programme, Viewer},
};

const VIEWERS: u32 = 10_000;
const SERVERS: usize = 3;
/// The viewers arrive evenly over this time, before the measured minutes. Their requests count too.
const ARRIVAL: Duration = Duration::from_secs(60);
/// All viewers have one address and one link.
const NO_LIMITS: [&str; 3] = [
    "limits.address_connections=0",
    "limits.address_requests_per_s=0",
    "limits.token_requests_per_s=0",
];

/// What one kind of server has achieved.
struct Figures {
    stalls: f64,
    median_ms: f64,
    slow_ms: f64,
    succeeded_percent: f64,
    viewer_kb: f64,
    request_us: f64,
    requests: f64,
    sent_gb: f64,
}

pub(crate) fn measure(table: &mut Table, root: &Path, is_quick: bool) -> BenchResult<()> {
    let (_, files_max) = getrlimit(Resource::RLIMIT_NOFILE)?;
    if files_max < 2 * u64::from(VIEWERS) {
        return Err("the part crowd needs `ulimit -Hn 20000`".into());
    }
    setrlimit(Resource::RLIMIT_NOFILE, files_max, files_max)?;
    let watched = Duration::from_secs(if is_quick { 20 } else { 300 });

    let web_ports = (0..SERVERS).map(|_| free_addr()).collect::<BenchResult<Vec<_>>>()?;
    let (nodes, tools) = start_cluster(root, &web_ports)?;
    let programme = Arc::new(publish(&tools, &make_small_video(root)?, web_ports[0])?);

    let files = root.join("files");
    save(web_ports[0], &programme.openers, &files)?;
    save(
        web_ports[0],
        &Vec::from_iter(programme.pieces.iter().map(|(_, path)| path.clone())),
        &files,
    )?;

    let ours = run(&nodes, &web_ports, &programme, watched)?;
    drop(nodes);

    let start_peer = |nth| nginx::start(&root.join(format!("peer-{nth}")), &files);
    let peers = (0..SERVERS).map(start_peer).collect::<BenchResult<Vec<_>>>()?;
    let peer =
        run(&peers, &Vec::from_iter(peers.iter().map(|peer| peer.addr)), &programme, watched)?;

    let mut row = |what: &str, unit, of: fn(&Figures) -> f64, target| {
        let [ours, peer] = [&ours, &peer].map(|figures| Samples::from_iter([of(figures)]));
        table.row(&Row { what, unit, ours: &ours, peer: Some(("nginx", &peer)), target });
    };
    row(
        &format!("{VIEWERS} viewers, one server killed"),
        "stalls",
        |it| it.stalls,
        Some(Target::OursAtMost(0.0)),
    );
    row("  … median answer", "ms", |it| it.median_ms, None);
    row("  … 99th percentile", "ms", |it| it.slow_ms, Some(Target::OursAtMost(100.0)));
    row("  … requests", "", |it| it.requests, None);
    row("  … of which succeeded", "%", |it| it.succeeded_percent, Some(Target::OursAtLeast(99.9)));
    row("  … memory for each viewer", "kB", |it| it.viewer_kb, Some(Target::OursAtMost(50.0)));
    row("  … processor time for each request", "µs", |it| it.request_us, None);
    row("  … sent", "GB", |it| it.sent_gb, None);
    Ok(())
}

/// A library with accounts. Its first node leads, and is the one that is killed.
fn start_cluster(root: &Path, web_ports: &[SocketAddr]) -> BenchResult<(Vec<Server>, Tools)> {
    let mut nodes: Vec<Server> = Vec::new();
    for web_port in web_ports {
        let mut args = vec![
            nodes
                .first()
                .map_or("--bootstrap".to_owned(), |first| format!("--join={}", first.addr)),
        ];
        args.push(format!("--set=gateway.http_listen={web_port}"));
        args.extend(NO_LIMITS.map(|limit| format!("--set={limit}")));

        let mut node = Server::vsd(
            &root.join(format!("node-{}", nodes.len())),
            &Vec::from_iter(args.iter().map(String::as_str)),
        )?;
        node.start()?;
        node.await_ready()?;
        nodes.push(node);
    }

    let tools = Tools::new(&root.join("home"), nodes[0].addr.to_string())?;
    wait_until("a layout of all nodes", || {
        let listed = tools.vsctl(&["node", "ls"])?;
        Ok((0..SERVERS).all(|nth| listed["items"][nth]["weight"].as_f64() > Some(0.0)))
    })?;
    output_of("vsctl", tools.command("vsctl")?.args(["cluster", "secure", "--yes"]).output()?)?;
    Ok((nodes, tools))
}

/// 400 seconds at 64 kbit/s, so that one small machine can be all servers and all viewers.
fn make_small_video(root: &Path) -> BenchResult<PathBuf> {
    let path = root.join("small.mp4");
    let args = "-v error -f lavfi -i testsrc2=s=160x90:r=10 -f lavfi -i anoisesrc=r=16000 -t 400 \
                -c:v libx264 -preset veryfast -b:v 48k -g 20 -sc_threshold 0 -c:a aac -b:a 16k";
    output_of("ffmpeg", Command::new("ffmpeg").args(args.split(' ')).arg(&path).output()?)?;
    Ok(path)
}

fn publish(tools: &Tools, video: &Path, gateway: SocketAddr) -> BenchResult<Programme> {
    let shared = tools.vsctl(&["share", &tools.upload(video, "auto")?])?;
    let url = shared["secret"].as_str().unwrap_or_default();
    let link = &url[url.find("/s/").ok_or("no link")?..];
    let pieces = list_pieces(gateway, link)?;

    let tracks: BTreeSet<_> =
        pieces.iter().filter_map(|(_, path)| Some(path.rsplit_once('/')?.0)).collect();
    let mut openers = vec![format!("{link}/master.m3u8")];
    openers.extend(
        tracks
            .iter()
            .flat_map(|track| [format!("{track}/index.m3u8"), format!("{track}/init.mp4")]),
    );
    Ok(Programme { openers, pieces })
}

fn run(
    servers: &[Server],
    addrs: &[SocketAddr],
    programme: &Arc<Programme>,
    watched: Duration,
) -> BenchResult<Figures> {
    let pids: Vec<_> = servers.iter().map(Server::pid).collect();
    let (victim, survivors) = pids.split_at(1);
    let memory_mb =
        || with_children(survivors)?.into_iter().map(resident_mb).sum::<BenchResult<f64>>();

    // nginx starts its workers after it listens.
    sleep(Duration::from_secs(1));
    let idle_mb = memory_mb()?;
    let mut spent_ms = -cpu_time_ms(&pids)?;

    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    let mut random = StdRng::seed_from_u64(1);
    let began = Instant::now();
    let arrive = |nth| {
        let mut order = addrs.to_vec();
        order.shuffle(&mut random);
        runtime.spawn(
            Viewer::new(order, began + ARRIVAL + watched)
                .watch(programme.clone(), began + ARRIVAL * nth / VIEWERS),
        )
    };
    let viewers: Vec<_> = (0..VIEWERS).map(arrive).collect();

    sleep(ARRIVAL + watched / 2);
    spent_ms += cpu_time_ms(victim)?;
    for pid in with_children(victim)? {
        kill(Pid::from_raw(pid.cast_signed()), Signal::SIGKILL)?;
    }

    sleep(watched / 2 - Duration::from_secs(2));
    let grown_mb = memory_mb()? - idle_mb;
    let experiences = runtime.block_on(try_join_all(viewers))?;
    spent_ms += cpu_time_ms(survivors)?;

    let total = |of: fn(&Experience) -> f64| experiences.iter().map(of).sum::<f64>();
    let answers: Samples = experiences.iter().flat_map(|it| &it.answers_ms).copied().collect();
    let requests = answers.count() as f64 + total(|it| it.failures.into());
    Ok(Figures {
        stalls: total(|it| it.stalls.into()),
        median_ms: answers.median(),
        slow_ms: answers.percentile(99),
        succeeded_percent: 100.0 * answers.count() as f64 / requests,
        viewer_kb: grown_mb * 1e3 / f64::from(VIEWERS),
        request_us: spent_ms * 1e3 / requests,
        requests,
        sent_gb: total(|it| it.bytes as f64) / 1e9,
    })
}

/// The processes, and then their workers.
fn with_children(parents: &[u32]) -> BenchResult<Vec<u32>> {
    let mut all = parents.to_vec();
    for entry in fs::read_dir("/proc")? {
        let status = fs::read_to_string(entry?.path().join("status")).unwrap_or_default();
        let field = |name| {
            status.lines().find_map(|line| line.strip_prefix(name)?.trim().parse::<u32>().ok())
        };
        if field("PPid:").is_some_and(|parent| parents.contains(&parent)) {
            all.extend(field("Pid:"));
        }
    }
    Ok(all)
}
