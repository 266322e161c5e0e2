//! Adds a notifier. It is listed, tested and removed as other sinks are.

use vs_client::outbound::tls::check_authorities;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::{boxed, call::Call, rpc::previous_response};
use vsd_core_state::meta::{
    EventsCommand,
    table::sinks::{NotifierSpec, SinkSpec},
};

use super::{manage::check_secret_length, notify::channel::Channel, status::describe};
use crate::service::EventService;

impl EventService {
    /// Adds a notifier once it has delivered a test, so that nobody relies on a mistyped address.
    #[boxed]
    pub(crate) async fn add_notifier(
        &self,
        call: &Call,
        settings: v1::NotifierSettings,
    ) -> Result<v1::Sink, Failure> {
        let v1::NotifierSettings {
            name,
            url,
            secret,
            authorities_pem,
            is_heartbeat,
            with_titles,
            dry_run,
        } = settings;
        let state = self.meta.read().await?;
        check_authorities(&authorities_pem)?;
        secret.as_deref().map(check_secret_length).transpose()?;

        let channel = Channel::new(&url, is_heartbeat, secret.clone(), &authorities_pem)?;
        let kind = channel.kind();
        let name = if name.is_empty() { kind.as_str().to_owned() } else { name };
        if let Some(existing) = state.view().sink(&name)? {
            // An earlier attempt of this call may have added it.
            return match previous_response(&state.view(), call)? {
                Some(_) => describe(&state.view(), existing),
                None => Err(name_taken(&name)),
            };
        }

        let notifier = Some(NotifierSpec { kind, with_titles });
        let mut spec =
            SinkSpec { name: name.clone(), notifier, authorities_pem, ..SinkSpec::default() };
        self.meta
            .change(call, EventsCommand::SinkAdd { spec: spec.clone(), is_paused: false }, true)
            .await?;
        if dry_run {
            return Ok(v1::Sink { name, ..v1::Sink::default() });
        }

        let tested = channel.send_test(&self.meta).await;
        tested.map_err(|failure| {
            failure.because("the test message was not delivered, so nothing was added")
        })?;

        spec.query = Some(self.meta.seal(&url).await?);
        if let Some(secret) = secret {
            spec.secret = Some(self.meta.seal(&secret).await?);
        }
        let add = EventsCommand::SinkAdd { spec, is_paused: false };
        Ok(self.change_sink(call, &name, "add", add, false).await?.unwrap_or_default())
    }
}

fn name_taken(name: &str) -> Failure {
    Failure::new(ErrorCode::Conflict, format!("a notifier or sink named {name} already exists"))
        .hint("choose another name with `--name NAME`; `vsctl notify ls` lists them")
}
