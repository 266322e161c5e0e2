//! Reads the audit log.

use vs_core::error::Failure;
use vs_wire::v1;
use vsd_core::meta::{
    View,
    table::{AuditEntry, AuditFacts},
};

use crate::rpc::{check_limit, internal_error, page_start};

pub(super) fn list(
    view: &View<'_>,
    request: &v1::ListAuditRequest,
) -> Result<v1::ListAuditResponse, Failure> {
    let (limit, mut answer) = (check_limit(request.limit)?, v1::ListAuditResponse::default());
    let (time, id) =
        request.page_token.split_once('.').unwrap_or((&request.page_token, &request.page_token));
    let mut after = page_start(time)?.zip(page_start(id)?);
    loop {
        let mut page = view.audit(after).map_err(internal_error)?;
        page.retain(|entry| entry.wall_ms >= request.since_ms);
        if page.is_empty() {
            return Ok(answer);
        }
        for AuditEntry { id, wall_ms, node, facts, count } in page {
            let before = after.replace((wall_ms, id));
            let AuditFacts { who, token, from, action, subject, outcome, is_refusal } = facts;
            if request.refused && !is_refusal || !request.who.is_empty() && request.who != who {
                continue;
            }
            if let Some((wall_ms, id)) = before.filter(|_| answer.items.len() == limit) {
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
