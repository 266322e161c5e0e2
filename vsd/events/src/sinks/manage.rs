//! What admins do with sinks.

use std::time::Duration;

use uuid::Uuid;
use vs_client::{
    connect::{Client, channel},
    outbound::tls::check_authorities,
};
use vs_core::{
    error::{ErrorCode, Failure},
    event_type::{EventType, TypeFilter},
    id::NodeId,
};
use vs_wire::v1::{self, SinkAction};
use vsd_base::{boxed, call::Call, rpc::previous_response, system::wall_ms};
use vsd_core_state::meta::{
    EventsCommand, View,
    table::{
        Reason, Rejection,
        journal::{About, Report},
        sinks::{SinkRecord, SinkSpec},
    },
};

use super::{
    address::{Address, HIDDEN_QUERY},
    link::{Link, check_has_secrets},
    notify::channel::Channel,
    status::{describe, describe_all, describe_missing},
    webhook::signing_key,
};
use crate::{cloud_event::Message, service::EventService};

const SECRET_BYTES_MAX: usize = 1_024;
const TEST_TIMEOUT: Duration = Duration::from_secs(8);

impl EventService {
    #[boxed]
    pub(crate) async fn list_sinks(&self) -> Result<v1::Sinks, Failure> {
        describe_all(&self.meta.freshest().await.view())
    }

    #[boxed]
    pub async fn add_sink(
        &self,
        call: &Call,
        settings: v1::SinkSettings,
    ) -> Result<v1::Sink, Failure> {
        let empty = SinkSpec { name: settings.name.clone(), ..SinkSpec::default() };
        let spec = self.with_settings(empty, &settings).await?;
        let planned =
            v1::Sink { name: spec.name.clone(), url: spec.url.clone(), ..Default::default() };

        let command = EventsCommand::SinkAdd { spec, is_paused: settings.is_restored };
        let added =
            self.change_sink(call, &settings.name, "add", command, settings.dry_run).await?;
        Ok(added.unwrap_or(planned))
    }

    #[boxed]
    pub(crate) async fn set_sink(
        &self,
        call: &Call,
        settings: v1::SinkSettings,
    ) -> Result<v1::Sink, Failure> {
        let sink = find_sink(&self.meta.read().await?.view(), &settings.name)?;
        if sink.spec.notifier.is_some() {
            return Err(invalid(format!("{} is a notifier", settings.name))
                .hint("add another one with `vsctl notify add URL --name NAME`"));
        }

        let command =
            EventsCommand::SinkSet { spec: self.with_settings(sink.spec, &settings).await? };
        let changed =
            self.change_sink(call, &settings.name, "set", command, settings.dry_run).await?;
        changed.ok_or_else(|| no_sink(&settings.name))
    }

    #[boxed]
    pub(crate) async fn control_sink(
        &self,
        call: &Call,
        request: v1::ControlSinkRequest,
    ) -> Result<v1::Sink, Failure> {
        let name = request.name.clone();
        let state = self.meta.read().await?;
        if let Some(kind) = state.view().notes()?.missing_notifiers.remove(&name)
            && request.action() == SinkAction::Remove
        {
            let command = EventsCommand::SinkRemove { name };
            self.change_sink(call, &request.name, "remove", command, request.dry_run).await?;
            return Ok(describe_missing(request.name, kind));
        }

        let sink = match find_sink(&state.view(), &name) {
            // An earlier attempt of this call has removed it.
            Err(_) if previous_response(&state.view(), call)?.is_some() => {
                return Ok(v1::Sink { name, ..v1::Sink::default() });
            }
            found => found?,
        };

        let (verb, command) = match request.action() {
            SinkAction::Pause => ("pause", EventsCommand::SinkPause { name, is_paused: true }),
            SinkAction::Resume => {
                check_has_secrets(&sink.spec)?;
                ("resume", EventsCommand::SinkPause { name, is_paused: false })
            }
            SinkAction::Replay => {
                ("replay", EventsCommand::SinkReplay { name, after: request.after })
            }
            SinkAction::Remove => ("remove", EventsCommand::SinkRemove { name }),
            SinkAction::Unspecified => return Err(invalid("no action specified")),
        };

        let before = describe(&state.view(), sink)?;
        let after = self.change_sink(call, &request.name, verb, command, request.dry_run).await?;
        Ok(after.unwrap_or(before))
    }

    /// The leader sends the event, since it is the leader that has to reach the receiver.
    #[boxed]
    pub(crate) async fn test_sink(
        &self,
        request: v1::TestSinkRequest,
    ) -> Result<v1::Sink, Failure> {
        let state = self.meta.read().await?;
        let sink = find_sink(&state.view(), &request.name)?;
        if request.dry_run {
            return describe(&state.view(), sink);
        }

        if !request.forwarded
            && let Some(addr) = self.other_leader()
        {
            let leader = Client::connect(self.meta.connector(), &[addr], TEST_TIMEOUT).await?;
            let request = v1::TestSinkRequest { forwarded: true, ..request };
            return channel::call(2 * TEST_TIMEOUT, leader.events().test_sink(request)).await;
        }

        if sink.spec.notifier.is_some() {
            Channel::open(&self.meta, &sink.spec).await?.send_test(&self.meta).await?;
            return describe(&state.view(), sink);
        }

        let id = format!("test-{}", Uuid::new_v4());
        let report = Report::new(EventType::SinkTest, About::Cluster);
        let message = Message::new(id, &report, wall_ms(), self.meta.cluster_id());
        let mut link = Link::new(self.meta.clone(), sink.spec.clone());
        link.send(&[message], TEST_TIMEOUT).await.map_err(|refusal| refusal.failure)?;
        describe(&state.view(), sink)
    }

