//! Checks of values that their types cannot express.

use std::{
    net::{IpAddr, SocketAddr},
    path::PathBuf,
    time::Duration,
};

use axum::http::Uri;
use tracing_subscriber::{EnvFilter, filter::LevelFilter};
use vs_client::{
    cli::flags::{is_host_port, not_host_port},
    trace::collector_url,
};
use vsd_core_engine::maintenance::SCRUB_DEADLINE_MS;
use vsd_core_state::meta::table::{Role, dirs::DIRS_MAX, nodes::NODE_TEXT_CHARS_MAX};

use super::{
    keys::{
        Config, GatewayConfig, NodeConfig, OidcConfig, SearchConfig, StorageConfig, is_safe_url,
        parse_network,
    },
    units::ByteSize,
};

/// Lowest rate of maintenance, in bytes per second: below it a single chunk takes longer than a
/// minute.
const MAINTENANCE_RATE_MIN: u64 = 64 << 10;
const DISK_NAME_CHARS_MAX: usize = 64;
/// Crates whose name alone is a log filter, beside those of the daemon that begin with `vsd_`.
const LOG_TARGETS: &[&str] =
    &["vsd", "vs_client", "openraft", "tonic", "hyper", "hyper_util", "h2"];

/// Every key with a wrong value, and why it is wrong.
pub(super) fn wrong_values(config: &Config) -> Vec<(&'static str, String)> {
    let Config {
        file: _,
        disks,
        node,
        log,
        metadata,
        storage,
        upload,
        media,
        gateway,
        limits: _,
        search,
        speech,
        worker,
        live,
        oidc,
        traces,
    } = config;
    let mut found = Findings::default();
    found.check_node(node);
    found.check_log_level(&log.level);

    found.require(
        metadata.snapshot_entries >= 100,
        "metadata.snapshot_entries",
        "must be at least 100",
    );
    found.require(
        (Duration::from_millis(400)..=Duration::from_secs(2))
            .contains(&metadata.election_timeout.0),
        "metadata.election_timeout",
        "must be between 400ms and 2s",
    );

    found.check_storage(storage, &config.chunk_dirs());
    // Unless it lists the disks, a file may describe one before a command adds it, and after one has removed it.
    if disks.dirs_place.is_some() {
        found.check_marked_dirs(storage, &config.chunk_dirs());
    }
    found.check_gateway(gateway);
    found.check_search(search);
    found.check_oidc(oidc);
    let is_collector = traces.url.is_empty() || collector_url(&traces.url).is_some();
    found.require(
        is_collector,
        "traces.url",
        "must be empty or a URL such as http://collector.lan:4318",
    );
    found.require(traces.sample_percent <= 100, "traces.sample_percent", "must be at most 100");

    let address = &live.public_address;
    let is_name = address.chars().all(|c| c.is_ascii_alphanumeric() || "-.".contains(c));
    let why = "must be an address such as 203.0.113.7 or films.example.org, without a port";
    found.require(is_name || address.parse::<IpAddr>().is_ok(), "live.public_address", why);
    found.require(speech.memory_max.0 >= 1 << 30, "speech.memory_max", "must be at least 1GiB");

    found.check_percent("upload.spool_full_percent", upload.spool_full_percent);
    let is_below = upload.spool_full_percent <= storage.full_percent;
    found.require(is_below, "upload.spool_full_percent", "must not exceed storage.full_percent");
    let why = format!("{} is not between 1 and 64", upload.concurrency);
    found.require((1..=64).contains(&upload.concurrency), "upload.concurrency", why);

    found.require(worker.jobs <= 64, "worker.jobs", "must be at most 64");
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/_-.:".contains(c);
    let is_device = worker.device.starts_with('/') && worker.device.chars().all(is_plain);
    found.require(is_device, "worker.device", "must be a path such as /dev/dri/renderD128");

    found.require(media.memory_max.0 >= 256 << 20, "media.memory_max", "must be at least 256MiB");
    let is_within = (Duration::from_secs(1)..=media.timeout.0).contains(&media.stall_timeout.0);
    found.require(
        is_within,
        "media.stall_timeout",
        "must be at least 1s and at most media.timeout",
    );

    for (key, path) in [
        ("node.data_dir", &node.data_dir),
        ("media.ffmpeg", &media.ffmpeg),
        ("media.ffprobe", &media.ffprobe),
        ("speech.program", &speech.program),
    ] {
        found.require(!path.as_os_str().is_empty(), key, "is empty");
    }
    found.0
}

