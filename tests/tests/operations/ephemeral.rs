//! Gateways and workers that an autoscaler starts and stops, as processes.

use nix::sys::signal::Signal;
use vs_tests::{
    claim::free_port,
    http,
    line::{text, vsctl},
    media::Clip,
    process::signal,
    program::{self, Running},
    repo,
    secured::{Issued, Library},
    wait::{poll_slowly, wait_for},
};

/// A pod keeps its address and its files when its container is restarted.
struct Pod<'a> {
    library: &'a Library,
    role: &'static str,
    addr: String,
    web: String,
}

impl<'a> Pod<'a> {
    fn new(library: &'a Library, role: &'static str) -> Self {
        let [addr, web] = [(); 2].map(|()| format!("127.0.0.1:{}", free_port()));
        Self { library, role, addr, web }
    }

    fn launch(&self) -> Running {
        self.run_script("exec \"$0\"")
    }

    /// `$0` is the start script of the container.
    fn run_script(&self, script: &str) -> Running {
        let admin = self.library.admin();
        let mut shell = admin.shell_command(script);
        shell
            .arg(repo::root().join("config/deploy/start-node"))
            .env("PEERS", self.library.node.addr())
            .env("JOIN_TOKEN", Issued::by(admin, &["node", "token"]).save(admin))
            .env("VSD_NODE_EPHEMERAL", "true")
            .env("VSD_NODE_ROLES", self.role)
            .env("VSD_NODE_LISTEN", &self.addr)
            .env("VSD_GATEWAY_HTTP_LISTEN", &self.web)
            .env("VSD_NODE_DATA_DIR", self.library.node.work_dir().join(self.role));
        program::start(&mut shell, None)
    }

    fn start(&self) -> Running {
        let running = self.launch();
        wait_for("the pod", || {
            http::get(&self.addr, "/readyz").filter(|answer| answer.status == 200)
        });
        running
    }
}

fn ids(library: &Library, command: [&str; 2]) -> Vec<String> {
    library.admin().items(&command).iter().map(|row| text(&row["id"]).to_owned()).collect()
}

#[track_caller]
fn await_members(library: &Library, expected: &[&str]) {
    for command in [["node", "ls"], ["cluster", "members"]] {
        poll_slowly("the members", || (ids(library, command) == expected).then_some(()));
    }
}

#[test]
fn nodes_without_data_come_and_go_and_leave_nothing_behind() {
    let library = Library::start(&["node.roles=metadata,storage,uploader"]);
    let admin = library.admin();
    let [gateway, worker, storage] =
        ["gateway", "worker", "storage"].map(|role| Pod::new(&library, role));
    storage.launch().wait().exits(3).says(&["node.ephemeral", "store data"]);

    let serving = gateway.start();
    let working = worker.start();
    await_members(&library, &["n1", "n2", "n3"]);
    vsctl(admin, "node ls").ok().says(&["n2 (ephemeral)"]);

    let mut smoke_test = admin.other_user("job").shell_command("exec \"$0\"");
    smoke_test
        .arg(repo::root().join("config/deploy/smoke-test"))
        .env("VSCTL_ENDPOINT", library.node.addr())
        .env(
            "VSCTL_TOKEN_FILE",
            Issued::by(admin, &["token", "create", "--scope", "upload"]).save(admin),
        )
        .env("WEB_URL", format!("http://{}", gateway.web));
    program::run(&mut smoke_test).ok().says(&["stores and plays"]);
    assert!(admin.ls(&[]).is_empty());

    let id = admin.upload(&Clip::Short.path(), &[]).id;
    assert_eq!(admin.show(&id)["redundancy"]["degraded"], 0);

    // One that is stopped has left when its process ends.
    let _ = working.interrupt();
    assert_eq!(ids(&library, ["node", "ls"]), ["n1", "n2"]);
    let with_old_files = worker.run_script(
        "exec vsd serve --join $PEERS --token-file $JOIN_TOKEN \
         --data-dir $VSD_NODE_DATA_DIR-ephemeral/data",
    );
    with_old_files.wait().exits(6).says(&["with an empty node.data_dir"]);

    // One that crashes comes back as another node.
    admin.configure(&[("repair.grace", "1s")]);
    serving.kill();
    let serving = gateway.start();
    await_members(&library, &["n1", "n4"]);

    // One that was only cut off ends, so that it is started again.
    signal(serving.pid(), Signal::SIGSTOP);
    await_members(&library, &["n1"]);
    signal(serving.pid(), Signal::SIGCONT);
    serving.wait().exits(6).says(&["this ephemeral node was removed"]);

    // The leader has by now watched for long enough to take a silent node for dead.
    let _serving = gateway.start();
    await_members(&library, &["n1", "n5"]);
}
