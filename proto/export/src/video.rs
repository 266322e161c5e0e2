//! The JSON file that an export has beside each video (`man/guide/internals/formats.md`).

use std::{
    collections::BTreeMap,
    fs,
    path::{Component, Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use vs_client::sidecar::text::read_with;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    limit::SIDECAR_BYTES_MAX,
    media::details::{Chapter, TrackDetails},
};
use vs_library::{
    SOURCE_ID_TAG,
    artwork::Artwork,
    file_names::portable_name,
    files::kinds::EXPORTED_JSON_ENDING,
    folder::{FOLDER_TAG, FolderPath},
    kept::Pack,
    marks::Mark,
    naming::{StoredNames, VideoFacts},
};
use vs_wire::v1;

pub const EXPORT_FORMAT: u32 = 1;
const FILE_MIB_MAX: u64 = 16;

/// All that is known of one video.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExportedVideo {
    pub format: u32,
    pub id: VideoId,
    pub title: String,
    /// The title that it was uploaded with, if a better one is shown.
    pub stored_title: Option<String>,
    pub description: String,
    pub tags: BTreeMap<String, String>,
    /// The name that its file was uploaded with.
    pub file_name: String,
    pub sha256: String,
    /// Whether an earlier video of the export has the same bytes.
    pub is_duplicate: bool,
    pub is_unplayable: bool,
    /// Whether the account that has made the export had watched it.
    pub is_watched: bool,
    pub created_at_ms: u64,
    pub file_modified_ms: u64,
    pub views: u64,
    pub owner: String,
    /// Who sees it, given its folders too. It is null for every account, and cannot be left out.
    #[serde(deserialize_with = "Option::deserialize")]
    pub viewers: Option<Vec<String>>,
    /// The viewers of the video itself.
    #[serde(deserialize_with = "Option::deserialize")]
    pub own_viewers: Option<Vec<String>>,
    /// Whether its library had no accounts. If it is private, then that has never hidden it, and a library without accounts
    /// takes it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub had_no_accounts: bool,
    pub facts: ExportedFacts,
    /// For other programs, like `marks`. An upload takes both from the file and from `facts`.
    pub chapters: Vec<Chapter>,
    pub marks: Vec<Mark>,
    /// The subtitles and the pictures that are not in its file.
    pub sidecars: Vec<ExportedSidecar>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExportedFacts {
    #[serde(flatten)]
    pub known: VideoFacts,
    /// The facts of a later release.
    #[serde(flatten)]
    pub more: Map<String, Value>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ExportedSidecar {
    /// The name of a file beside the video.
    pub file: PathBuf,
    pub sha256: String,
    pub track: String,
    pub language: String,
    pub details: TrackDetails,
}

impl ExportedVideo {
    #[must_use]
    pub fn path_beside(video_file: &Path) -> PathBuf {
        let mut path = video_file.to_owned();
        path.as_mut_os_string().push(EXPORTED_JSON_ENDING);
        path
    }

    /// Lets nobody but its owner see it.
    pub fn make_private(&mut self) {
        self.viewers = Some(Vec::new());
        self.own_viewers = Some(Vec::new());
        self.had_no_accounts = false;
    }

    /// Describes a video whose file was joined from its tracks, which tell neither their chapters
    /// nor their date. `recorded_ms` is 0 if it is unknown.
    pub fn describe_as_joined(&mut self, chapters: &[Chapter], recorded_ms: u64) {
        let facts = &mut self.facts.known;
        facts.chapters = chapters.to_vec();
        if recorded_ms > 0 && facts.date.is_none() {
            facts.recorded_ms = Some(recorded_ms);
        }

        // Every upload has the name of a file, and a recorded stream has none.
        if self.file_name.is_empty() {
            facts.ignore_new_file_name();
            self.file_name = portable_name(&self.title) + ".mp4";
        }
        self.file_name = Path::new(&self.file_name).with_extension("mp4").display().to_string();
    }

    /// Describes the video as a library would, as far as a `.nfo` and the name of its file need it.
    #[must_use]
    pub fn to_detail(&self) -> v1::VideoDetail {
        let facts = &self.facts.known;
        let folder = &FolderPath::of_tag(self.tags.get(FOLDER_TAG).map_or("", String::as_str));
        let title = self.stored_title.as_ref().unwrap_or(&self.title);
        let naming = StoredNames { title, file_name: &self.file_name, folder, facts }.naming();

        let video = v1::Video {
            id: self.id.to_string(),
            title_parts: Some(naming.title_parts().into()),
            title: naming.title,
            kind: Some(v1::VideoKind::from(naming.kind).into()),
            series: naming.series.unwrap_or_default(),
            season: naming.season,
            episode: naming.episode,
            year: naming.year,
            edition: naming.edition.unwrap_or_default(),
            description: self.description.clone(),
            tags: self
                .tags
                .clone()
                .into_iter()
                .map(|(key, value)| v1::Tag { key, value })
                .collect(),
            file_name: self.file_name.clone(),
            watched: self.is_watched,
            ..Default::default()
        };
        v1::VideoDetail {
            video: Some(video),
            about: facts.about.clone().map(|about| (*about).into()),
            about_series: facts.about_series.clone().map(|about| (*about).into()),
            ..Default::default()
        }
    }

    /// Returns the date for its file. That of a download is the day of its publication, and not that of its import.
    pub(crate) fn file_date_ms(&self) -> u64 {
        match self.facts.known.recorded_ms {
            Some(published_ms) if self.tags.contains_key(SOURCE_ID_TAG) => published_ms,
            _ if self.file_modified_ms > 0 => self.file_modified_ms,
            _ => self.created_at_ms,
        }
    }

    /// Returns the description of a file, if that is a pack of an export.
    #[must_use]
    pub fn pack_at(file: &Path) -> Option<Self> {
        let is_tar = file.extension().is_some_and(|extension| extension == "tar");
        is_tar.then(|| Self::beside(file))?.ok()?.filter(|exported| exported.pack().is_some())
    }

    /// Returns whom its files belong to, if it is a [pack](vs_library::kept).
    #[must_use]
    pub fn pack(&self) -> Option<&Pack> {
        self.facts.known.kept.as_ref()?.pack.as_ref()
    }

    /// Reads the file beside a video, if there is one. One that is damaged is an error, since the video may be private.
    pub fn beside(video_file: &Path) -> Result<Option<Self>, Failure> {
        let path = Self::path_beside(video_file);
        if path.symlink_metadata().is_err() {
            return Ok(None);
        }

        read_with(&path, FILE_MIB_MAX, Self::parse).map(Some).map_err(|why| {
            Failure::new(ErrorCode::Invalid, "cannot determine the visibility of this video")
                .because(why)
                .hint("fix that file, or move it away and upload the video with `--private`")
        })
    }

    fn parse(text: &str) -> Result<Self, String> {
        let video: Self = serde_json::from_str(text).map_err(|error| error.to_string())?;
        if video.format > EXPORT_FORMAT {
            return Err("it was written by a newer version of vsctl".to_owned());
        }
        if !video.sidecars.iter().all(|sidecar| {
            matches!(Vec::from_iter(sidecar.file.components())[..], [Component::Normal(_)])
        }) {
            return Err("it refers to a file that is not next to the video".to_owned());
        }
        Ok(video)
    }
}

impl ExportedSidecar {
    /// Reads and verifies the file. A symbolic link is refused, since it could lead out of the export.
    pub fn read(&self, video_file: &Path) -> Result<v1::Sidecar, String> {
        let path = video_file.with_file_name(&self.file);
        let metadata = path.symlink_metadata().map_err(|error| error.to_string())?;
        if !metadata.is_file() || metadata.len() > SIDECAR_BYTES_MAX as u64 {
            return Err("it is not a regular file, or is too large".to_owned());
        }

        let data = fs::read(&path).map_err(|error| error.to_string())?;
        if Hash::of(&data).to_string() != self.sha256 {
            return Err("it has changed since the export; use `vsctl track add` to add it anyway"
                .to_owned());
        }
        let artwork = Artwork::of_track(&self.track).map_or("", Artwork::track_name).to_owned();
        Ok(v1::Sidecar {
            data,
            language: self.language.clone(),
            details: Some((&self.details).into()),
            artwork,
        })
    }
}
