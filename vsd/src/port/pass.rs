//! Decides whether one request is let in: who sends it, whether that caller has what the route
//! needs, and whether it is within its limits.

use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use axum::{
    extract::Request,
    http::{Method, Uri},
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::NodeId,
};
use vsd_access::{
    basic::BasicLogins,
    credential::{Credential, PresentedCredential},
    logins::Logins,
};
use vsd_base::{call::Call, concurrency_limit::ConcurrencyPermit, config::Config};
use vsd_core_state::{
    access::{
        caller::{Caller, LOGIN_HINT},
        routes::Need,
    },
    meta::table::{Grant, Scope},
};
use vsd_gateway::routes::hint_for_unknown_route;
use vsd_jellyfin::admission::Claim;
use vsd_library::videos::find::may_read_asset;
use vsd_meta::{Meta, service::memo::Memo, tls::node::Transport};

use super::{
    identify::{Connection, Port, check_not_proxied},
    limits::Limits,
    metered::Meter,
    permissions::{
        DAV, PROBES, ROUTES_OF_REMOVED_NODES, ROUTES_OF_STRANGERS, UPLOADS, WEBRTC, permission_for,
    },
};

const NO_ROUTE: &str = "no route";
const LIMITED_FRAME_BYTES: usize = 32 << 10;

/// What all requests to this node are judged by.
#[derive(Debug)]
pub(super) struct Rules {
    pub(super) meta: Meta,
    /// `node.insecure`.
    pub(super) is_insecure: bool,
    is_web_port_local: bool,
    own_hosts: Vec<String>,
    tokens: Limits<Hash>,
    addresses: Limits<IpAddr>,
    limits_bandwidth: bool,
    basic_logins: BasicLogins,
    callers: Memo<Credential, Caller>,
    logins: Arc<Logins>,
}

impl Rules {
    pub(super) fn new(config: &Config, meta: Meta, logins: Arc<Logins>) -> Self {
        let limits = &config.limits;
        let web_port = config.gateway.http_listen.parse::<SocketAddr>();
        Self {
            callers: Memo::new(meta.watch_applied()),
            meta,
            basic_logins: BasicLogins::new(logins.passwords.clone()),
            logins,
            is_insecure: config.node.insecure,
            is_web_port_local: web_port.is_ok_and(|addr| addr.ip().is_loopback()),
            own_hosts: [config.own_hosts(), config.gateway.hosts.clone()].concat(),
            tokens: Limits::new(
                "token",
                limits.token_requests_per_s,
                limits.token_bandwidth,
                limits.token_uploads,
            ),
            addresses: Limits::new(
                "address",
                limits.address_requests_per_s,
                limits.address_bandwidth,
                limits.address_uploads,
            ),
            limits_bandwidth: limits.token_bandwidth.0 > 0 || limits.address_bandwidth.0 > 0,
        }
    }

    /// Whether a request on this connection needs no token.
    fn is_open_to(&self, connection: Connection) -> bool {
        // A plain connection is closed when tokens become required, and its last calls may be those
        // of a node.
        let is_open = match connection.transport {
            Transport::Plain => connection.was_open,
            _ => self.meta.tls().is_open(),
        };
        is_open && (connection.port == Port::Main || self.is_web_port_local || self.is_insecure)
    }
}

/// A path below `/s/SECRET`.
struct LinkPath<'a> {
    secret: &'a str,
    /// What follows the secret and its slash.
    file: &'a str,
}

impl<'a> LinkPath<'a> {
    fn parse(path: &'a str) -> Option<Self> {
        let rest = path.strip_prefix("/s/")?;
        let (secret, file) = rest.split_once('/').unwrap_or((rest, ""));
        Some(Self { secret, file })
    }

    /// The path that it stands for. Without the link's grant, this is only good to find its route.
    fn resolve(&self, grant: Option<&Grant>) -> String {
        // Below the link to a folder, a playlist or a channel, each video is named. The link sees no others.
        let is_named =
            ["videos/", "watch/", "channels/"].iter().any(|it| self.file.starts_with(it));
        match (grant, self.file) {
            (_, file) if is_named || file == "oembed" => format!("/{file}"),
            (Some(Grant::ChannelLink { channel, .. }), "") => format!("/channel/{channel}"),
            // The permission was looked up for `/videos/-/FILE`, so both routes must need the same.
            (Some(Grant::ChannelLink { channel, .. }), file @ ("embed" | "source.m3u8")) => {
                format!("/channels/{channel}/{file}")
            }
            (Some(Grant::PlaylistLink { playlist, .. }), "") => format!("/playlist/{playlist}"),
            (Some(Grant::PlaylistLink { playlist, .. }), file @ ("embed" | "playlist.m3u")) => {
                format!("/playlists/{playlist}/{file}")
            }
            (None, "playlist.m3u") => "/playlists/-/playlist.m3u".to_owned(),
            (Some(Grant::Link { video, .. }), "") => format!("/watch/{video}"),
            (Some(Grant::Link { video, .. }), file) => format!("/videos/{video}/{file}"),
            (Some(_), "") => "/shared".to_owned(),
            (None, "") => "/watch/-".to_owned(),
            (_, file) => format!("/videos/-/{file}"),
        }
    }
}

