//! Packs follow their videos, and hold what a node has read from them.

use vs_core::id::Ballot;
use vs_library::kept::{Content, Extent, KeptFile, KeptFiles, Pack, path::KeptPath};

use crate::{
    meta::{
        Command, CommandEntry, LibraryCommand, UploadBegin,
        table::{OnDuplicate, VideoRecord},
    },
    testing::{TestMeta, begin, code, commit, content_hash, upload_id, video_id},
};

const PACK: u8 = 9;

/// What `golden/commands-v26-packs.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let names = [Content::Whole, Content::Container]
        .map(|content| (video_id(1), file("Card/a.mp4", content)));
    let commands: [Command; 3] = [
        LibraryCommand::FilesNamed { names: names.into() }.into(),
        Command::UploadBegin(Box::new(begin_pack(PACK, &[1]))),
        indexed(PACK),
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

fn file(path: &str, content: Content) -> KeptFile {
    KeptFile::new(KeptPath::new(path), 1_000, content)
}

fn files_of_pack() -> Vec<KeptFile> {
    let extent = Extent { offset: 512, bytes: 3, sha256: content_hash(7) };
    vec![file("Card/a.xml", Content::Part(extent)), file("Card/empty", Content::EmptyFolder)]
}

fn begin_pack(n: u8, videos: &[u8]) -> UploadBegin {
    let pack = Pack { videos: videos.iter().map(|n| video_id(*n)).collect(), has_previews: true };

    let mut upload = UploadBegin { on_duplicate: OnDuplicate::New, ..begin(n) };
    upload.options.is_pack = true;
    upload.facts.kept = Some(Box::new(KeptFiles { pack: Some(pack), ..KeptFiles::default() }));
    upload
}

fn indexed(n: u8) -> Command {
    LibraryCommand::PackIndexed { upload: upload_id(n), ballot: Ballot(1), files: files_of_pack() }
        .into()
}

/// Two videos, and a pack that belongs to these.
fn with_pack_of(videos: &[u8]) -> TestMeta {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    meta.upload(2, 2);

    let asset = meta.open(begin_pack(PACK, videos));
    run(&mut meta, indexed(PACK));
    meta.store_original(PACK, asset, Ballot(1), PACK);
    run(&mut meta, commit(PACK, Vec::new(), Ballot(1)));
    meta
}

#[track_caller]
fn run(meta: &mut TestMeta, command: Command) {
    assert_eq!(code(&meta.run(command)), None);
}

fn record(meta: &TestMeta, n: u8) -> Option<VideoRecord> {
    meta.view().video(video_id(n)).expect("it is read")
}

fn is_trashed(meta: &TestMeta) -> bool {
    record(meta, PACK).expect("the pack exists").trashed.is_some()
}

#[test]
fn a_pack_goes_with_its_last_video_and_comes_back_with_the_first() {
    let meta = &mut with_pack_of(&[1, 2]);
    assert_eq!(record(meta, PACK).expect("it exists").kept_files(), files_of_pack());

    run(meta, Command::VideoTrash { video: video_id(1) });
    assert!(!is_trashed(meta));
    run(meta, Command::VideoTrash { video: video_id(2) });
    assert!(is_trashed(meta));
    run(meta, Command::VideoRestore { video: video_id(1) });
    assert!(!is_trashed(meta));

    run(meta, Command::VideoPurge { video: video_id(1) });
    assert!(is_trashed(meta));
    run(meta, Command::VideoPurge { video: video_id(2) });
    assert_eq!(record(meta, PACK), None);
}

#[test]
fn a_pack_that_was_removed_by_itself_stays_removed() {
    let meta = &mut with_pack_of(&[1]);

    run(meta, Command::VideoTrash { video: video_id(PACK) });
    meta.advance_ms(1_000);
    run(meta, Command::VideoTrash { video: video_id(1) });
    run(meta, Command::VideoRestore { video: video_id(1) });

    assert!(is_trashed(meta));
}

#[test]
fn the_files_of_a_folder_outlast_all_videos() {
    let meta = &mut with_pack_of(&[]);

    for n in [1, 2] {
        run(meta, Command::VideoPurge { video: video_id(n) });
    }
    assert!(!is_trashed(meta));
}

#[test]
fn an_equal_pack_is_joined() {
    let meta = &mut with_pack_of(&[1]);

    let asset = meta.open(begin_pack(PACK + 1, &[2]));
    meta.store_original(PACK + 1, asset, Ballot(1), PACK);

    assert_eq!(record(meta, PACK + 1), None);
    assert_eq!(
        Vec::from_iter(record(meta, PACK).expect("it exists").videos_of_pack()),
        [1, 2].map(video_id)
    );
}

#[test]
fn a_name_is_no_edit_and_is_added_once() {
    let meta = &mut with_pack_of(&[]);
    let before = record(meta, 1).expect("it exists");

    let name = (video_id(1), file("Card/a.mp4", Content::Whole));
    run(meta, LibraryCommand::FilesNamed { names: vec![name.clone(), name.clone()] }.into());

    let after = record(meta, 1).expect("it exists");
    assert_eq!((after.revision, after.kept_files()), (before.revision, &[name.1][..]));
}
