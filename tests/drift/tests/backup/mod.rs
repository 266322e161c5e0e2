//! A backup saves every table and every field of the metadata, unless this file says why not.
//!
//! Records are compared by their values. Their keys and the order of lists are left to the tests of each subject.

mod fill;
mod rows;

use std::collections::BTreeSet;

use nix::sys::signal::Signal;
use vs_core::id::VideoId;
use vs_library::{marks::Skips, watching::Languages};
use vs_tests::{line::must, secured::Library};
use vsd_core_state::meta::table::{
    AccountRecord, ChannelRecord, FolderRules, GroupRecord, PlaylistRecord, Progress, TokenRecord,
    VideoRecord,
    chats::{ChatRecord, MessageRecord},
    daily_views::DailyViews,
    receipts::Receipt,
    sent::{SenderTotals, SentRecord},
    sinks::SinkRecord,
};
use vsd_meta::raft::offline::OfflineMeta;

use self::rows::{PrintRecord, Row, print};

const COMPARED_TABLES: &[(&str, PrintRecord)] = &[
    ("Accounts", print::<AccountRecord>),
    ("Channels", print::<ChannelRecord>),
    ("Chats", print::<ChatRecord>),
    ("FavouriteCounts", print::<u64>),
    ("Folders", print::<FolderRules>),
    ("Groups", print::<GroupRecord>),
    ("Messages", print::<MessageRecord>),
    ("PlaylistOrder", print::<VideoId>),
    ("Playlists", print::<PlaylistRecord>),
    ("Progresses", print::<Progress>),
    ("Receipts", print::<Receipt>),
    ("Senders", print::<SenderTotals>),
    ("SentNames", print::<SentRecord>),
    ("Settings", print::<u64>),
    ("Sinks", print::<SinkRecord>),
    ("Tokens", print::<TokenRecord>),
    ("Videos", print::<VideoRecord>),
    ("ViewDays", print::<DailyViews>),
    ("ViewerLanguages", print::<Languages>),
    ("ViewerSkips", print::<Skips>),
];

/// Tables and fields that a backup leaves out, by reason.
const NOT_SAVED: &[&[&str]] = &[
    // Indexes, which follow from other tables.
    &[
        "ByAddition",
        "ByAge",
        "ByAsset",
        "ByChange",
        "ByFileName",
        "ByTitle",
        "Dedup",
        "EpochRefCounts",
        "ExpiryQueue",
        "Files",
        "PacksOfVideo",
        "PlaylistRanks",
        "ProgressByVideo",
        "RemovedFiles",
        "TombstoneQueue",
    ],
    // A restore uploads each file again, which makes these anew.
    &["Assets", "IndexPages", "Parts", "Videos.asset"],
    // These describe one cluster and its machines.
    &[
        "Alarms",
        "Clocks",
        "Cluster",
        "Counters",
        "Dirs",
        "EndedIncarnations",
        "Layouts",
        "Nodes",
        "Notes",
        "Security",
        "Upgrade",
        "Workers",
    ],
    // Work in progress.
    &[
        "Cleanup",
        "Clients",
        "Encodings",
        "Erasure",
        "Jobs",
        "MisplacedRows",
        "OpenStreams",
        "Streams",
        "UploadedAgain",
        "Uploads",
    ],
    // What has happened in one cluster.
    &["Bounds", "Events", "Journal", "RemovedChannels"],
    // A restore reads the saved stamps to judge rows, and the library stamps what it changes.
    &["Lineages", "Stamps", "Tombstones"],
    // A restored link is always suspended.
    &["Tokens.suspension"],
    // These hold secrets.
    &[
        "BackupTargets",
        "NightlyBackup",
        "Tiers",
        "Sinks.spec.notifier",
        "Sinks.spec.query",
        "Sinks.spec.secret",
    ],
    // These matter only during an upload, a stream or a log-in.
    &[
        "Accounts.role_issued_s",
        "Accounts.upload_bytes",
        "Channels.access.is_confined",
        "Channels.open_streams",
    ],
    &[
        "Tokens.hides_private",
        "Tokens.is_plain",
        "Tokens.made_by",
        "Tokens.refreshes",
        "Tokens.revoked_ms",
        "Tokens.wrong_pins_until_ms",
        "Videos.access.is_confined",
        "Videos.facts.kept.files.version.awaits_owner",
    ],
    // A backup leaves out the trash and deleted messages.
    &["Chats.deleted", "Videos.trashed"],
    // These count from the restore.
    &[
        "Folders.rules.set_ms",
        "Groups.created_ms",
        "Sinks.progress",
        "Sinks.revision",
        "Videos.listed_index",
        "Videos.revision",
    ],
    // Nodes derive these again.
    &["Videos.film_age", "Videos.inherited_age"],
    // These tell of a phone's password, which a backup does not have either.
    &["Senders.last_notice", "Senders.last_refusal"],
    // Only a series has these. A video has its description and its year instead.
    &["Videos.facts.about.plot", "Videos.facts.about.year"],
];

