//! A node that loses power, and comes back without a quorum.

use std::fs;

use tempfile::TempDir;
use vs_tests::{
    Cluster, Mount,
    line::{must, vsctl},
    media::Clip,
    wait::poll_slowly,
};

#[test]
fn a_node_serves_no_older_state_than_it_has_served() {
    let home = TempDir::with_prefix("vs-test-disk-").expect("a temporary folder is created");
    let folder = home.path().join("disk");
    fs::create_dir(&folder).expect("the folder is created");
    let Some(disk) = Mount::on_loop_device(&folder, "1G", "ext4") else { return };
    fs::create_dir(folder.join("library")).expect("the folder is created");

    let mut cluster = Cluster::start_with(3, &[], |at, node| {
        if at == 2 {
            std::os::unix::fs::symlink(folder.join("library"), node.data_dir())
                .expect("it is linked");
        }
    });
    let tools = cluster.tools(2).clone();
    let _ = tools.upload(&Clip::Tiny.path(), &["--title", "Before"]);
    tools.shell(&format!("sync --file-system {}", folder.display())).ok();
    must(&tools, "rename Before After");
    vsctl(&tools, "ls --stale").ok().says(&["After"]);

    cluster.kill_all(&cluster.all());
    disk.cut_power();
    cluster.node_mut(2).launch();

    let listed = poll_slowly("a stale read", || {
        let listed = vsctl(&tools, "ls --stale");
        (listed.code == 0).then_some(listed)
    });
    listed.ok().says(&["After"]);
    drop(cluster);
}
