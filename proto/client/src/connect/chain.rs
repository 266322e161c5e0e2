//! A PUT that its node passes on to further nodes (`internals/chunkpaxos.md#chains`).
//!
//! The header `VS-Chain` lists those nodes. The response has the status 202, and its body gets a
//! line for each node as soon as that node has synced the chunk or has failed, such as `3 durable`.

use std::{
    fmt, io,
    pin::Pin,
    str::FromStr,
    task::{Context, Poll},
    time::Duration,
};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    stream::{self, BoxStream},
};
use http_body_util::{BodyExt, Limited};
use hyper::{
    Method, StatusCode,
    body::{Frame, Incoming, SizeHint},
};
use tokio::time::{sleep, timeout};
use vs_core::{
    hash::ChunkHash,
    id::{AssetId, NodeId},
};

use super::chunk::{
    Body, ChunkClient, ChunkError, ExtraHeaders, PutHeaders, chunk_path, put_status, whole_body,
};

/// The longest body of a response.
const ANSWERS_BYTES_MAX: usize = 1024;
/// How long the end of a response is awaited after its last answer.
const END_TIMEOUT: Duration = Duration::from_millis(100);

/// What has become of a chunk on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChainStatus {
    Durable,
    Full,
    Failed,
}

/// One line of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChainLine {
    pub node: NodeId,
    pub status: ChainStatus,
}

impl fmt::Display for ChainLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let status = match self.status {
            ChainStatus::Durable => "durable",
            ChainStatus::Full => "full",
            ChainStatus::Failed => "failed",
        };
        write!(f, "{} {status}", self.node.0)
    }
}

impl FromStr for ChainLine {
    type Err = ();

    /// A status of a later release counts as a failure.
    fn from_str(line: &str) -> Result<Self, ()> {
        let (node, status) = line.split_once(' ').ok_or(())?;
        let status = match status {
            "durable" => ChainStatus::Durable,
            "full" => ChainStatus::Full,
            _ => ChainStatus::Failed,
        };
        Ok(Self { node: NodeId(node.parse().map_err(drop)?), status })
    }
}

/// Parses the value of [`CHAIN_HEADER`](super::chunk::CHAIN_HEADER). It is empty for the last node.
#[must_use]
pub fn parse_chain(header: &str) -> Option<Vec<NodeId>> {
    header.split_terminator(',').map(|node| node.parse().ok().map(NodeId)).collect()
}

/// The bytes of a chunk that is sent into a chain.
#[derive(Debug)]
pub struct ChainBody(Body);

impl ChainBody {
    #[must_use]
    pub fn whole(bytes: Bytes) -> Self {
        Self(whole_body(bytes))
    }

    /// Bytes that are passed on while they arrive. With their `length`, the next node reserves no
    /// more memory than they need.
    #[must_use]
    pub fn arriving(slices: BoxStream<'static, Bytes>, length: Option<u64>) -> Self {
        Self(ArrivingBody { slices, length }.boxed_unsync())
    }
}

struct ArrivingBody {
    slices: BoxStream<'static, Bytes>,
    length: Option<u64>,
}

impl hyper::body::Body for ArrivingBody {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<io::Result<Frame<Bytes>>>> {
        self.slices.poll_next_unpin(context).map(|slice| slice.map(Frame::data).map(Ok))
    }

    /// hyper asks only before the first frame, for the header `Content-Length`.
    fn size_hint(&self) -> SizeHint {
        self.length.map_or_else(SizeHint::default, SizeHint::with_exact)
    }
}

/// A chunk on its way to the node `headers.node` at `addr`, and from there to the `next` nodes.
#[derive(Debug)]
pub struct ChainPut {
    pub addr: String,
    pub headers: PutHeaders,
    pub next: Vec<NodeId>,
    pub asset: AssetId,
    pub hash: ChunkHash,
    pub body: ChainBody,
}

impl ChunkClient {
    /// Sends a chunk into a chain, and returns the answers of its nodes until `deadline`. Nothing is
    /// known of a node without an answer.
    pub fn put_chain(&self, put: ChainPut, deadline: Duration) -> BoxStream<'static, ChainLine> {
        let client = self.clone();
        let sending = async move {
            let ChainPut { addr, headers, next, asset, hash, body } = put;
            let extra = ExtraHeaders::Chain(headers, &next);
            let path = chunk_path(asset, hash);

            let status = match client.send(&addr, Method::PUT, &path, extra, body.0, deadline).await
            {
                Ok(response) if response.status() == StatusCode::ACCEPTED => {
                    return read_answers(response.into_body(), next.len() + 1);
                }
                Ok(response) => match put_status(&addr, response.status()) {
                    Ok(_) => ChainStatus::Durable,
                    Err(ChunkError::Full { .. }) => ChainStatus::Full,
                    Err(_) => ChainStatus::Failed,
                },
                Err(_) => ChainStatus::Failed,
            };
            stream::iter([ChainLine { node: headers.node, status }]).boxed()
        };
        sending.flatten_stream().take_until(sleep(deadline)).boxed()
    }
}

