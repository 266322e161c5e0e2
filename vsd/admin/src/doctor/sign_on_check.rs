//! The check `oidc`: whether people can sign on at this node.

use vs_core::{error::Failure, text::counted};
use vsd_access::oidc::provider::Provider;
use vsd_base::config::Config;
use vsd_core_state::meta::table::{AccountRecord, Role};

use super::check::Check;
use crate::node::Node;

const NAME: &str = "oidc";

/// Checks single sign-on. It returns `None` where that is neither set up nor needed.
pub(crate) async fn run(config: &Config, node: &Node) -> Option<Check> {
    let Some(provider) = Provider::of(config).transpose() else {
        return missing_provider(config, node);
    };
    let probe = async {
        let provider = provider?;
        let probed = provider.probe().await?;
        let mut detail = format!(
            "the provider has {}; it must allow the redirect URI {}",
            counted(probed.keys, "key"),
            provider.redirect_uri()
        );
        for scope in &probed.unknown_scopes {
            detail += &format!("; it does not list the scope {scope}");
        }
        Ok((detail, probed.unknown_scopes))
    };

    Some(match Box::pin(probe).await {
        Ok((detail, unknown_scopes)) => Check::new(NAME, detail)
            .warn_if(
                !unknown_scopes.is_empty(),
                "if logins fail, remove the unlisted scopes from oidc.scopes",
            )
            .warn_if(
                node.meta.tls().is_open(),
                "login is not required until you run `vsctl cluster secure`",
            ),
        Err(Failure { what, why, .. }) => Check::new(NAME, format!("{what}: {}", why.join("; ")))
            .fail_if(
                true,
                "check the [oidc] section of vsd.toml, and that the provider is running",
            ),
    })
}

/// Checks whether a gateway should have a provider. Its section of the configuration is easy to
/// forget on a new gateway.
fn missing_provider(config: &Config, node: &Node) -> Option<Check> {
    if !config.node.roles.contains(&Role::Gateway) {
        return None;
    }

    let needs_provider =
        |account: &&AccountRecord| account.external_id.is_some() && account.password_hash.is_none();
    let accounts = match node.meta.local().view().accounts() {
        Ok(accounts) => accounts,
        Err(error) => {
            let check = Check::new(NAME, format!("cannot read the accounts: {error}"));
            return Some(check.fail_if(true, "stop this node and run `vsd fsck`"));
        }
    };
    let locked_out_count = accounts.iter().filter(needs_provider).count();
    if locked_out_count == 0 {
        return None;
    }

    let locked_out = counted(locked_out_count, "account");
    let detail = format!("this gateway has no oidc.issuer, so {locked_out} cannot log in here");
    Some(Check::new(NAME, detail).warn_if(
        true,
        "copy the [oidc] section from another gateway, or give those accounts a password",
    ))
}
