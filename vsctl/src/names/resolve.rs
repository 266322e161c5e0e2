//! Looks names up, and lets the user choose among their matches or confirm them.

use vs_client::{
    cli::{
        LAST_VIDEO,
        names::{
            MatchKind, Matches, SCANNED_VIDEOS_MAX, STDIN_NAME, describe, expand_stdin,
            find_matches,
        },
    },
    rpc,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::VideoId,
    text::{fold, sanitize},
};
use vs_wire::v1::{self, VideoStatus};
use vsctl_terminal::app::App;

use super::arguments::{Effect, VideoArguments, video_arguments};
use crate::{
    cli::Commands,
    commands::{
        files::find::get_files,
        shortcuts::Shortcut,
        video::{RmArgs, VideoCommand},
    },
};

/// How many matches a question lists.
const LISTED_MAX: usize = 15;
/// For how many names an error looks for matches, and among how many videos.
const EXPLAINED_NAMES_MAX: usize = 3;
const EXPLAINED_SCAN_MAX: usize = 1_000;

/// The names that a command runs with. If it does not find one, [`explain_missing`] may say more.
#[derive(Debug, Default)]
pub(crate) struct Resolved {
    names: Vec<String>,
    statuses: &'static [VideoStatus],
}

/// Replaces `-` by the names on standard input, and in a terminal also words, patterns and folders by ids.
pub(crate) async fn resolve(command: &mut Commands, app: &App) -> Result<Resolved, Failure> {
    if let Commands::Rm(RmArgs { ids, are_ids_piped, .. })
    | Commands::Video(VideoCommand::Rm(RmArgs { ids, are_ids_piped, .. }))
    | Commands::Short(Shortcut::Trash { ids, are_ids_piped, .. }) = command
    {
        *are_ids_piped = ids.iter().any(|name| name == STDIN_NAME);
    }
    let Some(arguments) = video_arguments(command) else {
        return Ok(Resolved::default());
    };

    let typed = arguments.names.get();
    let names = if typed.iter().any(|name| name == STDIN_NAME) {
        let names = expand_stdin(typed.clone())?;
        if names.len() > 1 && !arguments.names.takes_many() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("this command takes one video, but got {}", names.len()),
            )
            .hint("run it for each of them with `xargs -n1`"));
        }
        names
    } else if app.is_interactive() {
        resolve_with_user(&typed, &arguments, app).await?
    } else {
        typed.clone()
    };

    let statuses = arguments.statuses;

    // An untouched path keeps bytes that are not UTF-8.
    if names != typed {
        arguments.names.set(names.clone());
    }
    Ok(Resolved { names, statuses })
}

async fn resolve_with_user(
    typed: &[String],
    arguments: &VideoArguments<'_>,
    app: &App,
) -> Result<Vec<String>, Failure> {
    // All lookups come first, since the time limit runs on while the user reads a question.
    let files = get_files(if arguments.takes_paths { typed } else { &[] }, app).await?;
    let mut lookups = Vec::new();
    for name in typed {
        if files.contains_key(name) {
            lookups.push(None);
            continue;
        }
        lookups.push(loose_matches(name, arguments.statuses, SCANNED_VIDEOS_MAX, app).await?);
    }

    let mut names = Vec::new();
    for (name, matches) in typed.iter().zip(lookups) {
        match matches {
            Some(matches) => names.extend(select(name, &matches, arguments, app).await?),
            None => names.push(name.clone()),
        }
    }
    Ok(names)
}

