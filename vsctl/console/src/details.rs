//! The details of one item, and the log of a node, as lines.

use std::time::Duration;

use ratatui::{
    style::Style,
    text::{Line, Span},
};
use vs_core::{
    id::{DirId, JobId, NodeId},
    text::{counted, sanitize, shell_quote},
    unit::{format_length, human_bytes, human_duration},
};
use vs_screen::{
    text::{UNKNOWN, wrap},
    theme::Theme,
};
use vs_wire::v1;

use crate::{
    cluster::{
        data::{ClusterData, dirs_of},
        rates::Metric,
    },
    pane::Item,
    tables::{
        library::{ago, event_item, job_percent, redundancy_of, sentence_of, viewer_sentences},
        nodes::{disk_state, latency, node_state},
        table::matches_filter,
    },
};

const LABEL_COLUMNS: usize = 11;

/// A titled text of a certain width, which is built field by field. It sanitizes all that it is given.
#[derive(Debug)]
pub(crate) struct Sheet<'a> {
    pub(crate) title: String,
    pub(crate) lines: Vec<Line<'static>>,
    data: &'a ClusterData,
    columns: usize,
    theme: Theme,
}

impl<'a> Sheet<'a> {
    pub(crate) fn of_item(
        item: Option<&Item>,
        data: &'a ClusterData,
        columns: usize,
        theme: Theme,
    ) -> Self {
        let mut sheet =
            Self { title: "Details".to_owned(), lines: Vec::new(), data, columns, theme };
        if let Some(item) = item
            && sheet.add_item(item).is_none()
        {
            sheet.text("It is no longer listed.", theme.dim());
        }
        sheet
    }

    /// Returns `None` if the cluster no longer lists the item.
    fn add_item(&mut self, item: &Item) -> Option<()> {
        let data = self.data;
        match item {
            Item::Problem(at) => self.add_problem(data.problems().get(*at)?),
            Item::Node(node) => self.add_node(data.node(*node)?),
            Item::Disk { node, path } => {
                let node = data.node(*node)?;
                self.add_disk(node, dirs_of(node).iter().find(|dir| dir.path == *path)?);
            }
            Item::Job(job) => self.add_job(data.job(*job)?),
            Item::Video(video) => self.add_video(data.video(video)?),
            Item::Viewer { video, .. } => {
                let (_, sentence) =
                    viewer_sentences(data).into_iter().find(|(viewer, _)| viewer == item)?;
                self.add_viewer(&sentence, video);
            }
            Item::Event { .. } => {
                self.add_event(data.events.items.iter().find(|event| event_item(event) == *item)?)
            }
        }
        Some(())
    }

    pub(crate) fn of_log(
        node: NodeId,
        filter: &str,
        data: &'a ClusterData,
        columns: usize,
        theme: Theme,
    ) -> Self {
        let mut sheet =
            Self { title: format!("Log of {node}"), lines: Vec::new(), data, columns, theme };
        let Some((_, log)) = data.log.as_ref().filter(|(shown, _)| *shown == node) else {
            sheet.text("loading…", theme.dim());
            return sheet;
        };

        for line in &log.items {
            let text = format!("{:<5} {}{}", line.kind, line.message, fields_of(line));
            let style = match line.kind.to_ascii_lowercase().as_str() {
                "error" => theme.bad(),
                "warn" => theme.warn(),
                _ => Style::new(),
            };
            if matches_filter(&text, filter) {
                sheet.styled_field(&ago(line.at_ms, data), &text, style);
            }
        }

        match &log.failure {
            Some(failure) => sheet.text(&format!("{node} is unreachable: {failure}"), theme.bad()),
            None if sheet.lines.is_empty() => sheet.text("no lines", theme.dim()),
            None => {}
        }
        sheet
    }

    fn text(&mut self, text: &str, style: Style) {
        let lines = wrap(&sanitize(text), self.columns);
        self.lines.extend(lines.into_iter().map(|line| Line::styled(line, style)));
    }

    fn field(&mut self, label: &str, value: impl AsRef<str>) {
        self.styled_field(label, value.as_ref(), Style::new());
    }

    fn styled_field(&mut self, label: &str, value: &str, style: Style) {
        let mut label = sanitize(label);
        for line in wrap(&sanitize(value), self.columns.saturating_sub(LABEL_COLUMNS).max(1)) {
            let padded =
                format!("{:<width$} ", std::mem::take(&mut label), width = LABEL_COLUMNS - 1);
            self.lines.push(Line::from(vec![
                Span::styled(padded, self.theme.dim()),
                Span::styled(line, style),
            ]));
        }
    }

    fn gap(&mut self) {
        self.lines.push(Line::default());
    }

    fn add_problem(&mut self, problem: &v1::Problem) {
        self.title = if problem.is_failure { "Failure" } else { "Warning" }.to_owned();
        self.text(
            &problem.what,
            if problem.is_failure { self.theme.bad() } else { self.theme.warn() },
        );
        if !problem.remedy.is_empty() {
            self.gap();
            self.field("what to do", &problem.remedy);
        }
    }

