//! Keys and the mouse.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::Position;

use crate::{
    actions::{Action, DiskChange, Intent, Operation, schemes},
    console::Console,
    layout::{tab_titles, text_area},
    pane::{Item, Pane},
    view::{Dialog, FILTER_CHARS_MAX, PageKind, Stage},
};

const PAGE_ROWS: isize = 10;
const WHEEL_ROWS: isize = 3;
const PATH_BYTES_MAX: usize = 4_096;

/// What the console asks its caller to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Do the dry run, and pass its output to [`Console::planned`].
    Plan(Action),
    /// Do it, and pass the output to [`Console::ran`].
    Run(Action),
    /// Give the terminal to the player.
    Play(String),
    Quit,
    Interrupt,
}

/// Returns by how many rows a key moves.
fn rows_of(key: KeyCode) -> Option<isize> {
    Some(match key {
        KeyCode::Up | KeyCode::Char('k') => -1,
        KeyCode::Down | KeyCode::Char('j') => 1,
        KeyCode::PageUp => -PAGE_ROWS,
        KeyCode::PageDown => PAGE_ROWS,
        KeyCode::Home | KeyCode::Char('g') => -isize::MAX,
        KeyCode::End | KeyCode::Char('G') => isize::MAX,
        _ => return None,
    })
}

impl Console {
    pub fn press(&mut self, key: KeyEvent) -> Option<Effect> {
        if key.modifiers.intersects(KeyModifiers::CONTROL | KeyModifiers::ALT) {
            let is_interrupt =
                key.code == KeyCode::Char('c') && key.modifiers == KeyModifiers::CONTROL;
            return is_interrupt.then_some(Effect::Interrupt);
        }

        self.view.notice = None;
        let effect = if self.view.dialog.is_some() {
            self.press_in_dialog(key.code)
        } else if self.view.is_typing_filter {
            self.type_filter(key.code);
            None
        } else {
            self.press_in_panes(key.code)
        };
        self.settle();
        effect
    }

    fn press_in_panes(&mut self, key: KeyCode) -> Option<Effect> {
        if let Some(rows) = rows_of(key) {
            self.move_by(rows);
            return None;
        }

        match key {
            KeyCode::Char('q') => return Some(Effect::Quit),
            KeyCode::Char('?') => self.view.dialog = Some(Dialog::Help),
            KeyCode::Char('/') => {
                let page = self.view.pages.last().map(|page| &page.kind);
                self.view.is_typing_filter = !matches!(page, Some(PageKind::Details(_)));
            }
            KeyCode::Char('0') => self.enlarge(None),
            KeyCode::Char(digit @ '1'..='9') => {
                self.enlarge(Some(Pane::ALL[digit as usize - '1' as usize]))
            }
            KeyCode::Tab => {
                let next = if self.view.is_enlarged { self.view.focus.index() + 1 } else { 0 };
                self.enlarge(Pane::ALL.get(next).copied());
            }
            KeyCode::BackTab => {
                let current =
                    if self.view.is_enlarged { self.view.focus.index() } else { Pane::ALL.len() };
                self.enlarge(current.checked_sub(1).map(|previous| Pane::ALL[previous]));
            }
            KeyCode::Left => self.move_focus(-1),
            KeyCode::Right => self.move_focus(1),
            KeyCode::Esc => self.go_back(),
            KeyCode::Enter => return self.enter(),
            KeyCode::Char(key) => return self.take_offer(key),
            _ => {}
        }
        None
    }

    fn enlarge(&mut self, pane: Option<Pane>) {
        self.view.pages.clear();
        self.view.is_enlarged = pane.is_some();
        if let Some(pane) = pane {
            self.view.set_focus(pane);
        }
    }

    /// Moves the focus to the next or the previous pane. On a small screen that goes through the tabs.
    fn move_focus(&mut self, by: isize) {
        if !self.view.pages.is_empty() {
            return;
        }

        let areas = self.areas();
        let mut order: Vec<_> = areas.panes.iter().map(|(pane, _)| *pane).collect();
        if self.view.is_enlarged {
            order = Pane::ALL.into();
        } else if areas.tabs.is_some() {
            order.retain(|pane| !Pane::TABS.contains(pane));
            order.extend(Pane::TABS);
        }

        if let Some(current) = order.iter().position(|pane| *pane == self.view.focus) {
            let next = (current + order.len()).saturating_add_signed(by) % order.len();
            self.view.set_focus(order[next]);
        }
    }

