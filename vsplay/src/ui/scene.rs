//! Everything that a screen shows. The dashboard collects it, the painter draws it.

use std::{collections::HashMap, time::Duration};

use ratatui::layout::Rect;
use vs_core::id::NodeId;
use vsplay_core::{map::PlaybackMap, picture::Palette, snapshot::PlaybackSnapshot};

use super::{chapters::Chapters, chat::ChatScene, picture::PictureArea};
use crate::{
    audio::volume::Volume,
    playback::monitor::{Consensus, NodeFacts},
};

/// A pane that can fill the screen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pane {
    Video,
    Buffer,
    Nodes,
    Map,
    Consensus,
    Log,
}

impl Pane {
    /// In the order of their number keys, from 1.
    pub(crate) const ALL: [Self; 6] =
        [Self::Video, Self::Buffer, Self::Nodes, Self::Map, Self::Consensus, Self::Log];

    /// Puts the number of the pane's key before its name.
    pub(super) fn title(self, name: &str) -> String {
        format!("{} {name}", self as usize + 1)
    }
}

/// What the user has opened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct View {
    /// The pane that fills the screen; if none, all panes share it.
    pub(crate) zoom: Option<Pane>,
    pub(crate) help: bool,
    /// Without a `zoom`, the picture has the screen instead of all panes.
    pub(crate) is_picture_alone: bool,
    pub(crate) has_chat: bool,
}

impl View {
    /// Whether panes are shown, with their numbers, and not the picture alone.
    pub(super) fn has_panes(self) -> bool {
        self.zoom.is_some() || !self.is_picture_alone
    }
}

/// What the video pane shows.
#[derive(Clone, Debug)]
pub(crate) enum VideoContent {
    Picture(PictureArea),
    /// Why there is no video.
    Text(String),
}

/// The data of one screen, copied so that the painter's thread can own it.
#[derive(Clone, Debug)]
pub(crate) struct Scene {
    pub(crate) screen: Rect,
    /// Sanitized, like all texts here.
    pub(crate) title: String,
    /// The start of the id, or for an episode its place, as in `2 of 11`.
    pub(crate) id: String,
    /// What is played, as in `720p auto`.
    pub(crate) quality: String,
    pub(crate) chapters: Chapters,
    pub(crate) chat: ChatScene,
    pub(crate) context: String,
    pub(crate) snapshot: PlaybackSnapshot,
    pub(crate) map: PlaybackMap,
    pub(crate) spilled_bytes: u64,
    pub(crate) video: VideoContent,
    /// The picture is an image, and will be drawn with characters instead if the connection is
    /// slow.
    pub(crate) may_step_down: bool,
    /// None while they are off.
    pub(crate) subtitles: Option<Vec<String>>,
    /// The node that `x` excludes, in the order of ids.
    pub(crate) marked_node: usize,
    pub(crate) nodes: HashMap<NodeId, NodeFacts>,
    pub(crate) ping_interval: Duration,
    pub(crate) consensus: Consensus,
    /// Bytes, one value per second, latest last.
    pub(crate) history: Vec<u64>,
    pub(crate) log: Vec<(Duration, String)>,
    /// Shown for a moment in place of the keys.
    pub(crate) message: Option<String>,
    pub(crate) view: View,
    pub(crate) volume: Volume,
    pub(crate) palette: Palette,
}

impl Scene {
    /// The area of the picture. None if there is no picture, or while the help covers it.
    pub(crate) fn picture(&self) -> Option<PictureArea> {
        match self.video {
            VideoContent::Picture(area) if !self.view.help => Some(area),
            _ => None,
        }
    }
}
