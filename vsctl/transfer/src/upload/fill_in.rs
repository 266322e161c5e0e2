//! Gives a video that the library has already what its path and the files beside it say.
//!
//! Invariant: only what is missing is added, so whatever somebody has set stays.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::TAGS_MAX,
    unit::DAY_MS,
};
use vs_library::{
    folder::{FOLDER_TAG, FolderPath},
    naming::VideoFacts,
};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::options::VideoOptions;

/// A time in 1970, with room for a server whose clock is behind.
const MARKED_AT_MS: u64 = 30 * DAY_MS;

/// Adds the folder and the details that a video has not got. `given` are the options of the command,
/// and `found` those for its file. Returns what was added.
pub async fn fill_in(
    id: &str,
    given: &VideoOptions,
    found: &VideoOptions,
    context: &Context,
) -> Result<Vec<&'static str>, Failure> {
    let found = FoundDetails::new(given, found);
    if found.is_empty() {
        return Ok(Vec::new());
    }

    let request = v1::GetVideoRequest { video: id.to_owned(), ..Default::default() };
    let video = context.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default();
    let Some(details) = editable_details(video) else { return Ok(Vec::new()) };

    let edit = v1::EditVideoRequest { video: id.to_owned(), ..found.missing_from(&details) };
    let added = parts_of(&edit);
    if !added.is_empty() {
        context.mutate(edit, rpc!(meta.edit_video)).await.map_err(|failure| {
            match failure.code {
                ErrorCode::NotConfirmed => failure.because("use `vsctl mv` to move it anyway"),
                _ => failure,
            }
        })?;
    }
    Ok(added)
}

/// Whether [`fill_in`] would add anything to a video with these details.
pub(super) fn adds_details(
    details: &v1::EditableDetails,
    given: &VideoOptions,
    found: &VideoOptions,
) -> bool {
    !parts_of(&FoundDetails::new(given, found).missing_from(details)).is_empty()
}

/// What the path of a file and the files beside it say.
struct FoundDetails {
    title: Option<String>,
    plot: Option<String>,
    tags: Vec<v1::Tag>,
    facts: VideoFacts,
}

impl FoundDetails {
    /// A title, a description or a tag on the command line is for a new video only.
    fn new(given: &VideoOptions, found: &VideoOptions) -> Self {
        let has_title = found.facts.is_title_set && given.title.is_none();
        let mut tags = found.tags.clone();
        tags.retain(|tag| !given.tags.contains(tag));

        Self {
            title: if has_title { found.title.clone() } else { None },
            plot: Some(found.description.clone()).filter(|plot| *plot != given.description),
            tags,
            facts: VideoFacts { is_title_set: false, date_clues: None, ..found.facts.clone() },
        }
    }

    fn is_empty(&self) -> bool {
        self.title.is_none() && self.plot.is_none() && self.tags.is_empty() && self.facts.is_empty()
    }

    /// Returns the edit that adds what a video does not have, without the id of that video.
    fn missing_from(mut self, video: &v1::EditableDetails) -> v1::EditVideoRequest {
        let known = video.facts.clone().map(VideoFacts::from).unwrap_or_default();
        let facts = more_facts(&known, self.facts);

        // A video that was moved to the top has a source folder and a later revision, and stays there.
        let was_edited = video.revision > 1;
        let was_moved = was_edited && known.source_folder.is_some();
        let folder = video.tags.iter().find(|tag| tag.key == FOLDER_TAG);
        let is_at_top = folder.is_none_or(|tag| FolderPath::of_tag(&tag.value).is_top());

        // An edit may have removed a tag on purpose. So an edited video gets tags only with new facts.
        let takes_tags = !was_edited || facts.is_some();
        self.tags.retain(|tag| match tag.key.as_str() {
            FOLDER_TAG => is_at_top && !was_moved,
            key => takes_tags && video.tags.iter().all(|own| own.key != key),
        });
        self.tags.truncate(TAGS_MAX.saturating_sub(video.tags.len()));

        v1::EditVideoRequest {
            title: self.title.filter(|title| !video.has_own_title && *title != video.title),
            description: if video.has_description { None } else { self.plot },
            set_tags: self.tags,
            facts: facts.map(Into::into),
            if_revision: video.revision,
            ..Default::default()
        }
    }
}

/// Returns `None` if the caller may not change the video.
fn editable_details(video: v1::Video) -> Option<v1::EditableDetails> {
    let settings = video.settings?;
    Some(v1::EditableDetails {
        title: video.title,
        has_own_title: settings.has_own_title,
        has_description: !video.description.is_empty(),
        tags: video.tags,
        facts: Some(settings.video_facts().into()),
        revision: video.revision,
    })
}

/// Names what an edit adds.
fn parts_of(edit: &v1::EditVideoRequest) -> Vec<&'static str> {
    let parts = [
        ("title", edit.title.is_some()),
        ("description", edit.description.is_some()),
        ("folder", edit.set_tags.iter().any(|tag| tag.key == FOLDER_TAG)),
        ("tags", edit.set_tags.iter().any(|tag| tag.key != FOLDER_TAG)),
        ("details", edit.facts.is_some()),
    ];
    parts.into_iter().filter_map(|(part, is_new)| is_new.then_some(part)).collect()
}

/// The known facts with the found ones. `None` if that adds nothing.
fn more_facts(known: &VideoFacts, mut found: VideoFacts) -> Option<VideoFacts> {
    // A kind would overrule the series that somebody has set.
    if known.series.is_some() {
        found.kind = None;
    }
    // The date of a download would overrule the one that somebody has set.
    if known.date.is_some() {
        found.recorded_ms = None;
    }
    known.absent.iter().for_each(|field| field.clear(&mut found));

    Some(known.clone().or(found)).filter(|all| all != known)
}

/// Marks a video as watched by the caller, as its `.nfo` says. The mark is dated back to 1970, so that
/// it replaces nothing that the caller has done in this library.
pub async fn mark_as_watched(id: &str, context: &Context) -> Result<(), Failure> {
    let request = v1::SetPositionRequest {
        video: id.to_owned(),
        watched: Some(true),
        age_ms: Some(context.began_at_ms.saturating_sub(MARKED_AT_MS)),
        ..Default::default()
    };
    context.query(request, rpc!(library.set_position)).await.map(drop)
}
