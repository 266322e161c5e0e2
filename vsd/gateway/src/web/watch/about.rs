//! What stands below the player: title, buttons, description, and technical details.

use maud::{Html, html};
use vs_core::{
    manifest::TrackKind,
    text::counted,
    unit::{format_length, human_bytes},
};
use vs_json::video::tag_text;
use vs_library::dates::period::Period;
use vs_library::{folder::FOLDER_TAG, naming::VideoKind};
use vs_wire::v1::{self, VideoStatus};
use vsd_base::call::Call;
use vsd_core_state::access::routes::Need;

use crate::web::parts::{
    errors::for_people,
    keep_buttons::keep_buttons,
    titles::{season_name, short_title, when_made},
    urls::{self, ClipList, with_query},
};

/// What becomes of the next video when this one ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AutoplayMode {
    /// The next video is shown, and plays only if the viewer chooses it.
    Offered,
    /// The next video plays after a countdown of a few seconds, which the viewer can cancel.
    Announced,
    Immediate,
}

impl AutoplayMode {
    /// As `assets/player/next.js` reads it.
    pub(super) fn as_str(self) -> &'static str {
        match self {
            Self::Offered => "offered",
            Self::Announced => "announced",
            Self::Immediate => "at-once",
        }
    }
}

/// The videos before and after this one.
#[derive(Debug)]
pub(super) struct WatchQueue {
    pub(super) neighbours: v1::Neighbours,
    pub(super) autoplay_mode: AutoplayMode,
    pub(super) list: ClipList,
    /// The playlist that they are of, if any.
    pub(super) playlist: Option<v1::Playlist>,
}

impl WatchQueue {
    pub(super) fn nothing(list: ClipList) -> Self {
        Self {
            neighbours: v1::Neighbours::default(),
            autoplay_mode: AutoplayMode::Offered,
            list,
            playlist: None,
        }
    }
}

pub(super) struct About<'a> {
    pub(super) video: &'a v1::Video,
    pub(super) detail: &'a v1::VideoDetail,
    pub(super) queue: &'a WatchQueue,
    pub(super) may_change: bool,
    /// The size of its file, if it was a stream.
    pub(super) recording_bytes: Option<u64>,
}

