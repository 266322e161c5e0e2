//! Conversions for kept files.

use vs_core::{hash::Hash, id::VideoId, text::counted};
use vs_library::{
    file_names::portable_name,
    folder::{FOLDER_TAG, FolderPath},
    kept::{
        Content, Extent, KeptFile, KeptFiles, Pack,
        archive::Entry,
        folder_around,
        gaps::Gaps,
        path::KeptPath,
        tree::TreeFile,
        version::{UploadedAs, Version},
    },
    naming::VideoFacts,
};

use crate::{hash_from_wire, v1};

impl From<v1::KeptFiles> for KeptFiles {
    fn from(kept: v1::KeptFiles) -> Self {
        // An invalid id stands for a video that does not exist, and so is refused like one.
        let id = |text: &String| text.parse().unwrap_or(VideoId::from_random([0; 16]));
        let pack = |pack: v1::Pack| Pack {
            videos: pack.videos.iter().map(id).collect(),
            has_previews: pack.has_previews,
        };

        Self {
            origin: FolderPath::of_tag(&kept.origin),
            files: kept.files.into_iter().map(Into::into).collect(),
            pack: kept.pack.map(pack),
        }
    }
}

impl From<KeptFiles> for v1::KeptFiles {
    fn from(kept: KeptFiles) -> Self {
        let pack = |pack: Pack| v1::Pack {
            videos: pack.videos.iter().map(VideoId::to_string).collect(),
            has_previews: pack.has_previews,
        };

        Self {
            origin: kept.origin.as_str().to_owned(),
            files: kept.files.into_iter().map(Into::into).collect(),
            pack: kept.pack.map(pack),
        }
    }
}

impl From<v1::KeptFile> for KeptFile {
    fn from(file: v1::KeptFile) -> Self {
        let content = match &file.part {
            _ if file.is_empty_folder => Content::EmptyFolder,
            _ if file.is_container => Content::Container,
            Some(extent) => Content::Part(extent.into()),
            None => Content::Whole,
        };
        Self {
            packed_as: (!file.packed_as.is_empty()).then(|| KeptPath::new(&file.packed_as)),
            version: file.version.map(Into::into),
            ..Self::new(KeptPath::new(&file.path), file.modified_at_ms, content)
        }
    }
}

impl From<KeptFile> for v1::KeptFile {
    fn from(file: KeptFile) -> Self {
        Self {
            path: file.path.as_str().to_owned(),
            modified_at_ms: file.modified_ms,
            part: if let Content::Part(extent) = file.content { Some(extent.into()) } else { None },
            is_empty_folder: file.content == Content::EmptyFolder,
            is_container: file.content == Content::Container,
            packed_as: file.packed_as.map(|path| path.as_str().to_owned()).unwrap_or_default(),
            version: file.version.map(Into::into),
        }
    }
}

impl From<v1::FileVersion> for Version {
    fn from(version: v1::FileVersion) -> Self {
        Self {
            uploaded_ms: version.uploaded_at_ms,
            uploaded_as: match version.uploaded_as() {
                v1::UploadedAs::PartOfFolder => UploadedAs::PartOfFolder,
                v1::UploadedAs::SingleVideo => UploadedAs::SingleVideo,
                v1::UploadedAs::Provisional => UploadedAs::Provisional,
            },
            is_unowned: version.is_unowned,
            is_replaced: version.is_replaced,
            is_removed: version.is_removed,
            awaits_owner: false,
            is_gap_accepted: version.is_gap_accepted,
        }
    }
}

impl From<Version> for v1::FileVersion {
    fn from(version: Version) -> Self {
        let uploaded_as = match version.uploaded_as {
            UploadedAs::PartOfFolder => v1::UploadedAs::PartOfFolder,
            UploadedAs::SingleVideo => v1::UploadedAs::SingleVideo,
            UploadedAs::Provisional => v1::UploadedAs::Provisional,
        };
        Self {
            uploaded_at_ms: version.uploaded_ms,
            uploaded_as: uploaded_as.into(),
            is_unowned: version.is_unowned,
            is_replaced: version.is_replaced,
            is_removed: version.is_removed,
            is_gap_accepted: version.is_gap_accepted,
        }
    }
}

impl v1::StoredFile {
    /// Describes the newest version of a file, with its path below `folder`.
    #[must_use]
    pub fn newest(file: &TreeFile, folder: &FolderPath) -> Self {
        Self {
            path: file.path.below(folder).map(|path| path.as_str().to_owned()).unwrap_or_default(),
            modified_at_ms: file.modified_ms,
            holder: file.holder.to_string(),
            is_in_pack: file.is_in_pack,
            extent: file.extent.map(Into::into),
            uploaded_at_ms: file.uploaded_ms,
            is_earlier: false,
            is_trashed: file.is_trashed(),
        }
    }