    /// The leader's address, unless this node leads.
    fn other_leader(&self) -> Option<String> {
        let leader = NodeId(self.meta.cluster_state().leader?);
        if leader == self.meta.node() { None } else { self.meta.addr_of(leader) }
    }

    /// Returns the sink as it is afterwards, if it exists then.
    pub(super) async fn change_sink(
        &self,
        call: &Call,
        name: &str,
        verb: &str,
        command: EventsCommand,
        dry_run: bool,
    ) -> Result<Option<v1::Sink>, Failure> {
        if !dry_run {
            call.audit(format!("sink {name} {verb}"));
        }
        let state = self.meta.change(call, command, dry_run).await?;
        state.view().sink(name)?.map(|sink| describe(&state.view(), sink)).transpose()
    }

    /// Checks the settings that are given, seals their secrets, and puts them into `spec`.
    async fn with_settings(
        &self,
        mut spec: SinkSpec,
        settings: &v1::SinkSettings,
    ) -> Result<SinkSpec, Failure> {
        let address = Address::parse(settings.url.as_ref().unwrap_or(&spec.url))?;
        if !settings.types.is_empty() {
            spec.types = TypeFilter::parse(&settings.types)?;
            if spec.types.patterns().is_empty() {
                return Err(
                    invalid("no event type specified").hint("use `--type '*'` for all types")
                );
            }
        }
        if let Some(pem) = &settings.authorities_pem {
            check_authorities(pem)?;
            spec.authorities_pem.clone_from(pem);
        }

        // A password is not sent to another server than the one that it was entered for.
        if settings.url.as_ref().is_some_and(|url| !(is_webhook(url) && is_webhook(&spec.url))) {
            spec.secret = None;
        }
        let has_other_secret = spec.secret.is_some() || settings.is_restored;
        check_secret(&address, settings.secret.as_deref(), has_other_secret)?;

        if let Some(url) = &settings.url {
            self.set_url(&mut spec, url, settings.dry_run).await?;
        }
        if !settings.dry_run
            && let Some(secret) = settings.secret.as_ref()
        {
            spec.secret = Some(self.meta.seal(secret).await?);
        }
        Ok(spec)
    }

    /// The query of a webhook is taken out of the URL, and sealed.
    async fn set_url(&self, spec: &mut SinkSpec, url: &str, dry_run: bool) -> Result<(), Failure> {
        let old_url = std::mem::replace(&mut spec.url, url.to_owned());
        let url_and_query = if is_webhook(url) { url.split_once('?') } else { None };
        match url_and_query {
            None => spec.query = None,
            Some((_, HIDDEN_QUERY)) if spec.query.is_some() && url != old_url => {
                return Err(invalid(
                    "cannot reuse the hidden query string for a different address",
                )
                .hint("specify the full URL, with its query string in place of `...`"));
            }
            // The URL is from a list or a backup.
            Some((_, HIDDEN_QUERY)) => {}
            Some((shown, query)) => {
                spec.url = format!("{shown}?{HIDDEN_QUERY}");
                if !dry_run {
                    spec.query = Some(self.meta.seal(query).await?);
                }
            }
        }
        Ok(())
    }
}

fn is_webhook(url: &str) -> bool {
    matches!(Address::parse(url), Ok(Address::Webhook(_)))
}

fn check_secret(
    address: &Address,
    secret: Option<&str>,
    may_be_absent: bool,
) -> Result<(), Failure> {
    match secret {
        None if address.uses_secret() && !may_be_absent => {
            Err(invalid("the sink requires a password or secret").hint("add `--secret-file FILE`"))
        }
        None => Ok(()),
        Some(_) if !address.uses_secret() => {
            Err(invalid("a password requires a user").hint("use USER@HOST in the URL"))
        }
        Some(secret) if matches!(address, Address::Webhook(_)) => {
            check_secret_length(secret)?;
            signing_key(secret).map(drop)
        }
        Some(secret) => check_secret_length(secret),
    }
}

pub(super) fn check_secret_length(secret: &str) -> Result<(), Failure> {
    if (1..=SECRET_BYTES_MAX).contains(&secret.len()) {
        Ok(())
    } else {
        Err(invalid(format!("the secret must be 1 to {SECRET_BYTES_MAX} bytes")))
    }
}

fn find_sink(view: &View<'_>, name: &str) -> Result<SinkRecord, Failure> {
    view.sink(name)?.ok_or_else(|| no_sink(name))
}

fn no_sink(name: &str) -> Failure {
    Rejection::from(Reason::NoSink { name: name.to_owned() }).into()
}

fn invalid(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}
