//! Puts a clip or a corrected file in the place of a video's content.

use std::sync::atomic::Ordering::Relaxed;

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::TITLE_CHARS_MAX,
    manifest::{Track, TrackKind},
    media::{details::TrackFlag, kept_range::KeptRange, screen_text::SCREEN_TEXT},
    text::counted,
};
use vs_library::{
    artwork::Artwork, file_names::portable_name, marks::kept_marks, naming::VideoFacts,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::previous_response};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        Command, ContentReplacement, LibraryCommand, View,
        table::{
            AssetRecord, Grant, Reason, Rejection, SettingName, TokenRecord, VideoRecord,
            age_rating::MinimumAge,
            receipts::{Receipt, Received},
            track_owners::HiddenTracks,
            uploads::FILE_NAME_CHARS_MAX,
        },
    },
};

use super::{
    details::{carried_over, keep_date, sizes_of, with_suffix},
    service::{ClipSource, Clipper},
};
use crate::videos::{
    find::{asset_of, find_own_video},
    media::Media,
};

impl Clipper {
    /// Has a clip take the place of what it was cut from. Returns the id of that in the trash.
    pub(super) async fn take_place_of(
        &self,
        call: &Call,
        uncut: &ClipSource,
        clip: VideoId,
    ) -> Result<VideoId, Failure> {
        let replacing = async {
            // The caller may have lost the video while it was cut, or somebody may have trimmed it.
            let state = self.uploader.meta().read().await?;
            let video = find_own_video(&state.view(), &call.caller, &uncut.video.id.to_string())?;
            if video.asset != uncut.asset.id {
                return Err(Failure::new(
                    ErrorCode::Conflict,
                    "the video's content was replaced concurrently",
                ));
            }

            let source = state
                .view()
                .video(clip)?
                .ok_or(Rejection::from(Reason::NoVideo { video: clip }))?;
            let mut new =
                self.replacement(&state.view(), &video, &source, Some(uncut.frames.kept()))?;
            self.keep_rating_of_equal_files(&video, &mut new.facts).await?;
            self.remember_uncut(&state.view(), &video, &uncut.asset).await?;
            self.commit(&call.repeatable(), new).await
        };
        replacing.await.map_err(|failure| {
            failure.because(format!(
                "the clip was saved as a separate private video, {}",
                clip.short()
            ))
        })
    }

    /// Gives an unrated video the rating of its equal files, to which a trim leaves it no tie.
    async fn keep_rating_of_equal_files(
        &self,
        video: &VideoRecord,
        facts: &mut VideoFacts,
    ) -> Result<(), Failure> {
        if MinimumAge::stated_by(video) != MinimumAge::Unrated || video.film_age.is_some() {
            return Ok(());
        }

        let (_, catalog) = self.uploader.meta().catalog().await?;
        if let Some(age) = catalog.rated_age(video.id) {
            facts.about.get_or_insert_default().age_rating = Some(age.to_string());
        }
        Ok(())
    }

    /// Lets a later upload recognise the uncut file, also once the trash has purged it.
    async fn remember_uncut(
        &self,
        view: &View<'_>,
        video: &VideoRecord,
        asset: &AssetRecord,
    ) -> Result<(), Failure> {
        let Some(sha256) = asset.sha256 else { return Ok(()) };
        let receipts = vec![Receipt {
            owner: view.receipt_owner(&video.access)?,
            item: Received::File { sha256, video: video.id },
        }];
        self.uploader.meta().change_as_node(LibraryCommand::ReceiptsAdd { receipts }).await?;
        Ok(())
    }

    /// Gives a video the content of one that the caller has uploaded for that.
    #[boxed]
    pub async fn replace_content(
        &self,
        call: &Call,
        request: v1::ReplaceContentRequest,
    ) -> Result<v1::Replacement, Failure> {
        let state = self.uploader.meta().read().await?;
        let view = state.view();
        let video = find_own_video(&view, &call.caller, &request.video)?;
        if let Some(answered) = previous_response(&view, call)? {
            answered.into_result()?;
            return self.answer(&call.caller, video.id, None, Vec::new()).await;
        }

        check_has_content(&view, &video)?;
        if request.dry_run && request.source.is_empty() {
            return self.answer(&call.caller, video.id, None, Vec::new()).await;
        }

        let source = find_own_video(&view, &call.caller, &request.source)?;
        check_is_expendable(&view, &call.caller, &source)?;
        let new = self.replacement(&view, &video, &source, None)?;
        self.uploader.meta().dry_run(command_of(new.clone())).await?.into_result()?;
        if request.dry_run {
            return self.answer(&call.caller, video.id, None, Vec::new()).await;
        }

        call.audit(video.id.to_string());
        let mut notices = self.carry_tracks_over(call, &video, &source).await?;
        let former = self.commit(call, new).await?;
        notices.extend(self.notice_of_hidden_tracks(video.id)?);
        notices.extend(self.notice_of_screen_text(video.id, &asset_of(&view, &video)?)?);
        self.answer(&call.caller, video.id, Some(former), notices).await
    }

