//! Every route of the port with every kind of credential, and that none of those is logged.

use serde_json::{Value, json};
use vs_core::token::{Secret, Token};
use vs_tests::{
    line::{must, vsctl},
    repo,
    secured::{Issued, PASSWORD, token_of},
};

use super::{
    app::{App, pick},
    household::Household,
};

/// The routes that need no login. They are listed here so that the test does not rely on the server's route table.
const PUBLIC: [&str; 12] = [
    "/",
    "/System/Info/Public",
    "/System/Ping",
    "/Branding/Configuration",
    "/Branding/Splashscreen",
    "/UserImage",
    "/Users/Public",
    "/Users/AuthenticateByName",
    "/Users/AuthenticateWithQuickConnect",
    "/QuickConnect/Enabled",
    "/QuickConnect/Initiate",
    "/QuickConnect/Connect",
];
const OF_MEDIA: [&str; 6] =
    ["/master.m3u8", "/stream", "/hls/", "/Subtitles/", "/Download", "/File"];
const OF_PICTURES: &str = "/Images/";
const LOGOUT: &str = "/Sessions/Logout";

/// The keys that one log-in has for one item.
struct Keys {
    pictures: String,
    media: String,
}

impl Keys {
    fn of(app: &App, id: &str) -> Self {
        let item = app.get(&format!("/Items/{id}"));
        Self { pictures: pick(&item, "/ImageTags/Primary"), media: pick(&item, "/Etag") }
    }
}

/// The method and the pattern of each route.
fn routes() -> Vec<(String, String)> {
    let source = repo::text("vsd/jellyfin/src/routes.rs").expect("it exists");
    let names = source.split('"').filter_map(|literal| literal.split_once(" /"));
    let routes =
        names.filter(|(method, _)| method.bytes().all(|letter| letter.is_ascii_uppercase()));

    let routes: Vec<_> =
        routes.map(|(method, path)| (method.to_owned(), format!("/{path}"))).collect();
    assert_eq!(routes.len(), source.matches("Route::new(").count());
    routes
}

/// Sends a request about an item with the app's token, if it has one, and with a key.
fn status_of(app: &App, (method, pattern): &(String, String), item: &str, key: &str) -> u16 {
    let values = [("{item}", item), ("{key}", key), ("{type}", "Primary"), ("{format}", "vtt")];
    let path = values.iter().fold(pattern.clone(), |path, (name, value)| path.replace(name, value));
    let path = Vec::from_iter(path.split('/').map(|it| if it.starts_with('{') { "0" } else { it }))
        .join("/");

    let body = if pattern.ends_with("ByName") {
        json!({ "Username": "eva", "Pw": PASSWORD })
    } else {
        Value::Null
    };
    let answer = app.ask(method, &format!("{path}?tag={key}&video=v0"), &body);
    assert!(
        answer.status < 500 && !answer.text().contains("no such route"),
        "{path}: {}",
        answer.text()
    );
    answer.status
}

