//! No account's password crosses the network in clear, and what does cross it has no power over accounts.
//!
//! A trusted proxy on loopback stands for the network, since it can name any address.

use serde_json::json;
use vs_tests::{
    claim::free_port,
    http::{self, Answer},
    line::{must, text},
    secured::{Issued, Library, PASSWORD, token_of},
};

use super::access::{FORM, PAGE, cookie_of};
use crate::apps::app::App;

const AT_HOME: (&str, &str) = ("x-forwarded-for", "192.168.1.9");
const IN_VPN: (&str, &str) = ("x-forwarded-for", "100.64.0.9");

struct Home {
    library: Library,
    plain_port: String,
}

impl Home {
    fn start(settings: &[&str]) -> Self {
        let plain_port = format!("127.0.0.1:{}", free_port());
        let listen = format!("gateway.http_listen={plain_port}");
        let own = [&listen, "gateway.proxies=127.0.0.1", "gateway.vpn_networks=100.64.0.0/10"];
        let library = Library::start(&[&own, settings].concat());
        let _ = library.add_user("eva", "admin");
        Self { library, plain_port }
    }

    fn ask(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
        http::ask(&self.plain_port, method, path, headers, body.as_bytes())
            .expect("the node answers")
    }

    /// The status of a request over TLS, with the secret of a cookie that was overheard.
    fn replay(&self, cookie: &str, path: &str) -> u16 {
        self.library.ask("GET", path, &[("cookie", &format!("__Host-{cookie}"))], "").status
    }
}

#[test]
fn a_password_is_taken_only_where_nobody_can_read_it() {
    let home = Home::start(&[]);
    let form = format!("name=eva&password={PASSWORD}");
    let log_in = |headers: &[(&str, &str)]| {
        home.ask("POST", "/login", &[&[FORM], headers].concat(), &form).status
    };

    assert_eq!(log_in(&[AT_HOME]), 403);
    assert_eq!(log_in(&[("via", "a proxy that names no address")]), 403);
    assert_eq!(
        [log_in(&[]), log_in(&[IN_VPN]), log_in(&[AT_HOME, ("x-forwarded-proto", "https")])],
        [303; 3]
    );

    let login = json!({ "name": "eva", "password": PASSWORD }).to_string();
    assert_eq!(
        home.ask("POST", "/auth/login", &[AT_HOME, ("content-type", "application/json")], &login)
            .status,
        403
    );

    let page = home.ask("GET", "/login", &[AT_HOME, PAGE], "").text();
    assert!(!page.contains("type=\"password\"") && page.contains("Log in with a code"), "{page}");
}

#[test]
fn webdav_takes_the_password_of_a_phone_but_not_that_of_the_account() {
    let home = Home::start(&[]);
    let admin = home.library.admin();
    let phone = admin.vsctl(&["phone", "add", "Pixel", "-o", "json"]).ok().json();
    let status = |password: &str, from: &str| {
        let options = format!(
            "-s -o /dev/null -w '%{{http_code}}' -X PROPFIND -H 'depth: 0' -H 'x-forwarded-for: {from}'"
        );
        admin
            .shell(&format!("curl {options} -u eva:{password} http://{}/dav/", home.plain_port))
            .ok()
            .out()
    };

    // The first request puts the password into the cache of right ones.
    assert_eq!([status(PASSWORD, IN_VPN.1), status(PASSWORD, AT_HOME.1)], ["207", "401"]);
    assert_eq!(status(text(&phone["password"]), AT_HOME.1), "207");
}

