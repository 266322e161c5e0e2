//! A library without accounts serves its owner, and not every user of its machine.

use vs_tests::{Node, line::vsctl, skip, wait::wait_for};

/// The user `nobody`, and its group.
const NOBODY: &str = "65534";

/// Returns the body and then the status of a request that `nobody` makes.
fn get_as_nobody(node: &Node, options: &str, path: &str) -> String {
    let curl = format!("curl -s -w '%{{http_code}}' {options} http://{}{path}", node.addr());
    node.tools()
        .shell(&format!("setpriv --reuid {NOBODY} --regid {NOBODY} --clear-groups {curl}"))
        .ok()
        .out()
}

#[test]
fn another_user_gets_only_probes_and_metrics_and_is_reported() {
    if !nix::unistd::geteuid().is_root() {
        return skip("not run as root");
    }
    let node = Node::start(&[]);

    let refusal = get_as_nobody(&node, "", "/videos");
    assert!(
        refusal.ends_with("403") && refusal.contains("sudo usermod -aG vsd nobody"),
        "{refusal}"
    );
    let grpc = "--http2-prior-knowledge -i -X POST -H 'content-type: application/grpc'";
    assert!(get_as_nobody(&node, grpc, "/vs.v1.Access/ListAccounts").contains("grpc-status: 7"));
    for path in ["/livez", "/readyz", "/metrics"] {
        assert!(get_as_nobody(&node, "", path).ends_with("200"), "{path}");
    }

    assert!(vsctl(node.tools(), "doctor").out().contains("the user nobody was refused"));
    wait_for("the problem", || {
        vsctl(node.tools(), "status -o json").out().contains("local-users").then_some(())
    });
}

#[test]
fn the_group_of_the_service_and_whoever_has_started_it_are_admitted() {
    if !nix::unistd::geteuid().is_root() {
        return skip("not run as root");
    }
    let mut node = Node::start(&[]);
    let through_sudo = format!("SUDO_UID={NOBODY}");

    for wrapper in [&["setpriv", "--regid", NOBODY, "--clear-groups"][..], &["env", &through_sudo]]
    {
        node.kill();
        node.run_by(wrapper);
        node.restart();
        assert!(get_as_nobody(&node, "", "/videos").ends_with("200"), "{wrapper:?}");
    }
}

#[test]
fn in_a_container_the_users_outside_it_are_unknown() {
    if !nix::unistd::geteuid().is_root() {
        return skip("not run as root");
    }
    let mut node = Node::start(&[]);
    if node.tools().shell("unshare --user --map-root-user true").code != 0 {
        return skip("mounting is not allowed, and neither are user namespaces");
    }
    node.kill();
    node.run_by(&["unshare", "--user", "--map-root-user"]);
    node.restart();

    let refusal = get_as_nobody(&node, "", "/videos");
    assert!(refusal.contains("an unknown user") && !refusal.contains("usermod"), "{refusal}");
    vsctl(node.tools(), "ls").ok();
}

#[test]
fn an_insecure_node_serves_every_user() {
    if !nix::unistd::geteuid().is_root() {
        return skip("not run as root");
    }
    assert!(get_as_nobody(&Node::start(&["node.insecure=true"]), "", "/videos").ends_with("200"));
}
