//! Administration over HTTP.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use vs_tests::{
    Cluster, Node,
    claim::free_port,
    http,
    line::{text, vsctl},
    media::Clip,
    repo,
    secured::{Issued, PASSWORD, Tunnel, log_in_as, secure, token_of},
    storage::{Video, await_healthy, generate, list_chunks},
    wait::poll_slowly,
};

use super::http::{assert_conforms, routes};

/// An admin's client, which compares each response with the OpenAPI file.
struct Api {
    tunnel: Tunnel,
    bearer: String,
    file: Value,
}

impl Api {
    fn of(cluster: &Cluster) -> Self {
        secure(cluster);
        let token = token_of(cluster.tools(0));
        let file = repo::text("proto/openapi.json").expect("the file is text");
        Self {
            tunnel: Tunnel::to(cluster.node(0).addr(), &token, b""),
            bearer: format!("Bearer {token}"),
            file: serde_json::from_str(&file).expect("it is JSON"),
        }
    }

    /// `line` is the method, the URL, and perhaps a body.
    #[track_caller]
    fn expect(&self, status: u16, line: &str) -> Value {
        let mut parts = line.splitn(3, ' ');
        let [method, url, body] = [(); 3].map(|()| parts.next().unwrap_or(""));
        let headers = [("authorization", self.bearer.as_str())];
        let answer = http::ask(self.tunnel.addr(), method, url, &headers, body.as_bytes())
            .expect("it answers");
        assert_eq!(answer.status, status, "{line}: {}", answer.text());
        if status > 201 {
            return Value::Null;
        }

        let described = routes(&self.file)
            .into_iter()
            .find(|(known, path, _)| known == method && fits(path, url));
        let (.., route) = described.expect("the file has the route");
        let schema =
            &route["responses"][status.to_string()]["content"]["application/json"]["schema"];
        assert_conforms(&self.file, schema, &answer.json(), line);
        answer.json()
    }
}

fn fits(pattern: &str, url: &str) -> bool {
    let mut parts = url.split('?').next().unwrap_or(url).split('/');
    let is_next =
        |wanted: &str| parts.next().is_some_and(|part| wanted.starts_with('{') || wanted == part);
    pattern.split('/').all(is_next) && parts.next().is_none()
}

fn items(list: &Value) -> &[Value] {
    list.as_array().expect("it is a list")
}

