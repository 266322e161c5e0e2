//! The aliases of routes are served, and pass the same checks as our own routes.

use serde_json::json;
use vs_tests::{
    Node,
    http::{self, Answer},
    line::text,
    media::Clip,
    secured::{Library, PASSWORD, token_of},
    wait::wait_for,
};

fn get(node: &Node, path: &str, accept: &str) -> Answer {
    http::ask(node.addr(), "GET", path, &[("accept", accept)], b"").expect("it answers")
}

#[test]
fn a_script_uploads_and_fetches_a_video_through_aliases() {
    let node = Node::start(&[]);
    let fetch = |path: &str| get(&node, path, "*/*");

    let head = "--x\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.mp4\"\r\n\r\n";
    let file = std::fs::read(Clip::Short.path()).expect("the clip is readable");
    let form = [head.as_bytes(), &file, b"\r\n--x--\r\n"].concat();
    let form_type = [("content-type", "multipart/form-data; boundary=x")];
    let upload = http::ask(node.addr(), "POST", "/api/videos/upload", &form_type, &form)
        .expect("it answers")
        .json();
    let id = text(&upload["video_id"]);
    for asked in [text(&upload["id"]), id] {
        wait_for("the video", || {
            (fetch(&format!("/api/videos/{asked}/status")).json()["state"] == "ready").then_some(())
        });
    }

    assert!(fetch(&format!("/content/{id}/manifest.mpd")).text().contains("<MPD"));
    let segments = fetch(&format!("/api/videos/{id}/segments")).json();
    let segments = segments["items"].as_array().expect("items are a list");
    assert_eq!(segments.len(), 4, "an init segment and a piece for each track");
    for segment in segments {
        let by_id = fetch(&format!("/api/segments/{}", text(&segment["id"])));
        let by_path = fetch(&format!("/content/{id}/{}", text(&segment["path"])));
        assert_eq!([by_id.status, by_path.status], [200; 2]);
        assert_eq!(by_id.body, by_path.body);
    }

    let [page, details] =
        ["text/html", "*/*"].map(|accept| get(&node, &format!("/videos/{id}"), accept));
    assert!(page.text().contains("<media-controller") && details.json()["id"] == id);
    assert_eq!([page.header("vary"), details.header("vary")], [Some("Accept, Origin"); 2]);

    let stats = fetch("/stats").json();
    assert_eq!(json!([stats["videos"], stats["nodes"], stats["nodes_up"]]), json!([1, 1, 1]));
    assert!(fetch("/actuator/prometheus").text().contains("vsd_chunk_bytes"));

    let refused = http::ask(node.addr(), "POST", "/api/segments", &[], b"x").expect("it answers");
    assert!(refused.status == 405 && refused.text().contains("POST /api/videos/upload"));
    assert!(fetch("/api/video").text().contains("the nearest route is GET /videos;"));
}

#[test]
fn aliases_check_viewers_and_are_audited_as_our_routes() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let id = ana.upload(&Clip::Short.path(), &["--private"]).id;
    let [owner, other] = [token_of(&ana), token_of(&library.add_user("ben", "viewer"))];

    let list = format!("/api/videos/{id}/segments");
    let segment = &library.ask_with(&owner, "GET", &list).json()["items"][1];
    let paths = [
        format!("/api/segments/{}", text(&segment["id"])),
        format!("/content/{id}/{}", text(&segment["path"])),
        format!("/content/{id}/manifest.mpd"),
        list,
    ];
    for path in paths {
        let statuses = [&owner, &other].map(|token| library.ask_with(token, "GET", &path).status);
        assert_eq!(statuses, [200, 404], "{path}");
    }

    let login = json!({"name": "ben", "password": format!("not {PASSWORD}")}).to_string();
    assert_eq!(library.ask("POST", "/api/auth/login", &[], &login).status, 401);
    wait_for("the audit entry", || {
        let audit = library.admin().vsctl(&["audit", "-o", "jsonl"]).ok().to_string();
        audit.contains("POST /auth/login").then_some(())
    });

    let from_a_site =
        [("origin", "https://app.example.org"), ("access-control-request-method", "POST")];
    let preflight = library.ask("OPTIONS", "/api/nodes", &from_a_site, "");
    assert!(preflight.text().contains("admin requests"), "{}", preflight.text());
}
