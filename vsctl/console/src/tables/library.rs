//! The tables of the jobs, the videos, their viewers and the events.

use std::{cmp::Reverse, time::Duration};

use ratatui::{style::Style, text::Line};
use vs_core::{
    id::{JobId, NodeId},
    layout::Scheme,
    text::{counted, sanitize},
    unit::{format_length, human_ago, human_bytes, human_duration},
};
use vs_screen::{text::UNKNOWN, theme::Theme};
use vs_wire::{JobStatus, v1};

use super::table::{Cell, Column, Row, Table};
use crate::{
    cluster::data::{ClusterData, Polled},
    pane::Item,
};

const JOB_COLUMNS: [Column; 6] = [
    Column::text("JOB", 0),
    Column::text("STATE", 0),
    Column::drawn("DONE", 6, 12, 3),
    Column::number("", 5, 1),
    Column::number("LEFT", 0, 2),
    Column::elastic("WHAT", 20, 0),
];
const VIDEO_COLUMNS: [Column; 6] = [
    Column::elastic("TITLE", 20, 0),
    Column::text("STATUS", 1),
    Column::text("REDUNDANCY", 2),
    Column::number("LENGTH", 0, 4),
    Column::number("SIZE", 0, 3),
    Column::number("VIEWS", 0, 5),
];
const EVENT_COLUMNS: [Column; 2] = [Column::number("", 8, 0), Column::elastic("", 10, 0)];
const VIEWER_COLUMNS: [Column; 1] = [Column::elastic("", 10, 0)];

/// Makes the table of a polled list, which says if the list is missing or out of date.
fn polled_table<T>(
    list: &Polled<T>,
    columns: &'static [Column],
    rows: Vec<Row>,
    theme: Theme,
) -> Table {
    let placeholder = match &list.failure {
        Some(failure) => sanitize(failure),
        None if list.has_answer => "none".to_owned(),
        None => "loading…".to_owned(),
    };
    let is_outdated = list.has_answer && list.failure.is_some();
    let summary =
        if is_outdated { Line::styled("out of date", theme.warn()) } else { Line::default() };
    Table { columns, rows, summary, placeholder }
}

/// Returns how much of a job is done, and its total. Jobs that count no bytes count chunks or pieces.
fn job_progress(job: &v1::Job) -> (u64, u64) {
    match job.status() {
        JobStatus::Done => (1, 1),
        _ if job.bytes_total > 0 => (job.bytes_done, job.bytes_total),
        _ => (job.chunks_done, job.chunks_total),
    }
}

/// Returns how much of a job is done, as in `40 %`, or `None` while it has no total.
pub(crate) fn job_percent(job: &v1::Job) -> Option<String> {
    let (done, total) = job_progress(job);
    let percent = done.min(total).saturating_mul(100).checked_div(total)?;
    Some(format!("{percent} %"))
}

pub(crate) fn jobs(data: &ClusterData, theme: Theme) -> Table {
    let mut jobs: Vec<_> = data.jobs.items.iter().collect();
    jobs.sort_by_key(|job| (job.status().is_over(), Reverse(job.id)));

    let mut rows = Vec::new();
    for job in jobs {
        let style = match job.status() {
            JobStatus::Running => theme.good(),
            JobStatus::Failed => theme.bad(),
            JobStatus::Done | JobStatus::Cancelled => theme.dim(),
            JobStatus::Waiting | JobStatus::Paused | JobStatus::Unknown => theme.warn(),
        };
        let (done, total) = job_progress(job);

        let cells = vec![
            Cell::styled(JobId(job.id).to_string(), theme.strong()),
            Cell::styled(&job.state, style),
            Cell::Gauge { done, total, style },
            Cell::or_unknown(job_percent(job)),
            Cell::or_unknown(job.eta_ms.map(|ms| human_duration(Duration::from_millis(ms)))),
            Cell::plain(&job.what),
        ];
        rows.push(Row { item: Item::Job(JobId(job.id)), cells });
    }
    polled_table(&data.jobs, &JOB_COLUMNS, rows, theme)
}

/// Says how a video is stored. A small cluster has fewer replicas than the scheme names, so they are counted by their bytes.
#[must_use]
pub fn redundancy_of(video: &v1::Video) -> String {
    if let Some(scheme) = video.scheme.as_ref().filter(|scheme| !scheme.tier.is_empty()) {
        return format!("tier {}", sanitize(&scheme.tier));
    }

    if let Some(copies) = video.disk_copies {
        return if copies == 1 { "1 copy".to_owned() } else { format!("{copies} copies") };
    }

    match vs_wire::scheme_from_wire(video.scheme.clone()) {
        Ok(Scheme::Erasure { data, parity }) => format!("erasure {data}+{parity}"),
        Ok(Scheme::Replicate(copies)) => {
            let stored = video.physical_bytes.div_ceil(video.logical_bytes.max(1));
            counted(stored.clamp(1, u64::from(copies).max(1)), "replica")
        }
        Err(_) => UNKNOWN.to_owned(),
    }
}

