//! The whole state of the console.

use ratatui::layout::Rect;
use vs_core::{
    id::{JobId, NodeId},
    text::sanitize,
};
use vs_screen::theme::Theme;

use crate::{
    actions::{Action, Offer, Permissions, offers},
    cluster::data::{Answer, ClusterData, Update},
    details::Sheet,
    layout::{Areas, RowCounts, problem_lines_max, text_area},
    pane::{Item, Pane},
    tables::{self, table::Table},
    view::{Dialog, Notice, Page, PageKind, Stage, View},
};

const NOTICE_MS: u64 = 8_000;

/// What stays the same while the console runs.
#[derive(Clone, Debug)]
pub struct Settings {
    pub theme: Theme,
    pub has_unicode: bool,
    /// The name of the context, if there is one.
    pub context: Option<String>,
    /// How a command begins that reaches this cluster, such as `vsctl --endpoint nas:7400`.
    pub program: String,
    pub permissions: Permissions,
}

/// The details that the screen shows now, and that are polled only for as long.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subscriptions {
    /// The filter of the videos, which the cluster applies to all of them.
    pub video_words: String,
    pub chunk_map: Option<String>,
    pub job: Option<JobId>,
    pub log: Option<NodeId>,
}

/// The console. It changes only through updates, input, and the results of its effects.
#[derive(Debug)]
pub struct Console {
    pub(crate) settings: Settings,
    pub(crate) screen: Rect,
    pub(crate) data: ClusterData,
    pub(crate) view: View,
    /// The filtered rows of each pane. They are built when the data or a filter changes, and not for each key.
    tables: [Table; Pane::ALL.len()],
}

impl Console {
    #[must_use]
    pub fn new(settings: Settings, screen: Rect) -> Self {
        Self {
            settings,
            screen,
            data: ClusterData::default(),
            view: View::default(),
            tables: Default::default(),
        }
    }

    /// Takes what the cluster has answered since the last call. Without any update, only time passes.
    pub fn apply(&mut self, updates: impl IntoIterator<Item = Update>, now_ms: u64) {
        self.data.now_ms = now_ms;
        for update in updates {
            self.data.apply(update);
        }
        self.data.check_age();
        self.view.notice.take_if(|notice| notice.until_ms <= now_ms);

        for pane in Pane::ALL {
            self.rebuild(pane);
        }
        self.settle();
    }

    pub fn resize(&mut self, screen: Rect) {
        if screen != self.screen {
            self.screen = screen;
            self.rebuild(Pane::Problems);
            self.settle();
        }
    }

    /// Takes the output of an action's dry run.
    pub fn planned(&mut self, planned: &Action, output: Answer<String>) {
        if let Some(Dialog::Action { action, stage: stage @ Stage::Planning, .. }) =
            &mut self.view.dialog
            && action == planned
        {
            *stage = output.map_or_else(Stage::Failed, Stage::Planned);
        }
    }

    /// Takes the output of an action. A failure stays in its dialog, unless the user has closed that.
    pub fn ran(&mut self, ran: &Action, output: Answer<String>) {
        if let Some(Dialog::Action { action, stage: stage @ Stage::Running, .. }) =
            &mut self.view.dialog
            && action == ran
        {
            if let Err(failure) = output {
                *stage = Stage::Failed(failure);
                return;
            }
            self.view.dialog = None;
        }
        self.report(output);
    }

    /// Shows the result of a program in the last line: the line of its output that has the outcome, or else the first.
    pub fn report(&mut self, output: Answer<String>) {
        let is_failure = output.is_err();
        let (Ok(text) | Err(text)) = &output;
        let outcome = text.lines().find(|line| line.starts_with('✓') || line.starts_with("error"));
        let text = sanitize(outcome.or(text.lines().next()).unwrap_or_default());
        self.view.notice =
            Some(Notice { text, is_failure, until_ms: self.data.now_ms + NOTICE_MS });
    }

    #[must_use]
    pub fn subscriptions(&self) -> Subscriptions {
        let video_words = self.view.cursor(Pane::Videos).filter.trim().to_owned();
        let mut wanted = Subscriptions { video_words, ..Subscriptions::default() };

        let detailed = match self.view.pages.last().map(|page| &page.kind) {
            Some(PageKind::Log(node)) => return Subscriptions { log: Some(*node), ..wanted },
            Some(PageKind::Details(item)) => Some(item),
            None => self.areas().details.and(self.selected(self.view.focus)),
        };
        match detailed {
            Some(Item::Video(video) | Item::Viewer { video, .. }) => {
                wanted.chunk_map = Some(video.clone())
            }
            Some(Item::Job(job)) => wanted.job = Some(*job),
            _ => {}
        }
        wanted
    }

