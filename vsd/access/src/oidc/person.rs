//! Reads from the provider's claims who somebody is, and which role they have.

use serde::Deserialize;
use serde_json::{Map, Value};
use unicode_normalization::UnicodeNormalization;
use vs_core::{
    error::{ErrorCode, Failure},
    text::fold,
};
use vsd_base::{config::OidcConfig, opaque_debug};
use vsd_core_state::meta::table::{
    AccountRole,
    accounts::{ExternalId, NAME_CHARS_MAX, is_name_char},
};

use crate::jwt::check::refused;

/// Leaves room for the number that a second person of this name gets.
const WISHED_NAME_CHARS_MAX: usize = NAME_CHARS_MAX - "-1000".len();
/// A person in a large directory can have hundreds.
const LOGGED_GROUPS_MAX: usize = 20;

/// What the provider says in a token, or at its endpoint for user information.
#[derive(Deserialize)]
pub struct Claims {
    pub(super) sub: String,
    #[serde(default)]
    pub(crate) exp: u64,
    #[serde(default)]
    iat: u64,
    pub(super) nonce: Option<String>,
    /// The client that the token was made for.
    pub(super) azp: Option<String>,
    preferred_username: Option<String>,
    /// `oidc.role_claim` may name any of these.
    #[serde(flatten)]
    others: Map<String, Value>,
}

opaque_debug!(Claims);

/// Somebody whom the provider vouches for.
#[derive(Debug)]
pub struct Person {
    pub id: ExternalId,
    /// Only for a new account. It identifies nobody.
    pub name: String,
    pub role: AccountRole,
    /// When the provider has said so.
    pub(crate) issued_s: u64,
}

impl Claims {
    pub(crate) fn person(&self, config: &OidcConfig) -> Result<Person, Failure> {
        if self.sub.is_empty() {
            return Err(refused("its subject is empty"));
        }

        let name = self.name();
        let role = self.role(config).ok_or_else(|| {
            let claim = &config.role_claim;
            let why = match self.named(claim) {
                Some(_) => format!("the claim `{claim}` names no group that has one"),
                None => format!("the provider has sent no claim `{claim}`"),
            };
            let groups: Vec<_> = self.groups(config).take(LOGGED_GROUPS_MAX).collect();
            tracing::warn!(name, why, ?groups, "a person of oidc.issuer has no role");
            Failure::new(ErrorCode::Denied, "this person has no role in the library")
                .because(why)
                .hint("ask the person who runs this library")
        })?;
        Ok(Person {
            id: ExternalId { issuer: config.issuer.clone(), subject: self.sub.clone() },
            name,
            role,
            issued_s: self.iat,
        })
    }

    pub(super) fn is_complete(&self, config: &OidcConfig) -> bool {
        self.preferred_username.is_some() && self.named(&config.role_claim).is_some()
    }

    /// Adds those claims of `more` that are missing.
    pub(super) fn fill_in(&mut self, more: Self) {
        self.preferred_username = self.preferred_username.take().or(more.preferred_username);
        for (name, value) in more.others {
            self.others.entry(name).or_insert(value);
        }
    }

    /// Dots lead into objects, as in Keycloak's `realm_access.roles`, unless a claim has the whole name.
    fn named(&self, name: &str) -> Option<&Value> {
        self.others.get(name).or_else(|| {
            let (first, rest) = name.split_once('.')?;
            rest.split('.').try_fold(self.others.get(first)?, |value, key| value.get(key))
        })
    }

    fn groups(&self, config: &OidcConfig) -> impl Iterator<Item = &str> {
        let groups = match self.named(&config.role_claim) {
            Some(Value::Array(several)) => several.as_slice(),
            Some(one) => std::slice::from_ref(one),
            None => &[],
        };
        groups.iter().filter_map(Value::as_str)
    }

    /// The highest role that one of the person's groups has.
    fn role(&self, config: &OidcConfig) -> Option<AccountRole> {
        let is_member = |name: &String| self.groups(config).any(|group| group == name);

        let roles = [
            (AccountRole::Admin, &config.admins),
            (AccountRole::Operator, &config.operators),
            (AccountRole::Uploader, &config.uploaders),
            (AccountRole::Viewer, &config.viewers),
        ];
        roles.into_iter().find(|(_, names)| names.iter().any(is_member)).map(|(role, _)| role)
    }

    fn name(&self) -> String {
        let wished = fold(self.preferred_username.as_ref().unwrap_or(&self.sub)).replace(' ', ".");
        let allowed = wished.nfd().filter(|c| is_name_char(*c));

        // A name that begins with a dash would be read as a flag.
        let name: String = allowed
            .skip_while(|c| !c.is_ascii_alphanumeric())
            .take(WISHED_NAME_CHARS_MAX)
            .collect();
        if name.is_empty() { "user".to_owned() } else { name }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_highest_role_is_found_in_each_form_of_claim() {
        let claims = json!({
            "sub": "7",
            "preferred_username": "--Ána <Lee>",
            "groups": ["vs-viewers", 5, "vs-operators", "vs-admins-old"],
            "realm_access": {"roles": ["vs-uploaders"]},
            "https://example.org/role": "vs-admins",
        });
        let claims: Claims = serde_json::from_value(claims).expect("they are claims");
        assert_eq!(claims.name(), "ana.lee");

        for (claim, role) in [
            ("groups", Some(AccountRole::Operator)),
            ("realm_access.roles", Some(AccountRole::Uploader)),
            ("https://example.org/role", Some(AccountRole::Admin)),
            ("realm_access", None),
            ("missing.roles", None),
        ] {
            let config = OidcConfig { role_claim: claim.to_owned(), ..OidcConfig::default() };
            assert_eq!(claims.role(&config), role, "{claim}");
        }
    }
}
