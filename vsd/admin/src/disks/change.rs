//! Plans a change of this node's disks, refuses one that would lose a video, and makes it.

use std::{
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use tokio::task::block_in_place;
use vs_client::cli::block_device::disks_of;
use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
    unit::human_bytes,
};
use vs_wire::v1::{self, DiskSafety, DiskState};
use vsd_base::{boxed, call::Call, config::Config};
use vsd_cluster::disk_changes::{
    manager::DiskChange,
    new_dir::{NewDir, is_on_system_disk},
};
use vsd_core_engine::storage::Disk;
use vsd_core_state::meta::table::{DirRecord, SettingName};
use vsd_store::storage::{disk::ReadOnlyDisk, identity::DirIdentity, key_file::key_file};

use super::{
    configured,
    forecast::{DirSpace, Forecast},
    proposal::{Fate, Proposal, name_of},
};
use crate::{backup::placement::warnings_for_new_dir, service::AdminService};

/// How many of the videos that a refused change would damage are named.
const NAMED_IN_FAILURE_MAX: usize = 10;

impl AdminService {
    /// Returns the plan of a change, and makes it unless this is a dry run. The copying goes on afterwards.
    #[boxed]
    pub(crate) async fn change_disks(
        &self,
        call: &Call,
        request: v1::ChangeDisksRequest,
    ) -> Result<v1::DiskPlan, Failure> {
        // A caller that goes away must not leave a change half made.
        let admin = self.clone();
        let call = call.clone();
        let changed = tokio::spawn(async move { admin.plan_and_change(&call, &request).await });
        changed.await.map_err(|ended| Failure::new(ErrorCode::Internal, ended.to_string()))?
    }

    async fn plan_and_change(
        &self,
        call: &Call,
        request: &v1::ChangeDisksRequest,
    ) -> Result<v1::DiskPlan, Failure> {
        let change = self.disk_manager.begin_change().await;
        let config = self.disk_manager.config();
        let known = self.meta.read().await?.view().dirs_of(self.node)?;
        let report = self.counted_disks().await;

        let proposal = block_in_place(|| Proposal::new(request, &config, &report, &known))?;
        let mut plan = v1::DiskPlan { is_unchanged: proposal.is_unchanged(), ..Default::default() };
        if let Some((dir, _)) = proposal.old {
            plan.old_dir = dir.id;
            plan.old_path.clone_from(&dir.path);
            plan.keeps_old_disk =
                block_in_place(|| keeps_disk_of(dir, &proposal, &config.node.data_dir));
        }
        if plan.is_unchanged {
            return Ok(plan);
        }

        if let Some(new) = &proposal.added {
            block_in_place(|| self.check_not_foreign(new, &known))?;
            let backups = self.meta.local().view().notes()?.backups;
            plan.warnings.extend(warnings_for_new_dir(&new.path, &backups).await);
        }
        block_in_place(|| self.add_forecast(&mut plan, &proposal, &config))?;
        if let Some((dir, Fate::Dropped)) = proposal.old {
            self.add_losses(&mut plan, &call.caller).await?;
            if request.lost && dir.keeps_copies() {
                plan.warnings.push(format!(
                    "{} still works; without `--lost` its videos are moved first",
                    name_of(dir)
                ));
            }
            if dir.is_readable() && self.given_up.has_journals() {
                plan.warnings.push(
                    "it may hold videos that a recovery has given up; see `vsctl status`"
                        .to_owned(),
                );
            }
            if plan.lost_count > 0 && !request.lost {
                return Err(would_lose(dir, &plan));
            }
        }
        block_in_place(|| configured::check(&proposal, &config.disks))?;
        config.with_disks(proposal.after.clone()).check()?;
        if request.dry_run {
            return Ok(plan);
        }

        if plan.is_on_system_disk && !request.allows_system_disk {
            let what = format!("{} is on the system's disk", plan.added_path);
            return Err(
                Failure::new(ErrorCode::NotConfirmed, what).because("its own may not be mounted")
            );
        }
        call.audit(format!("disks of {}", self.node));
        self.carry_out(&change, &proposal).await?;
        Ok(plan)
    }

