//! The same cases through `vsctl`, JSON and the pages, which must not differ in their rules.

use std::fs;

use serde_json::{Value, json};
use vs_tests::{
    Node, http,
    line::{must, vsctl},
    media::{Clip, numbered},
    secured::{Library, token_of},
};

const JSON: (&str, &str) = ("content-type", "application/json");
const FORM: (&str, &str) = ("content-type", "application/x-www-form-urlencoded");

/// One edit in the words of each surface. The form has only the details that are not empty.
struct EditCase {
    flags: &'static str,
    body: &'static str,
    form: &'static str,
    /// The year, the genres and the cast afterwards, or `None` if it is refused.
    result: Option<&'static str>,
}

/// Each case begins with the result of the one before.
const EDITS: [EditCase; 6] = [
    EditCase {
        flags: "--year 1995 --genre Crime --actor Ana=Eady",
        body: r#"{"year": 1995, "genres": ["Crime"], "cast": [{"name": "Ana", "role": "Eady"}]}"#,
        form: "year=1995&genres=Crime&cast=Ana%3DEady",
        result: Some(r#"[1995,["Crime"],[{"name":"Ana","role":"Eady"}]]"#),
    },
    EditCase {
        flags: "--genre Drama --clear year",
        body: r#"{"genres": ["Drama"], "cast": null, "clear": ["year"]}"#,
        form: "year=&genres=Drama&cast=Ana%3DEady",
        result: Some(r#"[null,["Drama"],[{"name":"Ana","role":"Eady"}]]"#),
    },
    EditCase {
        flags: "--clear genres,cast",
        body: r#"{"genres": [], "clear": ["cast"]}"#,
        form: "genres=&cast=",
        result: Some("[null,null,null]"),
    },
    EditCase {
        flags: "--kind film --extra-of Heat",
        body: r#"{"kind": "film", "extra_of": "Heat"}"#,
        form: "kind=film&extra_of=Heat",
        result: None,
    },
    EditCase {
        flags: "--year 1995 --clear year",
        body: r#"{"year": 1995, "clear": ["year"]}"#,
        form: "year=1995&clear=year",
        result: None,
    },
    EditCase {
        flags: "--rating 10.5",
        body: r#"{"rating": 10.5}"#,
        form: "rating=10.5",
        result: None,
    },
];

#[test]
fn an_edit_has_one_result() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let ids =
        [1, 2, 3].map(|number| tools.upload(&numbered(Clip::Tiny, number, tools.home()), &[]).id);

    let mut expected = "";
    for EditCase { flags, body, form, result } in EDITS {
        let revision = &tools.show(&ids[2])["revision"];
        let form = format!(
            "revision={revision}&title=tiny-3&description=&tags=&folder=&recorded=&series=&with_details=true&{form}"
        );
        let outcomes = (
            vsctl(tools, &format!("edit {} {flags}", ids[0])).code,
            ask(&node, "PATCH", &format!("/videos/{}", ids[1]), JSON, body).status,
            ask(&node, "POST", &format!("/edit/{}", ids[2]), FORM, &form).status,
        );
        assert_eq!(
            outcomes,
            if result.is_some() { (0, 200, 303) } else { (2, 400, 400) },
            "{flags}"
        );

        expected = result.unwrap_or(expected);
        for shown in ids.iter().map(|id| tools.show(id)) {
            assert_eq!(
                json!([shown["year"], shown["about"]["genres"], shown["about"]["cast"]])
                    .to_string(),
                expected,
                "{}",
                shown["title"]
            );
        }
    }
}

#[test]
fn a_folder_has_one_set_of_videos() {
    const FILES: [(&str, bool); 7] = [
        ("disk/Holiday.mp4", true),
        ("disk/...And Then.3g2", true),
        ("disk/$RECYCLE.BIN/old.mp4", false),
        ("disk/#snapshot/copy.mp4", false),
        ("disk/Talk.f136.mp4", false),
        ("disk/Film.mp4.part", false),
        ("disk/GX01.lrv", false),
    ];

    let node = Node::start(&[]);
    for (path, _) in FILES {
        let path = node.tools().home().join(path);
        fs::create_dir_all(path.parent().expect("it is in a folder")).expect("the folder is made");
        fs::copy(Clip::Tiny.path(), path).expect("the file is copied");
    }

    let by_vsctl = vsctl(node.tools(), "upload -r disk --dry-run").ok().out();
    let listed = json!({ "files": FILES.map(|(path, _)| json!({ "path": path, "bytes": 1 })) });
    let plan = ask(&node, "POST", "/upload/plan", JSON, &listed.to_string()).json();
    let by_page: Vec<&Value> =
        plan["videos"].as_array().expect("a list").iter().map(|video| &video["file"]).collect();

    for (at, (path, is_video)) in FILES.into_iter().enumerate() {
        assert_eq!(
            [by_vsctl.contains(path), by_page.contains(&&json!(at))],
            [is_video; 2],
            "{path}"
        );
    }
}

#[test]
fn sharing_several_videos_leaves_a_playlist_only_with_its_link() {
    let library = Library::start(&[]);
    let ana = &library.add_user("ana", "uploader");
    let [first, second] =
        [1, 2].map(|number| ana.upload(&numbered(Clip::Tiny, number, ana.home()), &[]).id);
    let of_admin = library.admin().upload(&Clip::Tiny.path(), &[]).id;
    let bearer = format!("Bearer {}", token_of(ana));
    let post = |form: String| {
        library.ask("POST", "/share", &[FORM, ("authorization", &bearer)], &form).status
    };
    let playlists = || vsctl(ana, "playlist ls").ok().out().matches("2 videos").count();

    vsctl(ana, &format!("share {first} {of_admin}")).exits_nonzero();
    assert_eq!(post(format!("video={first}&video={of_admin}")), 403);
    vsctl(ana, &format!("share {first} {second} --site ftp://x")).exits(2);
    assert_eq!(post(format!("video={first}&video={second}&sites=ftp://x")), 400);
    must(ana, &format!("share {first} {second} --dry-run"));
    assert_eq!(playlists(), 0);

    must(ana, &format!("share {first} {second}"));
    for _ in 0..2 {
        assert_eq!(post(format!("video={first}&video={second}&nonce=1")), 200);
    }
    assert_eq!((playlists(), ana.items(&["share", "ls"]).len()), (2, 2));
}

fn ask(
    node: &Node,
    method: &str,
    path: &str,
    content_type: (&str, &str),
    body: &str,
) -> http::Answer {
    http::ask(node.addr(), method, path, &[content_type], body.as_bytes())
        .expect("the node responds")
}
