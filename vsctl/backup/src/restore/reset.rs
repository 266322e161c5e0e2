//! Gives a video that the library has the details of a record: of an earlier run after a mistake, or
//! of the last one after the metadata was recovered from an older state.
//!
//! Invariants:
//! - More people see the video afterwards only if the user has agreed, and at no moment do more see
//!   it than before or afterwards.
//! - Tracks and messages are only added. A poster is replaced only if the backup has the present one.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    feature::Feature,
    manifest::POSTER_TRACK,
    text::sanitize,
};
use vs_library::{
    folder::{FOLDER_TAG, FolderPath},
    naming::{StoredNames, VideoFacts},
};
use vs_wire::v1;
use vsctl_base::{calls::set_viewers, context::Context};

use super::sidecars;
use crate::format::contents::{Backup, Record};

/// One video on its way to a record.
pub(crate) struct Reset<'a> {
    pub backup: &'a Backup,
    pub record: &'a Record,
    pub video: &'a v1::Video,
    /// The viewers of the record that have an account here.
    pub(crate) viewers: Option<Vec<String>>,
    pub(crate) version: u32,
    pub(crate) context: &'a Context,
}

/// Whether somebody is among `wanted` who is not among `present`. `None` stands for every account.
pub(crate) fn is_wider(wanted: Option<&[String]>, present: Option<&[String]>) -> bool {
    present.is_some_and(|present| {
        wanted.is_none_or(|wanted| wanted.iter().any(|name| !present.contains(name)))
    })
}

/// Asks before these accounts see a video again.
pub(crate) async fn confirm_viewers(
    title: &str,
    viewers: Option<&[String]>,
    context: &Context,
) -> Result<(), Failure> {
    let who = viewers.map_or("every account".to_owned(), |names| names.join(", "));
    if context.dry_run {
        context.ui.plan(&sanitize(&format!("plan: let {who} see \"{title}\" again")));
        return Ok(());
    }
    context.ui.confirm(&sanitize(&format!("let {who} see \"{title}\" again?"))).await
}

