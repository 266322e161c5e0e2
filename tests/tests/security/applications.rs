//! JWTs, refresh tokens and registration. `tests/browser/sign-on.test.js` has single sign-on.

use base64::{Engine, prelude::BASE64_URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use vs_tests::{
    Cluster, http,
    line::{must, text, vsctl},
    secured::{Library, PASSWORD, Tunnel, secure, token_of, typing},
    wait::wait_for,
};

#[track_caller]
fn post(to: &Tunnel, route: &str, body: &Value, status: u16) -> Value {
    // An application may still send a token that has ended.
    let headers = [("authorization", "Bearer no.longer.valid")];
    let answer = http::ask(
        to.addr(),
        "POST",
        &format!("/auth/{route}"),
        &headers,
        body.to_string().as_bytes(),
    )
    .expect("it answers");
    assert_eq!(answer.status, status, "{}", answer.text());
    assert!(status >= 400 || answer.header("cache-control") == Some("no-store"));
    answer.json()
}

fn status_with(token: &Value, to: &Tunnel, method: &str, path: &str) -> u16 {
    let bearer = format!("Bearer {}", text(token));
    http::ask(to.addr(), method, path, &[("authorization", &bearer)], b"")
        .expect("it answers")
        .status
}

fn works(session: &Value, at: &Tunnel) -> bool {
    status_with(&session["access_token"], at, "GET", "/videos") == 200
}

#[track_caller]
fn refresh(session: &Value, at: &Tunnel, status: u16) -> Value {
    post(at, "refresh", &json!({"refresh_token": session["refresh_token"]}), status)
}

fn claims_of(session: &Value) -> Value {
    let encoded = text(&session["access_token"]).split('.').nth(1).expect("it has claims");
    serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(encoded).expect("base64")).expect("JSON")
}

#[test]
fn a_session_works_at_every_node_until_it_is_revoked_or_a_refresh_token_is_used_twice() {
    let cluster = Cluster::start(2, &[]);
    secure(&cluster);
    let admin = cluster.tools(0);
    let [one, other] = &[0, 1].map(|at| Tunnel::to(cluster.node(at).addr(), &token_of(admin), b""));
    typing(admin, &["user", "add", "eva", "--password-stdin"], PASSWORD).ok();
    let log_in = || post(one, "login", &json!({"name": "eva", "password": PASSWORD}), 200);

    post(one, "login", &json!({"name": "eva", "password": "mistyped"}), 401);
    let first = log_in();
    assert_eq!([&first["expires_in"], &first["refresh_expires_in"]], [86_400, 604_800]);
    assert!(works(&first, other));
    assert_eq!(status_with(&first["access_token"], one, "GET", "/accounts"), 403);

    // Neither token passes for the other, and no claim can be changed.
    assert_ne!(status_with(&first["refresh_token"], one, "GET", "/videos"), 200);
    refresh(&json!({"refresh_token": first["access_token"]}), one, 401);
    let changed =
        BASE64_URL_SAFE_NO_PAD.encode(claims_of(&first).to_string().replace("viewer", "admin"));
    let mut parts: Vec<_> = text(&first["access_token"]).split('.').collect();
    parts[1] = &changed;
    assert_eq!(status_with(&parts.join(".").into(), one, "GET", "/videos"), 401);

    let third = refresh(&refresh(&first, other, 200), one, 200);
    assert!(works(&third, one) && works(&third, other));
    assert!(text(&refresh(&first, one, 401)["detail"]).contains("used before"));
    assert!(!works(&third, one));
    assert!(cluster.node(0).log().contains("a refresh token was used twice"));
    wait_for("the other node to know", || (!works(&third, other)).then_some(()));
    refresh(&third, other, 401);

    let [revoked, logged_out, outdated] = [(); 3].map(|()| log_in());
    must(admin, &format!("token revoke {}", text(&claims_of(&revoked)["sid"])));
    assert_eq!(status_with(&logged_out["access_token"], one, "POST", "/auth/logout"), 204);
    assert_eq!([&revoked, &logged_out, &outdated].map(|it| works(it, one)), [false, false, true]);
    typing(admin, &["user", "set", "eva", "--password-stdin"], "another-password").ok();
    assert!(!works(&outdated, one));
    refresh(&outdated, one, 401);
}

#[test]
fn registration_is_closed_until_an_admin_opens_it() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let register = |key: &str, value: &str, status| {
        post(&library.tunnel, "register", &json!({key: value, "password": PASSWORD}), status)
    };
    must(admin, "user add ben");
    let invitation = vsctl(admin, "user invite ben").ok().out();

    register("name", "eva", 403);
    register("invitation", invitation.trim(), 403);
    vsctl(&library.add_user("olga", "operator"), "settings set accounts.registration open")
        .fails(4, "VS-E0401")
        .says(&["requires the role admin"]);
    vsctl(admin, "settings set accounts.registration on")
        .fails(2, "VS-E0201")
        .says(&["closed, invitation, open"]);

    must(admin, "settings set accounts.registration invitation");
    register("name", "eva", 403);
    assert_eq!(
        claims_of(&register("invitation", invitation.trim(), 201))["preferred_username"],
        "ben"
    );
    register("invitation", invitation.trim(), 409);

    must(admin, "settings set accounts.registration open");
    let session = register("name", "Eva", 201);
    assert!(works(&session, &library.tunnel));
    assert_eq!(claims_of(&session)["role"], "viewer");
    register("name", "olga", 409);
    register("name", "<b>", 400);
    for _ in 3..20 {
        register("name", "admin", 409);
    }
    register("name", "late", 429);

    let metrics = library.ask_with(&token_of(admin), "GET", "/metrics").text();
    for via in ["open", "invitation"] {
        assert!(
            metrics.contains(&format!("vsd_registrations_total{{via=\"{via}\"}} 1")),
            "{metrics}"
        );
    }
}