    fn add_node(&mut self, node: &v1::NodeInfo) {
        let id = NodeId(node.id);
        let data = self.data;
        self.title = format!("Node {id}");

        let (state, style) = node_state(node, data, self.theme);
        self.styled_field("state", &state, style);
        if let Some(member) = data.member(id) {
            let vote = if member.voter { "voter" } else { "no vote" };
            self.field("raft", format!("{}, {vote}", member.status().as_str()));
        }
        self.field("address", &node.addr);
        self.field("latency", latency(id, data).as_deref().unwrap_or(UNKNOWN));
        self.field("roles", node.roles.join(", "));
        self.field("zone", &node.zone);
        self.field("version", &node.version);
        self.field("joined", ago(node.joined_at_ms, data));

        self.gap();
        if !node.status().is_up()
            && let Some(silence) = data.silence_of(node)
        {
            self.text(&format!("Last updated {} ago.", human_duration(silence)), self.theme.warn());
        }
        if node.report.is_some() {
            self.field(
                "space",
                format!(
                    "{} of {} used",
                    human_bytes(node.disk_used_bytes),
                    human_bytes(node.disk_total_bytes)
                ),
            );
            self.field(
                "chunks",
                format!(
                    "{} ({}), {} damaged",
                    node.chunks,
                    human_bytes(node.chunk_bytes),
                    node.damaged
                ),
            );
        }
        if let Some(rates) = data.rates.latest(id) {
            let [received, sent, read, written] =
                [rates.received_bytes, rates.sent_bytes, rates.read_bytes, rates.written_bytes]
                    .map(|bytes| Metric::Disk.format(bytes));
            self.field("network", format!("{received} in, {sent} out"));
            self.field("disk I/O", format!("{read} read, {written} written"));
        }
        for dir in dirs_of(node) {
            self.field("disk", format!("{} ({})", dir.path, disk_state(node, dir).0));
        }
        self.add_disk_survival();
    }

    /// Only a library on one machine has this sentence.
    fn add_disk_survival(&mut self) {
        let data = self.data;
        if !data.status.disk_survival.is_empty() {
            self.field("safety", &data.status.disk_survival);
        }
    }

    fn add_disk(&mut self, node: &v1::NodeInfo, dir: &v1::DirReport) {
        self.title = format!("Disk on {}", NodeId(node.id));
        self.field("path", &dir.path);
        self.field("state", disk_state(node, dir).0);

        if dir.state() != v1::DiskState::Absent {
            self.field("device", format!("{} ({})", dir.disk, DirId(dir.id)));
            self.field("size", human_bytes(dir.total_bytes));
            self.field("chunks", human_bytes(dir.chunk_bytes));
            self.field("room", human_bytes(dir.room_bytes));
            self.field(
                "damage",
                format!("{}, {} healed", counted(dir.damaged_chunks, "chunk"), dir.healed_chunks),
            );
            let sole = dir.sole_videos.map(|videos| counted(videos, "video"));
            self.field("only here", sole.as_deref().unwrap_or(UNKNOWN));
        }
        self.add_disk_survival();
    }

    fn add_job(&mut self, job: &v1::Job) {
        let data = self.data;
        self.title = format!("Job {}", JobId(job.id));
        self.field("what", &job.what);
        self.field("state", &job.state);
        self.field("began", ago(job.began_at_ms, data));

        if let Some(percent) = job_percent(job) {
            self.field("done", percent);
        }
        if let Some(bytes_per_s) = job.bytes_per_s {
            self.field("rate", Metric::Disk.format(bytes_per_s));
        }
        if let Some(eta_ms) = job.eta_ms {
            self.field("left", human_duration(Duration::from_millis(eta_ms)));
        }

        let Some(with_log) = data.job_with_log.as_ref().filter(|fetched| fetched.id == job.id)
        else {
            return;
        };
        for reason in &with_log.waiting {
            self.styled_field("waiting", reason, self.theme.warn());
        }
        self.gap();
        for line in with_log.log.iter().rev() {
            self.field(&ago(line.at_ms, data), &line.text);
        }
    }

    fn add_video(&mut self, video: &v1::Video) {
        self.title = sanitize(&video.title);
        self.add_map(&video.id);

        self.gap();
        self.field("status", video.status_name());
        self.field("redundancy", redundancy_of(video));
        if !video.note.is_empty() {
            self.field("note", &video.note);
        }
        self.field("length", format_length(video.duration_ms));
        self.field(
            "size",
            format!(
                "{}, {} on nodes",
                human_bytes(video.logical_bytes),
                human_bytes(video.physical_bytes)
            ),
        );
        self.field("uploaded", ago(video.created_at_ms, self.data));
        self.field("views", video.views.to_string());
        self.field("id", &video.id);
    }

    fn add_viewer(&mut self, sentence: &str, video: &str) {
        "Viewer".clone_into(&mut self.title);
        self.text(sentence, Style::new());
        self.gap();
        self.add_map(video);
    }

    fn add_map(&mut self, video: &str) {
        let data = self.data;
        match data.map.as_ref().filter(|(mapped, _)| mapped == video) {
            Some((_, Ok(map))) => self.lines.extend(map.lines(self.columns, self.theme)),
            Some((_, Err(failure))) => {
                self.text(&format!("No chunk map: {failure}"), self.theme.warn())
            }
            None => self.text("Loading the chunk map…", self.theme.dim()),
        }
    }

    fn add_event(&mut self, event: &v1::Line) {
        "Event".clone_into(&mut self.title);
        self.text(sentence_of(event), Style::new());
        self.gap();
        self.field("when", ago(event.at_ms, self.data));
        self.field("kind", &event.kind);

        let mut fields: Vec<_> = event.fields.iter().collect();
        fields.sort();
        for (name, value) in fields {
            self.field(name, value);
        }
    }
}

/// Returns the fields of a log line as `vsctl logs` prints them.
fn fields_of(line: &v1::Line) -> String {
    let mut fields: Vec<_> = line
        .fields
        .iter()
        .map(|(name, value)| format!("  {name}={}", shell_quote(value)))
        .collect();
    fields.sort();
    fields.concat()
}