/// Other tables and fields that this test does not fill or compare, by reason.
const NOT_COMPARED: &[&[&str]] = &[
    // The backup and the restore add entries of their own.
    &["Audit"],
    // The new library has its own first admin.
    &["Accounts.created_ms"],
    // These need an import or a watched folder.
    &["PurgedSources", "Playlists.source", "Videos.facts.chapters", "Videos.facts.renamed_to"],
    // A restore also counts the files in the trash as purged, which `cards::histories` checks.
    &["Gaps"],
    // These need files from before command version 27, and from before the first account.
    &["Videos.facts.kept.origin", "Videos.facts.kept.files.version.is_unowned"],
    // These need a live stream.
    &["Channels.last_recording", "Videos.facts.peak_viewers"],
    // These need single sign-on, a certificate, and a rule by an uploader.
    &["Accounts.external_id", "Sinks.spec.authorities_pem", "Folders.rules.owner"],
];

fn exceptions() -> impl Iterator<Item = &'static str> {
    NOT_SAVED.iter().chain(NOT_COMPARED).flat_map(|paths| paths.iter().copied())
}

fn stop_and_read(mut library: Library) -> Vec<Row> {
    library.node.stop(Signal::SIGTERM);
    let meta =
        OfflineMeta::open(&library.node.data_dir().join("meta")).expect("the metadata opens");

    let mut rows = meta.with_view(|view| rows::read(&view, COMPARED_TABLES));

    // Of the tokens, only links are saved, and not the password of the phone.
    rows.retain(|row| {
        !row.iter()
            .any(|field| field.is_within("Tokens.grant.scopes") || field.value == "\"Pixel\"")
    });
    for row in &mut rows {
        row.retain(|field| !exceptions().any(|path| field.is_within(path)));
        // Sets of viewers are in the order of ids, which a restore changes.
        row.sort();
    }
    rows
}

#[test]
fn every_table_is_compared_or_listed() {
    let compared = COMPARED_TABLES.iter().map(|(name, _)| *name);
    let listed = exceptions().filter(|path| !path.contains('.'));
    let known: BTreeSet<_> = compared.chain(listed).map(str::to_owned).collect();

    assert_eq!(known, rows::table_tags().into_keys().collect());
}

#[test]
fn every_field_comes_back() {
    let [old, new] = [(); 2].map(|()| Library::start(&[]));
    fill::fill(&old);

    let backup = old.admin().home().join("backup").display().to_string();
    must(old.admin(), &format!("backup create {backup}"));
    must(new.admin(), &format!("backup restore {backup}"));
    let [saved, restored] = [old, new].map(stop_and_read);

    // A field that has only its default would come back even if it was not saved.
    let fields = || saved.iter().flatten();
    let mut unfilled: BTreeSet<_> = fields().map(|field| field.path.as_str()).collect();
    unfilled.extend(COMPARED_TABLES.iter().map(|(name, _)| *name));
    unfilled.retain(|path| fields().all(|field| !field.is_within(path) || field.is_default()));
    assert!(unfilled.is_empty(), "fill these in fill.rs, or list them as not saved: {unfilled:?}");

    let lost: Vec<_> = saved.iter().filter(|row| !restored.contains(row)).collect();
    let instead: Vec<_> = restored.iter().filter(|row| !saved.contains(row)).collect();
    assert!(lost.is_empty(), "the restore has lost {lost:?}\nand made {instead:?}");
}