    /// The video keeps all that names it and places it in lists, also what its file has said so far.
    fn replacement(
        &self,
        view: &View<'_>,
        video: &VideoRecord,
        source: &VideoRecord,
        kept: Option<KeptRange>,
    ) -> Result<ContentReplacement, Failure> {
        let asset = asset_of(view, video)?;
        let whole =
            KeptRange { start_us: 0, end_us: asset_of(view, source)?.duration_ms() * 1_000 };
        let mut facts = VideoFacts {
            chapters: kept.unwrap_or(whole).chapters(video.chapters(asset.chapters())),
            marks: video
                .facts
                .marks
                .as_deref()
                .map(|marks| kept_marks(kept.unwrap_or(whole), marks)),
            kept: None,
            ..video.facts.clone()
        };
        keep_date(&mut facts, video, &asset);

        let stem = match video.file_names().next() {
            Some(stem) => stem.to_owned(),
            None => {
                facts.ignore_new_file_name();
                portable_name(&video.title)
            }
        };

        let remark = if kept.is_some() { " (uncut)" } else { " (former file)" };
        let former_file_name = match video.file_name.as_str() {
            "" => String::new(),
            name => {
                with_suffix(&stem, &format!("{remark}{}", extension_of(name)), FILE_NAME_CHARS_MAX)
            }
        };

        Ok(ContentReplacement {
            video: video.id,
            expected_revision: video.revision,
            source: source.id,
            former: VideoId::from_random(rand::random()),
            former_title: with_suffix(&video.naming().title, remark, TITLE_CHARS_MAX),
            former_file_name,
            file_name: with_suffix(&stem, extension_of(&source.file_name), FILE_NAME_CHARS_MAX),
            facts,
            kept,
        })
    }

    /// Names the tracks of a video that are hidden, since they may describe what was removed.
    pub(super) fn notice_of_hidden_tracks(&self, id: VideoId) -> Result<Option<String>, Failure> {
        let state = self.uploader.meta().local();
        let Some(video) = state.view().video(id)? else { return Ok(None) };
        let tracks = state
            .view()
            .asset_of(&video, HiddenTracks::Included)?
            .map(|asset| asset.tracks)
            .unwrap_or_default();

        let hidden = tracks.iter().filter(|track| track.has_flag(TrackFlag::Hidden));
        let names = Vec::from_iter(hidden.map(|track| track.name.as_str()));
        Ok((!names.is_empty()).then(|| {
            format!(
                "hid what may describe the removed content ({}); show it again on the Edit page, or with \
                 `vsctl track unhide {} {}`",
                names.join(", "),
                id.short(),
                names[0]
            )
        }))
    }

    /// Says that the words on the screen of the `former` content are no longer found, unless they are read again anyway.
    pub(super) fn notice_of_screen_text(
        &self,
        id: VideoId,
        former: &AssetRecord,
    ) -> Result<Option<String>, Failure> {
        let state = self.uploader.meta().local();
        let is_automatic = state.view().setting(SettingName::ScreenTextAuto)? == 1;
        if is_automatic || former.track(SCREEN_TEXT).is_none() {
            return Ok(None);
        }

        let command = format!("vsctl track add {} {SCREEN_TEXT}", id.short());
        Ok(Some(format!("did not keep the screen text; read it again with `{command}`")))
    }

    /// Returns the id of the former content.
    async fn commit(&self, call: &Call, new: ContentReplacement) -> Result<VideoId, Failure> {
        let former = new.former;
        self.uploader.meta().change(call, command_of(new), false).await?;
        self.contents_replaced.fetch_add(1, Relaxed);
        Ok(former)
    }

