//! `vsd recover --from-disks`: rebuilds the metadata of a sole voter from its chunk directories.
//!
//! Invariants:
//! - The chunk directories are only read, and the old metadata is set aside.
//! - Whatever may be missing is named first, and needs `--accept-loss`.
//! - It is refused while another node leads the cluster.
//! - It begins a new incarnation, so chunks that the recovered metadata does not know are kept. After
//!   a fork, both histories have used some asset ids, and the journal of the other one keeps those.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, Write},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf, absolute},
    time::Duration,
};

use nix::fcntl::Flock;
use tempfile::TempDir;
use vs_client::cli::complete_hint;
use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, sanitize, shell_quote, shell_quote_path},
    unit::ago_in_words,
};
use vsd_base::{
    config::{Config, DiskRecord},
    files::write_secret,
    system::{print, rfc3339, wall_ms},
};
use vsd_cluster::{
    disk_changes::new_dir::DIR_NAME,
    join::{data_dir, replacement::Replacement, setup},
    journal::{
        key_files::{self, KeyFiles},
        survey::DiskSurvey,
    },
};
use vsd_core_cluster::journal::{format::JournalOwner, position::Divergence, reader::ScanDepth};
use vsd_core_state::meta::View;
use vsd_meta::{
    raft::{
        offline::OwnDisks,
        peers::PeerIdentity,
        quorum::NodeProbe,
        rebuild::rebuild_state_if_damaged,
        rollback::{Rollback, Witness},
        staged::{StagedMetadata, StagedSummary},
    },
    tls::node::{NodeTls, TLS_FILE},
};
use vsd_store::storage::key_file::load_keys;

use super::{
    args::RecoverArgs,
    forks::OtherHistory,
    guards::{confirm, probe_others},
    rehearsal,
    source::{Loss, Sources},
};
use crate::commands::{file_owner::FileOwner, journal_access, stopped_node::lock_path};

/// The file in the data directory that gets the configuration from the journal.
const CONFIG_FILE: &str = "recovered.toml";

/// Runs `vsd recover --from-disks`. Without `named` directories it uses the configured ones.
pub(super) fn run(args: &RecoverArgs, named: &[PathBuf], given: &Config) -> Result<(), Failure> {
    let mut config = given.clone();
    if !named.is_empty() {
        // A disk may be named by the folder that it is mounted on.
        let within = |folder: &PathBuf| Some(folder.join(DIR_NAME)).filter(|dir| dir.is_dir());
        let dirs: Vec<_> =
            named.iter().map(|folder| within(folder).unwrap_or_else(|| folder.clone())).collect();
        config.storage.dirs = distinct_absolute(&dirs).into_iter().collect();
    }
    let root = &config.node.data_dir;
    let configured = Vec::from_iter(distinct_absolute(&given.storage.dirs));

    // This names a running node, which the locks of the chunk directories cannot.
    drop(data_dir::lock_read_only(root)?);
    let _dir_locks = lock_dirs(&config)?;
    let survey =
        DiskSurvey::read(&config.chunk_dirs(), &load_keys(&config.storage)?, ScanDepth::Full);
    let disks = identify(&survey, !named.is_empty())?;
    Replacement::check(root, &disks)?;

    if args.dry_run {
        let scratch = scratch_dir()?;
        if let Some(plan) = Plan::build(&config, &configured, &survey, &disks, scratch.path())? {
            return print(&plan.describe(root));
        }
        rehearsal::run(&survey, disks.owner.node, &configured, scratch.path())?;
        return report_intact(root);
    }

    let file_owner = FileOwner::of_recovered_node(&config, args.user.as_deref())?;
    let replacement =
        Replacement::begin(root, &format!("vsd recover, process {}", std::process::id()))?;
    // If the state cannot be rebuilt from the log, the journal is all that there is.
    let _ = rebuild_state_if_damaged(&root.join("meta"));
    let Some(plan) =
        Plan::build(&config, &configured, &survey, &disks, &replacement.staging_dir())?
    else {
        return report_intact(root);
    };

    let _ = write!(io::stderr(), "{}", plan.describe(root));
    if !args.accept_loss {
        plan.check_no_loss()?;
    }
    confirm(args.yes, disks.owner.cluster)?;

    let loaded = plan.staged.complete(&disks, wall_ms())?;
    let set_aside = replacement.finish(loaded, &plan.key_files, &survey)?;
    print(&format!(
        "✓ recovered {} of cluster {} up to {}, with {}\n",
        loaded.node,
        loaded.cluster.short(),
        rfc3339(plan.summary.last.wall_ms),
        counted(plan.summary.videos, "video")
    ))?;
    if let Some(path) = set_aside {
        print(&format!("  the old metadata is in {}\n", path.display()))?;
    }

    let saved_config = save_config(&survey, &config)?;
    if given.disks.dirs_place.is_none() && !config.storage.dirs.is_empty() {
        record_disks(&survey, &config)?;
    }
    let names_dirs =
        distinct_absolute(&config.chunk_dirs()).is_subset(&distinct_absolute(&given.chunk_dirs()));
    if !names_dirs {
        config.file.clone_from(&saved_config);
    }
    setup::remember(&config)?;

    print_start_hint(saved_config.as_deref(), names_dirs, file_owner.is_some());
    print_later_steps(&plan.summary, disks.owner);
    Ok(())
}

