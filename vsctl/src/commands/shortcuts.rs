//! Short forms of `vsctl video …`: `rename`, `edit`, `tag`, `trash`, `restore` and `purge`.

use std::collections::BTreeMap;

use clap::Subcommand;
use clap_complete::ArgValueCompleter;
use vs_core::error::Exit;
use vs_json::video::tag_text;

use super::{
    ls::{self, LsArgs},
    video::{self, EditArgs, PurgeArgs, RestoreArgs, RmArgs, VideoCommand},
};
use crate::{
    app::App,
    completion,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};

#[derive(Debug, Subcommand)]
pub(crate) enum Shortcut {
    /// Give a video another title
    #[command(
        after_help = "Examples:\n  vsctl rename 8f3 \"Heat (1995)\"\n  vsctl rename @last Holiday"
    )]
    Rename {
        /// Id, unique prefix, exact title or @last
        #[arg(add = ArgValueCompleter::new(completion::videos))]
        id: String,
        /// The new title
        title: String,
    },
    #[command(after_help = "Examples:\n  vsctl edit 8f3 --title Heat\n  vsctl edit @last \
                            --description \"Rome, May\"")]
    Edit(EditArgs),
    /// Tag a video, or list all tags
    #[command(
        alias = "tags",
        after_help = "Examples:\n  vsctl tag\n  vsctl tag 8f3 genre=crime seen --untag draft"
    )]
    Tag {
        /// Id, unique prefix, exact title or @last
        #[arg(requires = "changes", add = ArgValueCompleter::new(completion::videos))]
        id: Option<String>,
        #[command(flatten)]
        changes: TagChanges,
    },
    /// List the trash, or move videos to it
    #[command(after_help = "Examples:\n  vsctl trash\n  vsctl trash 8f3 77a")]
    Trash {
        /// Ids, unique prefixes, exact titles or @last
        #[arg(value_name = "ID", add = ArgValueCompleter::new(completion::videos))]
        ids: Vec<String>,
    },
    #[command(
        after_help = "Examples:\n  vsctl restore 8f3\n  vsctl trash -q | xargs vsctl restore"
    )]
    Restore(RestoreArgs),
    #[command(
        after_help = "Examples:\n  vsctl purge 8f3\n  vsctl trash -q | xargs vsctl purge --yes"
    )]
    Purge(PurgeArgs),
}

#[derive(clap::Args, Debug)]
#[group(id = "changes", requires = "id")]
pub(crate) struct TagChanges {
    /// Tags to set
    #[arg(value_name = "K[=V]")]
    tag: Vec<String>,
    /// Remove a tag; may be repeated
    #[arg(long, value_name = "K")]
    untag: Vec<String>,
}

/// Runs the `vsctl video` command that a shortcut stands for.
pub(crate) async fn run(shortcut: Shortcut, app: &App) -> anyhow::Result<Exit> {
    let command = match shortcut {
        Shortcut::Rename { id, title } => {
            VideoCommand::Edit(EditArgs { id, title: Some(title), ..EditArgs::default() })
        }
        Shortcut::Edit(args) => VideoCommand::Edit(args),
        Shortcut::Tag { id: None, .. } => return list_tags(app).await,
        Shortcut::Tag { id: Some(id), changes: TagChanges { tag, untag } } => {
            VideoCommand::Edit(EditArgs { id, tag, untag, ..EditArgs::default() })
        }
        Shortcut::Trash { ids } if ids.is_empty() => VideoCommand::Ls(LsArgs::whole_trash()),
        Shortcut::Trash { ids } => VideoCommand::Rm(RmArgs { ids }),
        Shortcut::Restore(args) => VideoCommand::Restore(args),
        Shortcut::Purge(args) => VideoCommand::Purge(args),
    };
    video::run(command, app).await
}

row! {
    struct TagRow(tag: String, videos: u64) {
        tag: String = tag,
        videos: u64 = videos,
    }
}

static TAGS: Schema = Schema {
    id: "tag",
    keys: keys::<TagRow>,
    columns: &[Column::text("tag", "TAG"), Column::number("videos", "VIDEOS")],
};

async fn list_tags(app: &App) -> anyhow::Result<Exit> {
    TAGS.check(&app.style)?;
    let mut counts = BTreeMap::new();
    let videos = ls::all_videos(&Default::default(), app).await?;
    for tag in videos.iter().flat_map(|video| &video.tags) {
        *counts.entry(tag_text(&tag.key, &tag.value)).or_default() += 1;
    }
    let rows: Vec<_> = counts.into_iter().map(|(tag, videos)| TagRow::new(tag, videos)).collect();
    output::list(&app.style, &TAGS, &rows, None)?;
    Ok(Exit::Ok)
}
