//! `vsd start`, `stop` and `status`, and the line that `vsctl node add` prints.

use std::{fs, net::TcpListener, os::unix::fs::PermissionsExt};

use tempfile::TempDir;
use vs_tests::{
    Mount, Tools,
    claim::free_port,
    media::Clip,
    program::{self, Output},
    skip,
};

/// A user's machine. Its daemon is stopped when this is dropped.
struct Machine {
    tools: Tools,
    _home: TempDir,
}

impl Machine {
    fn new() -> Self {
        let home = tempfile::tempdir().expect("a temporary folder is created");
        let machine = Self { tools: Tools::new(home.path(), String::new()), _home: home };
        machine.set_units("");
        machine
    }

    fn run(&self, line: &str) -> Output {
        self.tools.shell(&format!("PATH=$HOME/bin:$PATH; {line}"))
    }

    /// Installs a `systemctl` that shows this text for the system's units.
    fn set_units(&self, shown: &str) {
        let bin = self.tools.home().join("bin");
        let script = format!("#!/bin/sh\n[ \"$1\" = --system ] && cat <<END\n{shown}\nEND\n");

        fs::create_dir_all(&bin).expect("the folder is created");
        fs::write(bin.join("systemctl"), script).expect("it is written");
        fs::set_permissions(bin.join("systemctl"), fs::Permissions::from_mode(0o755))
            .expect("it is executable");
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        self.set_units("");
        drop(self.run("vsd stop"));
    }
}

#[test]
fn a_node_comes_back_on_the_addresses_that_it_was_given() {
    let machine = Machine::new();
    let addr = format!("127.0.0.1:{}", free_port());
    let start = format!("vsd start --listen {addr}");

    machine.run(&start).fails(3, "VS-E0302").says(&["vsd init"]);
    machine.run("test -e data/v-stack").exits(1);

    machine.run("vsd init").ok().says(&["vsd start"]);
    machine
        .run(&format!("{start} --join 127.0.0.1:{}", free_port()))
        .exits(6)
        .says(&["another library"]);
    machine.run(&start).ok().says(&["started n1", &addr, "vsd.log"]);
    machine.run(&format!("vsctl -e {addr} ls")).ok();
    machine.run("vsd start").ok().says(&["already running"]);
    machine
        .run(&format!("{start} --set gateway.http_listen=127.0.0.1:0"))
        .exits(6)
        .says(&["vsd stop"]);
    machine.run("vsd start --zone attic").exits(6).says(&["not applied"]);

    machine.run("vsd stop").ok().says(&["stopped n1"]);
    machine.run("vsd status").exits(7).says(&["not running"]);

    // An address that does not work is not remembered.
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let taken_addr = taken.local_addr().expect("it has an address");
    machine.run(&format!("vsd start --listen {taken_addr}")).exits(6).says(&["cannot listen"]);

    machine
        .run("vsd start --zone attic")
        .ok()
        .says(&[&addr, "only addresses and `--config` are remembered"]);
    machine.run("vsd status").ok().says(&["n1 is running", &addr, "vsd.log"]);
    machine.run("vsd stop").ok().says(&["vsd start --set node.zone=attic"]);
}

/// Returns a machine with `vsd.toml`, whose node keeps encrypted chunks in `disk/videos`, and its address.
fn machine_with_configuration(data_dir: &str) -> (Machine, String) {
    let machine = Machine::new();
    let addr = format!("127.0.0.1:{}", free_port());
    let text = format!(
        "[node]\n{data_dir}\nlisten = '{addr}'\n\
         [storage]\ndirs = ['~/disk/videos']\nkey_file = '~/chunks.key'\n"
    );
    fs::write(machine.tools.home().join("vsd.toml"), text).expect("it is written");
    machine.run("mkdir disk && vsd new-key chunks.key").ok();
    (machine, addr)
}

#[test]
fn a_plain_start_uses_the_configuration_that_the_node_was_given() {
    for data_dir in ["", "data_dir = '~/elsewhere'"] {
        let (machine, addr) = machine_with_configuration(data_dir);
        machine.run("mkdir disk/videos && vsd init --config vsd.toml").ok();

        machine.run("cd / && vsd start").ok();
        machine.run(&format!("vsctl -e {addr} upload {}", Clip::Tiny.path().display())).ok();

        let chunk_dirs = machine.run("find . -name dir.toml -printf '%h\\n'").ok().out();
        assert_eq!(chunk_dirs, "./disk/videos\n");

        // Without its file, the node can still be stopped, and is not taken for a new one.
        machine.run("mv vsd.toml moved.toml && vsd stop").ok().says(&["stopped n1"]);
        machine.run("vsd start").fails(3, "VS-E0301").says(&["vsd.toml", "last started with it"]);
    }
}

#[test]
fn a_node_starts_neither_without_its_disks_nor_without_its_key() {
    let (machine, _) = machine_with_configuration("");
    machine.run("mkdir disk/videos && vsd init --config vsd.toml").ok();
    let bare = format!("vsd start --config /dev/null --listen 127.0.0.1:{}", free_port());

    machine.run(&bare).exits_nonzero().says(&["disks are not in storage.dirs", "disk/videos"]);
    machine.run("test -e data/v-stack/vsd/chunks").exits(1);

    let without_key = format!("{bare} --set storage.dirs=$HOME/disk/videos");
    machine.run(&without_key).exits_nonzero().says(&["encryption key is not configured"]);

    machine.run("vsd start").ok();
}

#[test]
fn init_creates_a_chunk_directory_on_a_disk_of_its_own() {
    let (machine, _) = machine_with_configuration("");
    let Some(_disk) = Mount::new(&machine.tools.home().join("disk"), "64m") else { return };

    machine.run("vsd init --config vsd.toml && test -d disk/videos").ok();
}

