//! A backup that is newer than its library, and the earlier runs that a backup keeps.

use serde_json::json;
use vs_tests::{
    Node, Tools,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program::vsd,
    secured::{Issued, Library, log_in},
    wait::poll_slowly,
};

use super::support::{add_subtitles, store, subtitle_words, words};

/// The times of the runs of the backup `b`, the oldest first.
fn runs(tools: &Tools) -> Vec<String> {
    tools
        .items(&["backup", "ls", "b"])
        .iter()
        .rev()
        .map(|run| text(&run["at"]).to_owned())
        .collect()
}

#[test]
fn a_recovered_library_takes_the_newer_changes_of_its_backup_before_it_writes_there() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let id = &store(tools, 1).id;
    must(tools, "cluster snapshot --save snapshot");
    must(tools, "rename @last Newer");
    must(tools, "chat post @last Hello");
    add_subtitles(tools, id, "Later");
    must(tools, "backup create b");
    node.kill();

    let mut loaded = Node::at(node.work_dir().join("loaded"), node.addr());
    let snapshot = tools.home().join("snapshot");
    vsd(&["snapshot", "load", &snapshot.to_string_lossy()], &loaded.data_dir()).ok();
    loaded.restart();
    tools.await_available();

    vsctl(tools, "backup create b")
        .fails(6, "VS-E0601")
        .says(&["backup restore b", "backup claim b"]);
    vsctl(tools, "backup restore b").ok().says(&[
        "1 reset",
        "node rm n1 --lost",
        "vsctl backup claim b",
    ]);
    assert_eq!(tools.show(id)["title"], "Newer");
    assert_eq!(subtitle_words(tools, id), words(["Later"]));
    assert_eq!(tools.items(&["chat", "ls", id])[0]["text"], "Hello");

    vsctl(tools, "backup claim b").fails(12, "VS-E1201");
    must(tools, "backup claim b --yes");
    must(tools, "backup create b");
    loaded.kill();

    // The library that was thought lost is the one that may not write now.
    node.restart();
    vsctl(tools, "backup create b").fails(6, "VS-E0601").says(&["has not claimed"]);
}

#[test]
fn what_was_hidden_after_the_snapshot_is_hidden_again() {
    let mut library = Library::start(&[]);
    let admin = &library.admin().clone();
    let [edited, deleted, _] = [1, 2, 3].map(|number| store(admin, number).id);
    must(admin, "mv tiny-3 Family");
    must(admin, "user add tom");
    must(admin, "group add adults --members tom");
    must(admin, "user add zed");
    must(admin, "playlist create Gone");
    must(admin, "playlist create Kept tiny-3");
    must(admin, "user add una --only Kids");
    must(admin, "group add cousins");
    let link = Issued::by(admin, &["share", &edited]);
    must(admin, "cluster snapshot --save snapshot");

    must(admin, &format!("share revoke {}", link.id));
    must(admin, "user rm zed --yes");
    must(admin, "playlist delete Gone --yes");
    must(admin, "playlist rm Kept tiny-3");
    must(admin, &format!("rename {edited} Lost"));
    must(admin, "user set tom --only Kids");
    must(admin, "group set adults --remove tom");
    for id in [&edited, &deleted] {
        must(admin, &format!("video viewers {id} --nobody"));
    }
    must(admin, "folder viewers Family --nobody");
    must(admin, "backup create b");
    must(admin, &format!("rm {deleted}"));
    must(admin, "backup create b");

    let node = &mut library.node;
    node.wipe();
    let snapshot = admin.home().join("snapshot");
    vsd(&["snapshot", "load", &snapshot.to_string_lossy()], &node.data_dir()).ok();
    node.restart();
    let token =
        poll_slowly("a token", || Some(node.vsd(&["admin-token"])).filter(|it| it.code == 0));
    let new_admin = &admin.other_user("new");
    log_in(new_admin, token.out().trim()).ok();

    must(new_admin, &format!("rename {edited} Since"));
    must(new_admin, "playlist add Kept Since");
    must(new_admin, "user set una --only Family");
    must(new_admin, "group set cousins --add una");

    let restored = vsctl(new_admin, "backup restore ../b").ok();
    restored.says(&[
        "Since was edited since",
        "tiny-2 had been removed",
        "restored 1 folder rule",
        "playlist Kept has 2 videos not in the backup",
        "closed again: the account zed",
        &format!("closed again: the link {}", link.id),
    ]);
    assert!(new_admin.items(&["share", "ls"]).is_empty());
    vsctl(new_admin, "playlist show Gone").exits(5);
    let [_, tom, una] = &new_admin.items(&["user", "ls"])[..] else { panic!("not three accounts") };
    assert_eq!([&una["only"], &una["groups"]], [&json!(["Family"]), &json!(["cousins"])]);
    assert_eq!([&tom["only"], &tom["groups"]], [&json!(["Kids"]), &json!([])]);
    assert_eq!(new_admin.show(&edited)["title"], "Since");
    for id in [&edited, &deleted] {
        assert_eq!(new_admin.show(id)["viewers"], json!([]));
    }
}

