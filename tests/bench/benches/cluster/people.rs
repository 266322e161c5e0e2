//! A large library with many accounts and groups: how long a limited account waits for its first
//! page.

use std::{net::SocketAddr, time::Instant};

use crate::{
    BenchContext,
    common::{
        BenchResult,
        http::Connection,
        lone_node::WITHOUT_WORKER,
        server::{Server, free_addr},
        table::{Row, Samples, Target, print_line},
        tools::{Tools, output_of},
    },
    library::{await_index, fill},
    videos::Content,
};

const VIDEOS_PER_ACCOUNT: u64 = 100;
const ACCOUNTS_PER_GROUP: u64 = 10;
const REQUESTS_PER_ROUND: usize = 10;
const FIRST_PAGE_MS_MAX: f64 = 50.0;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let dir = lab.root.join("people");
    fill(lab, &dir, lab.effort.videos, Content::Absent)?;

    let web_port = free_addr()?;
    let listen = format!("gateway.http_listen={web_port}");
    let mut server = Server::vsd(&dir, &["--set", WITHOUT_WORKER, "--set", &listen])?;
    server.start()?;
    server.await_ready()?;
    await_index(lab, &server)?;

    let admin = Tools::new(&lab.root.join("admin"), server.addr.to_string())?;
    output_of("vsctl", admin.command("vsctl")?.args(["cluster", "secure", "--yes"]).output()?)?;
    add_people(&admin, lab.effort.videos / VIDEOS_PER_ACCOUNT)?;

    // The oldest folders are the last ones that a list of the newest videos comes to.
    admin.vsctl(&["user", "set", "person1", "--only", "Clips/0,Shows/Show 0,Shows/Show 1"])?;
    for (what, name, path) in [
        ("the first page of a limited account", "person1", "/"),
        ("  … its videos as JSON", "person1", "/videos"),
        ("the first page of an account without a limit", "person2", "/"),
    ] {
        let token = admin.vsctl(&["token", "create", "--user", name])?;
        let token = token["secret"].as_str().ok_or("no token")?;

        let times =
            (0..lab.effort.rounds * REQUESTS_PER_ROUND).map(|_| get_ms(web_port, path, token));
        let ours = &times.collect::<BenchResult<Samples>>()?;
        let target = Some(Target::OursAtMost(FIRST_PAGE_MS_MAX));
        lab.table.row(&Row { what, unit: "ms", ours, peer: None, target });
    }
    Ok(())
}

/// Adds accounts until there are so many. Each group is the only viewer of one series.
fn add_people(admin: &Tools, accounts: u64) -> BenchResult<()> {
    let name = |number| format!("person{number}");
    for number in 1..accounts {
        admin.vsctl(&["user", "add", &name(number)])?;
    }

    let groups = accounts / ACCOUNTS_PER_GROUP;
    for group in 0..groups {
        let members = (1..accounts).filter(|number| number / ACCOUNTS_PER_GROUP == group);
        let members = Vec::from_iter(members.map(name)).join(",");
        admin.vsctl(&["group", "add", &format!("class{group}"), "--members", &members])?;

        let [folder, viewers] = [format!("Shows/Show {group}"), format!("group:class{group}")];
        admin.vsctl(&["folder", "viewers", &folder, &viewers])?;
    }
    print_line(&format!("with {accounts} accounts and {groups} groups"));
    Ok(())
}

/// From connecting to the last byte of the response.
fn get_ms(addr: SocketAddr, path: &str, token: &str) -> BenchResult<f64> {
    let began = Instant::now();
    Connection::open(addr)?.with_token(token).get(path)?;
    Ok(began.elapsed().as_secs_f64() * 1e3)
}
