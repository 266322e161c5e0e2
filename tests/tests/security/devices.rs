//! A TV that logs in by a code, in a cluster of two gateways.

use vs_tests::{
    Cluster,
    http::{self, Answer},
    line::{must, text, vsctl},
    secured::{Tunnel, secure, token_of},
    wait::wait_for,
};

const USER_AGENT: (&str, &str) = ("user-agent", "Mozilla/5.0 (Web0S; Linux/SmartTV)");

fn ask(gateway: &Tunnel, method: &str, path: &str, cookie: &str) -> Answer {
    http::ask(gateway.addr(), method, path, &[USER_AGENT, ("cookie", cookie)], b"")
        .expect("it answers")
}

fn cookie_of(answer: &Answer) -> String {
    let cookie = answer.header("set-cookie").expect("it sets a cookie");
    cookie.split(';').next().unwrap_or_default().to_owned()
}

#[test]
fn a_code_of_one_gateway_is_confirmed_at_another_and_its_session_works_at_both() {
    let cluster = Cluster::start(2, &[]);
    secure(&cluster);
    let admin = cluster.tools(0);
    let [first, second] =
        &[0, 1].map(|at| Tunnel::to(cluster.node(at).addr(), &token_of(admin), b""));
    must(admin, "user add kids");

    // The TV has its ticket from the first gateway, but only the second knows that it waits.
    let ticket = cookie_of(&ask(first, "POST", "/login/code", ""));
    let page = ask(second, "GET", "/login/code", &ticket).text();
    let code = &page.split_once(r#"id="code">"#).expect("it shows a code").1[..6];

    vsctl(admin, "login approve BBBBBB --yes").fails(6, "VS-E0601").says(&["no pending login"]);
    vsctl(admin, &format!("login approve {code}"))
        .fails(12, "VS-E1201")
        .says(&["confirmation required", "LG TV at 127."]);
    let approval =
        vsctl(admin, &format!("login approve {code} --user kids --rights all --yes --json"))
            .ok()
            .json();

    let sent_on = |answer: &Answer| answer.status == 303;
    let session = cookie_of(&wait_for("the session", || {
        Some(ask(first, "GET", "/login/code", &ticket)).filter(sent_on)
    }));
    for gateway in [first, second] {
        assert!(ask(gateway, "GET", "/", &session).text().contains("Log out <bdi>kids"));
    }

    must(admin, &format!("token revoke {}", text(&approval["id"])));
    wait_for("the end of the session", || {
        (ask(second, "GET", "/videos", &session).status == 401).then_some(())
    });

    assert!(
        (0..100).any(|_| ask(first, "POST", "/login/code", "").status == 429),
        "codes have no limit"
    );
}
