//! Sends mail to `smtp[s]://[USER@]HOST[:PORT]/TO[,TO…][?from=ADDRESS&hello=NAME&tls=false]`.

use lettre::{
    AsyncSmtpTransport, AsyncTransport, Message, Tokio1Executor,
    message::{Mailbox, header::ContentType},
    transport::smtp::{
        self,
        authentication::Credentials,
        client::{Certificate, CertificateStore, Tls, TlsParameters},
        extension::ClientId,
    },
};
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use uuid::Uuid;
use vs_client::outbound::addresses::find_reachable_addr;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::system::host_name;

use crate::sinks::address::{Pieces, check_is_plain, host_and_port, invalid};

const RECIPIENTS_MAX: usize = 10;
const HOST_NAME_BYTES_MAX: usize = 253;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Security {
    Plain,
    StartTls,
    ImplicitTls,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MailOptions {
    from: Option<String>,
    hello: Option<String>,
    tls: Option<bool>,
}

pub(crate) struct Mailer {
    host: String,
    port: u16,
    security: Security,
    /// The name that the server is greeted with.
    hello: ClientId,
    authorities_pem: String,
    credentials: Option<Credentials>,
    from: lettre::Address,
    to: Vec<lettre::Address>,
}

impl Mailer {
    pub(super) fn new(
        url: &str,
        password: Option<String>,
        authorities_pem: &str,
    ) -> Result<Self, Failure> {
        check_is_plain(url)?;
        let pieces = Pieces::split(url).map_err(|_| {
            invalid("use USER@HOST, and pass the password with `--secret-file FILE`")
        })?;
        let options: MailOptions =
            serde_urlencoded::from_str(&pieces.query.replace('+', "%2B")).map_err(invalid)?;

        let (security, default_port) = match (pieces.scheme, options.tls) {
            ("smtps", Some(false)) => return Err(invalid("smtps always uses TLS")),
            ("smtps", _) => (Security::ImplicitTls, 465),
            (_, Some(false)) => (Security::Plain, 25),
            _ => (Security::StartTls, 587),
        };
        let (host, port) = host_and_port(pieces.hosts, default_port)?;

        let recipients = percent_decode_str(pieces.path).decode_utf8_lossy();
        let to: Vec<_> = recipients.split(',').map(mail_address).collect::<Result<_, _>>()?;
        if to.len() > RECIPIENTS_MAX {
            return Err(invalid(format!("it has more than {RECIPIENTS_MAX} recipients")));
        }
        let login_address = pieces.user.as_ref().and_then(|user| user.parse().ok());
        let from = options.from.as_deref().map(mail_address).transpose()?;

        Ok(Self {
            host: host.trim_matches(['[', ']']).to_owned(),
            port,
            security,
            hello: greeting(options.hello, host_name())?,
            authorities_pem: authorities_pem.to_owned(),
            credentials: credentials(pieces.user, password, security)?,
            from: from.or(login_address).unwrap_or_else(|| to[0].clone()),
            to,
        })
    }

    pub(super) async fn send(&self, subject: &str, body: String) -> Result<(), Failure> {
        let mut mail = Message::builder()
            .from(Mailbox::new(Some("V-Stack".to_owned()), self.from.clone()))
            .message_id(Some(format!("<{}@{}>", Uuid::new_v4(), self.from.domain())))
            // A mail program would decode a title that looks like an encoded word.
            .subject(subject.replace("=?", "= ?"))
            .header(ContentType::TEXT_PLAIN);
        for recipient in &self.to {
            mail = mail.to(recipient.clone().into());
        }
        let mail = mail.body(body).map_err(|error| self.failure(error))?;

        // The address that was checked is the one that is used. TLS still verifies the name.
        let addr = find_reachable_addr(&self.host, self.port).await?;
        let tls = self.tls().map_err(|error| self.failure(error))?;
        let mut transport =
            AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(addr.ip().to_string())
                .port(self.port)
                .hello_name(self.hello.clone())
                .tls(tls);
        if let Some(credentials) = &self.credentials {
            transport = transport.credentials(credentials.clone());
        }
        transport
            .build::<Tokio1Executor>()
            .send(mail)
            .await
            .map(drop)
            .map_err(|error| self.failure(error))
    }

    fn tls(&self) -> Result<Tls, smtp::Error> {
        let mut parameters = TlsParameters::builder(self.host.clone());
        if !self.authorities_pem.is_empty() {
            let authorities = Certificate::from_pem(
                self.authorities_pem.trim_start_matches('\u{feff}').as_bytes(),
            )?;
            parameters = parameters
                .certificate_store(CertificateStore::None)
                .add_root_certificate(authorities);
        }
        Ok(match self.security {
            Security::Plain => Tls::None,
            Security::StartTls => Tls::Required(parameters.build()?),
            Security::ImplicitTls => Tls::Wrapper(parameters.build()?),
        })
    }

    fn failure(&self, why: impl std::fmt::Display) -> Failure {
        let what = format!("cannot send mail through {} port {}", self.host, self.port);

        // A server's reply may repeat the addresses, which are sealed everywhere else.
        let why = why.to_string();
        let words = why.split(' ').map(|word| if word.contains('@') { "(address)" } else { word });
        let failure =
            Failure::new(ErrorCode::OtherServer, what).because(Vec::from_iter(words).join(" "));

        // That is how rustls reads a greeting in plain text.
        if self.security == Security::ImplicitTls && why.contains("InvalidContentType") {
            return failure
                .hint("this port does not start with TLS; use smtp:// in place of smtps://");
        }
        failure
    }

    /// What to try if the server says nothing.
    pub(super) fn hint_for_silence(&self) -> Option<&'static str> {
        (self.security != Security::ImplicitTls).then_some(
            "if this port starts with TLS, as 465 does, use smtps:// in place of smtp://",
        )
    }
}

