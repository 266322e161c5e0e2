//! The pane of the Raft members, and the summary of it for a single line.

use std::time::Duration;

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::{Paragraph, Widget, Wrap},
};
use vs_core::{id::NodeId, text::sanitize, unit::human_duration};
use vs_screen::theme::Theme;
use vs_wire::{MemberStatus, v1::Member};

use super::scene::{Pane, Scene};
use crate::playback::monitor::Consensus;

/// The age of a heartbeat is shown in seconds from this value on.
const HEARTBEAT_SECONDS_FROM_MS: u64 = 10_000;
/// A narrower pane shows only the role of each member.
const FIGURES_COLUMNS_MIN: u16 = 50;

/// Says who leads, and how many voters are up unless all are.
pub(super) fn leader_summary(consensus: &Consensus, theme: Theme) -> Span<'static> {
    let Some(state) = &consensus.state else { return Span::styled("leader –", theme.dim()) };
    let leader = state.leader.map_or("no leader".to_owned(), |id| format!("leader {}", NodeId(id)));
    if let Some(age) = stale_age(consensus) {
        return Span::styled(format!("{leader} {age}"), theme.warn());
    }

    let are_all_up = state.members.iter().all(|member| !member.voter || member.status().is_up());
    let style = match state.leader {
        Some(_) if are_all_up => return Span::styled(leader, theme.good()),
        Some(_) => theme.warn(),
        None => theme.bad(),
    };
    Span::styled(format!("{leader}: {}", state.quorum_summary()), style)
}

fn stale_age(consensus: &Consensus) -> Option<String> {
    if consensus.is_fresh() {
        return None;
    }
    consensus.age.map(|age| format!("as of {} ago", human_duration(age)))
}

/// Draws the Raft members and the last election.
pub(super) fn draw_consensus(cells: &mut Buffer, area: Rect, scene: &Scene, theme: Theme) {
    let title = Pane::Consensus.title("Consensus");
    let consensus = &scene.consensus;
    let Some(state) = &consensus.state else {
        let text = Paragraph::new(" waiting for the cluster status; playback does not need it");
        return text
            .style(theme.dim())
            .wrap(Wrap { trim: false })
            .block(theme.frame(&title, ""))
            .render(area, cells);
    };

    let summary = match stale_age(consensus) {
        Some(age) => Span::styled(age, theme.warn()),
        None if state.leader.is_none() => leader_summary(consensus, theme),
        None => {
            Span::styled(format!("term {} · {}", state.term, state.quorum_summary()), theme.dim())
        }
    };

    // In a narrow pane the summary stands below the members, so that it does not cover the title.
    let is_narrow = title.len() + summary.width() + 6 > usize::from(area.width);
    let frame = if is_narrow {
        theme.frame(&title, "").title_bottom(Line::from(summary).centered())
    } else {
        theme.frame(&title, summary)
    };
    let has_figures = area.width >= FIGURES_COLUMNS_MIN;

    // Where not all members fit, the leader comes first.
    let hidden = state.members.len().saturating_sub(area.height.saturating_sub(2).into());
    let mut members = Vec::from_iter(&state.members);
    members.sort_by_key(|member| hidden > 0 && state.leader != Some(member.id));
    let mut rows = Vec::from_iter(
        members
            .into_iter()
            .map(|member| member_row(member, consensus.is_fresh(), has_figures, theme)),
    );

    if state.leader.is_some()
        && consensus.is_fresh()
        && let Some(ago_ms) = state.last_election_ms
    {
        let seen = match state.elections {
            elections if elections < 2 || !has_figures => String::new(),
            elections => format!(", {elections} elections seen"),
        };
        let ago = human_duration(Duration::from_millis(ago_ms));
        rows.push(Line::styled(format!(" elected {ago} ago{seen}"), theme.dim()));
    }
    Paragraph::new(rows).block(theme.with_cut_note(frame, hidden)).render(area, cells);
}

fn member_row<'a>(member: &Member, is_fresh: bool, has_figures: bool, theme: Theme) -> Line<'a> {
    let role = sanitize(&member.state).to_uppercase();
    let (role, style) = match member.status() {
        MemberStatus::Down => (format!("✗ {role}"), theme.bad()),
        _ if !is_fresh => (role, theme.dim()),
        MemberStatus::Leader => (role, theme.good()),
        MemberStatus::Candidate | MemberStatus::Unknown => (role, theme.warn()),
        _ => (role, theme.accent()),
    };

    let heartbeat = match member.heartbeat_ms {
        None => "–".to_owned(),
        Some(ms) if ms >= HEARTBEAT_SECONDS_FROM_MS => format!("{} s", ms / 1_000),
        Some(ms) => format!("{ms} ms"),
    };
    let figures = match member.status() {
        _ if !has_figures => String::new(),
        MemberStatus::Leader => format!("commit {:<7} lag {}", member.commit, member.lag),
        MemberStatus::Follower | MemberStatus::Learner => {
            format!("match  {:<7} lag {:<3} hb {heartbeat}", member.r#match, member.lag)
        }
        _ => format!("match  –       lag –   hb {heartbeat}"),
    };
    Line::from(vec![
        Span::styled(format!(" n{:<3}", member.id), theme.strong()),
        Span::styled(format!("{role:<10}"), style),
        Span::raw(figures),
    ])
}
