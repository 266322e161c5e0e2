//! What the user has selected, filtered and opened.

use vs_core::id::NodeId;

use crate::{
    actions::Action,
    pane::{Item, Pane},
};

/// The longest filter, in characters.
pub(crate) const FILTER_CHARS_MAX: usize = 100;

/// The position in one pane.
#[derive(Clone, Debug, Default)]
pub(crate) struct Cursor {
    /// The item that the user has chosen, which stays selected when its row moves. Without one, the first row is selected.
    pub(crate) chosen: Option<Item>,
    pub(crate) row: usize,
    /// The first row that is shown.
    pub(crate) scroll: usize,
    pub(crate) filter: String,
}

/// Something that has the whole screen in place of the panes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PageKind {
    Details(Item),
    Log(NodeId),
}

#[derive(Clone, Debug)]
pub(crate) struct Page {
    pub(crate) kind: PageKind,
    /// The lines that are scrolled away: at the top of details, and at the bottom of a log.
    pub(crate) scroll: usize,
    /// Only a log is filtered.
    pub(crate) filter: String,
}

/// How far an action is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    Planning,
    /// The dry run has printed this. Only now can the action be confirmed.
    Planned(String),
    Running,
    /// The dry run or the action has failed with this message.
    Failed(String),
}

/// A box above all else, which takes the keys.
#[derive(Clone, Debug)]
pub(crate) enum Dialog {
    Help,
    /// The choice of a video's redundancy.
    Schemes {
        video: String,
        schemes: Vec<String>,
        selected: usize,
    },
    /// The folder of a new disk, as far as it is typed.
    Folder {
        node: NodeId,
        replaced: Option<String>,
        typed: String,
    },
    Action {
        action: Action,
        stage: Stage,
        scroll: usize,
    },
}

/// A message in place of the keys, until the next key or its time.
#[derive(Clone, Debug)]
pub(crate) struct Notice {
    pub(crate) text: String,
    pub(crate) is_failure: bool,
    pub(crate) until_ms: u64,
}

#[derive(Clone, Debug)]
pub(crate) struct View {
    pub(crate) focus: Pane,
    /// Whether the pane with the focus has the whole screen.
    pub(crate) is_enlarged: bool,
    /// Of the panes that share a box on a small screen, the one that had the focus last.
    pub(crate) tab: Option<Pane>,
    pub(crate) cursors: [Cursor; Pane::ALL.len()],
    /// The last one is shown, and Esc goes back to the one before.
    pub(crate) pages: Vec<Page>,
    pub(crate) dialog: Option<Dialog>,
    pub(crate) is_typing_filter: bool,
    pub(crate) notice: Option<Notice>,
}

impl Default for View {
    fn default() -> Self {
        Self {
            focus: Pane::Nodes,
            is_enlarged: false,
            tab: None,
            cursors: Default::default(),
            pages: Vec::new(),
            dialog: None,
            is_typing_filter: false,
            notice: None,
        }
    }
}

impl View {
    pub(crate) fn cursor(&self, pane: Pane) -> &Cursor {
        &self.cursors[pane.index()]
    }

    pub(crate) fn set_focus(&mut self, pane: Pane) {
        self.focus = pane;
        if Pane::TABS.contains(&pane) {
            self.tab = Some(pane);
        }
    }

    pub(crate) fn open(&mut self, kind: PageKind) {
        if self.pages.last().is_none_or(|page| page.kind != kind) {
            self.pages.push(Page { kind, scroll: 0, filter: String::new() });
        }
    }

    /// The filter that `/` edits.
    pub(crate) fn filter(&self) -> &str {
        self.pages.last().map_or(&self.cursor(self.focus).filter, |page| &page.filter)
    }

    pub(crate) fn filter_mut(&mut self) -> &mut String {
        match self.pages.last_mut() {
            Some(page) => &mut page.filter,
            None => &mut self.cursors[self.focus.index()].filter,
        }
    }
}
