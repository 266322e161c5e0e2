//! TLS: the first start on a network, join tokens, running clusters that move to it, certificates,
//! clocks and ways back in.

use std::{
    fs, io,
    net::{TcpListener, TcpStream},
    os::unix::fs::PermissionsExt,
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use rustls::{
    ClientConfig, ClientConnection, RootCertStore,
    pki_types::{CertificateDer, pem::PemObject},
};
use serde_json::Value;
use tempfile::TempDir;
use vs_client::connect::tls::PROVIDER;
use vs_core::token::{Secret, Token};
use vs_tests::{
    Cluster, FirstStart, Node, Output, Timing, Tools,
    claim::free_port,
    http,
    load::{StopOnDrop, repeat},
    media::{Clip, numbered},
    program::{self, vsd},
    repo,
    secured::{Issued, Library, PASSWORD, Tunnel, log_in, secure, token_of},
    skip,
    storage::{Video, await_healthy},
    wait::poll_slowly,
    wait::{TIMEOUT, wait_for},
};

fn folder() -> TempDir {
    TempDir::with_prefix("vs-test-").expect("a temporary folder is created")
}

fn text(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// A node that is not started yet, and its tools, which reach it on loopback.
fn node_on(ip: &str, folder: &Path) -> (Node, Tools) {
    let port = free_port();
    let mut node = Node::at(folder.join(port.to_string()), &format!("{ip}:{port}"));
    let tools = node.tools().at(&format!("127.0.0.1:{port}"));
    // tests do not depend on the machine's network
    node.add_setting(&format!("node.advertise={}", tools.endpoint()));
    (node, tools)
}

/// A handshake as a browser makes it that trusts this certificate: it checks the name and the
/// dates.
fn handshake(addr: &str, trusted_pem: &str) -> io::Result<()> {
    let mut roots = RootCertStore::empty();
    roots
        .add(CertificateDer::from_pem_slice(trusted_pem.as_bytes()).expect("it is PEM"))
        .expect("it is a certificate");
    let config =
        ClientConfig::builder_with_provider(PROVIDER.clone()).with_safe_default_protocol_versions();
    let config = config.expect("ring has them").with_root_certificates(roots).with_no_client_auth();
    let mut client =
        ClientConnection::new(Arc::new(config), "localhost".try_into().expect("it is a name"))
            .expect("a client");
    let mut stream = TcpStream::connect(addr)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    client.complete_io(&mut stream).map(drop)
}

/// Requires that a node answers a plain connection only for its probes.
#[track_caller]
fn assert_requires_tls(addr: &str) {
    assert_eq!(
        ["/readyz", "/videos"].map(|path| http::get(addr, path).map(|answer| answer.status)),
        [Some(200), Some(401)]
    );
}

#[test]
fn a_first_start_on_a_network_is_encrypted_and_tells_how_to_log_in() {
    let folder = folder();
    let (mut node, tools) = node_on("0.0.0.0", folder.path());
    node.restart();
    assert_requires_tls(tools.endpoint());
    for secret in ["admin.token", "admin.link", "tls.toml"] {
        let mode = fs::metadata(node.data_dir().join(secret))
            .expect("the file exists")
            .permissions()
            .mode();
        assert_eq!(mode & 0o777, 0o600, "{secret}");
    }
    let log = node.log();
    let token = text(&node.data_dir().join("admin.token"));
    assert!(!log.contains(token.trim()), "{log}");
    let line =
        log.lines().find_map(|line| line.split_once("log in with: ")).expect("the log tells how").1;
    tools.shell(line).ok().says(&["logged in as admin"]);
    tools.shell(&format!("vsctl context add home {} --use", tools.endpoint())).ok();
    let file = numbered(Clip::Short, 1, &node.work_dir());
    tools
        .shell(&format!("vsctl upload {} && vsplay @last --headless --no-clock", file.display()))
        .ok();
    handshake(tools.endpoint(), &text(&node.data_dir().join("authority.pem")))
        .expect("others can trust the authority");

    let link = text(&node.data_dir().join("admin.link"));
    let welcome = &link.trim()[link.find("/welcome/").expect("it is an invitation")..];
    let browser = Tunnel::to(tools.endpoint(), token.trim(), b"");
    let choose = |form: &str| {
        http::ask(browser.addr(), "POST", welcome, &[], form.as_bytes()).expect("it answers").status
    };
    let form = format!("password={PASSWORD}&again={PASSWORD}");
    assert_eq!(["password=short&again=short", &form, &form].map(choose), [400, 303, 409]);
    let recorded = node.log() + &tools.shell("vsctl audit ls -o jsonl").ok().out();
    assert!(!recorded.contains(&welcome["/welcome/".len()..]), "{recorded}");
    tools.shell("vsctl share @last").ok().says(&["only works on the machine"]);

    // neither a restart nor `insecure` opens it again, or makes a second admin token
    node.kill();
    fs::remove_file(node.data_dir().join("admin.token")).expect("the file is removed");
    node.add_setting("node.insecure=true");
    node.restart();
    assert_requires_tls(tools.endpoint());
    let tokens = tools.shell("vsctl token ls -o jsonl").ok().json_lines();
    assert_eq!(tokens.iter().map(|token| &token["kind"]).collect::<Vec<_>>(), ["session", "api"]);
    assert!(!node.data_dir().join("admin.token").exists());
}

#[test]
fn one_address_cannot_take_all_connections() {
    const LIMIT: usize = 8;
    let library = Library::start(&[&format!("limits.address_connections={LIMIT}")]);
    let addr = library.node.addr();
    let answers = || http::get(addr, "/readyz").is_some();
    wait_for("an answer", || answers().then_some(()));
    // while earlier connections are closing, some of these are refused
    let mut silent = Vec::new();
    while answers() {
        assert!(silent.len() < 4 * LIMIT, "there is no limit");
        silent.push(TcpStream::connect(addr).expect("the kernel accepts it"));
    }
    let is_open = |stream: &&TcpStream| {
        stream.set_read_timeout(Some(Duration::from_millis(100))).expect("it is not zero");
        stream.peek(&mut [0]).is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock)
    };
    let open = silent.iter().filter(is_open).count();
    assert!(open <= LIMIT, "{open} connections are open");
    drop(silent);
    wait_for("a free connection", || answers().then_some(()));
}

/// Starts a node that must not get into the cluster at this address.
fn try_join(addr: &str, token: Option<&str>) -> Output {
    let folder = folder();
    let (mut node, _) = node_on("127.0.0.1", folder.path());
    if let Some(token) = token {
        fs::write(folder.path().join("token"), token).expect("the file is written");
        node.add_setting(&format!("node.token_file={}", folder.path().join("token").display()));
    }
    let refused = node.vsd(&["serve", "--join", addr]);
    assert!(
        !refused.err.contains(&format!("--endpoint {}", node.addr())),
        "the hint leads nowhere: {refused}"
    );
    refused
}

/// Adds a node with this join token, and logs its tools in.
fn join(cluster: &mut Cluster, token: &Issued) -> usize {
    let setting = format!("node.token_file={}", token.save(cluster.tools(0)));
    let at = cluster.add_with(|_, node| node.add_setting(&setting));
    log_in(cluster.tools(at), &token_of(cluster.tools(0))).ok();
    at
}

#[test]
fn a_node_joins_only_with_a_valid_join_token_of_that_cluster() {
    let mut cluster = Cluster::start(1, &[]);
    let admin = cluster.tools(0).clone();
    let addr = cluster.node(0).addr().to_owned();
    let other = Library::start(&[]);
    let foreign = Issued::by(other.admin(), &["node", "token"]).secret;
    try_join(&addr, Some(&foreign)).fails(4, "VS-E0403").says(&["does not use TLS"]);
    secure(&cluster);
    let create = |flags: &[&str]| Issued::by(&admin, &[&["node", "token"], flags].concat());
    let brief = create(&["--ttl", "1s"]);
    let once = create(&[]);
    let reusable = create(&["--reusable", "--ttl", "never"]);
    for token in [&once, &reusable, &reusable] {
        let at = join(&mut cluster, token);
        assert_requires_tls(cluster.node(at).addr());
    }
    admin.vsctl(&["token", "revoke", &reusable.id]).ok();
    wait_for("the token to expire", || {
        admin.items(&["token", "ls"]).iter().all(|token| token["id"] != brief.id).then_some(())
    });

    admin.vsctl(&["user", "add", "eve", "--role", "admin"]).ok();
    let eve = Issued::by(&admin, &["token", "create", "--user", "eve"]).save(&admin);
    let demoted = create(&["--token-file", &eve]);
    admin.vsctl(&["user", "set", "eve", "--role", "viewer"]).ok();
    let wrong =
        Token { secret: Secret([7; 32]), ..once.secret.parse().expect("it is a token") }.reveal();
    for (token, why) in [
        (None, "requires a join token"),
        (Some(&once.secret), "used"),
        (Some(&reusable.secret), "was revoked"),
        (Some(&brief.secret), "has expired"),
        (Some(&demoted.secret), "no longer an admin"),
        (Some(&wrong), "is not recognized"),
        (Some(&token_of(&admin)), "an account token"),
    ] {
        try_join(cluster.node(1).addr(), token.map(String::as_str))
            .fails(4, "VS-E0402")
            .says(&[why, "node token"]);
    }
    try_join(&addr, Some(&once.secret[..100])).fails(4, "VS-E0402").says(&["truncated"]);
    try_join(&addr, Some(&foreign))
        .fails(4, "VS-E0403")
        .says(&["no secret was sent", "node token"]);
    assert_eq!(admin.items(&["node", "ls"]).len(), 4);
    wait_for("the refusals to be audited", || {
        let refused = admin.items(&["audit", "ls", "--refused"]);
        refused
            .iter()
            .any(|entry| entry["action"] == "Peer/Join" && entry["token"] == reusable.id)
            .then_some(())
    });

    // a member needs its token no more
    cluster.kill(3);
    cluster.restart(3);
    assert_eq!(cluster.tools(3).ls(&[]), [Value::Null; 0]);
}

/// Calls the node at `addr` with the certificate of another node.
fn call_as(node: &Node, addr: &str) -> Output {
    vsd(&["admin-token", "--listen", addr], &node.data_dir())
}

#[test]
fn only_the_certificate_of_a_member_counts_and_a_removed_node_needs_a_new_token() {
    let mut cluster = Cluster::start(1, &[]);
    secure(&cluster);
    let admin = cluster.tools(0).clone();
    let addr = cluster.node(0).addr().to_owned();
    let at = join(&mut cluster, &Issued::by(&admin, &["node", "token"]));
    call_as(cluster.node(at), &addr).ok();
    admin.vsctl(&["node", "rm", "n2", "--yes"]).ok();
    call_as(cluster.node(at), &addr).fails(4, "VS-E0401").says(&["n2 was removed"]);
    cluster.kill(at);

    // a certificate for n1 that this cluster's authority did not sign
    let other = Library::start(&[]);
    let file = cluster.node(0).data_dir().join("tls.toml");
    let mut forged: toml_edit::DocumentMut = text(&file).parse().expect("it is TOML");
    forged["authority"]["key"] =
        toml_edit::value(rcgen::KeyPair::generate().expect("a key is made").serialize_pem());
    fs::write(other.node.data_dir().join("tls.toml"), forged.to_string())
        .expect("the file is written");
    let tokens = admin.items(&["token", "ls"]);
    let refused = call_as(&other.node, &addr);
    assert!(
        refused.code != 0 && refused.stdout.is_empty() && admin.items(&["token", "ls"]) == tokens,
        "{refused}"
    );

    let node = cluster.node(at);
    node.vsd(&["rejoin", &addr]).fails(4, "VS-E0402").says(&["node token"]);
    let token_file =
        format!("node.token_file={}", Issued::by(&admin, &["node", "token"]).save(&admin));
    cluster.node_mut(at).add_setting(&token_file);
    cluster.node(at).vsd(&["rejoin", &addr]).ok().says(&["is now n3"]);
    cluster.restart(at);
    wait_for("the node to be up", || cluster.state("n3", at).filter(|state| state == "up"));
}

#[test]
fn a_running_cluster_moves_to_tls_under_load_and_then_survives_its_leader() {
    let mut cluster = Cluster::start_timed(3, Timing::StandardElections, &[]);
    let admin = cluster.any_node();
    let work_dir = cluster.work_dir();
    let reader = admin.other_user("reader");
    let writer = admin.other_user("writer");
    let video = Video::store(&admin, &numbered(Clip::Tiny, 0, &work_dir), &[]);
    let is_stopped = AtomicBool::new(false);
    let reads = AtomicU64::new(0);
    let writes = AtomicU64::new(0);
    let mut ids = vec![video.id.clone()];
    thread::scope(|scope| {
        let _stop = StopOnDrop(&is_stopped);
        let write =
            |turn| ids.push(writer.upload(&numbered(Clip::Short, turn + 1, &work_dir), &[]).id);
        let read = |_| _ = reader.vsctl(&["download", "--force", &video.id, "copy.mp4"]).ok();
        let clients = [
            scope.spawn(repeat(&is_stopped, &reads, read)),
            scope.spawn(repeat(&is_stopped, &writes, write)),
        ];
        // until each client has begun and ended something new
        let await_turns = || {
            let before = [&reads, &writes].map(|count| (count, count.load(Ordering::SeqCst)));
            let is_done =
                || before.iter().all(|(count, before)| count.load(Ordering::SeqCst) >= before + 2);
            wait_for("the clients", || {
                (is_done() || clients.iter().any(|client| client.is_finished())).then_some(())
            });
        };
        admin.vsctl(&["cluster", "secure", "--prepare", "--yes"]).ok();
        for client in [&reader, &writer] {
            log_in(client, &token_of(&admin)).ok();
        }
        await_turns();
        assert_eq!(
            admin.other_user("late").vsctl(&["show", &video.id]).code,
            0,
            "no log-in is required yet"
        );
        secure(&cluster);
        await_turns();
    });
    cluster.endpoints().iter().for_each(|addr| assert_requires_tls(addr));
    assert_eq!(admin.ls(&["--limit", "1000"]).len(), ids.len());

    let leader = cluster.await_leader();
    cluster.kill(leader);
    let _ = cluster.await_leader_among(&cluster.others(leader));
    video.assert_reads(&admin);
    let later = Video::store_when_available(&admin, &numbered(Clip::Short, 0, &work_dir));
    cluster.restart(leader);
    await_healthy(&admin, &[&video, &later]);
    later.assert_reads(cluster.tools(leader));
    cluster.assert_replicas_agree();
    cluster.assert_raft_safety();
}

/// Unpacks what a build without TLS stored, and returns what it must show.
fn unpack(build: &str, name: &str) -> (TempDir, Value) {
    let fixture = repo::root().join("tests/fixtures").join(build);
    let stored = folder();
    let archive = fixture.join(name).with_extension("tar.gz");
    program::run(program::bare("tar").arg("-xzf").arg(archive).arg("-C").arg(stored.path())).ok();
    let expected: Value =
        serde_json::from_str(&text(&fixture.join("expected.json"))).expect("it is JSON");
    (stored, expected[name].clone())
}

#[track_caller]
fn assert_reads_stored(tools: &Tools, expected: &Value) {
    let videos = expected["videos"]
        .as_array()
        .expect("videos are a list")
        .iter()
        .map(|video| &video["shown"]);
    let ready: Vec<_> = videos.filter(|shown| shown["status"] == "ready").collect();
    assert_eq!(tools.ls(&[]).len(), ready.len());
    for shown in ready {
        let id = shown["id"].as_str().expect("an id is text");
        assert_eq!(tools.download(id, &tools.home().join("back")), shown["sha256"]);
        tools.vsplay(&[id, "--headless", "--no-clock"]).ok();
    }
}

#[test]
fn a_cluster_of_an_earlier_release_moves_to_tls_and_starts_again() {
    let (stored, expected) = unpack("cf8cab9", "five-nodes");
    let stored_node = |(id, addr): (&String, &Value)| {
        let addr = addr.as_str().expect("an address is text");
        wait_for("the stored address to be free", || TcpListener::bind(addr).ok().map(drop));
        let node = Node::at(stored.path().join(format!("home-of-{id}")), addr);
        fs::rename(stored.path().join(id), node.data_dir()).expect("the folder is moved");
        node
    };
    let mut nodes: Vec<_> = expected["nodes"]
        .as_object()
        .expect("nodes are an object")
        .iter()
        .map(stored_node)
        .collect();

    let tools = nodes[0].tools().clone();
    let start = |nodes: &mut [Node]| {
        nodes.iter_mut().for_each(Node::launch);
        nodes.iter_mut().for_each(Node::await_ready);
        tools.await_available();
    };

    start(&mut nodes);
    tools.vsctl(&["cluster", "secure", "--yes"]).ok();

    nodes.iter_mut().for_each(Node::kill);
    start(&mut nodes);
    nodes.iter().for_each(|node| assert_requires_tls(node.addr()));
    assert_reads_stored(&tools, &expected);
    tools.vsctl(&["cluster", "verify"]).ok();
}

#[test]
fn a_node_of_an_earlier_release_is_opened_to_a_network() {
    for build in ["cf8cab9", "1c6f023", "e94d0a2"] {
        let (stored, expected) = unpack(build, "one-node");
        let (mut node, tools) = node_on("0.0.0.0", stored.path());
        fs::rename(stored.path().join("n1"), node.data_dir()).expect("the folder is moved");
        node.restart();
        assert_requires_tls(tools.endpoint());
        log_in(&tools, &text(&node.data_dir().join("admin.token"))).ok();
        assert_reads_stored(&tools, &expected);
        poll_slowly("the version to rise under TLS", || {
            let status = tools.vsctl(&["cluster", "upgrade", "status", "-o", "json"]).ok().json();
            (status["can_go_back"] == false).then_some(())
        });
    }
}

#[test]
fn whoever_has_the_data_directory_gets_back_in_and_clients_accept_a_new_authority_only_on_purpose()
{
    let mut library = Library::start(&[]);
    let admin = library.admin().clone();
    let rescuer = library.admin().other_user("rescuer");
    let eva = library.add_user("eva", "viewer");
    let id = admin.upload(&Clip::Short.path(), &[]).id;
    let lost = admin
        .items(&["token", "ls"])
        .into_iter()
        .find(|token| token["user"] == "admin")
        .expect("it is listed");
    admin.vsctl(&["token", "revoke", lost["id"].as_str().expect("an id is text")]).ok();
    admin.vsctl(&["user", "ls"]).fails(4, "VS-E0402");
    log_in(&rescuer, &library.node.vsd(&["admin-token"]).ok().out())
        .ok()
        .says(&["logged in as admin"]);
    assert_eq!(rescuer.items(&["user", "ls"]).len(), 2);
    let file = admin.home().join("admin.token");
    let mut to_file = library.node.vsd_command(&["admin-token"]);
    assert!(
        to_file
            .stdout(fs::File::create(&file).expect("it is created"))
            .status()
            .expect("vsd runs")
            .success()
    );
    assert_eq!(fs::metadata(&file).expect("the file exists").permissions().mode() & 0o777, 0o600);

    library.node.kill();
    library.node.vsd(&["admin-token"]).fails(7, "VS-E0702").says(&["start the node"]);
    fs::remove_file(library.node.data_dir().join("tls.toml")).expect("the file is removed");
    library.node.restart();
    assert_requires_tls(library.node.addr());
    eva.vsctl(&["ls"]).fails(4, "VS-E0403").says(&["no secret was sent", "vsctl context accept"]);
    eva.shell("vsctl context accept").fails(12, "VS-E1201");
    eva.vsplay(&[&id, "--headless", "--no-clock"]).fails(4, "VS-E0403");
    eva.shell("vsctl context accept --yes").ok();
    eva.vsplay(&[&id, "--headless", "--no-clock"]).ok();
}

#[test]
fn one_node_of_a_cluster_with_tls_recovers_with_its_accounts_and_another_comes_back() {
    let mut cluster = Cluster::start(3, &[]);
    secure(&cluster);
    let admin = cluster.tools(2).clone();
    let video = Video::store(&admin, &numbered(Clip::Short, 1, &cluster.work_dir()), &[]);
    await_healthy(&admin, &[&video]);
    let recover = |node: &Node| vsd(&["recover", "--force-new-cluster", "--yes"], &node.data_dir());
    cluster.terminate(2);
    recover(cluster.node(2)).fails(6, "VS-E0601").says(&["3 of 3 voters"]);
    cluster.kill_all(&[0, 1]);
    recover(cluster.node(2)).ok();
    cluster.restart(2);
    assert_requires_tls(cluster.node(2).addr());
    video.assert_reads(&admin);

    let survivor = cluster.advertised_addr(2).to_owned();
    let token = Issued::by(&admin, &["node", "token"]);
    cluster.node_mut(1).set_first_start(FirstStart::Join(survivor));
    cluster.node_mut(1).add_setting(&format!("node.token_file={}", token.save(&admin)));
    cluster.restart(1);
    cluster.tools(1).await_available();
    video.assert_reads(cluster.tools(1));
}

#[test]
fn an_own_certificate_is_for_browsers_and_is_read_again_when_it_changes() {
    let folder = folder();
    let [certificate, key] = ["certificate.pem", "key.pem"].map(|name| folder.path().join(name));
    let [(old, old_key), (new, new_key)] = [(); 2].map(|()| {
        let made = rcgen::generate_simple_self_signed(["localhost".to_owned()])
            .expect("a certificate is made");
        (made.cert.pem(), made.signing_key.serialize_pem())
    });
    let write = |path: &Path, pem: &str| fs::write(path, pem).expect("the file is written");
    write(&certificate, &old);
    write(&key, &old_key);
    let mut library = Library::start(&[
        &format!("gateway.certificate={}", certificate.display()),
        &format!("gateway.key={}", key.display()),
    ]);
    let trusted = || [&old, &new].map(|pem| handshake(library.node.addr(), pem).is_ok());
    assert_eq!(trusted(), [true, false]);
    write(&certificate, &new);
    assert_eq!(trusted(), [true, false], "its key is not there yet");
    write(&key, &new_key);
    assert_eq!(trusted(), [false, true]);
    library.admin().vsctl(&["ls"]).ok();

    library.node.kill();
    write(&key, &old_key);
    library.node.vsd(&["serve"]).fails(3, "VS-E0301").says(&["key.pem", "gateway.certificate"]);
}

/// The variables that shift the clock of a process, if faketime is installed.
fn shifted_clock(offset: &str) -> Option<[String; 3]> {
    let folders = fs::read_dir("/usr/lib").ok()?.flatten();
    let library = folders
        .map(|folder| folder.path().join("faketime/libfaketime.so.1"))
        .find(|path| path.exists())?;
    Some([
        format!("LD_PRELOAD={}", library.display()),
        format!("FAKETIME={offset}"),
        "FAKETIME_DONT_FAKE_MONOTONIC=1".to_owned(),
    ])
}

#[test]
fn a_wrong_clock_is_explained_to_clients_and_does_not_split_the_cluster() {
    let (Some(ahead), Some(behind)) = (shifted_clock("+1500d"), shifted_clock("-1500d")) else {
        skip("faketime is not installed");
        return;
    };
    let mut cluster = Cluster::start(3, &[]);
    secure(&cluster);
    let admin = cluster.tools(0).clone();
    let token = Issued::by(&admin, &["token", "create"]).secret;
    for (clock, what) in [(&ahead, "has expired"), (&behind, "is not valid yet")] {
        admin
            .shell(&format!("{} vsctl ls", clock.join(" ")))
            .fails(4, "VS-E0403")
            .says(&[what, "clock", "date -u"]);
    }

    let entries = admin.items(&["audit", "ls"]);
    cluster.kill(2);
    cluster.node_mut(2).run_by(&["env", &ahead[0], &ahead[1], &ahead[2]]);
    cluster.restart(2);
    cluster.tools(2).vsctl(&["ls"]).fails(4, "VS-E0403").says(&["is not valid yet", "clock"]);
    // the quorum needs the node with the wrong clock
    cluster.kill(1);
    admin.await_available();
    let program = admin.other_user("program");
    log_in(&program, &token).ok();
    Video::store_when_available(&program, &numbered(Clip::Short, 1, &cluster.work_dir()))
        .assert_reads(&program);
    assert!(admin.items(&["audit", "ls"]).ends_with(&entries), "it does not expire the audit log");
}
