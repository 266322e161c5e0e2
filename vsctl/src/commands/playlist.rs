//! `vsctl playlist …`: makes, lists, changes and deletes ordered lists of videos.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    limit::PLAYLIST_VIDEOS_MAX,
    text::{counted, sanitize},
};
use vs_json::{library::PlaylistRow, video::VideoRow};
use vs_wire::v1::{self, Shelf, change_playlist_request::Change, edit_playlist::Audience};
use vsctl_base::text::short_id;
use vsctl_terminal::{
    app::App,
    output::{self, human},
};

use super::{
    access::lists::list_item,
    listing::browse,
    playlist_videos::{VIDEOS_PER_CALL, add_videos, change, find_videos, resolve_all},
};
use crate::{
    completion,
    tables::library::{EPISODES, PLAYLISTS},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl playlist create \"Summer 2024\" Beach Harbour
  vsctl playlist add favourites @last

Every account has the playlists `favourites` and `watch-later`.
To play one: vsplay --playlist NAME
For a link: vsctl share --playlist NAME";
const CREATE_AFTER_HELP: &str = "\
Examples:
  vsctl playlist create \"Summer 2024\" Beach Harbour
  vsctl playlist create Algebra --viewers group:class-9

A playlist is private unless you name viewers. Each account sees only the
videos that it already has access to.";
const ADD_AFTER_HELP: &str = "\
Examples:
  vsctl playlist add watch-later @last
  vsctl ls -q --folder Algebra --sort title | xargs vsctl playlist add Algebra

Asks first if a link to the playlist would expose a private video.";
const MV_AFTER_HELP: &str = "\
Examples:
  vsctl playlist mv Algebra Fractions --position 1
  vsctl playlist mv Algebra Fractions --before Equations";
const RM_AFTER_HELP: &str = "\
Examples:
  vsctl playlist rm Algebra Fractions
  vsctl playlist show -q watch-later | xargs vsctl playlist rm watch-later

To delete the playlist itself: vsctl playlist delete NAME";

/// Keep videos in ordered lists
#[derive(Debug, Subcommand)]
#[command(after_help = AFTER_HELP)]
pub(crate) enum PlaylistCommand {
    /// Create a playlist
    #[command(alias = "new", after_help = CREATE_AFTER_HELP)]
    Create {
        /// The playlist's name
        name: String,
        /// Videos to add to it
        #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
        ids: Vec<String>,
        #[command(flatten)]
        viewers: ViewersArgs,
    },
    /// List playlists
    #[command(
        alias = "list",
        after_help = "Examples:\n  vsctl playlist ls\n  vsctl playlist ls --owner ana"
    )]
    Ls {
        /// Only this account's playlists
        #[arg(long, value_name = "NAME")]
        owner: Option<String>,
    },
    /// List the videos of a playlist, in order
    #[command(
        after_help = "Examples:\n  vsctl playlist show favourites\n  vsctl playlist show Algebra -o json"
    )]
    Show {
        #[command(flatten)]
        playlist: Named,
    },
    /// Add videos, at the end by default
    #[command(after_help = ADD_AFTER_HELP)]
    Add(PlaceArgs),
    /// Move videos, to the end by default
    #[command(alias = "move", after_help = MV_AFTER_HELP)]
    Mv(PlaceArgs),
    /// Remove videos from a playlist, but not from the library
    #[command(alias = "remove", after_help = RM_AFTER_HELP)]
    Rm(VideosArgs),
    /// Change a playlist's name, viewers or contributors
    #[command(alias = "edit", mut_group("ViewersArgs", |group| group.args(["name", "contributors"]).required(true)))]
    #[command(override_usage = "vsctl playlist set <PLAYLIST> <OPTIONS>")]
    #[command(
        after_help = "Examples:\n  vsctl playlist set Algebra --name \"Algebra I\"\n  vsctl playlist set Algebra --private"
    )]
    Set {
        #[command(flatten)]
        playlist: Named,
        /// The playlist's new name
        #[arg(long)]
        name: Option<String>,
        /// Who can add (accounts, groups); '' for none
        #[arg(long, value_name = "NAMES", value_delimiter = ',')]
        contributors: Option<Vec<String>>,
        #[command(flatten)]
        viewers: ViewersArgs,
    },
    /// Rename a playlist
    #[command(
        after_help = "Examples:\n  vsctl playlist rename Algebra Maths\n  vsctl playlist rename 3f2a Maths"
    )]
    Rename {
        #[command(flatten)]
        playlist: Named,
        /// The playlist's new name
        name: String,
    },
    /// Delete a playlist and revoke its links; asks first
    #[command(
        after_help = "Examples:\n  vsctl playlist delete Algebra\n  vsctl playlist delete Algebra --dry-run"
    )]
    Delete {
        #[command(flatten)]
        playlist: Named,
    },
}

#[derive(Args, Debug)]
pub(crate) struct Named {
    /// The playlist's name, id or unique id prefix
    #[arg(add = ArgValueCompleter::new(completion::playlists))]
    playlist: String,
}

