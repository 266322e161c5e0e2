//! On how many disks the videos of one machine are. Every screen goes by this rule.

use crate::v1::{self, DiskState};

/// Returns the node that stores the whole library, unless several share it.
#[must_use]
pub fn lone_storage_node(nodes: &[v1::NodeInfo]) -> Option<&v1::NodeInfo> {
    let mut storing = nodes.iter().filter(|node| node.has_role("storage") && !node.is_removed());
    let first = storing.next()?;
    storing.next().is_none().then_some(first)
}

/// Returns on how many disks each video is, if one node stores the library. A second copy counts once it was counted.
#[must_use]
pub fn disk_copies(nodes: &[v1::NodeInfo]) -> Option<u32> {
    let disks = lone_storage_node(nodes)?.report.as_ref()?.disks.as_ref()?;
    Some(if disks.is_mirrored() { 2 } else { 1 })
}

impl v1::DisksReport {
    /// Whether every video was counted on two disks, and new ones go to two.
    #[must_use]
    pub fn is_mirrored(&self) -> bool {
        let mut disks =
            self.dirs.iter().filter(|dir| dir.is_reliable()).map(|dir| dir.failure_domain);
        let has_two_disks = disks.next().is_some_and(|first| disks.any(|other| other != first));
        self.copies == Some(2) && self.is_counted && self.degraded_videos == 0 && has_two_disks
    }
}

impl v1::DirReport {
    /// Whether it takes new chunks, as far as it has room.
    #[must_use]
    pub fn keeps_copies(&self) -> bool {
        matches!(self.state(), DiskState::Ok | DiskState::Full | DiskState::Slow)
    }

    /// Whether its chunks can be read.
    #[must_use]
    pub fn is_readable(&self) -> bool {
        !matches!(self.state(), DiskState::Failed | DiskState::Absent)
    }

    fn is_reliable(&self) -> bool {
        self.keeps_copies() || self.state() == DiskState::Draining
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(copies: Option<u64>, degraded_videos: u64, second: DiskState) -> v1::NodeInfo {
        let dir = |failure_domain, state: DiskState| v1::DirReport {
            failure_domain,
            state: state.into(),
            ..Default::default()
        };
        let dirs = vec![dir(0, DiskState::Ok), dir(1, second)];
        let disks = v1::DisksReport {
            dirs,
            copies,
            degraded_videos,
            is_counted: true,
            ..Default::default()
        };
        let report = v1::NodeReport { disks: Some(disks), ..Default::default() };
        v1::NodeInfo {
            roles: vec!["storage".to_owned()],
            report: Some(report),
            ..Default::default()
        }
    }

    #[test]
    fn only_a_whole_mirror_of_one_machine_counts_twice() {
        let mirror = node(Some(2), 0, DiskState::Ok);
        assert_eq!(disk_copies(std::slice::from_ref(&mirror)), Some(2));
        assert_eq!(disk_copies(&[mirror.clone(), mirror]), None);

        assert_eq!(disk_copies(&[node(None, 0, DiskState::Ok)]), Some(1));
        assert_eq!(disk_copies(&[node(Some(2), 3, DiskState::Ok)]), Some(1));
        assert_eq!(disk_copies(&[node(Some(2), 0, DiskState::Failed)]), Some(1));
    }
}
