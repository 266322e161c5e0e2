//! Options of an upload, checked before anything is sent.

use std::{fmt, str::FromStr, sync::Arc};

use vs_core::{
    error::{ErrorCode, Failure},
    layout::Scheme,
    limit::{DESCRIPTION_CHARS_MAX, TAG_CHARS_MAX, TAGS_MAX, TITLE_CHARS_MAX},
};
use vs_library::{folder::FolderPath, naming::VideoFacts};
use vs_wire::v1;

use super::{paths::PlannedPaths, purpose::Purpose};
use crate::scan::sidecars::takeout::Hiding;

/// What to do if the library has the same bytes already.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnDuplicate {
    /// Return the existing video
    Skip,
    /// Create another video
    New,
    /// Refuse
    Error,
    /// For `--watch`: return the existing video without changing or restoring it
    Leave,
}

impl From<OnDuplicate> for v1::OnDuplicate {
    fn from(choice: OnDuplicate) -> Self {
        match choice {
            OnDuplicate::Skip => Self::Skip,
            OnDuplicate::New => Self::New,
            OnDuplicate::Error => Self::Error,
            OnDuplicate::Leave => Self::Leave,
        }
    }
}

/// When an upload command ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitUntil {
    /// The uploaded file is stored on a quorum
    Stored,
    /// The video can be played
    Ready,
    /// All bytes are sent
    None,
}

/// `auto`, `replicate[:N]`, `erasure[:K+M]` or `tier:NAME`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Redundancy {
    Auto,
    Replicate(u8),
    Erasure(Scheme),
    Tier(String),
}

/// Replicas of `replicate` without a number.
const REPLICAS: u8 = 3;
const REPLICAS_MAX: u8 = 5;

impl FromStr for Redundancy {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, number) =
            text.split_once(':').map_or((text, None), |(name, number)| (name, Some(number)));
        match (name, number) {
            ("auto", None) => Ok(Self::Auto),
            ("replicate", None) => Ok(Self::Replicate(REPLICAS)),
            ("replicate", Some(n)) => match n.parse() {
                Ok(n @ 1..=REPLICAS_MAX) => Ok(Self::Replicate(n)),
                _ => Err(format!("the number of replicas must be from 1 to {REPLICAS_MAX}")),
            },
            ("erasure", _) => Scheme::parse_erasure(text).map(Self::Erasure).ok_or_else(|| {
                format!("the erasure schemes are {}", Scheme::ERASURE_OPTIONS.join(", "))
            }),
            ("tier", Some(name)) if !name.is_empty() => Ok(Self::Tier(name.to_owned())),
            _ => Err(format!("expected auto, replicate:{REPLICAS}, erasure:3+2 or tier:NAME")),
        }
    }
}

impl fmt::Display for Redundancy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Auto => f.write_str("auto"),
            Self::Replicate(n) => write!(f, "replicate:{n}"),
            Self::Tier(name) => write!(f, "tier:{name}"),
            Self::Erasure(scheme) => f.write_str(&scheme.to_option()),
        }
    }
}

/// The properties of all videos that one command uploads.
#[derive(Clone, Debug)]
pub struct VideoOptions {
    pub title: Option<String>,
    pub description: String,
    pub tags: Vec<v1::Tag>,
    pub keep_original: bool,
    pub renditions: String,
    pub redundancy: Redundancy,
    pub on_duplicate: OnDuplicate,
    /// Whether a duplicate that is in the trash stays there.
    pub leaves_trashed: bool,
    /// Whether it leaves the trash with its viewers and links, and not as a private video.
    pub restores_trashed: bool,
    pub private: bool,
    /// `--folder`. The subfolder of each file is below it.
    pub base_folder: FolderPath,
    pub paths: Arc<PlannedPaths>,
    pub path_rule: v1::PathRule,
    pub facts: VideoFacts,
    /// Whether a file beside the video says that the uploader has watched it.
    pub is_watched: bool,
    /// Whether such a file says that it is one of the uploader's favourites.
    pub is_favourite: bool,
    /// Why the JSON files of a Google Takeout make it private, if they do.
    pub hiding: Option<Hiding>,
    /// Whether a file that cannot be played is stored all the same.
    pub keep_unplayable: bool,
    pub purpose: Purpose,
}

