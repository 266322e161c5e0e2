//! Lists, kills, freezes, revives and adds the processes of `vsd dev`, for labs and the console (`fault.proto`).

use std::{
    net::{Ipv4Addr, SocketAddr},
    sync::mpsc,
    time::Duration,
};

use tokio::sync::oneshot;
use tonic::{Request, Response, Status, transport::server::TcpIncoming};
use vs_core::error::{ErrorCode, Exit, Failure};
use vs_wire::{
    status_from_failure,
    v1::{
        self,
        supervisor_server::{Supervisor, SupervisorServer},
    },
};
use vsd_base::system::exit_for_signal;

use super::{
    layout::{NODES_MAX, NodeLayout, addr_of, check_free},
    node::{DevNode, Signals, stop_all},
};

/// How often the processes are checked.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Longest time that a node is down or frozen.
const FAULT_DURATION_MAX: Duration = Duration::from_secs(600);

type ReplySender<T> = oneshot::Sender<Result<T, Failure>>;

/// A request of a lab, for the thread that owns the processes.
pub(crate) enum SupervisorRequest {
    List(ReplySender<v1::ListProcessesResponse>),
    InjectFault(v1::StrikeRequest, ReplySender<v1::StrikeResponse>),
    Revive(v1::ReviveRequest, ReplySender<v1::NodeProcess>),
    AddNode(ReplySender<v1::NodeProcess>),
}

pub(crate) type SupervisorRequests = mpsc::Receiver<SupervisorRequest>;

/// Answers labs from now on. Returns the address, and the channel with their requests.
#[allow(clippy::print_stderr, reason = "the thread has no caller to return an error to")]
pub(crate) fn serve() -> Result<(SocketAddr, SupervisorRequests), Failure> {
    let failed = |error: std::io::Error| {
        Failure::new(ErrorCode::Internal, "cannot listen for lab requests").because(error)
    };
    let (sender, requests) = mpsc::channel();
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(failed)?;
    let listener = runtime
        .block_on(tokio::net::TcpListener::bind((Ipv4Addr::LOCALHOST, 0)))
        .map_err(failed)?;
    let addr = listener.local_addr().map_err(failed)?;

    let service = SupervisorServer::new(SupervisorService { requests: sender });
    let serving = async move {
        let served = tonic::transport::Server::builder()
            .add_service(service)
            .serve_with_incoming(TcpIncoming::from(listener))
            .await;
        if let Err(error) = served {
            eprintln!("warning: no longer accepting lab requests: {error}");
        }
    };
    std::thread::Builder::new()
        .name("labs".to_owned())
        .spawn(move || runtime.block_on(serving))
        .map_err(failed)?;
    Ok((addr, requests))
}

/// Runs until a signal comes, or the last node has ended.
#[allow(clippy::print_stderr, reason = "progress")]
pub(crate) fn supervise(
    mut nodes: Vec<DevNode>,
    layout: &NodeLayout,
    signals: &Signals,
    requests: &SupervisorRequests,
) -> Result<Exit, Failure> {
    loop {
        if let Ok(signal) = signals.try_recv() {
            stop_all(nodes)?;
            return Ok(exit_for_signal(signal));
        }
        match requests.recv_timeout(POLL_INTERVAL) {
            Ok(ask) => handle_request(ask, &mut nodes, layout),
            Err(mpsc::RecvTimeoutError::Timeout) => {}
            Err(mpsc::RecvTimeoutError::Disconnected) => std::thread::sleep(POLL_INTERVAL),
        }

        let mut last = None;
        let mut failed = None;
        for node in &mut nodes {
            if let Some(status) = node.reap() {
                eprintln!("{} exited: {status}", node.addr);
                last = Some(status);
            }
            failed = failed.or(node.clear_expired_fault().err());
        }

        if let Some(failure) = failed {
            stop_all(nodes)?;
            return Err(failure);
        }
        if let Some(status) = last
            && !nodes.iter().any(DevNode::is_expected)
        {
            return Err(Failure::new(ErrorCode::Internal, "the last node exited unexpectedly")
                .because(status));
        }
    }
}

/// Answers a lab. A lab that has gone needs no response.
fn handle_request(ask: SupervisorRequest, nodes: &mut Vec<DevNode>, layout: &NodeLayout) {
    match ask {
        SupervisorRequest::List(answer) => {
            let items = nodes.iter().map(DevNode::describe).collect();
            let _ = answer.send(Ok(v1::ListProcessesResponse { items }));
        }
        SupervisorRequest::InjectFault(request, answer) => {
            let _ =
                answer.send(inject_process_fault(&request, nodes).map(|()| v1::StrikeResponse {}));
        }
        SupervisorRequest::Revive(request, answer) => {
            let _ = answer.send(revive(&request.addr, nodes));
        }
        SupervisorRequest::AddNode(answer) => {
            let _ = answer.send(add_node(nodes, layout));
        }
    }
}

