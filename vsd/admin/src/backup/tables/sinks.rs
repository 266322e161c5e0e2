//! Sinks in a backup, without their secrets, and the names and kinds of notifiers, whose addresses are secrets.

use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, text::shell_quote};
use vs_wire::v1;
use vsd_core_state::meta::{
    EventsCommand, RestoreCommand, View,
    table::{
        sinks::NotifierKind,
        stamps::{RowId, RowKind},
    },
};
use vsd_events::sinks::status::describe_all;

use super::{
    merged::{Arrival, Listed, ListedOf, MergedTable},
    plan::{Action, Effect, Planner, Step, Table, after_videos, saved_row},
};

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct SavedSink {
    name: String,
    url: String,
    types: Vec<String>,
    authorities_pem: String,
}

pub(super) struct Sinks;

impl MergedTable for Sinks {
    type Record = ();
    type Saved = SavedSink;

    const NAME: &str = "sink";
    const KIND: RowKind = RowKind::Sink;
    const NEEDS_ACCOUNTS: bool = false;
    // Restored videos are then no news to them.
    const FOLLOWS_VIDEOS: bool = true;

    fn list(view: &View<'_>, _: u64) -> Result<Vec<ListedOf<Self>>, Failure> {
        let listed = describe_all(view)?.items.into_iter().map(|sink| {
            let v1::Sink { name, url, types, authorities_pem, .. } = sink;
            Listed {
                key: name.clone(),
                id: RowId::named(Self::KIND, &name),
                record: (),
                saved: SavedSink { name, url, types, authorities_pem },
                // A sink has no date, so a backup without stamps never proves that it was deleted.
                created_ms: u64::MAX,
            }
        });
        Ok(listed.collect())
    }

    fn id_of(_: &Planner<'_>, saved: &SavedSink) -> Result<Option<RowId>, Failure> {
        Ok(Some(RowId::named(Self::KIND, &saved.name)))
    }

    fn in_words(saved: &SavedSink) -> String {
        format!("the sink {}", saved.name)
    }

    fn command_to_delete(local: &ListedOf<Self>) -> String {
        format!("vsctl sink rm {}", shell_quote(&local.key))
    }

    /// It is paused, so that a trial of a backup feeds nobody's pipeline.
    fn add(planner: &mut Planner<'_>, saved: SavedSink, _: Arrival) -> Result<(), Failure> {
        let what = Self::in_words(&saved);
        let settings = v1::SinkSettings {
            name: saved.name,
            url: Some(saved.url),
            types: saved.types,
            authorities_pem: Some(saved.authorities_pem),
            is_restored: true,
            ..Default::default()
        };
        planner.plan.steps.push(Step {
            what,
            effect: Effect::Restores,
            actions: vec![Action::AddSink(settings)],
        });
        Ok(())
    }

    fn delete(
        planner: &mut Planner<'_>,
        local: &ListedOf<Self>,
    ) -> Result<Option<&'static str>, Failure> {
        planner.close(
            Self::in_words(&local.saved),
            EventsCommand::SinkRemove { name: local.key.clone() },
        );
        Ok(None)
    }
}

#[derive(Debug, Serialize, Deserialize)]
struct SavedNotifier {
    name: String,
    kind: String,
}

pub(super) struct Notifiers;

impl Table for Notifiers {
    fn describe(&self) -> v1::BackupTable {
        after_videos("notifier")
    }

    fn save(&self, view: &View<'_>, _: &str, _: u64) -> Result<v1::SavedRows, Failure> {
        let rows = describe_all(view)?.notifiers.into_iter().map(|sink| {
            let kind = sink.notifier.unwrap_or_default().kind;
            saved_row(sink.name.clone(), &SavedNotifier { name: sink.name, kind })
        });
        Ok(v1::SavedRows { rows: rows.collect(), ..Default::default() })
    }

    /// Lists them as missing, so that a warning names them until they are added again.
    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        for SavedNotifier { name, kind } in planner.values()? {
            let was_removed = planner.view.tombstone(RowId::named(RowKind::Sink, &name))?.is_some();
            if was_removed || planner.view.sink(&name)?.is_some() {
                continue;
            }

            planner.warn(format!(
                "notifier {name} ({kind}) is not restored, because its address is a secret; \
                 add it again: `vsctl notify add URL --name {name}`"
            ));
            // A kind of a later release could not be added here anyway.
            if let Some(kind) = NotifierKind::from_name(&kind) {
                planner.fill("a notifier", RestoreCommand::MissingNotifiers([(name, kind)].into()));
            }
        }
        Ok(())
    }
}
