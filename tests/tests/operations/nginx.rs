//! The samples in `config/deploy` in the real nginx, in front of three nodes: `make deployment`.

use std::fs;

use vs_tests::{
    Cluster,
    claim::{free_port, free_ports},
    http,
    line::{must, text, vsctl},
    media::Clip,
    program, repo,
    secured::{Issued, secure, token_of},
    servers::OutsideServer,
    wait::wait_for,
};

use crate::{
    live::stream::{AS_IT_IS, CLIP_FRAMES, Stream, send},
    media::encoding::{get, source_video, urls},
};

/// The clients' address numbers, enough for each of three gateways to get a client.
const CLIENTS: std::ops::Range<u8> = 2..50;

struct Nginx(OutsideServer);

/// Where nginx takes streams, and the addresses that it passes them on to.
struct Rtmp {
    port: u16,
    nodes: Vec<String>,
}

impl Nginx {
    /// Only the addresses and the paths of the samples are replaced.
    fn start(first_gateway_port: u16, rtmp: Option<Rtmp>) -> Self {
        let mut server = OutsideServer::new("nginx");
        let folder = server.data_dir().display().to_string();
        let adapt = |sample: &str, port: u16, nodes: &[String]| {
            let mut text = repo::text(&format!("config/deploy/{sample}")).expect("it is text");
            for path in ["/etc/letsencrypt/live/films.example.org", "/var/log/nginx", "/var/cache"]
            {
                text = text.replace(path, &folder);
            }
            for (at, node) in nodes.iter().enumerate() {
                for sample_port in [7480, 1935] {
                    text = text.replace(&format!("10.0.0.{}:{sample_port}", 11 + at), node);
                }
            }
            assert!(!text.contains("10.0.0."), "{text}");

            let listen = format!("listen 127.0.0.1:{port}");
            text.replace("listen 443", &listen).replace("listen 1935", &listen)
        };

        let gateways = [0, 1, 2].map(|at| format!("127.0.0.1:{}", first_gateway_port + at));
        let site = adapt("nginx.conf", server.port, &gateways);
        let rtmp = rtmp.map(|Rtmp { port, nodes }| adapt("nginx-rtmp.conf", port, &nodes));

        let made =
            rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("it is made");
        for (name, text) in [
            ("site.conf", site),
            ("rtmp.conf", rtmp.unwrap_or_default()),
            ("fullchain.pem", made.cert.pem()),
            ("privkey.pem", made.signing_key.serialize_pem()),
        ] {
            fs::write(server.data_dir().join(name), text).expect("the file is written");
        }
        server.start();
        Self(server)
    }

    /// Asks from `127.0.0.CLIENT`. Returns the body, or else the status.
    fn get(&self, client: u8, token: Option<&str>, path: &str) -> Result<Vec<u8>, u16> {
        let body = self.0.data_dir().join("body");
        let mut curl = program::bare("curl");
        curl.args(["-sS", "--path-as-is", "-w", "%{http_version} %{http_code}", "-o"]).arg(&body);
        curl.arg("--cacert").arg(self.0.data_dir().join("fullchain.pem"));
        curl.args(["--interface", &format!("127.0.0.{client}")]);
        curl.args(token.into_iter().flat_map(|token| ["--oauth2-bearer", token]));
        curl.arg(format!("https://127.0.0.1:{}{path}", self.0.port));

        let said = program::run(&mut curl).ok().out();
        let status = said.strip_prefix("2 ").expect("it speaks HTTP/2");
        match status.parse().expect("it is a status") {
            200 => Ok(fs::read(body).expect("curl has written it")),
            status => Err(status),
        }
    }
}

