//! An HTTP proxy in front of a server of S3. Each connection carries one request.

use std::{
    collections::BTreeMap,
    io::{self, BufRead, BufReader, Read, Write},
    net::{TcpListener, TcpStream},
    sync::{Arc, Mutex},
    thread,
};

use vs_core::sync::lock;

use crate::wait::POLL;

const TOKEN: &str = "continuation-token=proxy";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    #[default]
    Faithful,
    /// Spoils the first attempts at each request, each in another way, and lists one object a page.
    Faulty,
    /// Closes every connection.
    Away,
    /// Closes every connection for good, once this many more objects or parts have been put.
    AwayAfterPuts(usize),
    /// Refuses bodies above this length, as a store does that is nearly full.
    TakesAtMost(usize),
    /// Answers as a store does whose clock is years off.
    WrongClock,
    /// Breaks off its responses for the objects with this in their keys, as MinIO does when a bit has
    /// flipped on its disk.
    CutsOff(&'static str),
    /// Answers for those as a store does that has moved them to an archive.
    Archives(&'static str),
    /// Does not answer when such an object is put, until the mode changes.
    HoldsPutsOf(&'static str),
    /// Says that the bucket has versions.
    KeepsVersions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fault {
    Unavailable,
    SlowDown,
    CutBody,
    FlippedByte,
}

#[derive(Debug, Default)]
struct State {
    mode: Mode,
    /// The first line and the headers of each request that was passed on.
    passed: Vec<String>,
    /// How often each request has come while the proxy was faulty.
    attempts: BTreeMap<String, usize>,
    /// What is left of listings, by the numbers in their tokens.
    pages: Vec<Vec<String>>,
    held_count: usize,
}

#[derive(Debug)]
pub struct S3Proxy {
    pub port: u16,
    state: Arc<Mutex<State>>,
}

struct Message {
    /// Without the headers about its length and its connection.
    head: String,
    body: Vec<u8>,
}

impl S3Proxy {
    #[must_use]
    pub fn to(server_port: u16) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let port = listener.local_addr().expect("it is bound").port();
        let state = Arc::<Mutex<State>>::default();

        let shared = state.clone();
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                let state = shared.clone();
                thread::spawn(move || serve(client, server_port, &state));
            }
        });
        Self { port, state }
    }

    pub fn set(&self, mode: Mode) {
        lock(&self.state).mode = mode;
    }

    #[must_use]
    pub fn mode(&self) -> Mode {
        lock(&self.state).mode
    }

    /// How many requests it has held back.
    #[must_use]
    pub fn held_count(&self) -> usize {
        lock(&self.state).held_count
    }

    /// How many requests with all these texts it has passed on.
    #[must_use]
    pub fn count(&self, texts: &[&str]) -> usize {
        lock(&self.state)
            .passed
            .iter()
            .filter(|head| texts.iter().all(|text| head.contains(text)))
            .count()
    }
}

fn serve(mut client: TcpStream, server_port: u16, state: &Mutex<State>) -> io::Result<()> {
    let mut request = Message::read(&client)?;
    let (mode, fault) = lock(state).admit(&request.head);
    let canned = match (mode, fault) {
        (Mode::Away, _) => return Ok(()),
        (Mode::HoldsPutsOf(key), _) if request.is("PUT", key) => {
            lock(state).held_count += 1;
            while lock(state).mode == mode {
                thread::sleep(POLL);
            }
            return Ok(());
        }
        (Mode::Archives(key), _) if request.is("GET", key) => {
            Some(Message::error("403 Forbidden", "InvalidObjectState"))
        }
        (Mode::KeepsVersions, _) if request.is("GET", "?versioning") => Some(Message::answer(
            "200 OK",
            "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
        )),
        (Mode::WrongClock, _) => Some(Message::error(
            "403 Forbidden\r\ndate: Sat, 01 Jan 2000 00:00:00 GMT",
            "RequestTimeTooSkewed",
        )),
        (Mode::TakesAtMost(bytes), _) if request.body.len() > bytes => {
            Some(Message::error("400 Bad Request", "QuotaExceeded"))
        }
        (_, Some(Fault::Unavailable)) => {
            Some(Message::answer("503 Service Unavailable", "<html>down"))
        }
        (_, Some(Fault::SlowDown)) => Some(Message::error("503 Slow Down", "SlowDown")),
        _ => lock(state).later_page(&request.head),
    };
    if let Some(answer) = canned {
        return client.write_all(&answer.encode());
    }

    if fault == Some(Fault::FlippedByte) && request.head.starts_with("PUT") {
        request.flip_byte();
    }
    let mut server = TcpStream::connect(("127.0.0.1", server_port))?;
    server.write_all(&request.encode())?;
    let mut answer = Message::read(&server)?;
    lock(state).passed.push(request.head.clone());

    let is_read = request.head.starts_with("GET") && answer.head.starts_with("HTTP/1.1 2");
    if mode == Mode::Faulty && is_read && request.head.contains("list-type=2") {
        answer = lock(state).first_page(&answer);
    } else if fault == Some(Fault::FlippedByte) && is_read {
        answer.flip_byte();
    }
    let bytes = answer.encode();
    let is_cut = fault == Some(Fault::CutBody)
        || matches!(mode, Mode::CutsOff(key) if request.is("GET", key));
    let cut = if is_cut { answer.body.len() / 2 + 3 } else { 0 };
    client.write_all(&bytes[..bytes.len() - cut])
}