#[derive(Args, Debug)]
pub(crate) struct VideosArgs {
    #[command(flatten)]
    of: Named,
    /// Ids, unique prefixes, exact titles or @last
    #[arg(value_name = "ID", required = true, add = ArgValueCompleter::new(completion::videos))]
    pub(crate) ids: Vec<String>,
}

#[derive(Args, Debug)]
pub(crate) struct PlaceArgs {
    #[command(flatten)]
    pub(crate) videos: VideosArgs,
    /// Position of the first video, from 1
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=PLAYLIST_VIDEOS_MAX as u64))]
    position: Option<u64>,
    /// Put the videos before this one
    #[arg(long, value_name = "ID", conflicts_with = "position")]
    #[arg(add = ArgValueCompleter::new(completion::videos))]
    before: Option<String>,
}

#[derive(Args, Debug, Default)]
pub(crate) struct ViewersArgs {
    /// Show it only to these accounts or group:NAME
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = list_item())]
    viewers: Vec<String>,
    /// Hide it from other accounts
    #[arg(long, conflicts_with = "viewers")]
    private: bool,
    /// Show it to all accounts
    #[arg(long, conflicts_with_all = ["viewers", "private"])]
    everyone: bool,
}

impl ViewersArgs {
    /// `None` unless it is kept to some accounts.
    fn chosen(&self) -> Option<v1::Viewers> {
        (self.private || !self.viewers.is_empty())
            .then(|| v1::Viewers { names: self.viewers.clone() })
    }
}

/// Runs a subcommand of `vsctl playlist`.
pub(crate) async fn run(command: PlaylistCommand, app: &App) -> anyhow::Result<Exit> {
    let schema =
        if matches!(command, PlaylistCommand::Show { .. }) { &EPISODES } else { &PLAYLISTS };
    schema.check(&app.style)?;

    let changed = match command {
        PlaylistCommand::Ls { owner } => return ls(&owner.unwrap_or_default(), app).await,
        PlaylistCommand::Show { playlist } => return show(&playlist.playlist, app).await,
        PlaylistCommand::Create { name, ids, viewers } => create(name, &ids, &viewers, app).await?,
        PlaylistCommand::Add(args) => add(args, app).await?,
        PlaylistCommand::Mv(args) => mv(args, app).await?,
        PlaylistCommand::Rm(args) => rm(args, app).await?,
        PlaylistCommand::Set { playlist, name, contributors, viewers } => {
            set(&playlist.playlist, name, contributors, &viewers, app).await?
        }
        PlaylistCommand::Rename { playlist, name } => {
            set(&playlist.playlist, Some(name), None, &ViewersArgs::default(), app).await?
        }
        PlaylistCommand::Delete { playlist } => delete(&playlist.playlist, app).await?,
    };
    output::data(&app.style, &PLAYLISTS, &PlaylistRow::new(&changed))?;
    Ok(Exit::Ok)
}

async fn ls(owner: &str, app: &App) -> anyhow::Result<Exit> {
    let listed = browse(Shelf::Playlists, owner, 0, u32::MAX, app).await?;
    let rows: Vec<_> = listed.playlists().map(PlaylistRow::new).collect();
    output::list(&app.style, &PLAYLISTS, &rows, None)?;
    Ok(Exit::Ok)
}

async fn show(name: &str, app: &App) -> anyhow::Result<Exit> {
    let listed = browse(Shelf::Playlist, name, 0, u32::MAX, app).await?;
    let rows: Vec<_> = listed.videos().map(VideoRow::new).collect();
    output::list(&app.style, &EPISODES, &rows, None)?;

    if app.style.is_plain()
        && let Some(playlist) = listed.playlist
    {
        let length = if rows.is_empty() {
            String::new()
        } else {
            format!(", {}", human::length(playlist.duration_ms))
        };
        app.ui.message(&format!(
            "{} has {}{length}",
            sanitize(&playlist.name),
            counted(playlist.videos, "video")
        ));
    }
    Ok(Exit::Ok)
}

async fn create(
    name: String,
    ids: &[String],
    viewers: &ViewersArgs,
    app: &App,
) -> Result<v1::Playlist, Failure> {
    // A mistyped video must not leave an empty playlist behind.
    let videos = find_videos(ids, app).await?;

    let request = v1::CreatePlaylistRequest {
        name,
        viewers: viewers.chosen(),
        everyone: viewers.everyone,
        source: String::new(),
        videos_to_share: Vec::new(),
        dry_run: app.dry_run,
    };
    let mut playlist = app.mutate(request, rpc!(playlists.create_playlist)).await?;
    if !app.dry_run && !videos.is_empty() {
        let videos = videos.iter().map(|video| video.id.clone()).collect();
        let added =
            add_videos(&playlist.id, v1::PlaceVideos { videos, ..Default::default() }, app).await?;
        playlist = added.playlist.unwrap_or(playlist);
    }

    let count = if app.dry_run { videos.len() as u64 } else { playlist.videos };
    let what =
        format!("the playlist {} with {}", sanitize(&playlist.name), counted(count, "video"));
    app.report_change(&format!("create {what}"), &format!("created {what}"));
    Ok(playlist)
}