    /// Scrolls the page, or else moves the selection.
    fn move_by(&mut self, rows: isize) {
        if let Some(page) = self.view.pages.last_mut() {
            let is_from_end = matches!(page.kind, PageKind::Log(_));
            page.scroll = page.scroll.saturating_add_signed(if is_from_end { -rows } else { rows });
            return;
        }

        // An item may have several rows, so this counts items.
        let pane = self.view.focus;
        let mut items: Vec<_> = self.table(pane).rows.iter().map(|row| &row.item).collect();
        items.dedup();
        let Some(current) = items.iter().position(|item| Some(*item) == self.selected(pane)) else {
            return;
        };

        let next = items[current.saturating_add_signed(rows).min(items.len() - 1)].clone();
        self.view.cursors[pane.index()].chosen = Some(next);
    }

    /// Undoes one thing: a filter, a page, or the enlargement.
    fn go_back(&mut self) {
        if !self.view.filter().is_empty() {
            self.view.filter_mut().clear();
            self.rebuild(self.view.focus);
        } else if self.view.pages.pop().is_none() {
            self.view.is_enlarged = false;
        }
    }

    /// Whether Enter plays. The enlarged list of videos shows the details of the selection anyway.
    pub(crate) fn enter_plays(&self) -> bool {
        self.view.is_enlarged && self.view.focus == Pane::Videos && self.view.pages.is_empty()
    }

    fn enter(&mut self) -> Option<Effect> {
        if !self.view.pages.is_empty() {
            return None;
        }

        match self.choose_selected()? {
            Item::Video(video) if self.enter_plays() => Some(Effect::Play(video)),
            item => {
                self.view.open(PageKind::Details(item));
                None
            }
        }
    }

    /// Keeps the selected item selected when its row moves, and returns it.
    fn choose_selected(&mut self) -> Option<Item> {
        let item = self.selected(self.view.focus).cloned();
        self.view.cursors[self.view.focus.index()].chosen.clone_from(&item);
        item
    }

    fn take_offer(&mut self, key: char) -> Option<Effect> {
        let offer = self.offers().into_iter().find(|offer| offer.key == key)?;
        self.choose_selected();

        match offer.intent {
            Intent::Act(action) => return Some(self.begin(action)),
            Intent::Play(video) => return Some(Effect::Play(video)),
            Intent::ShowLog(node) => self.view.open(PageKind::Log(node)),
            Intent::NameFolder { node, replaced } => {
                self.view.dialog = Some(Dialog::Folder { node, replaced, typed: String::new() });
            }
            Intent::ChooseRedundancy(video) => {
                self.view.dialog =
                    Some(Dialog::Schemes { video, schemes: schemes(&self.data), selected: 0 });
            }
        }
        None
    }

    fn begin(&mut self, action: Action) -> Effect {
        self.view.dialog =
            Some(Dialog::Action { action: action.clone(), stage: Stage::Planning, scroll: 0 });
        Effect::Plan(action)
    }

    fn type_filter(&mut self, key: KeyCode) {
        let filter = self.view.filter_mut();
        match key {
            KeyCode::Char(char) if filter.chars().count() < FILTER_CHARS_MAX => filter.push(char),
            KeyCode::Backspace => drop(filter.pop()),
            KeyCode::Esc => {
                filter.clear();
                self.view.is_typing_filter = false;
            }
            KeyCode::Enter => self.view.is_typing_filter = false,
            KeyCode::Up => self.move_by(-1),
            KeyCode::Down => self.move_by(1),
            _ => {}
        }
        self.rebuild(self.view.focus);
    }