impl Reset<'_> {
    /// Whether the title, the description, the tags or the viewers differ.
    pub(crate) fn has_other_details(&self) -> bool {
        self.edit().is_some() || self.has_other_viewers()
    }

    /// Sets the details, and adds what is missing. Returns whether anything has changed.
    pub(crate) async fn reset_all(&self) -> Result<bool, Failure> {
        let wanted = self.viewers.as_deref();
        let may_widen = is_wider(wanted, self.present_viewers());
        if may_widen {
            confirm_viewers(&self.video.title, wanted, self.context).await?;
        }

        let has_other_poster = self.make_room_for_poster().await?;
        if !self.context.dry_run {
            self.set_details(may_widen).await?;
        }
        Ok(self.add_missing().await? || has_other_poster || self.has_other_details())
    }

    /// Hides the video from those who did not see it in the record. Returns whether there are any.
    pub(crate) async fn narrow_viewers(&self) -> Result<bool, Failure> {
        let present = self.present_viewers();
        let Some(mut viewers) = self.viewers.clone().filter(|it| is_wider(present, Some(it)))
        else {
            return Ok(false);
        };

        viewers.retain(|name| present.is_none_or(|present| present.contains(name)));
        if !self.context.dry_run {
            set_viewers(self.record.id.to_string(), Some(viewers), self.context).await?;
        }
        Ok(true)
    }

    /// Adds the subtitles, the poster and the messages that the video does not have. Returns whether
    /// there are any.
    pub(crate) async fn add_missing(&self) -> Result<bool, Failure> {
        let Self { backup, record, context, .. } = *self;
        let has_tracks =
            sidecars::add_missing(backup, record, |file| file.is_addable(), context).await?;
        let has_messages = match &record.chat {
            Some(chat) => chat.add_missing(record.id, context).await?,
            None => false,
        };
        Ok(has_tracks || has_messages)
    }

    async fn set_details(&self, may_widen: bool) -> Result<(), Failure> {
        let id = self.record.id.to_string();
        let folder = self.video.tags.iter().find(|tag| tag.key == FOLDER_TAG).map(|tag| &tag.value);
        let is_moved = folder != self.record.tags.get(FOLDER_TAG);

        // Viewers of its own keep a private video private in whichever folder it ends.
        if self.viewers.is_some() && (self.has_other_viewers() || is_moved) {
            set_viewers(id.clone(), self.viewers.clone(), self.context).await?;
        }
        if let Some(edit) = self.edit() {
            self.send(v1::EditVideoRequest { may_widen, ..edit }).await?;
        }
        if self.viewers.is_none() && self.has_other_viewers() {
            set_viewers(id, None, self.context).await?;
        }
        Ok(())
    }

    /// The library refuses a move by which more people see the video, as through a folder's link.
    async fn send(&self, edit: v1::EditVideoRequest) -> Result<(), Failure> {
        let context = self.context;
        let refusal = match context.mutate(edit.clone(), rpc!(meta.edit_video)).await {
            Err(failure) if failure.code == ErrorCode::NotConfirmed => failure,
            edited => return edited.map(drop),
        };

        context.ui.confirm(&sanitize(&format!("{refusal}; go on?"))).await?;
        let confirmed = v1::EditVideoRequest { may_widen: true, ..edit };
        context.mutate(confirmed, rpc!(meta.edit_video)).await.map(drop)
    }

    /// `None` if the video has the record's title, description, tags and facts.
    fn edit(&self) -> Option<v1::EditVideoRequest> {
        let Self { record, video, .. } = *self;
        let mut set_tags = record.tags_to_wire();
        set_tags.retain(|tag| !video.tags.contains(tag));
        let keys = video.tags.iter().map(|tag| tag.key.clone());

        // A title that nobody has set may be shown otherwise than by the release that saved it.
        let has_own_title = video.settings.as_ref().is_none_or(|it| it.has_own_title);
        let stored = if video.stored_title.is_empty() { &video.title } else { &video.stored_title };
        let is_stored_alike = record.own.stored_title.as_ref().unwrap_or(&record.title) == stored;
        let is_same_title = record.title == video.title || (is_stored_alike && !has_own_title);

        let edit = v1::EditVideoRequest {
            title: (!is_same_title).then(|| record.title.clone()),
            facts: self.other_facts().map(Into::into),
            description: Some(record.description.clone()).filter(|text| *text != video.description),
            set_tags,
            unset_tags: keys.filter(|key| !record.tags.contains_key(key)).collect(),
            ..Default::default()
        };
        let is_needed = edit != v1::EditVideoRequest::default();
        is_needed.then(|| v1::EditVideoRequest { video: record.id.to_string(), ..edit })
    }

    /// The record's facts, if the video has others. An edit cannot remove a fact, so a kind and an
    /// edition that were set later are set to what they were by the path.
    fn other_facts(&self) -> Option<VideoFacts> {
        let Record { own, title, file_name, tags, .. } = self.record;
        let present =
            self.video.settings.as_ref().filter(|_| Feature::Kinds.is_in(self.version))?;
        let present = present.video_facts();

        let title = own.stored_title.as_ref().unwrap_or(title);
        let folder = &FolderPath::of_tag(tags.get(FOLDER_TAG).map_or("", String::as_str));
        let naming = StoredNames { title, file_name, folder, facts: &own.facts }.naming();

        let kind_then = present.kind.is_some().then_some(naming.kind);
        let edition_then = present.edition.is_some().then(|| naming.edition.unwrap_or_default());
        let wanted = VideoFacts {
            kind: own.facts.kind.or(kind_then),
            edition: own.facts.edition.clone().or(edition_then),
            is_title_set: false,
            source_folder: None,
            marks: own.facts.marks.clone().filter(|_| Feature::Playlists.is_in(self.version)),
            ..own.facts.clone().before_channels()
        };
        Some(wanted).filter(|wanted| wanted.clone().or(present.clone()) != present)
    }

    fn present_viewers(&self) -> Option<&[String]> {
        self.video.private.then_some(&self.video.viewers)
    }

    fn has_other_viewers(&self) -> bool {
        let wanted = self.viewers.as_deref();
        is_wider(wanted, self.present_viewers()) || is_wider(self.present_viewers(), wanted)
    }

    /// Removes the video's poster if the record has another. Returns whether it does.
    async fn make_room_for_poster(&self) -> Result<bool, Failure> {
        let Self { backup, record, context, .. } = *self;
        let video = record.id.to_string();
        let mut posters = context.load_manifest(&video).await?.tracks;
        posters.retain(|track| track.name == POSTER_TRACK);

        let wanted = record.files.iter().find(|file| file.track == POSTER_TRACK);
        let Some(wanted) =
            wanted.filter(|file| !posters.is_empty() && !sidecars::is_among(file, &posters))
        else {
            return Ok(false);
        };
        if !backup.records[&record.id].files.iter().any(|file| sidecars::is_among(file, &posters)) {
            let title = sanitize(&self.video.title);
            context
                .ui
                .message(&format!("! {title} keeps its poster, which the backup does not have"));
            return Ok(false);
        }

        // The present one goes only if the other can be read.
        sidecars::read(backup, wanted).await?;
        let request = v1::RemoveTrackRequest {
            video,
            track: POSTER_TRACK.to_owned(),
            dry_run: context.dry_run,
        };
        context.mutate(request, rpc!(meta.remove_track)).await?;
        Ok(true)
    }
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
