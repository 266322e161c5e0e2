//! Clients: they upload, read, play and delete videos and change the cluster through any node, and
//! record the responses.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use vs_core::{
    hash::Hash,
    id::{NodeId, UploadId, VideoId},
    layout::DesiredState,
};
use vsd_core_cluster::cluster::MetaState;
use vsd_core_state::meta::{
    Command, TierCommand, UploadBegin,
    table::{
        OnDuplicate, Redundancy, Response, SettingName, TrackOptions, UploadEnd, UploadPhase,
        settings::cold_scheme_of,
    },
};

use crate::{
    bucket::TIER,
    case::Act,
    draw::MACHINES_MAX,
    invariant::con3,
    kernel::WORLD,
    media_file::{MediaFile, SOUND},
    message::{Reply, Request, UploadStatus},
    net::Endpoint,
    node::maintenance::MaintenanceRequest,
    promise::{Change, Level, OrderId},
    random::Stream,
    session::{ATTEMPTS_MAX, Outcome, PAUSE},
    world::World,
};

/// How long a client waits for a response.
const ANSWER_MAX: Duration = Duration::from_secs(12);
/// Shares of uploads whose original is not kept, whose hash is known in advance, and which are
/// aborted.
const DROPPED_PERMILLE: u64 = 150;
const OFFERED_PERMILLE: u64 = 300;
const ABORTED_PERMILLE: u64 = 60;

/// When a client aborts an upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Begun,
    Sent,
    Finished,
}

/// The most commands of a session that counts views.
const COMMANDS_MAX: u64 = 4;

#[derive(Clone)]
pub struct Client {
    pub(crate) world: Arc<World>,
    pub(crate) end: Endpoint,
    pub(crate) number: usize,
}

impl std::fmt::Debug for Client {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Client").field("number", &self.number).finish_non_exhaustive()
    }
}

impl World {
    /// Starts all user actions at their times.
    pub(crate) fn start_clients(self: &Arc<Self>) {
        for (number, (at, act)) in self.case().acts.clone().into_iter().enumerate() {
            let world = Arc::clone(self);
            self.kernel.after(at, move || {
                let client =
                    Client { world: Arc::clone(&world), end: Endpoint::Client(number), number };
                world.trace.say(|| format!("c{number} {act:?}"));
                world.kernel.spawn(WORLD, async move { client.act(act).await });
            });
        }
    }
}

impl Client {
    pub(crate) fn new(world: &Arc<World>, number: usize) -> Self {
        Self { world: Arc::clone(world), end: Endpoint::Client(number), number }
    }

    pub(crate) fn say(&self, line: impl FnOnce() -> String) {
        self.world.trace.say(|| format!("c{} {}", self.number, line()));
    }

    /// The machine that a number selects.
    pub(crate) fn choose(&self, number: u64) -> usize {
        self.world.victim(number).map_or(0, |machine| machine.at)
    }

    pub(crate) async fn ask(&self, machine: usize, request: Request) -> Option<Reply> {
        self.world.call(self.end, machine, request, ANSWER_MAX).await.ok()
    }

    async fn act(self, act: Act) {
        match act {
            Act::Upload { file, node, redundancy } => self.upload(file, node, redundancy).await,
            Act::Read { video, node } => {
                if let Some(video) = self.some_video(video) {
                    self.read(video, self.choose(node)).await;
                }
            }
            Act::Play { video, node } => {
                if let Some(video) = self.some_video(video) {
                    self.play(video, self.choose(node), false).await;
                }
            }
            Act::Stream { takes } => self.stream(takes).await,
            Act::Trash { video } => self.change(video, Change::Hides).await,
            Act::Restore { video } => self.change(video, Change::Shows).await,
            Act::Purge { video } => self.change(video, Change::Purges).await,
            Act::SetRedundancy { video, redundancy } => {
                let Some(video) = self.some_video(video) else { return };
                let redundancy = redundancy_of(redundancy);
                self.order(Command::RedundancySet { video, redundancy }).await;
            }
            Act::MoveToTier { video } => {
                let Some(video) = self.some_video(video) else { return };
                self.add_tier().await;
                self.order(Command::RedundancySet { video, redundancy: Redundancy::Tier(TIER) })
                    .await;
            }
            Act::ScrubTier => drop(self.order(TierCommand::ScrubBegin { tier: TIER }.into()).await),
            Act::Views { video, count } => {
                if let Some(video) = self.some_video(video) {
                    self.views(video, count).await;
                }
            }
            Act::AddMachine { zone } => {
                if self.world.machines().len() < MACHINES_MAX {
                    let machine = self.world.add_machine(zone);
                    self.world.start_node(machine.at);
                }
            }
            Act::Drain { node } => self.set_desired_state(node, DesiredState::Draining).await,
            Act::Undrain { node } => self.set_desired_state(node, DesiredState::In).await,
            Act::Remove { node } => self.set_desired_state(node, DesiredState::Out).await,
            Act::SetWeight { node, milli } => {
                let Some(node) = self.some_node(node) else { return };
                let weight_milli = u32::try_from(milli).ok();
                self.order(Command::NodeSet { node, zone: None, weight_milli }).await;
            }
            Act::Set { setting, value } => self.set(setting, value).await,
            Act::Job { job, action } => self.control_job(job, action).await,
            Act::StopMoves => self.stop_moves().await,
            Act::StartMoves => self.start_moves().await,
            Act::Scrub { node } => self.maintain_node(node, MaintenanceRequest::Scrub),
            Act::Compact { node } => self.maintain_node(node, MaintenanceRequest::Compact),
            Act::SetDeriving { is_on } => {
                let name = SettingName::OriginalsDerive;
                self.order(Command::SettingSet { name, value: is_on.into() }).await;
            }
            Act::RemoveAudio { video } => self.remove_audio(video).await,
            Act::ShrinkDisks { chunks_percent, used_percent } => {
                self.world.shrink_disks(chunks_percent, used_percent)
            }
            Act::UseStripes => self.use_stripes().await,
            Act::ExpectStripes => self.world.expect_stripes(),
            Act::LoseForGood { node } => self.lose_for_good(node).await,
        }
    }