/// What is known of one request. It lasts as long as the bodies of request and answer.
pub(super) struct Pass {
    pub(super) rules: Arc<Rules>,
    /// The route's name, such as `GET /videos/*`, or the path of an RPC.
    pub(super) route: &'static str,
    pub(super) credential: Option<Credential>,
    need: Need,
    /// The group of addresses that the caller's limits are counted for.
    address: IpAddr,
    /// The permits that count this upload against the limits of its token and of its address.
    upload_slots: Option<(ConcurrencyPermit<Hash>, ConcurrencyPermit<IpAddr>)>,
}

impl Pass {
    pub(super) fn new(rules: Arc<Rules>, address: IpAddr) -> Self {
        Self {
            rules,
            route: NO_ROUTE,
            credential: None,
            need: Need::Account,
            address,
            upload_slots: None,
        }
    }

    /// Whether the route takes the bytes of an upload.
    pub(super) fn is_upload(&self) -> bool {
        UPLOADS.contains(&self.route)
    }

    /// Whether an admitted request has a token whose limits apply to it.
    pub(super) fn is_metered(&self) -> bool {
        self.credential.is_some() && self.need != Need::Nothing
    }

    /// Fills in the caller of `call`, or refuses the request. The path of a link is replaced by the
    /// one that it stands for.
    pub(super) async fn admit(
        &mut self,
        connection: Connection,
        call: &mut Call,
        request: &mut Request,
        is_grpc: bool,
    ) -> Result<(), Failure> {
        if connection.port == Port::Apps {
            return self.admit_app(call, Claim::of(&self.rules.meta, request)).await;
        }

        let uri = request.uri().clone();
        let link = if is_grpc { None } else { LinkPath::parse(uri.path()) };
        call.link = link.as_ref().map(|link| format!("/s/{}", link.secret));

        let path = link.as_ref().map_or_else(|| uri.path().to_owned(), |link| link.resolve(None));
        let method = (!is_grpc).then(|| request.method().as_str());
        if let Some((route, need)) = permission_for(method, &path) {
            self.route = route;
            self.need = need;
        }

        // The state of a removed node stands still, so it would show deleted videos and honour
        // revoked tokens.
        if let Some(removal) = self.rules.meta.removal()
            && !ROUTES_OF_REMOVED_NODES.contains(&self.route)
        {
            return Err(removal.into());
        }

        // Three kinds of requests need no token: those of nodes, probes, and all those to a library
        // without accounts.
        if let Transport::Tls(Some(node)) = connection.transport {
            call.caller = Caller::Node(node);
            return self.check_member(node);
        }
        let is_probe = PROBES.contains(&self.route);
        if connection.needs_tls() {
            return if is_probe { Ok(()) } else { Err(needs_tls()) };
        }
        let shown = self.shown_in(request, link.as_ref(), call.uses_tls);
        if matches!(shown, Ok(None)) && self.rules.is_open_to(connection) {
            if !self.rules.is_insecure && !is_probe {
                check_not_proxied(request, &self.rules.own_hosts)?;
                self.check_local_user(connection)?;
            }
            call.caller = Caller::AuthDisabled;
            return Ok(());
        }

        // A malformed token counts against its address too.
        self.rules.addresses.count_request(self.address)?;
        self.credential = match shown? {
            Some(PresentedCredential::Secret(credential)) => Some(credential),
            // An application may send its expired token along when it asks for a new one.
            Some(PresentedCredential::Jwt(jwt)) if self.need != Need::Nothing => {
                Some(self.rules.logins.credential_of_jwt(&self.rules.meta, &jwt).await?)
            }
            Some(PresentedCredential::Jwt(_)) | None => None,
        };
        if self.credential.is_none() && DAV.contains(&self.route) {
            let Rules { meta, basic_logins, .. } = &*self.rules;
            self.credential = basic_logins.credential(meta, call, request.headers()).await?;
        }
        self.find_caller(call).await?;
        self.authorize(&call.caller, request.method(), &path).await?;

        let grant = call.caller.holder().map(|holder| &holder.token.grant);
        if let Some(link) = link {
            let path = link.resolve(grant);
            *request.uri_mut() =
                with_path(&uri, &path).ok_or_else(|| no_route(request.method(), &path))?;
        }
        Ok(())
    }

    /// Authenticates and authorizes a request on the port for Jellyfin's apps, where local callers
    /// get no special trust.
    async fn admit_app(&mut self, call: &mut Call, claim: Claim) -> Result<(), Failure> {
        self.route = claim.route.unwrap_or(NO_ROUTE);
        self.need = claim.need;
        if let Some(removal) = self.rules.meta.removal() {
            return Err(removal.into());
        }

        self.rules.addresses.count_request(self.address)?;
        self.credential = claim.credential?;
        self.find_caller(call).await?;
        call.caller.require(self.need)
    }

