//! Short forms of `vsctl video …`: `rename`, `edit`, `tag`, `trash`, `restore` and `purge`.

use std::collections::BTreeMap;

use clap::Subcommand;
use clap_complete::ArgValueCompleter;
use vs_core::error::{ErrorCode, Exit, Failure};
use vs_json::video::tag_text;
use vsctl_base::calls::all_videos;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};

use super::{
    edit::EditArgs,
    ls::LsArgs,
    names::{NameMatch, match_name},
    playlist_videos::find_videos,
    related::RelatedArgs,
    video::{self, PurgeArgs, RestoreArgs, RmArgs, VideoCommand},
};
use crate::completion;

#[derive(Debug, Subcommand)]
pub(crate) enum Shortcut {
    /// Change a video's title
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
    Edit(Box<EditArgs>),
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
        #[command(flatten)]
        related: RelatedArgs,
        /// Whether the ids were read from standard input.
        #[arg(skip)]
        are_ids_piped: bool,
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
            VideoCommand::Edit(Box::new(EditArgs { id, title: Some(title), ..EditArgs::default() }))
        }
        Shortcut::Edit(args) => VideoCommand::Edit(args),
        Shortcut::Tag { id: None, .. } => return list_tags(&[], app).await,
        Shortcut::Tag { id: Some(id), changes } => {
            match Verb::of(&id, changes.tag.first(), app).await? {
                Some(Verb::List) if changes.untag.is_empty() => {
                    return list_tags(&changes.tag, app).await;
                }
                verb => VideoCommand::Edit(Box::new(tag_edit(verb, id, changes)?)),
            }
        }
        Shortcut::Trash { ids, related, are_ids_piped } => {
            trash_command(ids, related, are_ids_piped, app).await?
        }
        Shortcut::Restore(args) => VideoCommand::Restore(args),
        Shortcut::Purge(args) => VideoCommand::Purge(args),
    };
    video::run(command, app).await
}

/// A verb where `trash` and `tag` expect a video.
#[derive(Clone, Copy, Debug)]
enum Verb {
    List,
    Add,
    Remove,
    Restore,
}

/// Whether `trash` and `tag` may take this word for a verb.
pub(crate) fn is_verb(word: &str) -> bool {
    Verb::parse(word).is_some()
}

impl Verb {
    fn parse(word: &str) -> Option<Self> {
        match word {
            "ls" | "list" | "show" | "get" | "status" | "info" => Some(Self::List),
            "add" | "set" | "put" => Some(Self::Add),
            "rm" | "remove" | "delete" | "del" | "empty" | "clear" | "purge" => Some(Self::Remove),
            "restore" | "undo" | "recover" => Some(Self::Restore),
            _ => None,
        }
    }

    /// Returns `None` for any other word, and for a verb that is the name of a video.
    async fn of(word: &str, next: Option<&String>, app: &App) -> Result<Option<Self>, Failure> {
        let Some(verb) = Self::parse(word) else { return Ok(None) };

        // `add` is also hexadecimal, and so begins an id in most large libraries.
        let is_verb = match (match_name(word, app).await?, next) {
            (NameMatch::None, _) => true,
            (NameMatch::IdPrefix, Some(next)) => match_name(next, app).await? != NameMatch::None,
            _ => false,
        };
        Ok(is_verb.then_some(verb))
    }
}

async fn trash_command(
    words: Vec<String>,
    related: RelatedArgs,
    are_ids_piped: bool,
    app: &App,
) -> Result<VideoCommand, Failure> {
    let Some((first, rest)) = words.split_first() else {
        return Ok(VideoCommand::Ls(LsArgs::in_trash(words)));
    };

    let ids = rest.to_vec();
    match Verb::of(first, rest.first(), app).await? {
        None => Ok(VideoCommand::Rm(RmArgs { ids: words, related, earlier: false, are_ids_piped })),
        Some(Verb::List) => Ok(VideoCommand::Ls(LsArgs::in_trash(ids))),
        Some(Verb::Remove) => {
            Err(Failure::new(ErrorCode::Invalid, format!("`trash {first}` is not supported"))
                .because("videos in the trash are deleted when they expire or are purged")
                .hint("`vsctl trash` lists them, and `vsctl purge ID…` deletes them permanently"))
        }
        Some(_) if ids.is_empty() => Err(Failure::new(ErrorCode::Invalid, "no video specified")
            .hint(format!("vsctl trash {first} ID…"))),
        Some(Verb::Add) => {
            Ok(VideoCommand::Rm(RmArgs { ids, related, earlier: false, are_ids_piped }))
        }
        Some(Verb::Restore) => Ok(VideoCommand::Restore(RestoreArgs { ids, related })),
    }
}

/// Reads `tag ID K=V`, `tag add ID K=V` and `tag rm ID K`.
fn tag_edit(
    verb: Option<Verb>,
    first: String,
    TagChanges { tag, untag }: TagChanges,
) -> Result<EditArgs, Failure> {
    let (id, tag, untag) = match (verb, tag.split_first().filter(|(_, tags)| !tags.is_empty())) {
        (None, _) => (first, tag, untag),
        (Some(Verb::Add), Some((id, tags))) => (id.clone(), tags.to_vec(), untag),
        (Some(Verb::Remove), Some((id, keys))) if !keys.concat().contains('=') => {
            (id.clone(), Vec::new(), [keys, &untag].concat())
        }
        _ => {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("invalid arguments for `tag {first}`"),
            )
            .hint("`vsctl tag add ID KEY=VALUE`, or `vsctl tag rm ID KEY`"));
        }
    };
    Ok(EditArgs { id, tag, untag, ..EditArgs::default() })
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
    columns: &[Column::text("tag", "TAG").elastic(), Column::number("videos", "VIDEOS")],
};

/// Lists the tags of the named videos, or else of all.
async fn list_tags(names: &[String], app: &App) -> anyhow::Result<Exit> {
    TAGS.check(&app.style)?;
    let mut counts = BTreeMap::new();
    let videos = if names.is_empty() {
        all_videos(&Default::default(), app).await?
    } else {
        find_videos(names, app).await?
    };
    for tag in videos.iter().flat_map(|video| &video.tags) {
        *counts.entry(tag_text(&tag.key, &tag.value)).or_default() += 1;
    }
    let rows: Vec<_> = counts.into_iter().map(|(tag, videos)| TagRow::new(tag, videos)).collect();
    output::list(&app.style, &TAGS, &rows, None)?;
    Ok(Exit::Ok)
}
