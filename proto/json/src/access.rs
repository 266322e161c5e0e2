//! Accounts, groups, and who sees a video.

use schemars::JsonSchema;
use vs_wire::v1;

use super::values::{Timestamp, non_empty, row, timestamp};

row! {
    /// An account, with its quota and how much of it is used.
    #[derive(JsonSchema)]
    #[schemars(rename = "Account")]
    pub struct AccountRow(account: &v1::Account) {
        name: String = account.name.clone(),
        role: Option<String> = non_empty(&account.role),
        has_password: bool = account.has_password,
        quota_bytes: Option<u64> = account.quota_bytes,
        used_bytes: u64 = account.used_bytes,
        created_at: Option<Timestamp> = timestamp(account.created_at_ms),
        issuer: Option<String> = non_empty(&account.issuer),
        display_name: Option<String> = non_empty(&account.display_name),
        /// Null unless it sees only these folders, its own videos, and those that name it.
        only: Option<Vec<String>> = account.only.clone().map(|only| only.paths),
        /// The highest age rating of the videos that it sees.
        age_limit: Option<u32> = account.age_limit,
        /// The only folders in which its age limit allows unrated videos. Null for a limit from an earlier release, which
        /// allows the unrated clips of all folders.
        unrated_in: Option<Vec<String>> = account.unrated_in.clone().map(|folders| folders.paths),
        groups: Vec<String> = account.groups.clone(),
    }
}

row! {
    /// A group of accounts.
    #[derive(JsonSchema)]
    #[schemars(rename = "Group")]
    pub struct GroupRow(group: &v1::Group) {
        /// The group's name, which begins with `sso:` if single sign-on reports the group.
        name: String = group.name.clone(),
        /// Only an admin gets them.
        members: Vec<String> = group.members.clone(),
        created_at: Option<Timestamp> = timestamp(group.created_at_ms),
    }
}

row! {
    /// Who sees a video.
    #[derive(JsonSchema)]
    #[schemars(rename = "SeenBy")]
    pub struct AudienceRow(audience: &v1::Audience) {
        summary: String = audience.summary.clone(),
        accounts: Vec<AccountAccessRow> =
            audience.accounts.iter().map(AccountAccessRow::new).collect(),
        /// How many links play it.
        links: u64 = audience.links,
    }
}

row! {
    /// Whether one account sees a video, and why.
    #[derive(JsonSchema)]
    #[schemars(rename = "AccountAccess")]
    pub struct AccountAccessRow(access: &v1::AccountAccess) {
        name: String = access.name.clone(),
        display_name: Option<String> = non_empty(&access.display_name),
        sees: bool = access.sees,
        /// owner, operator, video, folder or open if it does; otherwise trash, video, folder or limit.
        cause: String = access.cause.clone(),
        reason: String = access.reason.clone(),
    }
}

row! {
    /// A link or another video through which more people can watch a video.
    #[derive(JsonSchema)]
    #[schemars(rename = "Exposure")]
    pub struct ExposureRow(exposure: &v1::Exposure) {
        id: String = exposure.id.clone(),
        what: String = exposure.what.clone(),
        /// What closing it does, or null if the caller cannot close it.
        remedy: Option<String> = non_empty(&exposure.remedy),
        /// Whether it is another video, whose id `id` is, and not a link.
        is_video: bool = exposure.is_video,
    }
}