    /// Starts, pauses or stops maintenance of a node.
    fn maintain_node(&self, number: u64, order: MaintenanceRequest) {
        let node = self.world.machine(self.choose(number)).and_then(|machine| machine.node());
        if let Some(store) = node.as_ref().and_then(|node| node.store()) {
            store.request_maintenance(order);
        }
    }

    fn some_video(&self, number: u64) -> Option<VideoId> {
        let promises = self.world.oracle.promises();
        let at = usize::try_from(number % promises.len().max(1) as u64).ok()?;
        promises.into_keys().nth(at)
    }

    fn some_node(&self, number: u64) -> Option<NodeId> {
        self.world.machine(self.choose(number))?.id()
    }

    /// Restores, trashes or purges a video.
    async fn change(&self, number: u64, change: Change) {
        let Some(video) = self.some_video(number) else { return };
        let Some(order) = self.world.oracle.ordered(video, change) else { return };
        let command = match change {
            Change::Shows => Command::VideoRestore { video },
            Change::Hides => Command::VideoTrash { video },
            Change::Purges => Command::VideoPurge { video },
        };
        match self.order(command).await {
            Outcome::Done(_) => self.world.oracle.answered(video, order, true),
            Outcome::Refused(_) | Outcome::Unsent => {
                self.world.oracle.answered(video, order, false)
            }
            Outcome::Unknown => {}
        }
    }

    /// Removes the audio track of a video, if it has one. Its original must stay readable.
    async fn remove_audio(&self, number: u64) {
        let Some(video) = self.some_video(number) else { return };
        let Some(promise) = self.world.oracle.promise(video) else { return };
        let Ok(Some(record)) = self.world.log.truth().snapshot().view().video(video) else {
            return;
        };

        self.world.oracle.removing_audio(promise.file);
        self.order(Command::TrackRemove { asset: record.asset, track: SOUND.to_owned() }).await;
    }

    /// Counts views with one command after the other.
    async fn views(&self, video: VideoId, count: u64) {
        let Some(mut session) = self.session().await else { return };
        let commands = 1 + count % COMMANDS_MAX;
        for nth in 0..commands {
            // the sum tells which of these numbers were added
            let count = count + nth;
            con3::ordered(&self.world, video, count);
            match session
                .order(Command::ViewsAdd { counts: BTreeMap::from([(video, count)]) })
                .await
            {
                Outcome::Done(_) => con3::settled(&self.world, video, count, true),
                Outcome::Refused(_) | Outcome::Unsent => {
                    con3::settled(&self.world, video, count, false)
                }
                Outcome::Unknown => break,
            }
        }
        session.close().await;
    }

    /// At least one node stays.
    async fn set_desired_state(&self, number: u64, set_desired_state: DesiredState) {
        let Some(node) = self.some_node(number) else { return };
        let staying = {
            let state = self.world.log.truth().snapshot();
            let nodes = state.view().all_nodes().unwrap_or_default();
            nodes
                .iter()
                .filter(|record| {
                    !record.removed && record.desired_state == DesiredState::In && record.id != node
                })
                .count()
        };
        if set_desired_state == DesiredState::In || staying > 0 {
            self.order(Command::NodeSetDesiredState { node, desired_state: set_desired_state })
                .await;
        }
    }

