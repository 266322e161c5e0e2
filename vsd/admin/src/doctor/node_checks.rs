//! The checks of one node: its storage, its machine, ffmpeg, its secrets, and its lines to the
//! others.

use std::{fs, path::Path, time::Duration};

use futures::future::join_all;
use nix::sys::resource::{Resource, getrlimit};
use tokio::time::timeout;
use vs_core::{
    id::NodeId,
    sync::lock,
    text::{counted, shell_quote_path},
    unit::{DAY_MS, duration_in_words, human_bytes},
};
use vs_wire::v1::{self, disk_finding::Kind};
use vsd_access::{first_login::ADMIN_TOKEN_FILE, local_users::LOCAL_USERS_CHECK};
use vsd_base::{
    call::Call,
    config::{Config, HumanDuration, MediaConfig},
    system::wall_ms,
};
use vsd_core_engine::{maintenance::RunState, storage::Stats};
use vsd_core_media::upload::host::ProcessError;
use vsd_core_state::meta::table::{Role, renditions::EncoderKind};
use vsd_library::{
    encode::trials::{Outcome, Trial},
    ffmpeg::child::{output_of, program_exists},
};
use vsd_store::storage::key_file::key_file;

use super::{
    apps_check,
    check::{Check, list_or},
    journal_checks, search_checks, secret_files, sign_on_check,
};
use crate::{
    node::{ErasureDelay, Node},
    status::problems::disk_fault_remedy,
};

/// The name of the check of the chunk directories.
pub(super) const DIRS: &str = "storage-dirs";
/// The open files that a node needs for connections and the metadata, besides one for each
/// superblock.
const SPARE_FILES_MIN: u64 = 8_192;
const MEMORY_BYTES_MIN: u64 = 1 << 30;
const CERTIFICATE_DAYS_MIN: u64 = 14;
const ENCODERS: [&str; 4] = ["libx264", "aac", "mjpeg", "webvtt"];
/// How many round trips have to fit into an election timeout. An election takes two round trips,
/// and should fit into the shortest timeout twice.
const ROUND_TRIPS_PER_ELECTION_TIMEOUT: u32 = 4;
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long the checks wait for ffmpeg, which runs at a low priority and so starves on a busy
/// machine. It leaves the other checks the time to end before `vsctl doctor` gives the node up.
const FFMPEG_TIMEOUT: Duration = Duration::from_secs(8);

/// The checks of this node, except those of its disks. With `fix`, it starts an overdue or paused
/// scrub and restricts access to secret files.
pub(crate) async fn run(config: &Config, node: &Node, call: &Call, fix: bool) -> Vec<Check> {
    let mut checks = Vec::from(storage(config, node));
    checks.extend(journal_checks::run(config, node));
    checks.extend(erasure(node));
    checks.push(scrub(config, node, call, fix).await);
    checks.extend(machine(node));
    let (media, encoder) = tokio::join!(media(config, FFMPEG_TIMEOUT), try_encoder(config, node));
    checks.extend(media);
    checks.extend(encoder);
    checks.extend(search_checks::run(config, node).await);
    for failure in node.live.port_failures() {
        checks
            .push(Check::new("live", failure.what).warn_if(true, failure.hint.unwrap_or_default()));
    }
    checks.extend(security(config, node, call, fix).await);
    checks.extend(refused_users(node));
    checks.push(election_timing(config, node).await);
    checks.extend(apps_check::run(config, node, call));
    checks.extend(sign_on_check::run(config, node).await);
    checks
}

fn sum(node: &Node, of: fn(&Stats) -> u64) -> u64 {
    node.store.stats().iter().map(|(_, stats)| of(stats)).sum()
}

