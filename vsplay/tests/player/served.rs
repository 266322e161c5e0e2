//! A headless player that is watched and steered through `--serve`.

use std::{
    fs::{self, File},
    io::{Read, Write},
    net::TcpStream,
    path::PathBuf,
    process::Command,
};

use serde_json::{Value, json};

use crate::machine::{Process, WAIT_TIMEOUT, is_reaped, wait_until};

pub(crate) struct Served {
    pub(crate) process: Process,
    pub(crate) addr: String,
    stderr: PathBuf,
}

impl Served {
    pub(crate) fn start(player: &mut Command) -> Self {
        let stderr = player.get_current_dir().expect("a home").join("stderr");
        player
            .args(["--headless", "--serve", "127.0.0.1:0"])
            .stderr(File::create(&stderr).expect("writable"));
        let mut served = Self { process: Process::spawn(player), addr: String::new(), stderr };
        served.addr = wait_until(|| {
            let text = served.stderr();
            text.split_once("dashboard at http://")
                .and_then(|(_, rest)| Some(rest.split_once('/')?.0.to_owned()))
                .ok_or(text)
        });
        served
    }

    pub(crate) fn stderr(&self) -> String {
        fs::read_to_string(&self.stderr).expect("text")
    }

    /// Status code and body.
    #[track_caller]
    pub(crate) fn send(&self, request: &str, headers: &str, body: &str) -> (u16, String) {
        let Ok(mut stream) = TcpStream::connect(&self.addr) else {
            panic!("the player is gone: {}", self.stderr())
        };
        stream.set_read_timeout(Some(WAIT_TIMEOUT)).expect("a timeout");
        let text = format!(
            "{request} HTTP/1.1\r\n{headers}\r\nConnection: close\r\nContent-Length: \
             {}\r\n\r\n{body}",
            body.len()
        );
        stream.write_all(text.as_bytes()).expect("sent");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("an answer");
        let (head, body) = answer.split_once("\r\n\r\n").expect("HTTP");
        (head[9..12].parse().expect("a status"), body.to_owned())
    }

    #[track_caller]
    pub(crate) fn json(&self, request: &str, body: &str, expected: u16) -> Value {
        let (code, answer) = self.send(request, &format!("Host: {}", self.addr), body);
        assert_eq!(code, expected, "{request} {body}: {answer}{}", self.stderr());
        serde_json::from_str(&answer).expect("JSON")
    }

    #[track_caller]
    pub(crate) fn control(&self, control: Value) -> Value {
        self.json("POST /api/control", &control.to_string(), 200)
    }

    #[track_caller]
    pub(crate) fn act(&self, action: &str) -> Value {
        self.control(json!({ "action": action }))
    }

    #[track_caller]
    pub(crate) fn seek(&self, position_ms: u64) -> Value {
        self.control(json!({ "action": "seek", "position_ms": position_ms }))
    }

    /// Waits for such a status.
    #[track_caller]
    pub(crate) fn wait_for(&self, is_wanted: impl Fn(&Value) -> bool) -> Value {
        wait_until(|| {
            let status = self.json("GET /api/status", "", 200);
            if is_wanted(&status) { Ok(status) } else { Err(status) }
        })
    }

    /// Waits for a good end with all children reaped, and returns standard error.
    #[track_caller]
    pub(crate) fn quit(self) -> String {
        let children = self.process.children();
        self.act("quit");
        let text = self.end();
        assert!(children.iter().all(|id| is_reaped(id)), "a child is left");
        text
    }

    #[track_caller]
    pub(crate) fn end(mut self) -> String {
        assert_eq!(self.process.exit_code(), Some(0), "{}", self.stderr());
        self.stderr()
    }
}

pub(crate) fn number(status: &Value, key: &str) -> u64 {
    status[key].as_u64().expect("a number")
}
