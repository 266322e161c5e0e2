//! The pane of the messages beside a video, and the line in which one is typed.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};
use vs_core::{
    limit::MESSAGE_CHARS_MAX,
    text::{counted, sanitize},
    unit::millis,
};
use vs_screen::theme::Theme;
use vs_wire::v1;
use vsplay_core::live::LIVE_DELAY;

use crate::playback::engine::Engine;

/// More than fit on any screen.
const SHOWN_MAX: usize = 100;

/// What the pane and the header show. All texts are sanitized.
#[derive(Clone, Debug, Default)]
pub(crate) struct ChatScene {
    /// Author and text of those that are due, the latest last.
    messages: Vec<(String, String)>,
    draft: Option<String>,
    may_write: bool,
    is_open_to_guests: bool,
    /// Present while the video is a live stream.
    pub(super) stream: Option<v1::Stream>,
}

impl ChatScene {
    pub(super) fn of(engine: &Engine, draft: Option<&str>) -> Self {
        let Some(chat_session) = &engine.chat_session else { return Self::default() };
        let chat = chat_session.chat.borrow();
        let until_ms = position_ms(engine).unwrap_or(u64::MAX);
        let due = chat.messages.partition_point(|message| message.position_ms <= until_ms);
        let shown = chat.messages[due.saturating_sub(SHOWN_MAX)..due].iter();

        Self {
            messages: shown
                .map(|message| (sanitize(&message.author), sanitize(&message.text)))
                .collect(),
            draft: draft.map(sanitize),
            may_write: chat.may_write,
            is_open_to_guests: chat.mode() == v1::ChatMode::Everyone,
            stream: chat.stream.clone().filter(|stream| stream.state().is_open()),
        }
    }

    pub(super) fn draw(&self, cells: &mut Buffer, area: Rect, theme: Theme) {
        let viewers = self.stream.as_ref().map(|stream| counted(stream.viewers.max(1), "viewer"));
        let block = theme.frame("Chat", viewers.unwrap_or_default());
        let inner = block.inner(area);
        let columns = usize::from(inner.width);

        let mut lines = Vec::new();
        for (author, text) in &self.messages {
            lines.push(Line::styled(author, theme.accent()));
            lines.extend(
                wrapped(text, columns.saturating_sub(1))
                    .into_iter()
                    .map(|row| Line::raw(format!(" {row}"))),
            );
        }
        match &self.draft {
            Some(draft) => {
                if self.is_open_to_guests {
                    lines.push(Line::styled("guests can read this", theme.dim()));
                }
                lines.extend(
                    wrapped(&format!("> {draft}_"), columns)
                        .into_iter()
                        .map(|row| Line::styled(row, theme.strong())),
                );
                lines.push(Span::styled("enter send  esc cancel", theme.dim()).into());
            }
            None if self.may_write => lines.push(Line::styled("t write  b hide", theme.dim())),
            None => lines.push(Line::styled("messages are off", theme.dim())),
        }

        lines.drain(..lines.len().saturating_sub(inner.height.into()));
        Paragraph::new(lines).block(block).render(area, cells);
    }
}

/// `None` for a viewer who follows a stream at its present.
fn position_ms(engine: &Engine) -> Option<u64> {
    let player = &engine.player;
    let is_at_present = player.is_live() && player.position() + 3 * LIVE_DELAY > player.end();
    (!is_at_present).then(|| millis(player.position()))
}

/// Applies a key to the message that is being typed. Returns that, unless it was sent or given up.
pub(super) fn edit_draft(mut draft: String, key: KeyEvent, engine: &Engine) -> Option<String> {
    match key.code {
        _ if key.modifiers.contains(KeyModifiers::CONTROL) => return None,
        KeyCode::Esc => return None,
        KeyCode::Enter => {
            if !draft.trim().is_empty() {
                engine.chat_session.as_ref()?.post(draft, position_ms(engine));
            }
            return None;
        }
        KeyCode::Backspace => drop(draft.pop()),
        KeyCode::Char(typed) if draft.chars().count() < MESSAGE_CHARS_MAX => draft.push(typed),
        _ => {}
    }
    Some(draft)
}

/// Breaks between words, and inside one that is longer than a row.
fn wrapped(text: &str, columns: usize) -> Vec<String> {
    let mut rows = Vec::new();
    let mut row = String::new();

    for word in text.split_inclusive(' ') {
        if !row.is_empty() && row.width() + word.trim_end().width() > columns {
            rows.push(std::mem::take(&mut row));
        }
        for letter in word.chars() {
            if letter != ' ' && row.width() + letter.width().unwrap_or(0) > columns {
                rows.push(std::mem::take(&mut row));
            }
            row.push(letter);
        }
    }
    rows.push(row);
    rows
}
