//! Finds the video files of a DVD in a `VIDEO_TS` folder or in an image. `VTS_02_1.VOB` is the first
//! part of title set 2, and part 0 is its menu.
//!
//! The path of a disc stands for its largest title set. `DISC/VTS_02`, which is no file, stands for another one.

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    fs,
    io::Read,
    path::{Path, PathBuf},
};

use vs_core::error::{ErrorCode, Failure};
use vs_library::files::kinds::lowercase_extension;

use super::{
    image::{self, ImageError, SECTOR_BYTES},
    piece::Piece,
};
use crate::scan::unreadable::{unlistable, unreadable};

/// The first bytes of the index of a title set.
const INDEX_MAGIC: &[u8; 12] = b"DVDVIDEO-VTS";
/// Where the index names the sector of its map of the title's units.
const UNIT_MAP_POINTER: u64 = 0xe4;
/// The number of sectors of a title that are checked for copy protection.
const SECTORS_CHECKED: u64 = 64;

#[derive(Debug)]
pub struct Dvd {
    /// The parts of the title set that was opened, in order.
    pub title: Vec<Piece>,
    /// The numbers of the other title sets.
    other_sets: Vec<u8>,
    files: Vec<Piece>,
}

impl Dvd {
    /// `None` for a path that is neither such a folder, an image, nor a title of one.
    pub fn open(path: &Path) -> Result<Option<Self>, Failure> {
        let (path, set) =
            split_title_path(path).map_or((path, None), |(disc, set)| (disc, Some(set)));

        if path.is_dir() {
            let files = fs::read_dir(path).and_then(|entries| {
                entries.map(|entry| Ok(Piece::whole(&entry?.path()))).collect()
            });
            let files = files.map_err(|error| unlistable(path, &error))?;
            return Ok(Self::of(files, set));
        }
        if !is_image_name(path) || !path.is_file() {
            return Ok(None);
        }

        let Some(files) = image::video_files(path).map_err(|why| refusal(path, why))? else {
            return Ok(None);
        };
        let dvd = Self::of(files, set).ok_or_else(|| refusal(path, ImageError::NoDvd))?;
        if dvd.is_scrambled() {
            return Err(Failure::new(
                ErrorCode::MediaRejected,
                format!("{} is copy-protected", path.display()),
            )
            .because("its video is scrambled, and would not play")
            .hint("upload a copy without copy protection"));
        }
        Ok(Some(dvd))
    }

    /// Without `wanted`, it opens the largest title set.
    fn of(files: Vec<Piece>, wanted: Option<u8>) -> Option<Self> {
        let mut numbered = BTreeMap::new();
        for file in &files {
            if let Some((set, part @ 1..)) = set_and_part(&file.name) {
                numbered.insert((set, part), file.clone());
            }
        }

        let mut sets = BTreeMap::<u8, Vec<Piece>>::new();
        for ((set, _), part) in numbered {
            sets.entry(set).or_default().push(part);
        }

        let (largest, _) = sets.iter().min_by_key(|(_, parts)| Reverse(bytes_of(parts)))?;
        let opened = wanted.unwrap_or(*largest);
        let title = sets.remove(&opened)?;
        sets.retain(|_, parts| parts.first().is_some_and(|first| first.bytes().ok() != Some(0)));

        Some(Self { title, other_sets: sets.into_keys().collect(), files })
    }

    /// Returns the paths that stand for the other title sets of this disc.
    pub(crate) fn other_titles(&self, disc: &Path) -> Vec<PathBuf> {
        self.other_sets.iter().map(|set| disc.join(format!("VTS_{set:02}"))).collect()
    }

    /// The name of the first part that is missing from the title.
    pub(crate) fn missing_part(&self) -> Option<String> {
        let numbered = self.title.iter().filter_map(|part| set_and_part(&part.name));
        let (expected, (set, _)) =
            (1_u8..).zip(numbered).find(|(expected, (_, part))| part != expected)?;
        Some(format!("VTS_{set:02}_{expected}.VOB"))
    }

    /// Whether the index of the title, `VTS_02_0.IFO`, names video beyond the end of its parts.
    /// False without a readable index.
    pub fn is_cut_off(&self) -> bool {
        let last_sector = self.index().and_then(last_unit_sector);
        last_sector.is_some_and(|sector| sector * SECTOR_BYTES >= bytes_of(&self.title))
    }

    fn index(&self) -> Option<&Piece> {
        let (set, _) = set_and_part(&self.title.first()?.name)?;
        let name = format!("VTS_{set:02}_0.IFO");
        self.files.iter().find(|file| file.name.eq_ignore_ascii_case(&name))
    }

    /// Each sector is a pack of MPEG-PS, and two bits of its first packet say whether it is scrambled.
    fn is_scrambled(&self) -> bool {
        let Some(part) = self.title.first() else { return false };
        let is_scrambled_video = |head: [u8; 21]| match head {
            [0, 0, 1, 0xba, .., 0, 0, 1, 0xe0, _, _, flags] => flags & 0x30 != 0,
            _ => false,
        };
        let mut heads = (0..SECTORS_CHECKED).map_while(|nth| bytes_at(part, nth * SECTOR_BYTES));
        heads.any(is_scrambled_video)
    }
}

/// Returns the disc and the number of the title set, if the path stands for one.
pub(crate) fn split_title_path(path: &Path) -> Option<(&Path, u8)> {
    let set = path.file_name()?.to_str()?.strip_prefix("VTS_")?.parse().ok()?;
    if path.exists() { None } else { Some((path.parent()?, set)) }
}

