//! The gateway of one real node in a temporary folder, without a port, ffmpeg or background work.
//!
//! Authentication and the check of roles happen in the crate `vsd`, before the router. Here every
//! request comes from the library's admin, so tests of tokens and roles need a real process.

use std::{fs, future::pending, sync::Arc};

use axum::{
    Router,
    body::{Body, to_bytes},
    http::Request,
};
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;
use vs_client::connect::chunk::ChunkClient;
use vs_core::{
    hash::Hash,
    id::{AccountId, VideoId},
};
use vsd_access::{credential::Credential, logins::Logins, service::AccessService};
use vsd_admin::{
    assembly::{Parts, start_services},
    node::Node,
    operations::OperationsService,
    upgrade::timer::UpgradeTimer,
};
use vsd_cluster::{
    DaemonHost,
    repair::executor::spawn_repairer,
    testing::{TempNode, call_of},
};
use vsd_core_state::{
    access::caller::Caller,
    meta::{AccessCommand, table::TlsStage},
};
use vsd_library::{
    testing::TempLibrary,
    upload::sessions::{Uploader, UploaderOptions},
};
use vsd_meta::testing::propose_accepted;

use crate::{routes::router, state::Gateway};

pub(super) type Headers<'a> = &'a [(&'a str, &'a str)];

pub(super) struct TempGateway {
    router: Router,
    caller: Caller,
    library: TempLibrary,
}

pub(super) struct Answer {
    pub(super) status: u16,
    pub(super) text: String,
}

impl TempGateway {
    /// Starts the gateway of a library whose only account is `admin`.
    pub(super) async fn with_accounts() -> Self {
        let library = TempLibrary::new().await;
        let config = &library.node.config;
        let logins = Arc::new(Logins::new(config).expect("the defaults are valid"));
        let node = start_node(&library.node, &logins).await;

        let access = AccessService::new(
            config,
            node.meta.clone(),
            node.library.clone(),
            node.reader.clone(),
            logins,
        );
        let upgrade = UpgradeTimer::new(config, node.meta.clone());
        let operations = OperationsService { config: Arc::new(config.clone()), node, upgrade };
        let router = router(Arc::new(Gateway::new(access, operations)));

        let meta = &library.node.meta;
        let hash = Hash([1; 32]);
        let account = AccountId::from_random([1; 16]);
        let authority = Hash([2; 32]);
        for command in [
            AccessCommand::AdminToken { account, hash },
            AccessCommand::Secure { authority, replaces: None, goal: TlsStage::Accepting },
        ] {
            propose_accepted(meta, command.into()).await;
        }

        let caller = Credential::Bearer(hash).caller_in(&meta.local().view());
        Self { router, caller: caller.expect("the token is valid"), library }
    }

    /// Lists a video in a folder. It has metadata, but no chunks.
    pub(super) async fn add_video(&self, title: &str, folder: &str) -> VideoId {
        let video = self.library.add_video(title).await;
        self.api("POST /folders/move", json!({"videos": [video.to_string()], "folder": folder}))
            .await;
        video
    }

    /// Sends a request, whose `line` is a method and a path, such as `GET /videos`.
    pub(super) async fn send(&self, line: &str, headers: Headers<'_>, body: &str) -> Answer {
        let (method, path) = line.split_once(' ').expect("it is a method and a path");
        let call = call_of(self.caller.clone());
        let mut request = Request::builder().method(method).uri(path).extension(call);
        for (name, value) in [("host", "localhost")].iter().chain(headers) {
            request = request.header(*name, *value);
        }
        let request = request.body(Body::from(body.to_owned())).expect("the request is valid");

        let Ok(response) = self.router.clone().oneshot(request).await;
        let (head, body) = response.into_parts();
        let body = to_bytes(body, usize::MAX).await.expect("the body is complete");
        let text = String::from_utf8_lossy(&body).into_owned();
        Answer { status: head.status.as_u16(), text }
    }

    /// Calls the JSON API, which has to succeed. Returns `null` for an empty response.
    pub(super) async fn api(&self, line: &str, body: Value) -> Value {
        let answer = self.send(line, &[], &body.to_string()).await;
        assert!(answer.status < 300, "{line}: {}", answer.text);
        serde_json::from_str(&answer.text).unwrap_or_default()
    }

    pub(super) async fn get_json(&self, path: &str) -> Value {
        self.api(&format!("GET {path}"), Value::Null).await
    }
}

async fn start_node(node: &TempNode, logins: &Logins) -> Node {
    let config = &node.config;
    let disks = node.disk_parts();
    let meta = disks.meta.clone();
    let chunks = ChunkClient::new(meta.connector());

    let spool = config.node.data_dir.join("spool");
    fs::create_dir(&spool).expect("the folder is created");
    let options = UploaderOptions::new(config, spool, &disks, node.host.clone());
    let uploader = Uploader::start(options, meta.clone()).await.expect("the spool is empty");

    // Repair never begins, because it would find the chunks of every video missing.
    let buckets = node.host.buckets.clone();
    let repair_host = DaemonHost::new(meta, node.store.clone(), buckets, chunks.clone());
    let (repairer, _) = spawn_repairer(repair_host, pending(), CancellationToken::new());

    let parts = Parts {
        disks,
        host: node.host.clone(),
        chunks,
        repairer,
        uploader,
        presence: Arc::default(),
        failed_checks: Default::default(),
        local_users: logins.local_users.clone(),
        shutdown: watch::channel(false).1,
        is_throwaway: false,
    };
    start_services(config, parts).expect("the services start").0
}
