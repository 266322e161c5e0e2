//! Draws the console into a buffer.

mod bars;
mod dialogs;
mod panes;

use ratatui::buffer::Buffer;
use vs_screen::ascii;

use crate::{console::Console, details::Sheet, layout::text_area, view::PageKind};

impl Console {
    /// Draws the whole screen. The buffer must have the size that the console was given.
    pub fn draw(&self, screen: &mut Buffer) {
        let areas = self.areas();
        let theme = self.settings.theme;
        bars::draw_header(screen, areas.header, self);
        bars::draw_footer(screen, areas.footer, self);

        if let Some(page) = self.view.pages.last() {
            let sheet = self.sheet_of(page);
            let hidden = sheet.lines.len().saturating_sub(text_area(areas.body).height.into());
            let scroll = match page.kind {
                PageKind::Details(_) => page.scroll,
                PageKind::Log(_) => hidden.saturating_sub(page.scroll),
            };
            panes::draw_sheet(screen, areas.body, sheet, scroll, theme);
        } else {
            for (pane, area) in &areas.panes {
                panes::draw_pane(screen, *area, *pane, areas.tabs == Some(*area), self);
            }
            if let Some(area) = areas.graphs {
                panes::draw_graphs(screen, area, self);
            }
            if let Some(area) = areas.details {
                let columns = text_area(area).width.into();
                let sheet =
                    Sheet::of_item(self.selected(self.view.focus), &self.data, columns, theme);
                panes::draw_sheet(screen, area, sheet, 0, theme);
            }
        }

        if let Some(dialog) = &self.view.dialog {
            dialogs::draw(screen, dialog, self);
        }
        if !self.settings.has_unicode {
            ascii::convert(screen);
        }
    }
}