#[test]
fn the_policy_is_read_and_changed_and_streams_are_filtered() {
    let cluster = Cluster::start(1, &[]);
    let api = Api::of(&cluster);
    let hot_views = || {
        let policy = api.expect(200, "GET /redundancy/policy");
        items(&policy["items"])
            .iter()
            .find(|setting| setting["name"] == "policy.hot_views")
            .expect("it is listed")["value"]
            .clone()
    };

    let usual = hot_views();
    api.expect(200, r#"PUT /redundancy/policy/policy.hot_views {"value":7777}"#);
    assert_eq!(hot_views(), 7777);
    api.expect(200, "DELETE /redundancy/policy/policy.hot_views");
    assert_eq!(hot_views(), usual);
    api.expect(400, r#"PUT /redundancy/policy/redundancy.copies {"value":99}"#);
    api.expect(404, "DELETE /redundancy/policy/trash.keep");

    assert_eq!(api.expect(201, r#"POST /streams {"title":"Wedding"}"#)["owner"], "admin");
    api.expect(404, "GET /streams?owner=ana");
    cluster.tools(0).vsctl(&["user", "add", "ana"]).ok();
    for (filter, count) in [("state=scheduled&owner=Admin", 1), ("state=live", 0), ("owner=ana", 0)]
    {
        assert_eq!(
            items(&api.expect(200, &format!("GET /streams?{filter}"))["items"]).len(),
            count,
            "{filter}"
        );
    }
    api.expect(400, "GET /streams?state=soon");
}

#[test]
fn a_node_joins_gets_a_video_and_leaves() {
    let mut cluster = Cluster::start(1, &[]);
    let api = Api::of(&cluster);
    let tools = cluster.tools(0).clone();

    let made = api.expect(201, "POST /nodes {}");
    let file =
        Issued { id: text(&made["id"]).into(), secret: text(&made["secret"]).into() }.save(&tools);
    cluster.add_with(|_, node| node.add_setting(&format!("node.token_file={file}")));

    let video = Video::store(&tools, &Clip::Short.path(), &[]);
    let redundancy = format!("PUT /videos/{}/redundancy", video.id);
    api.expect(400, &format!("{redundancy} {}", json!({"redundancy": "many"})));
    api.expect(200, &format!("{redundancy} {}", json!({"redundancy": "replicate:1"})));
    poll_slowly("one replica", || (video.scheme(&tools) == "replicate(1)").then_some(()));

    // The drain cannot end while moves are paused.
    vsctl(&tools, "rebalance pause").ok();
    assert_eq!(api.expect(200, "POST /nodes/n2/drain?dry_run=true")["job"], Value::Null);
    let drained = api.expect(200, "POST /nodes/n2/drain");
    assert_eq!(
        api.expect(200, &format!("POST /jobs/{}/cancel", text(&drained["job"])))["state"],
        "cancelled"
    );
    assert_eq!(api.expect(200, "POST /nodes/n2/undrain")["changed"], false);

    api.expect(404, "DELETE /nodes/n9");
    api.expect(409, "DELETE /nodes/n2?lost=true");
    let removal = format!("GET /jobs/{}", text(&api.expect(200, "DELETE /nodes/n2")["job"]));
    vsctl(&tools, "rebalance resume").ok();
    poll_slowly("the removal", || (api.expect(200, &removal)["state"] == "done").then_some(()));

    cluster.kill(1);
    video.assert_downloads(&tools, &[]);
    vsctl(&tools, "audit ls -o csv").ok().says(&[
        "POST /nodes,",
        "DELETE /nodes/*",
        "POST /jobs/*/*",
    ]);
}

#[test]
fn an_account_is_added_changed_and_removed() {
    let cluster = Cluster::start(1, &[]);
    let api = Api::of(&cluster);
    let ana = cluster.tools(0).other_user("ana");

    let add = format!(
        "POST /accounts {}",
        json!({"name": "ana", "role": "viewer", "password": PASSWORD})
    );
    api.expect(201, &add);
    api.expect(409, &add);
    log_in_as(&ana, "ana", PASSWORD).ok();
    assert_ne!(vsctl(&ana, "job ls").code, 0);

    api.expect(400, r#"PATCH /accounts/ana {"rol": "operator"}"#);
    api.expect(200, r#"PATCH /accounts/ana {"role": "operator", "quota_bytes": 9}"#);
    let listed = api.expect(200, "GET /accounts");
    assert_eq!(items(&listed["items"]), cluster.tools(0).items(&["user", "ls"]));
    assert!(
        listed["items"][1]["role"] == "operator" && listed["items"][1]["quota_bytes"] == 9,
        "{listed}"
    );

    api.expect(201, r#"POST /groups {"name": "adults"}"#);
    api.expect(200, r#"PATCH /groups/adults {"add": ["ana"]}"#);
    let groups = api.expect(200, "GET /groups");
    assert_eq!(items(&groups["items"]), cluster.tools(0).items(&["group", "ls"]));

    let video = cluster.tools(0).upload(&Clip::Short.path(), &[]).id;
    api.expect(200, &format!(r#"PUT /videos/{video}/viewers {{"viewers": ["group:adults"]}}"#));
    api.expect(201, &format!(r#"POST /shares {{"video": "{video}"}}"#));
    api.expect(200, "GET /shares");

    api.expect(409, "DELETE /accounts/admin");
    api.expect(400, "DELETE /accounts/ana?dry_run=true");
    api.expect(204, "DELETE /accounts/ana");
    assert_ne!(vsctl(&ana, "ls").code, 0);
}

#[test]
fn the_segments_of_a_video_name_exactly_what_the_nodes_hold() {
    let cluster = Cluster::start(5, &[]);
    let video = generate(&cluster, cluster.tools(0), 1, 4 << 20, &["--redundancy", "erasure"]);
    await_healthy(cluster.tools(0), &[&video]);
    let page = |token: &str| {
        let path = format!("/videos/{}/segments?page_token={token}", video.id);
        http::get(cluster.node(0).addr(), &path).expect("it answers").json()
    };

    let mut named = BTreeSet::new();
    for page in std::iter::successors(Some(page("")), |before| before["next"].as_str().map(page)) {
        let lists = items(&page["items"])
            .iter()
            .flat_map(|segment| [&segment["chunks"], &segment["parity"]]);
        for chunk in lists.flat_map(items) {
            named.extend(
                items(&chunk["nodes"])
                    .iter()
                    .map(|node| format!("{} {}", text(node), chunk["hash"])),
            );
        }
    }

    let mut held = BTreeSet::new();
    for at in cluster.all() {
        let id = cluster.id(at, 0).expect("it is listed");
        held.extend(
            list_chunks(cluster.node(at)).iter().map(|chunk| format!("{id} {}", chunk["hash"])),
        );
    }
    assert_eq!(named, held);
    assert_eq!(page("none")["status"], 400);
}

#[test]
fn neither_a_trusted_site_nor_the_port_without_tls_administers() {
    let web = format!("127.0.0.1:{}", free_port());
    let node = Node::start(&[
        &format!("gateway.http_listen={web}"),
        "gateway.cors_origins=https://friend.test",
    ]);
    let friend = ("origin", "https://friend.test");
    let refusals = |route: &str| {
        let (method, path) = route.split_once(' ').expect("it has a method");
        let is_refused = |addr: &str, method: &str, headers: &[(&str, &str)]| {
            http::ask(addr, method, path, headers, &[]).expect("it answers").status == 403
        };
        assert!(!is_refused(node.addr(), method, &[]), "{route}");
        [
            is_refused(&web, method, &[]),
            is_refused(node.addr(), method, &[friend]),
            is_refused(
                node.addr(),
                "OPTIONS",
                &[friend, ("access-control-request-method", method)],
            ),
        ]
    };

    assert_eq!(refusals("GET /nodes"), [false; 3]);
    for route in [
        "POST /nodes",
        "POST /nodes/n9/drain",
        "POST /nodes/n9/undrain",
        "DELETE /nodes/n9",
        "GET /jobs/j9",
        "POST /jobs/j9/pause",
        "PUT /videos/a/redundancy",
        "GET /videos/a/segments",
        "PUT /redundancy/policy/a",
        "GET /accounts",
        "HEAD /accounts",
        "POST /accounts",
        "PATCH /accounts/a",
        "DELETE /accounts/a",
        "POST /groups",
        "PATCH /groups/a",
        "DELETE /groups/a",
    ] {
        assert_eq!(refusals(route), [true; 3], "{route}");
    }
}

#[test]
fn a_drain_or_a_removal_that_leaves_single_copies_needs_a_confirmation() {
    let cluster = Cluster::start(2, &[]);
    let api = Api::of(&cluster);
    let tools = cluster.tools(0);
    let _ = Video::store(tools, &Clip::Tiny.path(), &[]);
    vsctl(tools, "rebalance pause").ok();

    api.expect(409, "POST /nodes/n2/drain");
    api.expect(409, "DELETE /nodes/n2");
    vsctl(tools, "node drain n2").fails(12, "VS-E1201");
    assert_eq!(cluster.state("n2", 0).as_deref(), Some("up"));

    // A retry is no way around it.
    let drained = api.expect(200, "POST /nodes/n2/drain?accept_single_copy=true");
    let job = text(&drained["job"]);
    api.expect(200, &format!("POST /jobs/{job}/cancel"));
    api.expect(409, &format!("POST /jobs/{job}/retry"));

    api.expect(200, "DELETE /nodes/n2?accept_single_copy=true");
}
