//! Command version 24: notifiers, and a backup on a disk of the library.

use crate::meta::{
    Command, CommandEntry, EventsCommand,
    table::{
        notes::KnownBackup,
        sinks::{NotifierKind, NotifierSpec, SinkProgress, SinkSpec},
    },
};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let mut commands = Vec::<Command>::new();
    for kind in [NotifierKind::Ntfy, NotifierKind::Mail, NotifierKind::Heartbeat] {
        let notifier = Some(NotifierSpec { kind, with_titles: kind == NotifierKind::Mail });
        let spec = SinkSpec { name: kind.as_str().to_owned(), notifier, ..SinkSpec::default() };
        commands.push(EventsCommand::SinkAdd { spec, is_paused: false }.into());
    }

    let announced = [("nodes/n2".to_owned(), "n2 is down".to_owned())].into();
    let progress = SinkProgress { announced, ..SinkProgress::default() };
    commands.push(
        EventsCommand::SinkProgressed { name: "mail".to_owned(), revision: 2, progress }.into(),
    );
    commands.push(Command::BackupNote(Box::new(KnownBackup {
        is_on_own_disk: true,
        ..KnownBackup::default()
    })));

    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}
