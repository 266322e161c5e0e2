//! `vsctl track …`: list, add and remove the tracks of a video.

use std::path::Path;

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use serde_json::Value;
use vs_client::{rpc, sidecar::encoding::parse_encoding};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::JobId,
    media::{rendition::Rendition, screen_text::SCREEN_TEXT, transcript::Transcript},
    text::sanitize,
};
use vs_json::{values::non_empty, video::TrackRow};
use vs_library::files::kinds::is_text_subtitles;
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        human::{self, number},
        schema::{Column, Schema, keys, row},
    },
};
use vsctl_transfer::scan::sidecars::read::read_sidecar;

use super::{job, upload::warning::print_warning};
use crate::{completion, tables::video::track_details};

const AFTER_HELP: &str = "\
Examples:
  vsctl track ls @last
  vsctl track add @last auto";

const LS_AFTER_HELP: &str = "\
Examples:
  vsctl track ls 8f3c2a1e
  vsctl track ls @last -o json";

const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl track add 8f3c2a1e 720p,360p --wait
  vsctl track add @last film.de.srt
  vsctl track add @last transcript --language de
  vsctl track add @last screen-text";

const RM_AFTER_HELP: &str = "\
Examples:
  vsctl track rm 8f3c2a1e 1080p
  vsctl track rm @last s1 --yes";

/// Add and remove renditions, subtitles and posters
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum TrackCommand {
    /// List the tracks of a video
    #[command(alias = "list", after_help = LS_AFTER_HELP)]
    Ls(VideoArg),
    /// Make renditions or a transcript, or add subtitles or a poster
    #[command(after_help = ADD_AFTER_HELP)]
    Add(AddArgs),
    /// Remove a track; asks first unless it is a rendition
    #[command(aliases = ["delete", "remove"], after_help = RM_AFTER_HELP)]
    Rm {
        #[command(flatten)]
        video: VideoArg,
        /// The track's name in `vsctl track ls`
        track: String,
    },
    /// Show a track again that a trim or a new file has hidden
    #[command(
        after_help = "Examples:\n  vsctl track unhide @last poster-2\n  vsctl track unhide 8f3c2a1e s1"
    )]
    Unhide {
        #[command(flatten)]
        video: VideoArg,
        /// The track's name in `vsctl track ls`
        track: String,
    },
}

#[derive(Args, Debug)]
pub(crate) struct VideoArg {
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
    pub(crate) id: String,
}

#[derive(Args, Debug)]
pub(crate) struct AddArgs {
    #[command(flatten)]
    pub(crate) video: VideoArg,
    /// auto, a list such as 720p,360p,a0-aac, transcript, screen-text, or a file
    what: String,
    /// Subtitle or speech language [default: by file name, or detected]
    #[arg(long, value_name = "CODE")]
    language: Option<String>,
    /// Subtitle character set [default: detected]
    #[arg(long, value_name = "NAME", value_parser = parse_encoding)]
    encoding: Option<&'static encoding_rs::Encoding>,
    /// Wait until the tracks are ready
    #[arg(long)]
    wait: bool,
}

impl TrackCommand {
    /// Whether the command lasts until the renditions are made.
    pub(crate) fn waits(&self) -> bool {
        matches!(self, Self::Add(AddArgs { wait: true, .. }))
    }
}

static TRACKS: Schema = Schema {
    id: "name",
    keys: keys::<TrackRow>,
    columns: &[
        Column::text("name", "TRACK"),
        Column::text("kind", "KIND"),
        Column::text("codec", "CODEC"),
        Column::custom("width", "PICTURE", |track, _| show_picture(track)),
        Column::text("language", "LANGUAGE"),
        Column::custom("bitrate_bps", "BITRATE", |track, _| {
            human::bitrate(number(track, "bitrate_bps"))
        })
        .minor()
        .right(),
        Column::bytes("bytes", "SIZE"),
        Column::custom("derived_from", "DERIVED FROM", |track, _| show_sources(track)).minor(),
        Column::custom("title", "DETAILS", |track, _| {
            non_empty(&track_details(track)).unwrap_or(human::NOTHING.to_owned())
        })
        .elastic(),
    ],
};

fn show_sources(track: &Value) -> String {
    if track["derived_from"][0].is_string() {
        human::comma_separated(track, "derived_from")
    } else {
        human::NOTHING.to_owned()
    }
}

fn show_picture(track: &Value) -> String {
    track["width"]
        .as_u64()
        .map_or_else(|| human::NOTHING.to_owned(), |width| format!("{width}x{}", track["height"]))
}

row! {
    struct ChangeRow(tracks: Vec<String>, job: Option<JobId>) {
        tracks: Vec<String> = tracks,
        job: Option<String> = job.map(|job| job.to_string()),
        /// A removed track still takes its space, because the original is rebuilt from it.
        hidden: bool = false,
    }
}

static CHANGES: Schema = Schema { id: "job", keys: keys::<ChangeRow>, columns: &[] };

