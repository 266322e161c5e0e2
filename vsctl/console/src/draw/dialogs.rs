//! The boxes above all else: the help, the choice of a redundancy or a disk, and the plan of an action.

use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Rect},
    style::{Modifier, Style},
    text::{Line, Span},
    widgets::{Clear, Widget},
};
use vs_core::{
    id::NodeId,
    text::{sanitize, shell_quote},
};
use vs_screen::{text::wrap, theme::Theme};

use super::bars::keys_as_line;
use crate::{
    actions::{Action, Permissions},
    console::Console,
    layout::text_area,
    view::{Dialog, Stage},
};

const DIALOG_COLUMNS: u16 = 78;
const MENU_COLUMNS: u16 = 40;

/// The content of a dialog.
struct DialogBox {
    title: String,
    columns: u16,
    lines: Vec<Line<'static>>,
    keys: &'static [(&'static str, &'static str)],
}

pub(super) fn draw(screen: &mut Buffer, dialog: &Dialog, console: &Console) {
    let theme = console.settings.theme;
    let content = match dialog {
        Dialog::Help => help(&console.settings.permissions, theme),
        Dialog::Schemes { schemes, selected, .. } => menu(schemes, *selected),
        Dialog::Folder { node, typed, .. } => folder_prompt(*node, typed, theme),
        Dialog::Action { action, stage, scroll } => plan(action, stage, *scroll, console),
    };

    let lines = u16::try_from(content.lines.len()).unwrap_or(u16::MAX).saturating_add(2);
    let area =
        console.screen.centered(Constraint::Length(content.columns), Constraint::Length(lines));
    let keys: Vec<_> =
        content.keys.iter().map(|(key, label)| ((*key).to_owned(), *label)).collect();

    screen.set_style(screen.area, theme.dim().remove_modifier(Modifier::all()));
    Clear.render(area, screen);
    let frame = theme.frame(&content.title, "").border_style(theme.warn());
    frame.title_bottom(keys_as_line(keys.iter(), theme).right_aligned()).render(area, screen);
    for (text, line) in content.lines.into_iter().zip(text_area(area).rows()) {
        text.render(line, screen);
    }
}

/// Lists all keys that this account may use.
fn help(permissions: &Permissions, theme: Theme) -> DialogBox {
    let mut keys = vec![
        ("↑ ↓ j k", "select a row; also PgUp, PgDn, Home, End and the wheel"),
        ("← →", "go to the previous or the next pane"),
        ("1-9 tab", "enlarge a pane (9 is Problems); 0 shows all"),
        ("enter", "show details, with the chunk map for a video"),
        ("/", "filter the pane or the log, or search all videos"),
        ("click", "select a row, show its details, or enlarge a pane by its title"),
        ("p", "play a video (also enter in the enlarged Videos pane)"),
    ];
    if permissions.is_operator() {
        keys.push(("l", "show the log of a node"));
    }
    if permissions.may_operate() {
        keys.extend([
            ("d L x", "drain or undrain a node, make it the leader, remove it"),
            ("s R", "scrub a node; check all chunks for repair"),
            ("p r x", "pause or resume a job, retry it, cancel it"),
        ]);
    }
    if permissions.may_change_disks() {
        keys.push(("a r d x m", "add, replace, drain or remove a disk; mirror the disks"));
    }
    if permissions.may_change_videos() {
        keys.push(("r", "change the redundancy of a video"));
    }
    if permissions.may_inject_faults() {
        keys.extend([
            ("K U", "kill a node; revive it and clear its faults"),
            ("S C", "slow down a node; isolate it from the others"),
            ("A D", "add a node; damage a chunk of a node or of a video"),
        ]);
    }
    keys.extend([("esc", "go back"), ("q", "quit")]);

    let mut lines = Vec::new();
    for (key, what) in keys {
        lines.push(Line::from(vec![
            Span::styled(format!("{key:<10}"), theme.strong()),
            Span::raw(what),
        ]));
    }
    if permissions.may_change_videos() {
        lines.extend([
            Line::default(),
            Line::styled("Changes show a dry run, then ask to confirm.", theme.dim()),
        ]);
    }
    DialogBox {
        title: "Keys".to_owned(),
        columns: DIALOG_COLUMNS,
        lines,
        keys: &[("esc", "close")],
    }
}

fn folder_prompt(node: NodeId, typed: &str, theme: Theme) -> DialogBox {
    // The end of a long path stays in view.
    let hidden = typed.chars().count().saturating_sub(usize::from(DIALOG_COLUMNS) - 8);
    let shown: String = typed.chars().skip(hidden).collect();
    let lines = vec![
        Line::styled(
            format!("Where is the new disk mounted on {node}? Type its full path."),
            theme.dim(),
        ),
        Line::raw(format!("> {}_", sanitize(&shown))),
    ];
    let keys = &[("enter", "dry run"), ("esc", "cancel")];
    DialogBox { title: "New disk".to_owned(), columns: DIALOG_COLUMNS, lines, keys }
}

fn menu(schemes: &[String], selected: usize) -> DialogBox {
    let mut lines = Vec::new();
    for (at, scheme) in schemes.iter().enumerate() {
        let (mark, style) =
            if at == selected { ('▸', Modifier::REVERSED.into()) } else { (' ', Style::new()) };
        lines.push(Line::from(vec![
            Span::raw(format!("{mark} ")),
            Span::styled(sanitize(scheme), style),
        ]));
    }
    let keys = &[("enter", "dry run"), ("esc", "cancel")];
    DialogBox { title: "Redundancy".to_owned(), columns: MENU_COLUMNS, lines, keys }
}

/// Shows the output of an action, without its first `scroll` lines, and below that its command.
fn plan(action: &Action, stage: &Stage, scroll: usize, console: &Console) -> DialogBox {
    let theme = console.settings.theme;
    let room =
        text_area(Rect { width: console.screen.width.min(DIALOG_COLUMNS), ..console.screen });
    let columns = usize::from(room.width).max(1);

    let (output, style, keys): (&str, Style, &[_]) = match stage {
        Stage::Planning => ("Dry run…", theme.dim(), &[("n", "cancel")]),
        Stage::Planned(plan) => (plan, Style::new(), &[("y", "apply"), ("n", "cancel")]),
        Stage::Running => ("Working…", theme.dim(), &[("esc", "hide")]),
        Stage::Failed(failure) => (failure, theme.bad(), &[("esc", "close")]),
    };

    let mut command = Vec::new();
    if let Action::Operation(operation) = action {
        let arguments: Vec<_> =
            operation.arguments().iter().map(|word| shell_quote(word)).collect();
        let text = sanitize(&format!("$ {} {}", console.settings.program, arguments.join(" ")));
        command.push(Line::default());
        command.extend(
            wrap(&text, columns).into_iter().map(|line| Line::styled(line, theme.strong())),
        );
    }

    let wrapped = output.lines().skip(scroll).flat_map(|line| wrap(&sanitize(line), columns));
    let mut lines: Vec<_> = wrapped.map(|line| Line::styled(line, style)).collect();
    let lines_max = usize::from(room.height).saturating_sub(command.len()).max(2);
    if lines.len() > lines_max {
        let hidden = lines.len() - lines_max + 1;
        lines.truncate(lines_max - 1);
        lines.push(Line::styled(format!("↓ {hidden} more lines"), theme.warn()));
    }

    lines.extend(command);
    DialogBox { title: action.question(), columns: DIALOG_COLUMNS, lines, keys }
}
