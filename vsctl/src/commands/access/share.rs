//! `vsctl share`: a link to videos, a folder, a playlist or a channel, for somebody without an account.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_client::rpc;
use vs_core::{
    error::{Exit, Failure},
    unit::DAY_MS,
};
use vs_wire::v1::{self, create_token_request::Grant};
use vsctl_terminal::app::App;

use super::token::{self, Lifetime, LsArgs, NewToken, ResumeArgs, RevokeArgs};
use crate::{
    commands::{playlist_videos::find_videos, related::RelatedArgs},
    completion,
};

const AFTER_HELP: &str = "\
Examples:
  vsctl share @last --expires 7d
  vsctl share --folder Holidays/2024 --download --label grandma
  vsctl share --channel \"Room 12\" --embed --site school.example";
const USUAL_LIFETIME: Lifetime = Lifetime(Some(7 * DAY_MS));

/// Print a link that plays videos, a folder or a playlist
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP, subcommand_negates_reqs = true)]
pub(crate) struct ShareArgs {
    #[command(subcommand)]
    pub(crate) command: Option<ShareCommand>,
    /// Id, unique prefix, exact title or @last; several become a playlist
    #[arg(id = "id", value_name = "ID", required_unless_present_any = ["folder", "playlist", "channel"])]
    #[arg(add = ArgValueCompleter::new(completion::videos))]
    pub(crate) ids: Vec<String>,
    /// Share a folder, including videos added later
    #[arg(long, value_name = "PATH", conflicts_with = "id")]
    #[arg(add = ArgValueCompleter::new(completion::folders))]
    folder: Option<String>,
    /// Share a playlist, including videos added later
    #[arg(long, value_name = "NAME", conflicts_with_all = ["id", "folder"])]
    #[arg(add = ArgValueCompleter::new(completion::playlists))]
    playlist: Option<String>,
    /// Share a live channel and its last recording
    #[arg(long, value_name = "NAME", conflicts_with_all = ["id", "folder", "playlist"])]
    channel: Option<String>,
    /// Lifetime, or never [default: 7d; never with --embed or --channel]
    #[arg(long, value_name = "TIME")]
    expires: Option<Lifetime>,
    /// Allow downloading the uploaded file
    #[arg(long)]
    download: bool,
    /// Download originals as they are, with their location
    #[arg(long, requires = "download")]
    with_location: bool,
    /// Who the link is for [default: the title]
    #[arg(long, value_name = "TEXT")]
    label: Option<String>,
    /// Print HTML to embed the player in a website
    #[arg(long, conflicts_with = "folder")]
    embed: bool,
    /// Allow embedding only on this site; may be repeated
    #[arg(long = "site", value_name = "SITE", conflicts_with = "folder")]
    sites: Vec<String>,
    #[command(flatten)]
    related: RelatedArgs,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ShareCommand {
    /// List links
    #[command(
        alias = "list",
        after_help = "Examples:\n  vsctl share ls\n  vsctl share ls --all -o wide"
    )]
    Ls(LsArgs),
    /// Revoke a link immediately
    #[command(aliases = ["rm", "delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl share revoke 3f2a9c01\n  vsctl share revoke \
                            3f2a9c01 --dry-run")]
    Revoke(RevokeArgs),
    /// Resume links that a restriction or a restore has stopped
    #[command(after_help = "Examples:\n  vsctl share resume 3f2a9c01\n  vsctl share resume --all")]
    Resume(ResumeArgs),
}

/// Runs `vsctl share` or one of its subcommands.
pub(crate) async fn run(args: ShareArgs, app: &App) -> anyhow::Result<Exit> {
    match args.command {
        Some(ShareCommand::Ls(args)) => token::ls(&args, true, app).await,
        Some(ShareCommand::Revoke(args)) => token::revoke(args, app).await,
        Some(ShareCommand::Resume(args)) => token::resume(args, app).await,

        None => make_link(args, app).await,
    }
}

async fn make_link(args: ShareArgs, app: &App) -> anyhow::Result<Exit> {
    let is_lasting = args.embed || args.channel.is_some();

    let (grant, title) = grant_and_title(&args, app).await?;
    let usage = match grant {
        _ if args.embed => {
            "paste this into your page; anyone who sees the page can use the link and join any chat open to guests"
        }
        Grant::FolderLink(_) => {
            "open it in a browser; it includes subfolders, except items with their own viewer list"
        }
        Grant::VideosLink(_) | Grant::PlaylistLink(_) => {
            "open it in a browser; for mpv, VLC or a TV add /playlist.m3u"
        }
        _ => "open it in a browser; for mpv, VLC or a TV add /source.m3u8",
    };
    let new = NewToken {
        grant,
        lifetime: args.expires.unwrap_or(if is_lasting { Lifetime(None) } else { USUAL_LIFETIME }),
        label: args.label,
        frame_sites: args.sites,
        with_location: args.with_location,
        embed_title: args.embed.then_some(title),
    };
    token::create(new, usage, app).await
}

/// What the link is for, and what that is called.
async fn grant_and_title(args: &ShareArgs, app: &App) -> Result<(Grant, String), Failure> {
    let download = args.download;
    if let Some(folder) = args.folder.clone() {
        return Ok((
            Grant::FolderLink(v1::FolderLinkGrant { folder: folder.clone(), download }),
            folder,
        ));
    }
    if let Some(channel) = args.channel.clone() {
        let v1::Channel { id, name, .. } =
            app.query(v1::GetChannelRequest { channel }, rpc!(live.get_channel)).await?;
        return Ok((Grant::ChannelLink(v1::ChannelLinkGrant { channel: id, download }), name));
    }

    if let Some(name) = &args.playlist {
        let listed = app
            .query(v1::BrowseRequest::of(v1::Shelf::Playlist, name, 1), rpc!(library.browse))
            .await?;
        let v1::Playlist { id, name, .. } = listed.playlist.unwrap_or_default();
        return Ok((Grant::PlaylistLink(v1::PlaylistLinkGrant { playlist: id, download }), name));
    }

    // Without anything else, clap requires an id.
    let videos = find_videos(&args.ids, app).await?;
    let v1::Video { id, title, .. } = videos.first().cloned().unwrap_or_default();
    let mut videos = Vec::from_iter(videos.into_iter().map(|video| video.id));

    let mut related = args.related.list(&videos, app).await?;
    related.retain(v1::RelatedVideo::is_shared_along);
    let related = args.related.decide_among(related, "share them too?", app).await?;
    related.report(app);
    if related.are_meant {
        videos.extend(related.videos.into_iter().map(|video| video.id));
    }

    if args.ids.len() == 1 && videos.len() == 1 {
        return Ok((Grant::Link(v1::LinkGrant { video: id, download }), title));
    }

    Ok((Grant::VideosLink(v1::VideosLinkGrant { videos, name: String::new(), download }), title))
}