/// A state that is ready to become the node's metadata.
struct Plan {
    staged: StagedMetadata,
    summary: StagedSummary,
    owner: JournalOwner,
    uses_journal: bool,
    key_files: KeyFiles,
    losses: Vec<Loss>,
    /// The other sides of a fork.
    other_histories: Vec<OtherHistory>,
    /// Whether the node would keep all their videos, so that `vsd extract` can save them.
    keeps_other_histories: bool,
}

impl Plan {
    /// Builds the newest state in `staging_dir`. Returns `None` if the node needs no recovery.
    fn build(
        config: &Config,
        configured: &[PathBuf],
        survey: &DiskSurvey,
        disks: &OwnDisks,
        staging_dir: &Path,
    ) -> Result<Option<Self>, Failure> {
        let root = &config.node.data_dir;
        let sources = Sources::read(survey, &root.join("meta"))?;
        if sources.is_data_dir_current() && data_dir::load_identity(root).is_ok() {
            return Ok(None);
        }

        let (staged, summary) = sources.stage(disks.owner.node, staging_dir)?;
        let uses_journal = sources.uses_journal();
        let key_files = match survey.context() {
            Some(context) if uses_journal => context.key_files.clone(),
            _ => survey.current_key_files(),
        };
        let losses = sources.losses(&summary, configured);

        let mut other_histories = Vec::new();
        if losses.iter().any(|loss| matches!(loss, Loss::Fork)) {
            other_histories =
                OtherHistory::find_all(View::new(&staged.tables()), &sources, staging_dir)?;
        }
        let keeps_other_histories = !other_histories.is_empty()
            && other_histories.iter().all(OtherHistory::is_kept)
            && sources.is_each_fork_journaled();

        let mut plan = Self {
            staged,
            summary,
            owner: disks.owner,
            uses_journal,
            key_files,
            losses,
            other_histories,
            keeps_other_histories,
        };

        let peers = plan.probe_peers(config)?;
        plan.check_cluster_is_down(&peers)?;

        // Beyond a complete journal, a peer has only lazy entries.
        if !plan.losses.is_empty() && !plan.losses.iter().any(|it| matches!(it, Loss::Witness(_))) {
            plan.losses.extend(plan.find_newer_peer(&peers));
        }
        Ok(Some(plan))
    }

    fn probe_peers(&self, config: &Config) -> Result<Vec<NodeProbe>, Failure> {
        let JournalOwner { cluster, node } = self.owner;
        if self.summary.addrs.keys().eq([&node]) {
            return Ok(Vec::new());
        }

        // The other nodes answer only to a certificate of their authority.
        let scratch = scratch_dir()?;
        let mut with_keys = config.clone();
        if !config.node.data_dir.join(TLS_FILE).exists() {
            key_files::restore(&self.key_files, scratch.path())?;
            scratch.path().clone_into(&mut with_keys.node.data_dir);
        }
        let tls = NodeTls::load(&with_keys, node)?;

        let me = PeerIdentity { cluster, incarnation: self.summary.last.incarnation, node };
        probe_others(me, &tls, &self.summary.addrs, &config.node.data_dir)
    }

    fn find_newer_peer(&self, peers: &[NodeProbe]) -> Option<Loss> {
        let StagedSummary { addrs, last, is_sole_voter, .. } = &self.summary;
        if !is_sole_voter {
            return None;
        }
        let newest = peers.iter().max_by_key(|peer| peer.applied)?;
        let seen = newest.applied.filter(|applied| applied > last)?;

        let addr = addrs.get(&newest.node)?.clone();
        Some(Loss::Witness(Box::new(Rollback {
            divergence: Divergence::Ahead,
            own_addr: addrs.get(&self.owner.node)?.clone(),
            witness: Witness::Peer { node: newest.node, addr, is_voter: false },
            seen: Some(seen),
        })))
    }

