//! Streams in a library with accounts: RTMPS, owners, links and quotas.

use vs_tests::{
    Node,
    line::{must, vsctl},
    media::Clip,
    program,
    secured::{Issued, Library, token_of},
    skip,
};

use super::stream::{AS_IT_IS, CLIP_FRAMES, Stream, send};
use crate::browsing::household::column;

#[test]
fn a_private_stream_is_limited_to_its_owners_guests_and_quota() {
    let library = Library::start(&[]);
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));
    let stream = Stream::create(&ana, "Wedding --private");
    let link = Issued::by(&ana, &["share", &stream.id]);
    send(&stream.rtmp_url.replace("rtmp:", "rtmps:"), AS_IT_IS).ok();
    stream.await_recorded_ms(12_000);

    assert!(ben.items(&["live", "ls"]).is_empty());
    for file in ["master.m3u8", "live/source/index.m3u8", "live/source/0.m4s", "messages"] {
        let own_path = format!("/videos/{}/{file}", stream.id);
        assert_eq!(
            library.ask("GET", &format!("{}/{file}", link.path()), &[], "").status,
            200,
            "{file}"
        );
        assert_eq!(library.ask_with(&token_of(&ben), "GET", &own_path).status, 404, "{file}");
        assert_eq!(library.ask("GET", &own_path, &[], "").status, 401, "{file}");
    }

    let public = Stream::create(&ana, "Lecture");
    let used = stream.until("its size", |_| true)["bytes"].as_u64().expect("it is a number");
    must(library.admin(), &format!("user set ana --quota {}B", used * 3 / 2));
    let _ = send(&public.rtmp_url, AS_IT_IS);
    public.await_trouble("quota");
    assert!(public.end() < CLIP_FRAMES);
    assert_eq!(stream.end(), CLIP_FRAMES);
}

#[test]
fn the_owner_of_a_stream_moderates_the_chat_of_its_guests() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let stream = Stream::create(&ana, "Wedding --private");
    let link = Issued::by(&ana, &["share", &stream.id]);

    let as_guest =
        |method, body| library.ask(method, &format!("{}/messages", link.path()), &[], body);
    let greeting = r#"{"name": "ana", "text": "Hello"}"#;
    assert_eq!(
        as_guest("POST", greeting).status,
        403,
        "the chat of a private stream is for accounts"
    );
    must(&ana, &format!("chat mode {} everyone", stream.id));
    assert_eq!(
        [as_guest("POST", greeting).status, as_guest("PATCH", r#"{"mode": "off"}"#).status],
        [201, 403]
    );
    must(&ana, "chat post Wedding Welcome --name ben");
    assert_eq!(column(&ana.items(&["chat", "ls", "Wedding"]), "author"), ["ana (guest)", "ana"]);
    must(&ana, "chat mute Wedding Seller");
    assert_eq!(as_guest("POST", r#"{"name": "seller", "text": "Buy"}"#).status, 403);
    must(&ana, "chat mode Wedding accounts");
    assert_eq!(as_guest("POST", greeting).status, 403);
    assert!(!as_guest("GET", "").text().contains("Welcome"));
}

#[test]
fn another_uploader_cannot_control_a_stream() {
    let library = Library::start(&[]);
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));
    let _ = Stream::create(&ana, "Lecture");

    for line in ["live end Lecture", "live rotate-key Lecture", "chat mode Lecture off"] {
        assert_eq!(
            vsctl(&ben, line).error_code(),
            vsctl(&ben, "rename Lecture Mine").error_code(),
            "{line}"
        );
    }
}

/// A script that runs in its own network namespace, whose loopback device has a second address. What is sent to that address comes
/// from it, as from another machine.
const FROM_ANOTHER_MACHINE: &str = r#"
    ip link set lo up && ip address add 192.0.2.1/32 dev lo || exit
    vsd serve --bootstrap --data-dir "library-$1" --set "node.marker_dir=$PWD/marker-$1" \
        --listen 192.0.2.1:7400 --set node.insecure=true --set "live.plain_rtmp=$1" >&2 &
    trap "kill -9 $!" EXIT
    export VSCTL_ENDPOINT=192.0.2.1:7400
    until vsctl ls; do kill -0 $! || exit; sleep 0.2; done

    url=$(vsctl live create Wedding -o json | grep -o -m 1 'rtmp://[^"]*/live/[^"]*')
    ffmpeg -nostdin -v error -i "$2" -c copy -f flv "$url"
"#;

#[test]
fn another_machine_may_send_plain_rtmp_only_if_a_setting_allows_it() {
    const ISOLATED: &str = "PATH=$PATH:/usr/sbin unshare --net --map-root-user";

    let node = Node::start(&[]);
    if node.tools().shell(&format!("{ISOLATED} true")).code != 0 {
        return skip("network namespaces are not allowed");
    }
    if node.tools().shell(&format!("{ISOLATED} ip link")).code != 0 {
        return skip("iproute2 is not installed");
    }

    let send_with = |plain_rtmp: &str| {
        let line = format!(r#"{ISOLATED} sh -c "$SCRIPT" sh {plain_rtmp} "$CLIP""#);
        let mut command = node.tools().other_user(plain_rtmp).shell_command(&line);
        program::run(command.env("SCRIPT", FROM_ANOTHER_MACHINE).env("CLIP", Clip::Short.path()))
    };
    let refused = send_with("false");
    refused.exits_nonzero().says(&["Server error: RTMP from other machines requires TLS"]);
    send_with("true").ok();
}
