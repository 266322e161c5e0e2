//! Reads from the provider's claims who somebody is, and which role and groups they have.
//!
//! Invariant: an e-mail address that the provider has not verified gives no role and no group.

use std::collections::BTreeSet;

use serde::Deserialize;
use serde_json::{Map, Value};
use vs_core::error::{ErrorCode, Failure};
use vsd_base::{config::OidcConfig, opaque_debug};
use vsd_core_state::meta::table::{
    AccountRole,
    accounts::ExternalId,
    groups::{PROVIDER_PREFIX, is_group_name},
};

use crate::{
    jwt::check::refused,
    names::{account_name_for, reported_display_name},
};

/// A person in a large directory can have hundreds.
const LOGGED_GROUPS_MAX: usize = 20;
const EMAIL: &str = "email";
const EMAIL_VERIFIED: &str = "email_verified";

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
    /// The name for a new account. It is never used to identify the user.
    pub name: String,
    pub role: AccountRole,
    pub(crate) display_name: Option<String>,
    /// By the names that they have here. `None` if the provider has not sent that claim.
    pub(crate) groups: Option<BTreeSet<String>>,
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
                Some(_) if self.is_unverified(claim) => {
                    "the provider has not verified the e-mail address".to_owned()
                }
                Some(_) => format!("no group in the `{claim}` claim has a role"),
                None => format!("the provider did not send the `{claim}` claim"),
            };
            let groups: Vec<_> = self.values(claim).into_iter().take(LOGGED_GROUPS_MAX).collect();
            tracing::warn!(name, why, ?groups, "an OIDC user has no role");
            Failure::new(ErrorCode::Denied, "this user has no role in the library")
                .because(why)
                .hint("ask the person who runs this library")
        })?;
        Ok(Person {
            id: ExternalId { issuer: config.issuer.clone(), subject: self.sub.clone() },
            name,
            role,
            display_name: self.text("name").map(reported_display_name),
            groups: self.groups(config),
            issued_s: self.iat,
        })
    }

    pub(super) fn is_complete(&self, config: &OidcConfig) -> bool {
        let has_groups = config.group_claim.is_empty() || self.named(&config.group_claim).is_some();
        self.preferred_username.is_some() && self.named(&config.role_claim).is_some() && has_groups
    }

    /// Adds those claims of `more` that are missing.
    pub(super) fn fill_in(&mut self, mut more: Self) {
        // What the provider says of one address must not vouch for another.
        if self.others.get(EMAIL).is_some_and(|own| Some(own) != more.others.get(EMAIL)) {
            more.others.remove(EMAIL_VERIFIED);
        }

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

    fn text(&self, claim: &str) -> Option<&str> {
        self.others.get(claim)?.as_str()
    }

    /// Whether the claim is an e-mail address that the provider does not vouch for. Some providers
    /// send that flag as text.
    fn is_unverified(&self, claim: &str) -> bool {
        let flag = self.others.get(EMAIL_VERIFIED);
        claim == EMAIL && !flag.is_some_and(|flag| *flag == true || *flag == "true")
    }

    /// The names in a claim, which has one, a list of them, or like Zitadel an object with them as
    /// its keys.
    fn values(&self, claim: &str) -> Vec<&str> {
        if self.is_unverified(claim) {
            return Vec::new();
        }
        match self.named(claim) {
            Some(Value::Array(several)) => several.iter().filter_map(Value::as_str).collect(),
            Some(Value::Object(by_name)) => by_name.keys().map(String::as_str).collect(),
            Some(Value::String(one)) => vec![one],
            _ => Vec::new(),
        }
    }

    fn groups(&self, config: &OidcConfig) -> Option<BTreeSet<String>> {
        self.named(&config.group_claim)?;
        let names = self.values(&config.group_claim).into_iter();
        let names = names.map(|name| format!("{PROVIDER_PREFIX}{name}"));
        Some(names.filter(|name| is_group_name(name)).collect())
    }

    /// The highest role that one of the person's groups has.
    fn role(&self, config: &OidcConfig) -> Option<AccountRole> {
        let groups = self.values(&config.role_claim);
        let is_member = |name: &String| groups.contains(&name.as_str());

        let roles = [
            (AccountRole::Admin, &config.admins),
            (AccountRole::Operator, &config.operators),
            (AccountRole::Editor, &config.editors),
            (AccountRole::Uploader, &config.uploaders),
            (AccountRole::Viewer, &config.viewers),
        ];
        roles.into_iter().find(|(_, names)| names.iter().any(is_member)).map(|(role, _)| role)
    }

    /// Google sends no user name, and its subjects are long numbers.
    fn name(&self) -> String {
        let before_at = |address: &'_ str| address.split('@').next().map(str::to_owned);
        let wished = (self.preferred_username.clone())
            .or_else(|| before_at(self.text(EMAIL)?))
            .or_else(|| self.text("name").map(str::to_owned));
        account_name_for(wished.as_ref().unwrap_or(&self.sub))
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

    fn person_of(claims: Value, config: &OidcConfig) -> Result<Person, Failure> {
        serde_json::from_value::<Claims>(claims).expect("they are claims").person(config)
    }

    fn by_address() -> OidcConfig {
        let editors = vec!["joerg@example.org".to_owned()];
        OidcConfig { role_claim: EMAIL.to_owned(), editors, ..OidcConfig::default() }
    }

    #[test]
    fn a_person_of_google_is_named_after_their_address() {
        let claims = json!({
            "sub": "110169484474386276334",
            "email": "joerg@example.org",
            "email_verified": true,
            "name": "Jörg\u{202e} Lee",
        });

        let person = person_of(claims, &by_address()).expect("the address has a role");

        assert_eq!((person.name.as_str(), person.role), ("joerg", AccountRole::Editor));
        assert_eq!(person.display_name.as_deref(), Some("Jörg Lee"));
    }

    #[test]
    fn an_address_that_is_not_verified_gives_no_role() {
        for flag in [json!(false), json!("false"), Value::Null] {
            let claims = json!({"sub": "7", "email": "joerg@example.org", "email_verified": flag});
            let refused = person_of(claims, &by_address()).expect_err("it is not verified");
            assert!(refused.to_string().contains("has not verified"), "{refused}");
        }
    }

    #[test]
    fn the_verification_of_another_address_does_not_count() {
        let parse = |claims| serde_json::from_value::<Claims>(claims).expect("they are claims");
        let mut claims = parse(json!({"sub": "7", "email": "joerg@example.org"}));

        claims
            .fill_in(parse(json!({"sub": "7", "email": "x@example.org", "email_verified": true})));

        assert_eq!(claims.role(&by_address()), None);
    }

    #[test]
    fn the_roles_of_zitadel_are_the_keys_of_an_object() {
        let claim = "urn:zitadel:iam:org:project:roles";
        let claims = json!({"sub": "7", claim: {"vs-editors": {"1": "example.org"}, "7b": {}}});
        let config = OidcConfig {
            role_claim: claim.to_owned(),
            group_claim: claim.to_owned(),
            ..OidcConfig::default()
        };

        let person = person_of(claims, &config).expect("it has a role");

        assert_eq!(person.role, AccountRole::Editor);
        assert_eq!(person.groups, Some(["sso:7b", "sso:vs-editors"].map(str::to_owned).into()));
    }
}