    fn press_in_dialog(&mut self, key: KeyCode) -> Option<Effect> {
        let closes = matches!(key, KeyCode::Esc | KeyCode::Char('n' | 'q'));
        let rows = rows_of(key).unwrap_or(0);

        match self.view.dialog.as_mut()? {
            Dialog::Help => self.view.dialog = None,
            Dialog::Folder { node, replaced, typed } => match key {
                KeyCode::Char(char) if typed.len() < PATH_BYTES_MAX => typed.push(char),
                KeyCode::Backspace => drop(typed.pop()),
                KeyCode::Esc => self.view.dialog = None,
                // Anything but a full path could be taken for a flag.
                KeyCode::Enter if typed.starts_with('/') => {
                    let folder = typed.clone();
                    let change = match replaced.clone() {
                        Some(disk) => DiskChange::Replace { disk, folder },
                        None => DiskChange::Add { folder },
                    };
                    let operation = Operation::Disk(*node, change);
                    return Some(self.begin(Action::Operation(operation)));
                }
                _ => {}
            },
            _ if closes => self.view.dialog = None,
            Dialog::Schemes { video, schemes, selected } => {
                *selected = selected.saturating_add_signed(rows).min(schemes.len() - 1);
                if key == KeyCode::Enter {
                    let change = Operation::SetRedundancy {
                        video: video.clone(),
                        scheme: schemes[*selected].clone(),
                    };
                    return Some(self.begin(Action::Operation(change)));
                }
            }
            Dialog::Action { action, stage, scroll } => match (&*stage, key) {
                (Stage::Planned(_), KeyCode::Char('y')) => {
                    *stage = Stage::Running;
                    return Some(Effect::Run(action.clone()));
                }
                (Stage::Failed(_), KeyCode::Enter) => self.view.dialog = None,
                (Stage::Planned(text) | Stage::Failed(text), _) => {
                    *scroll = scroll
                        .saturating_add_signed(rows)
                        .min(text.lines().count().saturating_sub(1));
                }
                (Stage::Planning | Stage::Running, _) => {}
            },
        }
        None
    }

    /// Handles a click or the wheel. The mouse selects and scrolls, and never confirms an action.
    pub fn point(&mut self, mouse: MouseEvent) {
        let at = Position::new(mouse.column, mouse.row);
        match mouse.kind {
            MouseEventKind::ScrollUp => self.turn_wheel(at, -WHEEL_ROWS),
            MouseEventKind::ScrollDown => self.turn_wheel(at, WHEEL_ROWS),
            MouseEventKind::Down(MouseButton::Left)
                if self.view.dialog.is_none() && self.view.pages.is_empty() =>
            {
                self.view.is_typing_filter = false;
                self.click(at);
            }
            _ => return,
        }
        self.settle();
    }

    fn turn_wheel(&mut self, at: Position, rows: isize) {
        if self.view.dialog.is_some() {
            self.press_in_dialog(if rows < 0 { KeyCode::Up } else { KeyCode::Down });
            return;
        }

        if self.view.pages.is_empty() {
            let areas = self.areas();
            let Some((pane, _)) = areas.panes.iter().find(|(_, area)| area.contains(at)) else {
                return;
            };
            self.view.is_typing_filter &= *pane == self.view.focus;
            self.view.focus = *pane;
        }
        self.move_by(rows);
    }

    /// A click on a title enlarges its pane, one on a row selects it, and one on the selected row opens its details.
    fn click(&mut self, at: Position) {
        let areas = self.areas();
        if areas.graphs.is_some_and(|graphs| graphs.contains(at)) {
            return self.enlarge(Some(Pane::Activity));
        }
        let Some((pane, area)) = areas.panes.iter().copied().find(|(_, area)| area.contains(at))
        else {
            return;
        };

        if at.y == area.y {
            if areas.tabs != Some(area) {
                self.enlarge(if self.view.is_enlarged { None } else { Some(pane) });
            } else if let Some((tab, ..)) =
                tab_titles(area, pane).iter().find(|(.., title)| title.contains(at))
            {
                self.view.set_focus(*tab);
            }
            return;
        }

        let table = self.table(pane);
        let text = text_area(area);
        let line = usize::from(at.y - text.y).checked_sub(table.heading_lines());
        let row = if at.y < text.bottom() {
            line.map(|line| line + self.view.cursor(pane).scroll)
        } else {
            None
        };
        let clicked = row.and_then(|row| table.rows.get(row)).map(|row| row.item.clone());

        let was_selected = self.view.focus == pane && clicked.as_ref() == self.selected(pane);
        self.view.focus = pane;
        if let Some(item) = clicked {
            self.view.cursors[pane.index()].chosen = Some(item.clone());
            if was_selected {
                self.view.open(PageKind::Details(item));
            }
        }
    }
}
