//! What a running node tells the leader of itself with each heartbeat.

use std::{
    collections::BTreeSet,
    sync::{Arc, OnceLock, Weak},
    time::Instant,
};

use vs_client::{cli::site::site_of_path, connect::traffic};
use vs_core::site::Site;
use vs_core::unit::millis;
use vs_wire::v1;
use vsd_access::local_users::{LOCAL_USERS_CHECK, LocalUsers};
use vsd_admin::service::FailedChecks;
use vsd_base::config::Config;
use vsd_cluster::{disks::keeper::DiskKeeper, journal::given_up::keeper::GivenUpKeeper};
use vsd_core_media::encode::{screen_text::ScreenReader, transcript::Transcriber};
use vsd_core_state::meta::table::Role;
use vsd_library::{
    encode::whisper::Whisper,
    frames::{tesseract::Tesseract, vision::Vision},
    videos::usage::Usage,
};
use vsd_live::presence::Presence;
use vsd_meta::service::cluster_view::NodeInfoSource;
use vsd_store::storage::{key_file::key_file, reserve::MetaReserve, store::ChunkStore};

use crate::port::gate::Gate;

/// The parts of a node that add to its report.
#[derive(Clone)]
pub(super) struct Reporters {
    pub(super) disks: Arc<DiskKeeper>,
    pub(super) given_up: Arc<GivenUpKeeper>,
    pub(super) presence: Arc<Presence>,
    pub(super) failed_checks: FailedChecks,
    pub(super) local_users: Arc<LocalUsers>,
    /// It is set when the library starts, which is after the first reports.
    pub(super) usage: Arc<OnceLock<Weak<Usage>>>,
}

/// What this node reports of its disks and roles.
pub(super) fn local_node_info(
    store: &Arc<ChunkStore>,
    Reporters { disks, given_up, presence, failed_checks, local_users, usage }: Reporters,
    reserve: &Arc<MetaReserve>,
    gate: Weak<Gate>,
    config: &Config,
) -> NodeInfoSource {
    let roles: Vec<_> = config.node.roles.iter().map(Role::to_string).collect();
    let encrypts = key_file(&config.storage).is_some();
    let gateway_url = config.gateway.url.clone();
    let is_worker = config.node.roles.contains(&Role::Worker);
    let whisper = Whisper::new(config);
    let tesseract = Tesseract::new(&config.media);
    let store = store.clone();
    let data_dir_site = site_of_path(&config.node.data_dir);
    let reserve = reserve.clone();
    let started = Instant::now();

    Box::new(move || {
        let (total, free) = store.space();
        let stats = store.stats();
        let disks = disks.report();
        let chunk_bytes =
            disks.dirs.iter().map(|dir| dir.chunk_bytes).sum::<u64>() - disks.mirror_bytes;

        let activity = v1::Activity {
            uptime_ms: millis(started.elapsed()),
            received_bytes: traffic::received_bytes(),
            sent_bytes: traffic::sent_bytes(),
            read_bytes: store.read_bytes(),
            written_bytes: stats.iter().map(|(_, stats)| stats.written_bytes).sum(),
            requests: gate.upgrade().map_or(0, |gate| gate.client_requests()),
        };
        let mut failed_checks = failed_checks.names();
        let is_open = gate.upgrade().is_some_and(|gate| gate.meta.tls().is_open());
        if is_open && !local_users.refused_lately().is_empty() {
            failed_checks.push(LOCAL_USERS_CHECK.to_owned());
        }

        let disk_findings = store.findings();
        let (faults, warnings) = disk_findings.iter().partition(|finding| finding.is_fault());
        let sentences =
            |findings: Vec<&v1::DiskFinding>| findings.iter().map(|it| it.what.clone()).collect();
        // Every account may read this report, so it has no addresses.
        let dirs = store.dirs();
        let sites = dirs.iter().map(|dir| dir.site()).chain([&data_dir_site]);
        let sites = BTreeSet::from_iter(
            sites.map(|site| Site { addresses: BTreeSet::new(), ..site.clone() }),
        );

        let report = v1::NodeReport {
            activity: Some(activity),
            disks: Some(disks),
            given_up: given_up.report(),
            unusable_dirs: store
                .dirs()
                .unusable()
                .iter()
                .map(|dir| dir.path.display().to_string())
                .collect(),
            storage_faults: sentences(faults),
            storage_warnings: sentences(warnings),
            disk_findings,
            failed_checks,
            encrypts,
            gateway_url: gateway_url.clone(),
            filling_percent: store.filling_percent(),
            transcribes: is_worker && whisper.is_installed(),
            reads_screens: is_worker && tesseract.is_installed(),
            has_vision: is_worker && Vision::is_installed(),
            rtmp_server: presence.rtmp_server(),
            viewers: presence.viewers(),
            has_viewers: usage.get().and_then(Weak::upgrade).is_some_and(|it| it.has_viewers()),
            sites: sites.into_iter().map(Into::into).collect(),
            ..v1::NodeReport::default()
        };
        v1::NodeInfo {
            report: Some(report),
            chunks: stats.iter().map(|(_, stats)| stats.chunks).sum(),
            chunk_bytes,
            damaged: stats.iter().map(|(_, stats)| stats.damaged).sum(),
            roles: roles.clone(),
            dirs_changed: store.dirs_fingerprint(),
            disk_total_bytes: total,
            disk_used_bytes: total.saturating_sub(free),
            disk_room_bytes: store.room_bytes(),
            reserve_bytes: reserve.held_bytes()
                + stats.iter().map(|(_, stats)| stats.reserve_bytes).sum::<u64>(),
            metadata_bytes: reserve.metadata_bytes(),
            ..v1::NodeInfo::default()
        }
    })
}
