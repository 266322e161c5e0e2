//! What a clip takes over from the video that it is cut from, besides its frames.

use tokio::task::block_in_place;
use vs_core::{
    error::Failure,
    limit::TITLE_CHARS_MAX,
    manifest::{Track, TrackKind},
    media::{details::TrackFlag, kept_range::KeptRange, rendition::Rendition},
    subtitles::webvtt,
};
use vs_library::{
    about::About,
    age::lowest_age,
    artwork::Artwork,
    field::Field,
    file_names::portable_name,
    folder::FOLDER_TAG,
    marks::kept_marks,
    naming::{VideoFacts, VideoKind},
};
use vs_wire::v1;
use vsd_core_state::{
    meta::{
        View,
        table::{AssetRecord, Directory, Principals, Redundancy, VideoRecord},
    },
    recorded::recorded_date,
};

use super::service::{ClipSource, Clipper};
use crate::videos::{describe::viewer_names, redundancy::format_redundancy};

/// All of the upload of a clip but its bytes.
#[derive(Debug)]
pub(super) struct ClipUpload {
    pub(super) request: v1::BeginRequest,
    pub(super) sidecars: Vec<v1::Sidecar>,
}

impl ClipUpload {
    pub(super) async fn of(
        clipper: &Clipper,
        uncut: &ClipSource,
        asked: &v1::MakeClipRequest,
    ) -> Result<Self, Failure> {
        let ClipSource { video, asset, media, frames, .. } = uncut;
        let kept = frames.kept();
        let owners = clipper.uploader.meta().local().view().track_owners(asset)?;
        let mut sidecars = Vec::new();
        for track in media.tracks.iter().filter(|track| track.is_sidecar()) {
            let is_by_person =
                owners.is_added(&track.name) && !track.has_flag(TrackFlag::Generated);
            if track.kind == TrackKind::Subtitle {
                let whole = media.read_whole(track).await?;
                let whole = String::from_utf8_lossy(&whole);
                if asked.replace {
                    sidecars.extend(trimmed_subtitles(track, &whole, kept, is_by_person));
                } else {
                    sidecars.extend(subtitles_if_any(track, webvtt::cut(&whole, kept)));
                }
            } else if track.kind == TrackKind::Poster && asked.replace && is_by_person {
                sidecars.push(carried_over(track, media.read_whole(track).await?.into()));
            }
        }

        let mut facts = VideoFacts {
            is_title_set: true,
            kind: Some(VideoKind::Clip),

            chapters: kept.chapters(&media.chapters),
            marks: video.facts.marks.as_deref().map(|marks| kept_marks(kept, marks)),
            ..VideoFacts::default()
        };
        if !asked.replace {
            let (_, catalog) = clipper.uploader.meta().catalog().await?;
            let age_rating = rating_for_cut(video, block_in_place(|| catalog.rated_age(video.id)));
            facts.about = About { age_rating, ..About::default() }.unless_empty();
            facts.cut_from = Some(video.id);
        }
        let title = title_of(video, &asked.title);
        let folder = video.tags.get(FOLDER_TAG).cloned();

        let state = clipper.uploader.meta().local();
        let view = state.view();
        keep_date(&mut facts, video, asset);
        // Nobody has uploaded a cut, so it has no path in the tree of uploaded files.
        facts.kept = Some(Box::default());
        let viewers = viewers_of(&view, video, asked.replace)?;
        let request = v1::BeginRequest {
            upload: asked.upload.clone(),
            file_name: format!("{}.{}", portable_name(&title), frames.brand().extension()),
            title,
            tags: Vec::from_iter(folder.map(|value| v1::Tag { key: FOLDER_TAG.to_owned(), value })),
            renditions: sizes_of(asset),
            redundancy: redundancy_of(&view, asset)?,
            facts: Some(facts.into()),
            file_modified_ms: video.file_modified_ms.unwrap_or(0),
            owner: view.owner(&video.access)?.map(|owner| owner.name).unwrap_or_default(),
            private: viewers.is_some(),
            viewers: viewer_names(&view, &viewers.unwrap_or_default())?.names,
            ..v1::BeginRequest::default()
        };
        Ok(Self { request, sidecars })
    }
}

