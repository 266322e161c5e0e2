//! Who may do what: accounts, roles, tokens, links, sessions of browsers, limits, quotas and the
//! audit log.

use std::{
    collections::BTreeSet,
    fs,
    io::{Read, Write},
    net::TcpStream,
    os::unix::fs::PermissionsExt,
    time::{Duration, Instant},
};

use prost::Message;
use serde_json::Value;
use tonic::{Code, Status, transport::Endpoint};
use tonic_prost::ProstCodec;
use vs_core::{
    error::ErrorCode,
    token::{Secret, Token},
};
use vs_tests::{
    Cluster, Node, Tools,
    claim::free_port,
    http::{self, Answer},
    media::{Clip, numbered},
    program, repo,
    secured::{Issued, Library, PASSWORD, Tunnel, log_in, log_in_as, secure, token_of, typing},
    sha256, sha256_of,
    storage::{Video, list_chunks},
    wait::{TIMEOUT, wait_for},
};
use vsd_core_state::access::routes::{ROUTES, find_route};

pub(super) const PAGE: (&str, &str) = ("accept", "text/html");
/// Each may do all that those before it may.
const CALLERS: [&str; 5] = ["nobody", "viewer", "uploader", "operator", "admin"];
/// What a node serves beside the `.proto` files and `openapi.json`.
const UNDESCRIBED: [&str; 6] = [
    "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/Watch",
    "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
    "GET /chunk/{asset}/{hash}",
    "HEAD /chunk/{asset}/{hash}",
    "PUT /chunk/{asset}/{hash}",
];
/// Services for other nodes and of `vsd dev`, which no token reaches.
const NOT_FOR_CLIENTS: [&str; 2] = ["/vs.v1.Peer/", "/vs.v1.Supervisor/"];
pub(super) const FORM: (&str, &str) = ("content-type", "application/x-www-form-urlencoded");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    /// The request reached its handler, whatever the handler made of an empty message.
    Served,
    NeedsLogin,
    Denied,
    NoRoute,
}

fn body(answer: &Answer) -> String {
    String::from_utf8_lossy(&answer.body).into_owned()
}

#[track_caller]
fn assert_answers(answer: &Answer, status: u16, says: &str) {
    let text = body(answer);
    assert!(
        answer.status == status && text.contains(says),
        "not {status} with `{says}`: {} {text}",
        answer.status
    );
}

fn rpcs() -> Vec<String> {
    let set = prost_types::FileDescriptorSet::decode(vs_wire::FILE_DESCRIPTOR_SET)
        .expect("the descriptors decode");
    let services = set
        .file
        .iter()
        .flat_map(|file| file.service.iter().map(move |service| (file.package(), service)));
    let methods = services.flat_map(|(package, service)| {
        service
            .method
            .iter()
            .map(move |method| format!("/{package}.{}/{}", service.name(), method.name()))
    });
    methods.collect()
}

/// Every RPC as its path, and every HTTP route as method and path, each with the name of what it
/// needs. The OpenAPI file says that of its routes, and `ROUTES` of the others.
fn all_routes() -> Vec<(String, Option<String>)> {
    let file = repo::text("proto/openapi.json").expect("the file is text");
    let file: Value = serde_json::from_str(&file).expect("it is JSON");

    let mut routes = Vec::new();
    for (path, methods) in file["paths"].as_object().expect("paths are an object") {
        for (method, route) in methods.as_object().expect("methods are an object") {
            let need = route["x-permission"].as_str().map(str::to_owned);
            routes.push((format!("{} {path}", method.to_uppercase()), need));
        }
    }
    for route in rpcs().into_iter().chain(UNDESCRIBED.map(str::to_owned)) {
        let need = line_of(&route).map(|(_, need)| need);
        routes.push((route, need));
    }

    // These end the sessions that the others need. The second works without one.
    routes.sort_by_key(|(route, _)| {
        ["POST /auth/logout", "POST /logout"].iter().position(|last| route == last)
    });
    routes
}

/// The line of `ROUTES` for a route, and the name of what it needs.
fn line_of(route: &str) -> Option<(&'static str, String)> {
    let (line, need) = match route.split_once(' ') {
        Some((method, path)) => find_route(Some(method), path)?,
        None => find_route(None, route)?,
    };
    Some((line, need.to_string()))
}

/// Calls an RPC of any kind with one empty message, and waits for the head of the response.
fn call(tunnel: &Tunnel, addr: &str, rpc: &str, token: Option<&str>) -> Result<(), Status> {
    tunnel.block_on(async {
        let endpoint =
            Endpoint::from_shared(format!("http://{addr}")).expect("it is a URL").timeout(TIMEOUT);
        let mut client =
            tonic::client::Grpc::new(endpoint.connect().await.expect("the port is open"));
        let mut request = tonic::Request::new(tokio_stream::once(()));
        if let Some(token) = token {
            request
                .metadata_mut()
                .insert("authorization", format!("Bearer {token}").parse().expect("it is ASCII"));
        }
        client.ready().await.expect("the connection is open");
        client
            .streaming(request, rpc.parse().expect("it is a path"), ProstCodec::<(), ()>::default())
            .await
            .map(drop)
    })
}

fn try_rpc(library: &Library, rpc: &str, token: Option<&str>) -> Verdict {
    let Err(status) = call(&library.tunnel, library.tunnel.addr(), rpc, token) else {
        return Verdict::Served;
    };
    match status.message() {
        "authentication required" => Verdict::NeedsLogin,
        "permission denied" => Verdict::Denied,
        "no such route" => Verdict::NoRoute,
        _ if vs_wire::is_from_node(&status) => {
            assert!(!status.message().starts_with("the token"), "{rpc}: {status}");
            Verdict::Served
        }
        _ if status.code() == Code::Unimplemented => Verdict::NoRoute,
        _ => panic!("{rpc}: {status}"),
    }
}

