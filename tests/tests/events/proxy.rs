//! Outbound requests follow `https_proxy` and `http_proxy`, with tinyproxy on loopback.
//!
//! Only the proxy can resolve the name of the receiver, so whatever arrives under it has passed the proxy.

use std::{
    fs,
    io::{BufRead, BufReader},
    net::{TcpListener, TcpStream},
    path::Path,
    process::{Child, Stdio},
};

use vs_tests::{
    Node,
    line::{must, vsctl},
    program::{bare, run, start},
    skip,
    wait::wait_for,
};

use super::receiver::Receiver;

const NAME: &str = "receiver.test";

struct Tinyproxy {
    process: Child,
    url: String,
}

impl Tinyproxy {
    /// `None` where it is missing, or cannot get a file of hosts of its own.
    fn start(folder: &Path) -> Option<Self> {
        if run(bare("sh").args(["-c", "command -v tinyproxy"])).code != 0 {
            skip("tinyproxy is missing");
            return None;
        }
        if run(bare("unshare").args(["--map-root-user", "--mount", "true"])).code != 0 {
            skip("mounting is not allowed");
            return None;
        }

        let addr = TcpListener::bind("127.0.0.1:0")
            .and_then(|free| free.local_addr())
            .expect("a port is free");
        let config = format!("Listen 127.0.0.1\nPort {}\nBasicAuth me secret\n", addr.port());
        fs::write(folder.join("proxy.conf"), config).expect("it is written");
        fs::write(folder.join("hosts"), format!("127.0.0.1 {NAME}\n")).expect("it is written");

        let script = "mount --bind hosts /etc/hosts && exec tinyproxy -d -c proxy.conf";
        let mut command = bare("unshare");
        command.args(["--map-root-user", "--mount", "sh", "-c", script]).current_dir(folder);
        let process = command.stdout(Stdio::null()).spawn().expect("it starts");
        let proxy = Self { process, url: format!("http://me:secret@{addr}") };
        wait_for("the proxy", || TcpStream::connect(addr).ok());
        Some(proxy)
    }
}

impl Drop for Tinyproxy {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn restart_with(node: &mut Node, variables: &[&str]) {
    node.kill();
    node.run_by(&[&["env"], variables].concat());
    node.restart();
}

#[test]
fn requests_pass_the_proxy_with_and_without_tls() {
    let mut node = Node::start(&[]);
    let Some(proxy) = Tinyproxy::start(&node.work_dir()) else { return };
    restart_with(
        &mut node,
        &[&format!("http_proxy={}", proxy.url), &format!("HTTPS_PROXY={}", proxy.url)],
    );

    let certificate = rcgen::generate_simple_self_signed([NAME.to_owned()]).expect("it is made");
    let pem = node.work_dir().join("receiver.pem");
    fs::write(&pem, certificate.cert.pem()).expect("it is written");

    let plain = ("plain", Receiver::start(None), String::new());
    let secured =
        ("tls", Receiver::start(Some(&certificate)), format!(" --ca-file {}", pem.display()));
    for (name, receiver, flags) in [plain, secured] {
        let url = receiver.url.replace("127.0.0.1", NAME);
        must(node.tools(), &format!("notify add {url} --name {name}{flags}"));

        let request = receiver.take(1).remove(0);
        assert!(!request.headers.contains_key("proxy-authorization"), "{name}");
    }
}

#[test]
fn loopback_is_reached_without_the_proxy() {
    let mut node = Node::start(&[]);
    let closed = TcpListener::bind("127.0.0.1:0")
        .and_then(|free| free.local_addr())
        .expect("a port is free");
    restart_with(&mut node, &[&format!("http_proxy=http://me:secret@{closed}")]);
    let receiver = Receiver::start(None);

    must(node.tools(), &format!("notify add {}", receiver.url.replace("127.0.0.1", "localhost")));
    assert!(!receiver.take(1)[0].headers.contains_key("proxy-authorization"));

    let refused =
        vsctl(node.tools(), &format!("notify add http://{NAME}/topic --name far")).exits_nonzero();
    refused.says(&[&format!("cannot connect to the proxy {closed}"), "no_proxy"]);
    assert!(!refused.into_inner().err.contains("secret"));
}

#[test]
fn a_backup_to_s3_asks_the_proxy_for_a_tunnel() {
    let node = Node::start(&[]);
    let proxy = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let mut backup = node.tools().command("vsctl");
    backup
        .args("backup create s3://films/home --url https://s3.test --region us-east-1".split(' '));
    backup.envs([("AWS_ACCESS_KEY_ID", "x"), ("AWS_SECRET_ACCESS_KEY", "x")]);
    backup.env("https_proxy", format!("http://{}", proxy.local_addr().expect("it is bound")));
    let running = start(&mut backup, None);

    proxy.set_nonblocking(true).expect("it is set");
    let (socket, _) = wait_for("a connection to the proxy", || proxy.accept().ok());
    let request = BufReader::new(socket).lines().next().expect("a line").expect("it is text");
    running.kill();
    assert_eq!(request, "CONNECT s3.test:443 HTTP/1.1");
}
