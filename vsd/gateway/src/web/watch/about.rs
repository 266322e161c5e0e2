//! What stands below the player: title, buttons, description, and technical details.

use maud::{Markup, html};
use vs_core::{
    library::folder::FOLDER_TAG,
    manifest::TrackKind,
    text::counted,
    unit::{format_length, human_bytes},
};
use vs_json::video::tag_text;
use vs_wire::v1::{self, VideoStatus};
use vsd_base::call::Call;
use vsd_core_state::{access::routes::Need, meta::table::Grant};

use crate::web::parts::{
    cards::{season_name, short_title, when_made},
    errors::for_people,
    urls::{self, with_query},
};

pub(super) struct About<'a> {
    pub(super) video: &'a v1::Video,
    pub(super) detail: &'a v1::VideoDetail,
    pub(super) neighbours: &'a v1::Neighbours,
    pub(super) may_change: bool,
    /// The size of its file, if it was a stream.
    pub(super) recording_bytes: Option<u64>,
}

impl About<'_> {
    pub(super) fn markup(&self, call: &Call) -> Markup {
        let video = self.video;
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
                @if is_member {
                    " · " (counted(video.views, "view"))
                    @if video.watched { " · Watched" }
                    @if video.private { " · Private" }
                }
            }
            @if video.damaged {
                p.note { "Parts of this video are lost. Uploading its file again repairs it." }
            }
            @if is_listed { p.row { (self.buttons(call)) } }
            @if !video.description.is_empty() { p.description dir="auto" { (video.description) } }
            @if is_member && is_listed {
                p.row { (tags(video)) }
                @for warning in warnings { p.note.sentence { (warning) "." } }
                @if let Some(audience) = &self.detail.audience {
                    p.muted { "Seen by " (audience.summary) "." }
                }
                @if self.may_change { (self.technical_details(call)) }
            }
        }
    }

    /// A link to the series or the folder.
    fn way_back(&self, call: &Call) -> Markup {
        let v1::Video { series, season, .. } = self.video;
        let folder = self.video.folder();
        match (&call.link, call.caller.holder().map(|holder| &holder.token.grant)) {
            (Some(link), Some(Grant::FolderLink { folder, .. })) => {
                html! { a href=(link) { (folder.name()) } }
            }
            (None, _) if !series.is_empty() => {
                html! {
                    a href=(urls::series_page(series)) { (series) } " › " (season_name(*season))
                }
            }
            (None, _) if !folder.is_top() => {
                html! { a href=(urls::folder_page(folder.as_str())) { (folder.name()) } }
            }
            _ => Markup::default(),
        }
    }

    fn buttons(&self, call: &Call) -> Markup {
        let id = &self.video.id;
        let may_download = call.caller.require(Need::Download).is_ok();
        let original =
            self.detail.tracks.iter().find(|track| track.kind == TrackKind::Original.as_str());
        let file_bytes = original.map(|track| track.bytes).or(self.recording_bytes);

        html! {
            @if let Some(next) = &self.neighbours.next {
                a.button.primary rel="next" href=(urls::watch_page(call, &next.id)) {
                    "Next: " (short_title(next))
                }
            }
            @if let Some(previous) = &self.neighbours.previous {
                a.button rel="prev" href=(urls::watch_page(call, &previous.id)) { "Previous" }
            }
            @if self.may_change {
                @if self.video.stream().is_open() {
                    a.button href={ "/live/" (id) } { "Send or end" }
                }
                a #share.button href={ "/share?video=" (id) } { "Share" }
                a.button href={ "/edit/" (id) } { "Edit" }
            }
            @if let Some(bytes) = file_bytes.filter(|_| may_download) {
                a.button href={ (urls::video_files(call, id)) "/stream" } title=(self.video.file_name) {
                    "Download, " (human_bytes(bytes))
                }
            }
        }
    }

    fn technical_details(&self, call: &Call) -> Markup {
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
                p.muted { "It takes " (human_bytes(self.video.physical_bytes)) " of disk space." }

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

fn tags(video: &v1::Video) -> Markup {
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
