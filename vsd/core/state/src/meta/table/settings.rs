//! Settings of the whole cluster: a closed list, each with a default and a range. Only those that
//! were set are stored.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};
use vs_core::{layout::Scheme, limit::SLOT_NODES_MAX};

use super::daily_views::DAYS_KEPT;
use crate::meta::{
    kv::{KvStore, TableError},
    replay_rules::Rule,
    table_def::{TableDef, load},
    view::{Read, View},
};

const SECOND: u64 = 1_000;
const HOUR: u64 = 3_600 * SECOND;
const DAY: u64 = 24 * HOUR;
const KIB: u64 = 1 << 10;
const MIB: u64 = 1 << 20;
const TIB: u64 = 1 << 40;
/// More views than anything has.
const VIEWS_MAX: u64 = 1_000_000_000_000;
/// The default of `live.grace` before command version 20.
const EARLIER_LIVE_GRACE: u64 = 60 * SECOND;

/// The unit of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingUnit {
    Milliseconds,
    Count,
    BytesPerSecond,
    /// 1 for on, 0 for off.
    Switch,
    /// The index of one of these words.
    Choice(&'static [&'static str]),
}

/// The value of `accounts.registration`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Registration {
    Closed,
    ByInvitation,
    Open,
}

impl From<u64> for Registration {
    fn from(value: u64) -> Self {
        match value {
            1 => Self::ByInvitation,
            2 => Self::Open,
            _ => Self::Closed,
        }
    }
}

macro_rules! settings {
    ($(
        $name:ident = $text:literal, $unit:ident $(($words:expr))?, default $default:expr, $min:expr => $max:expr,
        $about:literal;
    )*) => {
        /// A setting that exists.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum SettingName { $(#[serde(rename = $text)] $name,)* }

        impl SettingName {
            pub const ALL: &[Self] = &[$(Self::$name,)*];

            #[must_use]
            pub fn as_str(self) -> &'static str {
                match self { $(Self::$name => $text,)* }
            }

            #[must_use]
            pub fn unit(self) -> SettingUnit {
                match self { $(Self::$name => SettingUnit::$unit $(($words))?,)* }
            }

            #[must_use]
            pub fn default_value(self) -> u64 {
                match self { $(Self::$name => $default,)* }
            }

            /// Smallest and largest value allowed.
            #[must_use]
            pub fn range(self) -> (u64, u64) {
                match self { $(Self::$name => ($min, $max),)* }
            }

            /// One line for people.
            #[must_use]
            pub fn description(self) -> &'static str {
                match self { $(Self::$name => $about,)* }
            }
        }
    };
}

