//! Runs `vsctl` as a child to make or read a scheduled backup, so that backups have only one implementation, which reads the
//! library as any client does.
//!
//! Invariants:
//! - The child [ends with this process](vs_client::cli::supervised).
//! - Its secrets are on no disk. They are files in memory, which it inherits.

use std::{
    env,
    fs::{DirBuilder, File, Permissions},
    io::{self, Write},
    os::{
        fd::RawFd,
        unix::fs::{DirBuilderExt, PermissionsExt},
    },
    path::PathBuf,
    process::Stdio,
};

use command_fds::{CommandFdExt, FdMapping};
use nix::{
    sys::memfd::{MFdFlags, memfd_create},
    time::ClockId,
    unistd::Pid,
};
use tokio::process::Command;
use vs_client::{
    cli::supervised::{SUPERVISOR_VARIABLE, decode_failure, decode_reading},
    s3::credentials::{KEY_ID_VARIABLE, SECRET_VARIABLE, TOKEN_VARIABLE},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    token::Token,
    unit::millis,
};
use vs_wire::{hash_from_wire, v1};
use vsd_base::{config::Config, supervisor::with_progress};
use vsd_cluster::tier::service::TierService;
use vsd_core_state::meta::table::{backup_targets::BackupSchedule, tiers::BucketAccess};

use super::names::parse_id;

const PROGRAM: &str = "vsctl";
/// The home of the child, in the data directory. With a home of its own, the child reads no
/// configuration of the daemon's user. Earlier releases kept the secrets of a run there.
pub(crate) const HOME_FOLDER: &str = "nightly-backup";
/// The first descriptor after the three standard ones.
const FIRST_SECRET_FD: RawFd = 3;
/// A child that has used so much more processor time has made progress.
const WORK_UNIT_MS: u64 = 100;