/// Some relays refuse lettre's own greeting, `[127.0.0.1]`. It stays only if the machine has no usable name.
fn greeting(given: Option<String>, machine: String) -> Result<ClientId, Failure> {
    let is_host_name = |name: &str| {
        (1..=HOST_NAME_BYTES_MAX).contains(&name.len())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.'))
    };
    match given {
        Some(name) if is_host_name(&name) => Ok(ClientId::Domain(name)),
        Some(_) => Err(invalid("`hello` must be a host name, such as nas.example.org")),
        None if is_host_name(&machine) => Ok(ClientId::Domain(machine)),
        None => Ok(ClientId::default()),
    }
}

fn mail_address(text: &str) -> Result<lettre::Address, Failure> {
    text.parse().map_err(|_| {
        invalid("missing or invalid email address: expected smtp://HOST/you@example.org")
    })
}

fn credentials(
    user: Option<String>,
    password: Option<String>,
    security: Security,
) -> Result<Option<Credentials>, Failure> {
    match (user, password) {
        (None, None) => Ok(None),
        (Some(_), None) => Err(invalid("the user requires a password: add `--secret-file FILE`")),
        (None, Some(_)) => Err(invalid("a password requires a user: use USER@HOST")),
        _ if security == Security::Plain => Err(invalid("refusing to send a password without TLS")),
        (Some(user), Some(password)) => Ok(Some(Credentials::new(user, password))),
    }
}

#[cfg(test)]
mod tests {
    use tokio::{
        io::{AsyncBufReadExt, AsyncWriteExt, BufReader},
        net::TcpListener,
    };

    use super::*;

    /// Sends to a server that greets in plain text and hangs up after one line. Returns that line and the failure.
    async fn first_line(scheme: &str, query: &str) -> (String, Failure) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
        let url = format!(
            "{scheme}://{}/you@example.org{query}",
            listener.local_addr().expect("it is bound")
        );
        let mailer = Mailer::new(&url, None, "").expect("it is valid");

        let serving = async {
            let mut socket = BufReader::new(listener.accept().await.expect("a client").0);
            socket.write_all(b"220 ready for mail\r\n").await.expect("it is sent");
            let mut line = Vec::new();
            let _ = socket.read_until(b'\n', &mut line).await;
            // With implicit TLS, the socket stays open until the client has read the greeting.
            let open = (scheme == "smtps").then_some(socket);
            (String::from_utf8_lossy(&line).into_owned(), open)
        };
        let ((line, _open), sent) = tokio::join!(serving, mailer.send("test", String::new()));
        (line, sent.expect_err("the server hangs up"))
    }

    #[tokio::test]
    async fn the_server_is_greeted_with_the_given_name() {
        let (line, _) = first_line("smtp", "?tls=false&hello=nas.example.org").await;
        assert_eq!(line, "EHLO nas.example.org\r\n");
    }

    #[test]
    fn the_greeting_is_the_machines_name_by_default() {
        assert_eq!(greeting(None, "nas".to_owned()).expect("it is valid").to_string(), "nas");
        assert!(greeting(Some("a\r\nDATA".to_owned()), String::new()).is_err());
    }

    #[tokio::test]
    async fn a_port_without_implicit_tls_gets_a_hint() {
        let (_, failure) = first_line("smtps", "").await;
        assert!(failure.hint.as_ref().is_some_and(|hint| hint.contains("smtp://")), "{failure:?}");
    }
}
