//! `vsctl video edit`.

mod current;

use std::collections::BTreeSet;

use clap::Args;
use clap_complete::{ArgValueCandidates, ArgValueCompleter};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::sanitize,
};
use vs_json::dates::parse_date;
use vs_library::{
    about::{Actor, parse_rating},
    dates::date::RecordedDate,
    field::Field,
    folder::FOLDER_TAG,
    naming::{VideoFacts, VideoKind},
    patch::VideoPatch,
};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::app::App;

use super::access::stopped_links;
use super::{access::seen_by, names::for_each_video, widening::asking_if_wider};
use crate::completion;

const EDIT_AFTER_HELP: &str = "\
Examples:
  vsctl video edit 8f3c2a1e --title \"Big Buck Bunny\"
  vsctl video edit @last --genre Drama --genre Crime --clear year";

/// Change a video's title, description, tags or other details
#[derive(Args, Debug, Default)]
#[command(after_help = EDIT_AFTER_HELP)]
pub(crate) struct EditArgs {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
    /// The new title
    #[arg(long)]
    pub(super) title: Option<String>,
    /// The new description; empty removes it
    #[arg(long)]
    pub(super) description: Option<String>,
    /// Set a tag; may be repeated
    #[arg(long, value_name = "K[=V]")]
    pub(super) tag: Vec<String>,
    /// Remove a tag; may be repeated
    #[arg(long, value_name = "K")]
    pub(super) untag: Vec<String>,
    /// film, episode, clip or extra
    #[arg(long, value_parser = VideoKind::parse)]
    pub(super) kind: Option<VideoKind>,
    /// The cut, such as Extended; empty for none
    #[arg(long, value_name = "NAME")]
    pub(super) edition: Option<String>,
    /// Mark as an extra for this film or series
    #[arg(long, value_name = "NAME")]
    pub(super) extra_of: Option<String>,
    /// The series that it belongs to; empty for none
    #[arg(long, value_name = "NAME")]
    pub(super) series: Option<String>,
    /// The season number, 0 for a special, or none
    #[arg(long, value_name = "N", value_parser = number_or_none)]
    pub(super) season: Option<OrNone<u32>>,
    /// The episode number within the season, or none
    #[arg(long, value_name = "N", value_parser = number_or_none)]
    pub(super) episode: Option<OrNone<u32>>,
    /// The production year, or none
    #[arg(long, value_parser = number_or_none)]
    pub(super) year: Option<OrNone<u32>>,
    /// The recording date, such as 1987-06, or none
    #[arg(long, value_name = "DATE", value_parser = date_or_none)]
    pub(super) recorded: Option<OrNone<RecordedDate>>,
    /// Replace the genres; may be repeated
    #[arg(long, value_name = "NAME")]
    pub(super) genre: Vec<String>,
    /// Replace the directors; may be repeated
    #[arg(long, value_name = "NAME")]
    pub(super) director: Vec<String>,
    /// Replace the cast; may be repeated
    #[arg(long, value_name = "NAME[=ROLE]")]
    pub(super) actor: Vec<String>,
    /// Rating from 0 to 10, such as 7.4
    #[arg(long, value_name = "N", value_parser = parse_rating)]
    pub(super) rating: Option<u32>,
    /// Age rating, such as PG-13
    #[arg(long, value_name = "TEXT")]
    pub(super) age_rating: Option<String>,
    /// The film set it belongs to, such as a trilogy
    #[arg(long, value_name = "NAME")]
    pub(super) set: Option<String>,
    /// Reset these fields, such as year,genres
    #[arg(long, value_name = "FIELD", value_delimiter = ',', value_parser = Field::parse)]
    #[arg(add = ArgValueCandidates::new(completion::fields))]
    pub(super) clear: Vec<Field>,
    /// Fail unless the video is at this revision
    #[arg(long, value_name = "N", default_value_t = 0, hide_default_value = true)]
    pub(super) if_revision: u64,
}

/// The value of a flag that also takes `none`, which removes a wrong guess.
#[derive(Clone, Copy, Debug)]
pub(super) enum OrNone<T> {
    Value(T),
    None,
}

