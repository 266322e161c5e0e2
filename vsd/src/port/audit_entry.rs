//! The entry of one request in the audit log. Changes and refusals get one.

use tokio::sync::oneshot;
use vsd_base::call::Call;
use vsd_core_state::{access::caller::Caller, meta::table::AuditFacts};
use vsd_jellyfin::routes::PASSWORD_LOGIN;

use super::{pass::Pass, permissions::LOGIN_ROUTES};

/// An entry that is still to be written. It is also written if it is dropped, which happens when
/// the caller hangs up.
pub(super) struct PendingEntry<'a> {
    call: &'a Call,
    pass: &'a Pass,
    is_written: bool,
}

impl<'a> PendingEntry<'a> {
    pub(super) fn new(call: &'a Call, pass: &'a Pass) -> Self {
        Self { call, pass, is_written: false }
    }

    /// Hands the entry to the log, if the request needs one. The receiver hears when it is
    /// committed.
    pub(super) fn write(
        &mut self,
        outcome: &str,
        is_refusal: bool,
    ) -> Option<oneshot::Receiver<()>> {
        let was_written = std::mem::replace(&mut self.is_written, true);
        let meta = &self.pass.rules.meta;
        let has_accounts = meta.tls().authority().is_some();
        if was_written || !has_accounts || !(is_refusal || self.is_own_change()) {
            return None;
        }

        let token = self.pass.credential.map(|credential| credential.hash().short());
        Some(meta.audit_log().record(AuditFacts {
            who: self.who(),
            token: token.unwrap_or_default(),
            from: self.call.from.map(|from| from.to_string()).unwrap_or_default(),
            action: self.pass.route.trim_start_matches("/vs.v1.").to_owned(),
            subject: self.call.audit_subject().unwrap_or("").to_owned(),
            outcome: outcome.to_owned(),
            is_refusal,
            targets: None,
        }))
    }

    /// Whether the request is a change that this node has to record. A change that another node has
    /// passed on was recorded there.
    fn is_own_change(&self) -> bool {
        let is_of_node = matches!(self.call.caller, Caller::Node(_));
        let is_forwarded = is_of_node && !self.pass.route.starts_with("/vs.v1.Access/");
        self.call.audit_subject().is_some() && !is_forwarded
    }

    fn who(&self) -> String {
        match &self.call.caller {
            Caller::Token(_) if self.call.link.is_some() => "a link".to_owned(),
            Caller::Token(holder) => holder.account.name.clone(),
            Caller::Node(node) => format!("node {node}"),
            // The subject of a log-in is the name of its account.
            _ if LOGIN_ROUTES.contains(&self.pass.route) || self.pass.route == PASSWORD_LOGIN => {
                self.call.audit_subject().unwrap_or("").to_owned()
            }
            Caller::Unauthenticated | Caller::AuthDisabled => String::new(),
        }
    }
}

impl Drop for PendingEntry<'_> {
    fn drop(&mut self) {
        // A stranger that hangs up on a log-in counts as a refusal, whose rate is limited.
        // Otherwise it could fill the log.
        let is_stranger = matches!(self.call.caller, Caller::Unauthenticated);
        self.write("unknown", is_stranger && self.call.audit_subject().is_some());
    }
}
