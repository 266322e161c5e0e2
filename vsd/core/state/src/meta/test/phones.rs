//! What phones have sent.

use vs_core::id::{NodeId, Version};
use vs_library::folder::FolderPath;

use crate::{
    meta::{
        Command, LibraryCommand,
        command::library::SentChange,
        table::{
            LeaderTerm, ViewerId,
            sent::{Sender, SentFile},
        },
    },
    testing::{
        tracks::{ASSET, accept, with_video},
        video_id,
    },
};

#[test]
fn only_a_file_that_was_purged_as_damaged_is_wanted_again() {
    for damaged in [false, true] {
        let mut meta = with_video();
        let video = video_id(1);
        let sha256 = meta.asset(ASSET).sha256.expect("it has an original");
        let file =
            SentFile { sha256, bytes: 6, modified_ms: 7, sent_ms: 8, video, has_made_video: true };
        let sent = LibraryCommand::Sent {
            sender: Sender { owner: ViewerId::FIRST, phone: "p".to_owned() },
            change: Box::new(SentChange::Put { path: FolderPath::of_tag("a"), file: Some(file) }),
        };

        let term = LeaderTerm::new(0, NodeId(0));
        let damage = Command::AssetDamaged { asset: ASSET, version: Version(1), damaged, term };
        accept(&mut meta, [sent.into(), damage, Command::VideoPurge { video }]);

        let records = meta.view().sent_records(None, 1).expect("they are readable");
        assert_eq!(meta.view().is_wanted_again(&records[0]).ok(), Some(damaged));
    }
}