/// The answers in the response of a chain with this many nodes.
///
/// A caller stops reading after the last one, and a connection is closed unless its response was read
/// to the end. So the last answer is held back until the end, which follows it at once.
fn read_answers(body: Incoming, nodes: usize) -> BoxStream<'static, ChainLine> {
    let answers =
        stream::unfold((read_lines(body).fuse(), nodes), |(mut lines, left)| async move {
            let line = lines.next().await?;
            if left == 1 {
                let _ = timeout(END_TIMEOUT, lines.next()).await;
            }
            Some((line, (lines, left.saturating_sub(1))))
        });
    answers.boxed()
}

/// The lines of a response, until it ends or breaks.
fn read_lines(body: Incoming) -> BoxStream<'static, ChainLine> {
    let slices = Limited::new(body, ANSWERS_BYTES_MAX).into_data_stream();
    let lines = slices.scan(Vec::new(), |unfinished, slice| {
        let lines = slice.ok().map(|slice| stream::iter(take_lines(unfinished, &slice)));
        std::future::ready(lines)
    });
    lines.flatten().boxed()
}

/// Appends a slice to the `unfinished` line, and returns the lines that are complete now.
fn take_lines(unfinished: &mut Vec<u8>, slice: &[u8]) -> Vec<ChainLine> {
    let mut lines = Vec::new();
    for &byte in slice {
        if byte == b'\n' {
            let line = std::mem::take(unfinished);
            lines.extend(String::from_utf8_lossy(&line).parse::<ChainLine>());
        } else {
            unfinished.push(byte);
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use vs_core::hash::Hash;

    use super::*;
    use crate::connect::Connector;

    fn line(node: u64, status: ChainStatus) -> ChainLine {
        ChainLine { node: NodeId(node), status }
    }

    /// The answers for the chain of the nodes 2 and 3, if node 2 sends this response.
    async fn answers_to(response: &'static str) -> Vec<ChainLine> {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let addr = listener.local_addr().expect("it is bound").to_string();
        tokio::spawn(async move {
            let (mut socket, _) = listener.accept().await.expect("a client");
            let mut request = Vec::new();
            while !request.ends_with(b"the chunk") {
                request.push(socket.read_u8().await.expect("a request"));
            }
            socket.write_all(response.as_bytes()).await.expect("it is sent");
        });

        let put = ChainPut {
            addr,
            headers: PutHeaders::new(NodeId(2), 1),
            next: vec![NodeId(3)],
            asset: AssetId(1),
            hash: Hash::of(b"the chunk"),
            body: ChainBody::whole(Bytes::from_static(b"the chunk")),
        };
        let client = ChunkClient::new(&Connector::default());
        client.put_chain(put, Duration::from_secs(3_600)).collect().await
    }

    #[tokio::test]
    async fn a_refusal_is_an_answer_only_for_the_first_node() {
        let answers =
            answers_to("HTTP/1.1 507 Insufficient Storage\r\ncontent-length: 0\r\n\r\n").await;
        assert_eq!(answers, [line(2, ChainStatus::Full)]);
    }

    #[tokio::test]
    async fn a_line_that_is_cut_off_is_no_answer() {
        let response = "HTTP/1.1 202 Accepted\r\ncontent-length: 99\r\n\r\n3 full\n2 durable";
        assert_eq!(answers_to(response).await, [line(3, ChainStatus::Full)]);
    }

    #[test]
    fn lines_do_not_depend_on_the_slices_of_the_body() {
        let body = b"12 durable\nnonsense\n\xff 1\n3 paused\n";
        for split in 0..body.len() {
            let mut unfinished = Vec::new();
            let mut lines = take_lines(&mut unfinished, &body[..split]);
            lines.extend(take_lines(&mut unfinished, &body[split..]));
            assert_eq!(lines, [line(12, ChainStatus::Durable), line(3, ChainStatus::Failed)]);
        }
    }
}