    /// Fills in the caller that the credential stands for, and counts the request against its token.
    async fn find_caller(&self, call: &mut Call) -> Result<(), Failure> {
        let Some(credential) = self.credential else { return Ok(()) };
        call.caller = self.authenticate(credential).await?;

        // Metrics are an operator's, but change nothing and show no video.
        if !call.is_confidential && self.need != Need::Scope(Scope::Metrics) {
            call.caller.mark_as_plain();
        }
        self.rules.tokens.count_request(credential.hash())
    }

    fn check_local_user(&self, connection: Connection) -> Result<(), Failure> {
        match connection.stranger {
            Some(stranger) if !ROUTES_OF_STRANGERS.contains(&self.route) => {
                Err(self.rules.logins.local_users.refuse(stranger))
            }
            _ => Ok(()),
        }
    }

    fn check_member(&self, node: NodeId) -> Result<(), Failure> {
        if self.rules.meta.is_removed(node) {
            return Err(Failure::new(
                ErrorCode::Denied,
                format!("{node} was removed from the cluster"),
            ));
        }
        Ok(())
    }

    fn shown_in(
        &self,
        request: &Request,
        link: Option<&LinkPath<'_>>,
        uses_tls: bool,
    ) -> Result<Option<PresentedCredential>, Failure> {
        let meta = &self.rules.meta;
        // A library without an authority has no tokens, and ignores those of others.
        if meta.tls().authority().is_none() || WEBRTC.contains(&self.route) {
            return Ok(None);
        }

        match link {
            Some(link) => Ok(Some(PresentedCredential::Secret(Credential::link(link.secret)?))),
            None => PresentedCredential::in_headers(request.headers(), uses_tls, meta.cluster_id()),
        }
    }

    async fn authenticate(&self, credential: Credential) -> Result<Caller, Failure> {
        match credential.authenticate(&self.rules.meta, &self.rules.callers).await {
            // The log-in page is for those whose session has ended.
            Err(_) if self.need == Need::Nothing => Ok(Caller::Unauthenticated),
            caller => caller,
        }
    }

    async fn authorize(
        &mut self,
        caller: &Caller,
        method: &Method,
        path: &str,
    ) -> Result<(), Failure> {
        caller.require(self.need)?;
        if self.route == NO_ROUTE {
            return Err(no_route(method, path));
        }

        // The store that serves chunks knows nothing of videos, so their viewers are checked here.
        if let Some(chunk) = path.strip_prefix("/chunk/") {
            self.check_may_read_chunk(caller, chunk).await?;
        }

        if self.is_upload()
            && let Some(credential) = self.credential
        {
            let of_token = self.rules.tokens.count_upload(credential.hash())?;
            let of_address = self.rules.addresses.count_upload(self.address)?;
            self.upload_slots = Some((of_token, of_address));
        }
        Ok(())
    }

    /// Checks that the caller may read a chunk, which is named as `ASSET/HASH`.
    async fn check_may_read_chunk(&self, caller: &Caller, chunk: &str) -> Result<(), Failure> {
        let asset = chunk.split('/').next().and_then(|asset| asset.parse().ok());
        let asset = asset.ok_or_else(|| Failure::new(ErrorCode::NotFound, "no such route"))?;

        let meta = &self.rules.meta;
        if may_read_asset(&meta.local().view(), caller, asset)? {
            return Ok(());
        }
        // This node may not know the video yet.
        if may_read_asset(&meta.read().await?.view(), caller, asset)? {
            return Ok(());
        }
        Err(Failure::new(ErrorCode::NotFound, "no such chunk"))
    }
}

impl Meter for Pass {
    fn frame_bytes_max(&self) -> usize {
        if self.rules.limits_bandwidth { LIMITED_FRAME_BYTES } else { usize::MAX }
    }

    fn count(&self, bytes: usize) -> Duration {
        let of_address = self.rules.addresses.count_bytes(self.address, bytes);
        match self.credential {
            Some(credential) => {
                of_address.max(self.rules.tokens.count_bytes(credential.hash(), bytes))
            }
            None => of_address,
        }
    }

    fn recheck(&self) -> Result<(), Failure> {
        let Some(credential) = self.credential else { return Ok(()) };
        credential.caller_in(&self.rules.meta.local().view())?.require(self.need)
    }
}

fn needs_tls() -> Failure {
    Failure::new(ErrorCode::Unauthenticated, "this library requires TLS and a login")
        .hint(format!("{LOGIN_HINT}; or use a context that is logged in: `--context NAME`"))
}

fn no_route(method: &Method, path: &str) -> Failure {
    Failure::new(ErrorCode::NotFound, "no such route")
        .hint(hint_for_unknown_route(method.as_str(), path))
}

pub(super) fn with_path(uri: &Uri, path: &str) -> Option<Uri> {
    let mut parts = uri.clone().into_parts();
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    parts.path_and_query = Some(format!("{path}{query}").parse().ok()?);
    parts.try_into().ok()
}
