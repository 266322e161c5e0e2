//! The player: a video element, the controls of Media Chrome, and what the script needs to know.

use maud::{Html, html};
use serde::Serialize;
use vs_core::unit::format_length;
use vs_library::{
    artwork::PictureRole,
    marks::{MarkKind, Skips},
    watching::{Languages, is_begun, lookup_ms_max},
};
use vs_wire::v1;
use vsd_base::call::Call;
use vsd_core_media::packaging::presentation::{Audience, Presentation};

use super::track_menus::{ChosenTracks, TrackMenus};
use crate::web::parts::urls;

pub(super) struct Player<'a> {
    pub(super) video: &'a v1::Video,
    pub(super) presentation: &'a Presentation,
    pub(super) chapters: &'a [v1::Chapter],
    pub(super) gateways: &'a [String],
    /// The languages that the caller prefers, or `None` if nothing is remembered.
    pub(super) languages: Option<Languages>,
    pub(super) chosen: &'a ChosenTracks,
    pub(super) marks: &'a [v1::Mark],
    /// The kinds of marks that the caller skips, or `None` in the same case.
    pub(super) skips: Option<Skips>,
}

/// What the player's script is told about a video. The type of the same name in
/// `assets/player/stream.js` describes the fields.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct VideoInfo<'a> {
    title: &'a str,
    base: String,
    poster: String,
    gateways: &'a [String],
    storyboard: Option<String>,
    chapters: Vec<Chapter>,
    marks: Vec<Mark>,
    skips: Option<&'a Skips>,
    position_ms: u64,
    duration_ms: u64,
    lookup_ms_max: u64,
    is_remembered: bool,
    tracks: TrackMenus,
    is_upright: bool,
    needs_conversion: bool,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Chapter {
    start_ms: u64,
    label: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Mark {
    kind: MarkKind,
    start_ms: u64,
    end_ms: u64,
}

impl Player<'_> {
    /// The markup of the player. Without script, the browser shows its own controls.
    pub(super) fn markup(&self, call: &Call) -> Html {
        let info = self.info(call);
        html! {
            media-controller #player.upright[info.is_upright] nohotkeys gesturesdisabled
                data-info=(serde_json::json!(info)) {
                video slot="media" controls playsinline preload="none" poster=(info.poster) {
                    source src={ (info.base) "/all.m3u8" } type="application/vnd.apple.mpegurl";
                }
                (controls())
            }
        }
    }

    fn info(&self, call: &Call) -> VideoInfo<'_> {
        let &v1::Video { position_ms, duration_ms, .. } = self.video;
        let resumes = self.languages.is_some() && is_begun(position_ms, duration_ms);
        let base = urls::video_files(call, &self.video.id);
        let chapter = |chapter: &v1::Chapter| Chapter {
            start_ms: chapter.start_ms,
            label: format!("{} {}", format_length(chapter.start_ms), chapter.title),
        };

        let mark = |mark: &v1::Mark| Mark {
            kind: mark.kind().into(),
            start_ms: mark.start_ms,
            end_ms: mark.end_ms,
        };

        // The smallest picture is the quickest to decode.
        let smallest =
            self.presentation.video(Audience::Browsers).pop().map(|stream| &stream.track);
        let shape = smallest.map(|track| track.picture());
        VideoInfo {
            title: &self.video.title,
            poster: urls::picture(call, &self.video.id, PictureRole::Still),
            gateways: self.gateways,
            storyboard: smallest
                .map(|track| format!("{base}/{}/storyboard.vtt", self.presentation.path_of(track))),
            chapters: self.chapters.iter().map(chapter).collect(),
            marks: self.marks.iter().map(mark).collect(),
            skips: self.skips.as_ref(),
            position_ms: if resumes { position_ms } else { 0 },
            duration_ms,
            lookup_ms_max: lookup_ms_max(duration_ms),
            is_remembered: self.languages.is_some(),
            tracks: TrackMenus::new(
                self.presentation,
                &self.languages.clone().unwrap_or_default(),
                self.chosen,
            ),
            is_upright: shape.is_some_and(|shape| shape.height > shape.width),
            needs_conversion: !self.presentation.plays_in_browsers(),
            base,
        }
    }
}

/// The controls of the player. All of them are inside the controller, so that they are there in
/// full screen too.
pub(super) fn controls() -> Html {
    html! {
        p #now-playing slot="top-chrome" dir="auto" aria-hidden="true" {}
        p #trouble.note slot="top-chrome" role="alert" noautohide hidden {}
        media-loading-indicator slot="centered-chrome" noautohide {}
        .centre slot="centered-chrome" {
            media-seek-backward-button seekoffset="10" notooltip {}
            media-play-button notooltip {}
            media-seek-forward-button seekoffset="10" notooltip {}
        }
        .bars {
            media-time-range {}
            .buttons {
                media-play-button notooltip {}
                media-mute-button notooltip {}
                media-volume-range {}
                media-time-display showduration notoggle {}
                (menu("audio", "Audio"))
                (menu("subtitles", "Subtitles"))
                (menu("settings", "Settings"))
                media-airplay-button notooltip {}
                media-pip-button notooltip {}
                media-fullscreen-button notooltip {}
            }
        }
        #skip.row noautohide hidden { button data-skip {} button.primary data-next {} }
        #up-next noautohide hidden {
            p role="status" dir="auto" {}
            .row { button.primary { "Play now" } button data-cancel { "Cancel" } }
        }
    }
}

/// A button and the menu that it opens. The script shows the button once the menu has a choice.
fn menu(id: &str, name: &str) -> Html {
    html! {
        button.opener aria-haspopup="menu" aria-expanded="false" aria-controls=(id) aria-label=(name) hidden {
            span { (name) }
        }
        .choices id=(id) role="menu" aria-label=(name) hidden {}
    }
}
