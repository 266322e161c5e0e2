//! `vsd recover --force-new-cluster`: makes a stopped node the only member of its cluster, after most
//! voters were lost for good.
//!
//! Invariants:
//! - Refused while the nodes that answer have a quorum with this one: then it only has to be
//!   started.
//! - Refused if the cluster was recovered from another node already, or if this node knows that it was rolled back.
//! - What may be lost is printed before anything changes, and the change is atomic
//!   ([`offline::force_new_cluster`]).

use std::{
    collections::BTreeSet,
    io::{self, Write},
    path::Path,
    time::Duration,
};

use vs_client::cli::complete_hint;
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    unit::ago_in_words,
};
use vsd_base::{
    config::Config,
    system::{print, wall_ms},
};
use vsd_cluster::join::data_dir::{self, DataDir, NodeIdentity};
use vsd_meta::{
    raft::{
        offline::{self, OfflineSummary},
        peers::PeerIdentity,
        quorum::NodeProbe,
        rebuild::rebuild_state_if_damaged,
    },
    service::Standing,
    tls::node::NodeTls,
};

use super::{
    args::RecoverArgs,
    guards::{confirm, probe_others},
};
use crate::commands::file_owner::FileOwner;

/// Runs `vsd recover --force-new-cluster`.
pub(super) fn run(args: &RecoverArgs, config: &Config) -> Result<(), Failure> {
    let _owner = (!args.dry_run).then(|| FileOwner::of_data_dir(config));
    let root = &config.node.data_dir;
    // The other nodes answer only to this node's certificate.
    let tls = NodeTls::load(config, data_dir::load_member_identity(root)?.node)?;

    if args.dry_run {
        let identity = data_dir::load_member_identity(root)?;
        let _lock = data_dir::lock_read_only(root)?;
        return print(&RecoveryPlan::build(config, &identity, &tls)?.to_string());
    }

    let mut data =
        data_dir::open_stopped(root, &format!("vsd recover, process {}", std::process::id()))?;
    rebuild_state_if_damaged(&data.meta())?;
    if let Some(incarnation) =
        offline::read_incarnation(&data.meta()).filter(|begun| *begun > data.identity.incarnation)
    {
        // an earlier run was interrupted right before its end
        return finish(&mut data, incarnation);
    }

    let plan = RecoveryPlan::build(config, &data.identity, &tls)?;
    let _ = write!(io::stderr(), "{plan}");
    confirm(args.yes, data.identity.cluster)?;
    let incarnation = offline::force_new_cluster(&data.meta(), data.identity.node, wall_ms())?;
    finish(&mut data, incarnation)
}

#[allow(clippy::print_stderr, reason = "what to do next")]
fn finish(data: &mut DataDir, incarnation: u64) -> Result<(), Failure> {
    data.set_incarnation(incarnation)?;
    let NodeIdentity { node, cluster, .. } = &data.identity;
    let addrs = offline::summarize_offline(&data.meta(), *node)?.addrs;
    let addr = addrs.get(node).map_or("HOST:PORT", String::as_str);
    eprintln!("hint: start it as before: `{}`", complete_hint("vsd serve"));
    eprintln!(
        "hint: start the others, which keep their chunks, with `vsd serve --join {addr} \
         --data-dir DIR`"
    );
    print(&format!("{node} is the only node of cluster {cluster}, incarnation {incarnation}\n"))
}

/// What a recovery would do and lose, which is shown before it is confirmed.
struct RecoveryPlan {
    identity: NodeIdentity,
    summary: OfflineSummary,
    probes: Vec<NodeProbe>,
    now_ms: u64,
}

impl RecoveryPlan {
    /// Probes the other nodes, and refuses if there is a quorum.
    fn build(config: &Config, identity: &NodeIdentity, tls: &NodeTls) -> Result<Self, Failure> {
        let meta = config.node.data_dir.join("meta");
        if offline::read_standing(&meta, identity.incarnation) == Some(Standing::Restored) {
            let what = format!(
                "the metadata of {} was rolled back, and its disks may have newer changes",
                identity.node
            );
            return Err(Failure::new(ErrorCode::Conflict, what)
                .hint("recover another node, or run `vsd recover --from-disks --accept-loss`"));
        }

        let summary = offline::summarize_offline(&meta, identity.node)?;
        let me = PeerIdentity {
            cluster: identity.cluster,
            incarnation: identity.incarnation,
            node: identity.node,
        };

        let probes = probe_others(me, tls, &summary.addrs, &config.node.data_dir)?;

        let plan = Self { identity: identity.clone(), summary, probes, now_ms: wall_ms() };
        let OfflineSummary { voters, previous_voters, .. } = &plan.summary;
        // This node has the last membership, so only the others can count for the one before.
        if plan.has_quorum(voters, true) || plan.has_quorum(previous_voters, false) {
            return Err(plan.quorum_available(&config.node.data_dir));
        }
        Ok(plan)
    }