settings! {
    TrashKeep = "trash.keep", Milliseconds, default 7 * DAY, SECOND => 3_650 * DAY,
        "how long a removed video can be restored";
    UploadLease = "upload.lease", Milliseconds, default 30 * SECOND, SECOND => HOUR,
        "how long an uploader may be silent before another one takes over";
    UploadExpiry = "upload.expiry", Milliseconds, default DAY, SECOND => 365 * DAY,
        "how long an unfinished upload can be resumed after its last activity";
    UploadRemember = "upload.remember", Milliseconds, default DAY, SECOND => 365 * DAY,
        "how long the result of a finished upload is kept";
    ClientExpiry = "client.expiry", Milliseconds, default HOUR, 10 * SECOND => 30 * DAY,
        "how long a client may be silent before its retries are refused";
    RepairGrace = "repair.grace", Milliseconds, default 300 * SECOND, SECOND => 30 * DAY,
        "how long a node may be down before other nodes replace it";
    RepairRate = "repair.rate", BytesPerSecond, default 64 * MIB, 64 * KIB => TIB,
        "maximum cluster-wide write rate for repairing, moving and converting data";
    RepairConcurrency = "repair.concurrency", Count, default 4, 1 => 64,
        "how many stripes or chunks are repaired, moved or converted at a time";
    PolicyHotViews = "policy.hot_views", Count, default 1_000, 0 => VIEWS_MAX,
        "erasure-coded content with more recent views than this is replicated again";
    PolicyColdViews = "policy.cold_views", Count, default 800, 0 => VIEWS_MAX,
        "replicated content older than policy.min_age is erasure-coded if it has no more recent \
         views than this";
    PolicyViewDays = "policy.view_days", Count, default 30, 1 => DAYS_KEPT as u64,
        "how many days a view counts as recent";
    PolicyMinAge = "policy.min_age", Milliseconds, default DAY, 0 => 3_650 * DAY,
        "how long new content stays replicated, regardless of its views";
    DropDelay = "drop.delay", Milliseconds, default 600 * SECOND, SECOND => 30 * DAY,
        "how long a node keeps an unneeded copy before it checks again and deletes it";
    AuditKeep = "audit.keep", Milliseconds, default 90 * DAY, SECOND => 3_650 * DAY,
        "how long audit log entries are kept";
    OriginalsDerive = "originals.derive", Switch, default 1, 0 => 1,
        "whether uploaded files are rebuilt from their tracks instead of stored twice";
    EventsKeep = "events.keep", Milliseconds, default 7 * DAY, SECOND => 3_650 * DAY,
        "how long events are kept for sinks and followers";
    EventsMax = "events.max", Count, default 100_000, 10 => 10_000_000,
        "maximum number of events to keep";
    TranscriptsAuto = "transcripts.auto", Switch, default 0, 0 => 1,
        "whether new videos without subtitles are transcribed";
    ScreenTextAuto = "screen_text.auto", Switch, default 0, 0 => 1,
        "whether the words on the screen of new videos are read, so that search finds them";
    DuplicatesAuto = "duplicates.auto", Switch, default 0, 0 => 1,
        "whether videos are fingerprinted; the first `vsctl duplicates` turns it on";
    TierAuto = "tier.auto", Switch, default 0, 0 => 1,
        "whether videos move to the default tier automatically, and move back when watched";
    TierAfter = "tier.after", Milliseconds, default 90 * DAY, 0 => 36_500 * DAY,
        "time without views before a video moves to the tier; 0 keeps all videos there";
    TierFullPercent = "tier.full_percent", Count, default 100, 1 => 100,
        "disk usage above which the least recently watched videos also move to the tier";
    TierRate = "tier.rate", BytesPerSecond, default TIB, 64 * KIB => TIB,
        "maximum cluster-wide upload rate to tiers";
    TierScrubInterval = "tier.scrub_interval", Milliseconds, default 180 * DAY, SECOND => 3_650 * DAY,
        "how often all objects in a tier are read and checked; providers may charge for it";
    TierScrubRate = "tier.scrub_rate", BytesPerSecond, default 4 * MIB, 64 * KIB => TIB,
        "maximum read rate for checking a tier";
    LiveGrace = "live.grace", Milliseconds, default 300 * SECOND, SECOND => HOUR,
        "how long a live stream waits for its publisher to reconnect before it ends";
    RenditionsBackground = "renditions.background", Switch, default 1, 0 => 1,
        "whether renditions that browsers need are encoded in full, not just the parts being watched";
    RenditionsLadder = "renditions.ladder", Switch, default 0, 0 => 1,
        "whether all players are offered lower resolutions, encoded on demand; unless it is set to off, \
         the page uses them on slow networks";
    RedundancyCopies = "redundancy.copies", Count, default 3, 2 => SLOT_NODES_MAX as u64,
        "how many replicas a video gets unless it has its own scheme or is erasure-coded";
    RedundancyCold = "redundancy.cold", Choice(&Scheme::ERASURE_OPTIONS), default 0,
        0 => Scheme::ERASURE_OPTIONS.len() as u64 - 1,
        "the erasure scheme of cold videos; 2+1 and 3+1 survive the loss of only one node";
    AccountsRegistration = "accounts.registration", Choice(&["closed", "invitation", "open"]), default 0, 0 => 2,
        "who may register: nobody, people with an invitation, or anyone who can reach the library";
}

