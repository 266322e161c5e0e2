//! The keys of a store, from a file in AWS's form or from its variables. No error quotes them.

use std::{collections::BTreeMap, env, fmt, path::Path};

use configparser::ini::Ini;
use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};

use crate::cli::secret_file::read_short_text;

pub const KEY_ID_VARIABLE: &str = "AWS_ACCESS_KEY_ID";
pub const SECRET_VARIABLE: &str = "AWS_SECRET_ACCESS_KEY";
pub const TOKEN_VARIABLE: &str = "AWS_SESSION_TOKEN";
const DEFAULT_PROFILE: &str = "default";
const VALUE_BYTES_MAX: usize = 8_192;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Credentials {
    pub key_id: String,
    pub secret: String,
    pub token: Option<String>,
}

impl fmt::Debug for Credentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Credentials").finish_non_exhaustive()
    }
}

impl Credentials {
    /// `whose` says for an error whose environment this is.
    ///
    /// # Errors
    /// When a variable is missing.
    pub fn from_environment(whose: &str) -> Result<Self, Failure> {
        Self::from_values(|name| env::var(name).ok()).map_err(|missing| {
            Failure::new(ErrorCode::Config, "S3 credentials not found")
                .because(format!("{missing} is not set for {whose}"))
                .hint("add `--credentials-file FILE`")
        })
    }

    /// Reads the profile of `AWS_PROFILE`, or `default`, or the only one.
    ///
    /// # Errors
    /// When the file cannot be read, or has no such keys.
    pub fn from_file(path: &Path) -> Result<Self, Failure> {
        Self::parse(&read_short_text(path)?, env::var("AWS_PROFILE").ok().as_deref()).map_err(|why| {
            Failure::new(ErrorCode::Config, format!("cannot use the credentials in {}", path.display()))
                .because(why)
                .hint("the file must contain the lines `[default]`, `aws_access_key_id = …` and `aws_secret_access_key = …`")
        })
    }

    /// Keys go into headers, which take only printable ASCII.
    pub(super) fn check(&self) -> Result<(), Failure> {
        let is_valid = |value: &String| {
            (1..=VALUE_BYTES_MAX).contains(&value.len())
                && value.bytes().all(|byte| (b' '..=b'~').contains(&byte))
        };
        if [&self.key_id, &self.secret].into_iter().chain(&self.token).all(is_valid) {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::Config, "invalid S3 credentials")
            .because(format!("each key must be 1 to {VALUE_BYTES_MAX} printable ASCII characters"))
            .hint("copy them again"))
    }

    /// # Errors
    /// What the text is missing.
    pub fn parse(text: &str, wanted_profile: Option<&str>) -> Result<Self, String> {
        let mut file = Ini::new_cs();
        file.set_default_section(DEFAULT_PROFILE);
        // A secret may contain `#` or `;`, at which the library would end it.
        file.set_inline_comment_symbols(Some(&[]));
        let sections = BTreeMap::from_iter(file.read(text.to_owned())?);

        let mut profiles: BTreeMap<&str, BTreeMap<String, &str>> = BTreeMap::new();
        for (section, lines) in &sections {
            // The library reads up to the last bracket, which may be in a comment.
            let heading = section.split(']').next().unwrap_or_default();
            let profile = heading.trim().trim_start_matches("profile ");
            for (name, value) in lines {
                let value = value.as_deref().ok_or("it has a line without `=`")?;
                let values = profiles.entry(profile).or_default();
                values.insert(name.to_ascii_uppercase(), bare_value(value));
            }
        }

        let name = wanted_profile.unwrap_or(DEFAULT_PROFILE);
        let only = if profiles.len() == 1 { profiles.values().next() } else { None };
        let values = profiles.get(name).or(only).ok_or(format!("it has no profile `{name}`"))?;
        Self::from_values(|name| values.get(name).map(|value| (*value).to_owned()))
            .map_err(|missing| format!("it has no {}", missing.to_ascii_lowercase()))
    }

    /// The error is the name that has no value.
    fn from_values(value_of: impl Fn(&str) -> Option<String>) -> Result<Self, &'static str> {
        let value = |name| value_of(name).filter(|value| !value.is_empty()).ok_or(name);
        Ok(Self {
            key_id: value(KEY_ID_VARIABLE)?,
            secret: value(SECRET_VARIABLE)?,
            token: value(TOKEN_VARIABLE).ok(),
        })
    }
}

/// Removes the quotes around a value, and a comment after it.
fn bare_value(value: &str) -> &str {
    for quote in ['"', '\''] {
        if let Some((quoted, _)) = value.strip_prefix(quote).and_then(|rest| rest.split_once(quote))
        {
            return quoted;
        }
    }

    if value.starts_with("# ") || value.starts_with("; ") {
        return "";
    }

    let comment = [" #", " ;", "\t#", "\t;"].iter().filter_map(|start| value.find(start)).min();
    value[..comment.unwrap_or(value.len())].trim_end()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_chosen_profile_is_read_and_no_cut_of_the_file_is_quoted() {
        let text = "[work]\r\naws_access_key_id=W\r\naws_secret_access_key = \"wö=rk\"\r\n; old\r\n\
                    [default] # home\r\nAWS_ACCESS_KEY_ID = H\r\naws_secret_access_key = hush#/ # new";
        let secret = |profile| Credentials::parse(text, profile).map(|keys| keys.secret);
        assert_eq!(secret(None).as_deref(), Ok("hush#/"));
        assert_eq!(secret(Some("work")).as_deref(), Ok("wö=rk"));
        assert_eq!(secret(Some("play")), Err("it has no profile `play`".to_owned()));

        let with = |line: &str| Credentials::parse(&text.replace("; old", line), None);
        assert_eq!(with("  # indented").map(|keys| keys.key_id).as_deref(), Ok("H"));
        assert!(with("stray").is_err());

        let commented = text.replace("# home", "# not [work]") + "\naws_session_token = # none";
        assert_eq!(Credentials::parse(&commented, None).map(|keys| keys.token), Ok(None));

        let spaced = Credentials::parse(&text.replace("hush#/", "two words"), None);
        assert_eq!(spaced.map(|keys| keys.secret).as_deref(), Ok("two words"));

        for cut in text.char_indices().flat_map(|(at, _)| [&text[..at], &text[at..]]) {
            assert!(!format!("{:?}", Credentials::parse(cut, None)).contains("hush"));
        }
    }
}