/// The ids in the path name nothing, so nothing is changed.
fn try_route(library: &Library, route: &str, token: Option<&str>) -> Verdict {
    let Some((method, path)) = route.split_once(' ') else { return try_rpc(library, route, token) };

    let fill = |part: &str| match part {
        "{asset}" => "900000".to_owned(),
        "{segment}" => "00000000~v0~0~0.m4s".to_owned(),
        "{hash}" => sha256_of(b""),
        _ if part.starts_with('{') => "00000000-0000-4000-8000-000000000000".to_owned(),
        _ => part.to_owned(),
    };
    let path = path.split('/').map(fill).collect::<Vec<_>>().join("/");
    // the events have no end
    let method = if path.starts_with("/events") { "HEAD" } else { method };

    let form = if route == "POST /login" {
        format!("name=viewer&password={PASSWORD}")
    } else {
        String::new()
    };
    let bearer = token.map(|token| format!("Bearer {token}"));
    let headers = Vec::from_iter(bearer.as_deref().map(|bearer| ("authorization", bearer)));

    let answer = library.ask(method, &path, &headers, &form);
    match answer.status {
        401 if body(&answer).contains("the stream key is wrong") => Verdict::Served,
        401 => Verdict::NeedsLogin,
        403 => Verdict::Denied,
        404 | 405
            if ["no such route", "no such page", "method not allowed"]
                .iter()
                .any(|text| body(&answer).contains(text)) =>
        {
            Verdict::NoRoute
        }
        _ => Verdict::Served,
    }
}

/// The first of [`CALLERS`] that has what a line of the table needs.
fn lowest_caller(need: &str) -> Option<&'static str> {
    Some(match need {
        "nothing" => "nobody",
        "account" | "play" | "download" | "read" => "viewer",
        "upload" => "uploader",
        "metrics" | "operate" => "operator",
        "admin" => "admin",
        "node" => return None,
        other => panic!("`{other}` is no need"),
    })
}

#[test]
fn every_route_is_in_the_table_and_serves_only_the_roles_that_it_names() {
    let library = Library::start(&[]);
    library.admin().configure(&[("accounts.registration", "open")]);
    let tokens = CALLERS.map(|name| match name {
        "nobody" => None,
        "admin" => Some(token_of(library.admin())),
        _ => Some(token_of(&library.add_user(name, name))),
    });

    let mut unused = ROUTES.iter().flat_map(|(_, lines)| *lines).collect::<BTreeSet<_>>();
    let mut wrong = Vec::new();
    let mut served = Vec::new();
    for (route, need) in all_routes() {
        let is_internal = NOT_FOR_CLIENTS.iter().any(|service| route.starts_with(service));
        assert_eq!(
            need.is_none(),
            is_internal,
            "{route} needs a line in vsd/core/state/src/access/routes.rs"
        );
        unused.remove(&line_of(&route).map_or("", |(line, _)| line));
        let lowest =
            CALLERS.iter().position(|name| Some(*name) == need.as_deref().and_then(lowest_caller));

        for (rank, (name, token)) in CALLERS.iter().zip(&tokens).enumerate() {
            let expected = match token {
                _ if lowest.is_some_and(|lowest| rank >= lowest) => Verdict::Served,
                None => Verdict::NeedsLogin,
                Some(_) if is_internal => Verdict::NoRoute,
                Some(_) => Verdict::Denied,
            };
            let verdict = try_route(&library, &route, token.as_deref());
            wrong.extend(
                (verdict != expected)
                    .then(|| format!("{route} as {name}: {verdict:?}, not {expected:?}")),
            );
            served.extend((verdict == Verdict::Served).then(|| (*name, route.clone())));
        }
    }

    assert!(wrong.is_empty(), "{wrong:#?}");
    assert!(unused.is_empty(), "lines of the table for no route: {unused:?}");
    assert_promises(&served);
}

/// What must hold whatever the table says. `served` has callers and routes, lower callers first.
fn assert_promises(served: &[(&str, String)]) {
    let of = |caller| {
        served.iter().filter(move |(name, _)| *name == caller).map(|(_, route)| route.as_str())
    };

    let probes = ["GET /ping", "GET /livez", "GET /readyz", "/grpc.health.v1.Health/Check"];
    let login = [
        "GET /login",
        "GET /login/code",
        "POST /login/code",
        "POST /login",
        "POST /logout",
        "GET /assets/{version}/{file}",
        "GET /assets/{version}/{folder}/{file}",
        "GET /welcome/{secret}",
        "POST /welcome/{secret}",
        "/vs.v1.Access/Login",
        "GET /register",
        "GET /who",
        "GET /auth/oidc/login",
        "GET /auth/oidc/callback",
        "GET /.well-known/jwks.json",
        "GET /oembed",
    ];
    let always_refused = ["POST /api/segments"];
    let with_own_secret = [
        "POST /api/auth/login",
        "POST /api/auth/register",
        "POST /auth/login",
        "POST /auth/refresh",
        "POST /auth/register",
        "POST /register",
        "POST /who",
        "POST /whip",
        "POST /whip/{key}",
        "DELETE /webrtc/{id}",
    ];
    assert_eq!(
        of("nobody").collect::<BTreeSet<_>>(),
        probes.into_iter().chain(login).chain(with_own_secret).chain(always_refused).collect()
    );

    let changes = of("viewer")
        .filter(|route| !["/", "GET ", "HEAD "].iter().any(|start| route.starts_with(start)));
    assert_eq!(
        changes.collect::<BTreeSet<_>>(),
        [
            "POST /login",
            "POST /login/code",
            "POST /code",
            "POST /apps",
            "POST /apps/password",
            "POST /devices",
            "POST /logout",
            "POST /auth/logout",
            "POST /password",
            "POST /welcome/{secret}",
            "POST /videos/{id}/views",
            "POST /videos/{id}/played",
            "PUT /videos/{id}/position",
            "PATCH /languages",
            "PUT /skips",
            "POST /playlist",
            "POST /playlist/{id}",
            "POST /playlists",
            "PATCH /playlists/{id}",
            "DELETE /playlists/{id}",
            "POST /playlists/{id}/videos",
            "PATCH /playlists/{id}/videos",
            "DELETE /playlists/{id}/videos/{name}",
            "POST /selection",
            "POST /videos/{id}/whep",
            "POST /videos/{id}/messages",
        ]
        .into_iter()
        .chain(with_own_secret)
        .chain(always_refused)
        .collect()
    );

    for (route, lowest) in [
        ("/vs.v1.Meta/ListVideos", Some("viewer")),
        ("GET /videos/{id}/stream", Some("viewer")),
        ("/vs.v1.Upload/Begin", Some("uploader")),
        ("/vs.v1.Meta/PurgeVideo", Some("uploader")),
        ("PUT /videos/{id}/marks", Some("uploader")),
        ("/vs.v1.Backup/SaveRows", Some("admin")),
        ("/vs.v1.Admin/RemoveNode", Some("operator")),
        ("/vs.v1.Admin/SetSetting", Some("operator")),
        ("/vs.v1.Operations/ListLogs", Some("operator")),
        ("GET /metrics", Some("operator")),
        ("/vs.v1.Access/SetAccount", Some("admin")),
        ("/vs.v1.Access/ListAudit", Some("admin")),
        ("/vs.v1.Operations/SaveSnapshot", Some("admin")),
        ("PUT /chunk/{asset}/{hash}", None),
    ] {
        assert_eq!(
            served.iter().find(|(_, other)| other == route).map(|(name, _)| *name),
            lowest,
            "{route}"
        );
    }
}