/// The options of a plain `vsctl upload FILE`.
impl Default for VideoOptions {
    fn default() -> Self {
        Self {
            title: None,
            description: String::new(),
            tags: Vec::new(),
            keep_original: true,
            renditions: "none".to_owned(),
            redundancy: Redundancy::Auto,
            on_duplicate: OnDuplicate::Skip,
            private: false,
            purpose: Purpose::New,
            base_folder: FolderPath::default(),
            paths: Arc::default(),
            path_rule: v1::PathRule::Replace,
            facts: VideoFacts::default(),
            is_watched: false,
            is_favourite: false,
            hiding: None,
            leaves_trashed: false,
            restores_trashed: false,
            keep_unplayable: false,
        }
    }
}

impl VideoOptions {
    /// Refuses what the server would refuse, before any byte is sent.
    pub fn check(&self) -> Result<(), Failure> {
        vs_core::media::rendition::Rendition::parse_list(&self.renditions)?;

        let longer = |text: &str, max: usize| text.chars().nth(max).is_some();
        let invalid = |what: String| Err(Failure::new(ErrorCode::Invalid, what));
        if self.title.as_deref().is_some_and(|title| longer(title, TITLE_CHARS_MAX)) {
            return invalid(format!("the title is longer than {TITLE_CHARS_MAX} characters"));
        }
        if longer(&self.description, DESCRIPTION_CHARS_MAX) {
            return invalid(format!(
                "the description is longer than {DESCRIPTION_CHARS_MAX} characters"
            ));
        }
        if self.tags.len() > TAGS_MAX {
            return invalid(format!("too many tags: the maximum is {TAGS_MAX}"));
        }

        let is_invalid = |tag: &&v1::Tag| {
            tag.key.is_empty()
                || longer(&tag.key, TAG_CHARS_MAX)
                || longer(&tag.value, TAG_CHARS_MAX)
        };
        if let Some(tag) = self.tags.iter().find(is_invalid) {
            return invalid(format!(
                "invalid tag `{}`: key and value must be 1 to {TAG_CHARS_MAX} characters",
                tag.key
            ));
        }
        Ok(())
    }

    /// The title that was given, or the name of the file without its extension.
    pub fn title_of(&self, file_name: &str) -> String {
        let stem = file_name.rsplit_once('.').map_or(file_name, |(stem, _)| stem);
        let stem = if stem.is_empty() { file_name } else { stem };
        self.title.clone().unwrap_or_else(|| stem.chars().take(TITLE_CHARS_MAX).collect())
    }

    /// Returns the request that starts a session, without the upload's id and the file's hash.
    pub fn begin_request(&self, file_name: &str, size: u64) -> v1::BeginRequest {
        let mut request = v1::BeginRequest {
            facts: (!self.facts.is_empty()).then(|| self.facts.clone().into()),
            file_name: file_name.to_owned(),
            private: self.private,
            title: self.title_of(file_name),
            description: self.description.clone(),
            tags: self.tags.clone(),
            size,
            renditions: self.renditions.clone(),
            drop_original: !self.keep_original,
            keep_unplayable: self.keep_unplayable,
            leave_trashed: self.leaves_trashed,
            restore_trashed: self.restores_trashed,
            redundancy: self.redundancy.to_string(),
            on_duplicate: v1::OnDuplicate::from(self.on_duplicate).into(),
            path_rule: self.path_rule.into(),
            ..v1::BeginRequest::default()
        };
        self.purpose.apply_to(&mut request);
        request
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    #[test]
    fn redundancy_is_read_and_normalised() {
        for (text, normal) in [
            ("auto", "auto"),
            ("replicate", "replicate:3"),
            ("replicate:1", "replicate:1"),
            ("erasure", "erasure:3+2"),
            ("erasure:3+2", "erasure:3+2"),
            ("erasure:2+1", "erasure:2+1"),
        ] {
            assert_eq!(text.parse::<Redundancy>().unwrap().to_string(), normal);
        }
        for bad in ["", "auto:1", "replicate:0", "replicate:6", "erasure:4+2", "raid"] {
            assert!(bad.parse::<Redundancy>().is_err(), "{bad}");
        }
    }

    #[test]
    fn titles_come_from_names() {
        let mut options = VideoOptions::default();
        for (name, title) in
            [("video.mp4", "video"), (".mp4", ".mp4"), ("a.b.mkv", "a.b"), ("video", "video")]
        {
            assert_eq!(options.title_of(name), title);
        }
        options.title = Some("x".repeat(501));
        assert!(options.check().is_err());
    }
}
