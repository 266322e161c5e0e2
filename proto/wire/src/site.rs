//! Converts [`Site`] and [`Independence`] to and from their messages.

use vs_core::site::{Independence, Site, SiteKind};

use crate::v1::{self, BackupIndependence, site::Kind};

impl From<Site> for v1::Site {
    fn from(Site { machine, addresses, devices, kind }: Site) -> Self {
        let kind = match kind {
            SiteKind::Unidentified => Kind::Unidentified,
            SiteKind::Identified => Kind::Identified,
            SiteKind::DeclaredRemote => Kind::DeclaredRemote,
            SiteKind::Volatile => Kind::Volatile,
        };
        Self {
            machine: Vec::from_iter(machine),
            addresses: Vec::from_iter(addresses),
            devices: Vec::from_iter(devices),
            kind: kind.into(),
        }
    }
}

impl From<&v1::Site> for Site {
    fn from(site: &v1::Site) -> Self {
        Self {
            machine: site.machine.iter().cloned().collect(),
            addresses: site.addresses.iter().cloned().collect(),
            devices: site.devices.iter().cloned().collect(),
            kind: match site.kind() {
                Kind::Unidentified => SiteKind::Unidentified,
                Kind::Identified => SiteKind::Identified,
                Kind::DeclaredRemote => SiteKind::DeclaredRemote,
                Kind::Volatile => SiteKind::Volatile,
            },
        }
    }
}

impl From<Independence> for BackupIndependence {
    fn from(independence: Independence) -> Self {
        match independence {
            Independence::Independent => Self::Independent,
            Independence::Unknown => Self::Unknown,
            Independence::SharedDevice => Self::SharedDevice,
            Independence::Volatile => Self::Volatile,
        }
    }
}

impl From<BackupIndependence> for Independence {
    fn from(independence: BackupIndependence) -> Self {
        match independence {
            BackupIndependence::Independent => Self::Independent,
            BackupIndependence::Unknown => Self::Unknown,
            BackupIndependence::SharedDevice => Self::SharedDevice,
            BackupIndependence::Volatile => Self::Volatile,
        }
    }
}
