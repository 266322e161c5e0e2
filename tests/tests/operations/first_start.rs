//! Starts that must not cost a library: disks that are not mounted, forgotten directories, wrong
//! configurations.

use std::{fs, os::unix::net::UnixDatagram};

use nix::sys::signal::Signal;
use vs_tests::{
    Dev, FirstStart, Node, Tools,
    media::{Clip, numbered},
    process, program, repo, skip,
    storage::Video,
    wait::{TIMEOUT, wait_for, wait_for_none},
};

fn stopped_library() -> (Node, Video) {
    let mut node = Node::start(&[]);
    let video = Video::store(node.tools(), &numbered(Clip::Short, 1, &node.work_dir()), &[]);
    node.stop(Signal::SIGTERM);
    (node, video)
}

#[test]
fn a_directory_with_chunks_cannot_be_forgotten() {
    let (mut node, video) = stopped_library();
    let old = node.data_dir().join("chunks");
    let new = node.work_dir().join("new disk");
    fs::create_dir(&new).expect("the folder is created");
    node.add_setting(&format!("storage.dirs={}", new.display()));
    let refused = node.vsd(&["serve"]);
    refused.fails(3, "VS-E0301").says(&[&format!("dirs = [{new:?}, {old:?}]")]);

    node.tools().shell(refused.after("move its data: ")).ok();
    // the second file is the spare, which copying again would cut back to its header
    node.tools().shell(&format!("truncate -s 9000 {new:?}/*.vsb")).ok();
    node.vsd(&["serve"]).fails(3, "VS-E0301").says(&["do not copy"]);
    fs::remove_file(new.join("00000002.vsb")).expect("the file is removed");
    node.tools().shell(node.vsd(&["serve"]).after("finish the copy: `")).ok();
    node.restart();
    fs::remove_dir_all(old).expect("the old folder is removed");
    video.assert_downloads(node.tools(), &[]);

    node.stop(Signal::SIGTERM);
    node.add_setting("storage.dirs=");
    let refused = node.vsd(&["serve"]);
    refused.fails(3, "VS-E0301").says(&["configuration file with --config"]);
    node.tools().shell(refused.after("have copies: ")).ok();
    node.restart();

    // The directory was given up, so what is reported is the video whose only chunks it had.
    vs_tests::wait::poll_slowly("the video to be known as damaged", || {
        (node.tools().show(&video.id)["status"] == "damaged").then_some(())
    });
}

#[test]
fn an_unmounted_disk_is_no_new_library_and_clients_notice_one() {
    let (mut node, video) = stopped_library();
    let tools = node.tools().clone();
    let addr = node.addr().to_owned();
    tools
        .vsctl(&["ls"])
        .fails(7, "VS-E0702")
        .says(&[&format!("`vsd start --data-dir {} --listen {addr}`", node.data_dir().display())]);
    let disk = node.work_dir().join("disk");
    fs::rename(node.data_dir(), &disk)
        .and_then(|()| fs::create_dir(node.data_dir()))
        .expect("the disk is away");
    for args in [&["serve"][..], &["serve", "--bootstrap"], &["init"]] {
        node.vsd(args).fails(3, "VS-E0302").says(&["is its disk mounted?"]);
    }
    fs::rename(&disk, node.data_dir()).expect("the mount point is still empty");
    node.set_first_start(FirstStart::Refuse);
    node.restart();
    tools.shell(&format!("vsctl context add home {addr} && vsctl ls -q")).ok().says(&[&video.id]);
    let file = numbered(Clip::Short, 2, &node.work_dir());
    let upload = program::start(
        tools.command("vsctl").args(["upload", "--bwlimit", "8KiB/s"]).arg(&file),
        None,
    );
    wait_for("bytes to arrive", || {
        tools.sessions(&[]).pop().filter(|session| session["durable_bytes"] != 0)
    });
    upload.kill();

    node.wipe();
    tools.shell(node.vsd(&["serve"]).after("instead: `")).ok();
    node.restart();
    for line in
        ["vsctl ls", "vsplay @last --headless", &format!("vsctl upload {}", video.path.display())]
    {
        tools.shell(line).fails(6, "VS-E0604").says(&["vsctl context accept"]);
    }
    tools.try_upload(&file, &[]).fails(6, "VS-E0604").says(&["--no-resume"]);
    tools.shell("vsctl context accept && vsctl ls").ok().says(&["no videos yet"]);
    let _ = tools.upload(&file, &["--no-resume"]);
}

