//! Finds the [`Site`] of a folder or a server, so that processes on different machines can compare them.
//!
//! A file system is named by its machine's boot id and its disks. A share or an S3 server is named by its network addresses,
//! unless this machine serves it. All names are hashed, because every account may read those of the nodes. These functions block.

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
        return Site { machine: [machine_name()].into(), ..Site::default() };
    };

    let mount = Mount::of(&folder);
    if let Some(mount) = &mount
        && let Some(server) = mount.server()
    {
        let machine = machine_at(server, &addresses_of(server));
        return Site {
            machine,
            devices: [hashed(&mount.source)].into(),
            kind: SiteKind::Unidentified,
        };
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
    Site { machine: [machine_name()].into(), devices, kind }
}

/// Returns the site of a bucket. The buckets of a provider on the internet are independent of each other, but those of a server
/// on a private network may share its disk.
#[must_use]
pub fn site_of_bucket(server: &Authority, bucket: &str) -> Site {
    let addresses = addresses_of(server.host());
    let machine = machine_at(server.host(), &addresses);

    if machine.contains(&machine_name()) || addresses.iter().copied().any(is_private) {
        let port = server.port_u16().unwrap_or_default();
        Site {
            machine,
            devices: [hashed(&format!("port {port}"))].into(),
            kind: SiteKind::Unidentified,
        }
    } else {
        Site { machine, devices: [hashed(bucket)].into(), kind: SiteKind::Identified }
    }
}

/// Returns a site that stands for every share and bucket that is served at these addresses. Loopback is left out, since it means
/// another machine to whoever compares the site.
#[must_use]
pub fn site_of_servers(addresses: impl IntoIterator<Item = IpAddr>) -> Site {
    let reachable = addresses.into_iter().filter(|ip| !is_local_only(*ip));
    Site { machine: reachable.map(|ip| hashed(&ip.to_string())).collect(), ..Site::default() }
}

/// Returns the site that stands for all that the machine at `HOST:PORT` serves.
#[must_use]
pub fn site_of_servers_at(addr: &str) -> Site {
    let addresses = addr.parse::<Authority>().map(|addr| addresses_of(addr.host()));
    site_of_servers(addresses.unwrap_or_default())
}

/// Returns the topmost folder of the file system that has this path, or would have it. For example, that is `/media/usb` for
/// `/media/usb/films` while the disk is mounted, and `/` while it is not.
#[must_use]
pub fn mount_point_of(path: &Path) -> Option<PathBuf> {
    let (folder, device) = nearest_existing(path)?;
    let is_on_device = |above: &&Path| fs::metadata(above).is_ok_and(|it| it.dev() == device);
    folder.ancestors().take_while(is_on_device).last().map(Path::to_owned)
}

/// Returns the path or the nearest folder above it that exists, without links, and the number of its file system.
fn nearest_existing(path: &Path) -> Option<(PathBuf, u64)> {
    let path = std::path::absolute(path).ok()?;
    let existing = path.ancestors().find_map(|above| above.canonicalize().ok())?;
    let device = fs::metadata(&existing).ok()?.dev();
    Some((existing, device))
}

/// Returns the names of the machine that a host name leads to.
fn machine_at(host: &str, addresses: &BTreeSet<IpAddr>) -> BTreeSet<String> {
    let own = own_addresses();
    if addresses.iter().any(|ip| is_local_only(*ip) || own.contains(ip)) {
        let mut names = site_of_servers(own).machine;
        names.insert(machine_name());
        return names;
    }

    let mut names = site_of_servers(addresses.iter().copied()).machine;
    names.insert(hashed(&host.to_ascii_lowercase()));
    names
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
            machine: [machine_name()].into(),
            devices: ["sda".to_owned()].into(),
            kind: SiteKind::Identified,
        };
        assert_eq!(
            bucket("127.0.0.1:8333", "films").independence_from([&disk]),
            Independence::Unknown
        );
    }

    #[test]
    fn a_bucket_at_the_address_of_a_node_may_be_on_its_disk() {
        let node = site_of_servers_at("192.0.2.5:7400");

        assert_eq!(
            bucket("192.0.2.5:9000", "films").independence_from([&node]),
            Independence::Unknown
        );
        assert_eq!(
            bucket("192.0.2.6:9000", "films").independence_from([&node]),
            Independence::Independent
        );
    }

    #[test]
    fn two_buckets_are_independent_only_at_a_provider() {
        let compare = |server: &str| bucket(server, "a").independence_from([&bucket(server, "b")]);

        assert_eq!(compare("192.0.2.5:9000"), Independence::SharedDevice);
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