#[test]
fn a_token_opens_neither_plain_connections_nor_the_calls_between_nodes() {
    let library = Library::start(&[]);
    let addr = library.node.addr();
    let token = token_of(library.admin());
    let bearer = format!("Bearer {token}");
    let plain =
        |path, header| http::ask(addr, "GET", path, &[header], b"").expect("the node answers");
    assert_answers(&plain("/videos", ("authorization", &bearer)), 401, "requires TLS");
    assert_answers(&plain("/readyz", ("accept", "*/*")), 200, "ok");
    assert_eq!(
        plain("/?q=a", ("accept", "text/html")).header("location"),
        Some(&*format!("https://{addr}/?q=a"))
    );
    library
        .admin()
        .other_user("stranger")
        .vsctl(&["ls"])
        .fails(4, "VS-E0402")
        .says(&["requires TLS", "vsctl login"]);

    let as_node = Tunnel::to(addr, &token, b"VSPEER2\n");
    for rpc in rpcs() {
        let tries = [Some(addr), rpc.starts_with("/vs.v1.Peer/").then(|| as_node.addr())];
        for addr in tries.into_iter().flatten() {
            let status = call(&as_node, addr, &rpc, Some(&token)).expect_err(&rpc);
            assert_eq!(
                vs_wire::failure_from_status(&status).code,
                ErrorCode::Unauthenticated,
                "{rpc}: {status}"
            );
        }
    }
}

fn titles(tools: &Tools) -> Vec<String> {
    let title = |video: &Value| video["title"].as_str().expect("a title is text").to_owned();
    tools.ls(&[]).iter().map(title).collect()
}

#[test]
fn an_uploader_changes_only_its_own_videos_and_chooses_who_sees_them() {
    let library = Library::start(&[]);
    let [ana, ben, eva, otto] =
        [("ana", "uploader"), ("ben", "uploader"), ("eva", "viewer"), ("otto", "operator")]
            .map(|(name, role)| library.add_user(name, role));
    let file = numbered(Clip::Short, 1, &library.node.work_dir());
    eva.try_upload(&file, &[])
        .fails(4, "VS-E0401")
        .says(&["requires the role uploader", "vsctl user set eva"]);
    let video = Video::store(&ana, &file, &["--title", "Holiday"]);
    let id = video.id.as_str();
    video.assert_reads(&eva);
    for change in
        [&["rename", id, "Mine"][..], &["rm", id], &["share", id], &["video", "viewers", id, "ben"]]
    {
        ben.vsctl(change).fails(4, "VS-E0401");
    }
    assert_eq!(library.ask_with(&token_of(&ben), "DELETE", &format!("/videos/{id}")).status, 403);
    otto.vsctl(&["rename", id, "Summer"]).ok();

    let chunk = list_chunks(&library.node).pop().expect("the video has chunks");
    let chunk =
        format!("/chunk/{}/{}", chunk["asset"], chunk["hash"].as_str().expect("a hash is text"));
    let mut paths = ["", "/stream", "/master.m3u8", "/all.m3u8", "/manifest", "/thumbnail"]
        .map(|file| format!("/videos/{id}{file}"))
        .to_vec();
    paths.extend([format!("/watch/{id}"), chunk]);
    ana.vsctl(&["video", "viewers", id, "eva"]).ok();
    for (tools, sees) in [(&ana, true), (&ben, false), (&eva, true), (&otto, true)] {
        assert_eq!(titles(tools), Vec::from_iter(sees.then_some("Summer")));
        for path in &paths {
            assert_eq!(
                library.ask_with(&token_of(tools), "GET", path).status,
                if sees { 200 } else { 404 },
                "{path}"
            );
        }
        for list in ["/", "/videos", "/search?q=summer"] {
            assert_eq!(
                body(&library.ask_with(&token_of(tools), "GET", list)).contains(id),
                sees,
                "{list}"
            );
        }
    }
    ben.vsctl(&["show", "Summer"]).fails(5, "VS-E0501");
    let own = ben.upload(&file, &["--private", "--title", "SUMMER"]).id;
    assert_ne!(own, id, "the same bytes do not give the video away");
    assert_eq!(ben.show("Summer")["id"], own, "nor does its title");
    ana.vsctl(&["video", "viewers", id, "--everyone"]).ok();
    assert_ne!(
        otto.upload(&file, &["--private"]).id,
        id,
        "an operator's private upload hides no other video"
    );
    ana.vsctl(&["video", "viewers", id, "eva"]).ok();
    assert_eq!(titles(&eva), ["Summer"]);

    // what is changed holds for those who are logged in already
    library.admin().vsctl(&["user", "set", "ana", "--role", "viewer"]).ok();
    ana.vsctl(&["rm", id]).fails(4, "VS-E0401");
    library.admin().vsctl(&["user", "rm", "ana", "--yes"]).ok();
    ana.vsctl(&["ls"]).fails(4, "VS-E0402");
    assert_eq!(
        titles(&library.add_user("ana", "uploader")),
        [""; 0],
        "the same name is another account"
    );
    video.assert_downloads(&eva, &[]);
    for last_admin in
        [&["user", "rm", "admin", "--yes"][..], &["user", "set", "admin", "--role", "viewer"]]
    {
        library.admin().vsctl(last_admin).fails(6, "VS-E0601");
    }
}

