//! The marks of 360-degree and stereo video in an init segment, by Google's Spherical Video V2.

use super::boxes::{find, find_in_visual_entry};

const SPHERE_BOX: &[u8; 4] = b"sv3d";
const STEREO_BOX: &[u8; 4] = b"st3d";

/// How the picture of a 360-degree video is laid onto a sphere.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Projection {
    Equirectangular,
    Cubemap,
}

impl Projection {
    #[must_use]
    pub fn of_init(init: &[u8]) -> Option<Self> {
        let projection = find(entry_box(init, SPHERE_BOX)?, b"proj")?;
        let kinds = [(b"equi", Self::Equirectangular), (b"cbmp", Self::Cubemap)];
        kinds.into_iter().find(|(kind, _)| find(projection, kind).is_some()).map(|(_, found)| found)
    }

    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Equirectangular => "equirectangular",
            Self::Cubemap => "cubemap",
        }
    }
}

/// Where a picture has its views for the left and the right eye.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StereoLayout {
    TopBottom,
    SideBySide,
}

impl StereoLayout {
    #[must_use]
    pub fn of_init(init: &[u8]) -> Option<Self> {
        // The mode follows the version and the flags of the box.
        match entry_box(init, STEREO_BOX)?.get(4)? {
            1 => Some(Self::TopBottom),
            2 => Some(Self::SideBySide),
            _ => None,
        }
    }

    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::TopBottom => "top-bottom",
            Self::SideBySide => "side-by-side",
        }
    }
}

/// The kind and the content of each box with such a mark, in the order that a sample entry has them.
pub fn spatial_boxes(init: &[u8]) -> impl Iterator<Item = (&'static [u8; 4], &[u8])> {
    [STEREO_BOX, SPHERE_BOX].into_iter().filter_map(|kind| Some((kind, entry_box(init, kind)?)))
}

fn entry_box<'a>(init: &'a [u8], kind: &[u8; 4]) -> Option<&'a [u8]> {
    find_in_visual_entry(find(find(init, b"moov")?, b"trak")?, kind)
}