#[test]
fn an_invitation_logs_in_once_without_a_password_and_as_at_most_an_editor() {
    let home = Home::start(&[]);
    must(home.library.admin(), "user add ida --role admin");
    let link = Issued::by(home.library.admin(), &["user", "invite", "ida"]).secret;
    let path = &link[link.find("/welcome/").expect("it is an invitation")..];

    assert!(!home.ask("GET", path, &[AT_HOME, PAGE], "").text().contains("type=\"password\""));
    assert_eq!(
        home.ask("POST", path, &[AT_HOME, FORM], "password=long-enough&again=long-enough").status,
        403
    );
    let session = home.ask("POST", path, &[AT_HOME, FORM], "");
    assert_eq!(home.ask("POST", path, &[AT_HOME, FORM], "").status, 409);

    let cookie = cookie_of(&session);
    let status = |path| home.ask("GET", path, &[AT_HOME, ("cookie", cookie)], "").status;
    assert_eq!([status("/upload"), status("/people")], [200, 403]);
    assert_eq!([home.replay(cookie, "/upload"), home.replay(cookie, "/people")], [200, 403]);
}

#[test]
fn a_login_by_a_code_has_at_most_the_rights_of_an_editor() {
    let home = Home::start(&[]);
    let begun = home.ask("POST", "/login/code", &[AT_HOME, FORM], "");
    let poll = || home.ask("GET", "/login/code", &[AT_HOME, ("cookie", cookie_of(&begun))], "");
    let page = poll().text();
    let code = page
        .split("id=\"code\">")
        .nth(1)
        .and_then(|rest| rest.split('<').next())
        .expect("it shows a code");
    home.library.admin().vsctl(&["login", "approve", code, "--rights", "all", "--yes"]).ok();

    let approved = poll();
    let mut cookies = approved.headers("set-cookie").filter_map(|value| value.split(';').next());
    let session =
        cookies.find(|cookie| cookie.starts_with("vs_session=")).expect("it has a session");
    assert_eq!([home.replay(session, "/upload"), home.replay(session, "/people")], [200, 403]);

    let tokens = home.library.admin().items(&["token", "ls"]);
    let of_tls = tokens
        .iter()
        .find(|token| token["user"] == "admin" && token["kind"] == "api")
        .expect("vsctl has one");
    let form = format!("id={}", text(&of_tls["id"]));
    assert_eq!(
        home.ask("POST", "/devices", &[AT_HOME, FORM, ("cookie", session)], &form).status,
        403
    );
}

#[test]
fn a_token_still_works_there_but_without_power_over_accounts() {
    let home = Home::start(&[]);
    let bearer = format!("Bearer {}", token_of(home.library.admin()));
    let status = |from, path| home.ask("GET", path, &[from, ("authorization", &bearer)], "").status;

    assert_eq!(
        ["/videos", "/metrics", "/people"].map(|path| status(AT_HOME, path)),
        [200, 200, 403]
    );
    assert_eq!(status(IN_VPN, "/people"), 200);
}

#[test]
fn an_app_logs_in_with_a_password_of_its_own_which_opens_nothing_else() {
    let app = App::at_new_port();
    let home = Home::start(&[&app.setting()]);
    let session =
        home.library.ask("POST", "/login", &[FORM], &format!("name=eva&password={PASSWORD}"));
    let page = home
        .library
        .ask("POST", "/apps/password", &[FORM, ("cookie", cookie_of(&session))], "")
        .text();
    let own = page
        .split("id=\"app-password\">")
        .nth(1)
        .and_then(|rest| rest.split('<').next())
        .expect("it shows a password");

    let log_in = |password: &str| {
        let headers =
            [AT_HOME, ("authorization", r#"MediaBrowser Client="Tester", Device="Sofa""#)];
        app.send(
            "POST",
            "/Users/AuthenticateByName",
            &headers,
            &json!({ "Username": "eva", "Pw": password }).to_string(),
        )
        .status
    };
    assert_eq!([log_in(own), log_in(PASSWORD)], [200, 401]);
    assert_eq!(
        home.library.ask("POST", "/login", &[FORM], &format!("name=eva&password={own}")).status,
        401
    );

    let tokens = home.library.admin().items(&["token", "ls"]);
    let listed = tokens.iter().find(|token| token["kind"] == "app_password").expect("it is listed");
    must(home.library.admin(), &format!("token revoke {}", text(&listed["id"])));
    assert_eq!(log_in(own), 401);
    assert!(
        home.library.admin().items(&["token", "ls"]).iter().all(|token| token["kind"] != "app"),
        "its apps end with it"
    );
}
