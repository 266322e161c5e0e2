//! Libraries with TLS and accounts: logging in, and a way in for test clients that speak no TLS.

use std::{fs, sync::Arc};

use serde_json::Value;
use tokio::{
    io::{AsyncWriteExt, copy_bidirectional},
    net::TcpStream,
    runtime::{Builder, Runtime},
};
use vs_client::connect::tls::Credentials;
use vs_core::token::Token;

use crate::{
    http::{self, Answer},
    nodes::{Cluster, Node},
    program::{self, Output},
    tools::Tools,
};

/// The password of every account that [`Library::add_user`] creates.
pub const PASSWORD: &str = "correct-horse-battery";

/// One node that requires TLS and a log-in. Its tools are logged in as `admin`.
#[derive(Debug)]
pub struct Library {
    pub node: Node,
    pub tunnel: Tunnel,
}

impl Library {
    #[must_use]
    pub fn start(settings: &[&str]) -> Self {
        let node = Node::start(settings);
        node.tools().vsctl(&["cluster", "secure", "--yes"]).ok();
        let tunnel = Tunnel::to(node.addr(), &token_of(node.tools()), b"");
        Self { node, tunnel }
    }

    #[must_use]
    pub fn admin(&self) -> &Tools {
        self.node.tools()
    }

    /// Adds an account, and logs it in with its password in a home folder of its own.
    #[must_use]
    #[track_caller]
    pub fn add_user(&self, name: &str, role: &str) -> Tools {
        typing(self.admin(), &["user", "add", name, "--role", role, "--password-stdin"], PASSWORD)
            .ok();
        let tools = self.admin().other_user(name);
        log_in_as(&tools, name, PASSWORD).ok();
        tools
    }

    /// Starts the node again with these further settings.
    pub fn restart_with(&mut self, settings: &[&str]) {
        self.node.kill();
        settings.iter().for_each(|setting| self.node.add_setting(setting));
        self.node.restart();
    }

    /// An HTTPS request.
    #[must_use]
    #[track_caller]
    pub fn ask(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
        let answer = http::ask(self.tunnel.addr(), method, path, headers, body.as_bytes());
        answer.unwrap_or_else(|error| panic!("{method} {path}: {error}"))
    }

    /// An HTTPS request without a body, with this token.
    #[must_use]
    #[track_caller]
    pub fn ask_with(&self, token: &str, method: &str, path: &str) -> Answer {
        self.ask(method, path, &[("authorization", &format!("Bearer {token}"))], "")
    }
}

/// Moves a cluster to TLS, and logs the tools of every node in as `admin`.
#[track_caller]
pub fn secure(cluster: &Cluster) {
    cluster.any_node().vsctl(&["cluster", "secure", "--yes"]).ok();
    for at in cluster.others(0) {
        log_in(cluster.tools(at), &token_of(cluster.tools(0))).ok();
    }
}

/// Runs `vsctl` with this text on standard input.
pub fn typing(tools: &Tools, args: &[&str], input: &str) -> Output {
    program::run_with(tools.command("vsctl").args(args), format!("{input}\n").as_bytes())
}

pub fn log_in(tools: &Tools, token: &str) -> Output {
    typing(tools, &["login"], token)
}

/// Trusts the authority that the node shows, unless one is pinned.
pub fn log_in_as(tools: &Tools, name: &str, password: &str) -> Output {
    typing(tools, &["login", "--user", name, "--password-stdin", "--yes"], password)
}

/// The token with which this user is logged in.
#[must_use]
#[track_caller]
pub fn token_of(tools: &Tools) -> String {
    let file = fs::read_to_string(tools.context_file()).expect("there is a context");
    file.split('"')
        .find(|text| text.starts_with("vs1_"))
        .expect("the context has a token")
        .to_owned()
}

/// A token or a link that was just made.
#[derive(Clone, Debug)]
pub struct Issued {
    pub id: String,
    /// The token, or the URL.
    pub secret: String,
}

impl Issued {
    /// Runs a command that makes one.
    #[must_use]
    #[track_caller]
    pub fn by(tools: &Tools, args: &[&str]) -> Self {
        let row = tools.vsctl(&[args, &["-o", "json"]].concat()).ok().json();
        let text = |value: &Value| value.as_str().expect("it is text").to_owned();
        Self { id: text(&row["id"]), secret: text(&row["secret"]) }
    }

    /// The path of a link.
    #[must_use]
    pub fn path(&self) -> &str {
        &self.secret[self.secret.find("/s/").expect("it is a link")..]
    }

    /// Writes it to a file in this user's home folder, and returns the file's path.
    #[must_use]
    pub fn save(&self, tools: &Tools) -> String {
        let path = tools.home().join(format!("{}.token", self.id));
        fs::write(&path, &self.secret).expect("the file is written");
        path.display().to_string()
    }
}

/// A plain port on loopback whose connections go on to a node in TLS. It adds no token and has no
/// certificate.
#[derive(Debug)]
pub struct Tunnel {
    addr: String,
    /// Ends all connections when dropped.
    runtime: Runtime,
}

impl Tunnel {
    /// Trusts the authority of this token. `preface` is sent before the handshake, as nodes do.
    #[must_use]
    pub fn to(node: &str, token: &str, preface: &'static [u8]) -> Self {
        let token: Token = token.parse().expect("it is a token");
        let node = node.to_owned();
        let tls = Arc::new(Credentials::of_client(token.authority, None));

        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .expect("threads start");
        let listener =
            runtime.block_on(tokio::net::TcpListener::bind("127.0.0.1:0")).expect("a port is free");
        let addr = listener.local_addr().expect("it has an address").to_string();

        runtime.spawn(async move {
            while let Ok((mut near, _)) = listener.accept().await {
                let node = node.clone();
                let tls = tls.clone();
                tokio::spawn(async move {
                    let mut far = TcpStream::connect(node).await?;
                    near.set_nodelay(true).and(far.set_nodelay(true))?;
                    far.write_all(preface).await?;
                    copy_bidirectional(&mut near, &mut tls.connect(far).await?).await
                });
            }
        });
        Self { addr, runtime }
    }

    #[must_use]
    pub fn addr(&self) -> &str {
        &self.addr
    }

    /// Runs a client on the tunnel's threads.
    pub fn block_on<T>(&self, client: impl Future<Output = T>) -> T {
        self.runtime.block_on(client)
    }
}
