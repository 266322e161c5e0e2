//! The entries of the golden files of command version 25.

use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AssetId, Epoch, NodeId, Version},
    layout::Scheme,
    media::captions::CAPTIONS_JOB,
};
use vs_library::{field::Field, folder::FolderPath, naming::VideoFacts};

use super::access::account;
use crate::{
    meta::{
        AccessCommand, AccountChanges, Command, CommandEntry, LibraryCommand, PieceCommand,
        RunRequest, UploadBegin,
        command::{TrackReplacement, library::SentChange, restore::RestoreCommand},
        table::{
            AuditEntry, AuditFacts, AuditTarget, Grant, LeaderTerm, SettingName, SourceInfo,
            TokenRecord, ViewerId,
            notes::KnownBackup,
            renditions::RenditionRules,
            sent::{FileReport, ReportKind, Sender},
            sinks::NotifierKind,
            uploads::{Confinement, ListingRules},
        },
    },
    testing::{
        begin,
        pieces::{lease, of_360p},
        tracks::{ASSET, request},
        video_id,
    },
};

const LOGIN: Hash = Hash([5; 32]);

fn entry(command: Command) -> CommandEntry {
    CommandEntry { wall_ms: 1, client: None, command }
}

/// The entries of `golden/commands-v25.bin`.
pub(super) fn entries() -> Vec<CommandEntry> {
    let facts = VideoFacts { absent: Field::OPTIONAL.into(), ..VideoFacts::default() };
    let listing = ListingRules { same_as: Some(video_id(1)), ..ListingRules::default() };

    let commands = [
        Command::UploadBegin(Box::new(UploadBegin { facts: facts.clone(), ..begin(1) })),
        Command::UploadBegin(Box::new(UploadBegin { listing: listing.clone(), ..begin(2) })),
        LibraryCommand::ListingRulesSet { upload: begin(2).upload, rules: listing }.into(),
        LibraryCommand::VideoEdit {
            video: video_id(1),
            expected_revision: None,
            title: None,
            description: None,
            tags_set: Default::default(),
            tags_unset: Default::default(),
            facts: Box::new(facts),
            basis: None,
            cleared: Default::default(),
        }
        .into(),
    ];
    commands.into_iter().map(entry).collect()
}

/// The entries of `golden/commands-v25-access.bin`.
pub(super) fn access_entries() -> Vec<CommandEntry> {
    let folder = FolderPath::of_tag("Family");
    let changes =
        AccountChanges { unrated_in: Some([folder.clone()].into()), ..AccountChanges::default() };
    let facts = VideoFacts { cut_from: Some(video_id(2)), ..VideoFacts::default() };
    let rules = ListingRules { confinement: Some(Confinement::Trashed), ..ListingRules::default() };
    let phone = Grant::Phone { folder, refuses_audio: true };

    let mut commands = vec![
        AccessCommand::AccountSet { account: account(2), changes, by_token: None }.into(),
        AccessCommand::TokenAdd(TokenRecord::new(LOGIN, phone, Some(account(2)), "Pixel")).into(),
        AccessCommand::PinAttempt { hash: LOGIN, is_right: false }.into(),
        Command::UploadBegin(Box::new(UploadBegin { facts, ..begin(1) })),
        LibraryCommand::InheritedAgesSet { ages: vec![(video_id(1), Some(17))] }.into(),
        LibraryCommand::ListingRulesSet { upload: begin(1).upload, rules }.into(),
    ];
    for kind in [ReportKind::Refusal, ReportKind::Notice] {
        let sender = Sender { owner: ViewerId::FIRST, phone: "pixel".to_owned() };
        let report =
            FileReport { at_ms: 1, path: "a.mov".to_owned(), what: "too large".to_owned() };
        let change = Box::new(SentChange::Report { kind, report });
        commands.push(LibraryCommand::Sent { sender, change }.into());
    }
    commands.into_iter().map(entry).collect()
}

/// The entries of `golden/commands-v25-stripes.bin`.
pub(super) fn stripe_entries() -> Vec<CommandEntry> {
    let [_, narrowest, two_parity, one_parity] = Scheme::ERASURE_SCHEMES;
    let term = LeaderTerm::new(1, NodeId(1));
    let commands = [
        Command::UploadBegin(Box::new(UploadBegin { redundancy: narrowest.into(), ..begin(1) })),
        Command::RedundancySet { video: video_id(1), redundancy: two_parity.into() },
        Command::VersionBegin { asset: AssetId(1), scheme: one_parity, epoch: Epoch(1), term },
        Command::SettingSet { name: SettingName::RedundancyCold, value: 1 },
    ];
    commands.into_iter().map(entry).collect()
}

/// The entries of `golden/commands-v25-recovery.bin`.
pub(super) fn recovery_entries() -> Vec<CommandEntry> {
    let targets = Some([AuditTarget::Account(account(1))].into());
    let facts = AuditFacts { action: "user set".to_owned(), targets, ..AuditFacts::default() };
    let audited =
        AuditEntry { id: Uuid::from_u128(1), wall_ms: 1, node: NodeId(1), facts, count: 1 };
    let commands: [Command; 2] = [
        AccessCommand::Audit { entries: vec![audited] }.into(),
        RestoreCommand::MissingNotifiers([("phone".to_owned(), NotifierKind::Ntfy)].into()).into(),
    ];
    commands.into_iter().map(entry).collect()
}

/// The entries of `golden/commands-v25-pictures.bin`.
pub(super) fn picture_entries() -> Vec<CommandEntry> {
    let with_captions = TrackReplacement {
        asset: ASSET,
        version: Version(2),
        source: SourceInfo { has_new_captions: true, ..SourceInfo::default() },
        tracks: Vec::new(),
        renditions: Vec::new(),
    };
    let by_new_rules = RunRequest {
        lease: lease(0),
        pieces: 0..1,
        source: Hash([1; 32]),
        total: 2,
        encoder: None,
        job: None,
        replaces: Vec::new(),
        rules: RenditionRules::V2,
    };

    let commands = [
        Command::TracksReplace(Box::new(with_captions)),
        request(ASSET, &[CAPTIONS_JOB], false),
        of_360p(PieceCommand::Take(by_new_rules)),
        Command::BackupNote(Box::new(KnownBackup {
            is_disk_unknown: true,
            ..KnownBackup::default()
        })),
    ];
    commands.into_iter().map(entry).collect()
}
