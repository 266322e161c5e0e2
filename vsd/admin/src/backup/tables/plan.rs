//! What every table provides, and the plan that restoring a page of it yields. Planning changes nothing.

use serde::{Serialize, de::DeserializeOwned};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_core_state::{
    access::caller::Caller,
    meta::{Command, View, merge::Baseline},
};

use crate::backup::{checkpoint::baseline_of, names::IdsByName};

/// One kind of row in a backup.
pub(crate) trait Table: Sync {
    fn describe(&self) -> v1::BackupTable;

    /// Returns the page after `page_token`, which is empty for the first.
    fn save(
        &self,
        view: &View<'_>,
        page_token: &str,
        now_ms: u64,
    ) -> Result<v1::SavedRows, Failure>;

    /// Adds the steps that merge the rows of the planner's request.
    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure>;
}

/// What a restore changes in the library.
#[derive(Debug)]
pub(crate) enum Action {
    Propose(Command),
    /// The service of events checks the address, and builds the command.
    AddSink(v1::SinkSettings),
}

/// How a step is reported once it has succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    Restores,
    Closes,
    /// Nothing is reported, since the library may have had it already.
    Fills,
}

/// The changes for one row.
#[derive(Debug)]
pub(crate) struct Step {
    /// Words such as `the account ben`.
    pub(crate) what: String,
    pub(crate) effect: Effect,
    pub(crate) actions: Vec<Action>,
}

#[derive(Debug, Default)]
pub(crate) struct Plan {
    pub(crate) steps: Vec<Step>,
    /// One sentence for each difference that is left, with its remedy.
    pub(crate) warnings: Vec<String>,
}

/// Collects the plan for one request against one state of the library.
pub(crate) struct Planner<'a> {
    pub(super) view: View<'a>,
    pub(super) caller: &'a Caller,
    pub(super) request: &'a v1::RestoreRowsRequest,
    pub(super) source: v1::BackupSource,
    pub(super) baseline: Baseline,
    pub(super) ids: IdsByName,
    pub(super) now_ms: u64,
    pub(super) plan: Plan,
}

impl<'a> Planner<'a> {
    pub(super) fn new(
        view: View<'a>,
        caller: &'a Caller,
        request: &'a v1::RestoreRowsRequest,
        now_ms: u64,
    ) -> Result<Self, Failure> {
        let source = request.source.clone().unwrap_or_default();
        Ok(Self {
            baseline: baseline_of(&view, &source)?,
            ids: IdsByName::of(&view)?,
            plan: Plan::default(),
            view,
            caller,
            request,
            source,
            now_ms,
        })
    }

    pub(super) fn restore(&mut self, what: String, command: impl Into<Command>) {
        self.push(what, Effect::Restores, [command.into()]);
    }

    pub(super) fn close(&mut self, what: String, command: impl Into<Command>) {
        self.push(what, Effect::Closes, [command.into()]);
    }

    pub(super) fn fill(&mut self, what: &str, command: impl Into<Command>) {
        self.push(what.to_owned(), Effect::Fills, [command.into()]);
    }

    pub(super) fn push(
        &mut self,
        what: String,
        effect: Effect,
        commands: impl IntoIterator<Item = Command>,
    ) {
        let actions = commands.into_iter().map(Action::Propose).collect();
        self.plan.steps.push(Step { what, effect, actions });
    }

    pub(super) fn warn(&mut self, sentence: String) {
        if !self.plan.warnings.contains(&sentence) {
            self.plan.warnings.push(sentence);
        }
    }

    /// Leaves out a row whose owner the library has no account for. A dry run has not added the accounts.
    pub(super) fn skip_without_owner(&mut self, what: String, rows: &str, owner: &str) {
        if self.request.dry_run && !self.baseline.is_merged {
            self.push(what, Effect::Restores, []);
        } else {
            self.warn(format!("skipped the {rows} of {owner}: this library has no such account"));
        }
    }

    /// Fails with this consequence, unless the user has confirmed it.
    pub(super) fn confirm_widening(&self, consequence: String) -> Result<(), Failure> {
        if self.request.may_widen {
            Ok(())
        } else {
            Err(Failure::new(ErrorCode::NotConfirmed, consequence))
        }
    }

    /// Decodes the values of the request's rows.
    pub(super) fn values<T: DeserializeOwned>(&self) -> Result<Vec<T>, Failure> {
        self.request.rows.iter().map(|row| value_of(&self.request.table, row)).collect()
    }
}

pub(super) fn value_of<T: DeserializeOwned>(table: &str, row: &v1::SavedRow) -> Result<T, Failure> {
    serde_json::from_str(&row.value_json).map_err(|error| {
        Failure::new(ErrorCode::Invalid, format!("cannot read a row of the table `{table}`"))
            .because(error)
            .hint("if a later release has made the backup, upgrade vsd")
    })
}

pub(super) fn saved_row(key: String, value: &impl Serialize) -> v1::SavedRow {
    v1::SavedRow { key, value_json: serde_json::json!(value).to_string(), ..Default::default() }
}

/// Describes a table whose rows refer to videos.
pub(super) fn after_videos(name: &str) -> v1::BackupTable {
    v1::BackupTable { name: name.to_owned(), follows_videos: true, ..Default::default() }
}

/// Decodes a page token that [`page_of`] has made. The first page has none.
pub(super) fn cursor_of<C: DeserializeOwned>(page_token: &str) -> Result<Option<C>, Failure> {
    if page_token.is_empty() {
        return Ok(None);
    }
    serde_json::from_str(page_token)
        .map_err(|_| Failure::new(ErrorCode::Invalid, "invalid page token"))
}

/// Returns a page that the one behind `next` follows.
pub(super) fn page_of(rows: Vec<v1::SavedRow>, next: Option<impl Serialize>) -> v1::SavedRows {
    let next_page_token = next.map(|next| serde_json::json!(next).to_string()).unwrap_or_default();
    v1::SavedRows { rows, next_page_token, tombstones: Vec::new() }
}