fn storage(config: &Config, node: &Node) -> [Check; 3] {
    let mut faults = node.store.findings();
    faults.retain(v1::DiskFinding::is_fault);
    let unusable = Vec::from_iter(faults.iter().map(|fault| fault.what.clone()));
    let remedy = faults.first().map(|fault| remedy_for(fault, node)).unwrap_or_default();
    let damaged: u64 = node.store.dirs().iter().map(|dir| node.store.unrepaired_chunks(dir)).sum();

    let spool = node.uploader.spool();
    let spooled = spool.uploads();
    let old_uploads =
        spooled.iter().flatten().filter(|upload| spool.needs_old_key(**upload)).count() as u64;
    let old_files = sum(node, |stats| stats.superblocks_to_reencrypt) + old_uploads;
    let is_on = key_file(&config.storage).is_some();
    let is_unknown = is_on && (!unusable.is_empty() || spooled.is_err());
    let has_given_up = is_on && node.admin.given_up.has_journals();
    let encryption = match old_files {
        0 if !is_on => "off".to_owned(),
        0 if has_given_up => {
            "on; a given-up journal may be unencrypted or need an earlier key".to_owned()
        }
        0 if is_unknown => "on; an unavailable directory may need an earlier key".to_owned(),
        0 => "on; no file needs an earlier key".to_owned(),
        files => format!("{} not written with the current key", counted(files, "file")),
    };

    [
        Check::new(DIRS, list_or(&unusable, "all writable")).fail_if(!unusable.is_empty(), remedy),
        Check::new(
            "damaged-copies",
            format!("{} found damaged and not yet repaired", counted(damaged, "chunk")),
        )
        .warn_if(damaged > 0, "`vsctl repair start`; if it happens again, replace the disk"),
        Check::new("encryption", encryption)
            .warn_if(
                has_given_up,
                "keep the earlier keys until its videos are saved and released: `vsctl status`",
            )
            .warn_if(
                old_files > 0 || is_unknown,
                "keep the earlier keys until this is done: `vsctl compact status`",
            ),
    ]
}

fn remedy_for(fault: &v1::DiskFinding, node: &Node) -> String {
    let dirs = node.store.dirs();
    let path = Path::new(&fault.path);
    let open = dirs.iter().find(|dir| dir.path() == path).map(|dir| dir.id());
    let id = open.or_else(|| dirs.unusable().iter().find(|dir| dir.path == path)?.id);

    let in_cluster = (node.meta.cluster_state().members.len() > 1).then_some(node.id);
    disk_fault_remedy(id, &fault.path, fault.kind() == Kind::ReadOnly, in_cluster)
}

async fn scrub(config: &Config, node: &Node, call: &Call, fix: bool) -> Check {
    let all: Vec<_> =
        node.admin.maintenance.workers().iter().map(|worker| worker.scrub_status()).collect();
    let is_paused = all.iter().any(|status| status.state == RunState::Paused);
    let oldest = all
        .iter()
        .filter_map(|status| status.last.as_ref())
        .map(|last| Duration::from_millis(wall_ms().saturating_sub(last.ended_at_ms)))
        .max();
    let detail = match oldest {
        _ if is_paused => "paused".to_owned(),
        Some(age) => format!("the last pass finished {} ago", duration_in_words(age)),
        None => String::new(),
    };
    let is_incomplete = all.iter().any(|status| status.last.is_none());

    let start = async {
        call.audit("start scrub");
        let request = v1::OrderCareRequest {
            job: v1::CareJob::Scrub.into(),
            action: v1::CareAction::Start.into(),
            ..Default::default()
        };
        node.admin.maintenance.control(request).await.map(drop)
    };

    let is_overdue =
        oldest.is_some_and(|age| age > config.storage.scrub_interval.0.saturating_mul(3));
    Check::new("scrub", detail)
        .warn_if(is_paused || is_overdue, format!("vsctl scrub start --node {}", node.id))
        .unknown_if(is_incomplete, "not every disk has been scrubbed yet")
        .fix(fix, start)
        .await
}

