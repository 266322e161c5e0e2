//! Chooses the address that links begin with, and says if a phone would stumble over it.

use std::{
    fmt,
    net::{IpAddr, SocketAddr},
};

use axum::http::Uri;
use nix::{ifaddrs::getifaddrs, net::if_::InterfaceFlags};
use vs_client::cli::{addresses::is_private, flags::is_loopback};
use vs_core::token::Secret;

use crate::{
    call::Call,
    config::Config,
    system::{REACHABLE_HOST, host_name},
};

const HOME_DOMAINS: [&str; 6] =
    [".local", ".lan", ".home", ".home.arpa", ".internal", ".fritz.box"];

/// Where this node serves pages.
#[derive(Clone, Debug)]
pub struct WebAddress {
    /// `gateway.url`, which goes before all else.
    configured: Option<String>,
    main_port: SocketAddr,
    /// `node.advertise`, which stands for the main port.
    advertised: Option<String>,
    /// The port without TLS, if links should lead there.
    plain_port: Option<SocketAddr>,
    has_own_certificate: bool,
    jellyfin_port: Option<SocketAddr>,
    /// `gateway.jellyfin_url`.
    jellyfin_url: Option<String>,
    /// The address of this machine in its network.
    machine: String,
}

/// The beginning of links.
#[derive(Debug)]
pub struct LinkBase {
    pub url: String,
    pub caveat: Option<Caveat>,
}

/// Why a link does not simply open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Caveat {
    OnlyOnThisMachine(Loopback),
    OnlyInThisNetwork,
    UnknownCertificate,
}

/// Why a link begins with a loopback address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loopback {
    /// The node listens only on loopback.
    Listener,
    /// `gateway.url` or `node.advertise` names loopback, or the machine has no other address.
    Name,
    /// The node listens only on loopback, and its settings also name such an address.
    ListenerAndName,
}

impl Caveat {
    pub fn what(self) -> &'static str {
        match self {
            Self::OnlyOnThisMachine(_) => {
                "the link only works on the machine that runs the library"
            }
            Self::OnlyInThisNetwork => "the link only works on the same network as the library",
            Self::UnknownCertificate => "browsers will warn about the link's certificate",
        }
    }

    /// For whoever runs the library.
    pub fn remedy(self) -> &'static str {
        match self {
            Self::OnlyOnThisMachine(Loopback::Listener) => {
                "start the server with `--listen 0.0.0.0:7400`, or set `gateway.url` to your \
                 HTTPS proxy"
            }
            Self::OnlyOnThisMachine(Loopback::Name) => {
                "set `gateway.url` to an address at which other machines reach the library"
            }
            Self::OnlyOnThisMachine(Loopback::ListenerAndName) => {
                "set `gateway.url` to an address at which other machines reach the library; unless \
                 that is a proxy, also start the server with `--listen 0.0.0.0:7400`"
            }
            Self::OnlyInThisNetwork => "for remote access, use a proxy and set `gateway.url`",
            Self::UnknownCertificate => {
                "at home, start the server with `--set gateway.http_listen=0.0.0.0:7480` for plain \
                 HTTP; elsewhere use a proxy or `gateway.certificate`"
            }
        }
    }
}

impl fmt::Display for Caveat {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{}: {}", self.what(), self.remedy())
    }
}

impl LinkBase {
    pub fn invitation(&self, secret: Secret) -> String {
        format!("{}/welcome/{}", self.url, secret.reveal())
    }
}

impl WebAddress {
    pub fn new(config: &Config) -> Self {
        let given = |text: &str| (!text.is_empty()).then(|| text.to_owned());
        let main_port = config.node.listen;
        let has_own_certificate = !config.gateway.certificate.as_os_str().is_empty();

        // A plain port on loopback is meant for a proxy.
        let is_for_links = |plain: &SocketAddr| {
            !has_own_certificate && (!plain.ip().is_loopback() || main_port.ip().is_loopback())
        };
        Self {
            configured: given(config.gateway.url.trim_end_matches('/')),
            main_port,
            advertised: given(&config.node.advertise),
            plain_port: config.gateway.http_listen.parse().ok().filter(is_for_links),
            has_own_certificate,
            jellyfin_port: config.jellyfin_port(),
            jellyfin_url: given(config.gateway.jellyfin_url.trim_end_matches('/')),
            machine: machine_address(),
        }
    }

