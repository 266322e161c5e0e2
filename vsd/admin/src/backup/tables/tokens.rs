//! Links in a backup, and the ids of all other tokens. Secrets are there only as hashes.
//!
//! Invariant: a restored link is suspended, since it may have been revoked after the backup. No other token is restored.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::{embed::FrameSite, error::Failure, hash::Hash, id::VideoId};
use vsd_core_state::meta::{
    AccessCommand, RestoreCommand, View,
    table::{
        Grant, TokenRecord,
        stamps::{RowId, RowKind},
        tokens::Suspension,
    },
};

use super::{
    merged::{Arrival, Details, Listed, ListedOf, MergedTable},
    plan::Planner,
};
use crate::backup::names::parse_id;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct SavedLink {
    secret_sha256: String,
    account: String,
    grant: Grant,
    label: String,
    created_at_ms: u64,
    expires_at_ms: Option<u64>,
    frame_sites: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    suspension: Option<Suspension>,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    withheld: BTreeSet<VideoId>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    keeps_location: bool,
}

impl SavedLink {
    fn hash(&self) -> Result<Hash, Failure> {
        parse_id(&self.secret_sha256, "link")
    }
}

pub(super) struct Links;

impl MergedTable for Links {
    type Record = TokenRecord;
    type Saved = SavedLink;

    const NAME: &str = "link";
    const KIND: RowKind = RowKind::Link;

    fn list(view: &View<'_>, now_ms: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let mut all = Vec::new();
        for link in view.tokens()?.into_iter().filter(|token| token.is_open_link(now_ms)) {
            let account = link.account.map(|id| view.account(id)).transpose()?.flatten();
            let Some(account) = account else { continue };

            let saved = SavedLink {
                secret_sha256: link.hash.to_string(),
                account: account.name,
                grant: link.grant.clone(),
                label: link.label.clone(),
                created_at_ms: link.created_ms,
                expires_at_ms: link.expires_ms,
                frame_sites: link.frame_sites.iter().map(FrameSite::to_string).collect(),
                suspension: link.suspension,
                withheld: link.withheld.clone(),
                keeps_location: link.keeps_location,
            };
            let key = saved.secret_sha256.clone();
            all.push(Listed {
                key,
                id: RowId::token(&link),
                saved,
                created_ms: link.created_ms,
                record: link,
            });
        }
        Ok(all)
    }

    fn id_of(_: &Planner<'_>, saved: &SavedLink) -> Result<Option<RowId>, Failure> {
        Ok(Some(RowId::of_hash(Self::KIND, saved.hash()?)))
    }

    fn in_words(saved: &SavedLink) -> String {
        with_label("link", &saved.hash().map(|hash| hash.short()).unwrap_or_default(), &saved.label)
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl share revoke {}", local.record.hash.short())
    }

    fn add(planner: &mut Planner<'_>, saved: SavedLink, _: Arrival) -> Result<(), Failure> {
        let what = Self::in_words(&saved);
        let hash = saved.hash()?;
        let account = planner.ids.account(&saved.account);
        let link = TokenRecord {
            created_ms: saved.created_at_ms,
            expires_ms: saved.expires_at_ms,
            frame_sites: FrameSite::parse_all(&saved.frame_sites)?,
            suspension: saved.suspension.or(Some(Suspension::Restored)),
            withheld: saved.withheld,
            keeps_location: saved.keeps_location,
            ..TokenRecord::new(hash, saved.grant, account, &saved.label)
        };

        let is_known = planner.view.token(hash)?.is_some();
        if is_known || planner.source.is_outdated || !link.is_open_link(planner.now_ms) {
            return Ok(());
        }
        if account.is_none() {
            planner.skip_without_owner(what, "links", &saved.account);
            return Ok(());
        }

        planner.restore(what, RestoreCommand::Link(link));
        planner.warn(
            "restored links are suspended, since you may have revoked some after the backup; check them \
             with `vsctl share ls`, then run `vsctl share resume --all`"
                .to_owned(), );
        Ok(())
    }

    fn update(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
        saved: SavedLink,
        _: Details,
    ) -> Result<(), Failure> {
        let link = &local.record;
        let is_suspended = saved.suspension > link.suspension;
        if is_suspended || !saved.withheld.is_subset(&link.withheld) {
            let state = if is_suspended { "was suspended" } else { "left out restricted videos" };
            let what = format!("{}, which {state}", Self::in_words(&saved));
            let stopped = TokenRecord {
                suspension: saved.suspension,
                withheld: saved.withheld,
                ..link.clone()
            };
            planner.close(what, RestoreCommand::Link(stopped));
        }
        Ok(())
    }

    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure> {
        planner.close(
            Self::in_words(&local.saved),
            AccessCommand::TokenRevoke { hash: local.record.hash },
        );
        Ok(None)
    }
}

/// A backup has these only so that a restore can tell which were revoked.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct SavedToken {
    #[serde(skip)]
    in_words: String,
}

pub(super) struct Tokens;

impl MergedTable for Tokens {
    type Record = TokenRecord;
    type Saved = SavedToken;

    const NAME: &str = "token";
    const KIND: RowKind = RowKind::Token;

    fn list(view: &View<'_>, now_ms: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let mut tokens = view.tokens()?;
        tokens.retain(|token| !token.grant.is_link() && token.ended_ms(now_ms).is_none());

        let listed = tokens.into_iter().map(|token| Listed {
            key: token.hash.short(),
            id: RowId::token(&token),
            saved: SavedToken { in_words: with_label("token", &token.hash.short(), &token.label) },
            created_ms: token.created_ms,
            record: token,
        });
        Ok(listed.collect())
    }

    fn id_of(_: &Planner<'_>, _: &SavedToken) -> Result<Option<RowId>, Failure> {
        Ok(None)
    }

    fn in_words(saved: &SavedToken) -> String {
        saved.in_words.clone()
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl token revoke {}", local.key)
    }

    fn add(_: &mut Planner<'_>, _: SavedToken, _: Arrival) -> Result<(), Failure> {
        Ok(())
    }

    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure> {
        let hash = local.record.hash;
        if planner.caller.holder().is_some_and(|holder| holder.token.hash == hash) {
            return Ok(Some("it is running this restore"));
        }
        planner.close(Self::in_words(&local.saved), AccessCommand::TokenRevoke { hash });
        Ok(None)
    }
}

fn with_label(noun: &str, id: &str, label: &str) -> String {
    if label.is_empty() { format!("the {noun} {id}") } else { format!("the {noun} {id} ({label})") }
}
