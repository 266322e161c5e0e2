//! The newest upload of a path owns it, and only an upload, a removal and the rename of a folder change the tree.

use vs_core::id::{AccountId, Ballot};
use vs_library::{
    folder::FolderPath,
    kept::{
        Content, KeptFile, KeptFiles,
        path::KeptPath,
        version::{UploadedAs, Version},
    },
};

use crate::{
    meta::{
        Command, CommandEntry, FileChange, FilesCommand, LibraryCommand, PathUploader, UploadBegin,
        table::{FolderRename, files::FileId, gaps::Gap, uploads::PathRule},
    },
    testing::{TestMeta, begin, code, video_id},
};

const OPERATOR: PathUploader = PathUploader { account: None, is_operator: true };

/// What `golden/commands-v27-files.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let owner = Some(AccountId(video_id(3).0));
    let holders = vec![video_id(1)];
    let gaps = vec![Gap { folder: FolderPath::of_tag("Card"), owner, files: 2 }];
    let uploader = PathUploader { account: owner, is_operator: false };

    let mut commands: Vec<Command> = vec![
        FilesCommand::Record { holders: holders.clone() }.into(),
        FilesCommand::Name { names: vec![(video_id(1), whole("Card/a.mp4"))], uploader }.into(),
        FilesCommand::Rename { rename: rename("Card", "Trip"), holders }.into(),
        FilesCommand::GapsSet { gaps }.into(),
        FilesCommand::PackDrop { pack: video_id(2), successor: Some(video_id(3)) }.into(),
    ];
    for kind in [FileChange::Remove, FileChange::Restore, FileChange::Purge, FileChange::AcceptGap]
    {
        commands.push(change(1, "Card/a.mp4", kind));
    }
    for (rule, uploaded_as) in [
        (PathRule::Replace, UploadedAs::PartOfFolder),
        (PathRule::Beside, UploadedAs::SingleVideo),
        (PathRule::IfFree, UploadedAs::Provisional),
        (PathRule::Restore, UploadedAs::PartOfFolder),
    ] {
        let version = Version {
            uploaded_ms: 5,
            uploaded_as,
            is_unowned: true,
            is_replaced: true,
            is_removed: true,
            is_gap_accepted: true,
            awaits_owner: true,
        };
        let file =
            KeptFile { packed_as: Some(KeptPath::new("a.mp4")), ..recorded("Card/a.mp4", version) };
        commands.push(Command::UploadBegin(Box::new(begin_with(1, file, rule))));
    }
    commands.into_iter().map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}

fn whole(path: &str) -> KeptFile {
    KeptFile::new(KeptPath::new(path), 1_000, Content::Whole)
}

fn recorded(path: &str, version: Version) -> KeptFile {
    KeptFile { version: Some(version), ..whole(path) }
}

fn rename(from: &str, to: &str) -> FolderRename {
    FolderRename {
        from: FolderPath::of_tag(from),
        to: FolderPath::of_tag(to),
        owner: None,
        moves_limits: false,
    }
}

fn change(n: u8, path: &str, change: FileChange) -> Command {
    FilesCommand::Change { files: vec![(video_id(n), FileId::of(&whole(path)))], change }.into()
}

fn begin_with(n: u8, file: KeptFile, rule: PathRule) -> UploadBegin {
    let mut upload = begin(n);
    upload.listing.path = Some(rule);
    upload.facts.kept = Some(Box::new(KeptFiles { files: vec![file], ..KeptFiles::default() }));
    upload
}

fn upload_file(meta: &mut TestMeta, n: u8, file: KeptFile, rule: PathRule) {
    let asset = meta.open(begin_with(n, file, rule));
    meta.store_original(n, asset, Ballot(1), n);
    assert_eq!(code(&meta.commit(n, asset, Ballot(1), n)), None);
}

fn upload(meta: &mut TestMeta, n: u8, path: &str) {
    upload_file(meta, n, whole(path), PathRule::Replace);
}

#[track_caller]
fn run(meta: &mut TestMeta, command: impl Into<Command>) {
    assert_eq!(code(&meta.run(command.into())), None);
}

/// Lists the rows below a folder as `PATH=VIDEO`, with `~` after a version that is not current.
fn rows(meta: &TestMeta, folder: &str) -> Vec<String> {
    let rows = meta.view().files_below(&FolderPath::of_tag(folder)).map(|row| {
        let row = row.expect("it is read");
        let n = (1..10).find(|n| video_id(*n) == row.holder).expect("the test has uploaded it");
        format!("{}={n}{}", row.path, if row.version.is_current() { "" } else { "~" })
    });
    rows.collect()
}

fn gaps(meta: &TestMeta) -> Vec<(String, u64)> {
    let gaps = meta.view().gaps_below(&FolderPath::default()).expect("they are read");
    gaps.into_iter().map(|gap| (gap.folder.as_str().to_owned(), gap.files)).collect()
}

