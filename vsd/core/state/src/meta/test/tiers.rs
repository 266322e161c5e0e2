//! Command version 12: tiers and the nightly backup.

use vs_core::{
    bucket::BucketSpec,
    id::{AssetId, Ballot, Epoch, TierId, Version, VideoId},
    manifest::{ObjectId, TieredPart, TieredTrack, Track, TrackKind},
};

use crate::meta::{
    Command, CommandEntry, TierCommand,
    table::{
        LeaderTerm, Redundancy, SettingName,
        backup_targets::{BackupSchedule, ScheduledRun},
        sealed::Sealed,
        tiers::{BucketAccess, SealedKey, TierError},
    },
};

pub(super) const TIER: TierId = TierId(1);

pub(super) const OBJECT: ObjectId = ObjectId { claim: 2, version: Version(3), no: 4 };

pub(crate) fn access() -> BucketAccess {
    let secret = Sealed { key_id: [1; 8], salt: [2; 16], ciphertext: vec![3], tag: [4; 16] };
    let spec = BucketSpec {
        place: "s3://films/tier".parse().expect("it is valid"),
        url: "https://example.org".to_owned(),
        region: "here".to_owned(),
        authorities_pem: "pem".to_owned(),
        asks_server_to_encrypt: true,
    };
    BucketAccess {
        spec,
        credentials: Some(secret.clone()),
        key: Some(SealedKey { id: "id".to_owned(), secret }),
    }
}

/// What `golden/commands-v12.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let asset = AssetId(1);
    let version = Version(3);
    let term = LeaderTerm::default();
    let failure = Some("away".to_owned());
    let last_run =
        Some(ScheduledRun { ended_ms: 5, failure: failure.clone(), earlier_failures: 1 });
    let own = [
        TierCommand::Add { name: "cold".to_owned(), access: access(), claim: 2, is_default: true },
        TierCommand::Set { tier: TIER, access: access(), becomes_default: true },
        TierCommand::Claim { tier: TIER, claim: 2 },
        TierCommand::Remove { tier: TIER },
        TierCommand::Trouble {
            tier: TIER,
            trouble: Some(TierError {
                cause: "full".to_owned(),
                allows_reads: true,
                refused_bytes: 6,
            }),
            term,
        },
        TierCommand::Assign { assets: vec![asset], tier: Some(TIER), term },
        TierCommand::VersionBegin { asset, tier: TIER, epoch: Epoch(1), term },
        TierCommand::ObjectsChecked { asset, version, lost: Some(OBJECT) },
        TierCommand::ScrubBegin { tier: TIER },
        TierCommand::ScrubStop { tier: TIER },
        TierCommand::ScrubPause { tier: TIER, is_paused: true },
        TierCommand::ScrubProgressed { tier: TIER, pass: 1, done_until: Some(asset) },
        TierCommand::BackupSchedule {
            schedule: Some(BackupSchedule {
                access: access(),
                minute_of_day: 180,
                folder: None,
                set_ms: 4,
                is_clear_by_choice: false,
                is_remote: false,
                last_run,
            }),
        },
        TierCommand::BackupEnded { failure, term },
    ];

    let track = Track {
        tiered: Some(TieredTrack { tier: TIER, objects: 1 }),
        ..Track::new("v0", TrackKind::Video, "h264")
    };
    let part = vs_core::codec::encode(&TieredPart {
        tier: TIER,
        first: OBJECT,
        chunk_counts: vec![16, 1],
    });
    let extended = [
        Command::RedundancySet {
            video: VideoId::from_random([1; 16]),
            redundancy: Redundancy::Tier(TIER),
        },
        Command::PartPut { asset, version, ballot: Ballot(1), part },
        Command::VersionCommit { asset, version, tracks: vec![track], term },
    ];
    let settings = SettingName::ALL.iter().filter(|name| name.as_str().starts_with("tier."));

    let all = own
        .map(Command::from)
        .into_iter()
        .chain(extended)
        .chain(settings.map(|&name| Command::SettingReset { name }));
    all.map(|command| CommandEntry { wall_ms: 1, client: None, command }).collect()
}
