//! Accounts, groups, tokens, links and entries of the audit log.

use serde_json::Value;
use vs_json::{
    access::{AccountRow, GroupRow},
    values::{Timestamp, non_empty, timestamp},
};
use vs_wire::v1;
use vsctl_base::audit::AuditRow;
use vsctl_terminal::output::{
    human::{self, comma_separated},
    schema::{Column, Schema, keys, row},
    style::Style,
};

pub(crate) static ACCOUNTS: Schema = Schema {
    id: "name",
    keys: keys::<AccountRow>,
    columns: &[
        Column::text("name", "NAME").elastic(),
        Column::text("role", "ROLE"),
        Column::custom("has_password", "PASSWORD", |account, _| {
            if account["has_password"] == true { "set" } else { human::NOTHING }.to_owned()
        }),
        Column::bytes("used_bytes", "USED"),
        Column::bytes("quota_bytes", "QUOTA"),
        Column::text("issuer", "PROVIDER").wide(),
        Column::text("display_name", "SHOWN AS").wide(),
        Column::custom("groups", "GROUPS", |account, _| comma_separated(account, "groups")).wide(),
        Column::time("created_at", "CREATED").minor(),
        Column::custom("only", "SEES", show_limit).elastic(),
    ],
};

fn show_limit(account: &Value, _: &Style) -> String {
    let folders = match account["only"].as_array() {
        None => "no limit".to_owned(),
        Some(folders) if folders.is_empty() => "only shared videos".to_owned(),
        Some(_) => format!("only {}", comma_separated(account, "only")),
    };
    let Some(age) = account["age_limit"].as_u64() else { return folders };

    let by_age = match account["unrated_in"].as_array() {
        None => format!("up to age {age}, all unrated clips"),
        Some(marked) if marked.is_empty() => format!("up to age {age}"),
        Some(_) => {
            format!("up to age {age}, unrated in {}", comma_separated(account, "unrated_in"))
        }
    };
    if account["only"].is_null() { by_age } else { format!("{folders}, {by_age}") }
}

pub(crate) static GROUPS: Schema = Schema {
    id: "name",
    keys: keys::<GroupRow>,
    columns: &[
        Column::text("name", "NAME").elastic(),
        Column::custom("members", "MEMBERS", |group, _| comma_separated(group, "members"))
            .elastic(),
        Column::time("created_at", "CREATED").wide(),
    ],
};

row! {
    /// A token or a link.
    pub(crate) struct TokenRow(token: &v1::TokenInfo, secret: Option<String>) {
        id: String = token.id.clone(),
        kind: String = token.kind.clone(),
        state: String = token.state.clone(),
        user: Option<String> = non_empty(&token.account),
        label: String = token.label.clone(),
        scopes: Vec<String> = token.scopes.clone(),
        video_id: Option<String> = non_empty(&token.video),
        created_at: Option<Timestamp> = timestamp(token.created_at_ms),
        expires_at: Option<Timestamp> = timestamp(token.expires_at_ms),
        /// The token or the URL, only when it is made.
        secret: Option<String> = secret,
        folder: Option<String> = non_empty(&token.folder),
        channel_id: Option<String> = non_empty(&token.channel),
        /// The only sites that may frame the player of a link.
        frame_sites: Vec<String> = token.frame_sites.clone(),
        /// For the page of another site, only when a link is made with `--embed`.
        pub(crate) embed_html: Option<String> = None,
        playlist_id: Option<String> = non_empty(&token.playlist),
        /// Whether the downloads of a link keep the place of recording.
        with_location: bool = token.with_location,
        /// How many videos a link leaves out, because they were restricted after it was made.
        withheld_videos: u32 = token.withheld_videos,
        /// How the downloads of a link differ from the originals, if they do or may.
        download_notice: Option<String> = non_empty(&token.download_notice),
    }
}