    /// Whether a majority of each set answers; `with_me` counts this node.
    fn has_quorum(&self, sets: &[BTreeSet<NodeId>], with_me: bool) -> bool {
        let decides = |voters: &BTreeSet<NodeId>| {
            let mine = voters.contains(&self.identity.node) && !with_me;
            self.reachable_count(voters) - usize::from(mine) > voters.len() / 2
        };
        !sets.is_empty() && sets.iter().all(decides)
    }

    /// How many of these answer, counting this node.
    fn reachable_count(&self, voters: &BTreeSet<NodeId>) -> usize {
        let answers = |voter: &&NodeId| {
            **voter == self.identity.node
                || self.probes.iter().any(|called| called.node == **voter && called.answered)
        };
        voters.iter().filter(answers).count()
    }

    /// One line for each voter.
    fn voter_lines(&self, voters: &BTreeSet<NodeId>) -> Vec<String> {
        let line = |voter: &NodeId| {
            let addr = self.summary.addrs.get(voter).map(String::as_str).unwrap_or_default();
            let called = self.probes.iter().find(|called| called.node == *voter);
            match called {
                _ if *voter == self.identity.node => format!("{voter} {addr}  this node, stopped"),
                Some(called) => called.line.clone(),
                None => format!("{voter} {addr}  address unknown"),
            }
        };
        voters.iter().map(line).collect()
    }

    fn quorum_available(&self, data_dir: &Path) -> Failure {
        let voters: BTreeSet<_> = self.summary.voters.iter().flatten().copied().collect();
        let reached = self.reachable_count(&voters);
        let all = voters.len();
        let what = format!(
            "the cluster still has a quorum: {reached} of {all} voters (need {})",
            all / 2 + 1
        );
        let failure = Failure::new(ErrorCode::Conflict, what);
        let failure = self.voter_lines(&voters).into_iter().fold(failure, Failure::because);
        let start = format!("vsd serve --data-dir {}", data_dir.display());
        failure
            .because("nothing was changed")
            .hint(format!("start this node instead, to avoid losing data: `{start}`"))
    }
}

impl std::fmt::Display for RecoveryPlan {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            identity: NodeIdentity { node, cluster, incarnation, .. }, summary, now_ms, ..
        } = self;
        let OfflineSummary { applied, last, last_term, unconfirmed, .. } = summary;
        writeln!(
            f,
            "plan: {node} becomes the only node of cluster {cluster}, incarnation {}",
            incarnation + 1
        )?;

        for voters in &summary.voters {
            writeln!(
                f,
                "voters known to {node} ({} reachable, {} needed):",
                self.reachable_count(voters),
                voters.len() / 2 + 1
            )?;
            self.voter_lines(voters).iter().try_for_each(|line| writeln!(f, "  {line}"))?;
        }

        write!(f, "its last entry is {last} of term {last_term}")?;
        if let Some(at_ms) = summary.last_ms {
            let ago = ago_in_words(Duration::from_millis(now_ms.saturating_sub(at_ms)));
            write!(f, ", written {ago}; an idle leader writes one every five minutes")?;
        }
        writeln!(
            f,
            "\nlost: everything that was acknowledged after entry {last}; the amount cannot be \
             determined from this node"
        )?;
        if *unconfirmed > 0 {
            writeln!(
                f,
                "entries {} to {last} may take effect, although they may never have been acknowledged",
                applied + 1
            )?;
        }

        writeln!(
            f,
            "recover only one node: the one whose last entry has the highest term, and then the \
             highest index"
        )?;
        writeln!(f, "start all other nodes with `vsd serve --join` only; they keep their chunks")
    }
}
