//! HTTP/1.1 GETs from `vsd`, compared with nginx serving the same bytes as files. Each client
//! thread has one connection and one buffer.

use std::{
    fs,
    io::{Read, Write},
    net::{SocketAddr, TcpStream},
    path::Path,
};

use vs_core::hash::Hash;

use crate::{
    CHUNK_BYTES, Effort,
    common::{
        BenchResult,
        disk::random_bytes,
        http::load,
        nginx,
        server::Server,
        table::{Row, Samples, Table, Target, print_line, run_alternating},
    },
};

/// The concurrency to which the target applies.
pub(crate) const IN_FLIGHT_MAIN: usize = 16;
/// nginx copies and checks nothing, so it is not chased. This only shows whether GETs have become slower.
const THROUGHPUT_TIMES_MIN: f64 = 0.45;
/// An asset id that no upload uses.
const ASSET: u64 = 1 << 40;

pub(crate) fn measure(table: &mut Table, root: &Path, effort: Effort) -> BenchResult<()> {
    let files = root.join("files");
    fs::create_dir(&files)?;
    let mut vsd = Server::vsd(&root.join("vsd"), &["--bootstrap"])?;
    vsd.start()?;
    vsd.await_ready()?;

    let mut paths = Vec::new();
    let mut names = Vec::new();
    for nth in 0..effort.chunks {
        let bytes = random_bytes(nth as u64, CHUNK_BYTES);
        let name = Hash::of(&bytes).to_string();
        let path = format!("/chunk/{ASSET}/{name}");
        put(vsd.addr, &path, &bytes)?;
        fs::write(files.join(&name), &bytes)?;
        paths.push(path);
        names.push(format!("/{name}"));
    }

    let nginx = match nginx::start(root, &files) {
        Ok(nginx) => Some(nginx),
        Err(why) => {
            print_line(&format!("nginx is not available for comparison: {why}"));
            None
        }
    };

    for &in_flight in effort.in_flight {
        compare(
            table,
            effort,
            in_flight,
            (&vsd, &paths),
            nginx.as_ref().map(|nginx| (nginx, &names[..])),
        )?;
    }
    Ok(())
}

fn compare(
    table: &mut Table,
    effort: Effort,
    in_flight: usize,
    (vsd, paths): (&Server, &[String]),
    nginx: Option<(&Server, &[String])>,
) -> BenchResult<()> {
    let mut own_cores = Samples::default();
    let mut peer_cores = Samples::default();
    let mut ours = |_| load(vsd.addr, vsd.pid(), paths, in_flight, effort.seconds, &mut own_cores);
    let what = format!("GET 2 MiB over HTTP/1.1, {in_flight} in flight");
    let cores = format!("  … processor time of the server, {in_flight}");

    let (row, cost) = if let Some((nginx, names)) = nginx {
        let peer =
            |_| load(nginx.addr, nginx.pid(), names, in_flight, effort.seconds, &mut peer_cores);
        let (ours, peer) = run_alternating(effort.rounds, ours, peer)?;
        ((ours, Some(peer)), Some(("nginx", &peer_cores)))
    } else {
        let ours = (0..effort.rounds).map(&mut ours).collect::<BenchResult<Samples>>()?;
        ((ours, None), None)
    };

    table.row(&Row {
        what: &what,
        unit: "MB/s",
        ours: &row.0,
        peer: row.1.as_ref().map(|peer| ("nginx, sendfile", peer)),
        target: (in_flight == IN_FLIGHT_MAIN && row.1.is_some())
            .then_some(Target::AtLeast(THROUGHPUT_TIMES_MIN)),
    });
    table.row(&Row {
        what: &cores,
        unit: "core-ms a chunk",
        ours: &own_cores,
        peer: cost,
        target: None,
    });
    Ok(())
}

fn put(addr: SocketAddr, path: &str, body: &[u8]) -> BenchResult<()> {
    let mut stream = TcpStream::connect(addr)?;
    let length = body.len();
    let head = format!(
        "PUT {path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\ncontent-length: \
         {length}\r\n\r\n"
    );
    stream.write_all(head.as_bytes())?;
    stream.write_all(body)?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    if answer.starts_with("HTTP/1.1 201") {
        Ok(())
    } else {
        Err(format!("{path}: {answer}").into())
    }
}
