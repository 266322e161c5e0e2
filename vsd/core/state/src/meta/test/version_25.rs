//! Command version 25: absent facts, uploads that name their exported video, folders for unrated
//! videos, reports of phones, attempts at a PIN, narrow stripes, targets of audit entries, missing notifiers,
//! closed captions, the rules of renditions, and backups on unknown disks.

use uuid::Uuid;
use vs_core::{
    error::ErrorCode,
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
            AuditEntry, AuditFacts, AuditTarget, Grant, LeaderTerm, Reason, SettingName,
            SourceInfo, TlsStage, TokenRecord, ViewerId,
            notes::KnownBackup,
            renditions::RenditionRules,
            sent::{FileReport, ReportKind, Sender},
            sinks::NotifierKind,
            tokens::WRONG_PINS_PER_HOUR,
            uploads::{Confinement, ListingRules},
        },
    },
    testing::{
        TestMeta, begin, code,
        pieces::{PieceAct, act, lease, of_360p, run_request},
        tracks::{ASSET, accept, refuse, request, with_video},
        video_id,
    },
};

const LOGIN: Hash = Hash([5; 32]);

fn entry_at(wall_ms: u64, command: Command) -> CommandEntry {
    CommandEntry { wall_ms, client: None, command }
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
    commands.into_iter().map(|command| entry_at(1, command)).collect()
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
    commands.into_iter().map(|command| entry_at(1, command)).collect()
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
    commands.into_iter().map(|command| entry_at(1, command)).collect()
}

/// The entries of `golden/commands-v25-recovery.bin`.
pub(super) fn recovery_entries() -> Vec<CommandEntry> {
    let targets = Some([AuditTarget::Account(account(1))].into());
    let facts = AuditFacts { action: "user set".to_owned(), targets, ..AuditFacts::default() };
    let entry = AuditEntry { id: Uuid::from_u128(1), wall_ms: 1, node: NodeId(1), facts, count: 1 };
    let commands: [Command; 2] = [
        AccessCommand::Audit { entries: vec![entry] }.into(),
        RestoreCommand::MissingNotifiers([("phone".to_owned(), NotifierKind::Ntfy)].into()).into(),
    ];
    commands.into_iter().map(|command| entry_at(1, command)).collect()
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
        Command::BackupNote(KnownBackup { is_disk_unknown: true, ..KnownBackup::default() }),
    ];
    commands.into_iter().map(|command| entry_at(1, command)).collect()
}

#[test]
fn a_draft_is_completed_by_the_rules_that_it_began_with() {
    let mut meta = with_video();
    act(&mut meta, "360p", PieceAct::TakeAndPut(0));

    let next = run_request(&meta.asset(ASSET), "360p", 1);
    let by_new_rules = RunRequest { rules: RenditionRules::V2, ..next.clone() };
    refuse(&mut meta, of_360p(PieceCommand::Take(by_new_rules)), Reason::PieceMismatch);
    accept(&mut meta, [of_360p(PieceCommand::Take(next))]);
}

/// Returns a library with one log-in on a TV.
fn library_with_tv() -> TestMeta {
    let mut meta = TestMeta::new();
    let login =
        TokenRecord::new(LOGIN, Grant::Screen { pin: Some(Hash([6; 32])) }, Some(account(1)), "");
    for command in [
        AccessCommand::AdminToken { account: account(1), hash: Hash([1; 32]) },
        AccessCommand::Secure {
            authority: Hash([9; 32]),
            replaces: None,
            goal: TlsStage::Accepting,
        },
        AccessCommand::TokenAdd(login),
    ] {
        assert_eq!(code(&meta.run(command.into())), None);
    }
    meta
}

fn try_pin(meta: &mut TestMeta, minute: u64, is_right: bool) -> Option<ErrorCode> {
    let attempt = AccessCommand::PinAttempt { hash: LOGIN, is_right };
    code(&meta.apply_entry(entry_at(1_800_000_000_000 + minute * 60_000, attempt.into())))
}

#[test]
fn after_too_many_wrong_pins_the_right_one_has_to_wait() {
    let mut meta = library_with_tv();
    for _ in 0..WRONG_PINS_PER_HOUR {
        assert_eq!(try_pin(&mut meta, 0, false), None);
    }

    assert_eq!(try_pin(&mut meta, 11, true), Some(ErrorCode::Limited));
    assert_eq!(try_pin(&mut meta, 12, true), None);
}

#[test]
fn right_pins_are_not_counted() {
    let mut meta = library_with_tv();
    for _ in 0..2 * WRONG_PINS_PER_HOUR {
        assert_eq!(try_pin(&mut meta, 0, true), None);
    }
}