    async fn upload(&self, file: u64, node: u64, redundancy: u64) {
        let file = MediaFile::new(self.world.seed(), file);
        let mut rng = Stream::of(self.world.seed(), &format!("upload {}", self.number));
        let upload = UploadId::from_random(rng.bytes());
        let machine = self.choose(node);
        let Some(holder) = self.world.machine(machine).and_then(|machine| machine.id()) else {
            return;
        };

        let bytes = file.original();
        let keep_original = !rng.permille(DROPPED_PERMILLE);
        let offered_sha256 = rng.permille(OFFERED_PERMILLE).then(|| Hash::of(&bytes));
        let given_up = if rng.permille(ABORTED_PERMILLE) {
            rng.pick(&[Step::Begun, Step::Sent, Step::Finished])
        } else {
            None
        };

        let begin = UploadBegin {
            facts: Default::default(),
            upload,
            video: VideoId::from_random(rng.bytes()),
            node: holder,
            file_name: "film".to_owned(),
            title: format!("film {}", self.number),
            description: String::new(),
            tags: BTreeMap::new(),
            size: Some(bytes.len() as u64),
            options: TrackOptions { renditions: Vec::new(), keep_original, is_pack: false },
            redundancy: redundancy_of(redundancy),
            on_duplicate: if rng.permille(200) { OnDuplicate::New } else { OnDuplicate::Skip },
            offered_sha256,
            file_modified_ms: None,
            tus_metadata: String::new(),
            repairs: None,
            keeps_unplayable: false,
            listing: Default::default(),
            access: Default::default(),
        };

        let order = self.world.oracle.uploading(file);
        let mut sent = false;
        for _ in 0..ATTEMPTS_MAX {
            match self.ask(machine, Request::Begin(Box::new(begin.clone()))).await {
                Some(Reply::Ordered(Ok(Response::Opened { .. }))) => {}
                Some(Reply::Ordered(Ok(_))) => break,
                _ => {
                    self.world.kernel.sleep(PAUSE).await;
                    continue;
                }
            }
            if given_up == Some(&Step::Begun) {
                break;
            }

            if !sent {
                // the daemon resumes by offset; here everything is sent at once
                sent = self.send(machine, upload, &bytes).await;
            }
            if sent && given_up == Some(&Step::Sent) {
                break;
            }

            if sent
                && let Some(Reply::Ordered(Ok(response))) =
                    self.ask(machine, Request::Finish { upload }).await
                && !matches!(response, Response::Rejected(_))
            {
                break;
            }
            self.world.kernel.sleep(PAUSE).await;
        }

        if given_up.is_some() {
            self.order(Command::UploadAbort { upload }).await;
        }
        self.watch(upload, (file, order), keep_original).await;
    }

    async fn send(&self, machine: usize, upload: UploadId, file: &bytes::Bytes) -> bool {
        let append = Request::Append { upload, file: file.clone() };
        matches!(self.ask(machine, append).await, Some(Reply::Appended(Ok(()))))
    }

    /// Watches an upload, and checks what the cluster reports about it.
    async fn watch(&self, upload: UploadId, of: (MediaFile, OrderId), keeps_original: bool) {
        let oracle = &self.world.oracle;
        for attempt in 0..ATTEMPTS_MAX * 4 {
            self.world.kernel.sleep(PAUSE).await;
            let machine = self.choose((self.number + attempt) as u64);
            let Some(Reply::Upload(Ok(Some(status)))) =
                self.ask(machine, Request::Upload { upload }).await
            else {
                continue;
            };
            let UploadStatus { record, state } = *status;

            // The oracle hears what `vsctl upload --wait stored` hears, and not what the record
            // says.
            if state.is_stored() {
                let level = if record.phase == UploadPhase::Ended(UploadEnd::Ready) {
                    Level::Ready
                } else {
                    Level::Stored
                };
                oracle.promised(record.video, of, keeps_original, level);
            }

            let UploadPhase::Ended(end) = &record.phase else { continue };
            oracle.uploaded(of.0, of.1);
            return self.say(|| format!("upload of {} ended: {end:?}", record.video.short()));
        }
    }
}

fn redundancy_of(number: u64) -> Redundancy {
    match number % 6 {
        0 => cold_scheme_of(number / 6 % 4).into(),
        1 => Redundancy::Replicate(1),
        2 => Redundancy::Replicate(2),
        3 => Redundancy::Replicate(3),
        _ => Redundancy::Auto,
    }
}
