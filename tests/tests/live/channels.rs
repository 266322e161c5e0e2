//! A key and a link that last from one lesson to the next, with times and breaks.

use serde_json::{Value, json};
use vs_tests::{
    Node, Tools, http,
    line::{must, text, vsctl},
    secured::{Issued, Library, token_of},
    wait::wait_for,
};

use super::stream::{AS_IT_IS, CLIP_FRAMES, decoded, send};

fn shown(tools: &Tools, line: &str) -> Value {
    vsctl(tools, &format!("live {line} -o json")).ok().json()
}

/// Sends the clip to the channel `Maths`, and returns the id of the video once that has all of it.
fn teach(tools: &Tools, rtmp_url: &str, recorded_ms: u64) -> String {
    send(rtmp_url, AS_IT_IS).ok();
    let id = text(&shown(tools, "channel show Maths")["video_id"]).to_owned();
    wait_for("the whole take", || {
        let stream = shown(tools, &format!("show {id}"));
        (stream["duration_ms"].as_u64() >= Some(recorded_ms) && stream["reconnecting"] == true)
            .then_some(())
    });
    id
}

#[test]
fn one_key_and_one_link_serve_lesson_after_lesson_and_come_back_from_a_backup() {
    let library = Library::start(&[]);
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));
    let channel = shown(&ana, "channel add Maths --folder Lessons --private");
    let rtmp_url = text(&channel["rtmp_url"]);
    let link = Issued::by(&ana, &["share", "--channel", "Maths", "--site", "school.example"]);
    let as_guest = |file: &str| library.ask("GET", &format!("{}{file}", link.path()), &[], "");
    assert!(as_guest("").text().contains("is off the air"));
    assert!(ben.items(&["live", "channel", "ls"]).is_empty());

    // The first lesson is not planned, and has a break.
    let first = teach(&ana, rtmp_url, 12_000);
    let playlist = format!("{}/videos/{first}/source.m3u8", link.path());
    assert_eq!(as_guest("/source.m3u8").header("location"), Some(&*playlist));
    assert_eq!(as_guest(&format!("/videos/{first}/messages?viewer=7")).status, 200);
    must(&ana, "live break Maths --for 10m");
    assert_eq!(
        as_guest(&format!("/videos/{first}/messages?viewer=7")).json()["stream"]["on_break"],
        true
    );

    // An encoder that connects during the break is neither shown nor recorded.
    send(rtmp_url, AS_IT_IS).ok();
    assert_eq!(shown(&ana, &format!("show {first}"))["on_break"], true);
    must(&ana, "live resume Maths");
    assert_eq!(teach(&ana, rtmp_url, 24_000), first);
    wait_for("the guest to count", || {
        as_guest(&format!("/videos/{first}/messages?viewer=7"));
        (shown(&ana, &format!("show {first}"))["viewers"] == 1).then_some(())
    });

    let ended = shown(&ana, &format!("end {first}"));
    assert_eq!((&ended["on_break"], &ended["peak_viewers"]), (&false.into(), &1.into()));
    assert_eq!(decoded(&ana.download_track(&first, "v0"), "video"), 2 * CLIP_FRAMES);
    assert!(
        ana.show(&first)["folder"] == "Lessons" && text(&ended["title"]).starts_with("Maths 2")
    );

    // The second one is planned, and ends by itself.
    let second = shown(&ana, "create Fractions --channel Maths --at +10m");
    assert!(second["key"].is_null() && as_guest("").text().contains("Fractions"));
    assert_eq!(teach(&ana, rtmp_url, 12_000), second["video_id"]);
    must(&ana, "live channel set Maths --grace 1s");
    wait_for("its end", || (shown(&ana, "channel show Maths")["state"] == "off").then_some(()));
    let statuses =
        [&*first, text(&second["video_id"])].map(|id| as_guest(&format!("/watch/{id}")).status);
    assert_eq!(statuses, [404, 200], "a guest sees only the last recording");

    let backup = library.node.work_dir().join("backup").display().to_string();
    must(library.admin(), &format!("backup create {backup}"));
    assert_restored(&backup, text(&channel["key"]), &link);

    must(&ana, "live channel rm Maths --yes");
    must(library.admin(), &format!("backup restore {backup}"));
    assert_eq!(as_guest("").status, 401);
    assert_eq!(
        library.ask_with(&token_of(&ana), "GET", "/channels").json()["items"],
        Value::Array(Vec::new())
    );
    vsctl(library.admin(), "events --since 0").ok().says(&[
        "channel.added",
        "live.break",
        "channel.removed",
    ]);
}

