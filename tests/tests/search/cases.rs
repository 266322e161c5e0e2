//! What must hold with every engine.

use serde_json::json;
use vs_tests::{
    Node, http,
    line::{must, text, vsctl},
    secured::{Library, token_of},
    wait::wait_for,
};

use super::{
    corpus::RankingCase,
    shelf::{await_titles, fill, found, write_with_cues},
};
use crate::browsing::household::{SUBTITLES, column, id_of, titles, upload, write};

/// Fills the library of a new node, searches it, and changes it. The unit tests of `vsd-search`
/// check the same rules on the embedded engine.
pub(super) fn search_and_change(node: &Node) {
    fill(node.tools(), |_| true);
    first_matches_are_those_of_the_table(node);
    matches_have_moments_filters_and_pages(node);
    plain_lists_match_only_names(node, ["puffins", "nosferato", "amelie"]);
    search_finds_all_that_a_plain_list_does(node);
    changes_are_followed(node);
}

fn first_matches_are_those_of_the_table(node: &Node) {
    let mut wrong = Vec::new();
    for case in RankingCase::all() {
        let typed = case.typed();
        let encoded = String::from_iter(typed.bytes().map(|byte| format!("%{byte:02x}")));
        let page =
            http::get(node.addr(), &format!("/search?q={encoded}")).expect("it answers").json();
        assert!(page["items"].is_array() && page["notice"].is_null(), "{typed}: {page}");

        let first = &page["items"][0];
        wrong.extend(case.mismatch(first["title"].as_str(), first["start_ms"].as_u64()));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

pub(super) fn matches_have_moments_filters_and_pages(node: &Node) {
    let tools = node.tools();
    let mut expected = tools.ls(&["1974"]).remove(0);
    expected["video_id"] = expected["id"].clone();
    expected["start_ms"] = json!(5_000);
    expected["excerpt"] = json!("Cake for all");
    expected["hits"] = json!([{"start_ms": 7_000, "excerpt": "More cake?", "track": "s0"}]);
    let mut matches = tools.items(&["search", "cake"]);
    // A worker may have changed these in between.
    for key in ["physical_bytes", "revision", "updated_at"] {
        if let Some(value) = matches[0].get_mut(key) {
            value.clone_from(&expected[key]);
        }
    }
    assert_eq!(matches, [expected]);

    let all = ["Ben turns five", "Coast S02E01", "Amélie"];
    assert_eq!(found(tools, "happy birthday")[0], all[0]);
    let listed =
        |flags: &[&str]| column(&tools.items(&[&["search", "happy"], flags].concat()), "title");
    assert_eq!(listed(&["--folder", "Coast"]), [all[1]]);
    assert_eq!(listed(&["--filter", "title~turns"]), [all[0]]);
    assert_eq!(listed(&["--sort", "title"]), [all[2], all[0], all[1]]);
    let mut newest_first = titles(tools, &[]);
    newest_first.retain(|title| all.contains(&title.as_str()));
    assert_eq!(listed(&["--sort", "-created_at"]), newest_first);

    let first_page = vsctl(tools, "search happy --limit 2 -o json").ok().json();
    assert_eq!(listed(&["--page-token", text(&first_page["next"])]), listed(&[])[2..]);
}

/// What scripts pipe into `rm` has neither near matches nor those in subtitles.
pub(super) fn plain_lists_match_only_names(node: &Node, other_matches: [&str; 3]) {
    let tools = node.tools();
    for word in other_matches {
        assert!(titles(tools, &[word]).is_empty() && tools.items(&["find", word]).is_empty());
        assert_eq!(tools.vsctl(&["search", "-q", word]).ok().out(), "");
        let page = http::get(node.addr(), &format!("/videos?q={word}")).expect("it answers").json();
        assert_eq!(page["items"], json!([]));
    }
}

fn search_finds_all_that_a_plain_list_does(node: &Node) {
    let tools = node.tools();
    for part in ["e", "ightho", "'", "_47", ".mkv"] {
        let ranked = found(tools, part);
        let plain = titles(tools, &[part]);
        assert!(!plain.is_empty() && plain.iter().all(|title| ranked.contains(title)), "{part}");
    }
}

fn changes_are_followed(node: &Node) {
    let tools = node.tools();
    write(tools, "late.de.srt", SUBTITLES);
    must(tools, "track add Concert videos/late.de.srt");
    await_titles(tools, "guten abend", &["Concert"]);
    must(tools, "track rm Concert s0 --yes");
    await_titles(tools, "guten abend", &[]);

    let id = id_of(tools, "Nosferatu");
    must(tools, &format!("rm {id}"));
    must(tools, &format!("purge {id} --yes"));
    let indexed = || tools.items(&["search-index", "status"])[0]["videos"].clone();
    wait_for("the index to forget it", || (indexed() == 11).then_some(()));

    must(tools, "search-index rebuild --wait");
    assert_eq!(found(tools, "puffins"), ["Coast S01E10"]);
    assert_eq!(indexed(), 11);
}

/// No step after the first waits for the index.
pub(super) fn hidden_videos_leave_no_trace(settings: &[&str]) {
    let library = Library::start(settings);
    let admin = library.admin();
    let ana = library.add_user("ana", "viewer");
    write_with_cues(admin, "Open/Walk", &["A present for the dog"]);
    write_with_cues(admin, "Plans/Surprise", &["The present is a bicycle"]);
    upload(admin, &[]);
    wait_for("both", || (found(&ana, "present").len() == 2).then_some(()));
    vsctl(&ana, "search-index status").fails(4, "VS-E0401");
    vsctl(&ana, "search-index rebuild").fails(4, "VS-E0401");

    let id = id_of(admin, "Surprise");
    let token = token_of(&ana);
    for (hide, show) in [
        ("rm ID", "restore ID"),
        ("folder viewers Plans --nobody", "folder viewers Plans ana"),
        ("video viewers ID --nobody", "video viewers ID ana"),
    ] {
        must(admin, &hide.replace("ID", &id));
        for words in ["bicycle", "surprise", "surprize", "rpris"] {
            assert!(found(&ana, words).is_empty(), "{hide}: {words}");
        }
        let page = library.ask_with(&token, "GET", "/search?q=present&limit=1").json();
        assert_eq!(json!([page["items"][0]["title"], page["next"]]), json!(["Walk", null]));
        let html = library.ask_with(&token, "GET", "/?q=present").text();
        assert!(html.contains("for the dog") && !html.contains("bicycle"), "{hide}");

        must(admin, &show.replace("ID", &id));
        assert_eq!(found(&ana, "bicycle"), ["Surprise"], "{show}");
    }
}