    fn check_not_foreign(&self, new: &NewDir, known: &[DirRecord]) -> Result<(), Failure> {
        let Ok(Some(found)) = DirIdentity::read(&new.path) else { return Ok(()) };
        let is_own = found.node == self.node || known.iter().any(|dir| dir.key == found.key);
        if is_own && found.cluster == self.meta.cluster_id() {
            return Ok(());
        }

        let what = format!(
            "{} belongs to {} of cluster {}",
            new.path.display(),
            found.node,
            found.cluster.short()
        );
        Err(Failure::new(ErrorCode::Conflict, what)
            .because("nothing was changed")
            .hint("if that node has removed the disk, delete the directory; if the node is lost, see `vsd recover --help`"))
    }

    async fn carry_out(
        &self,
        change: &DiskChange<'_>,
        proposal: &Proposal<'_>,
    ) -> Result<(), Failure> {
        let Some(new) = &proposal.added else {
            return change.commit(proposal.after.clone(), None).await;
        };
        block_in_place(|| new.create())?;
        change.commit(proposal.after.clone(), Some(&new.path)).await?;
        block_in_place(|| new.unretire())
    }

    /// Adds the space, the time and the safety to a plan, and fails if the disks that stay cannot hold the videos.
    fn add_forecast(
        &self,
        plan: &mut v1::DiskPlan,
        proposal: &Proposal<'_>,
        config: &Config,
    ) -> Result<(), Failure> {
        let Proposal { report, before, after, added, old, .. } = proposal;
        let is_dropped = matches!(old, Some((_, Fate::Dropped)));
        let dirs = self.staying_dirs(proposal, config)?;

        // What a failed disk alone has held is gone.
        let readable = report.dirs.iter().filter(|dir| dir.state() != DiskState::Absent);
        let stored_bytes = readable.map(|dir| dir.chunk_bytes).sum::<u64>() - report.mirror_bytes;
        let kept = report
            .dirs
            .iter()
            .filter(|dir| dir.is_readable() && !(is_dropped && dir.path == plan.old_path));
        let stored_bytes = stored_bytes.min(kept.map(|dir| dir.chunk_bytes).sum());
        let forecast = Forecast::new(&dirs, stored_bytes, after.copies == 2);

        let moves_chunks =
            (old.is_some() && !is_dropped) || (after.copies == 2 && before.copies != 2);
        check_enough(&forecast, proposal, moves_chunks)?;

        if let Some(new) = added {
            plan.added_path = new.path.display().to_string();
            plan.is_on_system_disk =
                !before.dirs.contains(&new.path) && is_on_system_disk(&new.folder);
            plan.is_on_system_disk |=
                is_dropped && plan.added_path == plan.old_path && is_on_system_disk(&new.folder);
            plan.warnings.extend(new.sandbox_note());
            if let [others @ .., own] = &dirs[..]
                && others.iter().any(|other| other.disk == own.disk)
            {
                plan.warnings.push(
                    "it is on the same disk as another directory, so it protects nothing"
                        .to_owned(),
                );
            }
        }

        let bytes_per_s = self.meta.local().view().setting(SettingName::RepairRate)?;
        plan.copy_bytes = forecast.copy_bytes();
        plan.copy_ms = plan.copy_bytes.saturating_mul(1_000) / bytes_per_s.max(1);
        plan.room_bytes_before = self.store.room_bytes().unwrap_or(0);
        plan.room_bytes_after = forecast.room_bytes().unwrap_or(0);

        let stays_mirrored = forecast.is_mirrored() && (plan.copy_bytes == 0 || !is_dropped);
        plan.set_safety_meanwhile(self.safety(report.is_mirrored() && stays_mirrored)?);
        plan.set_safety_after(self.safety(forecast.is_mirrored())?);
        if forecast.is_mirrored() && key_file(&config.storage).is_some() {
            plan.warnings.push(
                "the videos are encrypted, so keep a copy of the key file on another disk"
                    .to_owned(),
            );
        }
        Ok(())
    }

    /// Lists the directories that would take chunks, the added one last.
    fn staying_dirs(
        &self,
        proposal: &Proposal<'_>,
        config: &Config,
    ) -> Result<Vec<DirSpace>, Failure> {
        let Proposal { report, after, added, .. } = proposal;
        let stays = |path: &Path| {
            after.dirs.iter().any(|dir| dir == path)
                && !after.drain_dirs.iter().any(|dir| dir == path)
                && added.as_ref().is_none_or(|new| new.path != path)
        };

        let mut paths = Vec::new();
        let mut spaces = Vec::new();
        for dir in
            report.dirs.iter().filter(|dir| dir.keeps_copies() && stays(Path::new(&dir.path)))
        {
            paths.push(PathBuf::from(&dir.path));
            spaces.push((dir.chunk_bytes, dir.room_bytes));
        }
        if let Some(new) = added {
            let was_draining = report
                .dirs
                .iter()
                .find(|dir| dir.is_readable() && Path::new(&dir.path) == new.path);
            paths.push(new.path.clone());
            spaces.push((was_draining.map_or(0, |dir| dir.chunk_bytes), room_in(new, config)?));
        }

        let mut config = config.clone();
        config.storage.copies = after.copies;
        let topology = self.disk_manager.topology_of(&config, &paths)?;
        let placed = topology.places.iter().zip(spaces);
        Ok(placed
            .map(|(place, (chunk_bytes, room_bytes))| DirSpace {
                disk: place.disk,
                chunk_bytes,
                room_bytes,
            })
            .collect())
    }

