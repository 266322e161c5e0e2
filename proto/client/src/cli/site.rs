//! Finds the [`Site`] of a folder or a server, so that processes on different machines can compare them.
//!
//! A file system is named by its machine's boot id and its disks. A share or an S3 server is named by its network addresses,
//! unless this machine serves it. Names are hashed so that they can be compared without being shown, although an address can be
//! guessed from its hash. These functions block.

use std::{
    collections::BTreeSet,
    fs,
    net::IpAddr,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
};

use hyper::http::uri::Authority;
use vs_core::{
    hash::Hash,
    site::{Site, SiteKind},
};

use super::{
    addresses::{addresses_of, is_private, own_addresses},
    block_device::{Mount, disks_of},
};

/// The file with the kernel's boot id, which differs between machines but is shared by the containers of one machine.
const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";
/// The kernel's names of the block devices that are memory begin with one of these.
const MEMORY_DEVICES: [&str; 2] = ["zram", "ram"];

/// Returns a name that all processes of this machine share. It is the same on all machines that do not tell theirs.
#[must_use]
pub fn machine_name() -> String {
    Hash::of(&fs::read(BOOT_ID).unwrap_or_default()).short()
}

/// Returns the site of the file system that has this path, or would have it.
#[must_use]
pub fn site_of_path(path: &Path) -> Site {
    let Some((folder, device)) = nearest_existing(path) else {
        return this_machine();
    };

    let mount = Mount::of(&folder);
    if let Some(mount) = &mount
        && let Some(server) = mount.server()
    {
        let devices = [hashed(&mount.source)].into();
        return Site { devices, ..machine_at(server, &addresses_of(server)) };
    }

    let disks = disks_of(&folder);
    let is_memory_device = |disk: &String| MEMORY_DEVICES.iter().any(|name| disk.starts_with(name));
    let kind = match mount {
        Some(mount) if mount.is_in_memory() => SiteKind::Volatile,
        // The name of a pool does not tell which disks it has.
        Some(mount) if mount.is_zfs() => SiteKind::Unidentified,
        _ if disks.is_empty() => SiteKind::Unidentified,
        _ if disks.iter().any(is_memory_device) => SiteKind::Volatile,
        _ => SiteKind::Identified,
    };
    let devices = disks.iter().chain([&device.to_string()]).map(|name| hashed(name)).collect();
    Site { devices, kind, ..this_machine() }
}

/// Returns the site of a bucket. The buckets of a provider on the internet are independent of each other, but those of a server
/// on a private network may share its disk.
#[must_use]
pub fn site_of_bucket(server: &Authority, bucket: &str) -> Site {
    let addresses = addresses_of(server.host());
    let site = machine_at(server.host(), &addresses);

    if site.machine.contains(&machine_name()) || addresses.iter().copied().any(is_private) {
        let port = server.port_u16().unwrap_or_default();
        Site { devices: [hashed(&format!("port {port}"))].into(), ..site }
    } else {
        Site { devices: [hashed(bucket)].into(), kind: SiteKind::Identified, ..site }
    }
}

/// Returns a site that stands for every share and bucket that is served at these addresses.
#[must_use]
pub fn site_of_servers(addresses: &BTreeSet<IpAddr>) -> Site {
    Site { addresses: names_of(addresses), ..Site::default() }
}

/// Returns the site that stands for all that the machine at `HOST:PORT` serves.
#[must_use]
pub fn site_of_servers_at(addr: &str) -> Site {
    let addresses = addr.parse::<Authority>().map(|addr| addresses_of(addr.host()));
    site_of_servers(&addresses.unwrap_or_default())
}