impl About<'_> {
    pub(super) fn markup(&self, call: &Call) -> Html {
        let video = self.video;
        let WatchQueue { neighbours, autoplay_mode, playlist, .. } = self.queue;
        let is_listed = video.status() != VideoStatus::Trashed;
        // Whoever came by a link can open no other page, and wants nothing but the video.
        let is_member = call.link.is_none();
        let warnings = self.detail.warnings.iter().filter_map(|warning| for_people(warning));

        html! {
            @if is_listed { p.crumbs { (self.way_back(call)) } }
            h1 dir="auto" {
                @if is_member && is_listed { (short_title(video)) } @else { (video.title) }
            }
            p.muted {
                @if !video.stream().is_open() { (format_length(video.duration_ms)) " · " }
                (when_made(video))
                @if (playlist.is_some() || *autoplay_mode != AutoplayMode::Announced) && neighbours.count > 1 {
                    " · " (neighbours.number) " of " (neighbours.count)
                }
                @if is_member {
                    " · " (counted(video.views, "view"))
                    @if video.favourites > 0 { " · " (counted(video.favourites, "favourite")) }
                    @if !video.owner.is_empty() {
                        " · " a href=(with_query("/", &[("owner", &video.owner), ("tab", "recent")])) { "by " (video.owner) }
                    }
                    @if video.watched { " · Watched" }
                    @if video.private { " · Private" }
                }
            }
            @if video.damaged {
                p.note { "Parts of this video are lost. Upload the file again to repair it." }
            }
            @if is_listed { .row.actions { (self.buttons(call)) } }
            @if !video.description.is_empty() { p.description dir="auto" { (video.description) } }
            @if is_member && is_listed {
                p.row { (tags(video)) }
                @for warning in warnings { p.note.sentence { (warning) "." } }
                @if let Some(audience) = &self.detail.audience {
                    p.muted { "Visible to " (audience.summary) "." }
                }
                @if self.may_change { (self.technical_details(call)) }
            }
        }
    }

    /// A link to the playlist, the film, the series, the timeline or the folder.
    fn way_back(&self, call: &Call) -> Html {
        let video = self.video;
        let folder = video.folder();
        let to_folder =
            || html! { a href=(urls::folder_page_for(call, &folder)) { (folder.name()) } };

        html! {
            @if let Some(playlist) = &self.queue.playlist {
                a href=(urls::playlist_page(call, &playlist.id)) { (playlist.name) }
            } @else if call.link.is_some() {
                @if urls::shared_folder(call).is_some() { (to_folder()) }
            } @else if !video.series.is_empty() {
                a href=(urls::series_page(&video.series)) { (video.series) } " › " (season_name(video.season))
            } @else if video.video_kind() == VideoKind::Film && video.status() == VideoStatus::Ready {
                a href=(urls::film_page(&video.id)) { "About this film" }
            } @else if self.queue.list.timeline {
                a href={ "/browse/timeline?name=" (Period::section_of(video.local_date())) } { "Timeline" }
            } @else if !folder.is_top() {
                (to_folder())
            }
        }
    }

    fn buttons(&self, call: &Call) -> Html {
        let id = &self.video.id;
        let WatchQueue { neighbours, autoplay_mode, list, .. } = self.queue;
        let may_download = call.caller.require(Need::Download).is_ok();
        let original =
            self.detail.tracks.iter().find(|track| track.kind == TrackKind::Original.as_str());
        let file_bytes = original.map(|track| track.bytes).or(self.recording_bytes);

        html! {
            @if let Some(previous) = &neighbours.previous {
                a.button rel="prev" href=(urls::play(call, &previous.id, *list)) { "Previous" }
            }
            @if let Some(next) = &neighbours.next {
                a.button rel="next" href=(urls::play(call, &next.id, *list))
                    data-sequel=(autoplay_mode.as_str()) {
                    "Next: "
                    @if !next.series.is_empty() && next.season != self.video.season { (season_name(next.season)) ", " }
                    (short_title(next))
                }
                @if *autoplay_mode == AutoplayMode::Offered {
                    a.button href=(urls::play(call, id, ClipList { all: true, ..*list })) { "Play all" }
                }
            }
            @if call.caller.viewer().is_some() {
                (keep_buttons(call, self.video, self.detail, &urls::watch_page_in(call, id, *list)))
            }
            @if self.may_change {
                @if self.video.stream().is_open() {
                    a.button href={ "/live/" (id) } { "Manage stream" }
                }
                a #share.button href={ "/share?video=" (id) } { "Share" }
                a.button href={ "/edit/" (id) } { "Edit" }
                @if self.video.status() == VideoStatus::Ready {
                    a.button href={ "/trim/" (id) } { "Trim" }
                }
            }
            @if may_download && let Some(bytes) = file_bytes {
                a.button href={ (urls::video_files(call, id)) "/stream" } title=(self.video.file_name) {
                    "Download, " (human_bytes(bytes))
                }
            }
        }
    }

    fn technical_details(&self, call: &Call) -> Html {
        let files = urls::video_files(call, &self.video.id);
        html! {
            details {
                summary { "Technical details" }
                .scroll tabindex="0" { table {
                    tr {
                        @for heading in ["Track", "Codec", "Picture", "Language", "Size"] {
                            th { (heading) }
                        }
                    }
                    @for track in &self.detail.tracks {
                        tr {
                            td { (track.name) }
                            td { (track.codec) }
                            td { @if track.width > 0 { (track.width) "×" (track.height) } }
                            td { (language_of(track)) }
                            td { (human_bytes(track.bytes)) }
                        }
                    }
                } }
                p.muted { "Uses " (human_bytes(self.video.physical_bytes)) " of disk space." }

                // Other players have no cookie, so only URLs that need none are of use to them.
                @if call.caller.holder().is_none() {
                    p.muted {
                        "Links for mpv, VLC or a TV: "
                        a href={ (files) "/source.m3u8" } { "HLS" } ", "
                        a href={ (files) "/source.mpd" } { "DASH" }
                    }
                }
            }
        }
    }
}

fn tags(video: &v1::Video) -> Html {
    html! {
        @for tag in video.tags.iter().filter(|tag| tag.key != FOLDER_TAG) {
            @let text = tag_text(&tag.key, &tag.value);
            a.badge href=(with_query("/", &[("q", &text), ("tab", "recent")])) { (text) }
        }
    }
}

/// The tag of a track's language, or the code of one that is not known.
fn language_of(track: &v1::TrackInfo) -> &str {
    let tag = track.details.as_ref().map(|details| &details.language_tag);
    tag.filter(|tag| !tag.is_empty()).unwrap_or(&track.language)
}