fn find_node<'a>(addr: &str, nodes: &'a mut [DevNode]) -> Result<&'a mut DevNode, Failure> {
    let node = nodes.iter_mut().find(|node| node.addr == addr);
    node.ok_or_else(|| Failure::new(ErrorCode::NotFound, format!("no node at {addr}")))
}

fn revive(addr: &str, nodes: &mut [DevNode]) -> Result<v1::NodeProcess, Failure> {
    let node = find_node(addr, nodes)?;
    node.revive()?;
    Ok(node.describe())
}

#[allow(clippy::print_stderr, reason = "progress")]
fn add_node(nodes: &mut Vec<DevNode>, layout: &NodeLayout) -> Result<v1::NodeProcess, Failure> {
    let index = u16::try_from(nodes.len()).unwrap_or(u16::MAX);
    if index >= NODES_MAX {
        return Err(Failure::new(
            ErrorCode::Conflict,
            format!("`vsd dev` runs at most {NODES_MAX} nodes"),
        ));
    }

    // Two nodes that join at the same time could get each other's id.
    if let Some(last) = nodes.last().filter(|last| last.is_joining()) {
        return Err(Failure::new(ErrorCode::Conflict, format!("{} is still joining", last.addr))
            .because("a node needs a quorum to join"));
    }

    check_free(&addr_of(layout.first_port, index)?)?;
    let mut node = layout.prepare(index)?;
    node.start()?;
    eprintln!("{} was added", node.addr);

    let process = node.describe();
    nodes.push(node);
    Ok(process)
}

#[allow(clippy::print_stderr, reason = "progress")]
fn inject_process_fault(request: &v1::StrikeRequest, nodes: &mut [DevNode]) -> Result<(), Failure> {
    let duration = Duration::from_millis(request.for_ms);
    if duration > FAULT_DURATION_MAX {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("a fault can last at most {} seconds", FAULT_DURATION_MAX.as_secs()),
        ));
    }

    let node = find_node(&request.addr, nodes)?;
    node.inject_fault(request.blow(), duration)?;
    let what = match request.blow() {
        v1::Blow::Kill if !duration.is_zero() => "was killed on request and will restart later",
        v1::Blow::Freeze if !duration.is_zero() => "was frozen on request and will resume later",
        _ => "was revived on request",
    };
    eprintln!("{} {what}", node.addr);
    Ok(())
}

struct SupervisorService {
    requests: mpsc::Sender<SupervisorRequest>,
}

impl SupervisorService {
    async fn ask<T>(
        &self,
        ask: impl FnOnce(ReplySender<T>) -> SupervisorRequest,
    ) -> Result<Response<T>, Status> {
        let (answer, answered) = oneshot::channel();
        let stops = || Failure::new(ErrorCode::Unreachable, "`vsd dev` is stopping");
        let sent = self.requests.send(ask(answer)).map_err(|_| stops());
        let answer = match sent {
            Ok(()) => answered.await.unwrap_or_else(|_| Err(stops())),
            Err(failure) => Err(failure),
        };
        answer.map(Response::new).map_err(|failure| status_from_failure(&failure))
    }
}

#[tonic::async_trait]
impl Supervisor for SupervisorService {
    async fn list_processes(
        &self,
        _: Request<v1::ListProcessesRequest>,
    ) -> Result<Response<v1::ListProcessesResponse>, Status> {
        self.ask(SupervisorRequest::List).await
    }

    async fn strike(
        &self,
        request: Request<v1::StrikeRequest>,
    ) -> Result<Response<v1::StrikeResponse>, Status> {
        let request = request.into_inner();
        self.ask(|answer| SupervisorRequest::InjectFault(request, answer)).await
    }

    async fn revive(
        &self,
        request: Request<v1::ReviveRequest>,
    ) -> Result<Response<v1::NodeProcess>, Status> {
        let request = request.into_inner();
        self.ask(|answer| SupervisorRequest::Revive(request, answer)).await
    }

    async fn add_node(
        &self,
        _: Request<v1::AddNodeRequest>,
    ) -> Result<Response<v1::NodeProcess>, Status> {
        self.ask(SupervisorRequest::AddNode).await
    }
}
