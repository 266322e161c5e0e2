//! `vsctl share`: a link to a video or a folder, for somebody without an account.

use clap::{Args, Subcommand};
use clap_complete::ArgValueCompleter;
use vs_core::error::Exit;
use vs_wire::v1::{self, create_token_request::Grant};

use super::token::{self, Lifetime, LsArgs, RevokeArgs};
use crate::{app::App, completion};

const AFTER_HELP: &str = "\
Examples:
  vsctl share @last --expires 7d
  vsctl share --folder Holidays/2024 --download --label grandma";

/// Print a link that plays a video or a folder
#[derive(Args, Debug)]
#[command(after_help = AFTER_HELP, subcommand_negates_reqs = true)]
pub(crate) struct ShareArgs {
    #[command(subcommand)]
    command: Option<ShareCommand>,
    /// Id, unique prefix, exact title or @last
    #[arg(value_name = "ID", required_unless_present = "folder")]
    #[arg(add = ArgValueCompleter::new(completion::videos))]
    id: Option<String>,
    /// This folder, also videos that are added later
    #[arg(long, value_name = "PATH", conflicts_with = "id")]
    folder: Option<String>,
    /// After this time, or never
    #[arg(long, value_name = "TIME", default_value = "7d")]
    expires: Lifetime,
    /// It also gives the uploaded file
    #[arg(long)]
    download: bool,
    /// Whom it is for [default: the title]
    #[arg(long, value_name = "TEXT")]
    label: Option<String>,
}

#[derive(Debug, Subcommand)]
enum ShareCommand {
    /// List links
    #[command(
        alias = "list",
        after_help = "Examples:\n  vsctl share ls\n  vsctl share ls --all -o wide"
    )]
    Ls(LsArgs),
    /// End a link at once
    #[command(aliases = ["rm", "delete", "remove"])]
    #[command(after_help = "Examples:\n  vsctl share revoke 3f2a9c01\n  vsctl share revoke \
                            3f2a9c01 --dry-run")]
    Revoke(RevokeArgs),
}

/// Runs `vsctl share` or one of its subcommands.
pub(crate) async fn run(args: ShareArgs, app: &App) -> anyhow::Result<Exit> {
    match args.command {
        Some(ShareCommand::Ls(args)) => token::ls(&args, true, app).await,
        Some(ShareCommand::Revoke(args)) => token::revoke(args, app).await,
        None if let Some(folder) = args.folder => {
            let grant = Grant::FolderLink(v1::FolderLinkGrant { folder, download: args.download });
            let usage = "open it in a browser; it shows subfolders too, but nothing that has its own viewers";
            token::create(grant, args.expires, args.label, usage, app).await
        }
        None => {
            // Without a subcommand or a folder, clap requires the id.
            let video = app.resolve_video(&args.id.unwrap_or_default()).await?;
            let grant = Grant::Link(v1::LinkGrant { video, download: args.download });
            let usage = "open it in a browser; for mpv, VLC or a TV add /source.m3u8";
            token::create(grant, args.expires, args.label, usage, app).await
        }
    }
}