    /// Describes an earlier version of a file, with its path below `folder`.
    #[must_use]
    pub fn earlier(file: &TreeFile, folder: &FolderPath) -> Self {
        Self { is_earlier: true, ..Self::newest(file, folder) }
    }
}

impl From<v1::Gaps> for Gaps {
    fn from(v1::Gaps { trashed, purged }: v1::Gaps) -> Self {
        Self { trashed, purged }
    }
}

impl From<Gaps> for v1::Gaps {
    fn from(Gaps { trashed, purged }: Gaps) -> Self {
        Self { trashed, purged }
    }
}

/// An invalid hash becomes one that no bytes have.
impl From<&v1::Extent> for Extent {
    fn from(extent: &v1::Extent) -> Self {
        let sha256 = hash_from_wire(&extent.sha256).unwrap_or(Hash([0; 32]));
        Self { offset: extent.offset, bytes: extent.bytes, sha256 }
    }
}

impl From<Extent> for v1::Extent {
    fn from(extent: Extent) -> Self {
        Self { offset: extent.offset, bytes: extent.bytes, sha256: extent.sha256.0.to_vec() }
    }
}

impl v1::BeginRequest {
    /// Describes the upload of a pack, without its id. `subject` is what its video is called, if it has only one.
    #[must_use]
    pub fn of_pack(pack: Pack, subject: Option<&str>, entries: &[&Entry]) -> Self {
        let folder = folder_around(entries.iter().map(|entry| &entry.path));
        let folder_tag = v1::Tag { key: FOLDER_TAG.to_owned(), value: folder.as_str().to_owned() };
        let title = title_of_pack(&pack, subject.unwrap_or(folder.name()));
        let kept = KeptFiles { pack: Some(pack), ..KeptFiles::default() };

        Self {
            file_name: format!("{title}.tar"),
            title,
            size: Entry::pack_bytes(entries.iter().copied()),
            tags: if folder.is_top() { Vec::new() } else { vec![folder_tag] },
            facts: Some(VideoFacts { kept: Some(Box::new(kept)), ..VideoFacts::default() }.into()),
            ..Self::default()
        }
    }
}

/// `subject` is what its video or its folder is called.
fn title_of_pack(pack: &Pack, subject: &str) -> String {
    let subject = portable_name(subject);
    let what = if pack.has_previews { "previews" } else { "files" };
    if subject.is_empty() { format!("Library ({what})") } else { format!("{subject} ({what})") }
}

impl v1::Folder {
    /// Returns what it has, such as `3 videos`, `12 files` or `3 videos, 12 other files`.
    #[must_use]
    pub fn counts(&self) -> String {
        match (self.videos, self.files) {
            (videos, 0) => counted(videos, "video"),
            (0, files) => counted(files, "file"),
            (videos, files) => {
                format!("{}, {}", counted(videos, "video"), counted(files, "other file"))
            }
        }
    }
}

impl v1::Video {
    /// Says which other uploaded folders are incomplete without it, if this is the answer to its removal and there are any.
    #[must_use]
    pub fn other_folders_text(&self) -> Option<String> {
        let reclaim = self.reclaim.as_ref().filter(|reclaim| reclaim.other_folder_count > 0)?;
        let mut folders = reclaim.other_folders.join(", ");
        if let more @ 1.. =
            reclaim.other_folder_count.saturating_sub(reclaim.other_folders.len() as u64)
        {
            folders += &format!(" and {more} more");
        }

        let verb = if reclaim.other_folder_count == 1 { "is" } else { "are" };
        Some(format!("it was also uploaded with {folders}, which {verb} incomplete without it"))
    }

    /// Whether this describes a pack. Whoever gets that also gets its settings.
    #[must_use]
    pub fn is_pack(&self) -> bool {
        let facts = self.settings.as_ref().and_then(|settings| settings.facts.as_ref());
        facts.and_then(|facts| facts.kept.as_ref()).is_some_and(|kept| kept.pack.is_some())
    }
}

impl v1::FileState {
    /// The word that is printed, in every output format.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Unchecked => "unchecked",
            Self::Intact => "intact",
            Self::Missing => "missing",
            Self::Different => "different",
            Self::Damaged => "damaged",
            Self::Trashed => "trashed",
        }
    }
}
