//! Injects faults for labs (`fault.proto`): bad links and disks, less memory, and damaged chunks.
//!
//! Only a node that `vsd dev` started has a [`FaultInjector`]; every other one refuses the calls.
//!
//! Invariants:
//! - Every fault ends when its time is over, also without the lab.
//! - A chunk is damaged in its file, without the store: only reading it finds the damage.

use std::{
    collections::HashMap,
    fs::OpenOptions,
    io,
    net::SocketAddr,
    os::unix::fs::FileExt,
    sync::{Arc, Mutex, MutexGuard},
    time::{Duration, Instant},
};

use rand::{RngExt, SeedableRng, rngs::StdRng, seq::SliceRandom};
use tonic::{Request, Response, Status, service::Routes};
use vs_client::faulty_link::{LinkFault, LinkFaults};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, NodeId},
    sync::lock,
    unit::{human_bytes, millis},
};
use vs_wire::{
    status_from_failure,
    v1::{
        self,
        fault_server::{Fault, FaultServer},
    },
};
use vsd_base::{config::Config, steps, writer_stall};
use vsd_core_engine::storage::ChunkKey;

use super::faulty_disk::{DiskFault, DiskFaults};
use crate::storage::{directory::Directory, store::ChunkStore};

/// Longest duration of a fault.
const FAULT_DURATION_MAX: Duration = Duration::from_secs(600);
/// Most memory that is taken, in bytes: the machine must not swap.
const MEMORY_MAX: u64 = 2 << 30;
const PAGE_BYTES: usize = 4096;
const PERMILLE: u32 = 1_000;

/// The faults of this node, shared by its links and disks.
#[derive(Debug)]
pub struct FaultInjector {
    /// The address of the `vsd dev` that started this node.
    supervisor: SocketAddr,
    now: Mutex<ActiveFaults>,
}

#[derive(Debug, Default)]
struct ActiveFaults {
    faults: v1::Faults,
    until: Option<Instant>,
    links: HashMap<SocketAddr, LinkFault>,
    disk: DiskFault,
    ballast: Vec<u8>,
}

impl ActiveFaults {
    fn clear_expired(&mut self) -> &mut Self {
        if self.until.is_some_and(|until| until <= Instant::now()) {
            *self = Self::default();
        }
        self
    }
}

impl FaultInjector {
    pub fn new(supervisor: SocketAddr) -> Self {
        Self { supervisor, now: Mutex::default() }
    }

    fn active(&self) -> MutexGuard<'_, ActiveFaults> {
        let mut now = lock(&self.now);
        now.clear_expired();
        now
    }

    /// Replaces the faults for `duration`. Their memory is allocated when this returns.
    fn set(self: &Arc<Self>, faults: v1::Faults, duration: Duration) -> Result<(), Failure> {
        let invalid = |what: String| Failure::new(ErrorCode::Invalid, what);
        if duration > FAULT_DURATION_MAX {
            return Err(invalid(format!(
                "the fault duration exceeds the maximum of {} s",
                FAULT_DURATION_MAX.as_secs()
            )));
        }
        if faults.memory_bytes > MEMORY_MAX {
            return Err(invalid(format!(
                "the amount of memory exceeds the maximum of {}",
                human_bytes(MEMORY_MAX)
            )));
        }

        let links = faults.lines.iter().map(link_fault).collect::<Result<_, _>>()?;
        let disk = faults.disk.unwrap_or_default();
        let disk = DiskFault {
            delay: duration_of_ms(disk.delay_ms),
            is_full: disk.full,
            is_unreadable: disk.unreadable,
        };
        let ballast = ballast(faults.memory_bytes);
        writer_stall::set(if faults.stalls_writers { duration } else { Duration::ZERO });
        let until = Instant::now() + duration;
        *self.active() = ActiveFaults { faults, until: Some(until), links, disk, ballast };

        // frees the memory in time, also when nothing asks for faults
        let injector = Arc::clone(self);
        tokio::spawn(async move {
            tokio::time::sleep_until(until.into()).await;
            drop(injector.active());
        });
        Ok(())
    }

    fn describe(&self) -> (v1::Faults, Duration) {
        let now = self.active();
        let left = now.until.map(|until| until.saturating_duration_since(Instant::now()));
        let faults = v1::Faults { memory_bytes: now.ballast.len() as u64, ..now.faults.clone() };
        (faults, left.unwrap_or_default())
    }
}

