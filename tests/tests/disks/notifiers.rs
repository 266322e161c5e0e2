//! The owner hears of a problem on the pages and through notifiers.

use nix::sys::signal::Signal;
use vs_tests::{
    Node, http,
    line::{must, vsctl},
    program,
    wait::poll_slowly,
};

use crate::{
    events::receiver::Receiver,
    recovery::support::{damage, store},
};

const DAMAGE: &str = "cannot be rebuilt";
const TITLE: &str = "Wedding";

#[test]
fn damage_is_announced_once_at_each_end() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let video = store(tools, 1);
    must(tools, &format!("rename {} {TITLE}", video.id));
    let receiver = Receiver::start(None);
    let messages = |topic: &str, words: &str| {
        receiver
            .accepted()
            .iter()
            .filter(|request| request.path.ends_with(topic) && request.body.contains(words))
            .count()
    };
    let await_banner = |addr: &str, is_shown: bool| {
        poll_slowly("the banner", || {
            (http::get(addr, "/upload")?.text().contains("id=\"banner\"") == is_shown).then_some(())
        });
    };

    receiver.answer_with(403);
    vsctl(tools, &format!("notify add {}/hidden-topic", receiver.url))
        .exits_nonzero()
        .says(&["403", "nothing was added"]);
    receiver.answer_with(200);
    for rest in ["hidden-topic", "titled --titles --name titled", "beat --heartbeat"] {
        must(tools, &format!("notify add {}/{rest}", receiver.url));
    }
    assert_eq!(messages("hidden-topic", "Notifications work"), 1);
    poll_slowly("a heartbeat after its test", || (messages("beat", "") > 1).then_some(()));

    damage(&node, &video.id, &["v0"]);
    await_banner(node.addr(), true);
    poll_slowly("the recorded messages", || {
        let notifiers = tools.items(&["notify", "ls"]);
        let is_told = messages("hidden-topic", DAMAGE) > 0 && messages("titled", TITLE) > 0;
        (is_told && notifiers[1]["delivered"] == messages("hidden-topic", "") - 1).then_some(())
    });

    let beats = messages("beat", "");
    node.stop(Signal::SIGTERM);
    node.restart();
    await_banner(node.addr(), true);
    assert_eq!(messages("beat", ""), beats);

    assert_eq!(tools.upload(&video.path, &["--no-resume"]).report["deduplicated"], false);
    poll_slowly("the end", || {
        (messages("hidden-topic", "is resolved: 1 video with chunks") == 1).then_some(())
    });
    poll_slowly("the next heartbeat", || (messages("beat", "") > beats).then_some(()));
    await_banner(node.addr(), false);
    assert_eq!((messages("hidden-topic", DAMAGE), messages("hidden-topic", TITLE)), (2, 0));

    assert!(!(node.log() + &vsctl(tools, "notify ls -o json").out()).contains("hidden-topic"));
    node.kill();
    program::run(program::bare("grep").args(["-r", "hidden-topic"]).arg(node.data_dir())).exits(1);
}

#[test]
fn a_restore_names_the_notifiers_that_its_backup_could_not_keep() {
    let receiver = Receiver::start(None);
    let old = Node::start(&[]);
    store(old.tools(), 1);
    must(old.tools(), &format!("notify add {}/hidden-topic --name phone", receiver.url));
    must(old.tools(), "backup create backup");
    old.shell("grep -rq hidden-topic backup").exits(1);

    let new = Node::start(&[]);
    let tools = new.tools();
    let is_named = || vsctl(tools, "status").to_string().contains("notifier phone");
    must(tools, &format!("backup restore {}/backup --yes", old.tools().home().display()));
    assert!(is_named());
    must(tools, &format!("notify add {}/other-topic --name phone", receiver.url));
    assert!(!is_named());
}
