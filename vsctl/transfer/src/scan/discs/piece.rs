//! A file of a disc, which is either a file of its own or a range of an image.

use std::{
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    ops::Range,
    path::{Path, PathBuf},
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// The file name, such as `VTS_01_1.VOB`.
    pub name: String,
    pub path: PathBuf,
    /// The piece's byte range in the image at `path`. `None` for the whole file, however long that becomes.
    pub range: Option<Range<u64>>,
}

impl Piece {
    pub(crate) fn whole(path: &Path) -> Self {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        Self { name, path: path.to_owned(), range: None }
    }

    pub(crate) fn bytes(&self) -> io::Result<u64> {
        match &self.range {
            Some(range) => Ok(range.end - range.start),
            None => Ok(self.path.metadata()?.len()),
        }
    }

    /// Reads from this offset to its end.
    pub(crate) fn reader_at(&self, offset: u64) -> io::Result<impl Read + use<>> {
        let range = self.range.clone().unwrap_or(0..u64::MAX);
        let start = range.start.saturating_add(offset);

        let mut file = File::open(&self.path)?;
        file.seek(SeekFrom::Start(start))?;
        Ok(file.take(range.end.saturating_sub(start)))
    }
}
