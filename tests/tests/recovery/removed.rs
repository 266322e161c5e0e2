//! A restore reopens nothing that the library has removed.

use serde_json::json;
use vs_tests::{
    Cluster,
    line::{must, vsctl},
    secured::{Issued, Library, secure},
};

use super::support::store;

#[test]
fn a_purged_or_trashed_video_comes_back_only_on_request_and_then_private() {
    let library = Library::start(&[]);
    let admin = library.admin();
    must(admin, "user add ben");
    let [purged, trashed] = [1, 2].map(|number| store(admin, number).id);
    let links = [&purged, &trashed].map(|id| Issued::by(admin, &["share", id, "--download"]));
    let plays = |link: &Issued| {
        library.ask("GET", &format!("{}/stream", link.path()), &[], "").status == 200
    };
    assert!(links.iter().all(plays));
    must(admin, "backup create b");

    must(admin, &format!("video viewers {purged} --nobody"));
    must(admin, &format!("purge {purged} --yes"));
    must(admin, &format!("rm {trashed}"));
    vsctl(admin, "backup restore b").ok().says(&["--removed"]);
    assert!(admin.ls(&[]).is_empty());

    vsctl(admin, "backup restore b --removed").ok().says(&["2 restored", "comes back private"]);
    assert_eq!(admin.ls(&[]).len(), 2);
    assert!(admin.ls(&["--as", "ben"]).is_empty());
    must(admin, "share resume --all");
    assert!(!links.iter().any(plays));

    must(admin, &format!("share resume {}", links[0].id));
    assert_eq!(links.each_ref().map(plays), [true, false]);
}

#[test]
fn a_library_without_accounts_shows_no_private_video_and_overwrites_no_account() {
    let old = Library::start(&[]);
    let new = Cluster::start(1, &[]);
    let tools = new.tools(0);
    let video = store(tools, 1).id;
    let backup = old.admin().home().join("b").display().to_string();

    // The video has no owner, as one that is older than the accounts.
    must(tools, &format!("backup create {backup}"));
    must(old.admin(), &format!("backup restore {backup}"));
    must(old.admin(), &format!("video viewers {video} --nobody"));
    must(old.admin(), &format!("backup create {backup}"));

    vsctl(tools, &format!("backup create {backup}")).fails(6, "VS-E0601").says(&["never restored"]);
    must(tools, &format!("purge {video} --yes"));
    vsctl(tools, &format!("backup restore {backup} {video}"))
        .exits_nonzero()
        .says(&["it is private"]);
}

#[test]
fn the_private_mark_holds_once_accounts_are_turned_on() {
    let cluster = Cluster::start(1, &[]);
    let tools = cluster.tools(0);
    let [purged, kept] = [1, 2].map(|number| store(tools, number).id);
    must(tools, "backup create b");
    must(tools, &format!("purge {purged} --yes"));
    must(tools, &format!("backup restore b {purged}"));

    secure(&cluster);
    must(tools, "user add ben");
    assert_eq!(
        Vec::from_iter(tools.ls(&["--as", "ben"]).iter().map(|video| video["id"].clone())),
        [json!(kept)]
    );
}
