//! The HTTP proxy that `https_proxy`, `http_proxy`, `all_proxy` and `no_proxy` choose for a server.
//!
//! Invariant: no error has the value of a variable, which may contain a password.

use std::{future::ready, io};

use hyper::{Uri, header::HeaderValue};
use hyper_util::{
    client::{
        legacy::connect::proxy::Tunnel,
        proxy::matcher::{Intercept, Matcher},
    },
    rt::TokioIo,
};
use tokio::net::{TcpStream, lookup_host};
use tower::{Service, service_fn};
use vs_core::error::{ErrorCode, Failure};

use super::addresses::{allowed_addrs, connect_to_any};

#[derive(Debug)]
pub(super) struct Proxy {
    intercept: Intercept,
    /// The variable that names it.
    variable: &'static str,
}

impl Proxy {
    /// The proxy for a URL, if it has one. `read_variable` looks a name up in the environment.
    ///
    /// # Errors
    /// When the variable names no HTTP proxy. A request must not go around a proxy that was asked for.
    pub(super) fn for_url(
        url: &Uri,
        read_variable: impl Fn(&str) -> Option<String>,
    ) -> Result<Option<Self>, Failure> {
        // As with curl, the name in lower case comes first.
        let value_of = |name: &str| {
            read_variable(name).or_else(|| read_variable(&name.to_uppercase())).unwrap_or_default()
        };
        let own = if url.scheme_str() == Some("https") { "https_proxy" } else { "http_proxy" };
        let variable = if value_of(own).trim().is_empty() { "all_proxy" } else { own };
        let value = value_of(variable);

        if value.trim().is_empty() || is_exempt(url, &value_of("no_proxy")) {
            return Ok(None);
        }
        if has_unescaped_credentials(&value) {
            let what = format!("the user or the password in {variable} has a reserved character");
            return Err(Failure::new(ErrorCode::Config, what)
                .hint("write @ as %40, / as %2F, ? as %3F and # as %23"));
        }

        match Matcher::builder().all(value.trim()).build_lossy().intercept(url) {
            Some(intercept) if intercept.uri().scheme_str() == Some("http") => {
                Ok(Some(Self { intercept, variable }))
            }
            _ => Err(Failure::new(
                ErrorCode::Config,
                format!("{variable} does not name an HTTP proxy"),
            )
            .because("proxies that are reached over SOCKS or TLS are not supported")
            .hint("use the form http://[USER:PASSWORD@]HOST:PORT")),
        }
    }

    pub(super) fn authorization(&self) -> Option<HeaderValue> {
        self.intercept.basic_auth().cloned()
    }

    pub(super) async fn connect(&self) -> Result<TcpStream, Failure> {
        let url = self.intercept.uri();
        let host = url.host().unwrap_or_default().trim_matches(['[', ']']);
        let unreachable = |error| self.failure("cannot connect to", "", error);

        let resolved =
            lookup_host((host, url.port_u16().unwrap_or(80))).await.map_err(unreachable)?;
        let tcp = connect_to_any(&allowed_addrs(resolved.collect())?).await.map_err(unreachable)?;
        tcp.set_nodelay(true).map_err(unreachable)?;
        Ok(tcp)
    }

    /// Has the proxy pass a connection on to a server, by `CONNECT`.
    pub(super) async fn tunnel_to(&self, server: &Uri) -> Result<TcpStream, Failure> {
        let mut connection = Some(TokioIo::new(self.connect().await?));
        let hand_over = service_fn(move |_: Uri| {
            ready(connection.take().ok_or(io::Error::other("it is in use")))
        });

        let mut tunnel = Tunnel::new(self.intercept.uri().clone(), hand_over);
        if let Some(credentials) = self.authorization() {
            tunnel = tunnel.with_auth(credentials);
        }
        let opened = tunnel.call(server.clone()).await;

        let target = format!(" to reach {}", server.host().unwrap_or_default());
        opened.map(TokioIo::into_inner).map_err(|error| self.failure("cannot use", &target, error))
    }

    fn failure(&self, action: &str, purpose: &str, why: impl std::fmt::Display) -> Failure {
        let proxy = self.intercept.uri().authority().map_or("", |authority| authority.as_str());
        Failure::new(ErrorCode::OtherServer, format!("{action} the proxy {proxy}{purpose}"))
            .because(why)
            .hint(format!("check {}, or list the server in no_proxy", self.variable))
    }
}

fn is_exempt(url: &Uri, no_proxy: &str) -> bool {
    // The matcher applies `*` only to names, and not to addresses.
    let matcher = Matcher::builder().all("http://any").no(no_proxy).build_lossy();
    no_proxy.split(',').any(|entry| entry.trim() == "*") || matcher.intercept(url).is_none()
}

/// Whether a part of the credentials would be taken for the host, which errors name.
fn has_unescaped_credentials(proxy: &str) -> bool {
    let without_scheme = proxy.split_once("://").map_or(proxy, |(_, rest)| rest);
    without_scheme
        .rsplit_once('@')
        .is_some_and(|(credentials, _)| credentials.contains(['@', '/', '?', '#']))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The host of the proxy that these variables give a URL.
    fn chosen(url: &str, variables: &[(&str, &str)]) -> Result<Option<String>, Failure> {
        let read = |name: &str| {
            variables.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).to_owned())
        };
        let proxy = Proxy::for_url(&url.parse().expect("a URL"), read)?;
        Ok(proxy.map(|proxy| proxy.intercept.uri().host().expect("a host").to_owned()))
    }

    #[test]
    fn each_scheme_has_its_own_variable() {
        let variables = [("HTTPS_PROXY", "secure:3128"), ("http_proxy", "http://plain:3128/")];
        assert_eq!(
            chosen("https://s3.test", &variables).expect("it is valid").as_deref(),
            Some("secure")
        );
        assert_eq!(
            chosen("http://s3.test", &variables).expect("it is valid").as_deref(),
            Some("plain")
        );
        assert_eq!(chosen("http://s3.test", &variables[..1]).expect("it is valid"), None);
    }

    #[test]
    fn all_proxy_serves_the_schemes_without_a_variable_of_their_own() {
        let variables = [("ALL_PROXY", "any:3128"), ("http_proxy", "plain:3128")];
        let proxies = ["https://s3.test", "http://s3.test"].map(|url| chosen(url, &variables));
        assert_eq!(proxies, ["any", "plain"].map(|host| Ok(Some(host.to_owned()))));
    }

    #[test]
    fn no_proxy_takes_domains_and_networks() {
        let variables = [("https_proxy", "proxy:3128"), ("no_proxy", "lan, 10.0.0.0/8")];
        for (url, is_direct) in
            [("https://nas.lan", true), ("https://10.1.2.3:9000", true), ("https://plan", false)]
        {
            assert_eq!(chosen(url, &variables).expect("it is valid").is_none(), is_direct, "{url}");
        }
    }

    #[test]
    fn a_star_exempts_addresses_too() {
        let variables = [("http_proxy", "proxy:3128"), ("no_proxy", "*")];
        assert_eq!(chosen("http://192.168.1.5", &variables).expect("it is valid"), None);
    }

    #[test]
    fn an_unusable_proxy_is_an_error_without_its_password() {
        for value in [
            "socks5://me:hidden@proxy:1080",
            "https://me:hidden@proxy",
            "me:hidden@ proxy",
            "http://me@corp:hidden@proxy:3128",
            "http://hidden:1/2@proxy",
        ] {
            let refusal = chosen("https://s3.test", &[("https_proxy", value)]).expect_err(value);
            assert!(!format!("{refusal:?}").contains("hidden"), "{refusal:?}");
        }
    }
}