#[derive(Default)]
struct Findings(Vec<(&'static str, String)>);

impl Findings {
    fn require(&mut self, holds: bool, key: &'static str, why: impl Into<String>) {
        if !holds {
            self.0.push((key, why.into()));
        }
    }

    fn check_percent(&mut self, key: &'static str, value: u8) {
        self.require((1..=99).contains(&value), key, format!("{value} is not between 1 and 99"));
    }

    fn check_oidc(&mut self, oidc: &OidcConfig) {
        let has_client = !oidc.client_secret_file.as_os_str().is_empty();
        self.require(
            !(has_client && oidc.issuer.is_empty()),
            "oidc.client_secret_file",
            "requires oidc.issuer",
        );
        self.require(
            !oidc.issuer.contains("/.well-known/"),
            "oidc.issuer",
            "must not include the /.well-known path",
        );

        let is_issuer = |url: Uri| is_safe_url(&url) && !oidc.issuer.contains(['?', '#', '@']);
        let is_valid = oidc.issuer.is_empty() || oidc.issuer.parse().is_ok_and(is_issuer);
        self.require(
            is_valid,
            "oidc.issuer",
            "must be empty or a URL such as https://login.example.org; http works only on loopback",
        );
        self.require(
            oidc.scopes.iter().any(|scope| scope == "openid"),
            "oidc.scopes",
            "must include \"openid\"",
        );

        for (key, text) in [
            ("oidc.name", &oidc.name),
            ("oidc.client_id", &oidc.client_id),
            ("oidc.role_claim", &oidc.role_claim),
        ] {
            self.require(!text.is_empty(), key, "is empty");
        }
    }

    fn check_search(&mut self, search: &SearchConfig) {
        let is_server =
            |url: Uri| matches!(url.scheme_str(), Some("http" | "https")) && url.query().is_none();
        let is_valid = search.url.is_empty() || search.url.parse().is_ok_and(is_server);
        self.require(
            is_valid,
            "search.url",
            "must be empty or a URL such as http://search.lan:9200",
        );
        let why = "must not contain a user or password: set search.user and search.password_file";
        self.require(!search.url.contains('@'), "search.url", why);

        let has_both_or_none =
            search.user.is_empty() == search.password_file.as_os_str().is_empty();
        self.require(
            has_both_or_none,
            "search.user",
            "must be set together with search.password_file",
        );

        self.require(
            (1..=1_024).contains(&search.shards),
            "search.shards",
            "must be between 1 and 1024",
        );
        self.require(search.replicas <= 16, "search.replicas", "must be at most 16");
        let allowed = Duration::from_millis(100)..=Duration::from_secs(3_600);
        let why = "must be between 100ms and 1h";
        self.require(allowed.contains(&search.refresh_interval.0), "search.refresh_interval", why);
    }

    fn check_node(&mut self, node: &NodeConfig) {
        let advertise = &node.advertise;
        self.require(!node.roles.is_empty(), "node.roles", "is empty");
        let keeps_data = node.roles.iter().any(|role| Role::WITH_DATA.contains(role));
        let why = "cannot be used with the metadata, storage or uploader roles in node.roles, which store data";
        self.require(!(node.ephemeral && keeps_data), "node.ephemeral", why);

        let why = "is not a time zone such as \"Europe/Berlin\", or the tzdata package is missing";
        self.require(node.time_zone().is_some(), "node.time_zone", why);

        let why = not_host_port(advertise);
        self.require(advertise.is_empty() || is_host_port(advertise), "node.advertise", why);
        let addr = node.advertised_addr();
        let why = format!(
            "other nodes cannot connect to {addr}: set node.advertise (or `--advertise HOST:PORT`)"
        );
        self.require(
            !addr.parse().is_ok_and(|addr: SocketAddr| addr.ip().is_unspecified()),
            "node.advertise",
            why,
        );

        for (key, text) in [("node.zone", &node.zone), ("node.advertise", advertise)] {
            let why = format!("is longer than {NODE_TEXT_CHARS_MAX} characters");
            self.require(text.chars().count() <= NODE_TEXT_CHARS_MAX, key, why);
        }
        let is_inside =
            !node.marker_dir.as_os_str().is_empty() && node.marker_dir.starts_with(&node.data_dir);
        self.require(
            !is_inside,
            "node.marker_dir",
            "must be outside node.data_dir, ideally on another disk",
        );
    }

    fn check_gateway(&mut self, gateway: &GatewayConfig) {
        let has_only = |text: &str, marks: &str| {
            !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || marks.contains(c))
        };
        let is_origin = |text: &str| matches!(text.split_once("://"), Some(("http" | "https", host)) if has_only(host, "-._:[]"));

        for host in &gateway.hosts {
            self.require(
                has_only(host, "-._"),
                "gateway.hosts",
                format!("`{host}` is not a host name such as films.example.org"),
            );
        }
        for origin in &gateway.cors_origins {
            self.require(
                is_origin(origin),
                "gateway.cors_origins",
                format!("`{origin}` is not an origin such as https://example.org"),
            );
        }

        for (key, addr, port) in [
            ("gateway.http_listen", &gateway.http_listen, 7480),
            ("gateway.jellyfin_listen", &gateway.jellyfin_listen, 8096),
        ] {
            let is_addr = addr.is_empty() || addr.parse::<SocketAddr>().is_ok();
            self.require(is_addr, key, format!("is not an address such as 0.0.0.0:{port}"));
        }
        for (key, url) in
            [("gateway.url", &gateway.url), ("gateway.jellyfin_url", &gateway.jellyfin_url)]
        {
            self.require(
                url.is_empty() || is_origin(url.trim_end_matches('/')),
                key,
                "is not an origin such as https://films.example.org: the library needs a host name of \
                 its own, and no path",
            );
        }
        let numbers: Vec<_> = gateway.jellyfin_version.split('.').map(str::parse::<u16>).collect();
        let is_version = matches!(numbers[..], [Ok(_), Ok(_), Ok(_)]);
        self.require(is_version, "gateway.jellyfin_version", "is not a version such as 12.1.0");

        let is_pair =
            gateway.certificate.as_os_str().is_empty() == gateway.key.as_os_str().is_empty();
        self.require(is_pair, "gateway.key", "must be set together with gateway.certificate");
        for (key, networks) in
            [("gateway.proxies", &gateway.proxies), ("gateway.vpn_networks", &gateway.vpn_networks)]
        {
            for network in networks {
                self.require(
                    parse_network(network).is_some(),
                    key,
                    format!(
                        "`{network}` is not an address or network such as 10.0.0.2 or 10.0.0.0/24"
                    ),
                );
            }
        }
        self.require(gateway.cache.0 >= 16 << 20, "gateway.cache", "must be at least 16MiB");
    }

    fn check_log_level(&mut self, filter: &str) {
        // the filter takes any other word for the name of a crate, and then logs nothing else
        let is_meant = |part: &str| {
            part.parse::<LevelFilter>().is_ok()
                || part.contains(['=', ':', '['])
                || LOG_TARGETS.contains(&part)
                || part.starts_with("vsd_")
        };
        let is_valid = !filter.is_empty()
            && filter.split(',').all(is_meant)
            && EnvFilter::try_new(filter).is_ok();
        let why = format!(
            "`{filter}` is not error, warn, info, debug, trace or a list like \
             info,vsd::upload=debug"
        );
        self.require(is_valid, "log.level", why);
    }

    fn check_storage(&mut self, storage: &StorageConfig, chunk_dirs: &[PathBuf]) {
        self.require(
            storage.dirs.len() <= DIRS_MAX,
            "storage.dirs",
            format!("more than {DIRS_MAX} directories"),
        );
        for (nth, dir) in storage.dirs.iter().enumerate() {
            let shown = dir.display();
            self.require(
                dir.is_absolute(),
                "storage.dirs",
                format!("{shown} is not an absolute path"),
            );
            self.require(
                !storage.dirs[..nth].contains(dir),
                "storage.dirs",
                format!("{shown} is listed twice"),
            );
        }

        for dir in &storage.hdd_dirs {
            self.require(
                !storage.ssd_dirs.contains(dir),
                "storage.hdd_dirs",
                format!("{} is also in storage.ssd_dirs", dir.display()),
            );
        }

        self.check_copies(storage, chunk_dirs);
        self.check_percent("storage.full_percent", storage.full_percent);
        self.check_percent("storage.warn_percent", storage.warn_percent);
        self.check_percent("storage.compact_garbage_percent", storage.compact_garbage_percent);
        for (key, rate) in [
            ("storage.scrub_rate", storage.paced_scrub_rate()),
            ("storage.compact_rate", storage.compact_rate),
        ] {
            let why = format!("must be at least {}/s", ByteSize(MAINTENANCE_RATE_MIN));
            self.require(rate.0 >= MAINTENANCE_RATE_MIN, key, why);
        }

        let intervals = Duration::from_secs(60)..=Duration::from_millis(SCRUB_DEADLINE_MS);
        let why = "must be at least 1min and at most 30d";
        self.require(intervals.contains(&storage.scrub_interval.0), "storage.scrub_interval", why);
    }

    fn check_marked_dirs(&mut self, storage: &StorageConfig, chunk_dirs: &[PathBuf]) {
        let marked = [
            ("storage.plain_dirs", &storage.plain_dirs),
            ("storage.ssd_dirs", &storage.ssd_dirs),
            ("storage.hdd_dirs", &storage.hdd_dirs),
            ("storage.drain_dirs", &storage.drain_dirs),
            ("storage.disk_names", &storage.disk_names.keys().cloned().collect()),
        ];
        for (key, dirs) in marked {
            for dir in dirs {
                self.require(
                    chunk_dirs.contains(dir),
                    key,
                    format!("{} is not in storage.dirs", dir.display()),
                );
            }
        }
    }

    fn check_copies(&mut self, storage: &StorageConfig, chunk_dirs: &[PathBuf]) {
        self.require(storage.copies <= 2, "storage.copies", "must be 0, 1 or 2");
        self.require(
            chunk_dirs.iter().any(|dir| !storage.drain_dirs.contains(dir)),
            "storage.drain_dirs",
            "cannot drain every directory in storage.dirs",
        );
        for name in storage.disk_names.values() {
            let is_valid = (1..=DISK_NAME_CHARS_MAX).contains(&name.chars().count())
                && !name.contains(char::is_control);
            let why = format!("a name must be 1 to {DISK_NAME_CHARS_MAX} printable characters");
            self.require(is_valid, "storage.disk_names", why);
        }

        let keeps_videos_whole = storage.copies == 2 || storage.gather;
        self.require(
            storage.ssd_dirs.is_empty() || !keeps_videos_whole,
            "storage.ssd_dirs",
            "it moves individual chunks between disks, so it cannot be used with storage.copies = 2 or storage.gather",
        );
    }
}
