//! A server that takes webhooks and traces.

use std::{
    collections::BTreeMap,
    io::{self, BufRead, BufReader, Read, Write},
    net::TcpListener,
    sync::{Arc, Mutex},
    thread,
};

use base64::{Engine, prelude::BASE64_STANDARD};
use rcgen::{CertifiedKey, KeyPair};
use ring::hmac;
use rustls::{ServerConfig, ServerConnection, StreamOwned, pki_types::PrivatePkcs8KeyDer};
use serde_json::Value;
use vs_client::connect::tls::PROVIDER;
use vs_core::sync::lock;
use vs_tests::wait::wait_for;

#[derive(Clone, Debug)]
pub(crate) struct Request {
    pub(crate) path: String,
    pub(crate) headers: BTreeMap<String, String>,
    pub(crate) body: String,
    pub(crate) bytes: Vec<u8>,
}

impl Request {
    pub(crate) fn event(&self) -> Value {
        serde_json::from_str(&self.body).expect("the body is JSON")
    }

    pub(crate) fn is_signed_with(&self, secret: &str) -> bool {
        let decode = |text: Option<&str>| {
            BASE64_STANDARD.decode(text.expect("it has its prefix")).expect("base64")
        };
        let key = hmac::Key::new(hmac::HMAC_SHA256, &decode(secret.strip_prefix("whsec_")));
        let signature = decode(self.headers["webhook-signature"].strip_prefix("v1,"));
        let signed = format!(
            "{}.{}.{}",
            self.headers["webhook-id"], self.headers["webhook-timestamp"], self.body
        );
        hmac::verify(&key, signed.as_bytes(), &signature).is_ok()
    }
}

#[derive(Debug)]
struct Shared {
    status: u16,
    accepted: Vec<Request>,
}

/// An HTTP server that receives webhooks. It runs until the test process exits.
#[derive(Debug)]
pub(crate) struct Receiver {
    pub(crate) url: String,
    shared: Arc<Mutex<Shared>>,
}

pub(crate) fn loopback_certificate() -> CertifiedKey<KeyPair> {
    rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("it is made")
}

impl Receiver {
    pub(crate) fn start(certificate: Option<&CertifiedKey<KeyPair>>) -> Self {
        let tls = certificate.map(|CertifiedKey { cert, signing_key }| {
            let key = PrivatePkcs8KeyDer::from(signing_key.serialize_der());
            let builder = ServerConfig::builder_with_provider(PROVIDER.clone())
                .with_safe_default_protocol_versions()
                .expect("ring has them")
                .with_no_client_auth();
            Arc::new(
                builder.with_single_cert(vec![cert.der().clone()], key.into()).expect("they fit"),
            )
        });
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let scheme = if tls.is_some() { "https" } else { "http" };
        let url = format!("{scheme}://{}/hook", listener.local_addr().expect("it is bound"));

        let shared = Arc::new(Mutex::new(Shared { status: 200, accepted: Vec::new() }));
        let receiver = Self { url, shared: shared.clone() };
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let shared = shared.clone();
                let tls = tls.clone().map(|tls| ServerConnection::new(tls).expect("it is valid"));
                thread::spawn(move || match tls {
                    Some(tls) => serve(StreamOwned::new(tls, stream), &shared),
                    None => serve(stream, &shared),
                });
            }
        });
        receiver
    }

    /// A redirect points to a path that always accepts.
    pub(crate) fn answer_with(&self, status: u16) {
        lock(&self.shared).status = status;
    }

    pub(crate) fn accepted(&self) -> Vec<Request> {
        lock(&self.shared).accepted.clone()
    }

    /// Waits for at least so many accepted requests, and forgets them.
    #[track_caller]
    pub(crate) fn take(&self, count: usize) -> Vec<Request> {
        wait_for("requests", || (self.accepted().len() >= count).then_some(()));
        std::mem::take(&mut lock(&self.shared).accepted)
    }
}

fn serve(stream: impl Read + Write, shared: &Mutex<Shared>) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    loop {
        let lines = stream.by_ref().lines().map_while(Result::ok);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        let Some(path) = head.first().and_then(|line| line.split(' ').nth(1)) else {
            return Ok(());
        };
        let pairs = head.iter().filter_map(|line| line.split_once(": "));
        let headers: BTreeMap<_, _> =
            pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();

        let length = headers.get("content-length").map_or(0, |it| it.parse().expect("a number"));
        let mut bytes = vec![0; length];
        stream.read_exact(&mut bytes)?;
        let body = String::from_utf8_lossy(&bytes).into_owned();

        let mut shared = lock(shared);
        let status = if path == "/elsewhere" { 200 } else { shared.status };
        if status == 200 {
            shared.accepted.push(Request { path: path.to_owned(), headers, body, bytes });
        }
        let answer =
            format!("HTTP/1.1 {status} -\r\nlocation: /elsewhere\r\ncontent-length: 2\r\n\r\nok");
        stream.get_mut().write_all(answer.as_bytes())?;
    }
}
