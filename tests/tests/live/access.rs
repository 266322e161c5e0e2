//! Streams in a library with accounts: RTMPS, owners, links and quotas.

use vs_tests::{
    line::{must, vsctl},
    secured::{Issued, Library, token_of},
};

use super::stream::{AS_IT_IS, CLIP_FRAMES, Stream, keep_sending, send};
use crate::browsing::household::column;

#[test]
fn a_private_stream_is_for_its_owner_and_her_guests_and_counts_against_her_quota() {
    let library = Library::start(&[]);
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));
    let stream = Stream::create(&ana, "Wedding --private");
    let link = Issued::by(&ana, &["share", &stream.id]);
    let _ = send(&stream.rtmp_url.replace("rtmp:", "rtmps:"), AS_IT_IS).ok();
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

    let as_guest =
        |method, body| library.ask(method, &format!("{}/messages", link.path()), &[], body);
    let greeting = r#"{"name": "ana", "text": "Hello"}"#;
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

    let public = Stream::create(&ana, "Lecture");
    for line in ["live end Lecture", "live rotate-key Lecture", "chat mode Lecture off"] {
        assert_eq!(
            vsctl(&ben, line).error_code(),
            vsctl(&ben, "rename Lecture Mine").error_code(),
            "{line}"
        );
    }

    let used = stream.until("its size", |_| true)["bytes"].as_u64().expect("it is a number");
    must(library.admin(), &format!("user set ana --quota {}B", used * 3 / 2));
    let _ = send(&public.rtmp_url, AS_IT_IS);
    public.await_trouble("quota");
    assert!(public.end() < CLIP_FRAMES);
    assert_eq!(stream.end(), CLIP_FRAMES);
}

#[test]
fn a_publisher_is_disconnected_when_its_video_is_trashed_or_its_owner_is_demoted() {
    let library = Library::start(&[]);
    let stream = Stream::create(&library.add_user("ana", "uploader"), "Wedding");
    let cut_off_by = |take: u64, line: &str| {
        let sending = keep_sending(&stream.rtmp_url);
        stream.until("the take", |row| row["takes"] == take);
        must(library.admin(), line);
        assert_ne!(sending.wait().code, 0);
        send(&stream.rtmp_url, AS_IT_IS)
    };

    cut_off_by(1, "rm Wedding").says(&["is in the trash"]);
    must(library.admin(), &format!("video restore {}", stream.id));
    cut_off_by(2, "user set ana --role viewer").says(&["may no longer upload"]);
}