    /// Refuses if the cluster goes on without this node, since the recovery would split it.
    fn check_cluster_is_down(&self, peers: &[NodeProbe]) -> Result<(), Failure> {
        let Some(leader) = peers.iter().find(|probe| probe.is_leader) else { return Ok(()) };
        Err(Failure::new(ErrorCode::Conflict, "the cluster has a quorum without this node")
            .because(&leader.line)
            .because("nothing was changed")
            .hint(format!(
                "fetch the metadata from the cluster with `vsd rejoin {}`",
                self.summary.addrs[&leader.node]
            )))
    }

    fn describe(&self, root: &Path) -> String {
        let JournalOwner { cluster, node } = self.owner;
        let source = if self.uses_journal { "the journal" } else { "the data directory" };
        let last = self.summary.last;
        let ago = ago_in_words(Duration::from_millis(wall_ms().saturating_sub(last.wall_ms)));

        let mut text = format!("plan: recover {node} of cluster {cluster}\n");
        text += &format!("  from   {source}\n");
        text += &format!("  into   {}\n", root.display());
        text += &format!("  up to  {} ({ago}), entry {}\n", rfc3339(last.wall_ms), last.index);
        text += &format!("  with   {}\n", counted(self.summary.videos, "video"));
        for loss in &self.losses {
            text += &format!("! {}\n", sanitize(&loss.to_string()));
        }
        text.extend(self.other_histories.iter().map(OtherHistory::describe));
        text
    }

    fn check_no_loss(&self) -> Result<(), Failure> {
        let go_on = "add `--accept-loss`, which keeps all chunks";

        let fork = self.losses.iter().find(|loss| matches!(loss, Loss::Fork));
        let hint = match fork.or(self.losses.last()) {
            None => return Ok(()),
            Some(Loss::Fork) if self.keeps_other_histories => {
                "add `--accept-loss`; the node keeps the videos of the \
                 other history, and `vsctl status` then shows how to add them"
                    .to_owned()
            }
            // Both histories have used the same asset ids, and no journal says which chunks are whose.
            Some(Loss::Fork) => "copy the data directory and the chunk directories first, because \
                 `--accept-loss` discards the other history and its chunks"
                .to_owned(),
            Some(Loss::Witness(rollback)) => rollback.remedy(),
            Some(Loss::OtherVoters) => {
                format!(
                    "start them and run `vsd rejoin`; if they are all lost or rolled back too, {go_on}"
                )
            }
            Some(Loss::AbsentDir(_)) => {
                format!("mount it and specify all directories; if it is lost, {go_on}")
            }
            Some(_) => format!("if no other disk has a newer journal, {go_on}"),
        };

        let failure = Failure::new(ErrorCode::NotConfirmed, "recovery may lose data");
        Err(failure.because("nothing was changed").hint(hint))
    }
}

fn distinct_absolute(paths: &[PathBuf]) -> BTreeSet<PathBuf> {
    paths.iter().flat_map(absolute).map(|path| path.components().collect()).collect()
}

fn lock_dirs(config: &Config) -> Result<Vec<Flock<File>>, Failure> {
    config.chunk_dirs().iter().filter(|dir| dir.is_dir()).map(|dir| lock_path(dir)).collect()
}

/// Finds the one node that the directories belong to. A configured directory may be absent, but one
/// that is named on the command line may not.
fn identify(survey: &DiskSurvey, are_named: bool) -> Result<OwnDisks, Failure> {
    let is_any_absent = survey.dirs.iter().any(|dir| dir.owner().is_none());
    let disks = if are_named && is_any_absent { None } else { survey.own_disks() };

    disks.ok_or_else(|| {
        let mut failure = Failure::new(
            ErrorCode::DataDir,
            "these chunk directories do not belong to a single node",
        );
        for dir in &survey.dirs {
            let content = match dir.owner() {
                Some(owner) => {
                    format!("belongs to {} of cluster {}", owner.node, owner.cluster.short())
                }
                None if dir.path.is_dir() => "has no readable dir.toml".to_owned(),
                None => "does not exist".to_owned(),
            };
            failure = failure.because(format!("{} {content}", dir.path.display()));
        }
        failure.hint(
            "mount the disks, and specify the directories that contain dir.toml and the .vsb files",
        )
    })
}