fn machine(node: &Node) -> [Check; 3] {
    let files = getrlimit(Resource::RLIMIT_NOFILE).map_or(0, |(soft, _)| soft);
    let needed = sum(node, |stats| stats.superblocks);

    let number = |path: &str, nth: usize| {
        fs::read_to_string(path).ok()?.split_whitespace().nth(nth)?.parse::<u64>().ok()
    };
    let limits =
        [number("/proc/meminfo", 1).map(|kib| kib << 10), number("/sys/fs/cgroup/memory.max", 0)];
    let memory = limits.into_iter().flatten().min();
    let user = nix::unistd::geteuid();

    [
        Check::new("open-files", format!("the limit is {files}, and superblocks need {needed}"))
            .warn_if(
                files < needed + SPARE_FILES_MIN,
                "raise it: LimitNOFILE=1048576 in the unit, or `ulimit -Hn`",
            ),
        Check::new("memory", memory.map(human_bytes).unwrap_or_default()).warn_if(
            memory.is_some_and(|bytes| bytes < MEMORY_BYTES_MIN),
            "provide at least 1 GiB, or lower gateway.cache and upload.concurrency",
        ).unknown_if(memory.is_none(), "cannot read the size of the memory"),
        Check::new("user", format!("vsd runs as user {user}")).warn_if(
            user.is_root(),
            "ffmpeg processes untrusted files as root: use `vsd init --user vsd` and the systemd unit",
        ),
    ]
}

/// Says that ffmpeg has not finished, which tells nothing about its installation.
fn ffmpeg_timed_out(waited: Duration) -> String {
    format!("ffmpeg did not finish within {}; the machine may be busy", duration_in_words(waited))
}

/// Returns what ffmpeg prints for a flag, which is empty if it fails. The error says why that is
/// not known.
async fn ask_ffmpeg(media: &MediaConfig, flag: &str, wait: Duration) -> Result<String, String> {
    // A stall would be reported as a crash, so the timeout here has to come first.
    let longer = HumanDuration(2 * wait);
    let media = MediaConfig { stall_timeout: longer, timeout: longer, ..media.clone() };

    match timeout(wait, output_of(&media, &media.ffmpeg, &[flag], flag)).await {
        Ok(Ok(output)) => Ok(String::from_utf8_lossy(&output).into_owned()),
        Ok(Err(ProcessError::Killed(why))) => Err(why),
        Ok(Err(_)) => Ok(String::new()),
        Err(_) => Err(ffmpeg_timed_out(wait)),
    }
}

async fn media(config: &Config, wait: Duration) -> [Check; 3] {
    let media = &config.media;
    let is_needed =
        config.node.roles.iter().any(|role| !matches!(role, Role::Metadata | Role::Storage));
    let missing = |programs: &[&Path]| -> Vec<_> {
        programs
            .iter()
            .filter(|program| !program_exists(program))
            .map(|program| format!("{} is missing", program.display()))
            .collect()
    };

    let (version, encoders) =
        tokio::join!(ask_ffmpeg(media, "-version", wait), ask_ffmpeg(media, "-encoders", wait));

    let programs = missing(&[&media.ffmpeg, &media.ffprobe]);
    let wrappers = missing(&["setpriv", "prlimit", "nice"].map(Path::new));
    let full_build = "install a full build: `apt-get install ffmpeg`";

    let ffmpeg = match version {
        Err(why) if programs.is_empty() => Check::new("ffmpeg", "").unknown_if(true, why),
        version => {
            let output = version.unwrap_or_default();
            let version = output.split(" Copyright").next().filter(|line| !line.is_empty());
            Check::new("ffmpeg", list_or(&programs, version.unwrap_or("cannot run ffmpeg")))
                .fail_if(is_needed && (version.is_none() || !programs.is_empty()), full_build)
        }
    };
    let codecs = match encoders {
        Ok(encoders) => {
            let is_missing = |name: &&str| !encoders.split_whitespace().any(|word| word == *name);
            let codecs: Vec<_> =
                ENCODERS.into_iter().filter(is_missing).map(|name| format!("no {name}")).collect();
            Check::new("ffmpeg-codecs", list_or(&codecs, "all required codecs are available"))
                .fail_if(is_needed && !codecs.is_empty(), full_build)
        }
        Err(why) => Check::new("ffmpeg-codecs", "").unknown_if(true, why),
    };

    [
        ffmpeg,
        codecs,
        Check::new(
            "ffmpeg-limits",
            list_or(&wrappers, "memory, time and file limits are available"),
        )
        .fail_if(is_needed && !wrappers.is_empty(), "apt-get install util-linux coreutils"),
    ]
}