#[test]
fn completion_asks_with_the_token_of_the_context() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let video = admin.upload(&Clip::Short.path(), &[]);

    // A completion gives up on a server that is slow.
    wait_for("a completion", || {
        let mut command = admin.command("vsctl");
        command
            .env("VS_COMPLETE", "fish")
            .args(["--complete", &format!("vsctl show {:.2}", video.id)]);
        program::run(&mut command).out().contains(&video.id[..8]).then_some(())
    });
}

#[test]
fn a_token_does_no_more_than_its_scopes_and_says_why_it_is_refused() {
    let library = Library::start(&[]);
    let other = Library::start(&[]);
    let admin = library.admin();
    let program = library.admin().other_user("program");
    let create = |flags: &[&str]| Issued::by(admin, &[&["token", "create"], flags].concat());
    let reader = create(&["--scope", "read"]);
    let scraper = create(&["--scope", "metrics"]);
    let brief = create(&["--expires", "1s"]);
    let statuses = |token: &Issued| {
        ["/videos", "/metrics"].map(|path| library.ask_with(&token.secret, "GET", path).status)
    };
    assert_eq!((statuses(&reader), statuses(&scraper)), ([200, 403], [403, 200]));
    log_in(&program, &reader.secret).ok();
    assert_eq!(
        fs::metadata(program.context_file()).expect("it exists").permissions().mode() & 0o777,
        0o600
    );
    program.vsctl(&["user", "ls"]).fails(4, "VS-E0401").says(&["is missing the scope admin"]);
    for more in [&["token", "create"][..], &["node", "token"]] {
        program.vsctl(more).fails(4, "VS-E0401");
    }
    program.vsctl(&["token", "revoke", &scraper.id]).fails(5, "VS-E0501");
    let eva = library.add_user("eva", "viewer");
    for flags in [["--scope", "upload"], ["--user", "admin"]] {
        eva.vsctl(&[&["token", "create"], &flags[..]].concat()).fails(4, "VS-E0401");
    }
    assert!(eva.items(&["token", "ls"]).iter().map(|token| &token["user"]).eq(["eva"]));

    admin.vsctl(&["token", "revoke", &reader.id]).ok();
    program.vsctl(&["ls"]).fails(4, "VS-E0402").says(&["was revoked", "vsctl login"]);
    wait_for("the token to expire", || (statuses(&brief) == [401; 2]).then_some(()));
    let wrong =
        Token { secret: Secret([7; 32]), ..reader.secret.parse().expect("it is a token") }.reveal();
    let stranger = admin.other_user("stranger");
    let foreign = token_of(other.admin());
    for (token, why, way_out) in [
        (&*wrong, "is not recognized", "vsctl login"),
        (&brief.secret, "has expired", "vsctl login"),
        (&reader.secret, "was revoked", "vsctl login"),
        (&scraper.secret[..100], "truncated", "copy the whole token"),
        ("hunter2", "not a V-Stack token", "starts with vs1_"),
    ] {
        log_in(&stranger, token).fails(4, "VS-E0402").says(&[why, way_out]);
        assert_answers(&library.ask_with(token, "GET", "/videos"), 401, why);
    }
    log_in(&stranger, &foreign)
        .fails(4, "VS-E0403")
        .says(&["does not belong to the expected cluster", "no secret was sent"]);
    assert_answers(&library.ask_with(&foreign, "GET", "/videos"), 401, "another library");
    assert_answers(
        &library.ask_with(&Issued::by(admin, &["node", "token"]).secret, "GET", "/videos"),
        403,
        "--join",
    );
    assert!(!stranger.context_file().exists(), "a refused token is not kept");
}

#[test]
fn a_new_password_and_a_log_out_end_sessions() {
    let library = Library::start(&[]);
    let laptop = library.add_user("eva", "viewer");
    let phone = library.admin().other_user("phone");
    let unasked = typing(&phone, &["login", "--user", "eva", "--password-stdin"], PASSWORD);
    unasked.fails(12, "VS-E1201").says(&["trust the certificate authority"]);
    let [unknown, mistyped] =
        ["adam", "eva"].map(|name| log_in_as(&phone, name, "not the password"));
    assert_eq!(
        unknown.fails(4, "VS-E0402").err,
        mistyped.err,
        "nobody learns which names there are"
    );
    log_in_as(&phone, "eva", PASSWORD).ok();

    let change = |old: &str, new: &str| {
        typing(&laptop, &["user", "passwd", "--password-stdin"], &format!("{old}\n{new}"))
    };
    change("not the password", "a new password").fails(4, "VS-E0402");
    change(PASSWORD, "short").fails(2, "VS-E0201");
    change(PASSWORD, "a new password").ok();
    phone.vsctl(&["ls"]).fails(4, "VS-E0402");
    log_in_as(&phone, "eva", PASSWORD).fails(4, "VS-E0402");
    log_in_as(&phone, "eva", "a new password").ok();

    let session = token_of(&laptop);
    assert_eq!(library.ask_with(&session, "GET", "/videos").status, 200);
    laptop.vsctl(&["logout"]).ok();
    assert_answers(&library.ask_with(&session, "GET", "/videos"), 401, "revoked");
    laptop.vsctl(&["ls"]).fails(4, "VS-E0402").says(&["vsctl login"]);
    phone.vsctl(&["ls"]).ok();
}