impl fmt::Display for SettingName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl FromStr for SettingName {
    type Err = ();

    fn from_str(s: &str) -> Result<Self, ()> {
        Self::ALL.iter().copied().find(|name| name.as_str() == s).ok_or(())
    }
}

pub(crate) struct Settings;

impl TableDef for Settings {
    const TAG: u8 = 0x50;
    type Id = String;
    type Value = u64;
}

pub(crate) fn value(tables: &dyn KvStore, name: SettingName) -> Result<u64, TableError> {
    load::<Settings>(tables, &name.as_str().to_owned())?
        .map_or_else(|| View { tables }.default_of(name), Ok)
}

/// The scheme that a value of `redundancy.cold` stands for.
#[must_use]
pub fn cold_scheme_of(value: u64) -> Scheme {
    let scheme =
        usize::try_from(value).ok().and_then(|position| Scheme::ERASURE_SCHEMES.get(position));
    scheme.copied().unwrap_or(Scheme::ERASURE_CODED)
}

/// A setting and whether somebody set it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SettingValue {
    pub name: SettingName,
    pub value: u64,
    pub default: u64,
    pub is_set: bool,
}

impl View<'_> {
    /// The value of a setting, or its default if it is not set.
    pub fn setting(&self, name: SettingName) -> Read<u64> {
        value(self.tables, name)
    }

    /// The value that somebody has given a setting, if any.
    pub fn explicit_setting(&self, name: SettingName) -> Read<Option<u64>> {
        load::<Settings>(self.tables, &name.as_str().to_owned())
    }

    /// The value that a setting has while it is not set. `apply` reads settings, so a default changes
    /// only with the cluster's version (CON-2).
    pub fn default_of(&self, name: SettingName) -> Read<u64> {
        let has_earlier_grace = name == SettingName::LiveGrace && !self.follows(Rule::Channels)?;
        Ok(if has_earlier_grace { EARLIER_LIVE_GRACE } else { name.default_value() })
    }

    /// The scheme with as many replicas as `redundancy.copies` says.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn default_replicas(&self) -> Result<Scheme, TableError> {
        let copies = self.setting(SettingName::RedundancyCopies)?;
        Ok(copies.try_into().map_or(Scheme::REPLICATED, Scheme::Replicate))
    }

    /// The erasure scheme of videos that are rarely watched.
    pub fn cold_scheme(&self) -> Read<Scheme> {
        Ok(cold_scheme_of(self.setting(SettingName::RedundancyCold)?))
    }

    /// Every setting there is.
    pub fn settings(&self) -> Read<Vec<SettingValue>> {
        let setting = |&name: &SettingName| {
            let set = self.explicit_setting(name)?;
            let default = self.default_of(name)?;
            Ok(SettingValue { name, value: set.unwrap_or(default), default, is_set: set.is_some() })
        };
        SettingName::ALL.iter().map(setting).collect()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::table_def::test::round_trip;

    proptest! {
        #[test]
        fn settings_round_trip(a in ("[a-z.]{0,9}", any::<u64>()), b in ("[a-z.]{0,9}", any::<u64>())) {
            round_trip::<Settings>(a, b);
        }
    }

    #[test]
    fn names_read_back_and_defaults_are_in_range() {
        for &name in SettingName::ALL {
            let (min, max) = name.range();
            assert!((min..=max).contains(&name.default_value()), "{name}");
            assert_eq!(name.as_str().parse(), Ok(name));
            assert_eq!(vs_core::codec::decode(&vs_core::codec::encode(&name)), Ok(name));
            assert!(vs_core::codec::encode(&name).ends_with(name.as_str().as_bytes()));
        }
    }
}
