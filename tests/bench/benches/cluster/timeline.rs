//! A family's large library: how long a page of the timeline takes.

use std::time::Instant;

use crate::{
    BenchContext,
    common::{
        BenchResult,
        http::Connection,
        lone_node::WITHOUT_WORKER,
        server::Server,
        table::{Row, Samples, Target},
    },
    library::{await_index, fill},
    videos::Content,
};

const CLIPS: u64 = 30_000;
const REQUESTS_PER_ROUND: usize = 10;
const PAGE_MS_MAX: f64 = 50.0;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let dir = lab.root.join("timeline");
    fill(lab, &dir, lab.effort.videos.min(CLIPS), Content::AbsentClips)?;
    let mut server =
        Server::vsd(&dir, &["--set", WITHOUT_WORKER, "--set", "node.time_zone=Europe/Berlin"])?;
    server.start()?;
    server.await_ready()?;
    await_index(lab, &server)?;

    for (what, query) in [
        ("the first page of the timeline", ""),
        ("  … a month in its middle", "?name=2012-06"),
        ("  … its oldest month", "?name=2000-01"),
    ] {
        let times = (0..lab.effort.rounds * REQUESTS_PER_ROUND).map(|_| {
            let began = Instant::now();
            Connection::open(server.addr)?.get(&format!("/browse/timeline{query}"))?;
            Ok(began.elapsed().as_secs_f64() * 1e3)
        });
        let ours = &times.collect::<BenchResult<Samples>>()?;
        lab.table.row(&Row {
            what,
            unit: "ms",
            ours,
            peer: None,
            target: Some(Target::OursAtMost(PAGE_MS_MAX)),
        });
    }
    Ok(())
}