#[test]
fn a_link_gives_one_video_until_it_ends() {
    let web = format!("127.0.0.1:{}", free_port());
    let library = Library::start(&[&format!("gateway.http_listen={web}")]);
    let ana = library.add_user("ana", "uploader");
    let [shared, other] = [1, 2].map(|number| {
        Video::store(&ana, &numbered(Clip::Short, number, &library.node.work_dir()), &[])
    });
    let share = |flags: &[&str]| Issued::by(&ana, &[&["share", &shared.id], flags].concat());
    let link = share(&[]);
    let with_file = share(&["--download"]);
    let brief = share(&["--expires", "1s"]);
    let get = |link: &Issued, file: &str| {
        http::get(&web, &format!("{}{file}", link.path())).expect("the node answers")
    };
    assert!(link.secret.starts_with(&format!("http://{web}/s/")), "{link:?}");
    assert_answers(&get(&link, ""), 200, "<video");
    assert_eq!(library.ask("GET", link.path(), &[], "").status, 200, "also with TLS");
    let probe = [
        "-v",
        "error",
        "-count_frames",
        "-select_streams",
        "v",
        "-show_entries",
        "stream=nb_read_frames",
    ];
    program::run(program::bare("ffprobe").args(probe).arg(format!("{}/master.m3u8", link.secret)))
        .ok()
        .says(&["=48"]);

    // The clip's number is in a box of free space, which a guest gets only with the location.
    let with_location = share(&["--download", "--with-location"]);
    assert_eq!(sha256_of(&get(&with_location, "/stream").body), sha256(&shared.path));
    let mut blanked = get(&with_location, "/stream").body;
    blanked.last_chunk_mut::<8>().expect("it ends with the number").fill(0);
    assert_eq!(sha256_of(&get(&with_file, "/stream").body), sha256_of(&blanked));
    ana.vsctl(&["share", "revoke", &with_location.id]).ok();
    let sideways = [
        format!("/../{}/stream", other.id),
        format!("/..%2f{}%2fstream", other.id),
        "/tracks/original/0/0".to_owned(),
    ];
    for file in
        ["/stream", "/manifest", "/views"].into_iter().chain(sideways.iter().map(String::as_str))
    {
        assert!(matches!(get(&link, file).status, 400 | 403 | 404), "{file}");
    }
    for method in ["POST", "PATCH", "DELETE"] {
        assert_eq!(
            library.ask(method, with_file.path(), &[FORM], "title=Mine").status,
            403,
            "{method}"
        );
    }
    let secret = &link.path()["/s/".len()..];
    let as_token = Token {
        secret: Secret::parse(secret).expect("it is whole"),
        ..token_of(&ana).parse().expect("it is a token")
    };
    assert_eq!(library.ask_with(&as_token.reveal(), "GET", "/videos").status, 401);
    assert_eq!(
        library
            .ask("GET", "/videos", &[("cookie", &format!("__Host-vs_session={secret}"))], "")
            .status,
        401
    );
    assert_answers(&library.ask("GET", &link.path()[..30], &[], ""), 401, "cut off");

    wait_for("the link to expire", || body(&get(&brief, "")).contains("has expired").then_some(()));
    ana.vsctl(&["share", "revoke", &link.id]).ok();
    assert_answers(&get(&link, "/master.m3u8"), 401, "was revoked");
    assert!(ana.items(&["share", "ls"]).iter().map(|link| &link["id"]).eq([&with_file.id]));
    for (command, status) in [("rm", 404), ("restore", 200)] {
        ana.vsctl(&[command, &shared.id]).ok();
        assert_eq!(get(&with_file, "/stream").status, status, "after {command}");
    }
    library.admin().vsctl(&["user", "rm", "ana", "--yes"]).ok();
    assert_eq!(get(&with_file, "/stream").status, 401);
}

/// The `name=value` of the cookie that a response sets.
#[track_caller]
pub(super) fn cookie_of(answer: &Answer) -> &str {
    answer
        .header("set-cookie")
        .and_then(|cookie| cookie.split(';').next())
        .expect("a cookie is set")
}

#[test]
fn a_login_leads_back_only_to_pages_of_the_library() {
    let (library, form) = library_with_viewer(&[]);
    assert_eq!(
        library.ask("GET", "/?q=a", &[PAGE], "").header("location"),
        Some("/login?next=%2F%3Fq%3Da")
    );

    let log_in =
        |next: &str| library.ask("POST", "/login", &[FORM], &format!("{form}&next={next}"));
    for elsewhere in ["//other.example", "/%5Cother.example", "https://other.example"] {
        assert_eq!(log_in(elsewhere).header("location"), Some("/"), "{elsewhere}");
    }
    assert_eq!(log_in("%2F%3Fq%3Da").header("location"), Some("/?q=a"));
}

/// Starts a library with the viewer eva, and returns the form that logs her in.
fn library_with_viewer(settings: &[&str]) -> (Library, String) {
    let library = Library::start(settings);
    let _ = library.add_user("eva", "viewer");
    (library, format!("name=eva&password={PASSWORD}"))
}

#[test]
fn every_page_has_the_security_headers() {
    let (library, form) = library_with_viewer(&[]);
    let refused = library.ask("POST", "/login", &[FORM], "name=eva&password=mistyped");
    let session = library.ask("POST", "/login", &[FORM], &form);
    let cookie = ("cookie", cookie_of(&session));

    let pages = [
        library.ask("GET", "/", &[PAGE, cookie], ""),
        library.ask("GET", "/status", &[PAGE, cookie], ""),
        refused,
    ];
    assert_answers(&pages[0], 200, "Log out <bdi>eva");
    assert_answers(&pages[1], 403, "ask the person who runs");
    assert!(pages[0].header("cache-control").is_some_and(|caching| caching.contains("private")));
    for page in pages {
        assert!(
            page.header("content-security-policy")
                .is_some_and(|policy| policy.contains("frame-ancestors 'none'"))
        );
        assert_eq!(
            (page.header("x-content-type-options"), page.header("referrer-policy")),
            (Some("nosniff"), Some("strict-origin"))
        );
    }
}

#[test]
fn an_allowed_origin_reads_with_a_token_but_without_cookies() {
    let library = Library::start(&["gateway.cors_origins=https://friend.example"]);
    let token = token_of(&library.add_user("eva", "viewer"));

    let friend = ("origin", "https://friend.example");
    let preflight =
        library.ask("OPTIONS", "/videos", &[friend, ("access-control-request-method", "GET")], "");
    let read =
        library.ask("GET", "/videos", &[friend, ("authorization", &format!("Bearer {token}"))], "");
    for (answer, status) in [(preflight, 204), (read, 200)] {
        assert_eq!(
            (answer.status, answer.header("access-control-allow-origin")),
            (status, Some(friend.1))
        );
        assert_eq!(answer.header("access-control-allow-credentials"), None);
    }
}

