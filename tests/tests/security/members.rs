//! Clients that outlive the node which they were given.

use vs_tests::{Cluster, Node, line::must, secured::secure, wait::poll_slowly};

#[test]
fn a_context_goes_on_with_the_other_members_and_with_no_stranger() {
    let mut cluster = Cluster::start(3, &[]);
    secure(&cluster);
    cluster.await_voters();
    let tools = cluster.tools(0).clone();
    let by_context = |line: &str| tools.shell(&format!("vsctl {line}"));
    let survivor = tools.at(cluster.advertised_addr(1));
    by_context("ls").ok();

    cluster.kill(0);
    poll_slowly("an answer", || (by_context("whoami").code == 0).then_some(()));
    must(&survivor, "whoami");

    // Another library takes the address of a member.
    let taken = cluster.advertised_addr(2).to_owned();
    cluster.kill_all(&[1, 2]);
    let mut stranger = Node::at(cluster.work_dir().join("stranger"), &taken);
    stranger.restart();
    must(stranger.tools(), "cluster secure --yes");
    by_context("whoami").exits_nonzero().says(&["no secret was sent"]);
}