impl State {
    fn admit(&mut self, head: &str) -> (Mode, Option<Fault>) {
        let line = head.lines().next().unwrap_or_default();
        match self.mode {
            Mode::AwayAfterPuts(0) if line.starts_with("PUT") => self.mode = Mode::Away,
            Mode::AwayAfterPuts(left)
                if line.contains("/objects/") || line.contains("partNumber") =>
            {
                self.mode = Mode::AwayAfterPuts(left - usize::from(line.starts_with("PUT")));
            }
            Mode::Faulty if !line.contains(TOKEN) => {
                let range =
                    head.lines().find(|header| header.starts_with("range")).unwrap_or_default();
                let transient =
                    [Fault::Unavailable, Fault::SlowDown, Fault::CutBody][self.attempts.len() % 3];
                let attempts = self.attempts.entry(format!("{line}{range}")).or_default();
                *attempts += 1;
                return (self.mode, [transient, Fault::FlippedByte].get(*attempts - 1).copied());
            }
            _ => {}
        }
        (self.mode, None)
    }

    fn first_page(&mut self, whole: &Message) -> Message {
        let text = String::from_utf8_lossy(&whole.body);
        let objects =
            text.split("<Contents>").skip(1).filter_map(|rest| rest.split("</Contents>").next());
        self.page(objects.map(|object| format!("<Contents>{object}</Contents>")).collect())
    }

    fn later_page(&mut self, head: &str) -> Option<Message> {
        let number: usize = head.split_once(TOKEN)?.1.split(['&', ' ']).next()?.parse().ok()?;
        Some(self.page(self.pages[number].clone()))
    }

    fn page(&mut self, mut objects: Vec<String>) -> Message {
        if objects.len() > 1 {
            let number = self.pages.len();
            self.pages.push(objects.split_off(1));
            objects.push(format!("<IsTruncated>true</IsTruncated><NextContinuationToken>proxy{number}</NextContinuationToken>"));
        }
        Message::answer(
            "200 OK",
            &format!("<ListBucketResult>{}</ListBucketResult>", objects.concat()),
        )
    }
}

impl Message {
    fn answer(status: &str, body: &str) -> Self {
        Self { head: format!("HTTP/1.1 {status}\r\n"), body: body.into() }
    }

    fn error(status: &str, code: &str) -> Self {
        Self::answer(status, &format!("<Error><Code>{code}</Code></Error>"))
    }

    fn read(from: &TcpStream) -> io::Result<Self> {
        let mut from = BufReader::new(from);
        let mut head = String::new();
        let mut length = Some(0);
        loop {
            let line = read_line(&mut from)?;
            match line.to_lowercase().split_once(": ") {
                Some(("content-length", bytes)) => length = bytes.parse().ok(),
                Some(("transfer-encoding", _)) => length = None,
                Some(("connection", _)) => {}
                _ if line.is_empty() => break,
                _ => head.extend([&line, "\r\n"]),
            }
        }

        let mut body = vec![0; length.unwrap_or(0)];
        from.read_exact(&mut body)?;
        while length.is_none()
            && let Ok(chunk_bytes @ 1..) = u64::from_str_radix(&read_line(&mut from)?, 16)
        {
            from.by_ref().take(chunk_bytes).read_to_end(&mut body)?;
            read_line(&mut from)?;
        }
        Ok(Self { head, body })
    }

    /// Whether it is a request with this method, and with this text in its target.
    fn is(&self, method: &str, text: &str) -> bool {
        self.head.lines().next().is_some_and(|line| line.starts_with(method) && line.contains(text))
    }

    fn flip_byte(&mut self) {
        let middle = self.body.len() / 2;
        if let Some(byte) = self.body.get_mut(middle) {
            *byte ^= 1;
        }
    }

    fn encode(&self) -> Vec<u8> {
        let head = format!(
            "{}content-length: {}\r\nconnection: close\r\n\r\n",
            self.head,
            self.body.len()
        );
        [head.as_bytes(), &self.body].concat()
    }
}

fn read_line(from: &mut impl BufRead) -> io::Result<String> {
    from.lines().next().ok_or(io::ErrorKind::UnexpectedEof)?
}