/// Requires that the key and the link work in another library, once that is restored from the backup.
fn assert_restored(backup: &str, key: &str, link: &Issued) {
    let library = Library::start(&[]);
    let admin = library.admin();
    vsctl(admin, &format!("backup restore {backup} --yes")).ok().says(&["restored 1 channel"]);
    must(admin, "share resume --all");

    let embedded = library.ask("GET", &format!("{}/embed", link.path()), &[], "");
    assert!(embedded.text().contains("Watch the last recording"));
    let policy = embedded.header("content-security-policy").expect("it has one");
    assert!(policy.ends_with("frame-ancestors https://school.example"), "{policy}");

    must(admin, "live channel set Maths --grace default");
    let server = wait_for("the port", || {
        shown(admin, "channel show Maths")["rtmp_servers"][0].as_str().map(str::to_owned)
    });
    let third = teach(admin, &format!("{server}/{key}"), 12_000);
    assert_eq!(admin.show(&third)["owner"], "ana");
    assert!(admin.ls(&[]).iter().any(|video| admin.show(text(&video["id"]))["peak_viewers"] == 1));

    // The key outlasts its owner.
    must(admin, "live end Maths");
    must(admin, "user rm ana --yes");
    send(&format!("{server}/{key}"), AS_IT_IS)
        .exits_nonzero()
        .says(&["no longer allowed to upload"]);
    must(admin, "live channel set Maths --owner admin");
    assert_ne!(teach(admin, &format!("{server}/{key}"), 12_000), third);
}

#[test]
fn channels_times_and_breaks_are_managed_over_http() {
    let node = Node::start(&[]);
    let ask = |request: &str, body: Value| {
        let (method, path) = request.split_once(' ').expect("it has both");
        http::ask(node.addr(), method, path, &[], body.to_string().as_bytes()).expect("it answers")
    };
    let added = ask("POST /channels", json!({ "name": "Maths", "chat": "off" })).json();
    assert_eq!(ask("POST /channels", json!({ "name": "maths" })).status, 409);
    let changed =
        ask("PATCH /channels/Maths", json!({ "folder": "Lessons", "grace_ms": 600_000 })).json();
    assert_eq!(json!([changed["folder"], changed["chat"]]), json!(["Lessons", "off"]));

    let new = json!({ "title": "Fractions", "starts_at": "2099-01-08T09:00:00+01:00" });
    let stream = ask("POST /channels/Maths/streams", new).json();
    assert_eq!(
        json!([stream["starts_at"], stream["grace_ms"]]),
        json!(["2099-01-08T08:00:00Z", 600_000])
    );
    assert_eq!(
        ask("PATCH /streams/Fractions", json!({ "starts_at": "2001-01-01T00:00Z" })).status,
        400
    );
    assert!(
        ask("PATCH /streams/Fractions", json!({ "starts_at": "" })).json()["starts_at"].is_null()
    );

    let rotated = ask("POST /channels/Maths/rotate-key", json!({})).json();
    send(text(&added["rtmp_url"]), AS_IT_IS).exits_nonzero().says(&["the stream key is wrong"]);
    assert_eq!(teach(node.tools(), text(&rotated["rtmp_url"]), 12_000), stream["video_id"]);
    let on_break = ["break", "resume"].map(|act| {
        ask(&format!("POST /streams/Fractions/{act}"), json!({})).json()["on_break"].clone()
    });
    assert_eq!(on_break, [true, false]);

    // Without accounts, the address of a page is enough to embed it, but its name is not.
    let described =
        ask(&format!("GET /oembed?url={}", text(&added["watch_url"])), json!({})).json();
    let player = format!("/channels/{}/embed", text(&added["id"]));
    assert!(text(&described["html"]).contains(&player), "{described}");
    assert_eq!(
        [&*player, "/channels/Maths/embed"]
            .map(|path| ask(&format!("GET {path}"), json!({})).status),
        [200, 400]
    );

    assert_eq!(ask("DELETE /channels/Maths", json!({})).status, 200);
    assert_eq!(node.tools().show("Fractions")["status"], "ready");
}
