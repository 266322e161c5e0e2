//! The steps that give a video the details of a record.
//!
//! Invariant: after no step do more people see the video than before the first or after the last.

use vs_export::node_keys::SavedFacts;
use vs_library::{field::Field, folder::FOLDER_TAG, naming::VideoFacts};
use vs_wire::v1;

use crate::format::contents::Record;

/// Whether somebody is among `wanted` who is not among `present`. `None` stands for every account.
pub(crate) fn is_wider(wanted: Option<&[String]>, present: Option<&[String]>) -> bool {
    present.is_some_and(|present| {
        wanted.is_none_or(|wanted| wanted.iter().any(|name| !present.contains(name)))
    })
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum ResetStep {
    /// `None` stands for every account.
    SetViewers(Option<Vec<String>>),
    Edit(Box<v1::EditVideoRequest>),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ResetPlan {
    /// Empty if the video has the record's details.
    pub(crate) steps: Vec<ResetStep>,
    /// The viewers after the steps.
    pub(crate) viewers: Option<Vec<String>>,
    /// Whether somebody new sees the video after the steps.
    pub(crate) widens: bool,
    /// For a video that keeps its details: those who see it both now and in the record, if that hides it from anybody.
    pub(crate) narrowed_viewers: Option<Vec<String>>,
}

impl ResetPlan {
    /// `viewers` are those of the record that have an account in the library.
    pub(crate) fn new(record: &Record, video: &v1::Video, viewers: Option<Vec<String>>) -> Self {
        let present = video.private.then_some(video.viewers.as_slice());
        let widens = is_wider(viewers.as_deref(), present);
        let narrows = is_wider(present, viewers.as_deref());
        let folder = video.tags.iter().find(|tag| tag.key == FOLDER_TAG).map(|tag| &tag.value);
        let is_moved = folder != record.tags.get(FOLDER_TAG);

        // Viewers of its own keep a private video private in whichever folder it ends.
        let mut steps = Vec::new();
        if viewers.is_some() && (widens || narrows || is_moved) {
            steps.push(ResetStep::SetViewers(viewers.clone()));
        }
        if let Some(edit) = edit_for(record, video) {
            steps.push(ResetStep::Edit(Box::new(v1::EditVideoRequest {
                may_widen: widens,
                ..edit
            })));
        }
        if viewers.is_none() && widens {
            steps.push(ResetStep::SetViewers(None));
        }

        let mut narrowed_viewers = if narrows { viewers.clone() } else { None };
        if let Some((narrowed, present)) = narrowed_viewers.as_mut().zip(present) {
            narrowed.retain(|name| present.contains(name));
        }
        Self { steps, viewers, widens, narrowed_viewers }
    }
}

/// `None` if the video has the record's title, description, tags and facts.
fn edit_for(record: &Record, video: &v1::Video) -> Option<v1::EditVideoRequest> {
    let mut set_tags = record.tags_to_wire();
    set_tags.retain(|tag| !video.tags.contains(tag));
    let keys = video.tags.iter().map(|tag| tag.key.clone());

    // A title that nobody has set may be shown otherwise than by the release that saved it.
    let has_own_title = video.settings.as_ref().is_none_or(|it| it.has_own_title);
    let stored = if video.stored_title.is_empty() { &video.title } else { &video.stored_title };
    let is_stored_alike = record.own.stored_title.as_ref().unwrap_or(&record.title) == stored;
    let is_same_title = record.title == video.title || (is_stored_alike && !has_own_title);

    let (facts, clear) = other_facts(record, video);
    let more = &record.own.facts.more;
    let has_other_keys =
        video.settings.as_ref().is_some_and(|settings| SavedFacts::of(settings).more != *more);
    let edit = v1::EditVideoRequest {
        title: (!is_same_title).then(|| record.title.clone()),
        facts: facts.map(Into::into),
        more_facts_json: if has_other_keys { more.to_wire() } else { String::new() },
        clear: clear.iter().map(|field| field.name().to_owned()).collect(),
        description: Some(record.description.clone()).filter(|text| *text != video.description),
        set_tags,
        unset_tags: keys.filter(|key| !record.tags.contains_key(key)).collect(),
        ..Default::default()
    };
    let is_needed = edit != v1::EditVideoRequest::default();
    is_needed.then(|| v1::EditVideoRequest {
        video: record.id.to_string(),
        is_restore: true,
        ..edit
    })
}

/// Returns the record's facts if the video has others, and the fields that were set only later.
fn other_facts(record: &Record, video: &v1::Video) -> (Option<VideoFacts>, Vec<Field>) {
    let Some(settings) = video.settings.as_ref() else {
        return (None, Vec::new());
    };
    let present = settings.video_facts();
    let wanted = VideoFacts {
        is_title_set: false,
        source_folder: None,
        replaced_ms: None,
        peak_viewers: None,
        kept: None,
        ..record.own.facts.known.clone()
    };

    let mut clear = Vec::new();
    // A later date in the unsigned form would override the earlier one.
    let is_date_overridden =
        wanted.date.is_some() && wanted.recorded_ms.is_none() && present.recorded_ms.is_some();
    clear.extend(is_date_overridden.then_some(Field::RecordedAt));
    clear.extend(
        Field::ALL
            .into_iter()
            .filter(|field| field.is_set_in(&present) && !field.is_set_in(&wanted)),
    );

    let is_overridden = is_date_overridden || wanted.revived_in(&present).next().is_some();
    let differs = is_overridden || wanted.clone().or(present.clone()) != present;
    (differs.then_some(wanted), clear)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn viewers_are_wider_if_anybody_is_new() {
        let ann = ["ann".to_owned()];
        let ben = ["ben".to_owned()];

        assert!(is_wider(None, Some(&ann)));
        assert!(is_wider(Some(&ben), Some(&ann)));
        assert!(!is_wider(Some(&[]), Some(&ann)));
        assert!(!is_wider(Some(&ann), None));
        assert!(!is_wider(None, None));
    }
}