fn duration_of_ms(ms: u32) -> Duration {
    Duration::from_millis(ms.into())
}

fn link_fault(line: &v1::BadLine) -> Result<(SocketAddr, LinkFault), Failure> {
    let addr = line.addr.parse().map_err(|_| {
        Failure::new(
            ErrorCode::Invalid,
            format!("invalid address `{}`: expected IP:PORT", line.addr),
        )
    })?;
    let fault = LinkFault {
        delay: duration_of_ms(line.delay_ms),
        loss_permille: line.loss_permille.min(PERMILLE),
        block_outgoing: line.cut_out,
        block_incoming: line.cut_in,
    };
    Ok((addr, fault))
}

/// Memory with every page written, since an untouched page takes none.
fn ballast(bytes: u64) -> Vec<u8> {
    let mut ballast = vec![0; usize::try_from(bytes).unwrap_or(0)];
    ballast.iter_mut().step_by(PAGE_BYTES).for_each(|byte| *byte = 1);
    ballast
}

impl LinkFaults for FaultInjector {
    fn fault_for(&self, peer: SocketAddr) -> LinkFault {
        self.active().links.get(&peer).copied().unwrap_or_default()
    }
}

impl DiskFaults for FaultInjector {
    fn current_fault(&self) -> DiskFault {
        self.active().disk
    }
}

/// Chunks among which those to damage are chosen.
const CANDIDATES_MAX: usize = 100_000;

/// Flips a bit in each of up to `count` chunks of this node, of one asset or of any.
pub(crate) fn corrupt(
    store: &ChunkStore,
    asset: Option<AssetId>,
    count: usize,
    seed: u64,
) -> io::Result<Vec<v1::CorruptedChunk>> {
    let mut random = StdRng::seed_from_u64(seed);
    let mut keys = match asset {
        Some(asset) => store.chunks_of(&[asset].into()),
        None => store.list(&(0..=u64::MAX), None, CANDIDATES_MAX),
    };
    keys.shuffle(&mut random);

    let hits = keys
        .iter()
        .take(count)
        .flat_map(|key| store.dirs_with(key).into_iter().map(move |dir| (key, dir)));
    let flipped =
        hits.map(|(key, dir)| flip(&dir, key, random.random(), random.random_range(0..u8::BITS)));
    flipped.filter_map(Result::transpose).collect()
}

/// Flips one bit of a chunk in its superblock. Returns `None` if the chunk was deleted meanwhile.
fn flip(
    dir: &Directory,
    key: &ChunkKey,
    byte: u32,
    bit: u32,
) -> io::Result<Option<v1::CorruptedChunk>> {
    let Some(place) = dir.reader().locate(key) else { return Ok(None) };
    let path = dir.path().join(format!("{:08}.vsb", place.superblock));
    let file = match OpenOptions::new().read(true).write(true).open(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        opened => opened?,
    };

    // within the record, which is longer than its payload
    let offset = place.offset + u64::from(byte % place.payload_bytes.max(1));
    let mut value = [0];
    file.read_exact_at(&mut value, offset)?;
    file.write_all_at(&[value[0] ^ (1 << bit)], offset)?;
    let file = path.display().to_string();
    Ok(Some(v1::CorruptedChunk {
        asset: key.asset.0,
        hash: key.hash.0.to_vec(),
        file,
        offset,
        bit,
    }))
}

/// Most chunks that one call damages.
const CORRUPT_MAX: u32 = 1_000;

/// Answers labs; refuses all calls unless `vsd dev` started this node.
#[derive(Clone, Debug)]
pub struct FaultService {
    node: NodeId,
    store: Arc<ChunkStore>,
    injector: Option<Arc<FaultInjector>>,
}

impl FaultService {
    pub fn new(node: NodeId, store: Arc<ChunkStore>, injector: Option<Arc<FaultInjector>>) -> Self {
        Self { node, store, injector }
    }