/// Returns `None` for a name that is exact or matches nothing. The command deals with those itself.
async fn loose_matches(
    name: &str,
    statuses: &[VideoStatus],
    scanned_max: usize,
    app: &App,
) -> Result<Option<Matches>, Failure> {
    if name == LAST_VIDEO || name.parse::<VideoId>().is_ok() {
        return Ok(None);
    }

    let exact = v1::GetVideoRequest {
        video: name.to_owned(),
        consistency: app.consistency(),
        ..Default::default()
    };
    let is_ambiguous =
        match app.query(exact, rpc!(meta.get_video)).await.map_err(|failure| failure.code) {
            Err(ErrorCode::NotFound) => false,
            Err(ErrorCode::Ambiguous) => true,
            _ => return Ok(None),
        };

    let list = async |request| {
        let request = v1::ListVideosRequest { consistency: app.consistency(), ..request };
        app.query(request, rpc!(meta.list_videos)).await
    };
    let Some(mut matches) = find_matches(name, statuses, scanned_max, list).await? else {
        return Ok(None);
    };

    // Several videos have this very title, so the choice is among those.
    if is_ambiguous {
        matches.kind = MatchKind::Words;
        matches.videos.retain(|video| {
            fold(&video.title) == fold(name) || fold(&video.file_name) == fold(name)
        });
    }
    Ok(if matches.videos.is_empty() { None } else { Some(matches) })
}

/// Returns the ids of the matches that the user means.
async fn select(
    name: &str,
    matches: &Matches,
    arguments: &VideoArguments<'_>,
    app: &App,
) -> Result<Vec<String>, Failure> {
    if matches.kind == MatchKind::Folder
        && let Some(command) = &arguments.folder_command
    {
        return Err(Failure::new(ErrorCode::Invalid, matches.summary(name))
            .hint(sanitize(&command.hint(name))));
    }

    // Words mean one video, whereas a folder or a pattern means all its matches.
    let means_all = arguments.names.takes_many() && matches.kind != MatchKind::Words;
    if !means_all && matches.only_video().is_none() {
        return Ok(vec![choose(name, matches, app).await?]);
    }
    if !matches.is_complete {
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!("`{}` matches too many videos", sanitize(name)),
        )
        .because(format!("a name is looked up among at most {SCANNED_VIDEOS_MAX}"))
        .hint("list them with `vsctl ls -q`, and pipe that to this command with `-` as the name"));
    }

    let listed = listing(name, matches);
    if arguments.effect == Effect::Changes && !app.dry_run {
        app.ui.confirm(&format!("{listed}\ncontinue?")).await?;
    } else if matches.videos.len() > 1 || arguments.effect == Effect::Changes {
        app.ui.message(&listed);
    } else {
        app.ui.message(&format!("using {}", describe(&matches.videos[0])));
    }
    Ok(matches.videos.iter().map(|video| video.id.clone()).collect())
}

async fn choose(name: &str, matches: &Matches, app: &App) -> Result<String, Failure> {
    let options: Vec<_> = matches.videos.iter().take(LISTED_MAX).map(describe).collect();
    let cut = if options.len() < matches.videos.len() {
        "; type more words to see others than these"
    } else {
        ""
    };

    let index = app.choose(&format!("{}{cut}:", matches.summary(name)), &options).await?;
    Ok(matches.videos[index].id.clone())
}

/// Adds the matches of the first missing names to the outcome of a command that has not found them.
pub(crate) async fn explain_missing(
    Resolved { names, statuses }: &Resolved,
    outcome: &mut anyhow::Result<Exit>,
    app: &App,
) {
    let mut failure = match outcome {
        Ok(Exit::NotFound) => None,
        Ok(_) => return,
        Err(error) => match error.downcast_mut::<Failure>() {
            Some(failure) if matches!(failure.code, ErrorCode::NotFound | ErrorCode::Partial) => {
                Some(failure)
            }
            _ => return,
        },
    };

    for name in
        names.iter().filter(|name| name.parse::<VideoId>().is_err()).take(EXPLAINED_NAMES_MAX)
    {
        let Ok(Some(matches)) = loose_matches(name, statuses, EXPLAINED_SCAN_MAX, app).await else {
            continue;
        };
        match &mut failure {
            Some(failure) => **failure = matches.explain(name, (*failure).clone()),
            // A command for several videos has printed its errors already.
            None => app.ui.message(&listing(name, &matches)),
        }
    }
}

fn listing(name: &str, matches: &Matches) -> String {
    format!("{}:\n  {}", matches.summary(name), matches.lines(LISTED_MAX).join("\n  "))
}