fn number_or_none(text: &str) -> Result<OrNone<u32>, &'static str> {
    match text {
        "none" => Ok(OrNone::None),
        _ => text.parse().map(OrNone::Value).map_err(|_| "expected a number, or none"),
    }
}

fn date_or_none(text: &str) -> Result<OrNone<RecordedDate>, Failure> {
    match text {
        "none" => Ok(OrNone::None),
        _ => parse_date(text).map(OrNone::Value),
    }
}

/// Returns the value that a flag sets. For `none`, it adds the flag's field to `absent`.
fn value_of<T>(flag: Option<OrNone<T>>, field: Field, absent: &mut BTreeSet<Field>) -> Option<T> {
    match flag? {
        OrNone::Value(value) => Some(value),
        OrNone::None => {
            absent.insert(field);
            None
        }
    }
}

/// Runs `vsctl video edit`.
pub(super) async fn edit(args: EditArgs, app: &App) -> anyhow::Result<Exit> {
    let mut absent = BTreeSet::new();
    let patch = VideoPatch {
        kind: args.kind,
        edition: args.edition,
        extra_of: args.extra_of,
        series: args.series,
        season: value_of(args.season, Field::Season, &mut absent),
        episode: value_of(args.episode, Field::Episode, &mut absent),
        year: value_of(args.year, Field::Year, &mut absent),
        recorded: value_of(args.recorded, Field::RecordedAt, &mut absent),
        genres: args.genre,
        directors: args.director,
        cast: args.actor.iter().map(|text| Actor::parse(text)).collect(),
        rating_tenths: args.rating,
        age_rating: args.age_rating,
        set: args.set,
        clear: args.clear.into_iter().collect(),
        absent,
    };
    if patch == VideoPatch::default()
        && args.title.is_none()
        && args.description.is_none()
        && args.tag.is_empty()
        && args.untag.is_empty()
    {
        return Err(Failure::new(ErrorCode::Invalid, "nothing to change")
            .hint("specify what to change: `vsctl video edit ID --title TITLE`")
            .into());
    }

    patch.validate()?;
    let patched = v1::EditVideoRequest::of_patch(&patch);

    let set_tags: Vec<_> = args.tag.iter().map(|text| vs_wire::parse_tag(text)).collect();
    for_each_video(std::slice::from_ref(&args.id), app, async |video| {
        let request = v1::EditVideoRequest {
            video,
            title: args.title.clone(),
            description: args.description.clone(),
            set_tags: set_tags.clone(),
            unset_tags: args.untag.clone(),
            if_revision: args.if_revision,
            dry_run: app.dry_run,
            ..patched.clone()
        };
        let video = asking_if_wider(app, async |may_widen| {
            let request = v1::EditVideoRequest { may_widen, ..request.clone() };
            app.mutate(request, rpc!(meta.edit_video)).await
        })
        .await?;

        report(&video, &patch, app);
        if set_tags.iter().map(|tag| &tag.key).chain(&args.untag).any(|key| key == FOLDER_TAG) {
            stopped_links::offer_for_videos(std::slice::from_ref(&video.id), app).await?;
            seen_by::print_for_videos(std::slice::from_ref(&video.id), app).await;
        }
        Ok(video)
    })
    .await
}

/// Says whether the video has changed, and which values the edited details have now.
fn report(video: &v1::Video, patch: &VideoPatch, app: &App) {
    let title = sanitize(&video.title);
    let edited = format!("{title}  {}  revision {}", short_id(&video.id), video.revision);
    let result = if video.is_unchanged { "unchanged" } else { "changed" };
    app.report_change(&format!("change {edited}"), &format!("{result} {edited}"));

    // A dry run returns the video as it was, and a video that is hidden now has no details.
    if app.dry_run || video.settings.is_none() {
        return;
    }
    let facts = patch.to_facts(&VideoFacts::default());
    for field in Field::ALL {
        if (patch.clear.contains(&field) || field.is_set_in(&facts))
            && let Some(line) = current::describe(field, video)
        {
            app.ui.message(&format!("  {}", sanitize(&line)));
        }
    }
}
