//! The sample in `config/deploy` in the real Caddy, in front of one node: `make deployment`.

use std::fs;

use vs_tests::{
    Output,
    claim::free_port,
    media::Clip,
    program, repo,
    secured::{Issued, Library, token_of},
    servers::OutsideServer,
    wait::wait_for,
};

use crate::browsing::household::id_of;

const HOST: &str = "films.example.org";

struct Caddy(OutsideServer);

impl Caddy {
    /// Only the ports of the sample are replaced.
    fn start(gateway_port: u16) -> Self {
        let mut server = OutsideServer::new("caddy");
        let site = repo::text("config/deploy/Caddyfile")
            .expect("it is text")
            .replace(HOST, &format!("{HOST}:{}", server.port))
            .replace(":7480", &format!(":{gateway_port}"));
        fs::write(server.data_dir().join("site"), site).expect("the file is written");
        server.start();

        let caddy = Self(server);
        wait_for("the certificate", || (caddy.curl("/login", &[]).code == 0).then_some(()));
        caddy
    }

    /// Fails for a status of 400 or more.
    fn curl(&self, path: &str, args: &[&str]) -> Output {
        let port = self.0.port;
        let mut curl = program::bare("curl");
        curl.arg("--cacert").arg(self.0.data_dir().join("caddy/pki/authorities/local/root.crt"));
        curl.args(["-fsS", "--resolve", &format!("{HOST}:{port}:127.0.0.1")]);
        program::run(curl.args(args).arg(format!("https://{HOST}:{port}{path}")))
    }
}

#[test]
#[ignore = "needs Caddy; run by `make deployment`"]
fn a_video_goes_in_and_out_through_caddy_and_reaches_no_stranger() {
    let port = free_port();
    let listen = format!("gateway.http_listen=127.0.0.1:{port}");
    let library = Library::start(&[&listen, "gateway.proxies=127.0.0.1"]);
    let admin = library.admin();
    let caddy = Caddy::start(port);
    let token = token_of(admin);
    let as_admin = |path: &str, args: &[&str]| {
        caddy.curl(path, &[&["--oauth2-bearer", &token], args].concat()).ok()
    };

    // Finder sends a file without its length.
    let file = Clip::Short.path().display().to_string();
    as_admin("/dav/Clip.mp4", &["-T", &file, "-H", "Transfer-Encoding: chunked", "--http1.1"]);
    let original = fs::read(&file).expect("the file is there");
    assert!(as_admin("/dav/Clip.mp4", &[]).stdout == original);
    assert_eq!(as_admin("/dav/Clip.mp4", &["--range", "4-7"]).out(), "ftyp");

    let id = id_of(admin, "Clip");
    caddy.curl(&format!("/videos/{id}/master.m3u8"), &[]).exits_nonzero().says(&["401"]);
    let link = Issued::by(admin, &["share", &id]);
    let playlist = wait_for("the playlist", || {
        let answer = caddy.curl(&format!("{}/master.m3u8", link.path()), &["--include"]);
        (answer.code == 0).then_some(answer)
    });
    playlist.ok().says(&["strict-transport-security", "#EXT-X-STREAM-INF"]);
}