/// Names the mount that has this path, or would have it. For example, that is `/media/usb` for `/media/usb/films` while the disk is
/// mounted, and `/` while it is not.
///
/// A container's volume is a mount even if the disk behind it is absent. So the folder that is mounted follows in brackets, as in
/// `/backup[/media/usb]`, unless it is the top of its file system.
#[must_use]
pub fn mount_point_of(path: &Path) -> Option<String> {
    // systemd's `ReadWritePaths` mounts a folder of the disk once more, so the topmost folder of the device counts.
    let (folder, device) = nearest_existing(path)?;
    let is_on_device = |above: &&Path| fs::metadata(above).is_ok_and(|it| it.dev() == device);
    let top = folder.ancestors().take_while(is_on_device).last()?;

    Some(match Mount::of(top) {
        Some(mount) if mount.root != "/" => format!("{}[{}]", top.display(), mount.root),
        Some(_) | None => top.display().to_string(),
    })
}

/// Returns the path or the nearest folder above it that exists, without links, and the number of its file system.
fn nearest_existing(path: &Path) -> Option<(PathBuf, u64)> {
    let path = std::path::absolute(path).ok()?;
    let existing = path.ancestors().find_map(|above| above.canonicalize().ok())?;
    let device = fs::metadata(&existing).ok()?.dev();
    Some((existing, device))
}

/// Returns a site on an unidentified disk of this machine.
fn this_machine() -> Site {
    Site { machine: [machine_name()].into(), ..site_of_servers(&own_addresses()) }
}

/// Returns a site on an unidentified disk of the machine that a host name leads to.
fn machine_at(host: &str, addresses: &BTreeSet<IpAddr>) -> Site {
    let own = own_addresses();
    if addresses.iter().any(|ip| is_local_only(*ip) || own.contains(ip)) {
        return this_machine();
    }

    let mut machine = names_of(addresses);
    machine.insert(hashed(&host.to_ascii_lowercase()));
    Site { machine, ..Site::default() }
}

/// Loopback is left out, since it means another machine to whoever compares the names.
fn names_of(addresses: &BTreeSet<IpAddr>) -> BTreeSet<String> {
    let reachable = addresses.iter().filter(|ip| !is_local_only(**ip));
    reachable.map(|ip| hashed(&ip.to_string())).collect()
}

fn is_local_only(ip: IpAddr) -> bool {
    ip.is_loopback() || ip.is_unspecified()
}

fn hashed(name: &str) -> String {
    Hash::of(name.as_bytes()).short()
}

#[cfg(test)]
mod tests {
    use vs_core::site::Independence;

    use super::*;

    fn bucket(server: &str, name: &str) -> Site {
        site_of_bucket(&server.parse().expect("it is a host and a port"), name)
    }

    #[test]
    fn a_bucket_on_loopback_may_be_on_any_disk_of_this_machine() {
        let disk = Site {
            devices: ["sda".to_owned()].into(),
            kind: SiteKind::Identified,
            ..this_machine()
        };
        assert_eq!(
            bucket("127.0.0.1:8333", "films").independence_from([&disk]),
            Independence::Unknown
        );
    }

    #[test]
    fn a_bucket_at_the_address_of_a_node_may_be_on_its_disk() {
        let node = site_of_servers_at("198.51.100.5:7400");

        assert_eq!(
            bucket("198.51.100.5:9000", "films").independence_from([&node]),
            Independence::Unknown
        );
        assert_eq!(
            bucket("198.51.100.6:9000", "films").independence_from([&node]),
            Independence::Independent
        );
    }

    #[test]
    fn two_buckets_are_independent_only_at_a_provider() {
        let compare = |server: &str| bucket(server, "a").independence_from([&bucket(server, "b")]);

        assert_eq!(compare("198.51.100.5:9000"), Independence::SharedDevice);
        assert_eq!(compare("[2001:db8::1]:443"), Independence::Independent);
    }

    #[test]
    fn a_folder_that_is_yet_to_be_made_is_on_the_file_system_of_its_parent() {
        let parent = tempfile::tempdir().expect("a folder is created");
        let missing = parent.path().join("a/b");

        assert_eq!(site_of_path(&missing), site_of_path(parent.path()));
        assert_eq!(mount_point_of(&missing), mount_point_of(parent.path()));
        assert_eq!(mount_point_of(Path::new("/proc/self/missing")), Some("/proc".into()));
    }
}
