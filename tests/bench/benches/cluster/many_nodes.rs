//! Makes one node look like many to a client, since a hundred replicas of a large library do not fit on one machine.
//!
//! Each made-up node has a port of its own, which passes all calls to the real node. Only the status is changed: it lists
//! the real node's report once for each port.

use std::{net::SocketAddr, sync::Arc};

use axum::body::Body;
use bytes::{BufMut, Bytes};
use http_body_util::{BodyExt, Full};
use hyper::{Request, Response, body::Incoming, client::conn::http2, service::service_fn};
use hyper_util::{
    rt::{TokioExecutor, TokioIo},
    server::conn::auto,
};
use prost::Message;
use tokio::net::{TcpListener, TcpStream};
use vs_wire::v1;

use crate::common::BenchResult;

const STATUS_PATH: &str = "/vs.v1.Admin/Status";
/// A gRPC message follows a flag and its length.
const FRAME_HEADER_BYTES: usize = 5;

#[derive(Clone)]
struct Proxy {
    real: SocketAddr,
    sender: http2::SendRequest<Incoming>,
    addrs: Arc<[SocketAddr]>,
}

/// Serves `count` made-up nodes for as long as the runtime lives, and returns the address of the first.
pub(crate) async fn serve(real: SocketAddr, count: usize) -> BenchResult<SocketAddr> {
    let stream = TcpStream::connect(real).await?;
    stream.set_nodelay(true)?;
    let (sender, connection) = http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await?;
    tokio::spawn(connection);

    let mut listeners = Vec::new();
    for _ in 0..count {
        listeners.push(TcpListener::bind("127.0.0.1:0").await?);
    }
    let addrs = listeners.iter().map(TcpListener::local_addr).collect::<Result<Arc<[_]>, _>>()?;

    let proxy = Proxy { real, sender, addrs };
    for listener in listeners {
        tokio::spawn(accept(listener, proxy.clone()));
    }
    Ok(proxy.addrs[0])
}

async fn accept(listener: TcpListener, proxy: Proxy) {
    while let Ok((stream, _)) = listener.accept().await {
        let _ = stream.set_nodelay(true);
        let proxy = proxy.clone();
        tokio::spawn(async move {
            let service = service_fn(move |request| proxy.clone().forward(request));
            let _ = auto::Builder::new(TokioExecutor::new())
                .serve_connection(TokioIo::new(stream), service)
                .await;
        });
    }
}

impl Proxy {
    async fn forward(mut self, mut request: Request<Incoming>) -> BenchResult<Response<Body>> {
        let path = request.uri().path().to_owned();
        *request.uri_mut() = format!("http://{}{path}", self.real).parse()?;
        request.headers_mut().remove("host");

        let (head, body) = self.sender.send_request(request).await?.into_parts();
        if path != STATUS_PATH {
            return Ok(Response::from_parts(head, Body::new(body)));
        }

        let body = body.collect().await?;
        let trailers = body.trailers().cloned();
        let status = v1::StatusResponse::decode(
            body.to_bytes().get(FRAME_HEADER_BYTES..).ok_or("no status")?,
        )?;
        let message = self.multiplied(status)?.encode_to_vec();

        let mut frame = vec![0];
        frame.put_u32(message.len().try_into()?);
        frame.extend(message);
        let body =
            Full::new(Bytes::from(frame)).with_trailers(std::future::ready(trailers.map(Ok)));
        Ok(Response::from_parts(head, Body::new(body)))
    }

    fn multiplied(&self, mut status: v1::StatusResponse) -> BenchResult<v1::StatusResponse> {
        // Any further node is a former uploader.
        let node = status.nodes.drain(..).next().ok_or("no node")?;
        let cluster = status.cluster.as_mut().ok_or("no cluster")?;
        let member = cluster.members.drain(..).next().ok_or("no member")?;

        for (id, addr) in (1..).zip(self.addrs.iter()) {
            let is_leader = id == 1;
            let state = if is_leader { "leader" } else { "learner" }.to_owned();
            status.nodes.push(v1::NodeInfo {
                id,
                addr: addr.to_string(),
                leader: is_leader,
                ..node.clone()
            });
            cluster.members.push(v1::Member {
                id,
                addr: addr.to_string(),
                state,
                voter: is_leader,
                ..member.clone()
            });
        }
        cluster.nodes.clone_from(&status.nodes);
        Ok(status)
    }
}