#[test]
fn init_asks_before_it_creates_a_chunk_directory_on_the_disk_of_the_system() {
    let (machine, _) = machine_with_configuration("");
    let init = |answer: &[u8]| {
        let line = format!("{} init --config vsd.toml", program::path("vsd").display());
        program::run_with(&mut machine.tools.terminal(&line), answer)
    };

    init(b"n\n").exits_nonzero().says(&["its own may not be mounted"]);
    machine.run("test -e disk/videos || test -e data/v-stack/vsd/node.toml").exits(1);

    init(b"y\n").ok();
    machine.run("test -d disk/videos").ok();
}

#[test]
fn stop_spares_a_process_that_has_the_id_of_a_dead_daemon() {
    let machine = Machine::new();
    machine.run("vsd init").ok();

    let mut bystander = program::start(program::bare("sleep").arg("1000"), None);
    let lock = format!("vsd, process {}, listening on 127.0.0.1:7400\n", bystander.pid());
    let lock_file = machine.tools.home().join("data/v-stack/vsd/LOCK");
    assert!(lock_file.exists(), "`vsd init` has locked its directory");
    fs::write(lock_file, lock).expect("it is written");

    machine.run("vsd stop").ok().says(&["not running"]);
    assert!(bystander.is_alive());
}

#[test]
fn a_node_of_systemd_is_left_to_its_unit() {
    let machine = Machine::new();
    machine.run("vsd init --data-dir srv").ok();
    let unit = |state: &str| {
        format!(
            "Id=vsd.service\nLoadState=loaded\nActiveState={state}\nUnitFileState=enabled\nMainPID=0\n\
             ExecStart={{ path=/usr/bin/vsd ; argv[]=vsd serve --data-dir $HOME/srv ; pid=0 }}"
        )
    };

    machine.set_units(&unit("inactive"));
    for flags in ["", "--data-dir srv"] {
        machine
            .run(&format!("vsd start {flags}"))
            .exits(6)
            .says(&["sudo systemctl start vsd.service"]);
        machine.run(&format!("vsd status {flags}")).exits(7).says(&["vsd.service", "inactive"]);
    }

    machine.set_units(&unit("active"));
    machine.run("vsd start").ok().says(&["already running", "vsd.service"]);
    machine.run("vsd stop").exits(6).says(&["sudo systemctl stop vsd.service"]);
    machine.run("test -e srv/vsd.log").exits(1);
}

/// Runs in namespaces of its own. It makes a second machine, and follows only what is printed.
const TWO_MACHINES: &str = r#"
    set -ex
    unshare --net sleep 1000 &
    second=$!
    until [ "$(readlink /proc/$second/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do sleep 0.1; done
    on_second() { nsenter --target $second --net env XDG_DATA_HOME="$HOME/$1" XDG_STATE_HOME="$HOME/$1-state" sh; }

    ip link add first type veth peer name second netns $second
    ip link set lo up && ip address add 192.0.2.1/24 dev first && ip link set first up
    ip route add default dev first
    echo 'ip link set lo up && ip address add 192.0.2.2/24 dev second && ip link set second up' | on_second two

    vsd init && vsd start
    vsctl upload "$CLIP"
    vsctl node add 2> refused || true
    eval "$(grep -o 'vsd stop && [^`]*' refused)" > started
    eval "$(grep -o 'vsctl login .*' started) --yes"

    # A script gets no token.
    vsctl node add --timeout 1s 2> scripted || true
    grep -q 'token-file join.token' scripted
    if grep vs1_ scripted; then exit 1; fi

    mkfifo keys
    add_second() {
        script -qefc 'stty cols 80; vsctl node add' "$1" <> keys &
        adding=$!
        until line=$(grep -so 'echo .* --token-file -' "$1"); do sleep 0.1; done
        echo "$line" | on_second two
        wait $adding
    }
    add_second first-screen

    if grep -as 'vs1[_]' /proc/[0-9]*/cmdline | grep -v grep; then exit 1; fi
    if echo "$line" | sed 's/0.0.0.0:7400/0.0.0.0:7401/' | on_second three; then exit 1; fi

    echo 'vsd stop && vsd start' | on_second two
    until vsctl node ls --columns id,addr,state -o csv | grep 'n2,192.0.2.2:7400,up'; do sleep 0.2; done

    # The same steps bring a removed machine back.
    vsctl node rm n2 --yes 2> removed
    grep -o 'vsd stop' removed | on_second two
    add_second second-screen
"#;

#[test]
fn the_printed_line_joins_a_node_in_another_network_namespace() {
    const ISOLATED: &str =
        "PATH=$PATH:/usr/sbin unshare --net --map-root-user --pid --fork --kill-child --mount-proc";

    let machine = Machine::new();
    if machine.run("PATH=$PATH:/usr/sbin ip -Version").code != 0 {
        return skip("iproute2 is not installed");
    }
    if machine.run(&format!("{ISOLATED} ip link add first type veth peer name second")).code != 0 {
        return skip("network namespaces are not allowed");
    }

    fs::write(machine.tools.home().join("story"), TWO_MACHINES).expect("it is written");
    let mut story =
        machine.tools.shell_command(&format!("PATH=$HOME/bin:$PATH; {ISOLATED} sh story"));
    story.env("CLIP", Clip::Short.path()).env("TERM", "xterm-256color");

    program::run(&mut story).ok().says(&[
        "started n2",
        "n2 has joined from 192.0.2.2:7400",
        "✓ added n2",
        "rejoins as n3",
        "✓ added n3",
    ]);
}