#[test]
fn the_newest_upload_owns_a_path_even_after_it_is_purged() {
    let meta = &mut TestMeta::new();
    upload(meta, 1, "Card/a.mp4");
    upload(meta, 2, "Card/a.mp4");
    upload(meta, 3, "Card 2/a.mp4");
    assert_eq!(rows(meta, "Card"), ["Card/a.mp4=2", "Card/a.mp4=1~"]);

    run(meta, Command::VideoPurge { video: video_id(2) });
    assert_eq!(rows(meta, "Card"), ["Card/a.mp4=1~"]);
    assert_eq!(gaps(meta), [("Card".to_owned(), 1)]);
}

#[test]
fn a_restore_and_an_upload_beside_displace_nothing() {
    let meta = &mut TestMeta::new();
    meta.advance_ms(1_000);
    upload(meta, 1, "a.mp4");

    upload_file(meta, 2, whole("a.mp4"), PathRule::Beside);
    upload_file(
        meta,
        3,
        recorded("a.mp4", Version { uploaded_ms: 1, ..Version::default() }),
        PathRule::Beside,
    );
    assert_eq!(rows(meta, ""), ["a (2).mp4=2", "a.mp4=1", "a.mp4=3~"]);
}

#[test]
fn a_newer_version_that_is_read_back_replaces_the_older_one() {
    let meta = &mut TestMeta::new();
    meta.advance_ms(1_000);
    let version = |uploaded_ms| recorded("a.mp4", Version { uploaded_ms, ..Version::default() });

    upload_file(meta, 1, version(1), PathRule::Beside);
    upload_file(meta, 2, version(2), PathRule::Beside);
    assert_eq!(rows(meta, ""), ["a.mp4=2", "a.mp4=1~"]);
}

#[test]
fn the_migration_numbers_equal_paths_once() {
    let meta = &mut TestMeta::new();
    for n in [1, 2] {
        meta.upload(n, n);
        run(meta, LibraryCommand::FilesNamed { names: vec![(video_id(n), whole("Card/a.mp4"))] });
    }
    assert_eq!(rows(meta, ""), [""; 0]);

    let record = FilesCommand::Record { holders: vec![video_id(1), video_id(2)] };
    run(meta, record.clone());
    run(meta, Command::VideoPurge { video: video_id(1) });
    run(meta, record);
    assert_eq!(rows(meta, ""), ["Card/a (2).mp4=2"]);
}

#[test]
fn a_rename_that_merges_two_folders_replaces_nothing() {
    let meta = &mut TestMeta::new();
    upload(meta, 1, "A/a.mp4");
    upload(meta, 2, "B/a.mp4");

    run(
        meta,
        FilesCommand::Rename { rename: rename("A", "B"), holders: vec![video_id(1), video_id(2)] },
    );
    assert_eq!(rows(meta, ""), ["B/a (2).mp4=1", "B/a.mp4=2"]);
}

#[test]
fn one_path_of_a_video_is_removed_restored_and_purged_by_itself() {
    let meta = &mut TestMeta::new();
    upload(meta, 1, "A/a.mp4");
    upload(meta, 2, "B/b.mp4");
    run(
        meta,
        FilesCommand::Name { names: vec![(video_id(1), whole("B/a.mp4"))], uploader: OPERATOR },
    );

    // Only what is in the trash can be purged.
    for kind in [FileChange::Purge, FileChange::Remove] {
        run(meta, change(1, "B/a.mp4", kind));
    }
    assert_eq!(rows(meta, ""), ["A/a.mp4=1", "B/a.mp4=1~", "B/b.mp4=2"]);
    run(meta, change(1, "B/a.mp4", FileChange::Restore));
    assert_eq!(rows(meta, "B"), ["B/a.mp4=1", "B/b.mp4=2"]);

    for kind in [FileChange::Remove, FileChange::Purge] {
        run(meta, change(1, "B/a.mp4", kind));
    }
    assert_eq!(rows(meta, ""), ["A/a.mp4=1", "B/b.mp4=2"]);
    assert_eq!(gaps(meta), [("B".to_owned(), 1)]);
}

#[test]
fn the_count_of_a_purged_folder_moves_up_so_that_its_name_is_gone() {
    let meta = &mut TestMeta::new();
    upload(meta, 1, "Card/Secret/a.mp4");
    upload(meta, 2, "Card/b.mp4");

    run(meta, Command::VideoPurge { video: video_id(1) });
    assert_eq!(gaps(meta), [("Card".to_owned(), 1)]);
    run(meta, Command::VideoPurge { video: video_id(2) });
    assert_eq!(gaps(meta), []);
}

#[test]
fn an_accepted_gap_is_not_counted_by_the_purge() {
    let meta = &mut TestMeta::new();
    upload(meta, 1, "Card/a.mp4");
    upload(meta, 2, "Card/b.mp4");

    run(meta, Command::VideoTrash { video: video_id(1) });
    run(meta, change(1, "Card/a.mp4", FileChange::AcceptGap));
    run(meta, Command::VideoPurge { video: video_id(1) });
    assert_eq!(gaps(meta), []);
}
