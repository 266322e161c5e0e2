//! TLS for programs that are not ours: the certificate that they get, and a download that pauses.

use std::{
    fs,
    io::Read,
    process::{Command, Stdio},
    thread,
    time::Duration,
};

use vs_tests::{
    media::Clip,
    program::{bare, run},
    secured::{Issued, Library},
};

const NAME: &str = "videos.example.org";
/// Longer than a ping and the wait for its response, as nodes use them among themselves.
const PAUSE: Duration = Duration::from_secs(28);

/// Checks the certificate, and finds the node by the name in `gateway.url`.
fn curl(library: &Library) -> Command {
    let mut curl = bare("curl");
    curl.args(["-fsS", "--http2", "--connect-to", &format!("{NAME}:443:{}", library.node.addr())]);
    curl.arg("--cacert").arg(library.node.data_dir().join("authority.pem"));
    curl
}

fn certificate(library: &Library) -> String {
    let chain =
        run(curl(library).args(["-w", "%{certs}", &format!("https://{NAME}/ping")])).ok().out();
    chain.split("-----").nth(2).expect("it prints a certificate").to_owned()
}

#[test]
fn the_certificate_has_the_name_of_the_url_and_outlasts_a_restart() {
    let mut library = Library::start(&[&format!("gateway.url=https://{NAME}")]);
    let first = certificate(&library);

    library.restart_with(&[]);
    assert_eq!(certificate(&library), first);
    library.admin().vsctl(&["doctor", "-o", "wide"]).ok().says(&["SHA-256 fingerprint"]);
}

#[test]
fn a_download_over_http_2_survives_a_pause() {
    let library = Library::start(&[&format!("gateway.url=https://{NAME}")]);
    let video = library.admin().upload(&Clip::Heavy.path(), &[]).id;
    let link = Issued::by(library.admin(), &["share", &video, "--download"]);

    let mut curl = curl(&library);
    let mut player = curl
        .arg(format!("{}/stream", link.secret))
        .stdout(Stdio::piped())
        .spawn()
        .expect("curl starts");
    let mut download = player.stdout.take().expect("it is piped");
    let mut bytes = vec![0];
    download.read_exact(&mut bytes).expect("the download begins");

    thread::sleep(PAUSE);
    download.read_to_end(&mut bytes).expect("the pipe is readable");
    assert!(player.wait().expect("curl ends").success(), "it was cut after {} bytes", bytes.len());
    assert!(bytes == fs::read(Clip::Heavy.path()).expect("the clip is readable"));
}

#[test]
fn curl_gets_the_refusal_of_a_request_whose_body_is_still_on_its_way() {
    let library = Library::start(&[&format!("gateway.url=https://{NAME}")]);
    let url = format!("https://{NAME}/nodes");

    // Whether the response overtakes the body is a matter of chance, of about one in two.
    for _ in 0..12 {
        let answer = run(curl(&library).args(["--no-fail", "--json", "{}", &url])).ok().json();
        assert_eq!(answer["status"], 401, "{answer}");
    }
}