    /// Adds to a corrected file the renditions of the video, and as hidden tracks the pictures and the subtitles that people
    /// have added. Returns what the user should know of that.
    async fn carry_tracks_over(
        &self,
        call: &Call,
        video: &VideoRecord,
        source: &VideoRecord,
    ) -> Result<Vec<String>, Failure> {
        let found = self
            .library
            .local()
            .find_playable(&call.caller, &video.id.to_string())?
            .with_hidden_tracks()?;
        let media = block_in_place(|| Media::open(&self.library, &self.reader, &found))?;
        let new = asset_of(&self.uploader.meta().local().view(), source)?;
        let owners = self.uploader.meta().local().view().track_owners(&found.asset)?;
        let is_carried_over = |track: &&Track| {
            let is_replaced = Artwork::of_track(&track.name)
                .is_some_and(|it| it.is_of_series() && new.picture(it.track_name()).is_some());
            owners.is_added(&track.name) && !track.has_flag(TrackFlag::Generated) && !is_replaced
        };
        let add = async |request| {
            let request = v1::AddTrackRequest { video: source.id.to_string(), ..request };
            self.library.add_track(&call.repeatable(), request).await.map(drop)
        };

        let mut notices = Vec::new();
        for track in media.tracks.iter().filter(is_carried_over) {
            // The former content leaves the trash in a few days, so a track that is not copied would be lost.
            let sidecar = carried_over(track, media.read_whole(track).await?.into());
            add(v1::AddTrackRequest { sidecar: Some(sidecar), ..Default::default() }).await?;
        }

        let is_left = |track: &&Track| {
            track.kind == TrackKind::Subtitle && !track.is_screen_text() && !is_carried_over(track)
        };
        if let left @ 1.. = media.tracks.iter().filter(is_left).count() {
            notices.push(format!(
                "did not keep {} from the previous file",
                counted(left, "subtitle track")
            ));
        }

        let renditions = sizes_of(&found.asset);
        if !renditions.is_empty()
            && let Err(why) = add(v1::AddTrackRequest { renditions, ..Default::default() }).await
        {
            notices.push(format!("cannot regenerate its renditions: {why}"));
        }
        Ok(notices)
    }

    async fn answer(
        &self,
        caller: &Caller,
        video: VideoId,
        former: Option<VideoId>,
        notices: Vec<String>,
    ) -> Result<v1::Replacement, Failure> {
        let former = former.map(|id| id.to_string()).unwrap_or_default();
        Ok(v1::Replacement { video: self.describe(caller, video).await?, former, notices })
    }
}

fn command_of(new: ContentReplacement) -> Command {
    LibraryCommand::ContentReplace(Box::new(new)).into()
}

/// The source is removed for good. An editor may do that only to its own videos, and an id that was
/// mixed up must not cost a video that is in use.
fn check_is_expendable(
    view: &View<'_>,
    caller: &Caller,
    source: &VideoRecord,
) -> Result<(), Failure> {
    if !caller.controls(&source.access) {
        return Err(Failure::new(
            ErrorCode::Denied,
            "the replacement video belongs to another account",
        ));
    }

    let is_its_link = |token: &TokenRecord| matches!(token.grant, Grant::Link { video, .. } if video == source.id);
    let is_in_use = view.chat(source.id)?.posted > 0
        || view.stream(source.id)?.is_some()
        || view.tokens()?.iter().any(is_its_link);
    if is_in_use {
        return Err(Failure::new(ErrorCode::Conflict, "the source video is in use")
            .because("it would be permanently deleted, with its messages, links and stream")
            .hint("upload the new file as a separate video, and use that as the source"));
    }
    Ok(())
}

/// With its dot. It is empty if the name has none.
fn extension_of(file_name: &str) -> &str {
    file_name.rfind('.').map_or("", |at| &file_name[at..])
}

/// Refuses a video that cannot get another file now, before that file is uploaded.
fn check_has_content(view: &View<'_>, video: &VideoRecord) -> Result<(), Failure> {
    if video.trashed.is_some() {
        return Err(Rejection::from(Reason::VideoTrashed).into());
    }
    if !asset_of(view, video)?.is_finished() {
        return Err(Failure::new(ErrorCode::Conflict, "cannot replace the video's file yet")
            .because("it is being processed, or its stream has not ended"));
    }
    Ok(())
}
