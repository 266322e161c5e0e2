//! Clients that outlive the node which they were given.

use vs_tests::{
    FirstStart, Node,
    claim::free_port,
    line::{must, vsctl},
    wait::poll_slowly,
};

#[test]
fn a_context_goes_on_with_the_other_members_and_with_no_stranger() {
    let mut first = Node::start(&[]);
    let tools = first.tools().clone();
    let by_context = |line: &str| tools.shell(&format!("vsctl {line}"));
    must(&tools, "cluster secure --yes");

    // The context was made when the first node was alone.
    let mut others = ["second", "third"].map(|name| {
        let mut node = Node::at(first.work_dir().join(name), &format!("127.0.0.1:{}", free_port()));
        by_context(&format!("node token > {name}.token && chmod 600 {name}.token")).ok();
        node.add_setting(&format!("node.token_file={}/{name}.token", tools.home().display()));
        node.set_first_start(FirstStart::Join(first.addr().to_owned()));
        node.restart();
        node
    });
    poll_slowly("the voters", || {
        (vsctl(&tools, "status -o json").json()["cluster"]["voters"] == 3).then_some(())
    });
    by_context("ls").ok();

    first.kill();
    poll_slowly("an answer", || (by_context("whoami").code == 0).then_some(()));
    must(&tools.at(others[0].addr()), "whoami");

    // Another library takes the address of a member.
    others.iter_mut().for_each(Node::kill);
    let mut stranger = Node::at(first.work_dir().join("stranger"), others[1].addr());
    stranger.restart();
    must(stranger.tools(), "cluster secure --yes");
    by_context("whoami").exits_nonzero().says(&["no secret was sent"]);
}
