//! What can be done to an item, who may do it, and which command does it.

use vs_core::{
    id::{JobId, NodeId},
    state::NodeState,
    text::sanitize,
};
use vs_wire::{JobStatus, v1};

use crate::{cluster::data::ClusterData, pane::Item};

/// What the console may offer. This only hides what would be refused: the nodes check every call themselves.
#[derive(Clone, Debug, Default)]
pub struct Permissions {
    /// The token in use, or `None` in a library without accounts.
    pub token: Option<v1::TokenInfo>,
    pub is_read_only: bool,
    /// Whether `vsd dev` runs the cluster, so that it takes faults.
    pub is_playground: bool,
}

impl Permissions {
    fn has_any_scope(&self, scopes: &[&str]) -> bool {
        let Some(token) = &self.token else { return true };
        token.scopes.iter().any(|scope| scopes.contains(&scope.as_str()))
    }

    /// Whether the account may read jobs, events, logs, viewers and chunk maps.
    #[must_use]
    pub fn is_operator(&self) -> bool {
        self.has_any_scope(&["operate", "admin"])
    }

    pub(crate) fn may_operate(&self) -> bool {
        !self.is_read_only && self.is_operator()
    }

    pub(crate) fn may_change_disks(&self) -> bool {
        !self.is_read_only && self.has_any_scope(&["admin"])
    }

    pub(crate) fn may_inject_faults(&self) -> bool {
        self.is_playground && self.may_operate()
    }

    pub(crate) fn may_change_videos(&self) -> bool {
        !self.is_read_only && self.has_any_scope(&["upload", "edit", "operate", "admin"])
    }

    fn may_change(&self, video: &v1::Video) -> bool {
        let is_owner = self.token.as_ref().is_some_and(|token| token.account == video.owner);
        self.may_change_videos() && (is_owner || self.has_any_scope(&["edit", "operate", "admin"]))
    }
}

/// A change of one node's disks. A disk is named by its path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DiskChange {
    Add { folder: String },
    Replace { disk: String, folder: String },
    Drain { disk: String },
    Remove { disk: String },
    Mirror { is_on: bool },
}

impl DiskChange {
    /// Returns the subcommand of `vsctl disk`, and its operands.
    fn words(&self) -> Vec<&str> {
        match self {
            Self::Add { folder } => vec!["add", folder],
            Self::Replace { disk, folder } => vec!["replace", disk, folder],
            Self::Drain { disk } => vec!["drain", disk],
            Self::Remove { disk } => vec!["rm", disk],
            Self::Mirror { is_on } => vec!["mirror", if *is_on { "on" } else { "off" }],
        }
    }

    fn question(&self) -> &'static str {
        match self {
            Self::Add { .. } => "Add the disk?",
            Self::Replace { .. } => "Replace the disk?",
            Self::Drain { .. } => "Drain the disk?",
            Self::Remove { .. } => "Remove the disk?",
            Self::Mirror { is_on: true } => "Turn the mirror on?",
            Self::Mirror { is_on: false } => "Turn the mirror off?",
        }
    }
}

/// A change that a command of `vsctl` makes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    Drain(NodeId),
    Undrain(NodeId),
    Remove(NodeId),
    /// Gives up a node that is down.
    RemoveLost(NodeId),
    MakeLeader(NodeId),
    Scrub(NodeId),
    Disk(NodeId, DiskChange),
    Repair,
    PauseJob(JobId),
    ResumeJob(JobId),
    RetryJob(JobId),
    CancelJob(JobId),
    SetRedundancy {
        video: String,
        scheme: String,
    },
}

impl Operation {
    /// Returns the arguments of the command.
    #[must_use]
    pub fn arguments(&self) -> Vec<String> {
        let line = match self {
            Self::Drain(node) => format!("node drain {node} --no-wait"),
            Self::Undrain(node) => format!("node undrain {node}"),
            Self::Remove(node) => format!("node rm {node} --no-wait"),
            Self::RemoveLost(node) => format!("node rm {node} --lost"),
            Self::MakeLeader(node) => format!("cluster transfer {node}"),
            Self::Scrub(node) => format!("scrub start --node {node}"),
            Self::Disk(node, change) => {
                let node = node.to_string();
                let words =
                    [vec!["disk"], change.words(), vec!["--node", &node, "--no-wait"]].concat();
                return words.into_iter().map(str::to_owned).collect();
            }
            Self::Repair => "repair start".to_owned(),
            Self::PauseJob(job) => format!("job pause {job}"),
            Self::ResumeJob(job) => format!("job resume {job}"),
            Self::RetryJob(job) => format!("job retry {job}"),
            Self::CancelJob(job) => format!("job cancel {job}"),
            Self::SetRedundancy { video, scheme } => {
                return ["redundancy", "set", video, scheme].map(str::to_owned).into();
            }
        };
        line.split(' ').map(str::to_owned).collect()
    }

