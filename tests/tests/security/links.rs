//! How long a link lives, and who may read below it.

use vs_tests::{
    Cluster, Tools, http,
    line::{must, text, vsctl},
    media::Clip,
    secured::{Issued, Library, PASSWORD, log_in, log_in_as, secure, token_of, typing},
    wait::wait_for,
};

const FOREIGN: (&str, &str) = ("origin", "https://cast.example.org");
const ALLOWED: (&str, &str) = ("origin", "https://app.example.org");

/// Another program of the same account, and the id of its token.
fn with_own_token(user: &Tools, name: &str) -> (Tools, String) {
    let token = Issued::by(user, &["token", "create"]);
    let tools = user.other_user(name);
    log_in(&tools, &token.secret).ok();
    (tools, token.id)
}

#[test]
fn a_link_ends_with_a_revoked_token_and_neither_with_a_log_out_nor_with_a_password() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let video = ana.upload(&Clip::Short.path(), &[]).id;
    ana.try_upload(&Clip::Short.path(), &["--private"]).ok().says(&["is now private"]);

    let share = |tools: &Tools, label: &str| {
        Issued::by(tools, &["share", &video, "--download", "--label", label])
    };
    let status =
        |link: &Issued| library.ask("GET", &format!("{}/stream", link.path()), &[], "").status;

    let (thief, stolen_token) = with_own_token(&ana, "thief");
    let (tv, _) = with_own_token(&ana, "tv");
    let links = [share(&thief, "stolen"), share(&tv, "living room"), share(&ana, "grandma")];

    vsctl(&ana, &format!("token revoke {stolen_token} --dry-run")).ok().says(&[&links[0].id]);
    assert_eq!(links.each_ref().map(status), [200; 3]);
    vsctl(&ana, &format!("token revoke {stolen_token}")).ok().says(&[&links[0].id]);
    assert_eq!(links.each_ref().map(status), [401, 200, 200]);

    must(&ana, "logout");
    log_in_as(&ana, "ana", PASSWORD).ok();
    let changed = typing(
        &ana,
        &["user", "passwd", "--password-stdin"],
        &format!("{PASSWORD}\nanother-long-one"),
    )
    .ok();
    changed.says(&["2 open links", &links[1].id, "living room", &links[2].id, "grandma"]);
    assert_eq!(links.each_ref().map(status), [401, 200, 200]);

    // A session that has ended can still be revoked, for the sake of its links.
    let tokens = ana.items(&["token", "ls", "--all"]);
    let ended =
        tokens.iter().find(|token| token["kind"] == "session" && token["state"] == "revoked");
    must(
        &ana,
        &format!("token revoke {}", text(&ended.expect("the first session is listed")["id"])),
    );
    assert_eq!(links.each_ref().map(status), [401, 200, 401]);
}

#[test]
fn any_site_reads_below_a_link_and_only_allowed_ones_upload() {
    let library = Library::start(&[&format!("gateway.cors_origins={}", ALLOWED.1)]);
    let admin = library.admin();
    let video = admin.upload(&Clip::Short.path(), &[]).id;
    let link = Issued::by(admin, &["share", &video]);
    let playlist = format!("{}/master.m3u8", link.path());
    let preflight = |path: &str, origin, method| {
        library.ask("OPTIONS", path, &[origin, ("access-control-request-method", method)], "")
    };

    for (answer, status) in [
        (library.ask("GET", &playlist, &[FOREIGN], ""), 200),
        (preflight(&playlist, FOREIGN, "GET"), 204),
    ] {
        assert_eq!(
            (answer.status, answer.header("access-control-allow-origin")),
            (status, Some("*"))
        );
        assert_eq!(answer.header("access-control-allow-credentials"), None);
    }

    let bearer = format!("Bearer {}", token_of(admin));
    let tus =
        [("authorization", &*bearer), ("tus-resumable", "1.0.0"), ("upload-length", "10"), ALLOWED];
    assert_eq!(preflight("/uploads", ALLOWED, "POST").status, 204);
    let upload = library
        .ask("POST", "/uploads", &tus, "")
        .header("location")
        .expect("it is created")
        .to_owned();
    assert_eq!(preflight(&upload, ALLOWED, "PATCH").status, 204);
    assert_eq!(library.ask("HEAD", &upload, &tus, "").header("cache-control"), Some("no-store"));

    // Refusals are written in their order, so none comes before this one.
    assert_eq!(library.ask("POST", &format!("{}/views", link.path()), &[FOREIGN], "").status, 403);
    let refused = wait_for("a refusal", || {
        Some(admin.items(&["audit", "ls", "--refused"])).filter(|all| !all.is_empty())
    });
    assert_eq!(
        refused.iter().map(|entry| &entry["action"]).collect::<Vec<_>>(),
        ["POST /videos/*/views"]
    );

    assert_eq!(
        library.ask("GET", &format!("/videos/{video}/master.m3u8"), &[tus[0], FOREIGN], "").status,
        403
    );
}

#[test]
fn a_removed_node_makes_no_links_and_its_removal_warns_of_those_that_it_made() {
    let cluster = Cluster::start(3, &[]);
    secure(&cluster);
    let video = cluster.tools(0).upload(&Clip::Short.path(), &[]).id;
    let old = Issued::by(cluster.tools(2), &["share", &video]);
    assert!(old.secret.contains(cluster.advertised_addr(2)), "{old:?}");

    vsctl(cluster.tools(0), "node rm n3 --yes")
        .ok()
        .says(&["gateway.url is not set", "1 open link"]);
    wait_for("n3 to refuse", || {
        http::get(cluster.node(2).addr(), "/readyz").filter(|answer| answer.status == 503)
    });

    for command in ["node ping n3", "logs n3", "scrub status --node n3"] {
        vsctl(cluster.tools(0), command)
            .fails(7, "VS-E0702")
            .says(&["n3 was removed from the cluster"]);
    }
    must(cluster.tools(0), "scrub status");

    let removed_first =
        cluster.tools(2).at(&format!("{},{}", cluster.node(2).addr(), cluster.node(0).addr()));
    let new = Issued::by(&removed_first, &["share", &video]);
    assert!(!new.secret.contains(cluster.advertised_addr(2)), "{new:?}");
}

