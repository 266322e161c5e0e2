//! Lists the folder `VIDEO_TS` in the image of a DVD.
//!
//! A DVD has two file systems for the same files, UDF and ISO 9660 (ECMA-119). The second is much the
//! simpler one, so only that is read. A Blu-ray has only UDF.

use std::{fs::File, io, ops::Range, os::unix::fs::FileExt, path::Path};

use super::piece::Piece;

pub(crate) const SECTOR_BYTES: u64 = 2048;
/// Where the descriptors of the volume begin, and how many of them are read.
const DESCRIPTOR_SECTORS: Range<u64> = 16..32;
/// How the primary descriptor of ISO 9660 begins, and the first one of UDF.
const PRIMARY_MAGIC: &[u8] = b"\x01CD001";
const UDF_MAGIC: &[u8] = b"\x00BEA01";
const ROOT_RECORD_AT: usize = 156;
/// A DVD has at most 99 title sets of 12 files.
const DIRECTORY_BYTES_MAX: u64 = 1 << 20;

/// Why an image gives no video.
#[derive(Debug)]
pub(crate) enum ImageError {
    /// It is a data disc.
    NoDvd,
    /// It has a folder `BDMV`, or only a file system that is not read.
    MayBeBluRay,
    Damaged,
    Unreadable(io::Error),
}

impl From<io::Error> for ImageError {
    fn from(error: io::Error) -> Self {
        if error.kind() == io::ErrorKind::UnexpectedEof {
            Self::Damaged
        } else {
            Self::Unreadable(error)
        }
    }
}

/// One entry of a directory.
#[derive(Debug)]
struct Record {
    name: String,
    range: Range<u64>,
}

impl Record {
    /// ECMA-119, 9.1. The numbers are there in both byte orders.
    fn parse(bytes: &[u8]) -> Option<Self> {
        let number_at =
            |at: usize| Some(u64::from(u32::from_le_bytes(*bytes.get(at..)?.first_chunk()?)));
        let start = number_at(2)? * SECTOR_BYTES;
        let name = bytes.get(33..33 + usize::from(*bytes.get(32)?))?;

        // A name ends with the version of its file, as in `;1`.
        let name = String::from_utf8_lossy(name).split(';').next()?.to_owned();
        Some(Self { name, range: start..start + number_at(10)? })
    }
}

/// The files in `VIDEO_TS`. `None` for a file that is no image of a disc, whatever it is called.
pub(crate) fn video_files(path: &Path) -> Result<Option<Vec<Piece>>, ImageError> {
    let file = File::open(path)?;
    let sector = |number| read(&file, &(number * SECTOR_BYTES..(number + 1) * SECTOR_BYTES)).ok();
    let descriptors: Vec<_> = DESCRIPTOR_SECTORS.map_while(sector).collect();
    let Some(primary) = descriptors.iter().find(|bytes| bytes.starts_with(PRIMARY_MAGIC)) else {
        let is_udf = descriptors.iter().any(|bytes| bytes.starts_with(UDF_MAGIC));
        return if is_udf { Err(ImageError::MayBeBluRay) } else { Ok(None) };
    };

    let root = Record::parse(&primary[ROOT_RECORD_AT..]).ok_or(ImageError::Damaged)?;
    let top = entries(&file, &root)?;
    let find = |name| top.iter().find(|entry| entry.name.eq_ignore_ascii_case(name));
    let otherwise =
        if find("BDMV").is_some() { ImageError::MayBeBluRay } else { ImageError::NoDvd };
    let folder = find("VIDEO_TS").ok_or(otherwise)?;

    let image_bytes = file.metadata()?.len();
    let piece = |Record { name, range }| match range.end <= image_bytes {
        true => Ok(Piece { name, path: path.to_owned(), range: Some(range) }),
        false => Err(ImageError::Damaged),
    };
    entries(&file, folder)?.into_iter().map(piece).collect::<Result<_, _>>().map(Some)
}

fn entries(file: &File, directory: &Record) -> Result<Vec<Record>, ImageError> {
    let mut records = Vec::new();

    // No record crosses a sector, and the rest of a sector has zeros.
    for mut rest in
        read(file, &directory.range)?.chunks(SECTOR_BYTES.try_into().unwrap_or(usize::MAX))
    {
        while let Some(&length) = rest.first().filter(|length| **length > 0) {
            let (record, after) =
                rest.split_at_checked(length.into()).ok_or(ImageError::Damaged)?;
            records.push(Record::parse(record).ok_or(ImageError::Damaged)?);
            rest = after;
        }
    }
    Ok(records)
}

fn read(file: &File, range: &Range<u64>) -> Result<Vec<u8>, ImageError> {
    let length = Some(range.end - range.start).filter(|bytes| *bytes <= DIRECTORY_BYTES_MAX);
    let length = length.and_then(|bytes| usize::try_from(bytes).ok()).ok_or(ImageError::Damaged)?;
    let mut bytes = vec![0; length];
    file.read_exact_at(&mut bytes, range.start)?;
    Ok(bytes)
}

#[cfg(test)]
pub(super) mod tests {
    use std::fs;

    use rand::{RngExt, SeedableRng, rngs::StdRng};

    use super::*;

    const SECTOR: usize = 2048;
    const ROOT_SECTOR: usize = 17;

    fn record(name: &str, sector: usize, bytes: usize) -> Vec<u8> {
        let mut record = vec![0; 33];
        record[0] = u8::try_from(33 + name.len()).unwrap();
        record[2..6].copy_from_slice(&u32::try_from(sector).unwrap().to_le_bytes());
        record[10..14].copy_from_slice(&u32::try_from(bytes).unwrap().to_le_bytes());
        record[32] = u8::try_from(name.len()).unwrap();
        [record, name.into()].concat()
    }

    /// An image with these files in one folder. Each is shorter than a sector.
    pub(in super::super) fn image_of(folder: &str, files: &[(&str, &str)]) -> Vec<u8> {
        let mut primary = PRIMARY_MAGIC.to_vec();
        primary.resize(ROOT_RECORD_AT, 0);
        primary.extend(record("\0", ROOT_SECTOR, SECTOR));
        let listed = (ROOT_SECTOR + 2..).zip(files);
        let listing =
            listed.flat_map(|(at, (name, text))| record(&format!("{name};1"), at, text.len()));

        let mut sectors = vec![Vec::new(); 16];
        sectors.extend([primary, record(folder, ROOT_SECTOR + 1, SECTOR), listing.collect()]);
        sectors.extend(files.iter().map(|(_, text)| text.as_bytes().to_vec()));
        sectors.iter_mut().for_each(|sector| sector.resize(SECTOR, 0));
        sectors.concat()
    }

    #[test]
    fn a_damaged_image_never_names_bytes_that_it_does_not_have() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("disc.iso");
        let whole = image_of("VIDEO_TS", &[("VTS_01_1.VOB", "film")]);
        let mut random = StdRng::seed_from_u64(1);

        for _ in 0..2_000 {
            let mut bytes = whole.clone();
            let record_at =
                [16 * SECTOR + ROOT_RECORD_AT, 17 * SECTOR, 18 * SECTOR][random.random_range(0..3)];
            bytes[record_at + random.random_range(0..48)] = random.random();
            bytes.truncate(whole.len() - random.random_range(0..2 * SECTOR));
            fs::write(&path, &bytes).unwrap();

            for piece in video_files(&path).into_iter().flatten().flatten() {
                assert!(piece.range.unwrap().end <= bytes.len() as u64);
            }
        }
    }
}