#[test]
fn a_session_of_the_plain_port_is_refused_over_tls() {
    let web = format!("127.0.0.1:{}", free_port());
    let (library, form) = library_with_viewer(&[&format!("gateway.http_listen={web}")]);

    let plain = |method, path, headers: &[_], body: &str| {
        http::ask(&web, method, path, headers, body.as_bytes()).expect("an answer")
    };
    let plain_session = plain("POST", "/login", &[FORM], &form);
    assert_eq!(plain("GET", "/videos", &[], "").status, 401);
    assert_eq!(plain("GET", "/videos", &[("cookie", cookie_of(&plain_session))], "").status, 200);
    assert_eq!(
        library.ask("GET", "/videos", &[("cookie", cookie_of(&plain_session))], "").status,
        401,
        "it may have been overheard"
    );
}

#[test]
fn a_session_lasts_from_the_right_password_to_a_logout_from_the_same_site() {
    let (library, form) = library_with_viewer(&["gateway.cors_origins=https://friend.example"]);
    let refused = library.ask("POST", "/login", &[FORM], "name=eva&password=mistyped");
    assert_eq!((refused.status, refused.header("set-cookie")), (401, None));

    let session = library.ask("POST", "/login", &[FORM], &form);
    let attributes = session.header("set-cookie").expect("a cookie is set");
    assert!(
        ["; HttpOnly", "; Secure", "; SameSite="].iter().all(|part| attributes.contains(part)),
        "{attributes}"
    );
    let cookie = ("cookie", cookie_of(&session));

    for (path, body) in [("/logout", ""), ("/login", &form)] {
        let headers = [FORM, cookie, ("origin", "https://other.example")];
        assert_eq!(library.ask("POST", path, &headers, body).status, 403);
    }
    assert_eq!(library.ask("GET", "/videos", &[cookie], "").status, 200);

    assert_eq!(cookie_of(&library.ask("POST", "/logout", &[cookie], "")), "__Host-vs_session=");
    assert_eq!(library.ask("GET", "/videos", &[cookie], "").status, 401);
}

#[test]
fn guessing_is_limited_by_an_address_that_only_a_configured_proxy_can_name() {
    let mut library = Library::start(&["limits.failed_logins_per_min=1"]);
    let eva = library.add_user("eva", "viewer");
    let attempt = |library: &Library, from: &str, password: &str| {
        library
            .ask(
                "POST",
                "/login",
                &[FORM, ("x-forwarded-for", from)],
                &format!("name=eva&password={password}"),
            )
            .status
    };
    assert_eq!(
        [attempt(&library, "192.0.2.1", "guess"), attempt(&library, "192.0.2.2", PASSWORD)],
        [401, 429]
    );
    log_in_as(&eva, "eva", PASSWORD)
        .fails(7, "VS-E0705")
        .says(&["too many wrong passwords", "try again in"]);
    eva.vsctl(&["ls"]).ok();

    library.restart_with(&["gateway.proxies=127.0.0.0/8"]);
    assert_eq!(attempt(&library, "192.0.2.1", "guess"), 401);
    assert_eq!(
        attempt(&library, "192.0.2.9, 192.0.2.1", "guess"),
        429,
        "the first is the caller's own word"
    );
    assert_eq!(
        attempt(&library, "192.0.2.2", PASSWORD),
        303,
        "one stranger does not lock the account"
    );
    let from_many = (10..30).map(|host| attempt(&library, &format!("192.0.2.{host}"), "guess"));
    assert!(
        from_many.into_iter().any(|status| status == 429),
        "the account has a limit of its own"
    );
    assert_eq!(
        library
            .admin()
            .items(&["audit", "ls", "--user", "admin"])
            .last()
            .map(|entry| &entry["from"]),
        Some(&"127.0.0.1".into())
    );
    await_entry(
        library.admin(),
        &[("action", "POST /login"), ("user", "eva"), ("from", "192.0.2.2"), ("outcome", "ok")],
    );
}

#[test]
fn uploads_are_limited_for_each_token() {
    let library = Library::start(&["limits.token_uploads=1"]);
    let [greedy, modest] =
        [(); 2].map(|()| Issued::by(library.admin(), &["token", "create"]).secret);
    let mut upload = TcpStream::connect(library.tunnel.addr()).expect("the port is open");
    let head = format!(
        "POST /upload HTTP/1.1\r\nhost: localhost\r\nauthorization: Bearer {greedy}\r\nexpect: \
         100-continue\r\ncontent-type: multipart/form-data; boundary=b\r\ncontent-length: \
         1000\r\n\r\n"
    );
    let mut answer = [0; 12];
    upload
        .write_all(head.as_bytes())
        .and_then(|()| upload.read_exact(&mut answer))
        .expect("the node answers");
    assert_eq!(&answer, b"HTTP/1.1 100");
    assert_answers(&library.ask_with(&greedy, "POST", "/upload"), 429, "limits.token_uploads");
    assert_eq!(library.ask_with(&modest, "POST", "/upload").status, 400);
    drop(upload);
    wait_for("the upload to be over", || {
        (library.ask_with(&greedy, "POST", "/upload").status == 400).then_some(())
    });
}

fn until_limited(ask: impl Fn() -> Answer) -> Answer {
    wait_for("the limit", || Some(ask()).filter(|answer| answer.status == 429))
}

