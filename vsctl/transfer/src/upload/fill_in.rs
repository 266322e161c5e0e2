//! Gives a video that the library has already what its path and the files beside it say.
//!
//! Invariant: only what is missing is added, so whatever somebody has set stays.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::TAGS_MAX,
    unit::DAY_MS,
};
use vs_library::{folder::FOLDER_TAG, naming::VideoFacts};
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
    // A title, a description or a tag on the command line is for a new video, as it always was.
    let found_title =
        if found.facts.is_title_set && given.title.is_none() { found.title.clone() } else { None };
    let found_plot = Some(found.description.clone()).filter(|plot| *plot != given.description);
    let mut found_tags = found.tags.clone();
    found_tags.retain(|tag| !given.tags.contains(tag));
    let found_facts = VideoFacts { is_title_set: false, date_clues: None, ..found.facts.clone() };
    if found_title.is_none()
        && found_plot.is_none()
        && found_tags.is_empty()
        && found_facts.is_empty()
    {
        return Ok(Vec::new());
    }

    let request = v1::GetVideoRequest { video: id.to_owned(), ..Default::default() };
    let video = context.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default();
    let Some(settings) = video.settings.clone() else { return Ok(Vec::new()) };
    let known = settings.video_facts();
    let facts = more_facts(&known, found_facts);

    // A video that was moved to the top has a source folder and a later revision, and stays there.
    let was_edited = video.revision > 1;
    let was_moved = was_edited && known.source_folder.is_some();

    // An edit may have removed a tag on purpose. So an edited video gets tags only with new facts.
    let takes_tags = !was_edited || facts.is_some();
    found_tags.retain(|tag| match tag.key.as_str() {
        FOLDER_TAG => video.folder().is_top() && !was_moved,
        key => takes_tags && video.tags.iter().all(|own| own.key != key),
    });
    found_tags.truncate(TAGS_MAX.saturating_sub(video.tags.len()));

    let edit = v1::EditVideoRequest {
        title: found_title.filter(|title| !settings.has_own_title && *title != video.title),
        description: if video.description.is_empty() { found_plot } else { None },
        set_tags: found_tags,
        facts: facts.map(Into::into),
        if_revision: video.revision,
        video: video.id,
        ..Default::default()
    };

    let parts = [
        ("title", edit.title.is_some()),
        ("description", edit.description.is_some()),
        ("folder", edit.set_tags.iter().any(|tag| tag.key == FOLDER_TAG)),
        ("tags", edit.set_tags.iter().any(|tag| tag.key != FOLDER_TAG)),
        ("details", edit.facts.is_some()),
    ];
    let added: Vec<_> =
        parts.into_iter().filter_map(|(part, is_new)| is_new.then_some(part)).collect();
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
