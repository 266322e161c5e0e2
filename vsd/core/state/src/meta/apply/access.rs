//! Applies an [`AccessCommand`]. The stages of TLS and the audit log are handled here; accounts and
//! tokens have their own modules.

use vs_core::hash::Hash;

use super::context::{ApplyContext, ApplyError, ApplyResult, check_count, reject};
use crate::meta::{
    command::access::AccessCommand,
    replay_rules::Rule,
    table::{
        audit::{AUDIT_BATCH_MAX, Audit, AuditEntry},
        rejection::{Reason, Subject},
        response::Response,
        security::{Security, SecurityRecord, TlsStage},
    },
};

impl ApplyContext<'_, '_> {
    pub(crate) fn access(&mut self, command: &AccessCommand) -> ApplyResult {
        let security = self.view().security()?;
        let result = match (command, security) {
            // These two are accepted before the cluster has a certificate authority.
            (AccessCommand::Secure { authority, replaces, goal }, known) => {
                self.secure(known, *authority, *replaces, *goal)
            }
            (AccessCommand::AdminToken { account, hash }, _) => self.admin_token(*account, *hash),

            // An upload may have marked the video as private, for the time when there are accounts.
            (AccessCommand::ViewersSet { video, viewers: None }, None)
                if self.view().follows(Rule::ClosedRepeats)? =>
            {
                return self.viewers_set(*video, None);
            }

            (_, None) => reject(Reason::NotSecured),

            (AccessCommand::StageReached { node, authority, stage }, Some(mut record)) => {
                if record.authority != *authority {
                    return reject(Reason::OtherAuthority);
                }
                let reached = record.reached.entry(*node).or_insert(*stage);
                *reached = (*reached).max(*stage);
                self.advance_stage(record)
            }
            (AccessCommand::AccountAdd { account, name, changes }, _) => {
                self.account_add(*account, name, changes)
            }
            (AccessCommand::AccountSet { account, changes, by_token }, _) => {
                self.account_set(*account, changes, *by_token)
            }
            (AccessCommand::AccountRemove { account }, _) => self.account_remove(*account),
            (
                AccessCommand::ExternalLogin {
                    account,
                    name,
                    external_id,
                    role,
                    issued_s,
                    profile,
                },
                _,
            ) => {
                self.external_login(*account, name, external_id, *role, *issued_s, profile.as_ref())
            }
            (AccessCommand::GroupAdd { group, name, members }, _) => {
                self.group_add(*group, name, members)
            }
            (AccessCommand::GroupSet { group, members }, _) => self.group_set(*group, members),
            (AccessCommand::GroupRemove { group }, _) => self.group_remove(*group),
            (AccessCommand::SessionRefresh { hash, refreshes, expires_ms }, _) => {
                self.session_refresh(*hash, *refreshes, *expires_ms)
            }
            (AccessCommand::TokenAdd(token), _) => self.token_add(token),
            (AccessCommand::TokenRevoke { hash }, _) => self.token_revoke(*hash),
            (AccessCommand::TokenRevokeWithLinks { hash }, _) => {
                self.token_revoke_with_links(*hash)
            }
            (AccessCommand::InvitationAccept { hash, password_hash }, _) => {
                self.invitation_accept(*hash, password_hash)
            }
            (AccessCommand::InvitationLogin { hash, session }, _) => {
                self.invitation_login(*hash, session)
            }
            (AccessCommand::TokenUse { hash, key }, _) => self.token_use(*hash, *key),
            (AccessCommand::ViewersSet { video, viewers }, _) => {
                return self.viewers_set(*video, viewers.as_ref());
            }
            (AccessCommand::OwnerSet { video, owner }, _) => return self.owner_set(*video, *owner),
            (AccessCommand::PinAttempt { hash, is_right }, _) => self.pin_attempt(*hash, *is_right),
            (AccessCommand::LinksResume { hashes, shown }, _) => self.links_resume(hashes, shown),
            (AccessCommand::Audit { entries }, _) => self.audit(entries),
        };
        result.map(|()| Response::Done)
    }

    /// Sets or replaces the certificate authority, and raises the goal. The goal never goes down.
    fn secure(
        &mut self,
        known: Option<SecurityRecord>,
        authority: Hash,
        replaces: Option<Hash>,
        goal: TlsStage,
    ) -> Result<(), ApplyError> {
        let mut record = known.unwrap_or(SecurityRecord {
            authority,
            stage: TlsStage::Accepting,
            goal,
            reached: [].into(),
        });

        if record.authority != authority {
            if replaces != Some(record.authority) {
                return reject(Reason::OtherAuthority);
            }
            // What the nodes have reported so far was about the old authority.
            record.reached.clear();
        }

        self.advance_stage(SecurityRecord { authority, goal: goal.max(record.goal), ..record })
    }

    /// Moves on towards the goal while all nodes have reached the current stage, and stores the
    /// record.
    fn advance_stage(&mut self, mut record: SecurityRecord) -> Result<(), ApplyError> {
        for next in [TlsStage::Dialing, TlsStage::Required] {
            if record.stage < next
                && next <= record.goal
                && self.view().nodes_behind(&record)?.is_empty()
            {
                record.stage = next;
            }
        }
        self.txn.put::<Security>(&(), &record);
        Ok(())
    }

    /// Adds entries to the audit log, and removes one page of expired ones.
    fn audit(&mut self, entries: &[AuditEntry]) -> Result<(), ApplyError> {
        check_count(Subject::AuditEntries, entries.len(), AUDIT_BATCH_MAX)?;

        // Keys hold the inverted time, so that the newest entry sorts first.
        for old in self.view().expired_audit(self.wall_ms)? {
            self.txn.delete::<Audit>(&(!old.wall_ms, old.id));
        }
        for entry in entries {
            self.txn.put::<Audit>(&(!entry.wall_ms, entry.id), entry);
        }
        Ok(())
    }
}