#[test]
fn the_rates_of_one_token_do_not_limit_another() {
    let mut library = Library::start(&[]);
    let video =
        Video::store(library.admin(), &numbered(Clip::Short, 1, &library.node.work_dir()), &[]);
    let [greedy, modest] =
        [(); 2].map(|()| Issued::by(library.admin(), &["token", "create"]).secret);

    // what a second allows comes at once, so the file takes two more
    let rate = fs::metadata(&video.path).expect("the file exists").len() / 3;
    library.restart_with(&[
        "limits.token_requests_per_s=1",
        &format!("limits.token_bandwidth={rate}B/s"),
    ]);

    assert_answers(
        &until_limited(|| library.ask_with(&greedy, "GET", "/nodes")),
        429,
        "limits.token_requests_per_s",
    );
    let began = Instant::now();
    let file = library.ask_with(&modest, "GET", &format!("/videos/{}/stream", video.id));
    assert_eq!(sha256_of(&file.body), sha256(&video.path));
    assert!(began.elapsed() > Duration::from_millis(1_500), "it took only {:?}", began.elapsed());
    wait_for("the limit to pass", || {
        (library.ask_with(&greedy, "GET", "/nodes").status == 200).then_some(())
    });
}

#[test]
fn requests_are_limited_for_each_address_behind_a_proxy() {
    let mut library = Library::start(&[]);
    library.restart_with(&["limits.address_requests_per_s=1", "gateway.proxies=127.0.0.1"]);

    let from = |addr| library.ask("GET", "/login", &[("x-forwarded-for", addr)], "");
    assert_answers(&until_limited(|| from("192.0.2.1")), 429, "limits.address_requests_per_s");
    assert_eq!(from("192.0.2.2").status, 200);
}

#[test]
fn a_quota_counts_the_trash_until_it_is_purged() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let ana = library.add_user("ana", "uploader");
    let [first, second] =
        [1, 2].map(|number| numbered(Clip::Short, number, &library.node.work_dir()));
    let bytes = fs::metadata(&first).expect("the file exists").len();
    let used = || {
        admin
            .items(&["user", "ls"])
            .into_iter()
            .find(|user| user["name"] == "ana")
            .expect("it is listed")["used_bytes"]
            .clone()
    };

    admin.vsctl(&["user", "set", "ana", "--quota", &format!("{}B", bytes * 3 / 2)]).ok();
    let id = ana.upload(&first, &[]).id;
    assert_eq!(used(), bytes);

    ana.vsctl(&["rm", &id]).ok();
    ana.try_upload(&second, &[]).fails(11, "VS-E1101").says(&["quota", "vsctl user set"]);
    let of_unknown_size = fs::read(&second).expect("the file is readable");
    let piped = program::run_with(
        ana.command("vsctl").args(["upload", "-", "--title", "Piped"]),
        &of_unknown_size,
    );
    piped.fails(11, "VS-E1101").says(&["quota"]);

    ana.vsctl(&["purge", &id, "--yes"]).ok();
    wait_for("the quota to be free", || (used() == 0).then_some(()));
    let _ = ana.upload(&second, &[]);
}

/// Waits for an entry of the audit log with these values.
#[track_caller]
fn await_entry(admin: &Tools, values: &[(&str, &str)]) -> Value {
    let matches = |entry: &Value| values.iter().all(|(key, value)| entry[key] == *value);
    wait_for(&format!("an entry with {values:?}"), || {
        admin.items(&["audit", "ls"]).into_iter().find(matches)
    })
}

#[test]
fn the_audit_log_has_changes_and_refusals_for_as_long_as_it_is_set() {
    let mut library = Library::start(&[]);
    let admin = library.admin().clone();
    let ana = library.add_user("ana", "uploader");
    let id = ana.upload(&Clip::Short.path(), &[]).id;
    ana.vsctl(&["rename", &id, "Holiday"]).ok();
    assert_eq!(library.ask_with(&token_of(&ana), "DELETE", &format!("/videos/{id}")).status, 200);
    ana.vsctl(&["restore", &id, "--dry-run"]).ok();
    ana.vsctl(&["show", &id]).ok();
    ana.vsctl(&["audit", "ls"]).fails(4, "VS-E0401");
    assert_eq!(library.ask("GET", "/videos", &[], "").status, 401);
    await_entry(
        &admin,
        &[("action", "GET /videos"), ("outcome", "VS-E0402"), ("from", "127.0.0.1")],
    );
    await_entry(
        &admin,
        &[("user", "ana"), ("action", "Access/ListAudit"), ("outcome", "VS-E0401")],
    );
    assert_eq!(admin.items(&["audit", "ls", "--refused"]).len(), 2);
    library.restart_with(&[]);

    await_entry(
        &admin,
        &[
            ("user", "admin"),
            ("action", "Access/AddAccount"),
            ("subject", "ana, uploader, password"),
        ],
    );
    let entries = admin.items(&["audit", "ls", "--user", "ana"]);
    let session = ana.items(&["token", "ls"]).remove(0);
    let actions: Vec<_> = entries.iter().rev().map(|entry| &entry["action"]).collect();
    assert_eq!(
        actions,
        [
            "Access/Login",
            "Upload/Begin",
            "Upload/Finish",
            "Meta/EditVideo",
            "DELETE /videos/*",
            "Access/ListAudit"
        ]
    );
    assert!(
        entries[..5]
            .iter()
            .all(|entry| entry["token"] == session["id"] && entry["from"] == "127.0.0.1"),
        "{entries:?}"
    );
    assert!(
        entries[1..3].iter().all(|entry| entry["subject"].to_string().contains(&id)),
        "{entries:?}"
    );
    admin.configure(&[("audit.keep", "1s")]);
    wait_for("old entries to go", || {
        admin.items(&["audit", "ls", "--user", "ana"]).is_empty().then_some(())
    });
}

#[test]
fn a_library_without_accounts_does_not_answer_through_a_proxy() {
    let mut node = Node::start(&[]);
    let get = |node: &Node, path, header| {
        http::ask(node.addr(), "GET", path, &[header], b"").expect("the node answers")
    };

    let traces = [
        ("x-forwarded-for", "192.0.2.1"),
        ("forwarded", "for=192.0.2.1"),
        ("x-real-ip", "192.0.2.1"),
        ("via", "1.1 Caddy"),
        ("host", "films.example"),
        ("host", "192.0.2.1:7400"),
    ];
    for trace in traces {
        for path in ["/videos", "/metrics", "/chunk/1/00"] {
            assert_answers(&get(&node, path, trace), 403, "vsctl cluster secure");
        }
        assert_eq!(get(&node, "/readyz", trace).status, 200);
    }

    assert_eq!(get(&node, "/videos", ("host", "localhost:7400")).status, 200);
    node.tools().vsctl(&["token", "create"]).fails(6, "VS-E0601").says(&["vsctl cluster secure"]);

    node.kill();
    node.add_setting("node.insecure=true");
    node.restart();
    assert_eq!(get(&node, "/videos", traces[0]).status, 200, "unless its operator says so");
}