pub(crate) fn videos(data: &ClusterData, theme: Theme) -> Table {
    let mut rows = Vec::new();
    for video in &data.videos.items {
        let style = match video.status() {
            v1::VideoStatus::Ready if !video.damaged => Style::new(),
            v1::VideoStatus::Ready | v1::VideoStatus::Failed => theme.bad(),
            _ => theme.warn(),
        };
        let cells = vec![
            Cell::plain(&video.title),
            Cell::styled(video.status_name(), style),
            Cell::plain(redundancy_of(video)),
            Cell::plain(format_length(video.duration_ms)),
            Cell::plain(human_bytes(video.logical_bytes)),
            Cell::plain(video.views.to_string()),
        ];
        rows.push(Row { item: Item::Video(video.id.clone()), cells });
    }

    let mut table = polled_table(&data.videos, &VIDEO_COLUMNS, rows, theme);
    let listed = table.rows.len() as u64;
    if data.videos.failure.is_none() && data.videos.has_answer {
        if !data.video_words.is_empty() {
            "no matches".clone_into(&mut table.placeholder);
        } else if listed < data.video_count() {
            table.summary = Line::styled(format!("newest {listed}; / searches all"), theme.dim());
        }
    }
    table
}

/// Returns an event in words.
pub(crate) fn sentence_of(event: &v1::Line) -> &str {
    if event.sentence.is_empty() { &event.message } else { &event.sentence }
}

pub(crate) fn ago(at_ms: u64, data: &ClusterData) -> String {
    human_ago(Duration::from_millis(data.now_ms.saturating_sub(at_ms)))
}

pub(crate) fn event_item(event: &v1::Line) -> Item {
    Item::Event { at_ms: event.at_ms, seq: event.seq, message: event.message.clone() }
}

pub(crate) fn events(data: &ClusterData, theme: Theme) -> Table {
    let mut rows = Vec::new();
    for event in data.events.items.iter().rev() {
        let style = match event.kind.as_str() {
            "node_down" | "quorum_lost" | "dir_missing" | "dir_read_only" | "video_failed" => {
                theme.bad()
            }
            "node_up" | "quorum_restored" => theme.good(),
            "leader_elected" => theme.accent(),
            _ => Style::new(),
        };
        let cells = vec![
            Cell::styled(ago(event.at_ms, data), theme.dim()),
            Cell::styled(sentence_of(event), style),
        ];
        rows.push(Row { item: event_item(event), cells });
    }
    polled_table(&data.events, &EVENT_COLUMNS, rows, theme)
}

/// Lists the live streams and the playbacks, each with its sentence.
pub(crate) fn viewer_sentences(data: &ClusterData) -> Vec<(Item, String)> {
    let mut sentences = Vec::new();
    for stream in data.streams.iter().filter(|stream| stream.state() == v1::StreamState::Live) {
        let place = stream
            .node
            .map_or("and reconnecting".to_owned(), |node| format!("at {}", NodeId(node)));
        let text = format!(
            "“{}” is live {place}, with {}",
            stream.title,
            counted(stream.viewers, "viewer")
        );
        sentences.push((Item::Viewer { video: stream.video.clone(), who: String::new() }, text));
    }

    for playback in data.playbacks() {
        let who = match (playback.account.as_str(), playback.is_by_link) {
            ("", _) => "somebody".to_owned(),
            (account, true) => format!("a guest of {account}"),
            (account, false) => account.to_owned(),
        };
        let mut text = format!("{who} is watching “{}”", playback.title);
        if let Some(at_ms) = playback.position_ms {
            text +=
                &format!(" at {} of {}", format_length(at_ms), format_length(playback.duration_ms));
        }
        sentences.push((Item::Viewer { video: playback.video.clone(), who }, text));
    }
    sentences
}

pub(crate) fn viewers(data: &ClusterData, is_operator: bool) -> Table {
    let sentences = viewer_sentences(data).into_iter();
    let rows = sentences.map(|(item, text)| Row { item, cells: vec![Cell::plain(text)] }).collect();

    let placeholder = match data.outage {
        Some(_) => "unknown",
        None if is_operator => "nobody",
        None => "for operators only",
    };
    Table {
        columns: &VIEWER_COLUMNS,
        rows,
        placeholder: placeholder.to_owned(),
        ..Table::default()
    }
}
