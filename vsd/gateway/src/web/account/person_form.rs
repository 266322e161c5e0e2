//! The fields of one person on the People page, and the change of an account that they make.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::Failure,
    unit::{human_bytes, parse_bytes},
};
use vs_wire::v1;
use vsd_base::http::problem::invalid;

use crate::web::parts::shown::{EditForm, Setting};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum PersonAction {
    /// Adds the account, and invites it.
    Add,
    /// Saves the account, and makes a link that sets its password.
    Invite,
    Save,
    Remove,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum Reach {
    Everything,
    /// The folders in the fields `folder` and `only`.
    Limited,
}

#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct PersonForm {
    pub(super) action: PersonAction,
    pub(super) name: String,
    pub(super) role: Option<String>,
    /// The account's quota, such as `500 GiB`, or empty for none.
    pub(super) quota: Option<String>,
    pub(super) display_name: Option<String>,
    pub(super) reach: Option<Reach>,
    /// The ticked folders.
    #[serde(default)]
    pub(super) folder: Vec<String>,
    /// The highest age rating, or empty for any.
    pub(super) age: Option<String>,
    /// Further folders, one on each line.
    #[serde(default)]
    pub(super) only: String,
    /// The ticked folders in which the age limit allows unrated videos.
    #[serde(default)]
    pub(super) unrated_folder: Vec<String>,
    /// Further such folders, one on each line.
    #[serde(default)]
    pub(super) unrated_in: String,
    #[serde(default)]
    pub(super) confirmed: bool,
    /// Hashes of the values that the page has shown.
    #[serde(default)]
    shown: String,
}

impl EditForm for PersonForm {
    const SETTINGS: &[Setting] = &[
        ("the display name", &["display_name"]),
        ("the role", &["role"]),
        ("the visible folders", &["reach", "folder", "only"]),
        ("the age limit", &["age", "unrated_folder", "unrated_in"]),
        ("the upload limit", &["quota"]),
    ];

    fn shown(&self) -> &str {
        &self.shown
    }
}

impl PersonForm {
    /// The form that saves an account as it is. That of a new account has its defaults.
    pub(super) fn of(person: &v1::Account) -> Self {
        let form = Self {
            action: PersonAction::Save,
            name: person.name.clone(),
            role: Some(person.role.clone()),
            quota: Some(quota_text(person)),
            display_name: Some(person.display_name.clone()),
            reach: Some(if person.only.is_some() { Reach::Limited } else { Reach::Everything }),
            folder: person.only.clone().unwrap_or_default().paths,
            only: String::new(),
            age: person.age_limit.map(|age| age.to_string()),
            unrated_folder: person.unrated_in.clone().unwrap_or_default().paths,
            unrated_in: String::new(),
            confirmed: false,
            shown: String::new(),
        };
        Self { shown: form.hashes(), ..form }
    }

    /// Whether its page was shown, and something was changed in it.
    pub(super) fn is_edited(&self) -> bool {
        !self.shown.is_empty() && self.shown != self.hashes()
    }

    /// Builds the request that makes an account what this form says. It omits the settings that are unchanged.
    pub(super) fn changes_to(&self, before: &v1::Account) -> Result<v1::AccountRequest, Failure> {
        let only = folders_of(&self.folder, &self.only);
        let mut request = v1::AccountRequest {
            name: self.name.trim().to_owned(),
            role: self.role.clone().filter(|new| *new != before.role),
            display_name: self.display_name.clone().filter(|new| new.trim() != before.display_name),
            everything: self.reach == Some(Reach::Everything) && before.only.is_some(),
            only: Some(only).filter(|new| {
                self.reach == Some(Reach::Limited) && before.only.as_ref() != Some(new)
            }),
            ..Default::default()
        };

        if let Some(typed) = &self.age {
            let age = parse_age(typed)?;
            if age != before.age_limit {
                request.age_limit = age;
                request.any_age = age.is_none();
            }

            let unrated_in = folders_of(&self.unrated_folder, &self.unrated_in);
            if age.is_some() && before.unrated_in.as_ref() != Some(&unrated_in) {
                request.unrated_in = Some(unrated_in);
            }
        }

        // The page shows a rounded quota, which must not replace the exact one.
        let quota = self.quota.as_deref().filter(|typed| *typed != quota_text(before));
        request.quota_bytes = quota.map(parse_quota).transpose()?;
        Ok(request)
    }
}

/// Joins the ticked folders with those that were typed, one on each line.
fn folders_of(ticked: &[String], typed: &str) -> v1::Folders {
    let lines = typed.lines().map(str::trim).filter(|line| !line.is_empty());
    let paths = BTreeSet::from_iter(lines.chain(ticked.iter().map(String::as_str)));
    v1::Folders { paths: paths.into_iter().map(str::to_owned).collect() }
}

fn quota_text(person: &v1::Account) -> String {
    person.quota_bytes.map(human_bytes).unwrap_or_default()
}

fn parse_age(text: &str) -> Result<Option<u32>, Failure> {
    let typed = Some(text.trim()).filter(|text| !text.is_empty());
    typed.map(str::parse).transpose().map_err(|_| invalid("the age must be a number"))
}

/// Parses a quota into bytes. An empty text gives 0, which stands for no quota in a request.
fn parse_quota(text: &str) -> Result<u64, Failure> {
    match parse_bytes(text.trim()) {
        _ if text.trim().is_empty() => Ok(0),
        Ok(bytes @ 1..) if text.contains(char::is_alphabetic) => Ok(bytes),
        _ => {
            Err(invalid("invalid upload limit")
                .hint("enter a size such as 500 GB, or leave it empty"))
        }
    }
}
