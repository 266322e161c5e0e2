//! Reads the audit log.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::{
    boxed,
    rpc::{check_limit, page_start},
};
use vsd_core_state::meta::{
    View,
    table::{AuditEntry, AuditFacts},
};
use vsd_meta::Meta;

/// A page of the entries that the request asks for.
#[boxed]
pub(crate) async fn list(
    meta: &Meta,
    request: &v1::ListAuditRequest,
) -> Result<v1::ListAuditResponse, Failure> {
    let state = meta.read().await?;
    tokio::task::block_in_place(|| read_page(&state.view(), request))
}

fn read_page(
    view: &View<'_>,
    request: &v1::ListAuditRequest,
) -> Result<v1::ListAuditResponse, Failure> {
    let limit = check_limit(request.limit)?;

    // A page token is the time and the id of the last entry, with a dot between them.
    let token = &request.page_token;
    let (time, id) = token.split_once('.').unwrap_or((token, token));
    let mut after = page_start(time)?.zip(page_start(id)?);

    let mut answer = v1::ListAuditResponse::default();
    loop {
        let mut page = view.audit(after)?;
        page.retain(|entry| entry.wall_ms >= request.since_ms);
        if page.is_empty() {
            return Ok(answer);
        }

        for AuditEntry { id, wall_ms, node, facts, count } in page {
            let before = after.replace((wall_ms, id));
            let AuditFacts { who, token, from, action, subject, outcome, is_refusal, .. } = facts;
            let has_outcome = is_refusal || !request.refused;
            let is_by_whom = request.who.is_empty() || request.who == who;
            if !(has_outcome && is_by_whom) {
                continue;
            }

            if let Some((wall_ms, id)) = before
                && answer.items.len() == limit
            {
                return Ok(v1::ListAuditResponse {
                    next_page_token: format!("{wall_ms}.{id}"),
                    ..answer
                });
            }
            answer.items.push(v1::AuditEntry {
                at_ms: wall_ms,
                who,
                token,
                from,
                node: node.0,
                action,
                subject,
                outcome,
                count,
            });
        }
    }
}
