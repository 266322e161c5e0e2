//! The list of tables, and the two calls that save and restore any of them.

use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        RestoreCommand, View,
        table::{Reason, Rejection},
    },
};
use vsd_events::service::EventService;
use vsd_meta::Meta;

use super::{
    accounts::Accounts,
    channels::Channels,
    folders::FolderRules,
    gaps::Gaps,
    groups::Groups,
    merged::MergedTable,
    phones::{Receipts, SentNames},
    plan::{Action, Effect, Plan, Planner, Step, Table},
    playlists::Playlists,
    sinks::{Notifiers, Sinks},
    sources::RemovedSources,
    tokens::{Links, Tokens},
    watching::{Positions, Preferences},
};
use crate::backup::names::parse_id;

/// In the order in which they are restored: each table comes after those that its rows refer to.
const TABLES: [&dyn Table; 15] = [
    &Accounts,
    &Groups,
    &FolderRules,
    &Tokens,
    &Links,
    &Channels,
    &Playlists,
    &Sinks,
    &Notifiers,
    &Positions,
    &Preferences,
    &RemovedSources,
    &SentNames,
    &Receipts,
    &Gaps,
];

pub(crate) fn describe_all() -> Vec<v1::BackupTable> {
    TABLES.iter().map(|table| table.describe()).collect()
}

pub(crate) fn find(name: &str) -> Result<&'static dyn Table, Failure> {
    let table = TABLES.into_iter().find(|table| table.describe().name == name);
    table.ok_or_else(|| Failure::new(ErrorCode::NotFound, format!("table `{name:.64}` not found")))
}

#[boxed]
pub(crate) async fn save(
    meta: &Meta,
    call: &Call,
    request: v1::SaveRowsRequest,
) -> Result<v1::SavedRows, Failure> {
    let page =
        find(&request.table)?.save(&meta.read().await?.view(), &request.page_token, wall_ms())?;

    // One entry for each table would fill the audit log every night.
    if request.table == Accounts::NAME {
        call.audit("accounts and links");
    }
    Ok(page)
}

/// Plans the restore of one page, or the note that a backup is restored.
pub(crate) fn plan(
    view: View<'_>,
    caller: &Caller,
    request: &v1::RestoreRowsRequest,
    now_ms: u64,
) -> Result<Plan, Failure> {
    if request.rows.len() > PAGE_ITEMS_MAX as usize {
        let what = format!("cannot restore more than {PAGE_ITEMS_MAX} rows per request");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }

    let has_accounts = view.security()?.is_some();
    let mut planner = Planner::new(view, caller, request, now_ms)?;
    if request.table.is_empty() {
        if has_accounts && !planner.baseline.is_merged {
            let source = parse_id(&planner.source.cluster_id, "cluster")?;
            let saved_ms = planner.source.saved_at_ms;
            planner
                .fill("the note of this restore", RestoreCommand::AccessDone { source, saved_ms });
        }
        return Ok(planner.plan);
    }

    let table = find(&request.table)?;
    if table.describe().needs_accounts && !has_accounts {
        return Err(Rejection::from(Reason::NotSecured).into());
    }
    table.restore(&mut planner)?;
    Ok(planner.plan)
}

#[boxed]
pub(crate) async fn restore(
    meta: &Meta,
    events: &EventService,
    call: &Call,
    request: v1::RestoreRowsRequest,
) -> Result<v1::RestoreRowsResponse, Failure> {
    let Plan { steps, warnings } =
        plan(meta.read().await?.view(), &call.caller, &request, wall_ms())?;
    if !request.dry_run && !steps.is_empty() {
        let whats = Vec::from_iter(steps.iter().take(3).map(|step| step.what.as_str()));
        call.audit(format!("{} ({} in all)", whats.join(", "), steps.len()));
    }

    let mut response = v1::RestoreRowsResponse { warnings, ..Default::default() };
    for Step { what, effect, actions } in steps {
        let actions = if request.dry_run { Vec::new() } else { actions };
        match (carry_out(meta, events, &call.repeatable(), actions).await, effect) {
            (Ok(notices), effect) => {
                response.warnings.extend(notices);
                response.restored += u64::from(effect == Effect::Restores);
                response.closed.extend((effect == Effect::Closes).then_some(what));
            }
            (Err(failure), _) if failure.code.is_retryable() => return Err(failure),
            // Somebody else has removed it meanwhile.
            (Err(failure), Effect::Closes) if failure.code == ErrorCode::NotFound => {}
            (Err(failure), effect) => {
                let verb = if effect == Effect::Closes { "close" } else { "restore" };
                let hint =
                    failure.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
                response.failures.push(format!("cannot {verb} {what}: {failure}{hint}"));
            }
        }
    }
    Ok(response)
}

/// Returns what the user still has to do.
async fn carry_out(
    meta: &Meta,
    events: &EventService,
    call: &Call,
    actions: Vec<Action>,
) -> Result<Vec<String>, Failure> {
    let mut notices = Vec::new();
    for action in actions {
        match action {
            Action::Propose(command) => drop(meta.change(call, command, false).await?),
            Action::AddSink(settings) => {
                notices.push(events.add_sink(call, settings).await?.how_to_start())
            }
        }
    }
    Ok(notices)
}