#[test]
fn nothing_is_open_and_a_key_opens_one_item_for_one_login() {
    let household = Household::with_film_and(&["Other.mp4"], &["log.level=info,vsd=trace"]);
    let Household { library, app, .. } = &household;
    let admin = library.admin();
    let stranger = app.with_token("");
    let film = app.id_of("Harbour");
    let keys = Keys::of(app, &film);
    let of_other_item = Keys::of(app, &app.id_of("Other"));

    let logged_out = app.log_in("eva");
    let of_ended_login = Keys::of(&logged_out, &film);
    logged_out.post(LOGOUT, &Value::Null);

    let admin_token: Token = token_of(admin).parse().expect("it is a token");
    let link = Issued::by(admin, &["share", "Harbour (2019)"]);
    let wrong_tokens = [
        &admin_token.reveal(),
        &admin_token.secret.reveal(),
        &link.path()[3..],
        &logged_out.token,
        &keys.media,
    ];
    let wrong_keys = [
        "none",
        &of_other_item.pictures,
        &of_other_item.media,
        &of_ended_login.pictures,
        &of_ended_login.media,
    ];

    for route @ (_, pattern) in &routes() {
        let is_served = |app: &App, key: &str| status_of(app, route, &film, key) != 401;
        if PUBLIC.contains(&pattern.as_str()) {
            assert!(is_served(&stranger, "none"), "{pattern}");
            continue;
        }

        assert!(pattern == LOGOUT || is_served(app, "none"), "{pattern}");
        assert!(
            !wrong_tokens.iter().any(|token| is_served(&app.with_token(token), "none")),
            "{pattern}"
        );
        assert!(!wrong_keys.iter().any(|key| is_served(&stranger, key)), "{pattern}");
        assert_eq!(
            is_served(&stranger, &keys.pictures),
            pattern.contains(OF_PICTURES),
            "{pattern}"
        );
        assert_eq!(
            is_served(&stranger, &keys.media),
            OF_MEDIA.iter().any(|it| pattern.contains(it)),
            "{pattern}"
        );
    }

    assert_eq!(app.fetch(&format!("/Items/{film}/Images/Primary")).status, 404);
    assert_eq!(app.fetch(&format!("/Videos/{film}/stream")).status, 401);

    // A key that was handed out is worth no more than the account's present rights.
    must(admin, "user set eva --only Elsewhere");
    for route in routes().iter().filter(|(_, pattern)| pattern.contains("{item}")) {
        let of_nothing = status_of(app, route, "00000000000040008000000000000000", "none");
        assert_eq!(status_of(app, route, &film, "none"), of_nothing, "{route:?}");
        for key in [&keys.pictures, &keys.media] {
            assert!(matches!(status_of(&stranger, route, &film, key), 401 | 404), "{route:?}");
        }
    }

    check_ports_are_apart(&household, admin_token);
    check_logs(&household, &keys);
}

fn check_ports_are_apart(Household { library, app, .. }: &Household, admin_token: Token) {
    let of_admin = app.quick_connect(library.admin(), "admin");
    assert_eq!(of_admin.get("/Users/Me")["Policy"]["IsAdministrator"], false);
    for path in ["/videos", "/metrics", "/dav/", "/chunk/1/0"] {
        assert_eq!(of_admin.status(path), 404, "{path}");
    }

    let secret = Secret::parse(&of_admin.token).expect("it is a secret");
    assert_eq!(
        library.ask_with(&Token { secret, ..admin_token }.reveal(), "GET", "/videos").status,
        401
    );
    assert_eq!(library.ask("GET", &format!("/s/{}", of_admin.token), &[], "").status, 401);
}

fn check_logs(Household { library, app, .. }: &Household, keys: &Keys) {
    let counted = || {
        let metrics = library.ask_with(&token_of(library.admin()), "GET", "/metrics").text();
        let count = metrics
            .lines()
            .find_map(|line| line.strip_prefix("vsd_jellyfin_unknown_requests_total "));
        count.expect("it is a metric").parse::<u64>().expect("it is a count")
    };
    let before = counted();
    for secret in [&keys.media, &app.token] {
        assert_eq!(app.status(&format!("/Videos/{secret}/Trickplay?ApiKey={secret}")), 404);
    }
    assert_eq!(counted(), before + 2);

    let log = library.node.log();
    assert_eq!(log.matches("GET /videos/*/trickplay").count(), 1);
    let refusals =
        log.lines().filter(|line| line.contains("was refused") && line.contains("GET /UserViews"));
    assert_eq!(refusals.count(), 1);
    let audit = vsctl(library.admin(), "audit ls -o json").ok().out();
    let written = (log + &audit).to_lowercase();
    for secret in [&keys.media[64..], &keys.pictures[64..128], &app.token, PASSWORD] {
        assert!(!written.contains(&secret.to_lowercase()));
    }
}