#[test]
fn all_mistakes_of_a_configuration_are_named_and_a_tilde_is_the_home() {
    let home = tempfile::tempdir().expect("a folder is created");
    let tools = Tools::new(home.path(), String::new());
    let text = "[node]\nadvertise = \"127.0.0.1\"\nzoen = \"a\"\n[log]\nlevel = \
                \"verbose\"\n[upload]\nconcurrency = \"2\"\n";
    fs::write(home.path().join("bad.toml"), text).expect("the file is written");
    let checked = tools.shell("vsd check-config bad.toml");
    checked.fails(3, "VS-E0301").says(&[
        ":2: node.advertise",
        ":3: node.zoen",
        "node.zone",
        ":5: log.level",
        ":7: upload.",
    ]);
    assert_eq!(tools.shell("vsd serve --bootstrap --config bad.toml").err, checked.err);

    fs::write(home.path().join("good.toml"), "[node]\ndata_dir = \"~/films\"\n")
        .expect("the file is written");
    let config = format!("--config {}/good.toml", home.path().display());
    tools
        .shell("vsd serve --config good.toml")
        .fails(3, "VS-E0302")
        .says(&[&format!("`vsd init {config} --join")]);
    tools.shell("vsd init --config good.toml").ok().says(&[&format!("vsd start {config}")]);
    assert!(home.path().join("films/node.toml").exists() && !home.path().join("~").exists());
}

#[test]
fn root_leaves_no_files_of_its_own_to_the_service() {
    if !nix::unistd::geteuid().is_root() {
        return skip("not run as root");
    }

    let mut node = Node::start(&[]);
    node.wipe();
    let tools = node.tools().clone();
    node.add_setting(&format!("node.marker_dir={}/marker", tools.home().display()));
    let assert_none =
        || assert_eq!(tools.shell("find ../library marker ! -user nobody").ok().out(), "");

    node.vsd(&["init", "--user", "nobody"]).ok();
    assert_none();
    node.restart();
    node.stop(Signal::SIGTERM);
    assert_none();

    // the only voter needs no recovery, which shows once its databases are open
    for (command, code) in [
        ("snapshot save saved", 0),
        ("recover --force-new-cluster --yes", 6),
        ("fsck --deep --fix", 0),
    ] {
        assert_eq!(tools.shell(&format!("vsd {command} --data-dir ../library")).code, code);
        assert_none();
    }
}

#[test]
fn root_leaves_no_files_of_its_own_in_the_backup_or_the_configuration_of_a_user() {
    if !nix::unistd::geteuid().is_root() {
        return skip("not run as root");
    }

    let node = Node::start(&[]);
    let tools = node.tools();
    let _ = tools.upload(&Clip::Tiny.path(), &[]);
    tools.shell("mkdir theirs && chown nobody theirs").ok();

    tools.vsctl(&["backup", "create", "theirs/backup"]).ok();
    tools.shell("XDG_CONFIG_HOME=$HOME/theirs/config vsctl config set timeout 7s").ok();

    tools.shell("grep -rq 7s theirs/config").ok();
    assert_eq!(tools.shell("find theirs ! -user nobody").ok().out(), "");
}

#[test]
fn systemd_is_asked_to_wait_for_a_node_that_joins() {
    let mut node = Node::start(&[]);
    node.wipe();
    let silent = std::net::TcpListener::bind("127.0.0.1:0").expect("a port is free");
    node.set_first_start(FirstStart::Join(silent.local_addr().expect("it is bound").to_string()));
    let path = node.work_dir().join("notify");
    let socket = UnixDatagram::bind(&path).expect("the socket is created");
    socket.set_read_timeout(Some(TIMEOUT)).expect("the timeout is set");
    let joining = program::start(node.command().env("NOTIFY_SOCKET", path), None);
    for _ in 0..2 {
        let mut message = [0; 64];
        socket.recv(&mut message).expect("a message comes");
        assert!(message.starts_with(b"EXTEND_TIMEOUT_USEC="));
    }
    joining.kill();

    let unit = repo::text("config/vsd.service").expect("the unit is text");
    let (head, service) = unit.split_once("[Service]").expect("it has that section");
    assert!(
        head.contains("\nRequiresMountsFor=")
            && !service.contains("RequiresMountsFor")
            && !unit.contains("--bootstrap")
    );
}

#[test]
fn a_frozen_vsd_dev_stops_with_its_nodes_and_leaves_no_marker() {
    let dev = Dev::start(2);
    let nodes = process::descendants(dev.pid());
    for node in &nodes {
        let line = fs::read_to_string(format!("/proc/{}/cmdline", node.pid)).expect("it runs");
        assert!(
            node.name == "vsd" && line.starts_with("vsd\0serve\0--listen\0"),
            "the guide kills nodes by that: {line}"
        );
    }
    process::signal(nodes[0].pid, Signal::SIGSTOP);
    process::signal(dev.pid(), Signal::SIGSTOP);
    wait_for("it to freeze", || {
        process::descendants(std::process::id())
            .into_iter()
            .find(|child| child.pid == dev.pid() && child.state == 'T')
    });
    process::signal(dev.pid(), Signal::SIGTERM);
    wait_for_none(|| {
        nodes.iter().filter(|node| fs::metadata(format!("/proc/{}", node.pid)).is_ok()).collect()
    });
    assert_eq!(dev.tools().shell("find . -type f").ok().out(), "");
}
