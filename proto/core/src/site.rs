//! Where a copy is stored, and whether one failure can take two copies.
//!
//! [`Site::independence_from`] is the only rule for that. `vsctl verify`, the warnings of a backup run and the plans of disk
//! changes all ask it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The hardware beneath a folder or a bucket. Its names are opaque, and hold only until that machine restarts.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Site {
    /// The names of its machine: the boot id if it was seen from there, or else the addresses of its server.
    pub machine: BTreeSet<String>,
    /// The network addresses of its machine, if it was seen from there. They match only a server's names, because many machines
    /// have the same address on a bridge of their own.
    pub addresses: BTreeSet<String>,
    /// What it is known to be on: a file system and its disks, a share, an S3 server or a provider's bucket.
    pub devices: BTreeSet<String>,
    pub kind: SiteKind,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum SiteKind {
    /// It may be on any disk of its machine.
    #[default]
    Unidentified,
    /// All its devices are known.
    Identified,
    /// Its owner has declared that it is stored elsewhere, although this machine serves it.
    DeclaredRemote,
    /// It does not outlast a restart: memory, or the library of `vsd dev`.
    Volatile,
}

/// Whether a copy survives the failures that take other copies. The variants are ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Independence {
    Independent,
    /// It is on the machine of another copy, and the disk of one of them is not identified.
    Unknown,
    SharedDevice,
    Volatile,
}

impl Site {
    /// Judges whether a copy here adds to the copies at `others`.
    #[must_use]
    pub fn independence_from<'a>(
        &self,
        others: impl IntoIterator<Item = &'a Self>,
    ) -> Independence {
        if self.kind == SiteKind::Volatile {
            return Independence::Volatile;
        }
        let judged = others.into_iter().map(|other| self.compare(other));
        judged.max().unwrap_or(Independence::Independent)
    }

    fn compare(&self, other: &Self) -> Independence {
        use SiteKind::{DeclaredRemote, Identified, Unidentified, Volatile};

        if !self.is_on_machine_of(other) {
            return Independence::Independent;
        }
        if !self.devices.is_disjoint(&other.devices) {
            return Independence::SharedDevice;
        }
        match (self.kind, other.kind) {
            // Two places that one machine passes on may end on the same remote disk.
            (DeclaredRemote, DeclaredRemote) => Independence::Unknown,
            (DeclaredRemote | Volatile, _) | (_, DeclaredRemote | Volatile) => {
                Independence::Independent
            }
            (Identified, Identified) => Independence::Independent,
            (Unidentified, _) | (_, Unidentified) => Independence::Unknown,
        }
    }

    fn is_on_machine_of(&self, other: &Self) -> bool {
        !self.machine.is_disjoint(&other.machine)
            || !self.machine.is_disjoint(&other.addresses)
            || !self.addresses.is_disjoint(&other.machine)
    }

    /// Applies the owner's declaration that the site is remote, if there is one. No declaration makes memory durable.
    #[must_use]
    pub fn with_declaration(self, is_remote: bool) -> Self {
        if is_remote && self.kind != SiteKind::Volatile {
            Self { kind: SiteKind::DeclaredRemote, ..self }
        } else {
            self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{
        Independence::{Independent, SharedDevice, Unknown},
        SiteKind::{DeclaredRemote, Identified, Unidentified, Volatile},
        *,
    };

    fn site(machine: &str, devices: &[&str], kind: SiteKind) -> Site {
        let devices = devices.iter().map(ToString::to_string).collect();
        Site { machine: [machine.to_owned()].into(), devices, kind, ..Site::default() }
    }

    #[test]
    fn identified_disks_are_compared() {
        let library = [site("a", &["sda"], Identified)];

        assert_eq!(
            site("a", &["sda", "sdb"], Identified).independence_from(&library),
            SharedDevice
        );
        assert_eq!(site("a", &["sdb"], Identified).independence_from(&library), Independent);
        assert_eq!(site("b", &["sda"], Identified).independence_from(&library), Independent);
    }

    #[test]
    fn an_unidentified_disk_is_independent_only_on_another_machine() {
        let known = site("a", &["sda"], Identified);
        let unknown = site("a", &["pool"], Unidentified);

        assert_eq!(known.independence_from([&unknown]), Unknown);
        assert_eq!(unknown.independence_from([&known]), Unknown);
        assert_eq!(site("b", &["pool"], Unidentified).independence_from([&unknown]), Independent);
    }

    #[test]
    fn a_disk_is_on_the_machine_of_a_server_that_has_its_address() {
        let disk_of = |machine| Site {
            addresses: ["192.0.2.5".to_owned()].into(),
            ..site(machine, &["sda"], Identified)
        };
        let share = site("192.0.2.5", &["share"], Unidentified);

        assert_eq!(disk_of("a").independence_from([&share]), Unknown);
        assert_eq!(share.independence_from([&disk_of("a")]), Unknown);
        assert_eq!(disk_of("a").independence_from([&disk_of("b")]), Independent);
    }

    #[test]
    fn the_worst_comparison_decides() {
        let others = [site("b", &[], Unidentified), site("a", &["sda"], Identified)];
        assert_eq!(site("a", &["sda"], Identified).independence_from(&others), SharedDevice);
    }

    #[test]
    fn memory_is_no_copy_whatever_is_declared() {
        let memory = site("a", &["tmpfs"], Volatile);

        assert_eq!(memory.independence_from([]), Independence::Volatile);
        assert_eq!(memory.with_declaration(true).independence_from([]), Independence::Volatile);
    }

    #[test]
    fn a_declaration_settles_only_what_is_not_known() {
        let remote = site("a", &["gateway"], Unidentified).with_declaration(true);

        assert_eq!(remote.independence_from(&[site("a", &["sda"], Identified)]), Independent);
        assert_eq!(
            remote.independence_from(&[site("a", &["gateway"], Unidentified)]),
            SharedDevice
        );
        assert_eq!(remote.independence_from(&[site("a", &["other"], DeclaredRemote)]), Unknown);
    }
}