/// A flag of the child, and the content of the file that it names.
type SecretFile = (&'static str, String);

/// Makes one backup, and returns the child's own failure if it has one.
pub(crate) async fn create_with_child(
    tiers: &TierService,
    config: &Config,
    schedule: &BackupSchedule,
    token: Option<&Token>,
) -> Result<(), Failure> {
    let mut arguments = vec!["--heal".to_owned()];
    arguments.extend(schedule.is_clear_by_choice.then(|| "--no-encrypt".to_owned()));
    arguments.extend(schedule.is_remote.then(|| "--remote".to_owned()));
    arguments.extend(schedule.access.spec.asks_server_to_encrypt.then(|| "--sse".to_owned()));
    run_child(tiers, config, schedule, "create", arguments, token).await.map(drop)
}

/// Reads originals from a backup. That needs no token, since the child does not ask the library.
pub(crate) async fn read_with_child(
    tiers: &TierService,
    config: &Config,
    schedule: &BackupSchedule,
    request: &v1::ReadBackupRequest,
) -> Result<v1::BackupReading, Failure> {
    let mut arguments = Vec::from_iter(request.dry_run.then(|| "--dry-run".to_owned()));
    for original in &request.originals {
        let video: VideoId = parse_id(&original.video, "video")?;
        let sha256 = hash_from_wire(&original.sha256)
            .map_err(|error| Failure::new(ErrorCode::Invalid, error.to_string()))?;
        arguments.push(format!("{video}={sha256}"));
    }

    let output = run_child(tiers, config, schedule, "read", arguments, None).await?;
    decode_reading(&output).ok_or_else(|| {
        Failure::new(ErrorCode::Internal, format!("cannot decode the output of {PROGRAM}"))
    })
}

/// Runs `vsctl backup VERB` on the place of a schedule, with its secrets. Returns the child's standard output.
async fn run_child(
    tiers: &TierService,
    config: &Config,
    schedule: &BackupSchedule,
    verb: &str,
    arguments: Vec<String>,
    token: Option<&Token>,
) -> Result<Vec<u8>, Failure> {
    let home = std::path::absolute(config.node.data_dir.join(HOME_FOLDER));
    let home = home.map_err(|error| not_started(&error))?;
    // Most runs write nothing there, so a full disk must not stop them.
    let _ = DirBuilder::new().mode(0o700).create(&home);

    let inherited = ["PATH", "SSL_CERT_FILE", "SSL_CERT_DIR", "TMPDIR"];
    let mut command = Command::new(program());
    command
        .args(["backup", verb, &schedule.place(), "--quiet"])
        .args(arguments)
        .arg(format!("--endpoint={}", config.node.local_addr()))
        .env_clear()
        // A video from a bucket passes through this folder, and /tmp is often in memory.
        .env("TMPDIR", "/var/tmp")
        .envs(inherited.into_iter().filter_map(|name| Some((name, env::var_os(name)?))))
        .env("HOME", home)
        .env(SUPERVISOR_VARIABLE, tiers.meta.cluster_id().to_string());

    let mut secrets = Vec::from_iter(token.map(|token| ("--token-file", token.reveal())));
    let key = tiers.host.buckets.key(&schedule.access).await?;
    secrets.extend(key.map(|key| ("--key-file", key.to_string())));
    if schedule.folder.is_none() {
        secrets.extend(name_bucket(tiers, &mut command, &schedule.access).await?);
    }
    pass_in_memory(&mut command, secrets).map_err(|error| not_started(&error))?;

    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.kill_on_drop(true).spawn().map_err(|error| not_started(&error))?;
    // The child ends when this is closed, and waiting for it would do that.
    let _input = child.stdin.take();
    let pid = child.id();
    let output = with_progress(child.wait_with_output(), || work_done_by(pid)).await;
    let output = output.map_err(|error| not_started(&error))?;
    if output.status.success() {
        return Ok(output.stdout);
    }

    Err(decode_failure(&output.stdout).unwrap_or_else(|| {
        let said = String::from_utf8_lossy(&output.stderr);
        tracing::warn!(%said, "{PROGRAM} failed without reporting an error");
        Failure::new(ErrorCode::Partial, format!("{PROGRAM} failed with {}", output.status))
            .hint(format!("see its output in the log of {}", tiers.meta.node()))
    }))
}

/// Returns a number that grows while a process works. A backup hashes all that it copies, so it needs processor time even
/// on a slow line, while one that hangs needs almost none.
fn work_done_by(pid: Option<u32>) -> u64 {
    let pid = pid.and_then(|pid| pid.try_into().ok()).map(Pid::from_raw);
    let used = pid.and_then(|pid| ClockId::pid_cpu_clock_id(pid).and_then(ClockId::now).ok());
    used.map_or(0, |used| millis(used.into()) / WORK_UNIT_MS)
}

/// Tells the child how to reach a bucket. Returns what it has to get as a file.
async fn name_bucket(
    tiers: &TierService,
    command: &mut Command,
    access: &BucketAccess,
) -> Result<Option<SecretFile>, Failure> {
    let spec = &access.spec;
    let credentials = tiers.host.buckets.credentials(access).await?;
    command
        .args([format!("--url={}", spec.url), format!("--region={}", spec.region)])
        .envs([(KEY_ID_VARIABLE, credentials.key_id), (SECRET_VARIABLE, credentials.secret)])
        .envs(credentials.token.map(|token| (TOKEN_VARIABLE, token)));

    let has_authorities = !spec.authorities_pem.is_empty();
    Ok(has_authorities.then(|| ("--ca-file", spec.authorities_pem.clone())))
}

/// The path of `vsctl`: the one beside this program, or else the one in `PATH`.
fn program() -> PathBuf {
    let beside = env::current_exe().map(|own| own.with_file_name(PROGRAM));
    beside.ok().filter(|path| path.is_file()).unwrap_or_else(|| PROGRAM.into())
}

fn pass_in_memory(command: &mut Command, secrets: Vec<SecretFile>) -> io::Result<()> {
    let mut mappings = Vec::new();
    for ((flag, text), child_fd) in secrets.into_iter().zip(FIRST_SECRET_FD..) {
        let mut file = File::from(memfd_create(flag, MFdFlags::MFD_CLOEXEC)?);
        file.set_permissions(Permissions::from_mode(0o600))?;
        file.write_all(text.as_bytes())?;

        command.arg(format!("{flag}=/proc/self/fd/{child_fd}"));
        mappings.push(FdMapping { parent_fd: file.into(), child_fd });
    }
    command.fd_mappings(mappings).map(drop).map_err(io::Error::other)
}

fn not_started(error: &io::Error) -> Failure {
    let what = format!("cannot start {PROGRAM}, which must be installed next to vsd on every node");
    Failure::new(ErrorCode::Config, what).because(error)
}