    fn question(&self) -> String {
        match self {
            Self::Drain(node) => format!("Drain {node}?"),
            Self::Undrain(node) => format!("Undrain {node}?"),
            Self::Remove(node) => format!("Permanently remove {node}?"),
            Self::RemoveLost(node) => format!("Remove {node} as lost?"),
            Self::MakeLeader(node) => format!("Make {node} the leader?"),
            Self::Scrub(node) => format!("Scrub {node}?"),
            Self::Disk(_, change) => change.question().to_owned(),
            Self::Repair => "Start a repair?".to_owned(),
            Self::PauseJob(job) => format!("Pause {job}?"),
            Self::ResumeJob(job) => format!("Resume {job}?"),
            Self::RetryJob(job) => format!("Retry {job}?"),
            Self::CancelJob(job) => format!("Cancel {job}?"),
            Self::SetRedundancy { scheme, .. } => {
                format!("Change the redundancy to {}?", sanitize(scheme))
            }
        }
    }
}

/// Something that only a cluster of `vsd dev` allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    Kill(NodeId),
    /// Starts the node if it is not running, and ends its other faults.
    Revive(NodeId),
    SlowDown(NodeId),
    CutOff(NodeId),
    AddNode,
    /// Damages one chunk of a node, of an asset, or of both.
    DamageChunk {
        node: Option<NodeId>,
        asset: Option<u64>,
    },
}

impl Fault {
    fn question(self) -> String {
        match self {
            Self::Kill(node) => format!("Kill {node}?"),
            Self::Revive(node) => format!("Revive {node}?"),
            Self::SlowDown(node) => format!("Slow down {node}?"),
            Self::CutOff(node) => format!("Isolate {node}?"),
            Self::AddNode => "Add a node?".to_owned(),
            Self::DamageChunk { node: Some(node), .. } => format!("Damage a chunk on {node}?"),
            Self::DamageChunk { .. } => "Damage a chunk of this video?".to_owned(),
        }
    }
}

/// A change, which is first planned and then confirmed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    Operation(Operation),
    Fault(Fault),
}

impl Action {
    pub(crate) fn question(&self) -> String {
        match self {
            Self::Operation(operation) => operation.question(),
            Self::Fault(fault) => fault.question(),
        }
    }
}

/// What a key does to the selected item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Intent {
    Act(Action),
    ShowLog(NodeId),
    Play(String),
    ChooseRedundancy(String),
    /// Asks for the folder of a new disk, which may replace one.
    NameFolder {
        node: NodeId,
        replaced: Option<String>,
    },
}

/// A key that works now.
#[derive(Clone, Debug)]
pub(crate) struct Offer {
    pub(crate) key: char,
    pub(crate) label: &'static str,
    pub(crate) intent: Intent,
}

fn operation(key: char, label: &'static str, operation: Operation) -> Offer {
    Offer { key, label, intent: Intent::Act(Action::Operation(operation)) }
}

fn fault(key: char, label: &'static str, fault: Fault) -> Offer {
    Offer { key, label, intent: Intent::Act(Action::Fault(fault)) }
}

/// Lists the keys that work on an item, followed by those that need no item.
pub(crate) fn offers(
    item: Option<&Item>,
    data: &ClusterData,
    permissions: &Permissions,
) -> Vec<Offer> {
    let mut offers = match item {
        Some(Item::Node(node)) => data
            .node(*node)
            .map(|info| node_offers(info, false, data, permissions))
            .unwrap_or_default(),
        Some(Item::Disk { node, path }) => {
            let of_both = |info| {
                [disk_offers(info, path, permissions), node_offers(info, true, data, permissions)]
                    .concat()
            };
            data.node(*node).map(of_both).unwrap_or_default()
        }
        Some(Item::Job(job)) if permissions.may_operate() => {
            data.job(*job).map(job_offers).unwrap_or_default()
        }
        Some(Item::Video(video) | Item::Viewer { video, .. }) => {
            video_offers(video, data, permissions)
        }
        _ => Vec::new(),
    };

    if permissions.may_operate() {
        offers.push(operation('R', "repair", Operation::Repair));
    }
    if permissions.may_inject_faults() {
        offers.push(fault('A', "add node", Fault::AddNode));
    }

    // Only `vsd dev` can still be asked, to bring its nodes back.
    if data.outage.is_some() {
        offers.retain(|offer| matches!(offer.intent, Intent::Act(Action::Fault(Fault::Revive(_)))));
    }
    offers
}