/// How a secret would look if it were printed: as a link has it, in hexadecimal, and by `Debug`.
fn spellings(secret: Secret) -> [String; 4] {
    let hex = secret.0.iter().map(|byte| format!("{byte:02x}")).collect();
    let escaped = format!("{:?}", bytes::Bytes::copy_from_slice(&secret.0));
    [secret.reveal(), hex, format!("{:?}", secret.0), escaped[2..escaped.len() - 1].to_owned()]
}

/// The key of a node's authority, and the secrets of these tokens and of these links or cookies.
fn secrets(node: &Node, tokens: &[String], bare: &[&str]) -> Vec<String> {
    let file = fs::read_to_string(node.data_dir().join("tls.toml")).expect("the node has TLS");
    let key = file
        .lines()
        .skip_while(|line| !line.contains("BEGIN PRIVATE KEY"))
        .nth(1)
        .expect("it has the key");
    let of_tokens =
        tokens.iter().map(|token| token.parse::<Token>().expect("it is a token").secret);
    let of_others = bare
        .iter()
        .map(|text| Secret::parse(&text[text.len() - 43..]).expect("it ends with a secret"));
    // the beginning of a token is no secret
    let texts = tokens.iter().map(|token| &token[70..100]).chain([
        &key[40..64],
        PASSWORD,
        "mistyped-password",
    ]);
    of_tokens.chain(of_others).flat_map(spellings).chain(texts.map(str::to_owned)).collect()
}

#[test]
fn no_secret_is_in_a_log_an_error_an_event_or_the_process_list() {
    let mut cluster = Cluster::start_with(1, &[], |_, node| {
        ["log.level=trace", "log.format=text"].into_iter().for_each(|key| node.add_setting(key))
    });
    secure(&cluster);
    let admin = cluster.tools(0).clone();
    let eva = cluster.tools(0).other_user("eva");
    let join = Issued::by(&admin, &["node", "token"]);
    let api = Issued::by(&admin, &["token", "create"]);
    let token_file = format!("node.token_file={}", join.save(&admin));
    cluster.add_with(|_, node| {
        ["log.level=trace", "log.format=text", &token_file]
            .into_iter()
            .for_each(|key| node.add_setting(key))
    });
    let mut outputs = vec![
        typing(&admin, &["user", "add", "eva", "--password-stdin", "-vvv"], PASSWORD)
            .ok()
            .into_inner(),
        typing(&eva, &["login", "--user", "eva", "--password-stdin", "--yes", "-vvv"], PASSWORD)
            .ok()
            .into_inner(),
        log_in_as(&eva, "eva", "mistyped-password"),
        log_in_as(&eva, PASSWORD, "eva"),
        log_in(&eva, &api.secret[..110]),
        log_in(&eva, &join.secret),
    ];
    let link = Issued::by(&admin, &["share", &admin.upload(&Clip::Short.path(), &[]).id]);
    let tunnel = Tunnel::to(cluster.node(1).addr(), &api.secret, b"");
    let ask = |method, path: &str, header, form: &str| {
        http::ask(tunnel.addr(), method, path, &[header], form.as_bytes()).expect("an answer")
    };
    let session = ask("POST", "/login", FORM, &format!("name=eva&password={PASSWORD}"));
    let cookie = ("cookie", cookie_of(&session));
    let bearer = format!("Bearer {}", api.secret);
    let answers = [
        ask("POST", "/login", FORM, "name=eva&password=mistyped-password"),
        ask("GET", "/", cookie, ""),
        ask("GET", &format!("{}/master.m3u8", link.path()), FORM, ""),
        ask("GET", &format!("{}/stream", link.path()), FORM, ""),
        ask("GET", "/metrics", ("authorization", &bearer), ""),
        ask("GET", "/videos", ("authorization", &bearer[..110]), ""),
    ];
    assert_eq!(answers.each_ref().map(|answer| answer.status), [401, 200, 200, 403, 200, 401]);
    // a token where a file, an id or nothing belongs
    for args in
        [&["ls", "--token-file"][..], &["login"], &["token", "revoke"], &["show"], &["logout"]]
    {
        outputs.push(admin.vsctl(&[args, &[&api.secret]].concat()));
    }
    outputs.push(admin.vsctl(&["share", "revoke", &link.secret]));
    outputs.push(cluster.node(1).vsd(&["serve", "--token", &join.secret]));
    assert!(outputs[2..].iter().all(|output| output.code != 0));
    await_entry(&admin, &[("user", "a link"), ("outcome", "VS-E0401")]);
    for line in [
        "audit ls",
        "events",
        "logs -n 1000",
        "token ls --all",
        "share ls",
        "user ls",
        "context ls",
        "config view",
    ] {
        outputs.push(
            admin
                .vsctl(&line.split(' ').chain(["-o", "json", "-vvv"]).collect::<Vec<_>>())
                .ok()
                .into_inner(),
        );
    }

    let mut places: Vec<_> = outputs
        .iter()
        .map(|output| output.out() + &output.err)
        .chain(answers.iter().map(body))
        .collect();
    for node in [cluster.node(0), cluster.node(1)] {
        assert!(node.log().contains("TRACE"));
        let of_process = |file| {
            fs::read_to_string(format!("/proc/{}/{file}", node.pid())).expect("the node runs")
        };
        places.extend([node.log(), of_process("cmdline"), of_process("environ")]);
    }
    let tokens = [token_of(&admin), token_of(&eva), join.secret, api.secret];
    for secret in secrets(cluster.node(0), &tokens, &[&link.secret, cookie.1]) {
        let place = places.iter().find(|place| place.contains(&secret));
        let line = place.and_then(|place| place.lines().find(|line| line.contains(&secret)));
        assert_eq!(line, None, "it shows {secret}");
    }
}