/// Creates a temporary folder that only this user can read.
fn scratch_dir() -> Result<TempDir, Failure> {
    let private = fs::Permissions::from_mode(0o700);
    tempfile::Builder::new().permissions(private).tempdir().map_err(|error| {
        Failure::new(ErrorCode::LocalFile, "cannot create a temporary folder")
            .because(error)
            .hint("set TMPDIR to a folder with room for the metadata")
    })
}

fn report_intact(root: &Path) -> Result<(), Failure> {
    print(&format!(
        "nothing to recover: the metadata in {} is intact and up to date\n  start it: {}\n",
        root.display(),
        complete_hint("vsd serve")
    ))
}

/// Adds the directories of this recovery to the record of disks. A mirror stays one if either that or the journal says so.
fn record_disks(survey: &DiskSurvey, config: &Config) -> Result<(), Failure> {
    let surviving = &config.disks.record;
    let saved_copies = journal_access::saved_config(survey).map_or(0, |saved| saved.storage.copies);
    let record = DiskRecord {
        dirs: distinct_absolute(&[&surviving.dirs[..], &config.storage.dirs].concat())
            .into_iter()
            .collect(),
        copies: surviving.copies.max(saved_copies),
        removed_keys: surviving.removed_keys.clone(),
        ..DiskRecord::default()
    };
    record.write(&config.node.data_dir)
}

/// Writes the configuration that the journal has saved, with the paths of this recovery.
fn save_config(survey: &DiskSurvey, config: &Config) -> Result<Option<PathBuf>, Failure> {
    let Some(mut saved) = journal_access::saved_config(survey) else { return Ok(None) };

    let root = absolute(&config.node.data_dir).unwrap_or_else(|_| config.node.data_dir.clone());
    saved.node.data_dir.clone_from(&root);
    let storage = &mut saved.storage;
    storage.dirs = distinct_absolute(&config.storage.dirs).into_iter().collect();
    storage.key_file = absolute(&config.storage.key_file).unwrap_or_default();
    for subset in [&mut storage.plain_dirs, &mut storage.ssd_dirs, &mut storage.hdd_dirs] {
        subset.retain(|dir| storage.dirs.contains(dir));
    }
    storage.disk_names.retain(|dir, _| storage.dirs.contains(dir));
    // The disks that a drain was to fill may be gone.
    storage.drain_dirs.clear();
    // The record of disks has these, so that `vsctl disk` can change them.
    if config.disks.dirs_place.is_none() {
        storage.dirs.clear();
        storage.copies = 0;
    }

    write_secret(&root, CONFIG_FILE, &saved.to_string()).map_err(|error| {
        Failure::new(ErrorCode::DataDir, format!("cannot write {CONFIG_FILE}")).because(error).hint(
            "the metadata is recovered; list the directories in storage.dirs, and start the node",
        )
    })?;
    Ok(Some(root.join(CONFIG_FILE)))
}

/// Says how to start the node. `names_dirs` tells whether its configuration has the directories.
#[allow(clippy::print_stderr, reason = "what to do next")]
fn print_start_hint(saved_config: Option<&Path>, names_dirs: bool, is_service: bool) {
    let start =
        if is_service { "systemctl start vsd".to_owned() } else { complete_hint("vsd serve") };
    match saved_config.map(shell_quote_path) {
        _ if names_dirs => eprintln!("hint: start it with `{start}`"),
        Some(saved) if is_service => {
            eprintln!(
                "hint: copy its previous configuration from {saved} to /etc/vsd.toml, then `{start}`"
            );
        }
        Some(saved) => {
            eprintln!(
                "hint: start it with its previous configuration: `vsd serve --config {saved}`"
            )
        }
        None => {
            eprintln!("hint: list the directories in storage.dirs, then start it with `{start}`")
        }
    }
}

#[allow(clippy::print_stderr, reason = "what to do next")]
fn print_later_steps(summary: &StagedSummary, owner: JournalOwner) {
    if summary.addrs.len() > 1
        && let Some(addr) = summary.addrs.get(&owner.node)
    {
        eprintln!(
            "hint: restart the other nodes as before but with `--join {addr}`; they keep their chunks"
        );
    }
    for name in &summary.tiers {
        eprintln!(
            "hint: tier {} is read-only until you claim it; see `vsctl status`",
            sanitize(name)
        );
    }
    for place in &summary.backups {
        let create = complete_hint(&format!("vsctl backup create {}", shell_quote(place)));
        eprintln!(
            "hint: a backup is paused until you claim it; `{}` shows the steps",
            sanitize(&create)
        );
    }
}