    /// `has_tls` says whether the main port has.
    pub fn link_base(&self, call: &Call, has_tls: bool) -> LinkBase {
        let url = self.configured.clone().unwrap_or_else(|| self.guess_url(call, has_tls));

        let parsed: Uri = url.parse().unwrap_or_default();
        let ends_at_this_node = match self.configured {
            Some(_) => parsed.port_u16().unwrap_or(443) == self.main_port.port(),
            None => !call.is_on_web_port,
        };
        let caveat = if parsed.host().is_some_and(is_loopback) {
            Some(Caveat::OnlyOnThisMachine(self.cause_of_loopback()))
        } else if url.starts_with("https:") && ends_at_this_node && !self.has_own_certificate {
            Some(Caveat::UnknownCertificate)
        } else if parsed.host().is_some_and(is_at_home) {
            Some(Caveat::OnlyInThisNetwork)
        } else {
            None
        };
        LinkBase { url, caveat }
    }

    fn cause_of_loopback(&self) -> Loopback {
        let advertised: Uri =
            self.advertised.as_deref().unwrap_or_default().parse().unwrap_or_default();
        let is_named = self.configured.is_some() || advertised.host().is_some_and(is_loopback);

        if !self.main_port.ip().is_loopback() {
            Loopback::Name
        } else if is_named {
            Loopback::ListenerAndName
        } else {
            Loopback::Listener
        }
    }

    /// Like [`Self::link_base`], for a link that leads to a password. It never leads to another machine's plain port.
    pub fn confidential_base(&self, call: &Call) -> LinkBase {
        let usual = self.link_base(call, true);
        let is_local = matches!(usual.caveat, Some(Caveat::OnlyOnThisMachine(_)));
        if usual.url.starts_with("https:") || is_local {
            return usual;
        }

        // The host that the usual links name reaches the main port too, if that listens on all addresses.
        let usual: Uri = usual.url.parse().unwrap_or_default();
        let address = match usual.host() {
            Some(host) if self.main_port.ip().is_unspecified() => {
                format!("{host}:{}", self.main_port.port())
            }
            _ => self.outside_address(self.main_port),
        };
        let caveat = if self.main_port.ip().is_loopback() {
            Some(Caveat::OnlyOnThisMachine(Loopback::Listener))
        } else {
            (!self.has_own_certificate).then_some(Caveat::UnknownCertificate)
        };
        LinkBase { url: format!("https://{address}"), caveat }
    }

    /// What to type into one of Jellyfin's apps. `used_host` is the name or address at which
    /// somebody has reached this node. `None` if there is no port for them.
    pub fn for_apps(&self, used_host: Option<&str>) -> Option<String> {
        if self.jellyfin_url.is_some() {
            return self.jellyfin_url.clone();
        }

        // The port has no TLS, so a name on the internet is not suggested.
        let port = self.jellyfin_port?;
        let suits_apps = |host: &&str| host.contains('.') && is_at_home(host) && !is_loopback(host);
        Some(match used_host.filter(suits_apps) {
            Some(host) if port.ip().is_unspecified() => format!("http://{host}:{}", port.port()),
            _ => format!("http://{}", self.outside_address(port)),
        })
    }

    /// The address that the caller has used is the best guess, since it is right behind a router or
    /// in a container too. Phones know neither `localhost` nor the bare name of this machine.
    fn guess_url(&self, call: &Call, has_tls: bool) -> String {
        let is_bare_name = |host: &str| !host.contains('.') && host == host_name();
        let used = call.host.as_ref();
        let used = used.filter(|used| !is_loopback(used.host()) && !is_bare_name(used.host()));
        let scheme = |is_tls| if is_tls { "https" } else { "http" };

        // Secrets must not cross the internet without TLS.
        let host = used.map_or(self.machine.as_str(), |used| used.host());
        let plain_port =
            self.plain_port.filter(|plain| is_at_home(host) || plain.ip().is_loopback());
        match (used, plain_port) {
            (Some(used), _) if call.is_on_web_port => format!("{}://{used}", scheme(call.uses_tls)),
            (Some(used), Some(plain)) if plain.ip().is_unspecified() => {
                format!("http://{}:{}", used.host(), plain.port())
            }
            (_, Some(plain)) => format!("http://{}", self.outside_address(plain)),
            (Some(used), None) => format!("{}://{used}", scheme(has_tls)),
            (None, None) => {
                let own = self.outside_address(self.main_port);
                format!("{}://{}", scheme(has_tls), self.advertised.as_ref().unwrap_or(&own))
            }
        }
    }