    /// Adds this service to the routes of the node.
    pub fn add_routes(self, routes: Routes) -> Routes {
        routes.add_service(FaultServer::new(self))
    }

    fn injector(&self) -> Result<&Arc<FaultInjector>, Status> {
        let refused = || {
            Failure::new(ErrorCode::Denied, format!("fault injection is disabled on {}", self.node))
                .because("it was not started by `vsd dev`")
                .hint("start a lab cluster with `vsd dev --nodes 3`")
        };
        self.injector.as_ref().ok_or_else(|| status_from_failure(&refused()))
    }
}

#[tonic::async_trait]
impl Fault for FaultService {
    async fn describe_faults(
        &self,
        _: Request<v1::DescribeFaultsRequest>,
    ) -> Result<Response<v1::DescribeFaultsResponse>, Status> {
        let injector = self.injector()?;
        let (faults, left) = injector.describe();
        Ok(Response::new(v1::DescribeFaultsResponse {
            node: self.node.0,
            supervisor: injector.supervisor.to_string(),
            faults: Some(faults),
            left_ms: millis(left),
        }))
    }

    async fn set_faults(
        &self,
        request: Request<v1::SetFaultsRequest>,
    ) -> Result<Response<v1::SetFaultsResponse>, Status> {
        let injector = Arc::clone(self.injector()?);
        let v1::SetFaultsRequest { faults, for_ms } = request.into_inner();
        let faults = faults.unwrap_or_default();
        tracing::info!(?faults, for_ms, "injected faults changed");
        injector
            .set(faults, Duration::from_millis(for_ms))
            .map_err(|failure| status_from_failure(&failure))?;
        Ok(Response::new(v1::SetFaultsResponse {}))
    }

    async fn record_steps(
        &self,
        request: Request<v1::RecordStepsRequest>,
    ) -> Result<Response<v1::RecordStepsResponse>, Status> {
        self.injector()?;
        Ok(Response::new(v1::RecordStepsResponse {
            items: steps::restart(request.get_ref().for_ms),
        }))
    }

    async fn corrupt_chunks(
        &self,
        request: Request<v1::CorruptChunksRequest>,
    ) -> Result<Response<v1::CorruptChunksResponse>, Status> {
        self.injector()?;
        let v1::CorruptChunksRequest { chunks, seed, asset } = request.into_inner();
        if chunks > CORRUPT_MAX {
            let failure = Failure::new(
                ErrorCode::Invalid,
                format!("cannot corrupt more than {CORRUPT_MAX} chunks at a time"),
            );
            return Err(status_from_failure(&failure));
        }

        let store = Arc::clone(&self.store);
        let count = chunks as usize;
        let corrupted =
            tokio::task::spawn_blocking(move || corrupt(&store, asset.map(AssetId), count, seed))
                .await;
        let items = corrupted.map_err(io::Error::other).flatten().map_err(|error| {
            let failure = Failure::new(ErrorCode::Internal, "cannot corrupt a chunk");
            status_from_failure(&failure.because(error))
        })?;
        Ok(Response::new(v1::CorruptChunksResponse { items }))
    }
}

/// The injector of a node that `vsd dev` started. Such a node is reachable only from this machine.
pub fn fault_injector(
    config: &Config,
    supervisor: SocketAddr,
) -> Result<Arc<FaultInjector>, Failure> {
    if !config.node.listen.ip().is_loopback() || !supervisor.ip().is_loopback() {
        return Err(Failure::new(
            ErrorCode::Config,
            "fault injection works on loopback addresses only",
        )
        .because("a node with fault injection must not be reachable from other machines")
        .hint("start a lab cluster with `vsd dev --nodes 3`"));
    }

    // the node ends with its `vsd dev`; SIGKILL also ends a frozen one
    let followed =
        rustix::process::set_parent_process_death_signal(Some(rustix::process::Signal::KILL));
    if followed.is_err() || !is_child_of_vsd_dev() {
        return Err(Failure::new(ErrorCode::Config, "fault injection works under `vsd dev` only")
            .because("`--dev-faults` is an internal option of `vsd dev`")
            .hint("start a lab cluster with `vsd dev --nodes 3`"));
    }

    // started as /proc/self/exe, it would be listed as `exe`
    let _ = nix::sys::prctl::set_name(c"vsd");
    std::thread::spawn(wake_parent_when_terminated);
    let injector = Arc::new(FaultInjector::new(supervisor));
    vs_client::connect::connection::inject_link_faults(injector.clone());
    Ok(injector)
}

