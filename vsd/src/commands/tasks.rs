//! Starts the background tasks of a node that need no orderly stop.

use std::sync::Arc;

use futures::future::BoxFuture;
use tokio::sync::watch;
use tokio_util::task::AbortOnDropHandle;
use vsd_access::switch;
use vsd_admin::{
    backup::placement::keep_judging_backups, doctor::failed_checks, erasure, node::Node,
    upgrade::timer::UpgradeTimer,
};
use vsd_base::{config::Config, supervisor::TaskEnd};
use vsd_events::{
    alarms,
    sinks::{notify::ProblemList, supervisor as sinks},
};
use vsd_jellyfin::discovery;
use vsd_library::kept::upkeep;
use vsd_store::storage::sorting;

/// The tasks that are started so far, and what each start of a task gets.
struct Tasks {
    node: Node,
    config: Arc<Config>,
    running: Vec<AbortOnDropHandle<()>>,
}

impl Tasks {
    fn restarting<F>(
        &mut self,
        name: &'static str,
        start: impl Fn(Node, Arc<Config>) -> F + Send + 'static,
    ) where
        F: Future<Output: Into<TaskEnd>> + Send + 'static,
    {
        let node = self.node.clone();
        let config = self.config.clone();
        let task = self
            .node
            .meta
            .supervisor()
            .restarting(name, move || start(node.clone(), config.clone()));
        self.spawn(task);
    }

    fn spawn(&mut self, task: BoxFuture<'static, ()>) {
        self.running.push(AbortOnDropHandle::new(tokio::spawn(task)));
    }
}

/// The tasks run until their handles are dropped. `man/guide/operate/monitoring.md` explains their names.
pub(super) fn spawn_background(
    config: &Arc<Config>,
    node: &Node,
    upgrade: Arc<UpgradeTimer>,
) -> Vec<AbortOnDropHandle<()>> {
    let mut tasks = Tasks { node: node.clone(), config: config.clone(), running: Vec::new() };

    tasks.restarting("tls", |node, config| switch::keep_following(config, node.meta));
    tasks.restarting("upgrade", move |_, _| upgrade.clone().run());
    tasks.restarting("erasure", |node, config| {
        erasure::keep_erasing(node, config.node.data_dir.clone())
    });
    tasks.restarting("node-checks", |node, config| failed_checks::keep_checking(config, node));
    tasks.restarting("replica-checks", |node, _| node.admin.keep_comparing_replicas());
    spawn_storage_tasks(&mut tasks);
    spawn_library_tasks(&mut tasks);

    let (problems, problem_lists) = watch::channel(ProblemList::default());
    tasks.restarting("alarms", |node, _| {
        alarms::keep_watching(node.meta, node.admin.repair.repairer)
    });
    tasks.restarting("problems", move |node, _| {
        node.admin.keep_publishing_problems(problems.clone())
    });
    tasks.restarting("sinks", move |node, _| {
        sinks::keep_delivering(node.meta, problem_lists.clone())
    });
    tasks.restarting("sealing-keys", |node, _| sinks::keep_sealing_keys(node.meta));
    tasks.running
}

fn spawn_storage_tasks(tasks: &mut Tasks) {
    // This task adds and removes chunk directories, in the store and in the metadata.
    let disk_changes = tasks.node.admin.disk_manager.clone().keep_watching();
    tasks.spawn(tasks.node.meta.supervisor().vital("disk-changes", disk_changes));

    tasks.restarting("copy-counts", |node, _| node.admin.disks.keep_counting());
    tasks.restarting("mirror", |node, _| node.admin.disks.keep_reconciling());
    tasks.restarting("damage-search", |node, _| node.admin.disks.keep_searching_damage());
    tasks.restarting("given-up", |node, _| node.admin.given_up.keep_counting());
    tasks.restarting("disk-sorting", |node, _| {
        sorting::keep_sorting(node.store, node.meta.timing().disk_sorting)
    });

    tasks.restarting("tier-policy", |node, _| node.tiers.keep_applying_policy());
    tasks.restarting("tier-snapshots", |node, _| node.tiers.keep_snapshots());
    tasks.restarting("tier-versions", |node, _| node.tiers.keep_checking_versions());
    tasks.restarting("tier-cache", |node, _| node.reader.tiers.clone().keep_cache_current());

    tasks.restarting("backup-schedule", |node, config| node.backups.keep_backing_up(config));
    tasks.restarting("backup-placement", |node, _| keep_judging_backups(node.meta));
}

fn spawn_library_tasks(tasks: &mut Tasks) {
    // This builds the catalog before somebody waits for it.
    let meta = tasks.node.meta.clone();
    tasks.spawn(Box::pin(async move { drop(meta.catalog().await) }));

    tasks.restarting("search-index", |node, _| node.search.keep_indexing());
    tasks.restarting("frame-sampling", |node, _| node.search.keep_sampling());
    tasks.restarting("frame-tidying", |node, _| node.search.keep_tidying());
    tasks.restarting("thumbnails", |node, _| node.thumbnails.run());
    tasks.restarting("files", |node, _| async move {
        upkeep::keep_files_in_order(node.library, &node.clipper).await
    });
    tasks.restarting("positions", |node, _| node.library.positions.clone().run());
    tasks.restarting("usage", |node, _| node.library.usage.clone().run());
    tasks.restarting("live", |node, _| node.live.run());
    tasks.restarting("app-discovery", |node, config| discovery::keep_answering(config, node.meta));
}