async fn add(args: PlaceArgs, app: &App) -> Result<v1::Playlist, Failure> {
    let added = add_videos(&args.videos.of.playlist, args.resolve(app).await?, app).await?;
    let playlist = added.playlist.unwrap_or_default();

    let what = format!("{} to {}", counted(added.changed, "video"), sanitize(&playlist.name));
    let is_short = added.changed < args.videos.ids.len() as u64;
    let others = if is_short { "; videos already in it keep their positions" } else { "" };
    app.report_change(&format!("add {what}{others}"), &format!("added {what}{others}"));
    if added.links > 0 && added.changed > 0 {
        app.ui.message(&format!(
            "  it is shared by {}: vsctl share ls",
            counted(added.links, "link")
        ));
    }
    Ok(playlist)
}

async fn mv(args: PlaceArgs, app: &App) -> Result<v1::Playlist, Failure> {
    let moved =
        change(&args.videos.of.playlist, Change::Move(args.resolve(app).await?), app).await?;
    let playlist = moved.playlist.unwrap_or_default();

    let what = format!("{} in {}", counted(moved.changed, "video"), sanitize(&playlist.name));
    app.report_change(&format!("move {what}"), &format!("moved {what}"));
    Ok(playlist)
}

async fn rm(args: VideosArgs, app: &App) -> Result<v1::Playlist, Failure> {
    let mut playlist = v1::Playlist::default();
    let mut removed = 0;
    for videos in resolve_all(&args.ids, app).await?.chunks(VIDEOS_PER_CALL) {
        let answer = change(
            &args.of.playlist,
            Change::Remove(v1::RemoveVideos { videos: videos.to_vec() }),
            app,
        )
        .await?;
        playlist = answer.playlist.unwrap_or_default();
        removed += answer.changed;
    }

    if removed == 0 {
        let what = format!("{} has none of these videos", playlist.name);
        return Err(Failure::new(ErrorCode::NotFound, what)
            .hint(format!("vsctl playlist show {}", short_id(&playlist.id))));
    }
    let what = format!("{} from {}", counted(removed, "video"), sanitize(&playlist.name));
    app.report_change(&format!("remove {what}"), &format!("removed {what}"));
    Ok(playlist)
}

async fn set(
    playlist: &str,
    name: Option<String>,
    contributors: Option<Vec<String>>,
    viewers: &ViewersArgs,
    app: &App,
) -> Result<v1::Playlist, Failure> {
    let contributors = contributors.map(|typed| v1::Viewers {
        names: typed
            .iter()
            .map(|name| name.trim().to_owned())
            .filter(|name| !name.is_empty())
            .collect(),
    });

    let audience = viewers
        .chosen()
        .map(Audience::Viewers)
        .or(viewers.everyone.then_some(Audience::Everyone(true)));
    let edited =
        change(playlist, Change::Edit(v1::EditPlaylist { name, audience, contributors }), app)
            .await?;
    let playlist = edited.playlist.unwrap_or_default();

    let what = format!("the playlist {}", sanitize(&playlist.name));
    app.report_change(&format!("change {what}"), &format!("changed {what}"));
    if edited.links > 0 && viewers.chosen().is_some() {
        app.ui.message(&format!(
            "! it is still shared by {}: vsctl share ls",
            counted(edited.links, "link")
        ));
    }
    Ok(playlist)
}

async fn delete(name: &str, app: &App) -> Result<v1::Playlist, Failure> {
    let deletion = Change::Delete(v1::DeletePlaylist {});
    let plan = v1::ChangePlaylistRequest {
        dry_run: true,
        ..v1::ChangePlaylistRequest::of(name, deletion.clone())
    };
    let planned = app.query(plan, rpc!(playlists.change_playlist)).await?;
    let playlist = planned.playlist.unwrap_or_default();

    let links = if planned.links > 0 {
        format!(" and its {}", counted(planned.links, "link"))
    } else {
        String::new()
    };
    let what =
        format!("the playlist {} ({}){links}", sanitize(&playlist.name), short_id(&playlist.id));
    if !app.dry_run {
        app.ui.confirm(&format!("delete {what}? Its videos stay in the library")).await?;
        change(&playlist.id, deletion, app).await?;
    }
    app.report_change(&format!("delete {what}"), &format!("deleted {what}"));
    Ok(playlist)
}

impl PlaceArgs {
    async fn resolve(&self, app: &App) -> Result<v1::PlaceVideos, Failure> {
        Ok(v1::PlaceVideos {
            videos: resolve_all(&self.videos.ids, app).await?,
            before: resolve_all(self.before.as_slice(), app).await?.pop().unwrap_or_default(),
            position: self.position.unwrap_or(0),
            may_widen: false,
        })
    }
}
