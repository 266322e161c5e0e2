//! Changes through nodes that fail after they have applied a change and before they answer.

use std::{
    collections::HashSet,
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::{
    io::copy_bidirectional,
    net::{TcpListener, TcpStream},
    sync::Notify,
};
use tokio_stream::wrappers::TcpListenerStream;
use tonic::{Request, Response, Status, transport::Server};
use vs_client::{
    connect::{ClientSession, Connector, FailoverClient},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vs_wire::{
    CallId, status_from_failure,
    v1::{
        self,
        meta_server::{Meta, MetaServer},
    },
};

/// Longer than any of these tests takes.
const LIMIT: Duration = Duration::from_secs(3_600);

/// The log that all nodes share.
#[derive(Debug, Default)]
struct Log {
    open: HashSet<String>,
    /// Every attempt, with its title.
    tried: Vec<(u64, String)>,
    applied: Vec<String>,
    last: u64,
}

/// How a node answers changes and reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NodeBehavior {
    Good,
    /// Applies one change and drops the connection before it answers, then is good again.
    ApplyAndDrop,
    /// Applies one change, drops the connection before it responds, and stays down.
    ApplyAndDie,
    Dead,
    Refuse(ErrorCode),
    Frozen,
}

#[derive(Clone, Debug)]
struct Node {
    log: Arc<Mutex<Log>>,
    behavior: Arc<Mutex<NodeBehavior>>,
    /// Cuts every connection to this node.
    cut: Arc<Notify>,
    addr: String,
}

impl Node {
    /// A node behind a proxy whose connections can be cut.
    async fn start(log: &Arc<Mutex<Log>>, behavior: NodeBehavior) -> Self {
        let proxy = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let behind = listener.local_addr().expect("bound");
        let addr = proxy.local_addr().expect("bound").to_string();

        let node = Self {
            log: Arc::clone(log),
            behavior: Arc::new(Mutex::new(behavior)),
            cut: Arc::default(),
            addr,
        };
        let server = Server::builder().add_service(MetaServer::new(node.clone()));
        tokio::spawn(server.serve_with_incoming(TcpListenerStream::new(listener)));

        // Clients come through a proxy, so that the node can cut their connections.
        let cut = Arc::clone(&node.cut);
        let behavior = Arc::clone(&node.behavior);
        tokio::spawn(async move {
            while let Ok((mut near, _)) = proxy.accept().await {
                if *lock(&behavior) == NodeBehavior::Dead {
                    continue;
                }
                let cut = Arc::clone(&cut);
                tokio::spawn(async move {
                    let mut far = TcpStream::connect(behind).await.expect("the node");
                    tokio::select! {
                        _ = copy_bidirectional(&mut near, &mut far) => {}
                        () = cut.notified() => {}
                    }
                });
            }
        });

        node
    }

    fn behavior(&self) -> NodeBehavior {
        *lock(&self.behavior)
    }

    async fn change(
        &self,
        request: Request<v1::EditVideoRequest>,
    ) -> Result<Response<v1::Video>, Status> {
        let call_id =
            CallId::from_metadata(request.metadata()).expect("a valid id").expect("of a session");
        let title = request.into_inner().title.unwrap_or_default();

        match self.behavior() {
            NodeBehavior::Refuse(code) => {
                return Err(status_from_failure(&Failure::new(code, "refused")));
            }
            NodeBehavior::Frozen => std::future::pending().await,
            _ => {}
        }

        {
            let mut log = lock(&self.log);
            assert!(
                log.open.contains(&call_id.client.to_string()),
                "opened before its first change"
            );
            log.tried.push((call_id.seq, title.clone()));
            if call_id.seq > log.last {
                log.last = call_id.seq;
                log.applied.push(title.clone());
            }
        }

        // The change is applied by now, but its response may get lost.
        let then = match self.behavior() {
            NodeBehavior::ApplyAndDrop => Some(NodeBehavior::Good),
            NodeBehavior::ApplyAndDie => Some(NodeBehavior::Dead),
            _ => None,
        };
        if let Some(then) = then {
            *lock(&self.behavior) = then;
            self.cut.notify_waiters();
            std::future::pending::<()>().await;
        }

        Ok(Response::new(v1::Video { title, ..v1::Video::default() }))
    }
}

fn unused<T>() -> Result<Response<T>, Status> {
    Err(Status::unimplemented("not part of the test"))
}

#[tonic::async_trait]
impl Meta for Node {
    async fn count_view(
        &self,
        _: Request<v1::CountViewRequest>,
    ) -> Result<Response<v1::CountViewResponse>, Status> {
        unused()
    }

    async fn set_redundancy(
        &self,
        _: Request<v1::SetRedundancyRequest>,
    ) -> Result<Response<v1::RedundancyInfo>, Status> {
        unused()
    }

    async fn list_redundancy(
        &self,
        _: Request<v1::ListRedundancyRequest>,
    ) -> Result<Response<v1::ListRedundancyResponse>, Status> {
        unused()
    }

    async fn list_videos(
        &self,
        request: Request<v1::ListVideosRequest>,
    ) -> Result<Response<v1::ListVideosResponse>, Status> {
        assert_eq!(CallId::from_metadata(request.metadata()), Ok(None), "a read needs no session");
        match self.behavior() {
            NodeBehavior::Refuse(code) => Err(status_from_failure(&Failure::new(code, "refused"))),
            NodeBehavior::Frozen => std::future::pending().await,
            _ => Ok(Response::new(v1::ListVideosResponse::default())),
        }
    }

    async fn edit_video(
        &self,
        request: Request<v1::EditVideoRequest>,
    ) -> Result<Response<v1::Video>, Status> {
        self.change(request).await
    }

    async fn open_client(
        &self,
        request: Request<v1::OpenClientRequest>,
    ) -> Result<Response<v1::OpenClientResponse>, Status> {
        if let NodeBehavior::Refuse(code) = self.behavior() {
            return Err(status_from_failure(&Failure::new(code, "refused")));
        }
        lock(&self.log).open.insert(request.into_inner().client);
        Ok(Response::new(v1::OpenClientResponse { seq: 0 }))
    }

    async fn close_client(
        &self,
        request: Request<v1::CloseClientRequest>,
    ) -> Result<Response<v1::CloseClientResponse>, Status> {
        lock(&self.log).open.remove(&request.into_inner().client);
        Ok(Response::new(v1::CloseClientResponse {}))
    }

    async fn get_video(
        &self,
        _: Request<v1::GetVideoRequest>,
    ) -> Result<Response<v1::VideoDetail>, Status> {
        unused()
    }

    async fn trash_video(&self, _: Request<v1::VideoRef>) -> Result<Response<v1::Video>, Status> {
        unused()
    }

    async fn restore_video(&self, _: Request<v1::VideoRef>) -> Result<Response<v1::Video>, Status> {
        unused()
    }

    async fn purge_video(&self, _: Request<v1::VideoRef>) -> Result<Response<v1::Video>, Status> {
        unused()
    }

    async fn get_manifest(
        &self,
        _: Request<v1::GetManifestRequest>,
    ) -> Result<Response<v1::Manifest>, Status> {
        unused()
    }

    async fn get_fragments(
        &self,
        _: Request<v1::GetFragmentsRequest>,
    ) -> Result<Response<v1::GetFragmentsResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn add_track(
        &self,
        _: Request<v1::AddTrackRequest>,
    ) -> Result<Response<v1::AddTrackResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn reprocess_video(
        &self,
        _: Request<v1::VideoRef>,
    ) -> Result<Response<v1::ReprocessVideoResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn remove_track(
        &self,
        _: Request<v1::RemoveTrackRequest>,
    ) -> Result<Response<v1::RemoveTrackResponse>, Status> {
        Err(Status::unimplemented("not needed here"))
    }

    async fn get_part(
        &self,
        _: Request<v1::GetPartRequest>,
    ) -> Result<Response<v1::GetPartResponse>, Status> {
        unused()
    }
}

async fn rename(session: &ClientSession, title: &str) -> Result<String, Failure> {
    let request =
        v1::EditVideoRequest { title: Some(title.to_owned()), ..v1::EditVideoRequest::default() };
    let ask = rpc!(meta.edit_video);
    Ok(session.mutate(LIMIT, request, ask).await?.value.title)
}

async fn read(cluster: &FailoverClient) -> Result<String, Failure> {
    let ask = rpc!(meta.list_videos);
    Ok(cluster.query(LIMIT, v1::ListVideosRequest::default(), ask).await?.client.addr().to_owned())
}

#[tokio::test]
async fn a_change_whose_answer_is_lost_is_sent_again_and_applied_once() {
    let log = Arc::default();
    let node = Node::start(&log, NodeBehavior::Good).await;
    let session =
        ClientSession::new(FailoverClient::new(&Connector::default(), vec![node.addr.clone()]));
    assert_eq!(rename(&session, "A").await, Ok("A".to_owned()));
    *lock(&node.behavior) = NodeBehavior::ApplyAndDrop;
    assert_eq!(rename(&session, "B").await, Ok("B".to_owned()));
    assert_eq!(rename(&session, "C").await, Ok("C".to_owned()));
    {
        let log = lock(&log);
        assert_eq!(log.applied, ["A", "B", "C"]);
        let tried: Vec<_> = log.tried.iter().map(|(seq, title)| (*seq, title.as_str())).collect();
        assert_eq!(tried, [(1, "A"), (2, "B"), (2, "B"), (3, "C")]);
        assert_eq!(log.open.len(), 1);
    }
    session.close().await;
    assert!(lock(&log).open.is_empty());
}

#[tokio::test]
async fn another_node_finishes_what_a_dead_one_began() {
    let log = Arc::default();
    let first = Node::start(&log, NodeBehavior::Good).await;
    let second = Node::start(&log, NodeBehavior::Good).await;
    let session = ClientSession::new(FailoverClient::new(
        &Connector::default(),
        vec![first.addr.clone(), second.addr.clone()],
    ));
    assert_eq!(rename(&session, "A").await, Ok("A".to_owned()));
    *lock(&first.behavior) = NodeBehavior::ApplyAndDie;
    assert_eq!(rename(&session, "B").await, Ok("B".to_owned()));
    assert_eq!(lock(&log).applied, ["A", "B"]);
    assert!(lock(&log).tried.iter().filter(|(seq, _)| *seq == 2).count() >= 2);
}

#[tokio::test]
async fn a_minority_ends_it_at_once_and_a_majority_elsewhere_is_found() {
    let log = Arc::default();
    let cut_off = Node::start(&log, NodeBehavior::Refuse(ErrorCode::NoQuorum)).await;
    let good = Node::start(&log, NodeBehavior::Good).await;
    // no server listens at the second endpoint
    let alone = FailoverClient::new(
        &Connector::default(),
        vec![cut_off.addr.clone(), "127.0.0.1:1".to_owned()],
    );
    assert_eq!(read(&alone).await.map_err(|failure| failure.code), Err(ErrorCode::NoQuorum));
    let refused = rename(&ClientSession::new(alone), "A").await.expect_err("no quorum");
    assert_eq!(
        (refused.code, refused.why.as_slice()),
        (ErrorCode::NoQuorum, [].as_slice()),
        "nothing was sent, so the outcome is known"
    );
    let both =
        FailoverClient::new(&Connector::default(), vec![cut_off.addr.clone(), good.addr.clone()]);
    assert_eq!(read(&both).await, Ok(good.addr.clone()));
    *lock(&cut_off.behavior) = NodeBehavior::Frozen;
    assert_eq!(
        read(&FailoverClient::new(
            &Connector::default(),
            vec![cut_off.addr.clone(), good.addr.clone()]
        ))
        .await,
        Ok(good.addr)
    );
}

#[tokio::test]
async fn timed_out_write_reports_unknown_outcome() {
    let log = Arc::default();
    let node = Node::start(&log, NodeBehavior::Good).await;
    let session =
        ClientSession::new(FailoverClient::new(&Connector::default(), vec![node.addr.clone()]));
    assert_eq!(rename(&session, "A").await, Ok("A".to_owned()));
    *lock(&node.behavior) = NodeBehavior::Refuse(ErrorCode::Conflict);
    let refused = rename(&session, "B").await.expect_err("refused");
    assert_eq!((refused.code, refused.why.len()), (ErrorCode::Conflict, 0));
    *lock(&node.behavior) = NodeBehavior::ApplyAndDie;
    let request =
        v1::EditVideoRequest { title: Some("C".to_owned()), ..v1::EditVideoRequest::default() };
    let ask = rpc!(meta.edit_video);
    let failure =
        session.mutate(Duration::from_secs(1), request, ask).await.expect_err("the node is down");
    assert!(failure.why.iter().any(|why| why.contains("unknown")), "{failure:?}");
    assert_eq!(lock(&log).applied, ["A", "C"]);
}