#[test]
fn giving_a_video_away_names_the_links_that_stop() {
    let library = Library::start(&[]);
    let ana = library.add_user("ana", "uploader");
    let _ = library.add_user("ben", "uploader");
    must(library.node.tools(), "user set ben --quota 1KiB");
    let video = ana.upload(&Clip::Short.path(), &[]).id;
    let link = Issued::by(&ana, &["share", &video]);

    vsctl(library.node.tools(), &format!("video owner {video} ben")).ok().says(&[
        "stop working",
        &link.id,
        "ben will be over quota",
    ]);
    assert_eq!(ana.items(&["share", "ls"])[0]["state"], "suspended");

    must(library.node.tools(), &format!("video owner {video} ana"));
    assert_eq!(ana.items(&["share", "ls"])[0]["state"], "valid");
}

/// curl loses a response that is followed by a reset while it still sends.
#[test]
fn a_refused_upload_is_answered_while_its_bytes_still_arrive() {
    let library = Library::start(&[]);
    let line = format!(
        "head -c 900000 /dev/zero > video && for version in http2 http1.1; do \
         curl -ksS --$version --limit-rate 2M -F file=@video https://{}/upload || exit; done",
        library.node.addr()
    );

    let answers = library.node.tools().shell(&line).ok().out();
    assert_eq!(answers.matches("authentication required").count(), 2, "{answers}");
}

/// A gateway keeps the videos that are playing open for all callers.
#[test]
fn a_piece_that_was_just_played_is_still_refused_to_those_who_may_not_see_it() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let viewer = library.add_user("ben", "viewer");
    let id = admin.upload(&Clip::Short.path(), &[]).id;

    let master =
        library.ask_with(&token_of(admin), "GET", &format!("/videos/{id}/master.m3u8")).text();
    let playlist = master.lines().find(|line| line.starts_with("tracks/")).expect("it has a track");
    let piece = format!("/videos/{id}/{}", playlist.replace("index.m3u8", "0.m4s"));
    let statuses =
        || [admin, &viewer].map(|who| library.ask_with(&token_of(who), "GET", &piece).status);
    assert_eq!(statuses(), [200, 200]);

    must(admin, &format!("video viewers {id} admin"));
    assert_eq!(statuses(), [200, 404]);
    must(admin, &format!("rm {id}"));
    assert_eq!(statuses(), [404, 404]);
}

#[test]
fn only_the_player_of_a_link_may_be_framed_and_oembed_tells_only_of_what_a_link_shows() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let [video, other] = [Clip::Short, Clip::Tiny]
        .map(|clip| admin.upload(&clip.path(), &["--title", "A \"<b>"]).id);
    let open = Issued::by(admin, &["share", &video, "--embed"]);
    let limited = Issued::by(
        admin,
        &["share", &video, "--site", "school.example", "--site", "http://lms:8080"],
    );
    vsctl(admin, &format!("share {video} --site school.example/page"))
        .fails(2, "VS-E0201")
        .says(&["invalid site"]);

    let ancestors = |answer: http::Answer| {
        let policy = answer.header("content-security-policy").expect("every answer has one");
        policy
            .split_once("frame-ancestors ")
            .map_or("any".to_owned(), |(_, sites)| sites.to_owned())
    };
    let page = |path: &str| library.ask("GET", path, &[("accept", "text/html")], "");
    assert_eq!(ancestors(page(&format!("{}/embed", open.path()))), "any");
    assert_eq!(
        ancestors(page(&format!("{}/embed", limited.path()))),
        "https://school.example http://lms:8080"
    );
    assert_eq!(ancestors(page(open.path())), "'none'");
    assert_eq!(
        ancestors(library.ask_with(&token_of(admin), "GET", &format!("/videos/{video}/embed"))),
        "'none'"
    );

    let describe = |url: &str| {
        library.ask_with(&token_of(admin), "GET", &format!("/oembed?maxwidth=320&url={url}"))
    };
    let html = describe(&open.secret).json()["html"].clone();
    let start =
        format!(r#"{}/embed" title="A &quot;&lt;b&gt;" width="320" height="180""#, open.path());
    assert!(text(&html).contains(&start), "{html}");
    let refused = [
        format!("/watch/{video}"),
        format!("{}/watch/{other}", open.secret),
        format!("{}&format=xml", open.secret),
    ];
    assert_eq!(refused.map(|url| describe(&url).status), [401, 404, 501]);

    must(admin, &format!("mv {video} Lessons"));
    let folder = Issued::by(admin, &["share", "--folder", "Lessons"]);
    assert_eq!(ancestors(page(&format!("{}/videos/{video}/embed", folder.path()))), "'none'");
    assert_eq!(describe(&format!("{}/watch/{video}", folder.secret)).status, 404);

    must(admin, &format!("share revoke {}", open.id));
    assert_eq!(describe(&open.secret).status, 401);
    let ended = page(&format!("{}/embed", open.path()));
    assert_eq!((ended.status, ancestors(ended)), (401, "any".to_owned()));
}