#[test]
fn an_earlier_run_resets_only_the_named_video_and_asks_before_more_people_see_it() {
    let library = Library::start(&[]);
    let admin = library.admin();
    must(admin, "user add ben");
    let [named, other, purged] = [1, 2, 3].map(|number| store(admin, number).id);
    add_subtitles(admin, &named, "Removed");
    let link = Issued::by(admin, &["share", &named]);
    must(admin, "group add adults");
    must(admin, &format!("video viewers {other} group:adults"));
    must(admin, "backup create b");

    for id in [&named, &other] {
        must(admin, &format!("rename {id} Mistake"));
    }
    must(admin, &format!("video viewers {named} --nobody"));
    must(admin, &format!("track rm {named} s0 --yes"));
    must(admin, &format!("share revoke {}", link.id));
    must(admin, &format!("purge {purged} --yes"));
    must(admin, "user rm ben --yes");
    must(admin, "backup create b --prune --yes");
    let [first, _] = &runs(admin)[..] else { panic!("not two runs") };

    let state = |id: &str| {
        let shown = admin.show(id);
        json!([shown["title"], shown["viewers"]])
    };
    vsctl(admin, &format!("backup restore b Mistake --at {first}")).fails(2, "VS-E0502");
    let restore = format!("backup restore b {named} --at {first}");
    vsctl(admin, &restore).fails(12, "VS-E1201").says(&["let every account see"]);
    assert_eq!(state(&named), json!(["Mistake", []]));

    vsctl(admin, &format!("{restore} --yes")).ok().says(&["1 reset"]);
    assert_eq!(
        [state(&named), state(&other)],
        [json!(["tiny-1", null]), json!(["Mistake", ["group:adults"]])]
    );
    assert_eq!(subtitle_words(admin, &named), words(["Removed"]));

    // Without names, it resets nothing. What was pruned or ended is in no run.
    vsctl(admin, &format!("backup restore b --at {first}")).ok().says(&["2 present"]);
    vsctl(admin, &format!("backup restore b {purged} --at {first}")).fails(5, "VS-E0501");
    assert_eq!(admin.items(&["user", "ls"]).len(), 1);
    assert_eq!(library.ask("GET", link.path(), &[], "").status, 401);

    must(admin, &format!("backup restore b {other} --at {first}"));
    assert_eq!(state(&other), json!(["tiny-2", ["group:adults"]]));

    vsctl(admin, "backup restore b --at 2001-01-01").fails(5, "VS-E0501").says(&["backup ls b"]);
    assert_eq!(vsctl(admin, "backup restore b --at yesterday").code, 2);
}

#[test]
fn an_earlier_run_has_more_than_videos() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let id = store(admin, 1).id;
    for line in [
        "user add ben",
        "mv tiny-1 Family",
        "folder viewers Family ben",
        "playlist create Trips",
        "playlist add Trips tiny-1",
        "live channel add Club",
        "backup create b",
        "playlist delete Trips --yes",
        "live channel rm Club --yes",
        "folder viewers Family --nobody",
    ] {
        must(admin, line);
    }
    let corrected = numbered(Clip::Tiny, 2, admin.home());
    must(admin, &format!("video replace {id} {} --yes", corrected.display()));
    must(admin, "backup create b");

    let at = format!("--at {}", runs(admin)[0]);
    vsctl(admin, "backup restore b --playlist Trips").exits(5).says(&[&at]);
    vsctl(admin, &format!("backup restore b --folder Family {at}"))
        .exits(12)
        .says(&["ben would regain access"]);
    for _ in 0..2 {
        must(
            admin,
            &format!("backup restore b --playlist Trips --channel Club --folder Family {at} --yes"),
        );
    }
    vsctl(admin, "playlist show Trips").ok().says(&["tiny-1"]);
    assert_eq!(admin.items(&["live", "channel", "ls"]).len(), 1);
    assert_eq!(admin.show(&id)["viewers"], json!(["ben"]));

    let trashed = admin.items(&["trash"]).remove(0);
    must(admin, &format!("purge {} --yes", text(&trashed["id"])));
    vsctl(admin, "backup restore b --removed").ok().says(&["1 restored"]);
    let former = admin.show("tiny-1 (former file)");
    assert_eq!(former["viewers"], json!([]));
    let bytes = vsctl(admin, &format!("download {} -", text(&former["id"]))).ok().stdout.clone();
    assert!(bytes == std::fs::read(numbered(Clip::Tiny, 1, admin.home())).expect("it is there"));
}
