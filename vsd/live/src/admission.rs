//! Which stream a publisher may send to, and whether it still may.

use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{AccountRole, Reason, VideoAccess, streams::StreamRecord},
    },
};
use vsd_library::videos::find::find_own_video;

use crate::hub::{Hub, failure_of};

/// The stream that has this key, or that is due in the channel that has it.
pub(crate) async fn find_by_key(hub: &Hub, key: Hash) -> Result<StreamRecord, Failure> {
    let wrong_key = || failure_of(Reason::WrongStreamKey);
    let mut state = hub.meta.read().await?;
    let mut stream = state.view().open_streams()?.into_iter().find(|stream| stream.key == key);

    if stream.is_none() {
        let channel = state.view().channels()?.into_iter().find(|channel| channel.key == key);
        let channel = channel.ok_or_else(wrong_key)?;
        check_may_upload(&state.view(), &channel.access)?;
        let video = hub.begin_in(&channel).await?;

        // The channel may have got another key since it has let this one in.
        state = hub.meta.read().await?;
        stream = state.view().stream(video)?.filter(|it| it.key == channel.key_of_stream(video));
    }

    let stream = stream.ok_or_else(wrong_key)?;
    check_may_grow(&state.view(), stream.video)?;
    Ok(stream)
}

/// Checks that a publisher has not lost its right. A page sends for its `caller`.
pub(crate) fn check_may_send(
    hub: &Hub,
    video: VideoId,
    caller: Option<&Caller>,
) -> Result<(), Failure> {
    let state = hub.meta.local();
    let view = state.view();
    if let Some(caller) = caller {
        find_own_video(&view, &hub.as_of_now(&view, caller)?, &video.to_string())?;
    }
    check_may_grow(&view, video)
}

/// Checks that the recording may go on. A key allows no more than its account may do now.
fn check_may_grow(view: &View<'_>, video: VideoId) -> Result<(), Failure> {
    let Some(video) = view.video(video)?.filter(|video| video.trashed.is_none()) else {
        return Err(Failure::new(ErrorCode::Denied, "the stream's video is in the trash"));
    };
    check_may_upload(view, &video.access)
}

fn check_may_upload(view: &View<'_>, access: &VideoAccess) -> Result<(), Failure> {
    let may_upload = view.owner(access)?.is_some_and(|owner| owner.role >= AccountRole::Uploader);
    if access.owner.is_some() && !may_upload {
        return Err(Failure::new(
            ErrorCode::Denied,
            "the stream's owner is no longer allowed to upload",
        ));
    }
    Ok(())
}
