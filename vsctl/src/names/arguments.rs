//! Which arguments of each command name videos, and what the command does to them.

use std::path::PathBuf;

use vs_core::text::shell_quote;
use vs_json::video::STATUSES;
use vs_library::folder::FolderPath;
use vs_wire::v1::VideoStatus;

use crate::{
    cli::Commands,
    commands::{
        chunk::ChunkCommand,
        download::DownloadArgs,
        layout::LayoutCommand,
        live::chat::ChatCommand,
        playlist::PlaylistCommand,
        redundancy::RedundancyCommand,
        shortcuts::{Shortcut, is_verb},
        track::TrackCommand,
        video::VideoCommand,
    },
};

/// The videos that a command is about.
#[derive(Debug)]
pub(super) struct VideoArguments<'a> {
    pub(super) names: Names<'a>,
    pub(super) effect: Effect,
    /// The statuses of the videos that may be meant. Empty means all outside the trash.
    pub(super) statuses: &'static [VideoStatus],
    /// Whether a name may be the path of an uploaded file.
    pub(super) takes_paths: bool,
    /// The command to use for a whole folder, if this one would do something else than expected.
    pub(super) folder_command: Option<FolderCommand>,
}

/// An argument that names videos.
#[derive(Debug)]
pub(super) enum Names<'a> {
    One(&'a mut String),
    Many(&'a mut Vec<String>),
    /// The arguments of `download` are paths, since the last may be the file to write.
    OnePath(&'a mut PathBuf),
    Downloads(&'a mut DownloadArgs),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Effect {
    Reads,
    Changes,
}

/// A command that treats a folder as a whole.
#[derive(Debug)]
pub(super) enum FolderCommand {
    /// Moving the videos one by one would flatten the subfolders.
    Rename { into: String },
    /// A link to the videos would not cover those that are added later.
    Share,
}

impl FolderCommand {
    /// Returns the hint for whoever has named this folder.
    pub(super) fn hint(&self, typed: &str) -> String {
        let folder = FolderPath::of_tag(typed);
        let quoted = shell_quote(folder.as_str());
        match self {
            Self::Rename { into } => {
                let into = FolderPath::of_tag(into);
                let inside = shell_quote(into.join(folder.name()).as_str());
                let nest =
                    format!("to move the folder, use `vsctl folder rename {quoted} {inside}`");
                if into.is_top() {
                    return nest;
                }
                format!(
                    "{nest}; to rename it, `vsctl folder rename {quoted} {}`",
                    shell_quote(into.as_str())
                )
            }
            Self::Share => format!("to share a folder, use `vsctl share --folder {quoted}`"),
        }
    }
}

impl Names<'_> {
    pub(super) fn takes_many(&self) -> bool {
        matches!(self, Self::Many(_) | Self::Downloads(_))
    }

    pub(super) fn get(&self) -> Vec<String> {
        match self {
            Self::One(name) => vec![(*name).clone()],
            Self::Many(names) => (*names).clone(),
            Self::OnePath(path) => vec![path.to_string_lossy().into_owned()],
            Self::Downloads(args) => {
                args.words.iter().map(|path| path.to_string_lossy().into_owned()).collect()
            }
        }
    }

    /// Replaces the names. An argument for one video takes the first.
    pub(super) fn set(self, names: Vec<String>) {
        let first = names.first().cloned().unwrap_or_default();
        match self {
            Self::One(name) => *name = first,
            Self::Many(all) => *all = names,
            Self::OnePath(path) => *path = first.into(),
            Self::Downloads(args) => {
                // Without `--to`, the second of two names could be taken for the file to write.
                if names.len() > 1 {
                    args.to.get_or_insert_with(|| PathBuf::from("."));
                }
                args.words = names.into_iter().map(PathBuf::from).collect();
            }
        }
    }
}

fn reads(names: Names<'_>) -> VideoArguments<'_> {
    VideoArguments {
        names,
        effect: Effect::Reads,
        statuses: &[],
        takes_paths: false,
        folder_command: None,
    }
}

fn changes(names: Names<'_>) -> VideoArguments<'_> {
    VideoArguments { effect: Effect::Changes, ..reads(names) }
}

fn removes(names: Names<'_>) -> VideoArguments<'_> {
    VideoArguments { takes_paths: true, ..changes(names) }
}

fn restores(names: Names<'_>) -> VideoArguments<'_> {
    VideoArguments { statuses: &[VideoStatus::Trashed], ..removes(names) }
}

fn purges(names: Names<'_>) -> VideoArguments<'_> {
    VideoArguments { statuses: &STATUSES, ..removes(names) }
}

/// Returns the argument in which a command names videos. `play` leaves its words to the player.
pub(super) fn video_arguments(command: &mut Commands) -> Option<VideoArguments<'_>> {
    use Names::{Many, One};

    Some(match command {
        Commands::Show(args) => reads(Many(&mut args.ids)),
        Commands::Where(args) => reads(One(&mut args.video)),
        Commands::Open(args) => reads(One(args.id.as_mut()?)),
        Commands::Download(args) => {
            VideoArguments { takes_paths: true, ..reads(of_download(args)) }
        }
        Commands::Rm(args) => removes(Many(&mut args.ids)),
        Commands::Clip(args) => changes(One(&mut args.id)),
        Commands::Mv(args) => VideoArguments {
            folder_command: Some(FolderCommand::Rename { into: args.folder.clone() }),
            ..changes(Many(&mut args.ids))
        },
        Commands::Share(args) => VideoArguments {
            folder_command: Some(FolderCommand::Share),
            ..changes(Many(&mut args.ids))
        },

        Commands::Video(command) => of_video(command)?,
        Commands::Short(shortcut) => of_shortcut(shortcut)?,
        Commands::Chat(command) => of_chat(command),

        Commands::Playlist(PlaylistCommand::Create { ids, .. }) => changes(Many(ids)),
        Commands::Playlist(PlaylistCommand::Add(args) | PlaylistCommand::Mv(args)) => {
            changes(Many(&mut args.videos.ids))
        }
        Commands::Playlist(PlaylistCommand::Rm(args)) => changes(Many(&mut args.ids)),

        Commands::Track(TrackCommand::Ls(video)) => reads(One(&mut video.id)),
        Commands::Track(TrackCommand::Add(args)) => changes(One(&mut args.video.id)),
        Commands::Track(TrackCommand::Rm { video, .. } | TrackCommand::Unhide { video, .. }) => {
            changes(One(&mut video.id))
        }

        Commands::Redundancy(RedundancyCommand::Show(args)) => reads(Many(&mut args.videos)),
        Commands::Redundancy(RedundancyCommand::Set(args)) => changes(Many(&mut args.videos)),
        Commands::Redundancy(RedundancyCommand::Clear(args)) => changes(Many(&mut args.videos)),

        Commands::Chunk(ChunkCommand::Ls(args)) => reads(One(args.video.as_mut()?)),
        Commands::Chunk(ChunkCommand::Verify(args)) => reads(Many(&mut args.what)),
        Commands::Layout(LayoutCommand::Locate(args)) => reads(One(&mut args.what)),
        _ => return None,
    })
}

fn of_download(args: &mut DownloadArgs) -> Names<'_> {
    if args.to.is_none() && args.words.len() == 2 {
        Names::OnePath(&mut args.words[0])
    } else {
        Names::Downloads(args)
    }
}

fn of_video(command: &mut VideoCommand) -> Option<VideoArguments<'_>> {
    use Names::{Many, One};

    Some(match command {
        VideoCommand::Show(args) => reads(Many(&mut args.ids)),
        VideoCommand::Stats(args) => reads(One(&mut args.id)),
        VideoCommand::Edit(args) => changes(One(&mut args.id)),
        VideoCommand::Date(args) => changes(Many(&mut args.ids)),
        VideoCommand::Rm(args) => removes(Many(&mut args.ids)),
        VideoCommand::Restore(args) => restores(Many(&mut args.ids)),
        VideoCommand::Purge(args) => purges(Many(&mut args.ids)),
        VideoCommand::Replace(args) => changes(One(&mut args.id)),
        VideoCommand::Reprocess(args) => changes(Many(&mut args.ids)),
        VideoCommand::Viewers(args) => changes(One(&mut args.id)),
        VideoCommand::Owner(args) => changes(One(&mut args.id)),
        VideoCommand::Watched(args) => changes(Many(&mut args.ids)),
        VideoCommand::Mark(args) => changes(One(&mut args.id)),
        VideoCommand::Ls(_) | VideoCommand::Skip(_) => return None,
    })
}

fn of_shortcut(shortcut: &mut Shortcut) -> Option<VideoArguments<'_>> {
    use Names::{Many, One};

    Some(match shortcut {
        Shortcut::Rename { id, .. } => changes(One(id)),
        Shortcut::Edit(args) => changes(One(&mut args.id)),
        Shortcut::Restore(args) => restores(Many(&mut args.ids)),
        Shortcut::Purge(args) => purges(Many(&mut args.ids)),

        // `trash ls` must not match a video called "Girls".
        Shortcut::Tag { id, .. } => changes(One(id.as_mut().filter(|word| !is_verb(word))?)),
        Shortcut::Trash { ids, .. } if ids.first().is_some_and(|word| is_verb(word)) => {
            return None;
        }
        Shortcut::Trash { ids, .. } => removes(Many(ids)),
    })
}

fn of_chat(command: &mut ChatCommand) -> VideoArguments<'_> {
    match command {
        ChatCommand::Ls(name) => reads(Names::One(&mut name.video)),
        ChatCommand::Post { video, .. }
        | ChatCommand::Rm { video, .. }
        | ChatCommand::Mode { video, .. } => changes(Names::One(&mut video.video)),
        ChatCommand::Mute(author) | ChatCommand::Unmute(author) => {
            changes(Names::One(&mut author.video.video))
        }
    }
}