/// Checks the encoder, if this node is a worker.
async fn try_encoder(config: &Config, node: &Node) -> Option<Check> {
    if !config.node.roles.contains(&Role::Worker) {
        return None;
    }
    Some(match timeout(FFMPEG_TIMEOUT, node.encoder_host.trials()).await {
        Ok(trials) => encoder(&trials),
        Err(_) => Check::new("encoder", "").unknown_if(true, ffmpeg_timed_out(FFMPEG_TIMEOUT)),
    })
}

/// Which encoder makes renditions, and why those before it do not.
fn encoder(trials: &[Trial]) -> Check {
    let used = trials.iter().find_map(Trial::passed).map(|encoder| encoder.kind);
    let passed_over = || trials.iter().take_while(|trial| trial.passed().is_none());

    let mut lines =
        Vec::from_iter(used.map(|kind| format!("{kind} passed its test and is in use")));
    lines.extend(passed_over().filter_map(|Trial { kind, outcome }| match outcome {
        Outcome::NoDevice(device) => Some(format!("{kind} needs {device}")),
        Outcome::Failed(why) => Some(format!("{kind} failed ({why})")),
        Outcome::Works(_) => None,
    }));

    let has_failed = passed_over().any(|trial| matches!(trial.outcome, Outcome::Failed(_)));
    Check::new("encoder", lines.join("; "))
        .fail_if(used.is_none(), "install a full build: `apt-get install ffmpeg`")
        .warn_if(
            has_failed && used == Some(EncoderKind::X264),
            "install the driver, give vsd access to the device and restart it; or set worker.encoder to x264",
        )
}

async fn security(config: &Config, node: &Node, call: &Call, fix: bool) -> [Check; 4] {
    let tls = node.meta.tls();
    let root = &config.node.data_dir;
    let web_port =
        if config.node.insecure { config.gateway.http_listen.parse().ok() } else { None };
    let ports = [Some(config.node.listen), web_port];
    let is_exposed = tls.is_open() && ports.iter().flatten().any(|addr| !addr.ip().is_loopback());
    let who = match tls.is_open() {
        true if is_exposed => "anybody on the network can change the library",
        true => "only this machine can connect",
        false => "TLS and accounts are required",
    };

    let days = tls
        .public
        .as_ref()
        .and_then(|own| own.expires_at_s())
        .map(|at_s| at_s.saturating_sub(wall_ms() / 1_000) / 86_400);
    let certificate = match days {
        Some(days) => format!("gateway.certificate is valid for {}", counted(days, "day")),
        None => match tls.browser_fingerprint() {
            Some(fingerprint) => {
                format!("the browser certificate has the SHA-256 fingerprint {fingerprint}")
            }
            None => "none".to_owned(),
        },
    };
    let renew = "renew it; the files are reloaded when they change";

    let token = root.join(ADMIN_TOKEN_FILE);

    [
        Check::new("exposure", who).fail_if(is_exposed, "vsctl cluster secure"),
        Check::new("certificate", certificate)
            .fail_if(days == Some(0), renew)
            .warn_if(days.is_some_and(|days| days < CERTIFICATE_DAYS_MIN), renew),
        secret_files::run(config, call, fix).await,
        Check::new(
            "admin-token",
            if token.exists() {
                "the initial admin token is still on disk"
            } else {
                "no admin token on disk"
            },
        )
        .warn_if(
            token.exists(),
            format!("once you have logged in: `rm {}`", shell_quote_path(&token)),
        ),
    ]
}