/// Viewers get only the cues that are wholly in the kept part. If a person's track has others, a hidden track keeps those.
fn trimmed_subtitles(
    track: &Track,
    whole: &str,
    kept: KeptRange,
    is_by_person: bool,
) -> Vec<v1::Sidecar> {
    let cut = webvtt::cut(whole, kept);
    if track.has_flag(TrackFlag::Hidden) {
        return Vec::from_iter(subtitles_if_any(track, cut));
    }

    let inside = webvtt::cut_strictly(whole, kept);
    let hidden = (is_by_person && cut != inside).then(|| carried_over(track, cut.into()));
    subtitles_if_any(track, inside).into_iter().chain(hidden).collect()
}

fn subtitles_if_any(track: &Track, text: String) -> Option<v1::Sidecar> {
    text.contains("-->").then(|| as_sidecar(track, text.into()))
}

/// Returns an added track for other content. It is hidden, unless it is a picture of the whole series.
pub(super) fn carried_over(track: &Track, data: Vec<u8>) -> v1::Sidecar {
    let mut track = track.clone();
    if !Artwork::of_track(&track.name).is_some_and(Artwork::is_of_series) {
        track.details.flags.insert(TrackFlag::Hidden);
    }
    as_sidecar(&track, data)
}

fn as_sidecar(track: &Track, data: Vec<u8>) -> v1::Sidecar {
    v1::Sidecar {
        data,
        language: track.language.clone().unwrap_or_default(),
        details: Some((&track.details).into()),
        artwork: Artwork::of_track(&track.name).map_or("", Artwork::track_name).to_owned(),
    }
}

/// Returns the rating of a cut whose source has this minimum age, in the words of the source if those
/// name that age. Since the cut states it, it holds from the first moment and without the source.
fn rating_for_cut(source: &VideoRecord, minimum_age: Option<u8>) -> Option<String> {
    let mut stated = source.facts.all_about().filter_map(|about| about.age_rating.clone());
    let same_age = stated.find(|rating| lowest_age(rating) == minimum_age);
    same_age.or_else(|| minimum_age.map(|age| age.to_string()))
}

fn title_of(uncut: &VideoRecord, asked: &str) -> String {
    if !asked.trim().is_empty() {
        return asked.trim().to_owned();
    }
    with_suffix(&uncut.naming().title, " (clip)", TITLE_CHARS_MAX)
}

/// A name that is shortened as far as it has to be, to have a suffix within its limit.
pub(super) fn with_suffix(name: &str, suffix: &str, chars_max: usize) -> String {
    let kept: String =
        name.chars().take(chars_max.saturating_sub(suffix.chars().count())).collect();
    kept + suffix
}

/// Who may see a clip besides its owner. `None` means every account.
fn viewers_of(
    view: &View<'_>,
    uncut: &VideoRecord,
    replaces: bool,
) -> Result<Option<Principals>, Failure> {
    if replaces {
        // It is a video of its own only for a moment.
        return Ok(view.security()?.map(|_| Principals::new()));
    }

    // The rules that a removed owner has made for the folder would not cover the clip.
    let access = &uncut.access;
    if access.owner.is_some() && view.owner(access)?.is_none() {
        return Ok(view.folder_rules()?.viewers(
            view,
            &Directory::default(),
            &uncut.folder(),
            access,
        )?);
    }
    Ok(access.viewers.clone())
}

/// The renditions that were asked for. Those that browsers need are made without that.
pub(super) fn sizes_of(asset: &AssetRecord) -> String {
    let mut names: Vec<_> = asset.tracks.iter().map(|track| track.name.as_str()).collect();
    names.retain(|name| matches!(Rendition::from_name(name), Some(Rendition::H264 { .. })));
    names.retain(|name| Rendition::parse_list(name).is_ok());
    names.join(",")
}

pub(super) fn redundancy_of(view: &View<'_>, asset: &AssetRecord) -> Result<String, Failure> {
    Ok(match asset.redundancy {
        Redundancy::Auto => String::new(),
        Redundancy::Tier(id) => {
            view.tier_name(Some(id))?.map(|name| format!("tier:{name}")).unwrap_or_default()
        }
        chosen => format_redundancy(chosen),
    })
}

/// Puts the date that a video has now into the facts for another file.
pub(super) fn keep_date(facts: &mut VideoFacts, video: &VideoRecord, asset: &AssetRecord) {
    facts.absent.extend(video.facts.absent.get(&Field::RecordedAt));
    facts.date = recorded_date(video, asset);
}
