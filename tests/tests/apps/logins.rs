//! Finding the library, logging in and out, and the limits of the port.

use std::{
    io::{BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpStream, UdpSocket},
};

use serde_json::{Value, json};
use vs_tests::{
    Cluster, Node,
    line::{must, text, vsctl},
    media::Clip,
    secured::{Library, secure, token_of, typing},
    wait::{TIMEOUT, wait_for},
};

use super::app::{App, pick};

/// The WebSocket of an app, which only listens.
struct Socket(BufReader<TcpStream>);

impl Socket {
    fn open(app: &App) -> Self {
        let mut stream = TcpStream::connect(&app.addr).expect("it listens");
        stream.set_read_timeout(Some(TIMEOUT)).expect("it is open");
        let upgrade = "connection: Upgrade\r\nupgrade: websocket\r\nsec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==";
        write!(
            stream,
            "GET /socket?ApiKey={} HTTP/1.1\r\nhost: tv\r\n{upgrade}\r\n\r\n",
            app.token
        )
        .expect("it is sent");

        // The key and its response are the example of RFC 6455.
        let mut reader = BufReader::new(stream);
        let head: String =
            reader.by_ref().lines().map_while(Result::ok).take_while(|it| !it.is_empty()).collect();
        assert!(head.contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="), "{head}");
        Self(reader)
    }

    /// The next message, which has to be short. `None` once the socket is closed.
    fn next(&mut self) -> Option<Value> {
        let mut bytes = self.0.by_ref().bytes().map(|byte| byte.expect("it comes in time"));
        let length = bytes.nth(1)?;
        let message: Value =
            serde_json::from_slice(&Vec::from_iter(bytes.take(length.into()))).expect("it is JSON");
        assert!(message["MessageId"].is_string(), "{message}");
        Some(message)
    }
}

#[test]
fn the_port_is_found_and_used_only_once_the_library_has_accounts() {
    let app = App::at_new_port();
    let node = Node::start(&[&app.setting(), "gateway.jellyfin_url=http://films.lan:8096"]);
    assert_eq!(["/System/Info/Public", "/Items"].map(|path| app.status(path)), [403, 403]);
    assert!(
        vsctl(node.tools(), "doctor -o json")
            .ok()
            .out()
            .contains("require a library with accounts")
    );

    must(node.tools(), "cluster secure --yes");
    assert!(vsctl(node.tools(), "doctor").ok().out().contains("type http://films.lan:8096 into"));

    let ip = app.addr.parse::<SocketAddr>().expect("it is an address").ip();
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a port is free");
    socket.set_read_timeout(Some(TIMEOUT)).expect("it is open");
    socket.send_to(b"who is JellyfinServer?", (ip, 7359)).expect("it is sent");
    let mut datagram = [0; 1_024];
    let length = socket.recv(&mut datagram).expect("it answers");

    let id = &app.get("/System/Info/Public")["Id"];
    let expected = json!({ "Address": "http://films.lan:8096", "Id": id, "Name": "V-Stack" });
    assert_eq!(serde_json::from_slice(&datagram[..length]).ok(), Some(expected));
}

#[test]
fn a_device_is_listed_and_its_login_ends_when_it_is_revoked_or_the_password_changes() {
    let app = App::at_new_port();
    let mut library = Library::start(&[&app.setting(), "limits.failed_logins_per_min=2"]);
    let eva = library.add_user("eva", "viewer");
    let tv = app.log_in("eva");
    let phone = app.quick_connect(&eva, "eva");

    let page = library.ask_with(&token_of(&eva), "GET", "/apps").text();
    assert!(
        page.contains(&format!("http://{}", app.addr)) && page.contains("Tester on Sofa"),
        "{page}"
    );

    // Only an app of the same account controls the TV.
    let mut socket = Socket::open(&tv);
    assert_eq!(socket.next().expect("it greets")["MessageType"], "ForceKeepAlive");
    let pause = format!("/Sessions/{}/Playing/Pause", pick(&phone.get("/Sessions"), "/1/Id"));
    let of_admin = app.quick_connect(library.admin(), "admin");
    assert_eq!(pick(&of_admin.get("/Sessions"), "/1"), "-");
    assert_eq!(of_admin.ask("POST", &pause, &Value::Null).status, 404);
    phone.post(&pause, &Value::Null);
    assert_eq!(socket.next().expect("it is passed on")["Data"]["Command"], "Pause");

    let tokens = eva.items(&["token", "ls"]);
    let listed =
        tokens.iter().find(|token| token["label"] == "Tester on Sofa").expect("it is listed");
    assert_eq!((&listed["kind"], &listed["expires_at"]), (&json!("app"), &Value::Null));
    let bearer = format!("Bearer {}", token_of(&eva));
    let _ = library.ask(
        "POST",
        "/apps",
        &[("authorization", &bearer)],
        &format!("id={}", text(&listed["id"])),
    );
    assert_eq!([tv.status("/Users/Me"), phone.status("/Users/Me")], [401, 200]);
    assert_eq!(socket.next(), None);

    typing(library.admin(), &["user", "set", "eva", "--password-stdin"], "another-password").ok();
    assert_eq!(phone.status("/Users/Me"), 401);

    let guess = json!({ "Username": "eva", "Pw": "guessed" });
    assert!((0..20).any(|_| app.ask("POST", "/Users/AuthenticateByName", &guess).status == 429));
    library.restart_with(&["limits.token_requests_per_s=1"]);
    assert!((0..200).any(|_| of_admin.status("/Users/Me") == 429));
}

#[test]
fn codes_tokens_and_keys_work_at_every_gateway_and_playing_needs_no_quorum() {
    let ports = [App::at_new_port(), App::at_new_port()];
    let mut cluster =
        Cluster::start_with(2, &[], |at, node| node.add_setting(&ports[at].setting()));
    secure(&cluster);
    let id = cluster.tools(0).upload(&Clip::Short.path(), &["--title", "Short"]).id;

    let begun = ports[1].post("/QuickConnect/Initiate", &Value::Null);
    assert_eq!(
        ports[0]
            .ask("POST", "/Users/AuthenticateWithQuickConnect", &json!({ "Secret": "x" }))
            .status,
        404
    );
    must(cluster.tools(0), &format!("login approve {} --yes", text(&begun["Code"])));
    let token = pick(&ports[0].post("/Users/AuthenticateWithQuickConnect", &begun), "/AccessToken");
    let [first, second] = ports.map(|port| port.with_token(&token));
    let stream =
        format!("/Videos/{id}/stream?tag={}", pick(&first.get(&format!("/Items/{id}")), "/Etag"));
    assert_eq!(second.fetch(&stream).status, 200);

    cluster.kill(0);
    assert_eq!(second.names("/UserViews"), "Folders");
    assert_eq!(second.names("/Items?recursive=true"), "Short");
    let played =
        wait_for("the video", || Some(second.fetch(&stream)).filter(|it| it.status == 200));
    assert_eq!(played.body.len() as u64, Clip::Short.bytes());
    second
        .post("/Sessions/Playing/Progress", &json!({ "ItemId": id, "PositionTicks": 10_000_000 }));
}