    /// Says what the failure of one of this node's disks costs.
    pub(super) fn safety(&self, is_mirrored: bool) -> Result<DiskSafety, Failure> {
        let layout = self.meta.layouts().current(&self.meta.local().view())?;
        Ok(if is_mirrored {
            DiskSafety::Mirrored
        } else if layout.is_some_and(|layout| layout.width() > 1) {
            DiskSafety::OtherNodes
        } else {
            DiskSafety::OneCopy
        })
    }
}

/// Whether the node needs the disk or the place of a directory after that has gone.
fn keeps_disk_of(old: &v1::DirReport, proposal: &Proposal<'_>, data_dir: &Path) -> bool {
    let path = Path::new(&old.path);
    let added = proposal.added.as_ref();
    if !old.is_readable() {
        return added.is_some_and(|new| new.path == path);
    }

    let device = |folder: &Path| fs::metadata(folder).ok().map(|metadata| metadata.dev());
    let shares_disk = |folder: &Path| {
        device(folder) == device(path) || !disks_of(folder).is_disjoint(&disks_of(path))
    };
    let mut others =
        proposal.report.dirs.iter().filter(|dir| dir.is_readable() && dir.id != old.id);
    shares_disk(data_dir)
        || added.is_some_and(|new| new.path == path || shares_disk(&new.folder))
        || others.any(|dir| dir.failure_domain == old.failure_domain)
}

fn room_in(new: &NewDir, config: &Config) -> Result<u64, Failure> {
    let space = ReadOnlyDisk::new(&new.folder).space().map_err(|error| {
        Failure::new(ErrorCode::DataDir, format!("cannot read {}", new.folder.display()))
            .because(error)
    })?;
    Ok(space.available_bytes(config.storage.full_percent))
}

/// Fails if the disks that stay are too few or too small for the chunks that have to move there.
fn check_enough(
    forecast: &Forecast,
    proposal: &Proposal<'_>,
    moves_chunks: bool,
) -> Result<(), Failure> {
    let add_one = match proposal.old {
        Some((dir, _)) => {
            format!("put another in its place with `vsctl disk replace {} DIR`", name_of(dir))
        }
        None => "add a disk with `vsctl disk add DIR`".to_owned(),
    };
    if forecast.disks() == 0 {
        return Err(
            Failure::new(ErrorCode::Conflict, "the node would have no disk left").hint(add_one)
        );
    }
    if !moves_chunks {
        return Ok(());
    }

    if proposal.after.copies == 2 && forecast.disks() < 2 {
        let hint = if proposal.old.is_some() {
            format!("{add_one}, or first run `vsctl disk mirror off`")
        } else {
            add_one
        };
        return Err(Failure::new(
            ErrorCode::Conflict,
            "a mirror needs two disks, and the node would have one",
        )
        .because("directories on the same disk fail together, so they count as one")
        .hint(hint));
    }
    forecast.room_bytes().map(drop).map_err(|missing| {
        Failure::new(ErrorCode::NoSpace, "the disks would be too small for the videos")
            .because(format!("{} would not fit; nothing was changed", human_bytes(missing)))
            .hint("first add a disk with `vsctl disk add DIR`")
    })
}

fn would_lose(dir: &v1::DirReport, plan: &v1::DiskPlan) -> Failure {
    let what =
        format!("{} would be damaged without {}", counted(plan.lost_count, "video"), name_of(dir));
    let named = plan.lost_videos.iter().take(NAMED_IN_FAILURE_MAX);
    named
        .fold(Failure::new(ErrorCode::Conflict, what), |failure, video| failure.because(&video.title))
        .hint("mount the disk if it still works, or else give it up with `--lost`; `--lost --dry-run` lists all")
}
