//! The chunks that nodes hold.

use std::{fs::OpenOptions, io, os::unix::fs::FileExt, path::Path};

use serde_json::Value;

use crate::{
    nodes::{Cluster, Node},
    program::keys,
    tools::Tools,
    wait::{poll_none_slowly, poll_slowly},
};

/// Bytes in front of a chunk's payload on disk.
const RECORD_HEADER_BYTES: u64 = 128;

/// A metric's sum over these nodes.
#[must_use]
pub fn sum_metric(cluster: &Cluster, nodes: &[usize], metric: &str) -> f64 {
    let of_node = |at: &usize| {
        *cluster.node(*at).metrics().get(metric).unwrap_or_else(|| panic!("no {metric}"))
    };
    nodes.iter().map(of_node).sum()
}

/// How many chunks these nodes hold together.
#[must_use]
#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a count")]
pub fn chunk_count(cluster: &Cluster, nodes: &[usize]) -> u64 {
    sum_metric(cluster, nodes, "vsd_chunks") as u64
}

/// Waits until each of these nodes holds so many chunks.
pub fn await_chunk_count(cluster: &Cluster, nodes: &[usize], chunks: u64) {
    poll_none_slowly(|| {
        let counts = nodes.iter().map(|at| (*at, chunk_count(cluster, &[*at])));
        counts.filter(|(_, count)| *count != chunks).collect()
    });
}

/// Waits until the nodes hold no more than the chunks of the videos.
pub fn await_collected(cluster: &Cluster, tools: &Tools) {
    let bytes = |video: &Value| video["physical_bytes"].as_f64().expect("the size is a number");
    let expected = || tools.ls(&["--limit", "1000"]).iter().map(bytes).sum::<f64>();
    let held = || sum_metric(cluster, &cluster.all(), "vsd_chunk_bytes");
    poll_slowly("garbage collection", || (held() <= expected()).then_some(()));
}

/// The chunks that a node holds, with their places on disk.
#[must_use]
#[track_caller]
pub fn list_chunks(node: &Node) -> Vec<Value> {
    let list = node.tools().vsctl(&["chunk", "ls", "--limit", "10000", "-o", "json"]).ok().json();
    assert_eq!(keys(&list), ["items", "next"]);
    list["items"].as_array().expect("items are a list").clone()
}

/// Flips one bit in the middle of a chunk on disk.
///
/// # Errors
/// When the chunk is not there any more.
pub fn flip_bit(node: &Node, chunk: &Value) -> io::Result<()> {
    flip_bit_in(&node.data_dir().join("chunks"), chunk)
}

/// Flips a bit of a chunk that lies in this chunk directory.
pub fn flip_bit_in(dir: &Path, chunk: &Value) -> io::Result<()> {
    let number = |key: &str| chunk[key].as_u64().unwrap_or_else(|| panic!("no {key}: {chunk}"));
    let name = format!("{:08}.vsb", number("superblock"));
    let file = OpenOptions::new().read(true).write(true).open(dir.join(name))?;
    let mut byte = [0];
    let at = number("offset") + RECORD_HEADER_BYTES + number("bytes") / 2;
    file.read_exact_at(&mut byte, at)?;
    file.write_all_at(&[byte[0] ^ 1], at)
}