    fn outside_address(&self, listening: SocketAddr) -> String {
        if listening.ip().is_unspecified() {
            format!("{}:{}", self.machine, listening.port())
        } else {
            listening.to_string()
        }
    }
}

/// Whether a host of a URL is known only in a private network.
fn is_at_home(host: &str) -> bool {
    match host.trim_matches(['[', ']']).parse() {
        Ok(ip) => is_private(ip),
        Err(_) => !host.contains('.') || HOME_DOMAINS.iter().any(|domain| host.ends_with(domain)),
    }
}

/// The address on the default route, or else that of any interface.
fn machine_address() -> String {
    if REACHABLE_HOST.parse::<IpAddr>().is_ok() {
        return REACHABLE_HOST.clone();
    }

    let interfaces = getifaddrs().into_iter().flatten();
    interfaces
        .filter(|interface| interface.flags.contains(InterfaceFlags::IFF_RUNNING))
        .filter(|interface| !interface.flags.contains(InterfaceFlags::IFF_LOOPBACK))
        .find_map(|interface| Some(interface.address?.as_sockaddr_in()?.ip().to_string()))
        .unwrap_or_else(|| "localhost".to_owned())
}

#[cfg(test)]
mod tests {
    use super::{Caveat::*, *};

    #[test]
    fn a_link_names_the_address_that_was_used_and_says_what_a_phone_will_meet() {
        let all = "0.0.0.0:7400";
        let bare = format!("{}:7400", host_name().split('.').next().expect("valid"));
        let own_name = if host_name().contains('.') { "localhost:7400" } else { &bare };
        let warns = Some(UnknownCertificate);
        let at_home = Some(OnlyInThisNetwork);

        for (listen, plain, url, used, expected, caveat) in [
            (all, "", "", "nas.example:9000", "https://nas.example:9000", warns),
            (all, "", "", own_name, "https://192.0.2.5:7400", warns),
            (all, "0.0.0.0:7480", "", "nas.local:7400", "http://nas.local:7480", at_home),
            (all, "0.0.0.0:7480", "", "nas.example:7400", "https://nas.example:7400", warns),
            (all, "0.0.0.0:7480", "", "[::1]:7400", "http://192.0.2.5:7480", at_home),
            (all, "127.0.0.1:7480", "", "localhost", "https://192.0.2.5:7400", warns),
            (all, "", "https://tv.example/", "nas.example", "https://tv.example", None),
            (all, "", "https://tv.example:7400", "localhost", "https://tv.example:7400", warns),
            (
                "127.0.0.1:7400",
                "",
                "",
                "localhost",
                "https://127.0.0.1:7400",
                Some(OnlyOnThisMachine(Loopback::Listener)),
            ),
        ] {
            let mut config = Config::default();
            config.node.listen = listen.parse().expect("valid");
            config.gateway.http_listen = plain.to_owned();
            config.gateway.url = url.to_owned();
            let address =
                WebAddress { machine: "192.0.2.5".to_owned(), ..WebAddress::new(&config) };
            let mut call = Call::default();
            call.host = used.parse().ok();

            let base = address.link_base(&call, true);
            assert_eq!((base.url.as_str(), base.caveat), (expected, caveat), "{used} at {plain}");
        }
    }

    #[test]
    fn a_link_on_loopback_names_all_that_keeps_it_there() {
        for (listen, advertise, url, cause) in [
            ("127.0.0.1:7400", "", "", Loopback::Listener),
            ("127.0.0.1:7400", "", "https://localhost:7400", Loopback::ListenerAndName),
            ("127.0.0.1:7400", "localhost:7400", "", Loopback::ListenerAndName),
            ("0.0.0.0:7400", "n1:7400", "https://localhost:7400", Loopback::Name),
            ("0.0.0.0:7400", "127.0.0.1:7400", "", Loopback::Name),
        ] {
            let mut config = Config::default();
            config.node.listen = listen.parse().expect("valid");
            config.node.advertise = advertise.to_owned();
            config.gateway.url = url.to_owned();

            let base = WebAddress::new(&config).link_base(&Call::default(), true);
            assert_eq!(base.caveat, Some(OnlyOnThisMachine(cause)), "{listen} as {}", base.url);
        }
    }
}