pub(crate) static TOKENS: Schema = Schema {
    id: "id",
    keys: keys::<TokenRow>,
    columns: &[
        Column::text("id", "ID"),
        Column::text("kind", "KIND"),
        Column::text("state", "STATE").essential(),
        Column::text("user", "USER").elastic(),
        Column::custom("scopes", "SCOPES", |token, _| comma_separated(token, "scopes"))
            .minor()
            .elastic(),
        Column::time("expires_at", "EXPIRES"),
        Column::text("label", "LABEL").elastic(),
        Column::text("video_id", "VIDEO").wide(),
        Column::text("folder", "FOLDER").wide(),
        Column::text("channel_id", "CHANNEL").wide(),
        Column::text("playlist_id", "PLAYLIST").wide(),
        Column::custom("frame_sites", "SITES", |token, _| comma_separated(token, "frame_sites"))
            .wide(),
        Column::text("with_location", "LOCATION").wide(),
        Column::text("withheld_videos", "WITHHELD").wide(),
        Column::time("created_at", "CREATED").wide(),
    ],
};

pub(crate) static AUDIT: Schema = Schema {
    id: "at",
    keys: keys::<AuditRow>,
    columns: &[
        Column::time("at", "WHEN"),
        Column::text("user", "USER").elastic(),
        Column::text("token", "TOKEN").wide(),
        Column::text("from", "FROM").minor(),
        Column::text("node", "NODE").wide(),
        Column::text("action", "ACTION").essential().elastic(),
        Column::custom("outcome", "OUTCOME", show_outcome).essential(),
        Column::text("subject", "SUBJECT").elastic(),
    ],
};

fn show_outcome(entry: &Value, _: &Style) -> String {
    match (human::text(entry, "outcome"), human::number(entry, "count")) {
        (outcome, 0 | 1) => outcome,
        (outcome, count) => format!("{outcome} ×{count}"),
    }
}

row! {
    /// A phone that uploads over WebDAV.
    pub(crate) struct PhoneRow(phone: &v1::Phone) {
        id: String = phone.id.clone(),
        name: String = phone.name.clone(),
        account: String = phone.account.clone(),
        folder: String = phone.folder.clone(),
        last_sent_at: Option<Timestamp> = timestamp(phone.last_sent_at_ms),
        removed_count: u64 = phone.removed_count,
        removed_paths: Vec<String> = phone.removed_paths.clone(),
        seen_by: String = phone.seen_by.clone(),
        last_refusal: Option<PhoneReportRow> = phone.last_refusal.as_ref().map(PhoneReportRow::new),
        last_notice: Option<PhoneReportRow> = phone.last_notice.as_ref().map(PhoneReportRow::new),
    }
}

row! {
    /// What has become of a file that a phone has sent.
    pub(crate) struct PhoneReportRow(report: &v1::PhoneReport) {
        at: Option<Timestamp> = timestamp(report.at_ms),
        path: String = report.path.clone(),
        what: String = report.what.clone(),
    }
}

pub(crate) static PHONES: Schema = Schema {
    id: "id",
    keys: keys::<PhoneRow>,
    columns: &[
        Column::text("id", "ID"),
        Column::text("name", "NAME").essential(),
        Column::text("account", "ACCOUNT"),
        Column::text("folder", "FOLDER").elastic(),
        Column::time("last_sent_at", "SENT"),
        Column::number("removed_count", "REMOVED"),
    ],
};

row! {
    /// What to type into the app of a phone.
    pub(crate) struct NewPhoneRow(new: &v1::NewPhone) {
        id: Option<String> = new.phone.as_ref().map(|phone| phone.id.clone()),
        url: String = new.url.clone(),
        account: Option<String> = new.phone.as_ref().map(|phone| phone.account.clone()),
        password: String = new.password.clone(),
    }
}

pub(crate) static NEW_PHONES: Schema = Schema {
    id: "id",
    keys: keys::<NewPhoneRow>,
    columns: &[
        Column::text("id", "ID"),
        Column::text("url", "ADDRESS"),
        Column::text("account", "ACCOUNT"),
        Column::text("password", "PASSWORD").essential(),
    ],
};