#[test]
#[ignore = "needs nginx; run by `make deployment`"]
fn pieces_are_cached_for_all_viewers_and_reach_nobody_else() {
    let first_port = free_ports(3);
    let mut cluster = Cluster::start_with(3, &["gateway.proxies=127.0.0.1"], |at, node| {
        node.add_setting(&format!(
            "gateway.http_listen=127.0.0.1:{}",
            usize::from(first_port) + at
        ));
    });
    let tools = &cluster.tools(0).clone();
    let private = tools.upload(&source_video(cluster.node(0), 4), &[]).id;
    let public = tools.upload(&Clip::Short.path(), &[]).id;
    let file = urls(cluster.node(0), &private, "v0").remove(1);
    let piece = Ok(get(cluster.node(0), &private, &file));
    let path = &format!("/videos/{private}/{file}");

    secure(&cluster);
    must(tools, &format!("video viewers {private} admin"));
    must(tools, "user add ben --role viewer");
    let ben = Issued::by(tools, &["token", "create", "--user", "ben"]).secret;
    let link = Issued::by(tools, &["share", &private]);
    let admin = token_of(tools);
    let nginx = Nginx::start(first_port, None);
    let served_by = |cluster: &Cluster| {
        cluster.all().into_iter().map(|at| served_bytes(first_port, at, &admin)).collect::<Vec<_>>()
    };

    let by_link = &format!("{}/{file}", link.path());
    assert!(nginx.get(2, Some(&admin), path) == piece && nginx.get(2, None, by_link) == piece);
    let before = served_by(&cluster);
    for client in CLIENTS {
        assert!(
            nginx.get(client, Some(&admin), path) == piece
                && nginx.get(client, None, by_link) == piece
        );
    }
    assert_eq!(served_by(&cluster), before, "the cache has answered");

    assert_eq!(nginx.get(2, None, path).err(), Some(401));
    for other_way in [
        path.clone(),
        format!("{path}?a"),
        format!("/videos/{public}/{file}"),
        format!("/videos/{public}/../{private}/{file}"),
    ] {
        assert_eq!(nginx.get(2, Some(&ben), &other_way).err(), Some(404), "{other_way}");
    }
    must(tools, &format!("share revoke {} --yes", link.id));
    wait_for("the gateway to hear of it", || {
        nginx.get(2, None, &format!("{}/master.m3u8", link.path())).err()
    });
    assert_eq!(nginx.get(2, None, by_link).err(), Some(401));

    let download = format!("/videos/{public}/stream");
    let all_download =
        || CLIENTS.map(|client| nginx.get(client, Some(&ben), &download)).all(|it| it.is_ok());
    assert!(all_download());
    assert!(
        served_by(&cluster).iter().zip(before).all(|(now, before)| *now > before),
        "each has clients"
    );
    cluster.kill(2);
    assert!(all_download());
}

#[test]
#[ignore = "needs nginx; run by `make deployment`"]
fn a_publisher_reaches_a_node_that_is_up() {
    let mut cluster = Cluster::start_with(3, &[], |_, _| {});
    let tools = &cluster.tools(0).clone();
    let stream = Stream::create(tools, "Lesson");

    let shown = vsctl(tools, "live show Lesson -o json").ok().json();
    let servers = shown["rtmp_servers"].as_array().expect("it is a list");
    let addresses = servers.iter().filter_map(|url| text(url).split('/').nth(2));
    let port = free_port();
    let rtmp = Rtmp { port, nodes: addresses.map(str::to_owned).collect() };
    let _nginx = Nginx::start(free_ports(3), Some(rtmp));

    // Of three connections, nginx offers one to each node first.
    cluster.kill(2);
    for takes in 1..=3 {
        send(&format!("rtmps://127.0.0.1:{port}/live/{}", stream.key), AS_IT_IS).ok();
        stream.until("the take", |row| row["takes"] == takes && row["reconnecting"] == true);
    }
    assert_eq!(stream.end(), 3 * CLIP_FRAMES);
}

fn served_bytes(first_port: u16, at: usize, token: &str) -> u64 {
    let addr = format!("127.0.0.1:{}", usize::from(first_port) + at);
    let answer =
        http::ask(&addr, "GET", "/health", &[("authorization", &format!("Bearer {token}"))], &[]);
    answer.expect("it answers").json()["totals"]["served_bytes"].as_u64().expect("it is a number")
}