/// A `vsd dev` that is frozen, as by Ctrl-Z, cannot act on SIGTERM or SIGINT, and its nodes would
/// run on.
fn wake_parent_when_terminated() {
    use nix::sys::signal::{Signal, kill};
    const POLL_INTERVAL: Duration = Duration::from_millis(500);
    const STOP_SIGNALS: u64 = 1 << (Signal::SIGTERM as u32 - 1) | 1 << (Signal::SIGINT as u32 - 1);

    let parent = nix::unistd::getppid();
    while let Ok(status) = std::fs::read_to_string(format!("/proc/{parent}/status")) {
        let pending = status
            .lines()
            .find_map(|line| u64::from_str_radix(line.strip_prefix("ShdPnd:")?.trim(), 16).ok());
        if pending.is_some_and(|signals| signals & STOP_SIGNALS != 0) {
            let _ = kill(parent, Signal::SIGCONT);
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Whether this process was started by a `vsd dev`.
pub(crate) fn is_child_of_vsd_dev() -> bool {
    let parent = format!("/proc/{}", std::os::unix::process::parent_id());
    let program = |process: &str| std::fs::read_link(format!("{process}/exe")).ok();
    let arguments = std::fs::read(format!("{parent}/cmdline")).unwrap_or_default();
    program(&parent).is_some_and(|own| Some(own) == program("/proc/self"))
        && arguments.split(|byte| *byte == 0).any(|argument| argument == b"dev")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn injector() -> Arc<FaultInjector> {
        Arc::new(FaultInjector::new(([127, 0, 0, 1], 7399).into()))
    }

    #[tokio::test]
    async fn faults_end_when_they_expire() {
        let node = injector();
        let peer = ([127, 0, 0, 1], 7401).into();
        let faults = v1::Faults {
            stalls_writers: false,
            lines: vec![v1::BadLine {
                addr: "127.0.0.1:7401".to_owned(),
                cut_in: true,
                ..v1::BadLine::default()
            }],
            disk: Some(v1::BadDisk { full: true, ..v1::BadDisk::default() }),
            memory_bytes: 1 << 20,
        };
        node.set(faults.clone(), FAULT_DURATION_MAX).expect("taken");
        assert_eq!(
            node.fault_for(peer),
            LinkFault { block_incoming: true, ..LinkFault::default() }
        );
        assert_eq!(
            node.fault_for(([127, 0, 0, 1], 7402).into()),
            LinkFault::default(),
            "other links have no fault"
        );
        assert_eq!(node.current_fault(), DiskFault { is_full: true, ..DiskFault::default() });
        assert_eq!((node.describe().0, node.active().ballast.len()), (faults.clone(), 1 << 20));
        node.set(faults, Duration::ZERO).expect("taken");
        assert_eq!(node.fault_for(peer), LinkFault::default());
        assert_eq!(node.current_fault(), DiskFault::default());
        assert_eq!(
            (node.describe(), node.active().ballast.len()),
            ((v1::Faults::default(), Duration::ZERO), 0)
        );
    }

    #[tokio::test]
    async fn excessive_faults_are_refused() {
        let node = injector();
        let memory = v1::Faults { memory_bytes: MEMORY_MAX + 1, ..v1::Faults::default() };
        let named = v1::BadLine { addr: "localhost".to_owned(), ..v1::BadLine::default() };
        let named = v1::Faults { lines: vec![named], ..v1::Faults::default() };
        for (faults, duration) in [
            (memory, FAULT_DURATION_MAX),
            (named, FAULT_DURATION_MAX),
            (v1::Faults::default(), FAULT_DURATION_MAX * 2),
        ] {
            assert_eq!(node.set(faults, duration).expect_err("refused").code, ErrorCode::Invalid);
        }
    }
}
