//! The views of a video on each day, for those who may change it.

use vs_core::{error::Failure, id::VideoId};
use vs_wire::v1;
use vsd_base::system::wall_ms;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        TableError, View,
        table::{
            VideoRecord,
            daily_views::{DAYS_KEPT, DailyViews, Day},
        },
    },
};

use super::{find::find_video, service::Library};

const WEEK_DAYS: u32 = 7;

impl Library {
    /// The last year of a video, by this node's state. `None` if the caller may not change the video,
    /// or if days are not counted yet.
    pub fn view_history(
        &self,
        caller: &Caller,
        id: VideoId,
    ) -> Result<Option<v1::ViewHistory>, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let video = find_video(&view, caller, id)?;
        if !caller.may_change(&video.access) {
            return Ok(None);
        }

        let today = Day::of(wall_ms());
        let days = view.daily_views(video.id, today.first_of_last(DAYS_KEPT))?.into_iter();
        let to_wire = |(Day(day), DailyViews { views, watched_ms, served_bytes })| v1::DayViews {
            day,
            views,
            watched_ms,
            served_bytes,
        };
        Ok(Some(v1::ViewHistory { today: today.0, days: days.map(to_wire).collect() }))
    }
}

/// The views of today and the six days before it.
pub(super) fn week_views(view: &View<'_>, video: &VideoRecord) -> Result<u64, TableError> {
    let first = Day::of(wall_ms()).first_of_last(WEEK_DAYS);

    // A long list is mostly of videos that nobody has watched lately, and reads nothing for those.
    if video.viewed_ms.is_none_or(|viewed_ms| Day::of(viewed_ms) < first) {
        return Ok(0);
    }
    Ok(view.views_since(video.id, first)?.views)
}