/// A disk has only those keys of its node that cannot be mistaken for a change of the disk alone.
fn node_offers(
    info: &v1::NodeInfo,
    is_disk: bool,
    data: &ClusterData,
    permissions: &Permissions,
) -> Vec<Offer> {
    let node = NodeId(info.id);
    let status = info.status();
    let mut offers = Vec::new();

    if permissions.is_operator() {
        offers.push(Offer { key: 'l', label: "log", intent: Intent::ShowLog(node) });
    }
    if permissions.may_inject_faults() && !is_disk {
        if status != NodeState::Down {
            offers.push(fault('K', "kill", Fault::Kill(node)));
        }
        offers.push(fault('U', "revive", Fault::Revive(node)));
        if status.is_up() {
            offers.push(fault('S', "slow", Fault::SlowDown(node)));
            if data.status.nodes.len() > 1 {
                offers.push(fault('C', "isolate", Fault::CutOff(node)));
            }
            offers.push(fault('D', "damage", Fault::DamageChunk { node: Some(node), asset: None }));
        }
    }
    if !permissions.may_operate() {
        return offers;
    }

    if data.status.nodes.len() > 1 && !is_disk {
        if status == NodeState::Draining {
            offers.push(operation('d', "undrain", Operation::Undrain(node)));
        } else if status.is_up() {
            offers.push(operation('d', "drain", Operation::Drain(node)));
        }
        if status.is_up() && info.voter && !info.leader {
            offers.push(operation('L', "make leader", Operation::MakeLeader(node)));
        }
        let removal = if status == NodeState::Down {
            Operation::RemoveLost(node)
        } else {
            Operation::Remove(node)
        };
        offers.push(operation('x', "remove", removal));
    }
    if status.is_up() && info.has_role("storage") {
        offers.push(operation('s', "scrub", Operation::Scrub(node)));
    }
    offers
}

fn disk_offers(info: &v1::NodeInfo, path: &str, permissions: &Permissions) -> Vec<Offer> {
    if !permissions.may_change_disks() || !info.status().is_up() {
        return Vec::new();
    }
    let Some(disks) = info.report.as_ref().and_then(|report| report.disks.as_ref()) else {
        return Vec::new();
    };

    let node = NodeId(info.id);
    let is_mirror = disks.copies == Some(2);
    let change = |key, label, change| operation(key, label, Operation::Disk(node, change));
    let mut offers = vec![
        Offer { key: 'a', label: "add", intent: Intent::NameFolder { node, replaced: None } },
        Offer {
            key: 'r',
            label: "replace",
            intent: Intent::NameFolder { node, replaced: Some(path.to_owned()) },
        },
    ];
    if disks.dirs.len() > 1 {
        offers.push(change(
            'm',
            if is_mirror { "mirror off" } else { "mirror" },
            DiskChange::Mirror { is_on: !is_mirror },
        ));
        offers.push(change('d', "drain", DiskChange::Drain { disk: path.to_owned() }));
        offers.push(change('x', "remove", DiskChange::Remove { disk: path.to_owned() }));
    }
    offers
}

fn job_offers(job: &v1::Job) -> Vec<Offer> {
    let id = JobId(job.id);
    let cancel = operation('x', "cancel", Operation::CancelJob(id));
    match job.status() {
        JobStatus::Waiting | JobStatus::Running => {
            vec![operation('p', "pause", Operation::PauseJob(id)), cancel]
        }
        JobStatus::Paused => vec![operation('p', "resume", Operation::ResumeJob(id)), cancel],
        JobStatus::Failed | JobStatus::Cancelled => {
            vec![operation('r', "retry", Operation::RetryJob(id))]
        }
        JobStatus::Done | JobStatus::Unknown => Vec::new(),
    }
}

fn video_offers(id: &str, data: &ClusterData, permissions: &Permissions) -> Vec<Offer> {
    let mut offers = vec![Offer { key: 'p', label: "play", intent: Intent::Play(id.to_owned()) }];
    let Some(video) = data.video(id) else { return offers };

    if permissions.may_change(video) {
        offers.push(Offer {
            key: 'r',
            label: "redundancy",
            intent: Intent::ChooseRedundancy(id.to_owned()),
        });
    }
    if permissions.may_inject_faults() {
        offers.push(fault(
            'D',
            "damage",
            Fault::DamageChunk { node: None, asset: Some(video.asset) },
        ));
    }
    offers
}

/// Lists the schemes that the cluster has enough nodes for, as `vsctl redundancy set` names them.
pub(crate) fn schemes(data: &ClusterData) -> Vec<String> {
    // Schemes with one parity chunk are left to `vsctl redundancy set`, which shows their risks first.
    const NODES_NEEDED: [(&str, usize); 6] = [
        ("auto", 0),
        ("replicate:2", 2),
        ("replicate:3", 3),
        ("replicate:5", 5),
        ("erasure:2+2", 4),
        ("erasure", 5),
    ];

    let nodes = data.status.nodes.iter().filter(|node| node.has_role("storage")).count();
    let on_nodes = NODES_NEEDED
        .iter()
        .filter(|(_, needed)| *needed <= nodes)
        .map(|(scheme, _)| (*scheme).to_owned());
    let tiers = data.status.tiers.iter().map(|tier| format!("tier:{}", tier.name));
    on_nodes.chain(tiers).collect()
}