/// Why no video is read from a file, if it is the image of a disc that is no DVD.
pub(crate) fn other_disc(path: &Path) -> Option<Failure> {
    match is_image_name(path).then(|| image::video_files(path))? {
        Err(why @ (ImageError::NoDvd | ImageError::MayBeBluRay)) => Some(refusal(path, why)),
        _ => None,
    }
}

/// Whether a file is the image of a disc that may have video, which only its folder would give.
pub(crate) fn may_be_bluray_image(path: &Path) -> bool {
    is_image_name(path) && matches!(image::video_files(path), Err(ImageError::MayBeBluRay))
}

fn is_image_name(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("iso"))
}

/// Whether the file is a part, a menu or an index of a DVD.
pub(crate) fn is_disc_file(path: &Path) -> bool {
    let as_video = path.with_extension("VOB");
    let name = as_video.file_name().unwrap_or_default().to_string_lossy();
    let has_disc_stem = set_and_part(&name).is_some() || name.eq_ignore_ascii_case("VIDEO_TS.VOB");

    has_disc_stem && ["bup", "ifo", "vob"].contains(&lowercase_extension(path).as_str())
}

fn refusal(image: &Path, why: ImageError) -> Failure {
    let what = format!("cannot read a video from {}", image.display());
    match why {
        ImageError::NoDvd | ImageError::MayBeBluRay => Failure::new(ErrorCode::MediaRejected, what)
            .because("it is not a video DVD image")
            .hint("if it is a Blu-ray image, mount or unpack it, and upload its folder"),
        ImageError::Damaged => Failure::new(ErrorCode::MediaRejected, what)
            .because("it is truncated or damaged")
            .hint("recreate the image, or unpack what is left of it and upload that folder"),
        ImageError::Unreadable(error) => unreadable(image, &error),
    }
}

fn bytes_of(parts: &[Piece]) -> u64 {
    parts.iter().flat_map(Piece::bytes).sum()
}

fn bytes_at<const N: usize>(file: &Piece, offset: u64) -> Option<[u8; N]> {
    let mut bytes = [0; N];
    file.reader_at(offset).ok()?.read_exact(&mut bytes).ok().map(|()| bytes)
}

/// Where the last unit of the title begins. The map has the offset of its own last byte, and then a
/// sector for each unit.
fn last_unit_sector(index: &Piece) -> Option<u64> {
    let number_at =
        |offset| bytes_at(index, offset).map(|bytes| u64::from(u32::from_be_bytes(bytes)));

    bytes_at(index, 0).filter(|magic| magic == INDEX_MAGIC)?;
    let map = number_at(UNIT_MAP_POINTER).filter(|sector| *sector > 0)? * SECTOR_BYTES;
    let last_byte = number_at(map).filter(|offset| *offset >= 7)?;
    number_at(map + last_byte - 3)
}

fn set_and_part(name: &str) -> Option<(u8, u8)> {
    let name = name.to_ascii_uppercase();
    let (set, part) = name.strip_prefix("VTS_")?.strip_suffix(".VOB")?.split_once('_')?;
    Some((set.parse().ok()?, part.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use std::io;

    use super::*;
    use crate::scan::discs::image::tests::image_of;

    const FILES: [(&str, &str); 4] = [
        ("VTS_01_1.VOB", "logo"),
        ("VTS_02_0.VOB", "a long menu"),
        ("VTS_02_1.VOB", "012"),
        ("VTS_02_2.VOB", "345"),
    ];

    #[test]
    fn an_image_gives_its_largest_title_and_paths_for_the_others() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("Fern's Hollow.ISO");
        fs::write(&path, image_of("VIDEO_TS", &FILES)).unwrap();

        let dvd = Dvd::open(&path).unwrap().unwrap();
        let read = |piece: &Piece| io::read_to_string(piece.reader_at(1).unwrap()).unwrap();
        assert_eq!(Vec::from_iter(dvd.title.iter().map(read)), ["12", "45"]);

        assert_eq!(dvd.other_titles(&path), [path.join("VTS_01")]);
        let other = Dvd::open(&path.join("VTS_01")).unwrap().unwrap();
        assert_eq!(Vec::from_iter(other.title.iter().map(read)), ["ogo"]);
    }

    #[test]
    fn other_images_are_refused_with_a_hint() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("disc.iso");
        let whole = image_of("VIDEO_TS", &FILES);
        let mut scrambled = image_of("VIDEO_TS", &[("VTS_01_1.VOB", &"-".repeat(21))]);
        let pack = scrambled.len() - 2048;
        scrambled[pack..pack + 4].copy_from_slice(&[0, 0, 1, 0xba]);
        scrambled[pack + 14..pack + 21].copy_from_slice(&[0, 0, 1, 0xe0, 7, 0xec, 0x91]);

        for bytes in [image_of("BDMV", &FILES), whole[..whole.len() - 2048].to_vec(), scrambled] {
            fs::write(&path, bytes).unwrap();
            let failure = Dvd::open(&path).unwrap_err();
            assert!(failure.what.contains("disc.iso") && failure.hint.is_some(), "{failure}");
        }

        fs::write(&path, "a video with a wrong name").unwrap();
        assert!(Dvd::open(&path).unwrap().is_none());
    }
}