/// Runs a subcommand of `vsctl track`.
pub(crate) async fn run(command: TrackCommand, app: &App) -> anyhow::Result<Exit> {
    match command {
        TrackCommand::Ls(video) => {
            let manifest = app.load_manifest(&app.resolve_video(&video.id).await?).await?;
            let rows: Vec<_> = manifest
                .tracks
                .iter()
                .map(|track| TrackRow::new(&vs_wire::track_info(track)))
                .collect();
            output::list(&app.style, &TRACKS, &rows, None).map(|()| Exit::Ok)
        }
        TrackCommand::Add(args) => add(args, app).await,
        TrackCommand::Rm { video, track } => rm(&video.id, track, app).await,
        TrackCommand::Unhide { video, track } => unhide(&video.id, track, app).await,
    }
}

async fn add(
    AddArgs { video, what, language, encoding, wait }: AddArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    CHANGES.check(&app.style)?;

    // The language of a transcript is part of its name.
    let (what, language) = match language {
        Some(language) if what == Transcript::default().to_string() => {
            (format!("{what}-{language}"), None)
        }
        language => (what, language),
    };

    // The argument is a file if it looks like a path or comes with a language, and otherwise a list
    // of renditions.
    let sidecar = (what.contains(['.', '/']) || language.is_some() || encoding.is_some())
        .then(|| read_sidecar(Path::new(&what), language.as_deref(), encoding));
    let sidecar = sidecar.transpose().map_err(|why| {
        Failure::new(ErrorCode::LocalFile, format!("cannot add {what}"))
            .because(why)
            .hint("specify subtitles (.srt, .vtt, .ass) or a poster, and a language such as `de`")
    })?;
    if let Some(notice) = sidecar.as_ref().and_then(|read| read.notice.as_ref()) {
        app.ui.message(&sanitize(&format!("note: {what}: {notice}")));
    }
    let has_no_language = sidecar.as_ref().is_some_and(|read| read.message.language.is_empty());
    if has_no_language && is_text_subtitles(Path::new(&what)) {
        app.ui
            .message(&sanitize(&format!("note: {what} has no language; set one with --language")));
    }

    let nothing = if sidecar.is_some() {
        "already has this file"
    } else if Transcript::is_named(&what) {
        "already has this transcript"
    } else if what == SCREEN_TEXT {
        "already has its screen text"
    } else {
        "already has these renditions, or its resolution is too low"
    };

    let request = v1::AddTrackRequest {
        unhide: String::new(),
        video: app.resolve_video(&video.id).await?,
        renditions: what,
        sidecar: sidecar.map(|read| read.message),
        dry_run: app.dry_run,
    };
    let added = app.mutate(request, rpc!(meta.add_track)).await?;
    for warning in &added.warnings {
        print_warning(warning);
    }

    let names = added.tracks.join(", ");
    let job = added.job.map(JobId);
    let exit = match job {
        Some(job) if wait => job::exit_code(&job::wait_for_job(job, app).await?, app)?,
        _ => Exit::Ok,
    };

    match job {
        _ if exit != Exit::Ok => {}
        _ if names.is_empty() => app.ui.message(&format!("nothing to add: the video {nothing}")),
        Some(job) if !wait => {
            app.ui.message(&format!("creating {names}\n  watch it: vsctl job watch {job}"))
        }
        _ => app.report_change(&format!("add {names}"), &format!("added {names}")),
    }
    output::data(&app.style, &CHANGES, &ChangeRow::new(added.tracks, job)).map(|()| exit)
}

async fn unhide(video: &str, track: String, app: &App) -> anyhow::Result<Exit> {
    CHANGES.check(&app.style)?;
    let request = v1::AddTrackRequest {
        video: app.resolve_video(video).await?,
        unhide: track.clone(),
        dry_run: app.dry_run,
        ..Default::default()
    };
    app.mutate(request, rpc!(meta.add_track)).await?;

    app.report_change(&format!("show track {track}"), &format!("track {track} is shown"));
    output::data(&app.style, &CHANGES, &ChangeRow::new(vec![track], None))?;
    Ok(Exit::Ok)
}

async fn rm(video: &str, track: String, app: &App) -> anyhow::Result<Exit> {
    CHANGES.check(&app.style)?;
    let request = v1::RemoveTrackRequest {
        video: app.resolve_video(video).await?,
        track: track.clone(),
        dry_run: true,
    };
    let remove = rpc!(meta.remove_track);
    // The dry run reports errors before the user is asked.
    let is_hidden = app.query(request.clone(), remove).await?.hidden;
    if !app.dry_run {
        if Rendition::from_name(&track).is_none() {
            let gain = if is_hidden { ", although no space will be freed" } else { "" };
            app.ui.confirm(&format!("permanently remove track {track}{gain}?")).await?;
        }
        app.mutate(v1::RemoveTrackRequest { dry_run: false, ..request }, remove).await?;
    }

    let hidden_note = if is_hidden {
        "\n  no space is freed: the original is rebuilt from this track, so it is only hidden"
    } else {
        ""
    };
    let undo = if Rendition::from_name(&track).is_some() {
        format!("\n  if browsers need it: vsctl track add {} none", human::shell_quote(video))
    } else {
        String::new()
    };
    app.report_change(
        &format!("remove {track}{hidden_note}"),
        &format!("removed {track}{hidden_note}{undo}"),
    );

    let row = ChangeRow { hidden: is_hidden, ..ChangeRow::new(vec![track], None) };
    output::data(&app.style, &CHANGES, &row).map(|()| Exit::Ok)
}