/// Returns nothing while the erasure of purged videos is not delayed.
fn erasure(node: &Node) -> Option<Check> {
    let delay = lock(&node.erasure_delay);
    let ErasureDelay { since_ms, why } = delay.as_ref()?;

    let remedy =
        "if a disk is full or a node is down, fix that; the node tries again every ten minutes";
    let check =
        Check::new("erasure", format!("the words of purged videos are not erased yet: {why}"));
    Some(check.warn_if(true, remedy).fail_if(wall_ms().saturating_sub(*since_ms) > DAY_MS, remedy))
}

/// A warning for each user of this machine whom a library without accounts has refused lately.
fn refused_users(node: &Node) -> Vec<Check> {
    let refused =
        if node.meta.tls().is_open() { node.local_users.refused_lately() } else { Vec::new() };
    let warnings = refused.into_iter().map(|user| {
        Check::new(LOCAL_USERS_CHECK, format!("{} was refused within the last day", user.name()))
            .warn_if(true, user.remedy())
    });
    warnings.collect()
}

/// Whether the round trip to the slowest voter suits the election timeout.
async fn election_timing(config: &Config, node: &Node) -> Check {
    let time = async |voter: NodeId| {
        let mut best = None;
        // The best of three counts, since the first call may have to connect.
        for _ in 0..3 {
            let Some(took) = node.meta.round_trip(voter, PROBE_TIMEOUT).await else { break };
            best = Some(took.min(best.unwrap_or(Duration::MAX)));
        }
        Some((best?, voter))
    };

    let members = node.meta.cluster_state().members;
    let voters = members.iter().filter(|member| member.voter && member.id != node.id.0);
    let times = join_all(voters.map(|member| time(NodeId(member.id)))).await;
    let slowest = times.iter().copied().flatten().max();

    let timeout = duration_in_words(node.meta.election_timeout());
    let round_trip_max = config.metadata.election_timeout.0 / ROUND_TRIPS_PER_ELECTION_TIMEOUT;
    let detail = slowest.map_or("there is no other voter".to_owned(), |(took, node)| {
        format!(
            "a round trip to {node} takes {}; elections begin after {timeout}",
            duration_in_words(took)
        )
    });
    Check::new("election-timing", detail)
        .warn_if(
            slowest.is_some_and(|(took, _)| took > round_trip_max),
            "raise metadata.election_timeout on all nodes, or remove `metadata` from node.roles on \
         distant machines",
        )
        .unknown_if(times.contains(&None), "not every other voter is reachable")
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    /// Returns the checks `ffmpeg` and `ffmpeg-codecs` with a shell script in the place of ffmpeg.
    async fn check_script(script: &str, wait: Duration) -> [v1::Check; 2] {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let program = scratch.path().join("ffmpeg");
        fs::write(&program, format!("#!/bin/sh\n{script}\n")).expect("it is written");
        fs::set_permissions(&program, fs::Permissions::from_mode(0o700)).expect("it is ours");

        let mut config = Config::default();
        config.media.ffmpeg.clone_from(&program);
        config.media.ffprobe = program;
        config.media.stall_timeout = HumanDuration(wait / 2);
        let [ffmpeg, codecs, _] = media(&config, wait).await;
        [ffmpeg, codecs].map(Check::into_wire)
    }

    #[tokio::test]
    async fn a_slow_ffmpeg_is_unknown_and_has_not_failed() {
        let checks = check_script("exec sleep 60", Duration::from_millis(200)).await;
        assert!(checks.iter().all(|check| check.is_unknown), "{checks:?}");
    }

    #[tokio::test]
    async fn a_broken_ffmpeg_has_failed() {
        let checks = check_script("exit 1", Duration::from_secs(60)).await;
        assert!(checks.iter().all(|check| check.status == "failed"), "{checks:?}");
    }
}