    pub(crate) fn table(&self, pane: Pane) -> &Table {
        &self.tables[pane.index()]
    }

    pub(crate) fn selected(&self, pane: Pane) -> Option<&Item> {
        self.table(pane).rows.get(self.view.cursor(pane).row).map(|row| &row.item)
    }

    /// Lists the keys that work on what the user looks at.
    pub(crate) fn offers(&self) -> Vec<Offer> {
        let item = match self.view.pages.last().map(|page| &page.kind) {
            Some(PageKind::Log(_)) => return Vec::new(),
            Some(PageKind::Details(item)) => Some(item),
            None => self.selected(self.view.focus),
        };
        offers(item, &self.data, &self.settings.permissions)
    }

    pub(crate) fn areas(&self) -> Areas {
        let rows = |pane| self.table(pane).rows.len();
        let nodes = &self.data.status.nodes;
        let has_problem_filter = !self.view.cursor(Pane::Problems).filter.is_empty();
        let counts = RowCounts {
            problems: rows(Pane::Problems).max(usize::from(has_problem_filter)),
            nodes: nodes.len(),
            backups: self.data.status.backups.len(),
            silent_nodes: nodes.iter().filter(|node| !node.status().is_up()).count(),
            members_or_disks: rows(Pane::Consensus).max(rows(Pane::Disks)),
            jobs_or_viewers: rows(Pane::Jobs).max(rows(Pane::Watching)),
        };
        Areas::new(self.screen, &self.view, counts)
    }

    pub(crate) fn sheet_of(&self, page: &Page) -> Sheet<'_> {
        let columns = usize::from(text_area(self.screen).width);
        match &page.kind {
            PageKind::Details(item) => {
                Sheet::of_item(Some(item), &self.data, columns, self.settings.theme)
            }
            PageKind::Log(node) => {
                Sheet::of_log(*node, &page.filter, &self.data, columns, self.settings.theme)
            }
        }
    }

    pub(crate) fn rebuild(&mut self, pane: Pane) {
        let data = &self.data;
        let theme = self.settings.theme;
        let mut table = match pane {
            Pane::Nodes => tables::nodes::nodes(data, theme),
            Pane::Consensus => tables::nodes::consensus(data, theme),
            Pane::Activity => tables::nodes::activity(data, theme),
            Pane::Disks => tables::nodes::disks(data, theme),
            Pane::Jobs => tables::library::jobs(data, theme),
            Pane::Videos => tables::library::videos(data, theme),
            Pane::Events => tables::library::events(data, theme),
            Pane::Watching => {
                tables::library::viewers(data, self.settings.permissions.is_operator())
            }
            Pane::Problems => {
                let columns = usize::from(text_area(self.screen).width);
                tables::problems::problems(
                    &data.problems(),
                    columns,
                    problem_lines_max(self.screen),
                    theme,
                )
            }
        };

        // The cluster also searches descriptions and tags. Until it answers, the titles at hand are filtered.
        let filter = self.view.cursor(pane).filter.trim();
        if pane != Pane::Videos || filter != data.video_words {
            table.filter(filter);
        }
        self.tables[pane.index()] = table;
    }

    /// Makes the view fit the tables and the screen: the focus is on a pane that is shown, and so is each selected row.
    pub(crate) fn settle(&mut self) {
        let mut areas = self.areas();
        if areas.of_pane(self.view.focus).is_none() && !self.view.is_enlarged {
            self.view.focus = Pane::Nodes;
            areas = self.areas();
        }

        for pane in Pane::ALL {
            let table = &self.tables[pane.index()];
            let cursor = &mut self.view.cursors[pane.index()];
            let nearest = cursor.row.min(table.rows.len().saturating_sub(1));
            cursor.row = match &cursor.chosen {
                Some(item) => {
                    table.rows.iter().position(|row| row.item == *item).unwrap_or(nearest)
                }
                None => 0,
            };

            let Some(area) = areas.of_pane(pane) else { continue };
            let lines =
                usize::from(text_area(area).height).saturating_sub(table.heading_lines()).max(1);
            cursor.scroll = cursor.scroll.min(table.rows.len().saturating_sub(lines));
            cursor.scroll = cursor.scroll.clamp((cursor.row + 1).saturating_sub(lines), cursor.row);
        }

        if let Some(page) = self.view.pages.last() {
            let hidden =
                self.sheet_of(page).lines.len().saturating_sub(text_area(areas.body).height.into());
            let scroll = page.scroll.min(hidden);
            let last = self.view.pages.len() - 1;
            self.view.pages[last].scroll = scroll;
        }
    }
}
