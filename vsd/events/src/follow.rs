//! Reads the event stream for one caller, page by page.

use vs_core::{error::Failure, event_type::TypeFilter};
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::{
    access::{
        caller::{Caller, TokenHolder},
        events::may_follow,
        visibility::Visibility,
    },
    meta::{
        View,
        table::{Reason, Rejection},
    },
};
use vsd_meta::Meta;

use crate::{cloud_event::Message, service::EventService};

/// Events that are looked at for one page.
const PAGE_EVENTS: u32 = 500;

/// One caller's place in the stream.
#[derive(Debug)]
pub struct Follower {
    meta: Meta,
    caller: Caller,
    types: TypeFilter,
    /// The id of the last event that was looked at.
    pub after: u64,
}

/// What has come since the last page.
#[derive(Debug)]
pub struct Page {
    pub messages: Vec<Message>,
    /// If retention has deleted events before this page: the id of the last of them.
    pub gap_until: Option<u64>,
    pub has_more: bool,
}

impl EventService {
    /// Begins after an id, with the oldest event for 0, or with the next one for `None`.
    #[boxed]
    pub async fn follow(
        &self,
        caller: &Caller,
        after: Option<u64>,
        types: TypeFilter,
    ) -> Result<Follower, Failure> {
        let state = self.meta.freshest().await;
        let bounds = state.view().journal_bounds()?;

        let after = match after {
            None => bounds.last.id,
            Some(0) => bounds.dropped.id,
            Some(id) if id > bounds.last.id => {
                // Only a quorum can tell a wrong id from one that this node has not seen yet.
                let last = self.meta.read().await?.view().journal_bounds()?.last.id;
                if id > last {
                    return Err(Rejection::from(Reason::EventInFuture { id, last }).into());
                }
                id
            }
            Some(id) => id,
        };
        Ok(Follower { meta: self.meta.clone(), caller: caller.clone(), types, after })
    }

    /// One page, for a client that keeps its place itself.
    #[boxed]
    pub async fn read(
        &self,
        caller: &Caller,
        request: v1::ReadEventsRequest,
    ) -> Result<v1::EventPage, Failure> {
        let types = TypeFilter::parse(&request.types)?;
        let mut follower = self.follow(caller, Some(request.after), types).await?;
        let page = follower.next_page()?;
        Ok(v1::EventPage {
            events: page.messages.into_iter().map(|message| message.json).collect(),
            next: follower.after,
            has_more: page.has_more,
            has_gap: page.gap_until.is_some(),
        })
    }
}

impl Follower {
    /// Reads on in this node's state, without waiting.
    pub fn next_page(&mut self) -> Result<Page, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let bounds = view.journal_bounds()?;
        let gap_until = Some(bounds.dropped.id).filter(|dropped| self.after < *dropped);
        self.after = gap_until.unwrap_or(self.after);

        let mut messages = Vec::new();
        let entries = view.journal(self.after, PAGE_EVENTS)?;
        if let Some(last) = entries.last() {
            let caller = self.caller_now(&view)?;
            let visibility = Visibility::new(&view, &caller)?;
            for entry in entries.iter().filter(|entry| self.types.includes(entry.report.kind)) {
                if may_follow(&view, &caller, &visibility, &entry.report.about)? {
                    messages.push(Message::of(entry, self.meta.cluster_id()));
                }
            }
            self.after = last.position.id;
        }
        Ok(Page { messages, gap_until, has_more: self.after < bounds.last.id })
    }

    /// A stream may last for months. In that time the library can be secured, and an account can lose
    /// its role or its token.
    fn caller_now(&self, view: &View<'_>) -> Result<Caller, Failure> {
        if matches!(self.caller, Caller::AuthDisabled) && !self.meta.tls().is_open() {
            return Ok(Caller::Unauthenticated);
        }

        let Some(holder) = self.caller.holder() else { return Ok(self.caller.clone()) };
        let token = holder.token_in(view)?.filter(|token| token.ended_ms(wall_ms()).is_none());
        Ok(match token.zip(view.account(holder.account.id)?) {
            Some((token, account)) => Caller::Token(Box::new(TokenHolder { token, account })),
            None => Caller::Unauthenticated,
        })
    }
}
